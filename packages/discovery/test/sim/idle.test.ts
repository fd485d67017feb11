import { eachSeed } from '@mosaik/testing/seeds';
import { describe, it } from 'vitest';
import { simulateIdle } from './idle.ts';

describe('an idle network', () => {
  it('brings every catalog up to date after a change, a partition, a restart, or a step of a clock', {
    tags: 'slow',
    timeout: 600_000,
  }, async () => {
    await eachSeed({ count: 5, long: 500 }, simulateIdle);
  });
});
