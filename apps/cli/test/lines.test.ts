import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { type Line, lineRuns } from '../src/pub/lines.ts';
import { parseLine } from '../src/pub/parse.ts';

async function linesOf(chunks: readonly Uint8Array[]): Promise<Line[]> {
  return (await Array.fromAsync(lineRuns(Readable.from(chunks.map((chunk) => Buffer.from(chunk)))))).flat();
}

describe('lines of input', () => {
  const text = '\uFEFFone\n\nzwei ü\r\n三\nlast';
  const expected = ['\uFEFFone', '', 'zwei ü\r', '三', 'last'];

  it('do not depend on where its chunks end, even within a character', async () => {
    const bytes = Buffer.from(text);
    for (let at = 0; at <= bytes.length; at++) {
      expect(await linesOf([bytes.subarray(0, at), bytes.subarray(at)])).toEqual(expected);
    }
    expect(await linesOf([...bytes].map((byte) => Uint8Array.of(byte)))).toEqual(expected);
  });

  it('may end with a line break, which does not begin another line', async () => {
    expect(await linesOf([Buffer.from('a\nb\n')])).toEqual(['a', 'b']);
    expect(await linesOf([])).toEqual([]);
  });

  it('stay bytes if they are not UTF-8, without an effect on the lines beside them', async () => {
    const bytes = Buffer.concat([Buffer.from('a\n'), Buffer.from([0xff, 0xfe]), Buffer.from('\nb\n')]);
    expect(await linesOf([bytes])).toEqual(['a', Uint8Array.of(0xff, 0xfe), 'b']);
  });

  it('are refused by number if they do not fit into a datum', async () => {
    const long = Buffer.alloc(17 * 1024 * 1024, 'x');
    await expect(linesOf([Buffer.from('a\n'), long])).rejects.toThrow('line 2 is larger than 16 MiB');
  });
});

describe('a line of NDJSON', () => {
  it('keeps the digits of large integers, and is refused if a number is infinite', () => {
    const datum = { id: 9_007_199_254_740_993n, share: 0.1234567890123456, large: 1e100 };
    expect(parseLine('{"id":9007199254740993,"share":0.1234567890123456,"large":1e100}', 'ndjson')).toEqual({
      datum,
    });
    expect(parseLine('[1e999]', 'ndjson')).toEqual({ problem: 'the number 1e999 is too large' });
  });

  it('is a value, nothing if it is blank, or a problem', () => {
    expect(parseLine('{"a":1}', 'ndjson')).toEqual({ datum: { a: 1 } });
    expect(parseLine('  ', 'ndjson')).toBeUndefined();
    expect(parseLine('{"a"', 'ndjson')).toEqual({ problem: expect.any(String) });
    expect(parseLine(Uint8Array.of(0xff), 'ndjson')).toEqual({ problem: 'not UTF-8' });
    expect(parseLine('{"a"', 'lines')).toEqual({ datum: '{"a"' });
  });
});
