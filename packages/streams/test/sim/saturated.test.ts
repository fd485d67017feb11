/** @module-tag slow */

import type { Link } from '@mosaik/transport';
import { expect, it, vi } from 'vitest';
import { stream } from '../../src/index.ts';
import { Backpressure } from '../../src/producer/subscribers/backpressure.ts';
import { encodeCredit } from '../../src/shared-link/messages.ts';
import { addressOf, inWorld, type Node, startNode, startNodes } from '../support/cluster.ts';
import { flood, gapsOf, type Item, Items, readAll } from '../support/traffic.ts';

const options = { bufferBytes: 128 * 1024 };

function consumeOn(node: Node, count: number, definition = Items) {
  return Array.from({ length: count }, () => readAll(node.streams.consumer(definition)));
}

it('a producer on a saturated network does not visit all consumers for each queue that gets room', () =>
  inWorld({ seed: 1, network: { bytesPerSecond: 100_000_000 } }, async (world) => {
    const { producing, consuming } = await startNodes(world, 'producing', 'consuming');
    const producer = producing.streams.producer(Items, options);
    consumeOn(consuming, 200);
    await producer.when().subscribed().minimumOf(200);
    using changed = vi.spyOn(Backpressure.prototype, 'changed');
    using assess = vi.spyOn(Backpressure.prototype, 'assess');
    const flow = flood(producer);
    await world.sleep(300);
    await flow.stop();
    expect(assess.mock.calls.length).toBeLessThan(changed.mock.calls.length / 5);
  }));

it('many consumers of a stalled node are dropped, and those of another node lose nothing', () =>
  inWorld({ seed: 1, network: { bytesPerSecond: 10_000_000 } }, async (world) => {
    const { producing, steady, stalling } = await startNodes(world, 'producing', 'steady', 'stalling');
    const producer = producing.streams.producer(Items, options);
    const seen = consumeOn(steady, 50);
    consumeOn(stalling, 50);
    await producer.when().subscribed().minimumOf(100);
    stalling.host.stall(4_000);
    const flow = flood(producer);
    await world.until(() => producer.stats.droppedTooSlow >= 50, { withinMs: 3_500 });
    await flow.stop();
    expect(producer.consumers.map(({ peer }) => peer.peer)).toEqual(seen.map(() => steady.discovery.me.peer));
    expect(seen.flatMap(gapsOf)).toEqual([]);
  }));

it.each([
  { streams: 1, consumers: 20 },
  { streams: 20, consumers: 1 },
])(
  'subscriptions that wait for their turn on a slow connection are not dropped: $streams streams with $consumers consumers',
  async ({ streams, consumers }) => {
    await inWorld({ seed: 1, network: { bytesPerSecond: 100_000 } }, async (world) => {
      const { producing, consuming } = await startNodes(world, 'producing', 'consuming');
      const definitions = Array.from({ length: streams }, (_, index) => stream<Item>(`items ${index}`));
      const producers = definitions.map((definition) => producing.streams.producer(definition, options));
      for (const definition of definitions) consumeOn(consuming, consumers, definition);
      for (const producer of producers) await producer.when().subscribed().minimumOf(consumers);
      const flows = producers.map((producer) => flood(producer));
      await world.sleep(120_000);
      for (const flow of flows) await flow.stop();
      expect(producers.filter(({ stats }) => stats.droppedTooSlow > 0)).toHaveLength(0);
    });
  },
);

it('a consumer that does not read is dropped while busy streams saturate its connection', () =>
  inWorld({ seed: 1, network: { bytesPerSecond: 1_000_000 } }, async (world) => {
    const { producing, consuming } = await startNodes(world, 'producing', 'consuming');
    const Stuck = stream<Item>('stuck');
    const [busy, stuck] = [Items, Stuck].map((definition) => producing.streams.producer(definition, options));
    consumeOn(consuming, 10);
    await busy!.when().subscribed().minimumOf(10);
    consuming.streams.consumer(Stuck, { bufferBytes: 16 * 1024 });
    await stuck!.when().subscribed();
    const flows = [flood(busy!), flood(stuck!)];
    await world.until(() => stuck!.stats.droppedTooSlow === 1, { withinMs: 20_000 });
    for (const flow of flows) await flow.stop();
    expect(busy!.stats.droppedTooSlow).toBe(0);
  }));

/** Starts a producer for each of a number of streams. */
function produceOn(node: Node, count: number) {
  return Array.from({ length: count }, (_, index) => {
    const definition = stream<Item>(`items ${index}`);
    return { definition, producer: node.streams.producer(definition, options) };
  });
}

