import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { afterEach, expect, it, onTestFailed } from 'vitest';

const PROGRAM = fileURLToPath(new URL('../chat/src/main.ts', import.meta.url));

/** A process that runs the chat, with its input and output. */
class Terminal {
  readonly child: ChildProcessWithoutNullStreams;
  readonly #lines: AsyncIterator<string>;
  /** The texts that the test has waited for, and the errors that the process has printed. */
  report: string;

  constructor(...args: string[]) {
    this.child = spawn(process.execPath, [PROGRAM, ...args]);
    this.#lines = createInterface({ input: this.child.stdout })[Symbol.asyncIterator]();
    this.report = `${args[0]}:\n`;
    this.child.stderr.on('data', (text) => {
      this.report += text;
    });
  }

  /** Waits for a line that contains a text. Returns the line. */
  async until(text: string): Promise<string> {
    this.report += `waiting for "${text}"\n`;
    while (true) {
      const { value, done } = await this.#lines.next();
      if (done === true) throw new Error(`the chat ended before it printed "${text}"`);
      if (value.includes(text)) return value;
    }
  }

  type(text: string): void {
    this.child.stdin.write(`${text}\n`);
  }
}

const terminals: Terminal[] = [];

function start(...args: string[]): Terminal {
  const terminal = new Terminal(...args);
  terminals.push(terminal);
  return terminal;
}

afterEach(() => {
  for (const { child } of terminals) child.kill('SIGKILL');
});

it('the chat shows messages, present users, and users whose process was killed', {
  tags: 'slow',
  timeout: 100_000,
}, async () => {
  onTestFailed(() => console.log(terminals.map(({ report }) => report).join('\n')));
  const ann = start('ann');
  const address = (await ann.until('address')).split(' ').at(-1)!;
  const bob = start('bob', address);
  await ann.until('* bob is here');
  const cleo = start('cleo', address);
  await ann.until('* cleo is here');
  ann.type('hello');
  expect(await bob.until('hello')).toBe('ann: hello');
  await cleo.until('ann: hello');
  bob.child.kill('SIGKILL');
  await ann.until('* bob has left');
  cleo.child.stdin.end();
  await ann.until('* cleo has left');
});
