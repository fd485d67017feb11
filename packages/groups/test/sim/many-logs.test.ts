import { keyValue } from '@mosaik/state-machine';
import { expect, it } from 'vitest';
import { memory } from '../../src/index.ts';
import { inWorld } from '../support/world.ts';
import { type Node, startCluster } from './cluster.ts';

const VALUE = new Uint8Array(500_000);
const GROUPS = 10;
/** Too few for a snapshot of a single group. */
const WRITES = 30;

it('the logs in memory of a process have a common limit, and a new member receives their states', () =>
  inWorld({ seed: 1 }, async (world) => {
    const [first, second] = (await startCluster(world, 2)) as [Node, Node];
    const join = ({ groups }: Node, index: number) =>
      groups.join({ key: `files ${index}`, machine: keyValue<Uint8Array>(), storage: memory() });
    const groups: Awaited<ReturnType<typeof join>>[] = [];
    for (let index = 0; index < GROUPS; index++) {
      const group = await join(first, index);
      groups.push(group);
      for (let write = 0; write < WRITES; write++) await group.execute({ put: 'file', value: VALUE });
    }
    await world.sleep(1_000);
    const shrunk = groups.filter(({ stats }) => stats.snapshotsTaken > 0);
    // Six full logs fit. Those that shrink were idle by then.
    expect(shrunk.length).toBeGreaterThanOrEqual(4);
    expect(shrunk.length).toBeLessThan(7);
    const late = await join(second, groups.indexOf(shrunk[0] as (typeof groups)[number]));
    expect((await late.query({ get: 'file' }, 'strong')).result.entries[0]?.value.length).toBe(VALUE.length);
  }));
