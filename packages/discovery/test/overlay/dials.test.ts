import { createScope, createWatch, type PeerId, sleep } from '@mosaik/primitives';
import { createWorld, type World } from '@mosaik/testing';
import type { Address, Connection, Transport } from '@mosaik/transport';
import { describe, expect, it } from 'vitest';
import type { Bootstrap } from '../../src/overlay/bootstrap.ts';
import { degreeFor, Overlay } from '../../src/overlay/overlay.ts';
import { peerId } from '../support/entries.ts';

const PEERS = Array.from({ length: 1_000 }, (_, index) => peerId(`peer ${index}`));
const LOST = Array.from({ length: 5 }, (_, index) => peerId(`lost ${index}`));
const DEGREE = degreeFor(PEERS.length);

type Options = ConstructorParameters<typeof Overlay>[0];

function overlayWith(
  connections: Transport['connections'],
  options: Pick<Options, 'scope'> & Partial<Options>,
): Overlay {
  return new Overlay({
    transport: { connections, setAddresses: () => {} } as unknown as Transport,
    bootstrap: { wake: () => {} } as Bootstrap,
    degree: undefined,
    count: () => PEERS.length,
    peers: () => PEERS,
    isKnown: (peer) => PEERS.includes(peer),
    addressesOf: () => [],
    needsClocks: () => false,
    isWatched: () => false,
    isOverloaded: () => false,
    reach: async () => {},
    reachThrough: async () => true,
    onReached: () => {},
    used: () => new Set(),
    prune: async () => {},
    onUnreachable: () => {},
    ...options,
  });
}

/** Runs an overlay for a minute, in which the dials of lost peers time out. Returns the concurrent dials of other peers at each new one. */
async function dialsOf(world: World, dialMs: number) {
  const { runtime } = world.host('node');
  const scope = createScope({ runtime, name: 'test', onError: () => {} });
  const connections = createWatch<ReadonlyMap<PeerId, Connection>>(new Map());
  const dials: { readonly connected: number; readonly concurrent: number }[] = [];
  let concurrent = 0;
  const reach = async (peer: PeerId, signal: AbortSignal): Promise<void> => {
    if (LOST.includes(peer)) return await sleep(runtime, 60_000, { signal });
    dials.push({ connected: connections.value.size, concurrent: ++concurrent });
    await sleep(runtime, dialMs, { signal }).finally(() => concurrent--);
    connections.set(new Map(connections.value).set(peer, { peer } as Connection));
  };
  const overlay = overlayWith(connections, { scope, reach });
  overlay.start();
  for (const peer of LOST) overlay.lost({ peer, addresses: ['/sim/lost' as Address], isOrigin: false });
  await world.sleep(60_000);
  await scope.close();
  return { dials, connected: connections.value.size };
}

describe('the dials of the overlay', () => {
  it('stay within their limit while no peer answers and lost peers are dialled, too', async () => {
    const world = createWorld({ seed: 'cut off' });
    const { dials } = await world.run(() => dialsOf(world, 60_000));
    expect(Math.max(...dials.map(({ concurrent }) => concurrent))).toBe(4);
  });

  it('make the second half of the connections one after the other, beside the dials of lost peers', async () => {
    const world = createWorld({ seed: 'second half' });
    const { dials, connected } = await world.run(() => dialsOf(world, 500));
    const late = dials.filter((dial) => dial.connected >= DEGREE / 2);
    expect(new Set(late.map(({ concurrent }) => concurrent))).toEqual(new Set([1]));
    expect(connected).toBeGreaterThanOrEqual(DEGREE - 2);
  });
});

