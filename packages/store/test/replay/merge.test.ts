import { AbortedError, encodeCbor, type Runtime, systemRuntime } from '@mosaik/primitives';
import { BlockWriter, Reader, type StreamDefinition, stream } from '@mosaik/streams';
import { describe, expect, it } from 'vitest';
import type { CaughtUp, ReplayGap } from '../../src/index.ts';
import { LogQueue, Merge, type ReplayPlace } from '../../src/replay/merge.ts';
import { MIRRORED } from '../compliance/kit.ts';
import { range } from '../support/cluster.ts';

const Numbers = stream('numbers') as StreamDefinition<never, number>;

class MergeReader extends Reader<number, ReplayPlace, ReplayGap, CaughtUp> {
  constructor(queue: Merge, runtime: Runtime = systemRuntime) {
    super({ definition: Numbers, queue, runtime, release: async () => {} });
  }

  receive(signal: AbortSignal): Promise<unknown> {
    return this.next({ signal });
  }
}

it('a replay that fails while a batch is read returns the batch before the error', async () => {
  const merge = new Merge(() => false);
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

describe('a reader whose data is always available', () => {
  const COUNT = 1_000;

  /** Creates a reader whose clock advances by 1 ms with each datum. `onYield` runs as another event. */
  function busyReader(onYield: () => void): MergeReader {
    const merge = new Merge(() => false);
    const { signal } = new AbortController();
    const log = new LogQueue(merge, { identity: MIRRORED, start: 0, bufferBytes: 100_000, signal });
    const block = new BlockWriter();
    for (const offset of range(0, COUNT)) block.append(offset, encodeCbor(offset));
    void log.deliver({ ...block.seal(), timeMs: 1 }, 0);
    return new MergeReader(merge, {
      ...systemRuntime,
      now: () => log.next,
      yieldTo: (callback) => {
        systemRuntime.yieldTo(onYield);
        systemRuntime.yieldTo(callback);
      },
    });
  }

  it.each<[string, (reader: MergeReader) => AsyncIterable<unknown>]>([
    ['datums', (reader) => reader],
    ['records', (reader) => reader.records()],
    ['batches', (reader) => reader.batches({ maxDatums: 1 })],
  ])('lets other events run during a loop over %s', async (_, iterate) => {
    let read = 0;
    const turns: number[] = [];
    for await (const _ of iterate(busyReader(() => turns.push(read)))) if (++read === COUNT) break;
    expect(turns).toEqual(range(1, 16).map((turn) => 64 * turn));
  });

  it('answers concurrent reads in the order of the calls', async () => {
    const datums = busyReader(() => {})[Symbol.asyncIterator]();
    const results = await Promise.all(range(0, COUNT).map(() => datums.next()));
    expect(results.map(({ value }) => value)).toEqual(range(0, COUNT));
  });

  it('keeps the datum of a read that is aborted while other events run', async () => {
    const controller = new AbortController();
    const reader = busyReader(() => controller.abort());
    for (const _ of range(0, 64)) await reader.receive(controller.signal);
    await expect(reader.receive(controller.signal)).rejects.toThrow(AbortedError);
    expect(await reader[Symbol.asyncIterator]().next()).toEqual({ done: false, value: 64 });
  });
});
