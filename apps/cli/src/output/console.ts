import { once } from 'node:events';
import { styleText } from 'node:util';
import { safeText } from 'mosaik/primitives';
import type { Output, ProcessIo } from '../io.ts';
import { jsonText } from '../json.ts';

type Style = Parameters<typeof styleText>[0];

/** Output of a command: data goes to standard output, messages go to standard error. */
export class Console {
  readonly isJson: boolean;
  readonly stdout: Output;
  readonly stderr: Output;
  readonly #isQuiet: boolean;

  constructor(
    { stdout, stderr }: Pick<ProcessIo, 'stdout' | 'stderr'>,
    options: { readonly isJson: boolean; readonly isQuiet: boolean },
  ) {
    this.stdout = stdout;
    this.stderr = stderr;
    this.isJson = options.isJson;
    this.#isQuiet = options.isQuiet;
  }

  /** Prints a line to standard output. Waits while the reader is slow. */
  print(text: string): Promise<void> {
    return write(this.stdout, `${text}\n`);
  }

  /** Prints a value as one line of JSON. */
  json(value: unknown): Promise<void> {
    return this.print(jsonText(value));
  }

  /** Prints a value as JSON with `--json`, otherwise as text. */
  show(value: unknown, text: () => string): Promise<void> {
    return this.isJson ? this.json(value) : this.print(text());
  }

  /** Prints a message about progress, unless `--quiet` is given. */
  note(text: string): void {
    if (!this.#isQuiet) this.#report(this.#styled('dim', text));
  }

  warn(text: string): void {
    this.#report(`${this.#styled('yellow', 'warning:')} ${text}`);
  }

  error(text: string): void {
    this.#report(`${this.#styled('red', 'error:')} ${text}`);
  }

  /** Applies a style if standard output is a terminal and `NO_COLOR` is not set. */
  style(style: Style, text: string): string {
    return colour(this.stdout, style, text);
  }

  #report(text: string): void {
    this.stderr.write(printable(this.stderr, `${text}\n`));
  }

  #styled(style: Style, text: string): string {
    return colour(this.stderr, style, text);
  }
}

function colour(stream: Output, style: Style, text: string): string {
  return stream.isTTY === true ? styleText(style, text, { stream, validateStream: true }) : text;
}

/** Line breaks, tabs, and the escape sequences for colours. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: the expression matches the escape character on purpose.
const HARMLESS = /(\r?\n|\t|\u001b\[[\d;]*m)/;

/** Replaces other control characters if the stream is a terminal, because data from peers could control it. Pipes get the data unchanged. */
function printable(stream: Output, data: string | Uint8Array): string | Uint8Array {
  if (stream.isTTY !== true) return data;
  const text = typeof data === 'string' ? data : new TextDecoder().decode(data);
  return text
    .split(HARMLESS)
    .map((part, index) => (index % 2 === 0 ? safeText(part) : part))
    .join('');
}

/** Writes to a stream and waits while its buffer is full. Rejects if the stream fails. */
export async function write(stream: Output, text: string | Uint8Array): Promise<void> {
  if (!stream.write(printable(stream, text))) await once(stream, 'drain');
}

/** Whether the reader has closed standard output, as in `mosaik peers | head`. This is not an error. */
export function isOutputClosed({ interrupted }: Pick<ProcessIo, 'interrupted'>, thrown?: unknown): boolean {
  return [interrupted.reason as unknown, thrown].some(
    (cause) => cause instanceof Error && 'code' in cause && cause.code === 'EPIPE',
  );
}
