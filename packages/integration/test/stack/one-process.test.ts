import { createWorld } from '@mosaik/testing';
import { Network, stream } from 'mosaik';
import { expect, it } from 'vitest';
import { startPlain } from '../support/plain-program.ts';

const Greetings = stream<string>('greetings');
const soon = (): { signal: AbortSignal } => ({ signal: AbortSignal.timeout(20_000) });

async function startPair(name: string): Promise<readonly [Network, Network]> {
  const first = await Network.create(name, { listen: ['127.0.0.1:0'] });
  return [
    first,
    await Network.create(name, { bootstrap: first.local.addresses.value, joinTimeoutMs: 20_000 }),
  ];
}

it('two networks in one process with streams of the same name do not mix', async () => {
  const pairs = await Promise.all(['red', 'blue'].map(startPair));
  const received = await Promise.all(
    pairs.map(async ([first, second]) => {
      const consumer = second.streams.consumer(Greetings);
      await first.streams.producer(Greetings).send(`from ${first.name}`, soon());
      return [await consumer.receive(soon()), second.discovery.catalog.size];
    }),
  );
  expect(received).toEqual([
    ['from red', 1],
    ['from blue', 1],
  ]);
  await Promise.all(pairs.flat().map((node) => node.close()));
});

it('a simulation runs after nodes with sockets have closed, as they leave nothing behind', async () => {
  const [first, second] = await startPair('closed');
  await Promise.all([first.close(), second.close()]);
  const world = createWorld({ seed: 1, networkName: 'demo' });
  await world.run(async () => {
    const node = await Network.create('demo', { transport: world.host('one').transport() });
    await world.sleep(60_000);
    await node.close();
  });
  expect(world.errors).toEqual([]);
});

it('a producer and a consumer of one node find each other', async () => {
  await using node = await Network.create('alone', { listen: ['127.0.0.1:0'] });
  const consumer = node.streams.consumer(Greetings);
  await node.streams.producer(Greetings).send('to myself', soon());
  expect(await consumer.receive(soon())).toBe('to myself');
});

it('each worker of node:cluster listens on a separate port', { tags: 'slow' }, async () => {
  await using program = startPlain('cluster', []);
  expect([await program.ended, program.stderr]).toEqual([0, '']);
  expect(new Set(program.stdout.trim().split(' ')).size).toBe(3);
});
