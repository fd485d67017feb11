import type { PeerId } from '@mosaik/primitives';
import { collectGarbage } from '@mosaik/testing/memory';
import { expect, it } from 'vitest';
import { ConsumerInbox, ProducerInbox } from '../../src/consumer/inbox.ts';
import { KnownProducers } from '../../src/consumer/known-producers.ts';
import type { Epoch } from '../../src/wire/messages.ts';

const NODE_MAX = 131_072;
const EPOCH = 'epoch' as Epoch;
const peerOf = (index: number): PeerId => `peer ${index}` as PeerId;

function createConsumer(total = { count: 0, hasAlerted: false }) {
  const inbox = new ConsumerInbox();
  const subscribed = new Map<PeerId, unknown>();
  const createSource = (peer: PeerId) => new ProducerInbox(peer, 1_000, inbox.onReady);
  const clock = { nowMs: 0, now: () => clock.nowMs };
  const known = new KnownProducers({ name: 'items', runtime: clock, total, subscribed, createSource });
  /** Subscribes to a producer, which then closes or is lost. */
  const meet = (index: number, end: 'closes' | 'is lost' | 'stays'): void => {
    const { position } = known.resume(peerOf(index));
    position.begin({ epoch: EPOCH, next: 0 });
    if (end !== 'stays') known.markFailed(peerOf(index));
    if (end === 'closes') position.finish({ next: 0 });
    if (end === 'stays') subscribed.set(peerOf(index), position);
  };
  return { clock, inbox, known, meet, total };
}

it('a consumer frees the empty inbox of a former producer, and keeps its position', async () => {
  const { known, meet } = createConsumer();
  meet(1, 'is lost');
  const source = new WeakRef(known.resume(peerOf(1)).source);
  await collectGarbage();
  expect(source.deref()).toBeUndefined();
  expect(known.resume(peerOf(1)).position.epoch).toBe(EPOCH);
});

it('a new subscription continues in the inbox with the unread data of its producer', async () => {
  const { known, inbox } = createConsumer();
  const gap = { type: 'gap', producer: peerOf(1), epoch: EPOCH, from: 0, to: 1 } as const;
  void known.resume(peerOf(1)).source.put({ gaps: [gap] }, {});
  await collectGarbage();
  expect(known.resume(peerOf(1)).source.isEmpty).toBe(false);
  expect(inbox.take()).toBe(gap);
});

it('1,000 consumers of a node remember a limited number of producers together', { tags: 'slow' }, () => {
  const total = { count: 0, hasAlerted: false };
  const consumers = Array.from({ length: 1_000 }, () => createConsumer(total));
  for (let index = 0; index < 150; index++) for (const { meet } of consumers) meet(index, 'closes');
  expect(total).toEqual({ count: NODE_MAX, hasAlerted: false });
  for (const { known } of consumers) known.release();
  expect(total.count).toBe(0);
});

it('a consumer on a full node remembers its current producers, and a few lost ones beside many that close', () => {
  const { known, meet, total } = createConsumer({ count: NODE_MAX, hasAlerted: false });
  for (let index = 0; index < 1_000; index++)
    meet(index, index < 500 ? 'stays' : index < 531 ? 'is lost' : 'closes');
  expect(known.interrupted).toHaveLength(531);
  expect(total).toEqual({ count: NODE_MAX + 564, hasAlerted: false });
});

it('a consumer on a full node remembers all lost producers for an hour', () => {
  const { clock, known, meet } = createConsumer({ count: NODE_MAX, hasAlerted: false });
  for (let index = 0; index < 200; index++) meet(index, 'is lost');
  clock.nowMs = 3_600_000;
  for (let index = 200; index < 210; index++) meet(index, 'is lost');
  expect(known.interrupted).toHaveLength(210);
  clock.nowMs++;
  meet(210, 'closes');
  expect(known.interrupted).toHaveLength(209);
});

it('a consumer alerts when it forgets a lost producer', () => {
  const { known, meet, total } = createConsumer();
  for (let index = 0; index <= 8_192; index++) meet(index, 'is lost');
  expect(known.interrupted[0]).toBe(peerOf(1));
  expect(total).toEqual({ count: 8_192, hasAlerted: true });
});
