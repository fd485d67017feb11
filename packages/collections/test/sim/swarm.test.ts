import { LinearizabilityError } from '@mosaik/testing/linearizability';
import { eachSeed } from '@mosaik/testing/seeds';
import { describe, expect, it } from 'vitest';
import { inWorld, withPauses } from '../support/cluster.ts';
import { Members } from './swarm/members.ts';
import { subjects } from './swarm/subject.ts';
import { runSwarm } from './swarm/swarm.ts';

/** More than the defects take to show. */
const SEEDS_MAX = 100;

describe('a collection on nodes that crash and are cut off', () => {
  it.each(Object.keys(subjects))(
    'is linearizable, equal everywhere, and the sum of its changes: %s',
    async (name) => {
      await eachSeed({ count: 1, long: 250 }, async (seed) => {
        const run = () => runSwarm(subjects[name]!, { seed });
        const { operations, answered } = await (seed % 2 === 1 ? withPauses(run) : run());
        expect(answered).toBeGreaterThan(operations / 2);
      });
    },
    3_600_000,
  );

  it('can be checked after several lost writes to a list that is read much later', async () => {
    const { operations, answered } = await runSwarm(subjects['list']!, { seed: 616_020_533 });
    expect(answered).toBeGreaterThan(operations / 2);
  });

  it('becomes equal everywhere if an aborted write is applied after the last operation', async () => {
    await eachSeed({ count: 5, long: 50 }, (seed) =>
      inWorld({ seed }, async (world) => {
        const members = new Members(world, subjects['map']!);
        await members.start();
        const [late, { host, handle }] = members.followers();
        const cut = world.faults.isolate(host);
        const limit = new AbortController();
        const written = handle.set('key', 1, { signal: limit.signal });
        await world.sleep(100);
        limit.abort();
        await expect(written).rejects.toMatchObject({ effect: 'unknown' });
        // The other follower is read before the write is committed, and applies it last.
        const compared = members.checkEqual();
        await world.sleep(100);
        const others = world.hosts.filter((other) => other !== late.host);
        world.faults.slow(late.host, others, { latencyMs: 100 });
        cut.heal();
        await compared;
        expect(handle.get('key')).toBe(1);
        await members.close();
      }),
    );
  });

  it('returns stale values if reads do not request the newest state, which the simulation detects', async () => {
    for (let seed = 1; seed <= SEEDS_MAX; seed++) {
      try {
        await runSwarm(subjects['map']!, { seed, mutant: { readsStale: true } });
      } catch (thrown) {
        expect(thrown).toBeInstanceOf(LinearizabilityError);
        return;
      }
    }
    expect.unreachable('stale reads are noticed');
  }, 600_000);
});