it('a new subscription begins although its answer waits for more than 10 s behind other streams', () =>
  inWorld({ seed: 1, network: { bytesPerSecond: 100_000 } }, async (world) => {
    const { producing, consuming } = await startNodes(world, 'producing', 'consuming');
    const busy = produceOn(producing, 20);
    producing.streams.producer(Items);
    for (const { definition } of busy) consumeOn(consuming, 1, definition);
    for (const { producer } of busy) await producer.when().subscribed();
    const flows = busy.map(({ producer }) => flood(producer));
    await world.sleep(30_000);
    const late = consuming.streams.consumer(Items);
    await world.until(() => late.producers.some(({ state }) => state === 'live'), { withinMs: 180_000 });
    for (const flow of flows) await flow.stop();
  }));

it('flushed() waits for data that waits for its turn on a shared link, so that close() delivers it in time', () =>
  inWorld({ seed: 1, network: { bytesPerSecond: 500_000 } }, async (world) => {
    const { producing, consuming } = await startNodes(world, 'producing', 'consuming');
    const busy = produceOn(producing, 60);
    const seen = busy.flatMap(({ definition }) => consumeOn(consuming, 1, definition));
    for (const { producer } of busy) await producer.when().subscribed();
    const weight = new Uint8Array(60_000);
    await Promise.all(
      busy.map(async ({ producer }) => {
        await producer.send({ n: 0, weight });
        await producer.flushed();
        await producer.close();
      }),
    );
    expect(busy.filter(({ producer }) => producer.stats.droppedTooSlow > 0).length).toBe(0);
    expect(seen.map(({ length }) => length)).toEqual(busy.map(() => 1));
  }));

it('a peer that grants credit and stops reading its shared link is dropped', () =>
  inWorld({ seed: 1 }, async (world) => {
    const producing = await startNode(world.host('producing'));
    const bootstrap = [addressOf(producing.host)];
    const attacker = await startNode(world.host('attacker'), { bootstrap, ownLinksPerPeer: 0 });
    const producer = producing.streams.producer(Items, options);
    const open = attacker.transport.open.bind(attacker.transport);
    const opened: Link<unknown>[] = [];
    vi.spyOn(attacker.transport, 'open').mockImplementation(async (peer, protocol, wait) => {
      const link = await open(peer, protocol, wait);
      if (protocol.name !== 'stream/shared') return link;
      opened.push(link);
      // The reader waits for ever, so the received data stays in the link.
      const silent = { [Symbol.asyncIterator]: () => ({ next: () => new Promise(() => {}) }) };
      return Object.assign(link, { batches: () => silent });
    });
    attacker.streams.consumer(Items);
    await producer.when().subscribed();
    // The consumer would otherwise give up, because it receives no answer.
    const [link] = opened;
    const send = link!.trySendEncoded.bind(link);
    link!.trySendEncoded = () => true;
    for (let count = 0; count < 40; count++) send(encodeCredit(1, 2 ** 20));
    const flow = flood(producer);
    await world.until(() => producer.stats.droppedTooSlow === 1, { withinMs: 45_000 });
    await flow.stop();
  }));

it('a full queue does not make each datum visit all consumers, and its consumer is still dropped at the limit', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producing, steady, stalled } = await startNodes(world, 'producing', 'steady', 'stalled');
    const Letters = stream<{ to: number[]; text: string }>('letters');
    const producer = producing.streams.producer(Letters);
    stalled.streams.consumer(Letters, { criteria: { to: 0 }, bufferBytes: 1 });
    for (let to = 1; to < 300; to++) steady.streams.consumer(Letters, { criteria: { to } });
    await producer.when().subscribed().minimumOf(300);
    const sendWhile = async (continues: () => boolean): Promise<void> => {
      for (let to = 1; to < 300 && continues(); to++) {
        await producer.send({ to: [0, to], text: 'x'.repeat(100_000) });
        await world.sleep(5);
      }
      expect(continues()).toBe(false);
    };
    await sendWhile(() => producer.consumers.every(({ stats }) => stats.lagBytes < 2e6));
    using assess = vi.spyOn(Backpressure.prototype, 'assess');
    for (let to = 1; to < 300; to++) {
      await producer.send({ to: [to], text: '' });
      await world.sleep(1);
    }
    expect(producer.stats.droppedTooSlow).toBe(0);
    // An assessment of 300 consumers may wait for 3 ms.
    expect(assess.mock.calls.length).toBeLessThan(150);
    await sendWhile(() => producer.stats.droppedTooSlow === 0);
  }));
