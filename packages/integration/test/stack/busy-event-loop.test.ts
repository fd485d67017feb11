import { map, Network, stream } from 'mosaik';
import { expect, it } from 'vitest';

/** Takes 20 ms of each turn of the event loop, like a busy application, and counts the turns. */
function occupyEventLoop() {
  const load = { turns: 0, [Symbol.dispose]: () => clearImmediate(next) };
  const block = (): void => {
    load.turns++;
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
    next = setImmediate(block);
  };
  let next = setImmediate(block);
  return load;
}

it('a busy process applies several log entries in each turn of its event loop', {
  tags: 'slow',
  timeout: 30_000,
}, async () => {
  await using node = await Network.create('busy', { listen: ['127.0.0.1:0'] });
  const values = await node.collections.open(map<Uint8Array>('values'));
  const count = 200;
  using load = occupyEventLoop();
  // Each value fills an entry.
  await Promise.all(
    Array.from({ length: count }, (_, key) => values.set(`${key}`, new Uint8Array(16 * 1024))),
  );
  expect(load.turns).toBeLessThan(count / 2);
});

it('a busy process delivers a datum to hundreds of consumers in a few turns of its event loop', {
  tags: 'slow',
  timeout: 60_000,
}, async () => {
  const [listen, Ticks, datums] = [['127.0.0.1:0'], stream<number>('ticks'), 20];
  await using server = await Network.create('busy', { listen });
  await using client = await Network.create('busy', { listen, bootstrap: server.local.addresses.value });
  const producer = server.streams.producer(Ticks);
  const consumers = Array.from({ length: 480 }, () => client.streams.consumer(Ticks));
  await producer.when().subscribed().minimumOf(consumers.length);
  using load = occupyEventLoop();
  for (let sent = 0; sent < datums; sent++)
    await Promise.all([producer.send(sent), ...consumers.map((consumer) => consumer.receive())]);
  // With 32 consumers in each turn, a datum would take 15 turns.
  expect(load.turns / datums).toBeLessThan(12);
});
