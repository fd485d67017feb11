import { createScope, type PeerId, type Scope, streamId, systemRuntime, yieldNow } from '@mosaik/primitives';
import { describe, expect, it, vi } from 'vitest';
import { type Selector, selectorOf } from '../../src/criteria/filter.ts';
import { stream } from '../../src/definition.ts';
import { Downstream } from '../../src/producer/downstream.ts';
import { Fanout } from '../../src/producer/fanout.ts';
import { SealScheduler } from '../../src/producer/seal-scheduler.ts';
import { SendBudget } from '../../src/producer/send-budget.ts';
import { Backpressure } from '../../src/producer/subscribers/backpressure.ts';
import { PeerAccounts } from '../../src/producer/subscribers/peer-accounts.ts';
import { Subscriber } from '../../src/producer/subscribers/subscriber.ts';
import { createLoopback } from '../../src/shared-link/loopback.ts';
import type { Epoch } from '../../src/wire/messages.ts';
import { streamProtocol } from '../../src/wire/protocol.ts';

const CONSUMERS = 32;

function fail(error: unknown): never {
  throw error;
}

function nothing(): void {}

function createFanout(
  scope: Scope,
  seals = new SealScheduler(scope.runtime),
  onUndelivered?: () => void,
): Fanout {
  return new Fanout({
    scope,
    seals,
    stream: stream('numbers').id,
    backlog: { bytes: 0 },
    downstream: new Downstream(scope.runtime),
    sends: new SendBudget(scope.runtime),
    disconnectLagging: true,
    copiedBytes: 1e6,
    onUndelivered,
    journal: undefined,
    onHeld: nothing,
    onTooSlow: nothing,
    onJournalFailed: fail,
  });
}

/** Adds a consumer on a node of its own, like a producer. */
function subscribe(
  fanout: Fanout,
  { runtime }: Scope,
  onSent: (datums: number) => void = nothing,
  selector?: Selector,
): Subscriber {
  const peer = `consumer ${fanout.channels.size}` as PeerId;
  const { inbound: link } = createLoopback({
    peer,
    network: 'test' as never,
    runtime,
    protocol: streamProtocol,
  });
  fanout.sealAll();
  const subscriber = new Subscriber({
    runtime,
    link,
    info: { peer } as never,
    selector,
    bounds: { bytes: 1e6, softBytes: 1e6, copiedBytes: 1e6 },
    egress: undefined,
    deliveries: fanout.deliveries,
    dispatched: fanout.dispatched,
    account: new PeerAccounts(runtime, () => 0).of(peer),
    epoch: '0123456789abcdef' as Epoch,
    next: fanout.next,
    onQueueChange: nothing,
    onSent,
  });
  fanout.add(subscriber);
  return subscriber;
}

function send(fanout: Fanout): Promise<void> | undefined {
  fanout.append(new Uint8Array([1]), undefined);
  return fanout.taken(1);
}

it('data of one turn shares a block, even if queueing it for many consumers takes long', async () => {
  let nowMs = 0;
  const runtime = { ...systemRuntime, now: () => (nowMs += 0.1) };
  await using scope = createScope({ runtime, name: 'producer', onError: fail });
  const fanout = createFanout(scope);
  const links = Array.from({ length: CONSUMERS }, () => subscribe(fanout, scope).link);
  for (let datum = 0; datum < 100; datum++) await send(fanout);
  await fanout.flushed();
  // The answer to the subscription, the first datum, and the others.
  expect(links.map(({ stats }) => stats.sentMessages)).toEqual(links.map(() => 3));
});

it('a new consumer receives the next datum, even if its subscription has resumed a waiting sender', async () => {
  await using scope = createScope({ runtime: systemRuntime, name: 'producer', onError: fail });
  const fanout = createFanout(scope);
  subscribe(fanout, scope, () => void (fanout.next === 1 && send(fanout)));
  void send(fanout);
  const late = subscribe(fanout, scope);
  void send(fanout);
  await fanout.flushed();
  expect(late.view().stats.datums).toBe(1);
});

it.each([true, false])(
  'the block of a removed consumer is undelivered unless its link has just accepted it (%s)',
  async (isAccepted) => {
    await using scope = createScope({ runtime: systemRuntime, name: 'producer', onError: fail });
    const onUndelivered = vi.fn();
    const fanout = createFanout(scope, undefined, onUndelivered);
    const subscriber = subscribe(fanout, scope);
    const { link } = subscriber;
    const accept = link.trySendEncoded.bind(link);
    using _full = vi.spyOn(link, 'trySendEncoded').mockReturnValue(false);
    using waiting = vi.spyOn(link, 'sendEncoded').mockReturnValue(new Promise(nothing));
    void send(fanout);
    fanout.seal();
    if (isAccepted) accept(waiting.mock.calls[0]?.[0] as Uint8Array);
    fanout.remove(subscriber);
    expect(onUndelivered).toHaveBeenCalledTimes(isAccepted ? 0 : 1);
  },
);

