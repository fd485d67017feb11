import { createDiscovery } from '@mosaik/discovery';
import { setLogSink } from '@mosaik/primitives';
import { stream } from '@mosaik/streams';
import type { World } from '@mosaik/testing';
import { expect, it, onTestFinished, vi } from 'vitest';
import { LogSource } from '../../src/fetch/log-source.ts';
import { type Cursor, LogReplacedError, memory, OffsetAheadError, type Replay } from '../../src/index.ts';
import { MemoryLogState } from '../../src/memory/memory-log.ts';
import { encodeOpened, encodeReached, encodeTime } from '../../src/wire/messages.ts';
import { LogDisk } from '../simulated-disk.ts';
import {
  addressOf,
  dataIn,
  inWorld,
  type Node,
  restart,
  startNode,
  startNodes,
  takeData,
  takeToMark,
  takeUntil,
} from '../support/cluster.ts';
import { lie } from '../support/liar.ts';

const Numbers = stream<number>('numbers');
const sum = {
  name: 'sum',
  version: 1,
  initial: () => 0,
  apply: (state: number, added: number) => state + added,
};

async function produce(node: Node, disk: LogDisk, data: readonly number[]): Promise<Node> {
  await node.store.retain(Numbers, { storage: disk.mount(node.host.runtime) });
  await node.streams.producer(Numbers).sendMany(data);
  return node;
}

function mirrorOn(node: Node, disk: LogDisk) {
  return node.store.retain(Numbers, { storage: disk.mount(node.host.runtime), mirror: true, own: false });
}

/** Crashes a producer, and waits until the replay has closed the source of its log. */
async function park(world: World, producer: Node, reader: Node): Promise<void> {
  using close = vi.spyOn(LogSource.prototype, 'close');
  producer.host.crash();
  await world.sleep(30_000);
  // The replay parks logs at the next change of its replicas.
  await using _replica = await reader.store.retain(Numbers, { storage: memory(), mirror: true, own: false });
  await world.until(() => close.mock.calls.length > 0, { withinMs: 1_000 });
}

/** A replay reads 1 and 2 from a producer, which then crashes. */
async function readAndPark(world: World) {
  const nodes = await startNodes(world, 'reader', 'producer');
  const disk = new LogDisk();
  await produce(nodes.producer, disk, [1, 2]);
  const replay = nodes.reader.store.replay(Numbers);
  await takeToMark(replay);
  const { cursor } = replay;
  await park(world, nodes.producer, nodes.reader);
  return { ...nodes, disk, replay, cursor };
}

/** A cursor into the logs of producers that have left. */
function cursorOfDeparted(count: number): Cursor {
  const positions = Array.from({ length: count }, (_, index) => ({
    producer: (index + 1).toString(16).padStart(64, '0'),
    log: '00'.repeat(8),
    next: 1,
  }));
  return { version: 1, stream: Numbers.id, positions } as unknown as Cursor;
}

function readAll(replay: Replay<number>): unknown[] {
  const read: unknown[] = [];
  void (async () => {
    for await (const record of replay.records())
      read.push(record.type === 'datum' ? record.datum : record.type);
  })().catch(() => {});
  return read;
}

it('a replay keeps the position of a parked log, and continues it when its producer returns', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { reader, producer, disk, replay, cursor } = await readAndPark(world);
    expect(replay.cursor).toEqual(cursor);
    expect(replay.sources).toMatchObject([
      { next: 2, isCaughtUp: true, state: 'no peer with the log answers' },
    ]);
    const read = readAll(replay);
    await produce(await restart(producer, reader), disk, [3, 4]);
    await world.sleep(10_000);
    expect(read).toEqual([3, 4]);
  }));

it('a replay reports the end of a parked log when its producer returns with another one', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { reader, producer, replay } = await readAndPark(world);
    await produce(await restart(producer, reader), new LogDisk(), []);
    const records = await takeUntil(replay, ({ type }) => type === 'gap');
    expect(records).toMatchObject([{ type: 'gap', from: 2, to: undefined }]);
  }));

it('a replay fails when the producer of a parked log returns with other data at its position', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { reader, producer, disk, replay } = await readAndPark(world);
    const backup = new LogDisk();
    for (const [key, { identity }] of disk.logs) backup.logs.set(key, new MemoryLogState(identity, true));
    world.faults.partition([reader.host], [producer.host]);
    await produce(await restart(producer, reader), backup, [7, 8, 9]);
    world.faults.clear();
    await expect(takeData(replay, 1)).rejects.toThrow(OffsetAheadError);
  }));

