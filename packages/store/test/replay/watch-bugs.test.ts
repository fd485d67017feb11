import { stream } from '@mosaik/streams';
import { describe, expect, it } from 'vitest';
import { type Cursor, memory, OffsetAheadError } from '../../src/index.ts';
import { LogDisk } from '../simulated-disk.ts';
import {
  addressOf,
  dataIn,
  inWorld,
  range,
  restart,
  startNode,
  startNodes,
  takeData,
  takeToMark,
  takeUntil,
} from '../support/cluster.ts';

const Numbers = stream<number>('numbers');

/** Known bugs of watches in log and key-value stores, each in the situation in which it was found. */
describe('a replay does not', () => {
  it('go back in time when a partition leaves it with a mirror that is behind', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producerNode, mirrorNode, consumerNode } = await startNodes(
        world,
        'producerNode',
        'mirrorNode',
        'consumerNode',
      );
      await producerNode.store.retain(Numbers, { storage: memory() });
      const copy = await mirrorNode.store.retain(Numbers, { storage: memory(), mirror: true });
      const producer = producerNode.streams.producer(Numbers);
      for (const n of range(0, 500)) await producer.send(n);
      await world.until(() => copy.logs[0]?.extent.next === 500);
      const replay = consumerNode.store.replay(Numbers, { minReplicas: 2 });
      expect(dataIn(await takeToMark(replay))).toEqual(range(0, 500));
      world.faults.partition([producerNode.host, consumerNode.host], [mirrorNode.host, consumerNode.host]);
      for (const n of range(500, 1_000)) await producer.send(n);
      expect(await takeData(replay, 500)).toEqual(range(500, 1_000));
      world.faults.clear();
      world.faults.partition([producerNode.host], [mirrorNode.host, consumerNode.host]);
      await world.sleep(30_000);
      expect(replay.stats.datums).toBe(1_000);
      world.faults.clear();
      await producer.send(1_000);
      expect(await takeData(replay, 1)).toEqual([1_000]);
      expect(replay.stats.gaps).toBe(0);
    });
  });

  it('lose data, slow the producer down, or buffer everything while its reader is slow', async () => {
    await inWorld({ seed: 2 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      await producerNode.store.retain(Numbers, { storage: memory() });
      const producer = producerNode.streams.producer(Numbers);
      const replay = consumerNode.store.replay(Numbers, { maxBuffer: 2_000 });
      await takeToMark(replay);
      const before = world.now;
      for (const n of range(0, 50_000)) await producer.send(n);
      expect(world.now - before).toBeLessThan(1_000);
      await world.sleep(60_000);
      expect(replay.stats.waitingBytes).toBeLessThanOrEqual(2_000);
      const seen = await takeData(replay, 50_000);
      expect(seen.every((n, index) => n === index)).toBe(true);
      expect(replay.stats.gaps).toBe(0);
    });
  });

  it('repeat data after its connections are lost', async () => {
    await inWorld({ seed: 3 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      await producerNode.store.retain(Numbers, { storage: memory() });
      const producer = producerNode.streams.producer(Numbers);
      const replay = consumerNode.store.replay(Numbers);
      world.faults.loseConnections({ perMinute: 120 });
      const sending = (async () => {
        for (const n of range(0, 3_000)) {
          await producer.send(n);
          if (n % 30 === 0) await world.sleep(100);
        }
      })();
      expect(await takeData(replay, 3_000)).toEqual(range(0, 3_000));
      await sending;
      expect(replay.stats.gaps).toBe(0);
    });
  });

  it('skip data without a report if retention removed it during a partition', async () => {
    await inWorld({ seed: 4 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      await producerNode.store.retain(Numbers, { storage: memory(), retention: { maxItems: 100 } });
      const producer = producerNode.streams.producer(Numbers);
      for (const n of range(0, 50)) await producer.send(n);
      const replay = consumerNode.store.replay(Numbers);
      await takeToMark(replay);
      world.faults.partition([producerNode.host], [consumerNode.host]);
      for (const n of range(50, 1_000)) await producer.send(n);
      await world.sleep(30_000);
      world.faults.clear();
      const [gap, ...rest] = await takeUntil(
        replay,
        (record) => record.type === 'datum' && record.datum === 999,
      );
      expect(gap).toMatchObject({ type: 'gap', from: 50, to: 900 });
      expect(dataIn(rest)).toEqual(range(900, 1_000));
      expect(rest.map((record) => (record.type === 'datum' ? record.offset : -1))).toEqual(range(900, 1_000));
    });
  });

  it('return old data for an offset in the future', async () => {
    await inWorld({ seed: 5 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      await producerNode.store.retain(Numbers, { storage: memory() });
      const producer = producerNode.streams.producer(Numbers);
      for (const n of range(0, 10)) await producer.send(n);
      const replay = consumerNode.store.replay(Numbers, { from: { offset: 11 } });
      const caughtUp = expect(replay.when().caughtUp().wait()).rejects.toBeInstanceOf(OffsetAheadError);
      const refused = takeData(replay, 1);
      await expect(refused).rejects.toBeInstanceOf(OffsetAheadError);
      await caughtUp;
      await expect(refused).rejects.toMatchObject({ code: 'ERR_OFFSET_AHEAD', offset: 11 });
      const atEnd = consumerNode.store.replay(Numbers, { from: { offset: 10 } });
      expect(dataIn(await takeToMark(atEnd))).toEqual([]);
    });
  });

  it('treat a mirror that is behind as the end of a log whose producer is away', async () => {
    await inWorld({ seed: 6 }, async (world) => {
      const disk = new LogDisk();
      const { mirrorNode, consumerNode, producerNode } = await startNodes(
        world,
        'mirrorNode',
        'consumerNode',
        'producerNode',
      );
      await producerNode.store.retain(Numbers, { storage: disk.mount(producerNode.host.runtime) });
      const copy = await mirrorNode.store.retain(Numbers, { storage: memory(), mirror: true });
      const producer = producerNode.streams.producer(Numbers);
      for (const n of range(0, 50)) await producer.send(n);
      await world.until(() => copy.logs[0]?.extent.next === 50);
      world.faults.partition([producerNode.host], [mirrorNode.host]);
      for (const n of range(50, 100)) await producer.send(n);
      producerNode.host.crash();
      await world.until(() => consumerNode.discovery.catalog.size === 1);
      const replay = consumerNode.store.replay(Numbers, { from: { offset: 80 } });
      const seen = takeData(replay, 21);
      await world.sleep(60_000);
      expect(replay.stats.datums).toBe(0);
      expect(replay.why().text).toContain('the mirrors that answer do not have this data yet');
      world.faults.clear();
      const again = await restart(producerNode, mirrorNode);
      await again.store.retain(Numbers, { storage: disk.mount(again.host.runtime) });
      await again.streams.producer(Numbers).send(100);
      expect(await seen).toEqual(range(80, 101));
    });
  });

  it('start again when its process does', async () => {
    await inWorld({ seed: 7 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      await producerNode.store.retain(Numbers, { storage: memory() });
      const producer = producerNode.streams.producer(Numbers);
      for (const n of range(0, 1_000)) await producer.send(n);
      const first = consumerNode.store.replay(Numbers);
      expect(await takeData(first, 333)).toEqual(range(0, 333));
      const saved = JSON.stringify(first.cursor);
      const again = await restart(consumerNode, producerNode);
      for (const n of range(1_000, 1_100)) await producer.send(n);
      const second = again.store.replay(Numbers, { from: JSON.parse(saved) as Cursor });
      expect(dataIn(await takeToMark(second))).toEqual(range(333, 1_100));
    });
  });

  it('wait for ever for the end of an empty log', async () => {
    await inWorld({ seed: 8 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      await producerNode.store.retain(Numbers, { storage: memory() });
      const replay = consumerNode.store.replay(Numbers);
      expect(await takeToMark(replay)).toEqual([{ type: 'caughtUp' }]);
      await producerNode.streams.producer(Numbers).send(7);
      const [next] = await takeUntil(replay, ({ type }) => type === 'datum');
      expect(next).toMatchObject({ type: 'datum', datum: 7, offset: 0 });
    });
  });

  it('report that it has caught up before any source is known', async () => {
    await inWorld({ seed: 9 }, async (world) => {
      const { consumerNode, otherNode } = await startNodes(world, 'consumerNode', 'otherNode');
      const replay = consumerNode.store.replay(Numbers);
      const marked = takeToMark(replay);
      await world.sleep(60_000);
      expect(replay.when().caughtUp().isMet).toBe(false);
      expect(replay.why().text).toContain('0 of 1 replicas of numbers known');
      const producerNode = await startNode(world.host('producerNode'), {
        bootstrap: [addressOf(otherNode.host)],
      });
      await producerNode.store.retain(Numbers, { storage: memory() });
      expect(await marked).toEqual([{ type: 'caughtUp' }]);
    });
  });
});