it('a node with two relayed connections dials a server that has released it only once in ten minutes', async () => {
  const world = createWorld({ seed: 'released' });
  const [relay, server, ...clients] = PEERS as [PeerId, PeerId, ...PeerId[]];
  const relayed = clients.slice(0, 2).map((peer) => ({ peer, direction: 'outbound', relay }));
  const all = [{ peer: relay }, ...relayed].map((each) => [each.peer, each as Connection] as const);
  const dialled: PeerId[] = [];
  await world.run(
    async () => {
      await using scope = createScope({ runtime: world.runtime, name: 'test', onError: () => {} });
      const overlay: Overlay = overlayWith(createWatch(new Map(all)), {
        scope,
        addressesOf: (peer) => [peer === server ? 'sim://server' : `sim://${relay}/p2p-circuit/${peer}`],
        reach: async (peer) => void dialled.push(peer),
        onReached: (peer) => overlay.released(peer),
      });
      overlay.start();
      await world.sleep(900_000);
    },
    { maxVirtualMs: 1_000_000 },
  );
  expect(dialled).toEqual([server, server]);
});

describe('a connection that has served a probe', () => {
  /** Returns whether the connection is closed. The node has three connections. */
  async function isPruned(direction: Connection['direction'], options: Partial<Options>): Promise<boolean> {
    const world = createWorld({ seed: 'spare' });
    return await world.run(async () => {
      await using scope = createScope({
        runtime: world.host('node').runtime,
        name: 'test',
        onError: () => {},
      });
      const all = PEERS.slice(0, 3).map((peer) => [peer, { peer, direction } as Connection] as const);
      const pruned: PeerId[] = [];
      const prune = async (peer: PeerId): Promise<void> => void pruned.push(peer);
      overlayWith(createWatch(new Map(all)), { scope, prune, ...options }).spare(PEERS[0] as PeerId);
      await world.sleep(1);
      return pruned.length > 0;
    });
  }

  it('is closed if the node has enough others', async () => {
    expect(await isPruned('outbound', { degree: 2 })).toBe(true);
  });

  it('stays if the peer has dialled it', async () => {
    expect(await isPruned('inbound', { degree: 2 })).toBe(false);
  });

  it('stays in a small network, although the peer is not in the catalog yet', async () => {
    expect(await isPruned('outbound', { count: () => 2 })).toBe(false);
  });
});

it('repeats a failed dial at once only when the entry of the peer has changed', async () => {
  const world = createWorld({ seed: 'returns' });
  const server = peerId('server');
  await world.run(async () => {
    await using scope = createScope({ runtime: world.runtime, name: 'test', onError: () => {} });
    let dials = 0;
    const overlay = overlayWith(createWatch(new Map()), {
      scope,
      count: () => 1,
      peers: () => [server],
      reach: () => Promise.reject(new Error(`Dial ${++dials} is refused.`)),
    });
    overlay.start();
    await world.sleep(1_000);
    expect(dials).toBe(1);
    overlay.found(server, false);
    overlay.wake();
    await world.sleep(200);
    expect(dials).toBe(1);
    overlay.found(server, true);
    overlay.wake();
    await world.sleep(200);
    expect(dials).toBe(2);
  });
});

it('keeps enough older connections during a burst of new nodes, and closes the excess afterwards', async () => {
  const world = createWorld({ seed: 'burst' });
  const [older, newer] = [PEERS.slice(0, DEGREE + 4), PEERS.slice(100, 140)];
  await world.run(async () => {
    await using scope = createScope({ runtime: world.runtime, name: 'test', onError: () => {} });
    const openedAtMs = (peer: PeerId): number => world.runtime.now() - (older.includes(peer) ? 60_000 : 0);
    const connections = createWatch<ReadonlyMap<PeerId, Connection>>(
      new Map(
        [...older, ...newer].map((peer) => [peer, { peer, openedAtMs: openedAtMs(peer) } as Connection]),
      ),
    );
    const prune = async (pruned: PeerId): Promise<void> =>
      connections.set(new Map(connections.value.entries().filter(([peer]) => peer !== pruned)));
    overlayWith(connections, { scope, prune }).start();
    await world.sleep(4_900);
    expect(older.filter((peer) => connections.value.has(peer))).toHaveLength(DEGREE);
    await world.sleep(20_000);
    expect(connections.value.size).toBe(Math.ceil(1.5 * DEGREE) + 2);
  });
});
