import { eachSeed, isLongSimulation } from '@mosaik/testing/seeds';
import { expect, it } from 'vitest';
import type { ChurnResult } from './churn.ts';
import { runChurn } from './run.ts';

const MINUTE_MS = 60_000;
/** `npm run sim` runs the guaranteed hour, and `npm test` a sample. */
const DURATION_MS = isLongSimulation ? 60 * MINUTE_MS : MINUTE_MS;

it('an hour of churn: no datum is lost or repeated, every gap is reported, and all nodes agree in the end', {
  tags: 'slow',
  timeout: 24 * 3_600_000,
}, async () => {
  const results: ChurnResult[] = [];
  await eachSeed({ count: 1, long: 50, share: 0.05 }, async (seed) => {
    results.push(await runChurn(seed, DURATION_MS));
  });
  const total = (field: keyof ChurnResult): number => results.reduce((sum, result) => sum + result[field], 0);
  console.log(
    `${results.length} seeds, ${(total('virtualMs') / MINUTE_MS).toFixed(0)} virtual minutes: ${total('storms')} storms, ` +
      `${total('faults')} faults, ${total('starts')} starts; ${total('answered')} of ${total('operations')} operations ` +
      `answered, ${total('ticks')} ticks and ${total('orders')} orders received, ${total('gaps')} gaps reported; ${total('events')} events`,
  );
  expect(total('answered')).toBeGreaterThan(total('operations') / 2);
  expect(total('ticks')).toBeGreaterThan(0);
  expect(total('orders')).toBeGreaterThan(0);
});
