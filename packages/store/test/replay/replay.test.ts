import { getEventListeners } from 'node:events';
import { stream } from '@mosaik/streams';
import { describe, expect, it } from 'vitest';
import { memory } from '../../src/index.ts';
import { dataIn, inWorld, range, startNodes, takeData, takeToMark } from '../support/cluster.ts';

const Numbers = stream<number>('numbers');

describe('a replay', () => {
  it('returns stored data, then the caughtUp record, then live data', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      await producerNode.store.retain(Numbers, { storage: memory() });
      const producer = producerNode.streams.producer(Numbers);
      for (const n of range(0, 5_000)) await producer.send(n);
      const replay = consumerNode.store.replay(Numbers);
      const past = await takeToMark(replay);
      expect(dataIn(past)).toEqual(range(0, 5_000));
      expect(past.at(-1)).toEqual({ type: 'caughtUp' });
      expect(replay.when().caughtUp().isMet).toBe(true);
      for (const n of range(5_000, 6_000)) await producer.send(n);
      expect(await takeData(replay, 1_000)).toEqual(range(5_000, 6_000));
      expect(replay.stats).toMatchObject({ datums: 6_000, gaps: 0, invalid: 0 });
    });
  });

  it('explains that no replica answers after it was caught up', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      await producerNode.store.retain(Numbers, { storage: memory() });
      const replay = consumerNode.store.replay(Numbers);
      await takeToMark(replay);
      expect(replay.why().text).toMatch(/^caught up/);
      world.faults.isolate(consumerNode.host);
      await world.sleep(15_000);
      expect(replay.why().text).toBe('was caught up, but no replica of numbers answers now');
    });
  });

  it('serves a node its own stream', async () => {
    await inWorld({ seed: 2 }, async (world) => {
      const { producerNode } = await startNodes(world, 'producerNode');
      await producerNode.store.retain(Numbers, { storage: memory() });
      const producer = producerNode.streams.producer(Numbers);
      for (const n of range(0, 100)) await producer.send(n);
      const replay = producerNode.store.replay(Numbers);
      expect(dataIn(await takeToMark(replay))).toEqual(range(0, 100));
      await producer.send(100);
      expect(await takeData(replay, 1)).toEqual([100]);
    });
  });

  it('can be read as a loop, in batches, or as a Web Stream, and reports gaps separately', async () => {
    await inWorld({ seed: 3 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      await producerNode.store.retain(Numbers, { storage: memory(), retention: { maxItems: 50 } });
      const producer = producerNode.streams.producer(Numbers);
      for (const n of range(0, 100)) await producer.send(n);
      const replay = consumerNode.store.replay(Numbers, { from: { offset: 10 } });
      const gaps = replay.gaps.subscribe();
      expect(await takeData(replay, 5)).toEqual(range(50, 55));
      expect((await gaps.next()).value).toMatchObject({ from: 10, to: 50 });
      // Batches contain the data that has arrived.
      await world.sleep(100);
      const batch = await replay.batches({ maxDatums: 10 }).next();
      expect(batch.value).toEqual(range(55, 65));
      expect(() => replay.recordBatches({ maxRecords: 0 })).toThrow('maxRecords');
      const run = await replay.recordBatches({ maxRecords: 3 }).next();
      expect(run.value).toMatchObject([65, 66, 67].map((n) => ({ type: 'datum', datum: n, offset: n })));
      const reader = replay.readable.getReader();
      expect((await reader.read()).value).toBe(68);
      expect(replay.cursor.positions).toMatchObject([{ next: 69 }]);
      await reader.cancel();
      expect(await takeData(replay, 1)).toEqual([]);
      expect(consumerNode.store.stats.replays).toBe(0);
    });
  });

  it('rejects the wait for caughtUp when it is closed', async () => {
    await inWorld({ seed: 5 }, async (world) => {
      const { consumerNode } = await startNodes(world, 'consumerNode');
      const replay = consumerNode.store.replay(Numbers);
      const rejected = expect(replay.when().caughtUp().wait()).rejects.toMatchObject({ code: 'ERR_CLOSED' });
      await replay.close();
      await rejected;
    });
  });

  it('reports its progress, and ends a wait when it is aborted', async () => {
    await inWorld({ seed: 4 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      await producerNode.store.retain(Numbers, { storage: memory() });
      await producerNode.streams.producer(Numbers).send(1);
      const replay = consumerNode.store.replay(Numbers);
      await takeToMark(replay);
      expect(replay.why()).toMatchObject({ isOnline: true, text: 'caught up (logs: 1, replicas: 1)' });
      expect(replay.sources).toMatchObject([
        { next: 1, isCaughtUp: true, from: producerNode.transport.local.peerId },
      ]);
      const controller = new AbortController();
      const waited = replay.records({ signal: controller.signal }).next();
      controller.abort();
      expect(await waited).toEqual({ done: true, value: undefined });
      await producerNode.streams.producer(Numbers).send(2);
      expect(await takeData(replay, 1)).toEqual([2]);
    });
  });
});

it('a read that is aborted when the replay catches up returns the records that it has taken', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    await node.store.retain(Numbers, { storage: memory() });
    await node.streams.producer(Numbers).sendMany(range(0, 300));
    const replay = node.store.replay(Numbers);
    const controller = new AbortController();
    const caughtUp = replay.when().caughtUp();
    caughtUp.subscribe(() => controller.abort());
    const data: number[] = [];
    for await (const batch of replay.recordBatches({ signal: controller.signal }))
      data.push(...dataIn(batch));
    expect(data).toHaveLength(300);
  }));

it('many replays share one listener of their signal, and all end with it', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { store } = (await startNodes(world, 'node')).node;
    const controller = new AbortController();
    const replays = range(0, 20).map(() => store.replay(Numbers, { signal: controller.signal }));
    expect(getEventListeners(controller.signal, 'abort')).toHaveLength(1);
    controller.abort();
    for (const replay of replays) expect((await replay.records().next()).done).toBe(true);
  }));
