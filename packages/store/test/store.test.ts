import { stream } from '@mosaik/streams';
import { describe, expect, it, vi } from 'vitest';
import { LogStorageError, type LogStore, memory, type StoreLog } from '../src/index.ts';
import { CLOSED_PER_TURN } from '../src/store-node.ts';
import { LogDisk } from './simulated-disk.ts';
import { dataIn, inWorld, range, restart, startNodes, takeData, takeToMark } from './support/cluster.ts';

const Numbers = stream<number>('numbers');

/** A store whose disk has room for some more blocks. */
function diskWith(room: { blocks: number }): LogStore {
  const store = memory();
  const limited = (log: StoreLog): StoreLog => ({
    ...{ identity: log.identity, durability: log.durability },
    get extent() {
      return log.extent;
    },
    append: (block) => {
      if (room.blocks-- > 0) return Promise.resolve(log.append(block));
      return Promise.reject(new LogStorageError('io', 'the disk is full'));
    },
    read: (from, maxBytes) => log.read(from, maxBytes),
    offsetAt: (timeMs) => log.offsetAt(timeMs),
    offsetWithin: (maxBytes) => log.offsetWithin(maxBytes),
    trim: (below) => log.trim(below),
    close: () => log.close(),
    [Symbol.asyncDispose]: () => log.close(),
  });
  return {
    durability: 'memory',
    openOwn: async (...args) => limited(await store.openOwn(...args)),
    openMirror: async (identity) => limited(await store.openMirror(identity)),
    list: (id) => store.list(id),
    remove: (identity) => store.remove(identity),
    loadSnapshot: (view) => store.loadSnapshot(view),
    saveSnapshot: async (view, snapshot) => {
      if (room.blocks <= 0) throw new LogStorageError('io', 'the disk is full');
      await store.saveSnapshot(view, snapshot);
    },
    close: () => store.close(),
  };
}

/** A store in which some offsets of each log cannot be read. */
function damagedAt(store: LogStore, first: number, next: number): LogStore {
  const damaged = (log: StoreLog): StoreLog => {
    const read = log.read.bind(log);
    log.read = async (from, maxBytes) => {
      const blocks = await read(from, maxBytes);
      if (blocks.some((block) => block.first < next && first < block.next))
        throw new LogStorageError('damaged', 'a block is damaged', { damaged: { first, next } });
      return blocks;
    };
    return log;
  };
  const openOwn = store.openOwn.bind(store);
  store.openOwn = async (...args) => damaged(await openOwn(...args));
  return store;
}

