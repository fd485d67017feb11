import { describe, expect, it } from 'vitest';
import { CatalogQuota, type Introduction } from '../../src/catalog/quota.ts';
import { peerId } from '../support/entries.ts';

const KIB = 1_024;
const [liar, honest] = [peerId('liar'), peerId('honest')];

const entry = (name: number | string, introducer = liar, bytes = KIB): Introduction => ({
  peer: peerId(name),
  bytes,
  introducer,
});

/** Adds entries while there is room. Returns their number. */
function fill(quota: CatalogQuota, introducer = liar, bytes = KIB): number {
  let count = 0;
  for (; quota.hasRoom(entry(`${introducer} ${count}`, introducer, bytes), undefined); count++)
    quota.add(entry(`${introducer} ${count}`, introducer, bytes));
  return count;
}

describe('the quota of a catalog', () => {
  it('leaves half of the peers to all but the neighbour that introduces most', () => {
    const quota = new CatalogQuota({ maxPeers: 800, maxCatalogBytes: 1_000 * KIB });
    expect([fill(quota), fill(quota, honest), fill(quota, peerId('third'))]).toEqual([400, 300, 0]);
  });

  it('leaves half of the bytes to all but the neighbour that introduces most', () => {
    const quota = new CatalogQuota({ maxPeers: 10_000, maxCatalogBytes: 800 * KIB });
    expect([fill(quota, liar, 64 * KIB), fill(quota, honest)]).toEqual([6, 316]);
  });

  it('has room for peers that bring their own entry, up to the limit itself', () => {
    const quota = new CatalogQuota({ maxPeers: 800, maxCatalogBytes: 1_000 * KIB });
    for (const introducer of [liar, honest]) fill(quota, introducer);
    let met = 0;
    for (; quota.hasRoom(entry(`met ${met}`, peerId(`met ${met}`)), undefined); met++)
      quota.add(entry(`met ${met}`, peerId(`met ${met}`)));
    expect(met).toBe(100);
  });

  it('accepts a larger entry of a known peer from any neighbour when the catalog has reached its peer limit', () => {
    const quota = new CatalogQuota({ maxPeers: 800, maxCatalogBytes: 10_000 * KIB });
    for (const introducer of [liar, honest]) fill(quota, introducer);
    quota.add(entry('met', peerId('met')));
    for (const introducer of [liar, honest])
      expect(quota.hasRoom(entry(`${honest} 0`, introducer, 2 * KIB), entry(`${honest} 0`, honest))).toBe(
        true,
      );
  });

  it('counts only the difference when an entry is replaced, and returns the share of removed entries', () => {
    const quota = new CatalogQuota({ maxPeers: 4, maxCatalogBytes: 8 * KIB });
    expect(fill(quota, liar, 2 * KIB)).toBe(2);
    const [held, larger] = [entry(`${liar} 0`, liar, 2 * KIB), entry(`${liar} 0`, liar, 3 * KIB)];
    expect(quota.hasRoom(held, held)).toBe(true);
    expect(quota.hasRoom(larger, held)).toBe(false);
    quota.remove(held);
    expect(quota.hasRoom(entry('other'), undefined)).toBe(true);
  });
});
