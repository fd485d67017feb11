import { stream } from '@mosaik/streams';
import type { World } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { memory } from '../../src/index.ts';
import {
  addressOf,
  dataIn,
  inWorld,
  type Node,
  range,
  startNode,
  startNodes,
  takeToMark,
} from '../support/cluster.ts';

const Numbers = stream<number>('numbers');

/** Starts a node each second that retains one datum and then loses its power. */
async function runClients(world: World, bootstrap: Node, count: number): Promise<void> {
  for (const index of range(0, count)) {
    const client = await startNode(world.host(`client${index}`), { bootstrap: [addressOf(bootstrap.host)] });
    await client.store.retain(Numbers, { storage: memory() });
    await client.streams.producer(Numbers).send(index);
    await world.sleep(1_000);
    client.host.crash({ mode: 'powerLoss' });
  }
}

it('a mirror copies new logs while earlier replicas do not answer', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    await node.store.retain(Numbers, { storage: memory(), mirror: true });
    await runClients(world, node, 30);
    await world.sleep(60_000);
    const data = dataIn(await takeToMark(node.store.replay(Numbers)));
    expect(data.sort((a, b) => a - b)).toEqual(range(0, 30));
  }));

it('a replay catches up while some replica is always new and unreachable', { tags: 'slow' }, () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    await node.store.retain(Numbers, { storage: memory(), mirror: true });
    const clients = runClients(world, node, 60);
    await world.sleep(10_000);
    const startMs = world.now;
    const data = dataIn(await takeToMark(node.store.replay(Numbers)));
    expect(world.now - startMs).toBeLessThan(45_000);
    expect(data).toEqual(expect.arrayContaining(range(0, 9)));
    await clients;
  }),
);

it('a replay that has waited for a second replica also waits for a third that appears with it', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { writer, archive, reader } = await startNodes(world, 'writer', 'archive', 'reader');
    const cut = world.faults.isolate(reader.host);
    await writer.store.retain(Numbers, { storage: memory(), retention: { maxItems: 10 } });
    await archive.store.retain(Numbers, { storage: memory(), mirror: true });
    await reader.store.retain(Numbers, { storage: memory() });
    const producer = writer.streams.producer(Numbers);
    for (const index of range(0, 100)) await Promise.all([producer.send(index), world.sleep(200)]);
    const records = takeToMark(reader.store.replay(Numbers, { minReplicas: 2 }));
    await world.sleep(30_000);
    world.faults.slow(reader.host, archive.host, { latencyMs: 50 });
    cut.heal();
    expect(dataIn(await records)).toEqual(range(0, 100));
  }));
