import { bytesCodec } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { type Producer, stream } from '../../src/index.ts';
import { BLOCK_BYTES } from '../../src/wire/block.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

interface Item {
  readonly n: number;
  readonly isWanted: boolean;
  readonly padding: Uint8Array;
}

const Items = stream<Item>('items');
const blockOf = (n: number, isWanted: boolean): Item => ({
  n,
  isWanted,
  padding: new Uint8Array(BLOCK_BYTES),
});

it('reports further undelivered data after onUndelivered has sent the data of a lost consumer again', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
    const [sentAgain, givenUp]: [number[], number[]] = [[], []];
    const producer: Producer<Item> = producerNode.streams.producer(Items, {
      onlineWhen: (subscribed) => subscribed.minimumOf(0),
      onUndelivered: (item) => {
        (item.isWanted ? sentAgain : givenUp).push(item.n);
        if (item.isWanted) void producer.send({ ...item, isWanted: false });
      },
    });
    consumerNode.streams.consumer(Items, { bufferBytes: 1 });
    await producer.when().subscribed();
    for (let n = 0; (producer.consumers[0]?.stats.lagDatums ?? 0) < 3; n++) {
      await producer.send(blockOf(n, true));
      await world.sleep(10);
    }
    consumerNode.host.crash();
    await producer.when().subscribed().unmet();
    await producer.close();
    expect(sentAgain).toHaveLength(3);
    expect(givenUp).toEqual(sentAgain);
  });
});

it('lets other events run while onUndelivered sends a datum again and again', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    let calls = 0;
    const producer: Producer<Item> = node.streams.producer(Items, {
      onlineWhen: (subscribed) => subscribed.minimumOf(0),
      onUndelivered: (item) => {
        if (++calls < 100) void producer.send(item);
      },
    });
    await producer.send(blockOf(0, true));
    expect(calls).toBeLessThan(10);
    await world.sleep(1_000);
    expect(calls).toBe(100);
  });
});

it('keeps the data of a journal unchanged when onUndelivered changes its datum', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    const Bytes = stream('bytes', { codec: bytesCodec });
    const blocks: Uint8Array[] = [];
    const { epoch } = node.streams.producer(Items).position;
    node.streams.journal(Bytes, { epoch, next: 0, append: ({ bytes }) => void blocks.push(bytes) });
    const producer = node.streams.producer(Bytes, { onUndelivered: (datum) => datum.fill(0) });
    await producer.send(Uint8Array.of(77));
    await producer.close();
    expect(producer.stats.undelivered).toBe(1);
    expect(blocks[0]).toContain(77);
  });
});

it('reports exactly the data that matches no criteria, in order, while consumers have no data for a long time', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
    const Sessions = stream<{ session: number; n: number }>('sessions');
    const undelivered: number[] = [];
    const producer = producerNode.streams.producer(Sessions, {
      onUndelivered: ({ n }) => void undelivered.push(n),
    });
    const consumers = [0, 1, 2].map((session) =>
      consumerNode.streams.consumer(Sessions, { criteria: { session } }),
    );
    await producer.when().subscribed().minimumOf(3);
    const sessions = Array.from({ length: 1_500 }, (_, n) => (n % 7 === 0 ? 0 : n % 400));
    for (const [n, session] of sessions.entries())
      await Promise.all([producer.send({ session, n }), world.sleep(1)]);
    await producer.close();
    const numbersOf = (isWanted: (session: number) => boolean) =>
      sessions.flatMap((session, n) => (isWanted(session) ? n : []));
    expect(undelivered).toEqual(numbersOf((session) => session > 2));
    for (const [own, consumer] of consumers.entries()) {
      const wanted = numbersOf((session) => session === own);
      expect(wanted.map(() => consumer.tryReceive()?.n)).toEqual(wanted);
    }
  });
});

it('lets onUndelivered send the long queue of a lost consumer again before the producer closes', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { source, lost, spare } = await startNodes(world, 'source', 'lost', 'spare');
    const Letters = stream<{ to: string }>('letters');
    const sends: Promise<void>[] = [];
    const producer: Producer<{ to: string }> = source.streams.producer(Letters, {
      onUndelivered: () => void sends.push(producer.send({ to: 'spare' })),
    });
    lost.streams.consumer(Letters, { criteria: { to: 'lost' }, bufferBytes: 1 });
    const consumer = spare.streams.consumer(Letters, { criteria: { to: 'spare' } });
    await producer.when().subscribed().minimumOf(2);
    while (producer.consumers.every(({ stats }) => stats.lagDatums < 10_000)) {
      await producer.sendMany(Array.from({ length: 5_000 }, () => ({ to: 'lost' })));
      await world.sleep(10);
    }
    lost.host.crash();
    await producer.when().subscribed().minimumOf(2).unmet();
    await producer.flushed();
    await producer.close();
    await Promise.all(sends);
    expect(sends.length).toBeGreaterThanOrEqual(10_000);
    expect(consumer.stats.datums).toBe(sends.length);
  });
});

it('reports data that matches no criteria while another consumer does not read, and its queue when it is lost', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
    const undelivered: number[] = [];
    const producer = producerNode.streams.producer(Items, {
      onUndelivered: ({ n }) => void undelivered.push(n),
    });
    consumerNode.streams.consumer(Items, { criteria: { isWanted: true }, bufferBytes: 1 });
    await producer.when().subscribed();
    let n = 0;
    while ((producer.consumers[0]?.stats.lagDatums ?? 0) < 3) {
      await producer.send(blockOf(n++, true));
      await world.sleep(10);
    }
    await producer.send(blockOf(-1, false));
    await world.sleep(10);
    expect(undelivered).toEqual([-1]);
    consumerNode.host.crash();
    await producer.when().subscribed().unmet();
    await producer.close();
    expect(undelivered).toEqual([-1, n - 3, n - 2, n - 1]);
  });
});