describe('a store', () => {
  it('lists its streams, and retains each once', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producerNode } = await startNodes(world, 'producerNode');
      const storage = memory();
      const retained = await producerNode.store.retain(Numbers, { storage, name: 'for people' });
      await expect(producerNode.store.retain(Numbers, { storage })).rejects.toMatchObject({
        code: 'ERR_INVALID_ARGUMENT',
      });
      const producer = producerNode.streams.producer(Numbers);
      for (const n of range(0, 10)) await producer.send(n);
      expect(producer.position).toEqual({ epoch: retained.own?.log, next: 10 });
      expect(retained).toMatchObject({ durability: 'memory', name: 'for people', stats: { datums: 10 } });
      expect(retained.logs).toMatchObject([{ isOwn: true, extent: { first: 0, next: 10 } }]);
      expect(producerNode.discovery.me.stores).toHaveLength(1);
      await retained.close();
      expect(producerNode.discovery.me.stores).toHaveLength(0);
      const again = await producerNode.store.retain(Numbers, { storage });
      expect(again.own).toEqual(retained.own);
      await producer.send(10);
      expect(dataIn(await takeToMark(producerNode.store.replay(Numbers)))).toEqual(range(0, 11));
      expect(producerNode.store.stats).toMatchObject({ retained: 1, views: 0 });
    });
  });

  it.each([
    [{ retention: { maxItems: 0 } }, 'retention.maxItems'],
    [{ retention: { maxBytes: 1.5 } }, 'retention.maxBytes'],
    [{ retention: { maxItems: Number.POSITIVE_INFINITY, maxAgeMs: Number.NaN } }, 'retention.maxAgeMs'],
    [{ own: false }, 'own'],
  ])('refuses %j', async (options, name) => {
    await inWorld({ seed: 2 }, async (world) => {
      const { producerNode } = await startNodes(world, 'producerNode');
      await expect(producerNode.store.retain(Numbers, { storage: memory(), ...options })).rejects.toThrow(
        name,
      );
      expect(() => producerNode.store.replay(Numbers, { from: { offset: -1 } })).toThrow('from.offset');
      expect(() => producerNode.store.replay(Numbers, { maxBuffer: 0 })).toThrow('maxBuffer');
    });
  });

  it('disconnects its readers when it no longer keeps a stream, and they continue elsewhere', async () => {
    await inWorld({ seed: 3 }, async (world) => {
      const { producerNode, mirrorNode, consumerNode } = await startNodes(
        world,
        'producerNode',
        'mirrorNode',
        'consumerNode',
      );
      const own = await producerNode.store.retain(Numbers, { storage: memory() });
      const copy = await mirrorNode.store.retain(Numbers, { storage: memory(), mirror: true });
      const producer = producerNode.streams.producer(Numbers);
      for (const n of range(0, 10)) await producer.send(n);
      await world.until(() => copy.logs[0]?.extent.next === 10);
      const replay = consumerNode.store.replay(Numbers, { minReplicas: 2 });
      await takeToMark(replay);
      await own.close();
      await world.until(() => replay.sources[0]?.from === mirrorNode.transport.local.peerId);
      expect(producerNode.store.stats.readers).toBe(0);
      const late = consumerNode.store.replay(Numbers);
      expect(dataIn(await takeToMark(late))).toEqual(range(0, 10));
    });
  });

  it('that can no longer write refuses sent data, and serves its old data', async () => {
    await inWorld({ seed: 4 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const retained = await producerNode.store.retain(Numbers, { storage: diskWith({ blocks: 5 }) });
      const producer = producerNode.streams.producer(Numbers);
      for (const n of range(0, 5)) await producer.send(n);
      await expect(producer.send(5)).rejects.toThrow('the disk is full');
      await expect(producer.send(6)).rejects.toMatchObject({ code: 'ERR_JOURNAL_FAILED', datum: 6 });
      expect(retained.logs[0]?.state).toBe('the disk is full');
      expect(dataIn(await takeToMark(consumerNode.store.replay(Numbers)))).toEqual(range(0, 5));
    });
  });

  it('whose mirror can no longer write reports that, and serves its old data', async () => {
    await inWorld({ seed: 5 }, async (world) => {
      const { mirrorNode, producerNode, consumerNode } = await startNodes(
        world,
        'mirrorNode',
        'producerNode',
        'consumerNode',
      );
      await producerNode.store.retain(Numbers, { storage: memory() });
      const copy = await mirrorNode.store.retain(Numbers, { storage: diskWith({ blocks: 1 }), mirror: true });
      const producer = producerNode.streams.producer(Numbers);
      await producer.send(0);
      await world.until(() => copy.logs[0]?.extent.next === 1);
      await producer.send(1);
      await producer.send(2);
      await world.until(() => copy.logs[0]?.state === 'the disk is full');
      producerNode.host.crash();
      await world.until(() => consumerNode.discovery.catalog.size === 1);
      expect(dataIn(await takeToMark(consumerNode.store.replay(Numbers)))).toEqual([0]);
    });
  });

  it('continues by itself once a full disk has room again, at the producer and at a mirror', async () => {
    await inWorld({ seed: 9 }, async (world) => {
      const { producerNode, mirrorNode } = await startNodes(world, 'producerNode', 'mirrorNode');
      const [own, copied] = [{ blocks: 2 }, { blocks: 4 }];
      const retained = await producerNode.store.retain(Numbers, { storage: diskWith(own) });
      const copy = await mirrorNode.store.retain(Numbers, { storage: diskWith(copied), mirror: true });
      const producer = producerNode.streams.producer(Numbers);
      for (const n of [0, 1]) await producer.send(n);
      await expect(producer.send(99)).rejects.toThrow('the disk is full');
      await world.sleep(3_000);
      await expect(producer.send(99)).rejects.toThrow('the disk is full');
      own.blocks = 100;
      await world.sleep(2_000);
      for (const n of [2, 3, 4, 5]) await producer.send(n);
      expect(retained.logs).toMatchObject([{ state: 'retained', extent: { next: 6 } }]);
      await world.sleep(5_000);
      expect(copy.logs).toMatchObject([{ extent: { next: 4 } }]);
      copied.blocks = 100;
      await world.until(() => copy.logs[0]?.extent.next === 6, { withinMs: 10_000 });
      expect(dataIn(await takeToMark(mirrorNode.store.replay(Numbers)))).toEqual(range(0, 6));
    });
  });

  it.each([false, true])('skips damaged data and reports it; a mirror has it: %s', async (hasMirror) => {
    await inWorld({ seed: 8 }, async (world) => {
      const disk = new LogDisk();
      const { mirrorNode, producerNode, consumerNode } = await startNodes(
        world,
        'mirrorNode',
        'producerNode',
        'consumerNode',
      );
      await producerNode.store.retain(Numbers, { storage: disk.mount(producerNode.host.runtime) });
      if (hasMirror) await mirrorNode.store.retain(Numbers, { storage: memory(), mirror: true });
      const producer = producerNode.streams.producer(Numbers);
      for (const n of range(0, 30)) await producer.send(n);
      await world.sleep(1_000);
      const again = await restart(producerNode, mirrorNode);
      const storage = damagedAt(disk.mount(again.host.runtime), 10, 15);
      await again.store.retain(Numbers, { storage });
      const past = await takeToMark(consumerNode.store.replay(Numbers, { minReplicas: hasMirror ? 2 : 1 }));
      const gaps = past.filter(({ type }) => type === 'gap');
      expect(dataIn(past)).toEqual(hasMirror ? range(0, 30) : [...range(0, 10), ...range(15, 30)]);
      expect(gaps).toMatchObject(hasMirror ? [] : [{ from: 10, to: 15 }]);
    });
  });

  it('reports a gap in place of a datum that cannot be decoded', async () => {
    await inWorld({ seed: 6 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      await producerNode.store.retain(Numbers, { storage: memory() });
      const producer = producerNode.streams.producer(Numbers);
      for (const n of range(0, 3)) await producer.send(n);
      const { codec, ...rest } = Numbers;
      const decode = (bytes: Uint8Array): number => {
        const n = codec.decode(bytes);
        if (n === 1) throw new Error('not this one');
        return n;
      };
      const Picky = { ...rest, codec: { ...codec, decode } };
      const replay = consumerNode.store.replay(Picky);
      const invalid = replay.invalid.subscribe();
      expect(dataIn(await takeToMark(replay))).toEqual([0, 2]);
      expect((await invalid.next()).value).toMatchObject({ type: 'invalid', offset: 1 });
      expect(replay.stats).toMatchObject({ gaps: 1, invalid: 1 });
      expect(replay.cursor.positions).toMatchObject([{ next: 3 }]);
    });
  });

  it('releases a storage when the last stream and view that use it are closed', async () => {
    await inWorld({ seed: 8 }, async (world) => {
      const { producerNode } = await startNodes(world, 'producerNode');
      let released = 0;
      const storage: LogStore = Object.assign(memory(), { release: async () => void released++ });
      const retained = await producerNode.store.retain(Numbers, { storage });
      const sum = producerNode.store.view(Numbers, {
        ...{ name: 'sum', version: 1, storage },
        ...{ initial: () => 0, apply: (state: number, n: number) => state + n },
      });
      await retained.close();
      expect(released).toBe(0);
      await sum.close();
      expect(released).toBe(1);
      await (await producerNode.store.retain(Numbers, { storage })).close();
      expect(released).toBe(2);
    });
  });

  it('ends its replays and waits when it is closed', async () => {
    await inWorld({ seed: 7 }, async (world) => {
      const { producerNode } = await startNodes(world, 'producerNode');
      await producerNode.store.retain(Numbers, { storage: memory() });
      const abort = new AbortController();
      const [one, two] = [
        producerNode.store.replay(Numbers),
        producerNode.store.replay(Numbers, { signal: abort.signal }),
      ];
      await Promise.all([takeToMark(one), takeToMark(two)]);
      const ends = [takeData(one, 1), takeData(two, 1)];
      abort.abort();
      expect(await ends[1]).toEqual([]);
      await producerNode.streams.close();
      await producerNode.store.close();
      expect(await ends[0]).toEqual([]);
      expect(() => producerNode.store.replay(Numbers)).toThrow('the store of this node is closed');
    });
  });
});

