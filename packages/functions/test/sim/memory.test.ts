import { bufferBytes } from '@mosaik/testing/memory';
import { expect, it } from 'vitest';
import { fn } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const CALLS = 40;
const MESSAGE_BYTES = 200_000;
const Both = fn<Uint8Array, Uint8Array, 'both'>('both', { stream: 'both' });

/** Yields one large message, and then stays idle. A generator would keep the message itself. */
function oneMessage(): AsyncIterable<Uint8Array> {
  let isSent = false;
  const next = (): Promise<IteratorResult<Uint8Array>> => {
    if (isSent) return new Promise(() => {});
    isSent = true;
    return Promise.resolve({ done: false, value: new Uint8Array(MESSAGE_BYTES) });
  };
  return { [Symbol.asyncIterator]: () => ({ next }) };
}

it('idle streams of requests and responses do not keep their last messages in memory', { tags: 'slow' }, () =>
  inWorld({ seed: 1 }, async (world) => {
    const { caller, handler } = await startNodes(world, 'caller', 'handler');
    let received = 0;
    const read = (messages: AsyncIterable<unknown>): void => {
      const iterator = messages[Symbol.asyncIterator]();
      const onReceived = () => {
        received++;
        return iterator.next();
      };
      iterator
        .next()
        .then(onReceived)
        .catch(() => {});
    };
    handler.functions.handler(Both, (requests) => {
      read(requests);
      return oneMessage();
    });
    const before = await bufferBytes();

    for (let count = 0; count < CALLS; count++) read(caller.functions.caller(Both)(oneMessage()));
    await world.until(() => received === 2 * CALLS);

    expect((await bufferBytes()) - before).toBeLessThan((CALLS * MESSAGE_BYTES) / 2);
  }),
);

it('a handler creates only about 2,000 tiny responses ahead of their reader', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { caller, handler } = await startNodes(world, 'caller', 'handler');
    const Count = fn<null, number, 'response'>('count', { stream: 'response' });
    let created = 0;
    handler.functions.handler(Count, function* () {
      while (true) yield created++;
    });
    const responses = caller.functions.caller(Count)(null);

    await responses.next();
    await world.sleep(1_000);

    expect(created).toBeGreaterThan(1_900);
    expect(created).toBeLessThan(2_100);
    await responses.return();
  }));
