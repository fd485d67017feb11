import { stream } from '@mosaik/streams';
import type { World } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { memory } from '../../src/index.ts';
import { dataIn, inWorld, type Node, range, startNodes, takeToMark } from '../support/cluster.ts';

const Numbers = stream<number>('numbers');
const Heavy = stream<Uint8Array>('heavy');

/** Slows down the connection from one node to another, and keeps it busy with live data for two minutes. */
async function saturate(world: World, from: Node, to: Node): Promise<void> {
  const producer = from.streams.producer(Heavy, { bufferBytes: 128 * 1024 });
  const read = async (): Promise<void> => {
    for await (const _ of to.streams.consumer(Heavy).batches());
  };
  for (const _ of range(0, 20)) void read();
  await producer.when().subscribed().minimumOf(20);
  world.faults.slow(from.host, to.host, { bytesPerSecond: 50_000 });
  const send = async (): Promise<void> => {
    const untilMs = world.now + 120_000;
    while (world.now < untilMs) await producer.send(new Uint8Array(10_000));
  };
  void send();
}

it('all of many replays receive data although their answers wait behind the data of the others', () =>
  inWorld({ seed: 1, network: { bytesPerSecond: 100_000 } }, async (world) => {
    const { producerNode, readerNode } = await startNodes(world, 'producerNode', 'readerNode');
    await producerNode.store.retain(Heavy, { storage: memory() });
    for (const _ of range(0, 500)) await producerNode.streams.producer(Heavy).send(new Uint8Array(10_000));
    const begun = new Set<number>();
    const read = async (index: number): Promise<void> => {
      for await (const _ of readerNode.store.replay(Heavy, { from: 'start' })) begun.add(index);
    };
    for (const index of range(0, 20)) void read(index);
    await world.until(() => begun.size === 20, { withinMs: 240_000 });
  }));

it('a replay waits for a mirror behind a saturated connection instead of reporting a gap', () =>
  inWorld({ seed: 1 }, async (world) => {
    const nodes = await startNodes(world, 'producerNode', 'mirrorNode', 'readerNode');
    const { producerNode, mirrorNode, readerNode } = nodes;
    await producerNode.store.retain(Numbers, { storage: memory(), retention: { maxItems: 10 } });
    await mirrorNode.store.retain(Numbers, { storage: memory(), mirror: true });
    await world.sleep(2_000);
    for (const n of range(0, 100)) {
      await producerNode.streams.producer(Numbers).send(n);
      await world.sleep(10);
    }
    await saturate(world, mirrorNode, readerNode);
    await world.sleep(20_000);
    const records = await takeToMark(readerNode.store.replay(Numbers, { from: { offset: 0 } }));
    expect(dataIn(records)).toEqual(range(0, 100));
  }));
