import { DecodeError, InvalidArgumentError } from '@mosaik/primitives';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { formatPass, isPass, parsePass, readPass } from '../../src/membership/pass.ts';
import { readRevocation } from '../../src/membership/revocation.ts';
import { passOf } from './support.ts';

describe('a membership pass', () => {
  it('can be written as text and read again, with white space in it', async () => {
    const pass = await passOf({ roles: ['operator', 'matcher', 'matcher'] });
    const text = formatPass(pass);
    expect(isPass(text)).toBe(true);
    expect(parsePass(` ${text.slice(0, 40)}\n${text.slice(40)}\n`)).toEqual(pass);
    expect(pass.roles).toEqual(['matcher', 'operator']);
  });

  it('is refused with a remedy when it is cut off', async () => {
    const text = formatPass(await passOf());
    for (const damaged of [text.slice(0, -10), 'mosaikpass_', 'mosaikpass_%%%', 'hello'])
      expect(() => parsePass(damaged)).toThrow(InvalidArgumentError);
  });

  it('is not issued with a role that is empty, too long, or not printable, nor with too many', async () => {
    for (const roles of [
      [''],
      ['x'.repeat(65)],
      ['a\u001b[31m'],
      Array.from({ length: 17 }, (_, n) => `r${n}`),
    ])
      await expect(passOf({ roles })).rejects.toBeInstanceOf(InvalidArgumentError);
  });

  it('takes at most 1.5 KiB with all roles that it can have', async () => {
    const roles = Array.from({ length: 16 }, (_, n) => `${n}`.padEnd(64, 'x'));
    expect((await passOf({ roles })).bytes.length).toBeLessThan(1_536);
  });
});

describe('statements of an authority', () => {
  it('are decoded from any bytes, or refused with a DecodeError', async () => {
    const { bytes } = await passOf({ roles: ['matcher'] });
    const changed = fc
      .tuple(fc.nat(bytes.length - 1), fc.nat(255))
      .map(([at, byte]) => bytes.map((old, index) => (index === at ? byte : old)));
    await fc.assert(
      fc.property(fc.oneof(changed, fc.uint8Array({ maxLength: 400 })), (data) => {
        for (const read of [readPass, readRevocation]) {
          try {
            read(data);
          } catch (error) {
            if (!(error instanceof DecodeError)) throw error;
          }
        }
      }),
      { numRuns: 2_000 },
    );
  });
});
