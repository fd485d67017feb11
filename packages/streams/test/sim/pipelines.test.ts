import type { World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { type Consumer, type ConsumerOptions, type Producer, stream } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

type Row = { readonly number: number; readonly text: string };
const Raw = stream<Row>('raw');
const Cleaned = stream<Row>('cleaned');
const TEXT = 'x'.repeat(1_000);

/** Starts a saturated source, a stage that forwards its data, and a sink that reads 20 datums per second. */
async function startPipeline(
  world: World,
  { maxDatums = 1, flushes = false, sink = {} as ConsumerOptions<Row> },
) {
  const nodes = await startNodes(world, 'source', 'stage', 'sink');
  const [source, stage] = [nodes.source.streams.producer(Raw), nodes.stage.streams.producer(Cleaned)];
  const [raw, cleaned] = [nodes.stage.streams.consumer(Raw), nodes.sink.streams.consumer(Cleaned, sink)];
  const state = { read: [] as number[], isReading: true, isForwarding: true };
  const produce = async (): Promise<void> => {
    for (let number = 0; ; number++) await source.send({ number, text: TEXT });
  };
  const forward = async (): Promise<void> => {
    for await (const rows of raw.batches({ maxDatums })) {
      if (!state.isForwarding) await world.sleep(600_000);
      await (maxDatums === 1 ? stage.send(rows[0] as Row) : stage.sendMany(rows));
      if (flushes) await stage.flushed();
    }
  };
  const consume = async (): Promise<void> => {
    for await (const { number } of cleaned) {
      state.read.push(number);
      await world.sleep(state.isReading ? 50 : 600_000);
    }
  };
  for (const loop of [produce, forward, consume]) void loop().catch(() => {});
  return { source, stage, state };
}

describe('a stage that forwards a stream to a slow sink', { tags: 'slow' }, () => {
  it.each([{}, { maxDatums: 256 }, { flushes: true }, { sink: { share: 'sinks' } }])(
    'stays connected to its source, with %j',
    async (options) => {
      await inWorld({ seed: 1 }, async (world) => {
        const { source, stage, state } = await startPipeline(world, options);
        await world.sleep(400_000);
        expect([source.stats.droppedTooSlow, stage.stats.droppedTooSlow]).toEqual([0, 0]);
        expect(state.read.length).toBeGreaterThan(7_000);
        expect(state.read.at(-1)).toBe(state.read.length - 1);
      });
    },
  );

  it('disconnects the sink when it stops reading', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { stage, state } = await startPipeline(world, {});
      await world.sleep(20_000);
      state.isReading = false;
      await world.until(() => stage.stats.droppedTooSlow === 1, { withinMs: 9_000 });
    }));
});

it('a stage that hangs is disconnected, although its own consumer is slow', { tags: 'slow' }, () =>
  inWorld({ seed: 1 }, async (world) => {
    const { source, state } = await startPipeline(world, {});
    await world.sleep(20_000);
    state.isForwarding = false;
    await world.until(() => source.stats.droppedTooSlow === 1, { withinMs: 90_000, everyMs: 100 });
  }),
);

it('stages that wait for each other in a cycle are disconnected', { tags: 'slow' }, () =>
  inWorld({ seed: 1 }, async (world) => {
    const { first, second } = await startNodes(world, 'first', 'second');
    const [raw, cleaned] = [first.streams.producer(Raw), second.streams.producer(Cleaned)];
    const multiply = async (from: Consumer<Row>, to: Producer<Row>): Promise<void> => {
      for await (const row of from) {
        // A full buffer is read for a while, so that both stages report it.
        await world.sleep(5);
        await to.sendMany([row, row, row]);
      }
    };
    void multiply(second.streams.consumer(Raw), cleaned).catch(() => {});
    void multiply(first.streams.consumer(Cleaned), raw).catch(() => {});
    await raw.send({ number: 0, text: TEXT });
    const drops = (): number => raw.stats.droppedTooSlow + cleaned.stats.droppedTooSlow;
    await world.until(() => drops() > 0, { withinMs: 120_000, everyMs: 100 });
  }),
);

it('a producer that closes after flushed() does not disconnect a slow consumer', {
  tags: 'slow',
}, async () => {
  for (let count = 2_300; count < 3_500; count += 50)
    await inWorld({ seed: 1 }, async (world) => {
      const { source, sink } = await startNodes(world, 'source', 'sink');
      const [producer, consumer] = [source.streams.producer(Raw), sink.streams.consumer(Raw)];
      const consume = async (): Promise<void> => {
        for await (const _ of consumer) await world.sleep(20);
      };
      void consume().catch(() => {});
      for (let number = 0; number < count; number++) await producer.send({ number, text: TEXT });
      await producer.flushed();
      await producer.close();
      expect(producer.stats.droppedTooSlow).toBe(0);
    });
});
