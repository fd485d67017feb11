import { createEventStream, createWatch, type PeerId } from '@mosaik/primitives';
import { createWorld } from '@mosaik/testing';
import type { Connection } from '@mosaik/transport';
import { describe, expect, it } from 'vitest';
import { CatalogState } from '../../src/catalog/catalog-state.ts';
import type { DiscoveryEvent } from '../../src/events.ts';
import { CatalogUpdates } from '../../src/node/catalog-updates.ts';
import { entryOf, peerId, signed } from '../support/entries.ts';

const ORIGIN = peerId('neighbour');
const AT = { start: 1, update: 1 };
const LATER = { start: 1, update: 2 };

/** A catalog whose clock is set by the test. */
function setUp() {
  const world = createWorld();
  const clock = { nowMs: 0 };
  const runtime = { ...world.runtime, now: () => clock.nowMs };
  const book = new CatalogState();
  const gone: [PeerId, string][] = [];
  const connections = createWatch<ReadonlyMap<PeerId, Connection>>(new Map());
  let shownRttMs = 0;
  const catalogUpdates = new CatalogUpdates({
    state: book,
    runtime,
    events: createEventStream<DiscoveryEvent>(),
    transport: { connections, rtt: () => shownRttMs, setAddresses: () => {} },
    onEntry: () => {},
    onGone: ({ peer }, reason) => void gone.push([peer, reason]),
  });
  /** Simulates a connection to a peer with this round trip. */
  const measured = (peer: PeerId, rttMs: number): void => {
    connections.set(new Map([[peer, { peer, direction: 'inbound', address: '', openedAtMs: 0 }]]));
    shownRttMs = rttMs;
    catalogUpdates.readRtts();
  };
  return { catalogUpdates, book, clock, gone, measured };
}

describe('a report of a death', () => {
  it('is ignored if it has an older version than the entry', async () => {
    const { catalogUpdates, book, gone } = setUp();
    const peer = peerId('back already');
    catalogUpdates.accept(await signed(entryOf(peer, LATER)), 'insert', ORIGIN);
    catalogUpdates.addTombstone(peer, AT);
    expect([book.size, gone]).toEqual([1, []]);
    catalogUpdates.addTombstone(peer, LATER);
    expect([book.size, gone]).toEqual([0, [[peer, 'dead']]]);
  });
});

describe('round-trip times', () => {
  it('are published when they change by more than a fifth', async () => {
    const { catalogUpdates, book, measured } = setUp();
    const peer = peerId('far');
    catalogUpdates.accept(await signed(entryOf(peer, AT)), 'insert', ORIGIN);
    measured(peer, 100);
    measured(peer, 115);
    expect(book.get(peer)?.rttMs).toBe(100);
    measured(peer, 125);
    expect(book.get(peer)?.rttMs).toBe(125);
  });
});
