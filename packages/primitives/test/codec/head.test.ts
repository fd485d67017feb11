import { expect, it } from 'vitest';
import { floatAt } from '../../src/codec/head.ts';

it('reads floats with each sign and exponent exactly, the first time and again', () => {
  const bytes = new Uint8Array(8);
  const view = new DataView(bytes.buffer);
  const fractions = [0xa_bcde_f012_3457n, 0n, 1n, 2n ** 31n, 2n ** 32n, 2n ** 52n - 1n];
  const wrong: bigint[] = [];
  for (let signAndExponent = 0n; signAndExponent < 2n ** 12n; signAndExponent++) {
    for (const fraction of fractions) {
      view.setBigUint64(0, (signAndExponent << 52n) | fraction);
      if (!Object.is(floatAt(bytes, 0), view.getFloat64(0))) wrong.push(view.getBigUint64(0));
    }
  }
  expect(wrong).toEqual([]);
});
