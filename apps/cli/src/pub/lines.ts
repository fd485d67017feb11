import type { Readable } from 'node:stream';
import { ExitCode } from '../exit-code.ts';
import { Failure } from '../failure.ts';

/** A line without its line break. It consists of bytes if it is not valid UTF-8, so that it arrives unchanged. */
export type Line = string | Uint8Array;

const NEWLINE = 0x0a;
/** Maximum length of a line. A datum can have 16 MiB, including its headers. */
const LINE_BYTES_MAX = 16 * 1024 * 1024 - 1024;

// Rejects invalid UTF-8 instead of replacing it, and keeps a byte order mark.
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/**
 * Splits an input into lines, and yields all lines of each chunk together. The last line need not end with a line break. The input is only
 * read on demand, so that the writing process is subject to backpressure.
 *
 * @throws {Failure} when a line is too large for a datum. The message contains its number.
 */
export async function* lineRuns(input: Readable): AsyncGenerator<Line[], void, void> {
  let rest: Buffer[] = [];
  let restBytes = 0;
  let count = 0;
  for await (const chunk of input as AsyncIterable<Buffer | string>) {
    const bytes = typeof chunk === 'string' ? Buffer.from(chunk) : chunk;
    const end = bytes.lastIndexOf(NEWLINE);
    if (end < 0) {
      restBytes += bytes.length;
      rest.push(bytes);
    } else {
      const head = bytes.subarray(0, end);
      const lines = split(rest.length === 0 ? head : Buffer.concat([...rest, head]));
      count += lines.length;
      rest = end + 1 < bytes.length ? [bytes.subarray(end + 1)] : [];
      restBytes = bytes.length - end - 1;
      yield lines;
    }
    requireLength(restBytes, count + 1);
  }
  if (restBytes > 0) yield split(Buffer.concat(rest));
}

function requireLength(bytes: number, line: number): void {
  if (bytes <= LINE_BYTES_MAX) return;
  throw new Failure(ExitCode.Failed, `line ${line} is larger than 16 MiB, the maximum size of a datum`);
}

function split(bytes: Buffer): Line[] {
  try {
    return decoder.decode(bytes).split('\n');
  } catch {
    return splitBytes(bytes);
  }
}

/** Like {@link split}, for a chunk in which at least one line is not valid UTF-8. */
function splitBytes(bytes: Buffer): Line[] {
  const lines: Line[] = [];
  for (let from = 0; from <= bytes.length;) {
    const at = bytes.indexOf(NEWLINE, from);
    const to = at < 0 ? bytes.length : at;
    lines.push(decoded(bytes.subarray(from, to)));
    from = to + 1;
  }
  return lines;
}

function decoded(bytes: Buffer): Line {
  try {
    return decoder.decode(bytes);
  } catch {
    return new Uint8Array(bytes);
  }
}
