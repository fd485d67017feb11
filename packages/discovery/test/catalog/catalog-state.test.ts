import { compareIds, type PeerId } from '@mosaik/primitives';
import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import type { Catalog } from '../../src/catalog/catalog.ts';
import { CatalogState } from '../../src/catalog/catalog-state.ts';
import type { EntryVersion, SignedEntry } from '../../src/entry/peer-entry.ts';
import { entryOf, peerId } from '../support/entries.ts';

const BYTES = new Uint8Array(8);
const FIRST: EntryVersion = { start: 1, update: 1 };

/** The catalog does not check signatures. */
function entry(name: string | number, version = FIRST, tags: string[] = []): SignedEntry {
  return {
    entry: entryOf(peerId(name), version, { names: Object.fromEntries(tags.entries()) }),
    bytes: BYTES,
  };
}

function bookOf(count: number): CatalogState {
  const book = new CatalogState();
  for (let index = 0; index < count; index++) book.put(entry(index));
  return book;
}

const peersOf = (catalog: Catalog): PeerId[] => [...catalog].map(({ peer }) => peer);

describe('a snapshot', () => {
  it('lists peers in the order of their ids, whatever the order of their arrival', () => {
    const peers = peersOf(bookOf(500).snapshot());
    expect(peers).toEqual(peers.toSorted(compareIds));
    expect(peers).toHaveLength(500);
  });

  it('is not affected by later changes', () => {
    const book = bookOf(100);
    const snapshot = book.snapshot();
    const before = JSON.stringify([...snapshot]);
    book.put(entry('late'));
    book.put(entry(1, { start: 1, update: 2 }, ['changed']));
    book.setRtt(peerId(3), 12);
    book.remove(peerId(4));
    book.addTombstone(peerId(5), FIRST, 1);
    expect(JSON.stringify([...snapshot])).toBe(before);
    expect(snapshot.has(peerId('late'))).toBe(false);
    expect(snapshot.get(peerId(3))?.rttMs).toBeUndefined();

    const now = book.snapshot();
    expect(now.size).toBe(99);
    expect(now.get(peerId(1))?.version.update).toBe(2);
    expect(now.get(peerId(3))?.rttMs).toBe(12);
    expect([4, 5].map((name) => now.has(peerId(name)))).toEqual([false, false]);
  });

  it('stays the same object while nothing changes', () => {
    const book = bookOf(10);
    expect(book.snapshot()).toBe(book.snapshot());
  });

  it('shares its records: a change in a catalog of 10,000 copies only 300 references', () => {
    const book = bookOf(10_000);
    book.snapshot();
    const lengths: number[] = [];
    const { toSpliced } = Array.prototype;
    const copy = vi.spyOn(Array.prototype, 'toSpliced').mockImplementation(function (
      this: unknown[],
      ...given
    ) {
      lengths.push(this.length);
      return toSpliced.apply(this, given);
    });
    try {
      const snapshots = new Set<Catalog>();
      for (let round = 0; round < 1_000; round++) {
        book.setRtt(peerId(round), round + 1);
        snapshots.add(book.snapshot());
      }
      // A page, and the list of pages.
      expect(lengths).toHaveLength(2 * 1_000);
      expect(Math.max(...lengths)).toBeLessThan(160);
      expect(snapshots.size).toBe(1_000);
      expect([...snapshots].every(({ size }) => size === 10_000)).toBe(true);
    } finally {
      copy.mockRestore();
    }
  });

  it('is not affected by changes of another catalog with which it shares its records', () => {
    const [original, copy] = [bookOf(500), new CatalogState()];
    copy.setOwn(entry(7));
    copy.share(original);
    expect([original.size, copy.size, copy.get(peerId(7))]).toEqual([500, 499, undefined]);

    copy.remove(peerId(1));
    original.remove(peerId(2));
    copy.put(entry('late'));
    const has = (book: CatalogState) => [1, 2, 'late'].map((name) => book.get(peerId(name)) !== undefined);
    expect([has(original), has(copy)]).toEqual([
      [true, false, false],
      [false, true, true],
    ]);
  });

  it('contains the same peers as a sorted set after any changes', async () => {
    const changes = fc.array(fc.tuple(fc.nat(600), fc.boolean()), { minLength: 500, maxLength: 3_000 });
    await fc.assert(
      fc.property(changes, (list) => {
        const book = new CatalogState();
        const expected = new Set<PeerId>();
        const snapshots: [Catalog, PeerId[]][] = [];
        for (const [round, [name, isAdded]] of list.entries()) {
          if (isAdded) book.put(entry(name, { start: 1, update: round + 1 }));
          else book.remove(peerId(name));
          if (isAdded) expected.add(peerId(name));
          else expected.delete(peerId(name));
          if (round % 100 === 0) snapshots.push([book.snapshot(), [...expected].sort(compareIds)]);
        }
        for (const [snapshot, peers] of snapshots) {
          expect(peersOf(snapshot)).toEqual(peers);
          expect(snapshot.size).toBe(peers.length);
          expect(peers.every((peer) => snapshot.get(peer)?.peer === peer)).toBe(true);
        }
      }),
      { numRuns: 10 },
    );
  });
});