it.each([
  { isReplaced: false, expected: [3, 4] },
  { isReplaced: true, expected: [3, 4, 5] },
])(
  'a replay reads the rest of a parked log from a mirror that returns (replaced: $isReplaced)',
  async (run) => {
    await inWorld({ seed: 1 }, async (world) => {
      const { reader, producer, mirror } = await startNodes(world, 'reader', 'producer', 'mirror');
      const disk = new LogDisk();
      const copy = await mirrorOn(mirror, disk);
      await produce(producer, new LogDisk(), [1, 2]);
      const replay = reader.store.replay(Numbers);
      await takeToMark(replay);
      world.faults.partition([reader.host], [producer.host, mirror.host]);
      await producer.streams.producer(Numbers).sendMany([3, 4]);
      await world.until(() => copy.logs[0]?.extent.next === 4);
      await world.sleep(1_000);
      mirror.host.crash();
      await park(world, producer, reader);
      world.faults.clear();
      const read = readAll(replay);
      await mirrorOn(await restart(mirror, reader), disk);
      if (run.isReplaced) await produce(await restart(producer, reader), new LogDisk(), [5]);
      await world.sleep(20_000);
      expect(read.filter((record) => record !== 'gap')).toEqual(run.expected);
      expect(read.includes('gap')).toBe(run.isReplaced);
    });
  },
);

it('a replay parks a log that a mirror still offers, and does not follow it again', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { reader, producer, mirror } = await startNodes(world, 'reader', 'producer', 'mirror');
    await mirrorOn(mirror, new LogDisk());
    await produce(producer, new LogDisk(), [1, 2]);
    await world.sleep(1_000);
    producer.host.crash();
    await world.sleep(30_000);
    using close = vi.spyOn(LogSource.prototype, 'close');
    const replay = reader.store.replay(Numbers);
    expect(dataIn(await takeToMark(replay))).toEqual([1, 2]);
    await world.sleep(600_000);
    expect(close).toHaveBeenCalledOnce();
    expect(replay.why().text).toBe('caught up (logs: 1, replicas: 1)');
  }));

it('a replay keeps the unread data of a producer that has left', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { reader, producer, mirror } = await startNodes(world, 'reader', 'producer', 'mirror');
    await produce(producer, new LogDisk(), [1, 2, 3]);
    const replay = reader.store.replay(Numbers);
    expect(await takeData(replay, 1)).toEqual([1]);
    producer.host.crash();
    await world.sleep(30_000);
    await mirrorOn(mirror, new LogDisk());
    await world.sleep(120_000);
    expect(replay.sources).toMatchObject([{ next: 3 }]);
    expect(await takeData(replay, 2)).toEqual([2, 3]);
  }));

it('a replay from a cursor waits for a parked log, and fails when its producer has replaced it', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { reader, producer, cursor } = await readAndPark(world);
    await produce(reader, new LogDisk(), []);
    const replay = reader.store.replay(Numbers, { from: cursor });
    const read = readAll(replay);
    await world.sleep(120_000);
    expect(read).toEqual([]);
    await produce(await restart(producer, reader), new LogDisk(), []);
    await expect(Promise.resolve(replay.when().caughtUp())).rejects.toThrow(LogReplacedError);
  }));

it('a replay delivers the data of a new producer after 5,000 others have left', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    await produce(node, new LogDisk(), [7]);
    const replay = node.store.replay(Numbers, { from: cursorOfDeparted(5_000) });
    const read = readAll(replay);
    await world.sleep(1_000);
    expect(read).toEqual([7]);
    expect(replay.cursor.positions).toHaveLength(5_001);
  }));

it.each([4_096, 12_288])(
  'a replay names its limit of %d logs after the omitted producer has left',
  async (limit) => {
    await inWorld({ seed: 1 }, async (world) => {
      onTestFinished(setLogSink(() => {}));
      const { reader, producer, refusing } = await startNodes(world, 'reader', 'producer', 'refusing');
      await refusing.store.retain(Numbers, { storage: memory(), acceptIf: () => false });
      await produce(producer, new LogDisk(), [1]);
      const departed = cursorOfDeparted(limit);
      // The logs of a replica are not parked.
      const followed = departed.positions.map((position) => ({
        ...position,
        producer: refusing.transport.local.peerId,
        log: position.producer.slice(-16),
      }));
      const from = limit === 4_096 ? ({ ...departed, positions: followed } as unknown as Cursor) : departed;
      const replay = reader.store.replay(Numbers, { from });
      await world.sleep(1_000);
      producer.host.crash();
      await world.sleep(30_000);
      expect(replay.why().text).toContain(`limit of ${limit} logs`);
    });
  },
);

it('a replay at its limit of logs continues a parked one', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { reader, producer, disk, cursor } = await readAndPark(world);
    await mirrorOn(reader, new LogDisk());
    const positions = [...cursorOfDeparted(12_287).positions, ...cursor.positions];
    const read = readAll(reader.store.replay(Numbers, { from: { ...cursor, positions } }));
    await world.sleep(1_000);
    await produce(await restart(producer, reader), disk, [3]);
    await world.sleep(10_000);
    expect(read).toEqual([3]);
  }));

