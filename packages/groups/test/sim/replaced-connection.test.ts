import { expect, it } from 'vitest';
import { inWorld } from '../support/world.ts';
import { type Node, startNode } from './cluster.ts';

/** Stalls the opening of the next control link of a node until the returned function is called. Other links overtake it. */
function stallDial({ transport }: Node): () => void {
  const open = transport.open.bind(transport);
  const { promise, resolve } = Promise.withResolvers<void>();
  transport.open = async (peer, protocol, options) => {
    if (protocol.name === 'groups/bond') await promise;
    return open(peer, protocol, options);
  };
  return resolve;
}

it.each([
  ['founder', 0],
  ['founder', 300],
  ['newcomer', 300],
])('the %s in memory hands over its vote while a late dial replaces its connection (%i ms)', (who, afterMs) =>
  inWorld({ seed: 1 }, async (world) => {
    const founder = await startNode(world, 'n0');
    await founder.group.execute({ put: 'x', value: 1 });
    const newcomer = await startNode(world, 'n1', { bootstrap: ['sim://n0'] });
    // Both nodes dial. The connection of the smaller id wins, although the other one has a bond by then.
    const resume = stallDial(founder.peer < newcomer.peer ? founder : newcomer);
    await newcomer.group.execute({ put: 'x', value: 2 });
    await world.sleep(afterMs);
    const [leaving, { group }] = who === 'founder' ? [founder, newcomer] : [newcomer, founder];
    resume();
    await leaving.group.close();
    await world.sleep(2_000);
    expect(group.stats.voters).toEqual([group.stats.member]);
    expect((await group.query({ get: 'x' }, 'strong')).result.entries[0]?.value).toBe(2);
  }),
);

it('a voter in memory hands over its vote although its node disconnects from the other member meanwhile', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { group, peer } = await startNode(world, 'n0');
    await group.execute({ put: 'x', value: 1 });
    const leaving = await startNode(world, 'n1', { bootstrap: ['sim://n0'] });
    await world.until(() => group.stats.voters.length === 2);
    await world.sleep(300);
    await Promise.all([leaving.transport.disconnect(peer), leaving.group.close()]);
    await world.sleep(2_000);
    expect(group.stats.voters).toEqual([group.stats.member]);
  }));
