import { AbortedError, encodeCbor, systemRuntime, TimeSlices } from '@mosaik/primitives';
import { BlockWriter, type Epoch, Reader, type StreamDefinition, stream } from '@mosaik/streams';
import { describe, expect, it, vi } from 'vitest';
import type { CaughtUp, ReplayGap } from '../../src/index.ts';
import { LogQueue, Merge, type ReplayPlace } from '../../src/replay/merge.ts';
import { MIRRORED } from '../compliance/kit.ts';
import { range } from '../support/cluster.ts';

const Numbers = stream('numbers') as StreamDefinition<never, number>;

class MergeReader extends Reader<number, ReplayPlace, ReplayGap, CaughtUp> {
  constructor(queue: Merge, budget = new TimeSlices(systemRuntime)) {
    super({ definition: Numbers, queue, budget, release: async () => {} });
  }

  receive(signal: AbortSignal): Promise<unknown> {
    return this.next({ signal });
  }
}

it('a replay that fails while a batch is read returns the batch before the error', async () => {
  const merge = new Merge({ takeMark: () => false, onRead: () => {} });
  const { signal } = new AbortController();
  const log = new LogQueue(merge, { identity: MIRRORED, start: 0, bufferBytes: 1_000, signal });
  const block = new BlockWriter();
  for (let offset = 0; offset < 3; offset++) block.append(offset, encodeCbor(offset));
  void log.deliver({ ...block.seal(), timeMs: 1 }, 0);
  const batches = new MergeReader(merge).batches();
  const first = batches.next();
  merge.fail(new Error('the log was replaced'));
  expect(await first).toEqual({ done: false, value: [0] });
  await expect(batches.next()).rejects.toThrow('the log was replaced');
});

it('a replay reads the single datums of one log between those of a large block of another', async () => {
  const merge = new Merge({ takeMark: () => false, onRead: () => {} });
  const { signal } = new AbortController();
  const [burst, trickle] = (['burst', 'trickle'] as Epoch[]).map(
    (log) => new LogQueue(merge, { identity: { ...MIRRORED, log }, start: 5, bufferBytes: 100_000, signal }),
  ) as [LogQueue, LogQueue];
  const deliver = (log: LogQueue, offsets: readonly number[], timeMs: number): void => {
    const block = new BlockWriter();
    for (const offset of offsets) block.append(offset, encodeCbor(offset));
    void log.deliver({ ...block.seal(), timeMs }, Math.max(5, offsets[0] ?? 0));
  };
  deliver(burst, range(0, 1_005), 7);
  for (const offset of range(5, 105)) deliver(trickle, [offset], offset);
  const read: (ReplayPlace & { readonly datum: number })[] = [];
  for await (const record of new MergeReader(merge).records()) {
    if (record.type !== 'datum') expect.unreachable();
    if (read.push(record) === 1_100) break;
  }
  expect(read.findLastIndex(({ log }) => log === trickle.identity.log)).toBeLessThan(250);
  const byLog = Map.groupBy(read, ({ log }) => log);
  expect(byLog.get(burst.identity.log)).toMatchObject(
    range(5, 1_005).map((n) => ({ datum: n, offset: n, timeMs: 7 })),
  );
  expect(byLog.get(trickle.identity.log)).toMatchObject(
    range(5, 105).map((n) => ({ datum: n, offset: n, timeMs: n })),
  );
});

it('counts the objects of small blocks towards the buffer of a log', () => {
  const merge = new Merge({ takeMark: () => false, onRead: () => {} });
  const { signal } = new AbortController();
  const log = new LogQueue(merge, { identity: MIRRORED, start: 0, bufferBytes: 100_000, signal });
  const writer = new BlockWriter();
  do writer.append(writer.next, encodeCbor(0));
  while (log.deliver({ ...writer.seal(), timeMs: 1 }, 0) === undefined);
  expect(writer.next).toBeLessThan(500);
});

