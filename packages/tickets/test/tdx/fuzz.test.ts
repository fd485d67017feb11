import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type Collateral, QuoteRefusedError, verifyQuote } from '../../src/tdx/index.ts';
import { collateralVector, vector } from './support/vectors.ts';

const quote = vector('tdx_quote');
const collateral = collateralVector('tdx_quote_collateral.json');
const now = Date.parse('2025-06-20');
/** The file continues after the quote. */
const QUOTE_BYTES = 4_936;

function stepOf(bytes: Uint8Array, changed: Collateral | undefined = undefined): string | undefined {
  try {
    verifyQuote(bytes, { now, collateral: changed });
    return undefined;
  } catch (error) {
    // Any other error would end the process of a node.
    if (error instanceof QuoteRefusedError) return error.step;
    throw error;
  }
}

function flipped(bytes: Buffer, bit: number): Buffer {
  const copy = Buffer.from(bytes);
  copy[bit >> 3] = (copy[bit >> 3] as number) ^ (1 << (bit & 7));
  return copy;
}

describe('a quote of a real machine', () => {
  it('is valid as long as it is unchanged', () => {
    expect(stepOf(quote.subarray(0, QUOTE_BYTES), collateral)).toBeUndefined();
  });

  it('is refused if any bit has changed', async () => {
    const bits = fc.integer({ min: 0, max: 8 * QUOTE_BYTES - 1 });
    await fc.assert(
      fc.property(bits, (bit) => stepOf(flipped(quote, bit)) !== undefined),
      { numRuns: 300 },
    );
  });

  it('is refused at "signature" if any bit of its body has changed', async () => {
    const bits = fc.integer({ min: 8 * 48, max: 8 * 632 - 1 });
    await fc.assert(
      fc.property(bits, (bit) => stepOf(flipped(quote, bit)) === 'signature'),
      { numRuns: 200 },
    );
  });

  it('is refused if it is cut off', async () => {
    const lengths = fc.integer({ min: 0, max: QUOTE_BYTES - 1 });
    await fc.assert(fc.property(lengths, (length) => stepOf(quote.subarray(0, length)) === 'format'));
  });

  it('is refused if bytes are replaced, inserted or removed', async () => {
    const at = fc.nat(QUOTE_BYTES - 1);
    const changes = fc.tuple(at, fc.nat(8), fc.uint8Array({ maxLength: 8 }));
    await fc.assert(
      fc.property(fc.array(changes, { minLength: 1, maxLength: 4 }), (all) => {
        const changed = all.reduce(
          (bytes, [start, removed, added]) =>
            Buffer.concat([bytes.subarray(0, start), added, bytes.subarray(start + removed)]),
          quote,
        );
        const isSame = changed.subarray(0, QUOTE_BYTES).equals(quote.subarray(0, QUOTE_BYTES));
        return isSame || stepOf(changed) !== undefined;
      }),
    );
  });

  it('is refused if any bit of the texts in its collateral has changed', async () => {
    await fc.assert(
      fc.property(fc.constantFrom('tcb_info', 'qe_identity'), fc.nat(), (name, at) => {
        const bytes = Buffer.from(collateral[name]);
        const text = flipped(bytes, at % (8 * bytes.length)).toString('latin1');
        return stepOf(quote, { ...collateral, [name]: text }) !== undefined;
      }),
    );
  });
});
