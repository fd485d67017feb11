import { stream } from '@mosaik/streams';
import { expect, it, vi } from 'vitest';
import { memory } from '../../src/index.ts';
import type { ReplayNode } from '../../src/replay/replay-node.ts';
import { inWorld, startNode, startNodes, takeData, takeToMark } from '../support/cluster.ts';

const Numbers = stream<number>('numbers');

it('a replay of an idle stream sends no requests to its replica', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producerNode, readerNode } = await startNodes(world, 'producerNode', 'readerNode');
    let requests = 0;
    await producerNode.store.retain(Numbers, { storage: memory(), acceptIf: () => ++requests > 0 });
    await takeToMark(readerNode.store.replay(Numbers));
    await world.sleep(10_000);
    requests = 0;
    await world.sleep(300_000);
    expect(requests).toBe(0);
  }));

it.each([0, 16])(
  'an idle replay does not send the entry of its node again (%d own links)',
  async (ownLinksPerPeer) => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producerNode } = await startNodes(world, 'producerNode');
      const { store } = await startNode(world.host('reader'), {
        bootstrap: ['sim://producerNode'],
        ownLinksPerPeer,
      });
      await producerNode.store.retain(Numbers, { storage: memory() });
      await takeToMark(store.replay(Numbers));
      using feed = vi.spyOn(producerNode.discovery, 'feed');
      await producerNode.streams.producer(Numbers).send(1);
      await world.sleep(130_000);
      expect(feed).not.toHaveBeenCalled();
    });
  },
);

it('an idle replay sends its entry to a replica that has dropped it, and does not count as refused', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producerNode, readerNode } = await startNodes(world, 'producerNode', 'readerNode');
    const { discovery } = producerNode;
    await producerNode.store.retain(Numbers, { storage: memory() });
    const replay = readerNode.store.replay(Numbers) as ReplayNode<number>;
    await takeToMark(replay);
    await world.sleep(30_000);
    const states = new Set<string | undefined>();
    replay.replicas.changes.subscribe(() => states.add(replay.replicas.all[0]?.state));
    const lookUp = vi.spyOn(discovery.catalog, 'get').mockReturnValue(undefined);
    using feed = vi.spyOn(discovery, 'feed').mockImplementation(async () => lookUp.mockRestore() as never);
    await producerNode.streams.producer(Numbers).send(1);
    await world.sleep(31_000);
    expect(feed).toHaveBeenCalledOnce();
    expect([...states]).toEqual(['answered']);
  }));

it.each(['producerNode', 'readerNode'] as const)(
  'a replay that stays refused asks once a minute, and at once when the entry of %s changes',
  async (name) => {
    await inWorld({ seed: 1 }, async (world) => {
      const nodes = await startNodes(world, 'producerNode', 'readerNode');
      const acceptIf = vi.fn(() => false);
      await nodes.producerNode.store.retain(Numbers, { storage: memory(), acceptIf });
      const replay = nodes.readerNode.store.replay(Numbers);
      await world.sleep(300_000);
      using feed = vi.spyOn(nodes.producerNode.discovery, 'feed');
      acceptIf.mockClear();
      await world.until(() => acceptIf.mock.calls.length === 1, { everyMs: 100 });
      await world.sleep(130_000);
      expect(acceptIf).toHaveBeenCalledTimes(3);
      expect(feed).not.toHaveBeenCalled();
      acceptIf.mockReturnValue(true);
      nodes[name].discovery.addTags('changed');
      await world.sleep(1_000);
      expect(replay.why().facts['answered']).toBe(1);
    });
  },
);

it('a replay that was refused earlier does not ask again for each new entry of the replica', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producerNode, readerNode } = await startNodes(world, 'producerNode', 'readerNode');
    const acceptIf = vi.fn(() => false);
    await producerNode.store.retain(Numbers, { storage: memory(), acceptIf });
    const replay = readerNode.store.replay(Numbers) as ReplayNode<number>;
    await world.sleep(300_000);
    acceptIf.mockReturnValue(true);
    await takeToMark(replay);
    let answers = 0;
    replay.replicas.changes.subscribe(() => answers++);
    for (let change = 0; change < 10; change++) {
      producerNode.discovery.addTags(`tag${change}`);
      await world.sleep(1_000);
    }
    expect(answers).toBe(0);
  }));

it('an idle replay finds a new log within seconds, even if only a mirror serves it', () =>
  inWorld({ seed: 1 }, async (world) => {
    const nodes = await startNodes(world, 'producerNode', 'mirrorNode', 'readerNode');
    const { producerNode, mirrorNode, readerNode } = nodes;
    await mirrorNode.store.retain(Numbers, { storage: memory(), mirror: true });
    const replay = readerNode.store.replay(Numbers);
    await world.sleep(20_000);
    const mirror = mirrorNode.transport.local.peerId;
    await producerNode.store.retain(Numbers, { storage: memory(), acceptIf: ({ peer }) => peer === mirror });
    await producerNode.streams.producer(Numbers).send(1);
    const startMs = world.now;
    expect(await takeData(replay, 1)).toEqual([1]);
    expect(world.now - startMs).toBeLessThan(6_000);
  }));

it('a replay that begins to ask while the report of a change is unread gets its answer', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producerNode, readerNode } = await startNodes(world, 'producerNode', 'readerNode');
    await producerNode.store.retain(Numbers, { storage: memory() });
    await takeToMark(readerNode.store.replay(Numbers));
    // The replica compares its logs 5 s after the first request, while this replay still pauses after its own.
    await world.sleep(3_000);
    const replay = readerNode.store.replay(Numbers) as ReplayNode<number>;
    await takeToMark(replay);
    await producerNode.streams.producer(Numbers).send(1);
    await world.sleep(3_000);
    await replay.replicas.refresh({});
    expect(replay.replicas.offers).toMatchObject([{ offer: { next: 1 } }]);
  }));

it('a replay that stays refused asks again if the entry of its node changes during a request', () =>
  inWorld({ seed: 1, network: { latencyMs: 100 } }, async (world) => {
    const { producerNode, readerNode } = await startNodes(world, 'producerNode', 'readerNode');
    await producerNode.store.retain(Numbers, { storage: memory(), acceptIf: (peer) => peer.hasTag('paid') });
    const replay = readerNode.store.replay(Numbers);
    await world.sleep(300_000);
    const { discovery } = readerNode;
    using feed = vi.spyOn(producerNode.discovery, 'feed');
    discovery.addTags('changed');
    await world.until(() => feed.mock.calls.length > 0, { everyMs: 1 });
    discovery.addTags('paid');
    await world.sleep(2_000);
    expect(replay.why().facts['answered']).toBe(1);
  }));
