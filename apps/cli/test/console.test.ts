import { PassThrough } from 'node:stream';
import { expect, it } from 'vitest';
import { Console } from '../src/output/console.ts';
import { valueText } from '../src/output/format.ts';

async function printed(
  value: unknown,
  options: { readonly isTTY?: boolean; readonly isJson?: boolean },
): Promise<string> {
  const stdout = Object.assign(new PassThrough({ encoding: 'utf8' }), { isTTY: options.isTTY });
  const console = new Console(
    { stdout, stderr: stdout },
    { isJson: options.isJson === true, isQuiet: false },
  );
  await console.show(value, () => valueText(value));
  return stdout.read() as string;
}

it.each([false, true])('prints values that JSON lacks, with --json %s', async (isJson) => {
  const value = [
    2n ** 64n,
    new Set(['x']),
    new Map([['k', 1]]),
    Uint8Array.of(255),
    Number.POSITIVE_INFINITY,
  ];
  expect(await printed(value, { isJson })).toBe('[18446744073709551616,["x"],{"k":1},"/w==","Infinity"]\n');
});

it('replaces control characters for a terminal, and keeps them for a pipe', async () => {
  const text = 'a\t\u001b]0;title\u0007\u009b';
  expect(await printed(text, { isTTY: true })).toBe('a\t\ufffd]0;title\ufffd\ufffd\n');
  expect(await printed(text, { isTTY: false })).toBe(`${text}\n`);
});
