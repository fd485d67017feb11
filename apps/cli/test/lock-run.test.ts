import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough, type Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { lock, Network } from 'mosaik';
import { sqlite } from 'mosaik/sqlite';
import { describe, expect, it, vi } from 'vitest';
import { runGuarded } from '../src/commands/guarded-program.ts';
import { processIo } from '../src/io.ts';
import { Terminal } from './support/terminal.ts';

const NAME = 'cli locks';
/** A shell script with a child in another process group that ignores SIGTERM. It prints the id of that process. */
const SCRIPT = ['sh', '-c', `setsid sh -c 'trap "" TERM; echo $$; exec sleep 100'; true`];

async function startNode(): Promise<{ node: Network; run: readonly string[] }> {
  const node = await Network.create(NAME, { listen: ['127.0.0.1:0'] });
  const [address = ''] = node.local.addresses.value;
  return { node, run: ['lock', 'run', '-n', NAME, '-b', address, '-l', '127.0.0.1:0', 'backup', '--'] };
}

/** A process that has ended may remain as a zombie in a container. */
function isRunning(pid: number): boolean {
  const file = `/proc/${pid}/stat`;
  return existsSync(file) && !readFileSync(file, 'utf8').includes(') Z ');
}

describe.runIf(process.platform === 'linux')('lock run', { timeout: 60_000 }, () => {
  it('stops the child processes of its program when the lock is lost', async () => {
    const stdout = new PassThrough();
    const lost = new AbortController();
    const io = { ...processIo(new AbortController().signal), stdout };
    const code = runGuarded(SCRIPT, { io, env: process.env, lost: lost.signal });
    const pid = Number(String((await once(stdout, 'data'))[0]));
    expect(isRunning(pid)).toBe(true);
    lost.abort();
    expect(await code).toBe(143);
    await vi.waitUntil(() => !isRunning(pid));
  });

  it('passes on all that its program prints while it stops, although the reader is slow', async () => {
    const stdout = new PassThrough({ encoding: 'utf8' });
    const interrupt = new AbortController();
    const io = { ...processIo(interrupt.signal), stdout };
    const script = ['sh', '-c', 'trap "seq 100000; exit 7" TERM; echo started; while :; do sleep 0.05; done'];
    const code = runGuarded(script, { io, env: process.env, lost: new AbortController().signal });
    await once(stdout, 'readable');
    interrupt.abort();
    expect(await code).toBe(7);
    expect((await stdout.end().toArray()).join('').slice(-8)).toBe('\n100000\n');
  });

  it.each([
    ['below a file', join(import.meta.filename, 'program'), 126],
    ['without a name', '', 126],
    ['that does not exist', 'mosaik-missing-program', 127],
  ])('reports that a program %s cannot be started', async (_, command, exitCode) => {
    const { signal } = new AbortController();
    const io = { ...processIo(signal), stdout: new PassThrough() };
    await expect(runGuarded([command], { io, env: process.env, lost: signal })).rejects.toMatchObject({
      exitCode,
      message: expect.stringContaining(`${command} cannot be started: `),
    });
  });

  it('waits for its program although the watchdog cannot be started', async ({ onTestFinished }) => {
    const { signal } = new AbortController();
    const io = { ...processIo(signal), stdout: new PassThrough() };
    // Only the watchdog inherits this variable, which is too long for a new process.
    vi.stubEnv('MOSAIK_TOO_LONG', 'x'.repeat(4_000_000));
    onTestFinished(() => void vi.unstubAllEnvs());
    expect(await runGuarded(['/bin/sh', '-c', 'exit 7'], { io, env: {}, lost: signal })).toBe(7);
  });

  it.each([
    ['a pipe', ''],
    ['a pipe that is also its standard error', '2>&1'],
  ])('keeps its event loop running while %s is full, and loses no output', async (_, redirect) => {
    const program = join(import.meta.dirname, 'programs/print-guarded.ts');
    const words = ['-c', `exec "$@" ${redirect}`, 'sh', process.execPath, ...process.execArgv, program];
    const command = spawn('sh', words, { stdio: ['ignore', 'pipe', 'ignore', 'ipc'] });
    const output = command.stdout as Readable;
    using _kill = { [Symbol.dispose]: () => void command.kill('SIGKILL') };
    await once(command, 'message', { signal: AbortSignal.timeout(10_000) });
    const lines = Array.from({ length: 300_000 }, (_, index) => `${index + 1}\n`);
    expect((await text(output)) === lines.join('')).toBe(true);
  });

  it('takes no vote beside a program with the lock on disk, and its program ends when it is killed', {
    tags: 'slow',
  }, async () => {
    const started = await startNode();
    await using node = started.node;
    using terminal = new Terminal();
    const storage = sqlite(join(terminal.folder, 'lock.db'));
    await using backup = await node.collections.open(lock('backup'), { storage });
    const main = new URL('../src/main.ts', import.meta.url).pathname;
    const command = spawn(process.execPath, [...process.execArgv, main, ...started.run, ...SCRIPT]);
    const pid = Number(String((await once(command.stdout, 'data'))[0]));
    await vi.waitUntil(() => backup.stats.group.learners.length === 1, { timeout: 10_000 });
    expect(isRunning(pid)).toBe(true);
    command.kill('SIGKILL');
    await vi.waitUntil(() => !isRunning(pid), { timeout: 10_000 });
    await backup.fresh();
    expect(backup.stats.group.voters).toEqual([backup.stats.group.member]);
  });

  it('waits for the child processes of an interrupted program while they clean up', async () => {
    using terminal = new Terminal();
    const started = await startNode();
    await using _ = started.node;
    const worker = `trap "sleep 0.3; touch cleaned; exit" TERM; echo started; exec >/dev/null 2>&1; while :; do sleep 0.05; done`;
    const running = terminal.start([...started.run, 'sh', '-c', `sh -c '${worker}'; true`]);
    await running.until('stdout', 'started');
    running.interrupt();
    await running.code;
    expect(existsSync(join(terminal.folder, 'cleaned'))).toBe(true);
  });

  it('lets commands that start together take turns without any program', { tags: 'slow' }, async () => {
    using terminal = new Terminal();
    const started = await startNode();
    await using _ = started.node;
    const script = ['sh', '-c', 'mkdir held && sleep 0.2 && rmdir held'];
    const results = await Promise.all([1, 2, 3].map(() => terminal.run([...started.run, ...script])));
    expect(results.map(({ code }) => code)).toEqual([0, 0, 0]);
  });

  it('lets its program clean up and fail after the reader has closed the output', async () => {
    const started = await startNode();
    await using _ = started.node;
    const main = new URL('../src/main.ts', import.meta.url).pathname;
    const script = ['sh', '-c', 'trap "seq 200000; exit 7" TERM; while :; do echo line; sleep 0.1; done'];
    const command = spawn(process.execPath, [...process.execArgv, main, ...started.run, ...script], {
      timeout: 30_000,
      killSignal: 'SIGKILL',
    });
    await once(command.stdout, 'data');
    command.stdout.destroy();
    expect(await once(command, 'exit')).toEqual([7, null]);
  });

  it('ends at a second signal while a write waits for a reader that has stalled', async () => {
    const started = await startNode();
    await using _ = started.node;
    const main = new URL('../src/main.ts', import.meta.url).pathname;
    const words = [process.execPath, ...process.execArgv, main, ...started.run];
    const script = ['sh', '-c', 'trap "" TERM; seq 300000; exec sleep 100'];
    // The program inherits standard error, which makes writes to this pipe block.
    const command = spawn('sh', ['-c', 'exec "$@" 2>&1', 'sh', ...words, ...script]);
    using _kill = { [Symbol.dispose]: () => void command.kill('SIGKILL') };
    const { stdout } = command;
    stdout.read(0);
    await vi.waitUntil(() => stdout.readableLength >= stdout.readableHighWaterMark, { timeout: 30_000 });
    // The command ignores signals that closely follow the first one.
    await vi.waitUntil(() => !command.kill('SIGTERM'), { timeout: 10_000 });
    expect(command.signalCode).toBe('SIGTERM');
  });
});
