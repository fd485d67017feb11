import { setLogSink } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { stream } from '../../src/index.ts';
import { DATUM_BYTES_MAX } from '../../src/wire/protocol.ts';
import { inWorld, type Node, startNodes } from '../support/cluster.ts';

const Blobs = stream<Uint8Array>('blobs');

it.each([
  { what: 'takes more than five seconds to arrive', names: ['first'], bytesPerSecond: 200_000 },
  { what: 'exceeds the buffer', names: ['first', 'second'], bytesPerSecond: 125e6 },
])('consumers that keep up stay connected although each datum $what', async ({ names, bytesPerSecond }) => {
  await inWorld({ seed: 1, network: { bytesPerSecond } }, async (world) => {
    const nodes = await startNodes(world, 'producer', ...names);
    const producer = (nodes['producer'] as Node).streams.producer(Blobs, { bufferBytes: 1_500_000 });
    const consumers = names.map((name) => (nodes[name] as Node).streams.consumer(Blobs));
    for (const consumer of consumers) void Array.fromAsync(consumer.records());
    await world.sleep(1_000);
    const datum = new Uint8Array(2_000_000);
    for (let count = 0; count < 5; count++) await producer.send(datum);
    await world.sleep(50_000);
    for (const { stats } of consumers) expect(stats).toMatchObject({ datums: 5, gaps: 0 });
  });
});

it.each([1_000, 50_000, 1_000_000])(
  'the only consumer stays connected at 20 kB/s with datums of %i bytes',
  async (size) => {
    await inWorld({ seed: 1, network: { bytesPerSecond: 20_000 } }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const producer = producerNode.streams.producer(Blobs);
      const consumer = consumerNode.streams.consumer(Blobs);
      void Array.fromAsync(consumer.records());
      await producer.when().subscribed();
      const datums = 4_000_000 / size;
      for (let count = 0; count < datums; count++) await producer.send(new Uint8Array(size));
      await world.sleep(200_000);
      expect(consumer.stats).toMatchObject({ datums, gaps: 0 });
    });
  },
);

it('a consumer with criteria receives a datum of the maximum size that follows smaller ones in the same turn', async () => {
  const Files = stream<{ folder: number; content: Uint8Array }>('files');
  await inWorld({ seed: 1 }, async (world) => {
    const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
    const producer = producerNode.streams.producer(Files, { bufferBytes: 64_000_000 });
    const consumers = [0, 1, 2, 3].map((folder) =>
      consumerNode.streams.consumer(Files, { criteria: { folder } }),
    );
    for (const consumer of consumers) void Array.fromAsync(consumer.records());
    await producer.when().subscribed().minimumOf(4);
    for (const size of [50_000, 50_000, 50_000, 50_000, DATUM_BYTES_MAX - 100])
      producer.trySend({ folder: 0, content: new Uint8Array(size) });
    await world.sleep(10_000);
    expect(consumers[0]?.stats).toMatchObject({ datums: 5, gaps: 0 });
  });
});

it.each([
  { datums: 70, isAlerted: true },
  { datums: 2, isAlerted: false },
])(
  'closing with $datums datums that a consumer does not read prints an alert: $isAlerted',
  async (example) => {
    const alerts: string[] = [];
    using _sink = { [Symbol.dispose]: setLogSink(({ message }) => alerts.push(message)) };
    await inWorld({ seed: 1 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const producer = producerNode.streams.producer(Blobs);
      consumerNode.streams.consumer(Blobs);
      await producer.when().subscribed();
      await producer.sendMany(Array.from({ length: example.datums }, () => new Uint8Array(50_000)));
      await producer.close();
    });
    expect(alerts.some((alert) => alert.includes('had confirmed all data'))).toBe(example.isAlerted);
  },
);

it('closing a producer sends its data for more than two seconds on a slow connection', async () => {
  await inWorld({ seed: 1, network: { bytesPerSecond: 100_000 } }, async (world) => {
    const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
    const producer = producerNode.streams.producer(Blobs);
    const consumer = consumerNode.streams.consumer(Blobs);
    void Array.fromAsync(consumer.records());
    await producer.when().subscribed();
    await producer.send(new Uint8Array(540_000));
    await producer.close();
    producerNode.host.crash();
    await world.sleep(10_000);
    expect(consumer.stats).toMatchObject({ datums: 1, gaps: 0 });
  });
});

it('closing a producer prints an alert if its last data is still on the connection after five seconds', async () => {
  const alerts: string[] = [];
  using _sink = { [Symbol.dispose]: setLogSink(({ message }) => alerts.push(message)) };
  await inWorld({ seed: 1, network: { bytesPerSecond: 20_000 } }, async (world) => {
    const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
    const producer = producerNode.streams.producer(Blobs);
    void Array.fromAsync(consumerNode.streams.consumer(Blobs).records());
    await producer.when().subscribed();
    await producer.send(new Uint8Array(200_000));
    await producer.flushed();
    await producer.close();
    expect(producer.stats.droppedTooSlow).toBe(1);
  });
  expect(alerts).toContainEqual(expect.stringContaining('had confirmed all data'));
});