describe('a reader whose data is always available', () => {
  const COUNT = 1_000;

  /** Creates a reader whose clock advances by 1 ms with each datum. `onYield` runs as another event. */
  function busyReader(onYield: () => void): MergeReader {
    const merge = new Merge({ takeMark: () => false, onRead: () => {} });
    const { signal } = new AbortController();
    const log = new LogQueue(merge, { identity: MIRRORED, start: 0, bufferBytes: 100_000, signal });
    const block = new BlockWriter();
    for (const offset of range(0, COUNT)) block.append(offset, encodeCbor(offset));
    void log.deliver({ ...block.seal(), timeMs: 1 }, 0);
    const budget = new TimeSlices({
      ...systemRuntime,
      now: () => log.next,
      yieldTo: (callback) => {
        systemRuntime.yieldTo(onYield);
        systemRuntime.yieldTo(callback);
      },
    });
    return new MergeReader(merge, budget);
  }

  it.each<[string, (reader: MergeReader) => AsyncIterable<unknown>]>([
    ['datums', (reader) => reader],
    ['records', (reader) => reader.records()],
    ['batches', (reader) => reader.batches({ maxDatums: 1 })],
  ])('lets other events run during a loop over %s', async (_, iterate) => {
    let read = 0;
    const turns: number[] = [];
    for await (const _ of iterate(busyReader(() => turns.push(read)))) if (++read === COUNT) break;
    expect(turns).toEqual(range(1, COUNT / 8).map((turn) => 8 * turn));
  });

  it('answers concurrent reads in the order of the calls', async () => {
    const datums = busyReader(() => {})[Symbol.asyncIterator]();
    const results = await Promise.all(range(0, COUNT).map(() => datums.next()));
    expect(results.map(({ value }) => value)).toEqual(range(0, COUNT));
  });

  it('keeps the datum of a read that is aborted while other events run', async () => {
    const controller = new AbortController();
    const reader = busyReader(() => controller.abort());
    for (const _ of range(0, 8)) await reader.receive(controller.signal);
    await expect(reader.receive(controller.signal)).rejects.toThrow(AbortedError);
    expect(await reader[Symbol.asyncIterator]().next()).toEqual({ done: false, value: 8 });
  });
});

/** Creates a reader, and a function that delivers the next `count` offsets to it as data. */
function numberReader(budget?: TimeSlices) {
  const merge = new Merge({ takeMark: () => false, onRead: () => {} });
  const { signal } = new AbortController();
  const log = new LogQueue(merge, { identity: MIRRORED, start: 0, bufferBytes: 100_000, signal });
  let next = 0;
  const deliver = (count: number): void => {
    const block = new BlockWriter();
    for (const offset of range(next, next + count)) block.append(offset, encodeCbor(offset));
    void log.deliver({ ...block.seal(), timeMs: 1 }, next);
    next += count;
  };
  return { merge, reader: new MergeReader(merge, budget), deliver };
}

/** Creates a budget whose clock advances by 1 ms with every 100 calls of `work`. `turns` has their number in each turn of the event loop. */
function meteredBudget() {
  let calls = 0;
  const turns = [0];
  const work = (): void => {
    calls++;
    turns.push((turns.pop() ?? 0) + 1);
    if (turns.at(-1) === 1) systemRuntime.yieldTo(() => turns.push(0));
  };
  return { budget: new TimeSlices({ ...systemRuntime, now: () => calls / 100 }), work, turns };
}

it('busy readers share the time of a turn of the event loop, and take turns', async () => {
  const { budget, work, turns } = meteredBudget();
  const readers = range(0, 50).map(() => numberReader(budget));
  const counts = readers.map(() => 0);
  const leastWhenDone = readers.map(async ({ reader, deliver }, index) => {
    deliver(3_000);
    for await (const n of reader) {
      work();
      counts[index] = n + 1;
      if (n === 2_999) break;
    }
    return Math.min(...counts);
  });
  expect(Math.min(...(await Promise.all(leastWhenDone)))).toBeGreaterThan(2_000);
  // In the first turn, each reader takes 64 datums before it reads the clock.
  expect(Math.max(...turns.slice(1))).toBeLessThan(1_200);
});

describe('a reader with thousands of waiting reads', () => {
  const COUNT = 5_000;

  it('looks for data only for the reads that it can answer, and skips aborted ones', async () => {
    const { merge, reader, deliver } = numberReader();
    const controllers = range(0, COUNT).map(() => new AbortController());
    const reads = controllers.map(({ signal }) => reader.receive(signal).catch(() => 'aborted'));
    for (const controller of controllers.slice(1, -2)) controller.abort();
    using takes = vi.spyOn(merge, 'take');
    deliver(2);
    expect(await reads.at(-2)).toEqual({ done: false, value: 1 });
    deliver(1);
    expect((await Promise.all(reads)).filter((read) => read !== 'aborted')).toEqual(
      range(0, 3).map((value) => ({ done: false, value })),
    );
    expect(takes.mock.calls.length).toBeLessThan(6);
  });

  it('ends them over several turns of the event loop before it has closed', async () => {
    const { budget, work, turns } = meteredBudget();
    const { merge, reader } = numberReader(budget);
    for (const _ of range(0, COUNT)) void reader[Symbol.asyncIterator]().next().then(work);
    merge.close();
    await reader.close();
    expect(turns.reduce((sum, count) => sum + count)).toBe(COUNT);
    expect(Math.max(...turns)).toBeLessThan(1_200);
  });
});
