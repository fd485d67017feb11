import { createScope, type PeerId, type Scope, systemRuntime } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { Fanout } from '../../src/producer/fanout.ts';
import { PeerAccounts } from '../../src/producer/peer-accounts.ts';
import { Subscriber } from '../../src/producer/subscriber.ts';
import { createLoopback } from '../../src/shared-link/loopback.ts';
import type { Epoch } from '../../src/wire/messages.ts';
import { streamProtocol } from '../../src/wire/protocol.ts';

const CONSUMERS = 32;

function fail(error: unknown): never {
  throw error;
}

function nothing(): void {}

function createFanout(scope: Scope): Fanout {
  return new Fanout({
    scope,
    disconnectLagging: true,
    copiedBytes: 1e6,
    onUndelivered: undefined,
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
    isShare: false,
    info: { peer } as never,
    selector: undefined,
    bounds: { bytes: 1e6, softBytes: 1e6, copiedBytes: 1e6 },
    egress: undefined,
    deliveries: undefined,
    account: new PeerAccounts(runtime).of(peer),
    epoch: '0123456789abcdef' as Epoch,
    next: fanout.next,
    onLevel: nothing,
    onIdle: nothing,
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
