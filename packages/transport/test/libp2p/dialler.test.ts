import { createScope, createWatch, type PeerId } from '@mosaik/primitives';
import type { Multiaddr } from '@multiformats/multiaddr';
import { expect, it, vi } from 'vitest';
import { Dialler } from '../../src/libp2p/dialling/dialler.ts';
import { toLibp2pPeerId } from '../../src/libp2p/keys.ts';
import { manualRuntime, settle } from '../kit/manual-runtime.ts';

const peer = 'a'.repeat(64) as PeerId;
const [FIRST, SECOND] = ['/ip4/192.0.2.1/tcp/4000', '/ip4/192.0.2.2/tcp/4000'];
const AT_RELAY = '/p2p/12D3KooWRelay/p2p-circuit';

/** Starts a dialler whose addresses never answer. */
function start(addresses: readonly string[]) {
  const runtime = manualRuntime();
  const dialled: string[] = [];
  const dial = (address: Multiaddr | string, signal: AbortSignal): Promise<never> => {
    dialled.push(`${address}`.replace(/\/p2p\/[^/]+$/, ''));
    return new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
  };
  const connections = createWatch<ReadonlyMap<PeerId, object>>(new Map());
  const dialler = new Dialler({
    members: { connections, connectionTo: (id: PeerId) => connections.value.get(id) },
    scope: createScope({ runtime, name: 'test', onError: () => {} }),
    node: { getConnections: () => [], services: { addresses: { dial, own: () => [] } } },
    relayed: { dial },
    reachability: { current: {} },
    dialTimeoutMs: 10_000,
  } as unknown as ConstructorParameters<typeof Dialler>[0]);
  dialler.addresses.report(peer, addresses);
  /** Calls `dial` once a second, without waiting for the result. */
  const dialFor = async (seconds: number): Promise<void> => {
    for (let second = 0; second < seconds; second++) {
      dialler.dial(peer, undefined).catch(() => {});
      await settle();
      await runtime.advance(1_000);
    }
  };
  const useUpLimit = async (): Promise<void> => {
    dialler.addresses.report(peer, [FIRST]);
    for (let count = 0; count < 32; count++) {
      const cancel = new AbortController();
      dialler.dial(peer, cancel.signal).catch(() => {});
      await settle();
      cancel.abort();
      await settle();
    }
    expect(dialled.splice(0)).toHaveLength(32);
    dialler.addresses.report(peer, addresses);
  };
  return { runtime, connections, dialler, dialled, dialFor, useUpLimit };
}

it('a dial to a silent address resolves as soon as the peer has connected itself', async () => {
  const { dialler, connections } = start([FIRST]);
  const dialling = dialler.dial(peer, undefined);
  await settle();
  const inbound = { direction: 'inbound' };
  connections.set(new Map([['b'.repeat(64) as PeerId, {}]]));
  connections.set(new Map([[peer, inbound]]));
  expect(await dialling).toBe(inbound);
});

it('overlapping dials use a new address of the peer after one timeout', async () => {
  const { dialler, dialled, dialFor } = start([FIRST]);
  await dialFor(3);
  dialler.addresses.report(peer, [SECOND]);
  await dialFor(9);
  expect(dialled).toEqual([FIRST, SECOND]);
});

it('a dial that has joined a running one tries the current addresses when that has timed out', async () => {
  const { dialler, dialled, dialFor, runtime } = start([FIRST]);
  await dialFor(1);
  await runtime.advance(8_000);
  dialler.addresses.report(peer, [SECOND]);
  await dialFor(1);
  await settle();
  expect(dialled).toEqual([FIRST, SECOND]);
});

it('a dial that joins a running one does not count for the limit of unproven addresses', async () => {
  const { dialled, dialFor } = start([FIRST, SECOND]);
  await dialFor(95);
  expect(dialled).toHaveLength(20);
});

