import { createWorld } from '@mosaik/testing';
import { Counter, Network, stream } from 'mosaik';
import { expect, it, vi } from 'vitest';
import { type Surveyed, survey, topologyOf } from '../src/index.ts';

/** Returns the survey of nodes that each have their own group and streams. */
async function surveyOf(...streamCounts: readonly number[]): Promise<readonly Surveyed[]> {
  const world = createWorld({ seed: 1, networkName: 'demo' });
  return await world.run(async () => {
    await using nodes = new AsyncDisposableStack();
    const start = async (name: string, bootstrap: readonly string[]): Promise<Network> =>
      nodes.use(await Network.create('demo', { transport: world.host(name).transport(), bootstrap }));
    const observer = await start('observer', []);
    for (const [index, count] of streamCounts.entries()) {
      const node = await start(`node${index}`, ['sim://observer']);
      for (let number = 0; number < count; number++) node.streams.producer(stream(`${index}/${number}`));
      await node.groups.join({ key: `key ${index}`, machine: Counter });
    }
    await world.sleep(10_000);
    return await survey(observer, new AbortController().signal);
  });
}

it('assigns the streams and groups that a large entry does not list to their node', async () => {
  const nodes = await surveyOf(200, 3);
  const large = nodes.find(({ peer }) => !peer.listsAllOffers)?.peer.peer;
  const { streams, groups } = topologyOf(nodes);
  expect(streams.map(({ producers }) => producers.length)).toEqual(Array(203).fill(1));
  expect(streams.filter(({ producers }) => producers[0] === large)).toHaveLength(200);
  expect(groups.map(({ members }) => members.length)).toEqual([1, 1]);
});

it('does not search all nodes for each stream and group', async () => {
  const nodes = await surveyOf(5, 5, 5, 5);
  const searches = nodes.flatMap(({ peer }) => [vi.spyOn(peer, 'produces'), vi.spyOn(peer, 'offers')]);
  const { streams, groups } = topologyOf(nodes);
  expect([streams.length, groups.length]).toEqual([20, 4]);
  for (const search of searches) expect(search).not.toHaveBeenCalled();
});