describe('watchers', () => {
  it('are notified once for all changes of a turn, and not when only the time of a sign of life changes', async () => {
    const book = new CatalogState();
    const sizes: number[] = [];
    book.watch.subscribe(({ size }) => void sizes.push(size));
    for (let index = 0; index < 20; index++) book.put(entry(index));
    await Promise.resolve();
    expect(sizes).toEqual([20]);
    book.put(entry(3, { start: 1, update: 2 }));
    await Promise.resolve();
    expect(sizes).toEqual([20]);
    expect(book.snapshot().get(peerId(3))?.version.update).toBe(2);
    book.put(entry(3, { start: 1, update: 3 }, ['news']));
    await Promise.resolve();
    expect(sizes).toEqual([20, 20]);
  });
});

describe('tombstones', () => {
  it('keep the latest version at which a peer has left, until a newer entry of it arrives', () => {
    const book = new CatalogState();
    book.put(entry('a', { start: 1, update: 5 }));
    expect(book.addTombstone(peerId('a'), { start: 1, update: 5 }, 1)?.entry.peer).toBe(peerId('a'));
    expect(book.addTombstone(peerId('a'), { start: 1, update: 3 }, 2)).toBeUndefined();
    expect(book.tombstone(peerId('a'))?.version).toEqual({ start: 1, update: 5 });
    book.put(entry('a', { start: 1, update: 6 }));
    expect(book.tombstone(peerId('a'))).toBeUndefined();
  });

  it('are removed in the order of their age', () => {
    const book = new CatalogState();
    for (let index = 0; index < 10; index++) book.addTombstone(peerId(index), FIRST, index);
    book.removeTombstones(5);
    const left = Array.from({ length: 10 }, (_, index) => book.tombstone(peerId(index)) !== undefined);
    expect(left).toEqual([false, false, false, false, false, true, true, true, true, true]);
  });

  it('are limited to 10,000, and the oldest is removed first', () => {
    const book = new CatalogState();
    for (let index = 0; index <= 10_000; index++) book.addTombstone(peerId(index), FIRST, index);
    expect(book.tombstone(peerId(0))).toBeUndefined();
    expect(book.tombstone(peerId(1))).toBeDefined();
    expect(book.tombstone(peerId(10_000))).toBeDefined();
  });
});

describe('the items for reconciliation', () => {
  it('are sorted and contain this node', () => {
    const book = bookOf(50);
    book.setOwn(entry('self'));
    const peers = book.items().map(({ peer }) => peer);
    expect(peers).toEqual(peers.toSorted(compareIds));
    expect(peers).toContain(peerId('self'));
    expect(peers).toHaveLength(51);
    expect(book.signed(peerId('self'))).toEqual(BYTES);
    expect(book.signed(peerId('self'))?.buffer).toBe(BYTES.buffer);
    expect(book.snapshot().has(peerId('self'))).toBe(false);
  });

  it('do not refer to their entries, which a slow sync would keep in memory', () => {
    for (const item of bookOf(2).items())
      expect(Object.keys(item)).toEqual(['peer', 'version', 'fingerprint']);
  });

  it('throw if a newer entry would be replaced, which would be a bug', () => {
    const book = bookOf(1);
    expect(() => book.put(entry(0, FIRST))).toThrow(/only replaced by a newer one/);
  });
});