it.for(['views', 'replays', 'retained streams'] as const)(
  'a store closes many %s over several turns of the event loop',
  async (kind) => {
    await inWorld({ seed: 1 }, async (world) => {
      const { store, host } = (await startNodes(world, 'node')).node;
      const open = (index: number) => {
        const definition = stream<number>(`numbers ${index}`);
        if (kind === 'replays') return store.replay(definition);
        if (kind === 'retained streams') return store.retain(definition, { storage: memory() });
        return store.view(definition, {
          name: 'count',
          version: 1,
          initial: () => 0,
          apply: (count) => count + 1,
        });
      };
      const opened = await Promise.all(range(0, 3 * CLOSED_PER_TURN).map(open));
      const closes = opened.map((one) => vi.spyOn(one, 'close'));
      const closed = (): number => closes.filter(({ mock }) => mock.calls.length > 0).length;
      const closedInFirstTurn = new Promise((resolve) => host.runtime.yieldTo(() => resolve(closed())));
      await store.close();
      expect([await closedInFirstTurn, closed()]).toEqual([CLOSED_PER_TURN, opened.length]);
    });
  },
);

it('a store does not decode its own catalog entry for a local replay', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { store, streams, discovery } = (await startNodes(world, 'node')).node;
    await store.retain(Numbers, { storage: memory() });
    await streams.producer(Numbers).send(1);
    using feeds = vi.spyOn(discovery, 'feed');
    expect(await takeData(store.replay(Numbers), 1)).toEqual([1]);
    expect(feeds).not.toHaveBeenCalled();
  });
});