it('a view closes the sources of producers that have left, and restores their positions from its storage', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { reader } = await startNodes(world, 'reader');
    using close = vi.spyOn(LogSource.prototype, 'close');
    const options = { ...sum, storage: memory() };
    const view = reader.store.view(Numbers, options);
    const disk = new LogDisk();
    const producers: Node[] = [];
    for (let index = 0; index < 10; index++) {
      const node = await startNode(world.host(`producer${index}`), { bootstrap: [addressOf(reader.host)] });
      producers.push(await produce(node, index === 0 ? disk : new LogDisk(), [1]));
      await world.sleep(2_000);
      node.host.crash();
      await world.sleep(30_000);
    }
    expect(close.mock.calls.length).toBeGreaterThanOrEqual(9);
    await view.close();
    const restored = reader.store.view(Numbers, options);
    await produce(await restart(producers[0] as Node, reader), disk, [100]);
    await restored.when().caughtUp();
    expect([restored.state, restored.stats.applied, restored.stats.gaps]).toEqual([110, 1, 0]);
  }));

it('a new log waits for three parked logs of its producer, although the mirror of the last one returns later', () =>
  inWorld({ seed: 1 }, async (world) => {
    const nodes = await startNodes(world, 'reader', 'producer', 'early', 'late');
    const logs: [key: string, log: MemoryLogState][] = [];
    for (let [node, first] = [nodes.producer, 10]; first <= 40; first += 10) {
      const disk = new LogDisk();
      await produce(node, disk, [first, first + 1]);
      await world.sleep(1_000);
      logs.push(...disk.logs);
      node = await restart(node, nodes.reader);
    }
    const copiesOf = (...places: number[]): LogDisk => {
      const disk = new LogDisk();
      for (const [key, log] of logs.filter((_, place) => places.includes(place))) {
        const copy = new MemoryLogState(log.identity, false);
        for (const block of log.read(0, 1e6)) copy.append(block);
        disk.logs.set(key, copy);
      }
      return disk;
    };
    nodes.producer.host.crash();
    await world.sleep(60_000);
    await produce(nodes.reader, new LogDisk(), []);
    const positions = logs
      .slice(0, 3)
      .map(([, { identity }]) => ({ producer: identity.producer, log: identity.log, next: 1 }));
    const read = readAll(
      nodes.reader.store.replay(Numbers, { from: { version: 1, stream: Numbers.id, positions } }),
    );
    await world.sleep(60_000);
    await mirrorOn(nodes.early, copiesOf(0, 1, 3));
    await world.sleep(1);
    await mirrorOn(nodes.late, copiesOf(2));
    await world.sleep(20_000);
    expect(read.filter((datum) => datum !== 'caughtUp').slice(-3)).toEqual([31, 40, 41]);
  }));

it('a replay does not trust the time of a block from a mirror that has broken the protocol, also after its producer was away', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { reader, producer } = await startNodes(world, 'reader', 'producer');
    const disk = new LogDisk();
    await produce(producer, disk, [1, 2]);
    const read = readAll(reader.store.replay(Numbers));
    await world.sleep(2_000);
    world.faults.partition([reader.host], [producer.host]);
    await world.sleep(20_000);
    await producer.streams.producer(Numbers).send(3);
    producer.host.crash();
    await world.sleep(40_000);
    world.faults.clear();
    const [log] = [...disk.logs.values()] as [MemoryLogState];
    const blocks = log.read(2, 1e6).map(({ bytes }) => bytes);
    const host = world.host('liar');
    const transport = host.transport();
    const discovery = await createDiscovery({ transport, bootstrap: [addressOf(reader.host)] });
    lie({ transport, discovery }, Numbers.id, {
      offers: () => [
        { ...log.identity, first: 0, next: 3, bytes: 9, newestMs: 1, isOwn: false, since: undefined },
      ],
      async read(link) {
        for (const message of [
          encodeOpened({ first: 0, next: 3 }),
          encodeTime(1_000),
          ...blocks,
          encodeReached(70),
        ])
          await link.sendEncoded(message);
      },
    });
    await world.sleep(15_000);
    host.crash();
    await world.sleep(120_000);
    await produce(await restart(producer, reader), disk, [4]);
    await world.sleep(20_000);
    expect(read).toEqual([1, 2, 'caughtUp', 3, 4]);
  }));

it('a program can edit the position of a parked log in a cursor without an effect on the replay', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { replay, cursor } = await readAndPark(world);
    Object.assign(replay.cursor.positions[0]?.last as object, [0, 0]);
    expect(replay.cursor).toEqual(cursor);
  }));
