import { createWorld } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { Counter, Network, type NetworkOptions, stream } from '../src/index.ts';
import { encodeInspection } from '../src/inspection/inspect.ts';
import { type Inspection, inspectionProtocol } from '../src/inspection.ts';
import { decodeCbor } from '../src/primitives.ts';

const Greetings = stream<string>('greetings');

it('a node reports its streams and the state of its groups on request', async () => {
  const world = createWorld({ seed: 5, networkName: 'demo' });
  await world.run(async () => {
    const [firstNode, secondNode] = await Promise.all(
      ['firstNode', 'secondNode'].map((name) =>
        Network.create('demo', { transport: world.host(name).transport(), bootstrap: ['sim://firstNode'] }),
      ),
    );
    if (firstNode === undefined || secondNode === undefined) throw new Error('no nodes');
    const consumer = secondNode.streams.consumer(Greetings);
    await firstNode.streams.producer(Greetings).send('hello');
    await consumer.receive();
    const group = await firstNode.groups.join({ key: 'a demo', machine: Counter });
    await group.execute({ add: 5 });

    const seen = await inspect(secondNode, firstNode);
    expect(seen.producers).toMatchObject([
      {
        name: 'greetings',
        datums: 1,
        isOnline: true,
        consumers: [{ peer: secondNode.local.peerId, state: 'live' }],
      },
    ]);
    expect(seen.groups).toMatchObject([
      { group: group.id, role: 'leader', leader: firstNode.local.peerId, durability: 'memory', reason: 'ok' },
    ]);
    expect(seen.groups[0]?.committed).toBe(group.stats.log.committed);
    const other = await inspect(firstNode, secondNode);
    expect(other.consumers).toMatchObject([
      { name: 'greetings', datums: 1, producers: [{ peer: firstNode.local.peerId }] },
    ]);
    await Promise.all([firstNode.close(), secondNode.close()]);
  });
  expect(world.errors).toEqual([]);
});

it('an inspection that would be too large for a message lists less of the node', async () => {
  const world = createWorld({ seed: 7, networkName: 'demo' });
  await world.run(async () => {
    const node = await Network.create('demo', { transport: world.host('busy').transport() });
    for (let index = 0; index < 300; index++) node.streams.producer(stream(`stream ${index}`));
    const inspected = { ...node, startedAtMs: 0 };
    const countIn = (maxBytes: number): readonly unknown[] => {
      const encoded = encodeInspection(inspected, maxBytes);
      expect(encoded.length).toBeLessThanOrEqual(maxBytes);
      const { producers, omitted } = decodeCbor(encoded) as Inspection;
      return [producers.length, omitted];
    };
    expect([countIn(1_000_000), countIn(20_000)]).toEqual([
      [256, 44],
      [64, 236],
    ]);
    await node.close();
  });
});

it('a node that has inspectIf answers only the members that it accepts', async () => {
  const world = createWorld({ seed: 6, networkName: 'demo' });
  await world.run(async () => {
    const start = (name: string, options: NetworkOptions = {}): Promise<Network> =>
      Network.create('demo', {
        transport: world.host(name).transport(),
        bootstrap: ['sim://closed'],
        ...options,
      });
    const closed = await start('closed', { inspectIf: (peer) => peer?.hasTag('operator') === true });
    const operator = await start('operator', { tags: ['operator'] });
    const other = await start('other');
    await closed.discovery.watch().until(({ size }) => size === 2);
    expect(await inspect(operator, closed)).toMatchObject({ producers: [] });
    await expect(inspect(other, closed)).rejects.toMatchObject({ end: { code: 403 } });
    await Promise.all([closed, operator, other].map((node) => node.close()));
  });
  expect(world.errors).toEqual([]);
});

async function inspect(from: Network, target: Network): Promise<Inspection> {
  await using link = await from.transport.open(target.local.peerId, inspectionProtocol);
  const answer = await link.receive();
  expect(await link.receive()).toBeUndefined();
  return decodeCbor(answer ?? new Uint8Array()) as Inspection;
}
