import { type PeerId, uniqueId } from '@mosaik/primitives';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Catalog } from '../../src/catalog/catalog.ts';
import { CatalogState } from '../../src/catalog/catalog-state.ts';
import { ENTRY_LIMITS } from '../../src/entry/entry-codec.ts';
import { entryOf, peerId } from '../support/entries.ts';

const PEERS = 300;
const IDS = Array.from({ length: 5 }, (_, index) => uniqueId(`offer ${index}`) as never);
/** With these offers, an entry may have further ones that it does not list. */
const FILLER = Array.from({ length: ENTRY_LIMITS.listedOffers }, (_, index) => uniqueId(`${index}`) as never);

const offers = fc.subarray(IDS);
const change = fc.record({
  peer: fc.nat(PEERS - 1).map(peerId),
  fields: fc.option(
    fc.record({
      streams: fc.oneof(
        offers,
        offers.map((ids) => [...ids, ...FILLER]),
      ),
      groups: offers,
      stores: offers,
      functions: offers,
    }),
  ),
});

function idsOf(peers: Iterable<{ readonly peer: PeerId }>): PeerId[] {
  return Array.from(peers, ({ peer }) => peer);
}

function expectSameAsFilter(catalog: Catalog): void {
  for (const id of IDS)
    expect(idsOf(catalog.offering(id))).toEqual(idsOf(catalog.filter((peer) => peer.offers(id))));
}

function catalogWith(count: number, fields: Parameters<typeof entryOf>[2]): CatalogState {
  const state = new CatalogState();
  for (let index = 0; index < count; index++)
    state.put({ entry: entryOf(peerId(index), { start: 1, update: 1 }, fields), bytes: new Uint8Array(8) });
  return state;
}

it('finds the same peers by their offers as a filter, in each snapshot of a changing catalog', async () => {
  const property = fc.property(fc.array(change, { minLength: 10, maxLength: 30 }), (changes) => {
    const state = catalogWith(PEERS, { streams: IDS.slice(0, 1) });
    const first = state.snapshot();
    for (const [index, { peer, fields }] of changes.entries()) {
      expectSameAsFilter(state.snapshot());
      const version = { start: 1, update: 2 + index };
      if (fields === null) state.remove(peer);
      else state.put({ entry: entryOf(peer, version, fields), bytes: new Uint8Array(8) });
    }
    expectSameAsFilter(first);
  });
  await fc.assert(property, { numRuns: 10 });
});

it('examines only the neighbours of a changed peer to find the offers of 3,000 peers', () => {
  const [id] = IDS as [never];
  const state = catalogWith(3_000, { streams: [id] });
  const before = new Set(state.snapshot().offering(id));
  state.setRtt(peerId(7), 12);
  const examined = state
    .snapshot()
    .offering(id)
    .filter((peer) => !before.has(peer));
  expect(examined.find(({ peer }) => peer === peerId(7))?.rttMs).toBe(12);
  expect(examined.length).toBeLessThanOrEqual(128);
});