it('all unproven addresses of a peer get their turn when its limit is used up', async () => {
  const { dialled, dialFor, useUpLimit } = start([FIRST, SECOND]);
  await useUpLimit();
  await dialFor(45);
  expect(dialled).toEqual([SECOND, FIRST, SECOND, FIRST]);
});

it('an address at a relay is dialled although the limit of unproven addresses is used up', async () => {
  const { dialled, dialFor, useUpLimit } = start([FIRST, AT_RELAY]);
  await useUpLimit();
  await dialFor(1);
  expect(dialled).toEqual([AT_RELAY]);
});

it('a single address can be checked after dials to its peer have used up their limit', async () => {
  const { dialler, useUpLimit } = start([FIRST]);
  await useUpLimit();
  expect(dialler.mayDial(peer, FIRST)).toBe(true);
});

/** Starts a dialler that lists a connection to the peer. The peer answers at any address. */
function startConnected() {
  const remotePeer = toLibp2pPeerId(peer);
  const listed = { status: 'open', direction: 'outbound', remotePeer, remoteAddr: FIRST };
  const check = vi.fn();
  const dial = async (remoteAddr: Multiaddr) => ({ ...listed, remoteAddr, abort: () => {} });
  const dialler = new Dialler({
    members: { connectionTo: () => listed, check },
    joins: { joined: async () => peer },
    self: 'b'.repeat(64),
    scope: createScope({ runtime: manualRuntime(), name: 'test', onError: () => {} }),
    node: { getConnections: () => [listed], services: { addresses: { dial, own: () => [] } } },
    dialTimeoutMs: 10_000,
  } as unknown as ConstructorParameters<typeof Dialler>[0]);
  return { dialler, check };
}

it('an address does not count as proven if an earlier connection made its dial unnecessary', async () => {
  const { dialler } = startConnected();
  expect(await dialler.connect(`${SECOND}/p2p/${toLibp2pPeerId(peer)}`, {})).toBe(peer);
  expect(dialler.addresses.isProven(peer, SECOND)).toBe(false);
});

it.each([
  ['with', `${SECOND}/p2p/${toLibp2pPeerId(peer)}`],
  ['without', SECOND],
])('connecting to an address %s a peer id checks the listed connection to that peer', async (_, address) => {
  const { dialler, check } = startConnected();
  await dialler.connect(address, {});
  expect(check.mock.calls).toEqual([[peer]]);
});

/** Starts a dialler that lists no connection. `existing` are connections whose liveness link is not open yet. */
function startUnlisted(existing: readonly object[], dial: (address: Multiaddr | string) => Promise<object>) {
  return new Dialler({
    members: { connectionTo: () => undefined, check: () => {} },
    joins: { joined: async () => peer },
    self: 'b'.repeat(64),
    scope: createScope({ runtime: manualRuntime(), name: 'test', onError: () => {} }),
    node: { getConnections: () => existing, services: { addresses: { dial, own: () => [] } } },
    relayed: { dial },
    dialTimeoutMs: 10_000,
  } as unknown as ConstructorParameters<typeof Dialler>[0]);
}

const OUTBOUND = {
  status: 'open',
  direction: 'outbound',
  remotePeer: toLibp2pPeerId(peer),
  remoteAddr: FIRST,
};

it('an address does not count as proven if a connection that was still joining made its dial unnecessary', async () => {
  const dialler = startUnlisted([OUTBOUND], () => expect.unreachable());
  expect(await dialler.connect(`${SECOND}/p2p/${toLibp2pPeerId(peer)}`, {})).toBe(peer);
  expect(dialler.addresses.isProven(peer, SECOND)).toBe(false);
});

it('a dialled address counts as proven in addition to the remote address of its connection', async () => {
  const dialler = startUnlisted([], async () => OUTBOUND);
  await dialler.connect(SECOND, {});
  expect(dialler.addresses.of(peer)).toEqual([SECOND, FIRST]);
});