describe('many streams of one node', () => {
  /** Creates streams with a clock that advances by 20 µs for each block that is sent. */
  function createStreams(count: number) {
    const sent = { blocks: 0, datums: 0 };
    const runtime = { ...systemRuntime, now: () => 0.02 * sent.blocks };
    const scope = createScope({ runtime, name: 'producers', onError: fail });
    const seals = new SealScheduler(runtime);
    const fanouts = Array.from({ length: count }, () => createFanout(scope, seals));
    for (const fanout of fanouts)
      subscribe(fanout, scope, (datums) => {
        sent.blocks++;
        sent.datums += datums;
      });
    return { sent, fanouts, [Symbol.asyncDispose]: () => scope.close() };
  }

  it('collect their data in blocks when a loop sends to them in turn', async () => {
    await using streams = createStreams(10);
    for (let round = 0; round < 100; round++) for (const fanout of streams.fanouts) await send(fanout);
    await yieldNow(systemRuntime);
    // The first datum is sent at once.
    expect(streams.sent).toEqual({ blocks: 11, datums: 1_000 });
  });

  it('send a few datums of an idle node before the end of the turn', async () => {
    await using streams = createStreams(3);
    await Promise.all(streams.fanouts.map(send));
    expect(streams.sent.datums).toBe(3);
  });

  it('send a thousand blocks over several turns', async () => {
    await using streams = createStreams(1_000);
    await Promise.all(streams.fanouts.map(send));
    const totals = [streams.sent.blocks];
    while (totals.length < 10) {
      await yieldNow(systemRuntime);
      totals.push(streams.sent.blocks);
    }
    expect([...totals.slice(0, 3), totals.at(-1)]).toEqual([16, 144, 272, 1_000]);
  });
});

it('a fanout without a full queue does not assess all consumers when one joins or leaves', async () => {
  await using scope = createScope({ runtime: systemRuntime, name: 'test', onError: fail });
  using assess = vi.spyOn(Backpressure.prototype, 'assess');
  const fanout = createFanout(scope);
  const subscribers = Array.from({ length: CONSUMERS }, () => subscribe(fanout, scope));
  for (const subscriber of subscribers) fanout.remove(subscriber);
  expect(assess).not.toHaveBeenCalled();
});

describe('a fanout whose consumers have different criteria', () => {
  function createSessions() {
    const scope = createScope({ runtime: systemRuntime, name: 'test', onError: fail });
    const fanout = createFanout(scope);
    const subscribers = Array.from({ length: CONSUMERS }, (_, session) =>
      subscribe(fanout, scope, nothing, selectorOf(streamId('sessions'), { session })),
    );
    const sendTo = (session: number): void => {
      fanout.append(new Uint8Array([1]), undefined);
      void fanout.taken({ session });
      fanout.seal();
    };
    return { fanout, subscribers, sendTo, [Symbol.asyncDispose]: () => scope.close() };
  }

  it('offers a datum only to the consumers that it or the previous datum matches, and flushes only those', async () => {
    await using sessions = createSessions();
    sessions.sendTo(0);
    await sessions.fanout.flushed();
    using offer = vi.spyOn(Subscriber.prototype, 'offer');
    using flushed = vi.spyOn(Subscriber.prototype, 'flushed');
    sessions.sendTo(1);
    await sessions.fanout.flushed();
    expect([offer.mock.calls.length, flushed.mock.calls.length]).toEqual([2, 1]);
    expect(sessions.subscribers.slice(0, 3).map((one) => one.view().stats.datums)).toEqual([1, 1, 0]);
  });

  it('reports its position to consumers that have not matched for a long time', async () => {
    await using sessions = createSessions();
    for (let count = 0; count < 2 * (1_024 + 256); count++) sessions.sendTo(0);
    // The answer to the subscription, and two empty blocks.
    expect(sessions.subscribers[1]?.link.stats.sentMessages).toBe(3);
  });
});

describe('concurrent flushes', () => {
  /** Returns a fanout with many consumers, one of whose links is flushed when the test resolves one of `waits`. */
  function withSlowLink(scope: Scope) {
    const fanout = createFanout(scope);
    for (let count = 1; count < CONSUMERS; count++) subscribe(fanout, scope);
    const waits: { readonly resolve: () => void; readonly signal: AbortSignal | undefined }[] = [];
    vi.spyOn(subscribe(fanout, scope).link, 'flushed').mockImplementation(
      ({ signal } = {}) => new Promise((resolve) => waits.push({ resolve, signal })),
    );
    void send(fanout);
    return { fanout, waits };
  }

  it('of the same data visit each consumer once', async () => {
    await using scope = createScope({ runtime: systemRuntime, name: 'producer', onError: fail });
    const { fanout, waits } = withSlowLink(scope);
    const flushes = Array.from({ length: 100 }, () => fanout.flushed());
    await yieldNow(scope.runtime);
    expect(waits).toHaveLength(1);
    waits[0]?.resolve();
    await Promise.all(flushes);
  });

  it('of later data do not end with an earlier flush', async () => {
    await using scope = createScope({ runtime: systemRuntime, name: 'producer', onError: fail });
    const { fanout, waits } = withSlowLink(scope);
    const earlier = fanout.flushed();
    await yieldNow(scope.runtime);
    void send(fanout);
    const onFlushed = vi.fn();
    const later = fanout.flushed().then(onFlushed);
    waits[0]?.resolve();
    await earlier;
    await yieldNow(scope.runtime);
    expect(onFlushed).not.toHaveBeenCalled();
    waits[1]?.resolve();
    await later;
  });

  it('keep waiting for the links until the last of them is aborted', async () => {
    await using scope = createScope({ runtime: systemRuntime, name: 'producer', onError: fail });
    const { fanout, waits } = withSlowLink(scope);
    const callers = [new AbortController(), new AbortController()];
    const flushes = callers.map(({ signal }) => fanout.flushed({ signal }));
    await yieldNow(scope.runtime);
    for (const [index, caller] of callers.entries()) {
      expect(waits[0]?.signal?.aborted).toBe(false);
      caller.abort();
      await expect(flushes[index]).rejects.toThrow('flushing a stream was aborted');
    }
    expect(waits[0]?.signal?.aborted).toBe(true);
  });
});
