/** @module-tag slow */

import { bytesCodec, freeMemory } from '@mosaik/primitives';
import { type Link, leaseBuffer, type Protocol, protocol } from '@mosaik/transport';
import type { Encryption } from '@mosaik/transport/libp2p';
import { describe, expect, it } from 'vitest';
import { addressOf, startNode } from '../support/nodes.ts';
import { Hold } from '../support/protocols.ts';
import { until } from '../support/wait.ts';

const Bulk: Protocol<Uint8Array> = protocol({ name: 'integration/bulk', codec: bytesCodec });

const MESSAGES = 400;
/** From messages that are copied to those that take several frames. */
const sizeOf = (index: number): number => 1_000 + ((index * 7_919) % 200_000);

/** Sends messages from lent memory, which is released as soon as it returns. Returns how often that happened. */
async function sendLent(link: Link<Uint8Array>): Promise<() => number> {
  let ended = 0;
  for (let index = 0; index < MESSAGES; index++) {
    const message = new Uint8Array(sizeOf(index)).fill(index);
    const loan = leaseBuffer(message, () => {
      ended++;
      freeMemory(message);
    });
    loan.give(message.length);
    loan.close();
    await link.send(message);
  }
  await link.flushed();
  return () => ended;
}

/** Reads everything, sometimes after a pause, and keeps it until the end. Received data must never change. */
async function readAll(link: Link<Uint8Array>): Promise<Uint8Array[]> {
  const messages: Uint8Array[] = [];
  for await (const message of link) {
    messages.push(message);
    if (messages.length === MESSAGES) break;
    if (messages.length % 50 === 0) await new Promise((resolve) => setImmediate(resolve));
  }
  return messages;
}

/** Waits until messages were exchanged and `expectedEnds` of their loans have ended. */
async function exchange(encryption: Encryption, expectedEnds: number): Promise<void> {
  const received = Promise.withResolvers<Uint8Array[]>();
  await using there = await startNode({ secretKey: 'memory, there', encryption: [encryption] });
  there.accept(Bulk, (link) => readAll(link).then(received.resolve, received.reject));
  await using here = await startNode({ secretKey: 'memory, here', encryption: [encryption] });
  await using link = await here.open(await here.connect(addressOf(there)), Bulk);
  const ended = await sendLent(link);
  const messages = await received.promise;
  const expected = Array.from({ length: MESSAGES }, (_, index) => Buffer.alloc(sizeOf(index), index & 0xff));
  expect(messages.map(({ length }) => length)).toEqual(expected.map(({ length }) => length));
  expect(messages.findIndex((message, index) => !expected[index]?.equals(message))).toBe(-1);
  // Received data was written, but the notification follows a moment later.
  await until('all that comes back is back', 5_000, () => ended() >= expectedEnds);
  expect(ended()).toBe(expectedEnds);
}

it('a small message that waits for its reader keeps no other received data in memory', async () => {
  await using there = await startNode({ secretKey: 'memory, there' });
  const held = Promise.withResolvers<Link<Uint8Array>>();
  there.accept(Hold, (link) => {
    held.resolve(link);
    return link.ended.then(() => {});
  });
  there.accept(Bulk, async (link) => {
    for await (const { length } of link) expect(length).toBe(15_000);
  });
  await using here = await startNode({ secretKey: 'memory, here' });
  const peer = await here.connect(addressOf(there));
  const [small, bulk] = [await here.open(peer, Hold), await here.open(peer, Bulk)];
  for (let index = 0; index < MESSAGES; index++)
    await Promise.all([small.send(Uint8Array.of(index)), bulk.send(new Uint8Array(15_000))]);
  await Promise.all([small.flushed(), bulk.flushed()]);
  const reader = await held.promise;
  const sizes: number[] = [];
  while (sizes.length < MESSAGES) sizes.push((await reader.receive())?.buffer.byteLength ?? 0);
  expect(Math.max(...sizes)).toBeLessThan(1_000);
});

describe('memory that is lent to a link', () => {
  /** Messages up to this size are always copied. */
  const ASKED_BYTES = 8_192;
  const sizes = Array.from({ length: MESSAGES }, (_, index) => sizeOf(index));

  it.each(['tls', 'noise'] as const)(
    'returns over %s after it was written, and the received data is intact',
    async (encryption) => {
      await exchange(encryption, sizes.filter((size) => size > ASKED_BYTES).length);
    },
  );
});
