import { stream } from '@mosaik/streams';
import { expect, it } from 'vitest';
import { memory } from '../../src/index.ts';
import type { ReplayNode } from '../../src/replay/replay-node.ts';
import { inWorld, startNodes, takeData, takeToMark } from '../support/cluster.ts';

const Numbers = stream<number>('numbers');

it('a replay of an idle stream asks its replica once a minute', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producerNode, readerNode } = await startNodes(world, 'producerNode', 'readerNode');
    let requests = 0;
    await producerNode.store.retain(Numbers, { storage: memory(), acceptIf: () => ++requests > 0 });
    await takeToMark(readerNode.store.replay(Numbers));
    await world.sleep(10_000);
    requests = 0;
    await world.sleep(300_000);
    expect(requests).toBe(5);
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
