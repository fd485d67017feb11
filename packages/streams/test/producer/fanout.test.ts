import { createScope, type PeerId, systemRuntime } from '@mosaik/primitives';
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

it('data of one turn shares a block, even if queueing it for many consumers takes long', async () => {
  let nowMs = 0;
  const runtime = { ...systemRuntime, now: () => (nowMs += 0.1) };
  await using scope = createScope({ runtime, name: 'producer', onError: fail });
  const nothing = (): void => {};
  const fanout = new Fanout({
    scope,
    disconnectLagging: true,
    copiedBytes: 1e6,
    onUndelivered: undefined,
    journal: undefined,
    onHeld: nothing,
    onTooSlow: nothing,
    onJournalFailed: fail,
  });
  const accounts = new PeerAccounts(runtime);
  const bounds = { bytes: 1e6, softBytes: 1e6, copiedBytes: 1e6 };
  const links = Array.from({ length: CONSUMERS }, (_, index) => {
    const peer = `consumer ${index}` as PeerId;
    const { inbound: link } = createLoopback({
      peer,
      network: 'test' as never,
      runtime,
      protocol: streamProtocol,
    });
    fanout.add(
      new Subscriber({
        runtime,
        link,
        isShare: false,
        info: { peer } as never,
        selector: undefined,
        bounds,
        egress: undefined,
        deliveries: undefined,
        account: accounts.of(peer),
        epoch: '0123456789abcdef' as Epoch,
        next: 0,
        onLevel: nothing,
        onIdle: nothing,
        onSent: nothing,
      }),
    );
    return link;
  });
  for (let datum = 0; datum < 100; datum++) {
    fanout.append(new Uint8Array([1]), undefined);
    await fanout.taken(datum);
  }
  await fanout.flushed();
  // The answer to the subscription, the first datum, and the others.
  expect(links.map(({ stats }) => stats.sentMessages)).toEqual(links.map(() => 3));
});
