import { eachSeed } from '@mosaik/testing/seeds';
import { describe, expect, it } from 'vitest';
import { inWorld } from '../support/cluster.ts';
import { Swarm } from './swarm.ts';

describe('a swarm of producers, mirrors and late joiners', () => {
  it('receives exactly the retained data, in order, and a report of removed data', async () => {
    const totals = { seeds: 0, lives: 0, data: 0, gaps: 0, replaced: 0 };
    await eachSeed({ count: 10, long: 2_000 }, async (seed) => {
      await inWorld({ seed }, async (world) => {
        const swarm = new Swarm(world);
        await swarm.run();
        count(swarm, totals);
      });
    });
    console.log(totals);
    // With few seeds, there may be one with hardly any data.
    if (totals.seeds >= 10) expect(totals.data).toBeGreaterThan(totals.seeds * 300);
  }, 3_600_000);

  it('continues an ended log when a mirror with more of it returns a second later', () =>
    inWorld({ seed: 1207324754 }, (world) => new Swarm(world).run()));
});

function count(
  { consumers, replaced }: Swarm,
  totals: Record<'seeds' | 'lives' | 'data' | 'gaps' | 'replaced', number>,
): void {
  const lives = consumers.flatMap((consumer) => consumer.lives);
  const records = lives.flatMap((life) => life.records);
  totals.seeds++;
  totals.lives += lives.length;
  totals.data += records.filter(({ type }) => type === 'datum').length;
  totals.gaps += records.filter(({ type }) => type === 'gap').length;
  totals.replaced += replaced;
}
