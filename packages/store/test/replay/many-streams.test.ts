import { createDiscovery } from '@mosaik/discovery';
import { stream } from '@mosaik/streams';
import { expect, it } from 'vitest';
import { memory, StoreCode } from '../../src/index.ts';
import { logProtocol, storeIdOf } from '../../src/wire/protocol.ts';
import { addressOf, dataIn, inWorld, range, startNode, startNodes, takeToMark } from '../support/cluster.ts';

it('a node follows 600 retained streams of one peer within a second', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producerNode, readerNode } = await startNodes(world, 'producerNode', 'readerNode');
    const definitions = range(0, 600).map((index) => stream<number>(`numbers.${index}`));
    for (const definition of definitions) await producerNode.store.retain(definition, { storage: memory() });
    const producers = definitions.map((definition) => producerNode.streams.producer(definition));
    await Promise.all(producers.map((producer) => producer.send(1)));

    const sum = { name: 'sum', version: 1, initial: () => 0, apply: (total: number, n: number) => total + n };
    const views = definitions.map((definition) => readerNode.store.view(definition, sum));
    await world.until(() => views.every(({ state }) => state === 1), { withinMs: 1_000 });
    await Promise.all(producers.map((producer) => producer.send(2)));
    await world.until(() => views.every(({ state }) => state === 3), { withinMs: 100 });
  }));

const Numbers = stream<number>('numbers');

it.for([
  ['TooMany', 0],
  ['Timeout', 0],
  ['NotAllowed', 1],
] as const)('a replica that closes links with %s counts as %i refusing replicas', async ([code, refused]) => {
  await inWorld({ seed: 1 }, async (world) => {
    const { readerNode } = await startNodes(world, 'readerNode');
    const transport = world.host('replica').transport();
    const discovery = await createDiscovery({ transport, bootstrap: [addressOf(readerNode.host)] });
    discovery.advertise({ kind: 'store', id: storeIdOf(Numbers.id) });
    transport.accept(logProtocol, async (link) => {
      await link.receive();
      await link.close(StoreCode[code]);
    });
    const replay = readerNode.store.replay(Numbers);
    await world.sleep(3_000);
    expect(replay.why().facts).toMatchObject({ replicas: 1, refused });
  });
});

it('a replay on a shared link reports a refusal, and is served when its node has the required tag', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producerNode } = await startNodes(world, 'producerNode');
    await producerNode.store.retain(Numbers, {
      storage: memory(),
      acceptIf: (peer) => peer.hasTag('reader'),
    });
    await producerNode.streams.producer(Numbers).send(1);
    const bootstrap = [addressOf(producerNode.host)];
    const readerNode = await startNode(world.host('readerNode'), { bootstrap, ownLinksPerPeer: 0 });
    await world.sleep(1_000);
    const replay = readerNode.store.replay(Numbers);
    await world.until(() => replay.why().facts['refused'] === 1, { withinMs: 1_000 });
    readerNode.discovery.addTags('reader');
    expect(dataIn(await takeToMark(replay))).toEqual([1]);
  }));
