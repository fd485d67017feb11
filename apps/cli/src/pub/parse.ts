import { parseJson } from '../json.ts';
import type { Line } from './lines.ts';

/** Input format: lines of text or newline-delimited JSON. */
export type Format = 'lines' | 'ndjson';

/** The datum of a line, or the reason why it is invalid. Undefined for a blank line of NDJSON, which is skipped. */
export type Parsed = { readonly datum: unknown } | { readonly problem: string } | undefined;

export function parseLine(line: Line, format: Format): Parsed {
  if (format === 'lines') return { datum: line };
  if (typeof line !== 'string') return { problem: 'not UTF-8' };
  if (line.trim() === '') return undefined;
  try {
    // This also removes a byte order mark.
    return { datum: parseJson(line.trim()) };
  } catch (thrown) {
    return { problem: (thrown as Error).message };
  }
}
