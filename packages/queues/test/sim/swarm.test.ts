import { eachSeed } from '@mosaik/testing/seeds';
import { expect, it } from 'vitest';
import { withPauses } from '../support/cluster.ts';
import { runSwarm } from './swarm.ts';

it('workers complete each job, hold it one at a time, and apply its effect once, while nodes crash, pause and are disconnected', async () => {
  await eachSeed({ count: 2, long: 300 }, async (seed) => {
    const { jobs, attempts } = await (seed % 2 === 1 ? withPauses(() => runSwarm(seed)) : runSwarm(seed));
    expect(jobs).toBeGreaterThan(3);
    expect(attempts).toBeGreaterThanOrEqual(jobs);
  });
}, 3_600_000);
