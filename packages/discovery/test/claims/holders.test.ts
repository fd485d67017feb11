import type { PeerId, UniqueId } from '@mosaik/primitives';
import type { Address } from '@mosaik/transport';
import { describe, expect, it, vi } from 'vitest';
import { Holders, type HoldersRecord, MISSING_DISK } from '../../src/claims/holders.ts';
import { Recorder } from '../../src/claims/record.ts';
import { prefixesOf } from '../../src/entry/id-prefixes.ts';
import type { PeerEntry } from '../../src/entry/peer-entry.ts';
import { entryOf, peerId } from '../support/entries.ts';

/** Number of things that fit into an entry. */
const LISTED = 13_000;

function keyOf(index: number): UniqueId {
  return index.toString(16).padStart(10, '0').padEnd(64, '0') as UniqueId;
}

/** Returns the entry of a peer that has things on its disk: a number of them, from one on. */
function entryWith(
  peer: PeerId,
  { from, count, update = 2 }: { from: number; count: number; update?: number },
): PeerEntry {
  const heldOnDisk = prefixesOf(Array.from({ length: count }, (_, index) => keyOf(from + index)));
  return entryOf(peer, { start: 1, update }, { heldOnDisk });
}

function countOf(holders: Holders): number {
  return peersIn(holders).reduce((sum, [, , keys]) => sum + keys.length, 0);
}

function peersIn(holders: Holders): HoldersRecord['peers'] {
  return JSON.parse(holders.describe());
}

it('encodes only the peers that have changed since the last record', () => {
  const holders = new Holders(() => true);
  const [first, second] = [peerId('first'), peerId('second')];
  for (const peer of [first, second]) holders.announced(entryWith(peer, { from: 1, count: 2 }));
  holders.describe();
  // Keys on disk stay recorded, so this entry changes only the addresses.
  const addresses = ['sim://moved' as Address];
  holders.announced(entryOf(second, { start: 1, update: 3 }, { addresses }));
  using encodings = vi.spyOn(JSON, 'stringify');
  const peers = peersIn(holders);
  expect(encodings).toHaveBeenCalledTimes(1);
  expect(peers).toMatchObject([
    [first, expect.anything(), { length: 2 }],
    [second, addresses, { length: 2 }],
  ]);
});

it('records the keys of a peer while their number rises and falls', () => {
  const holders = new Holders(() => true);
  const peer = peerId('holder');
  const keys = [1, 2, 3].map(keyOf);
  for (const [update, held] of [[1], [2], [2, 3], [3], [1, 2, 3], [], [1]].entries()) {
    const expected = held.map(keyOf);
    holders.announced(entryOf(peer, { start: 0, update }, { heldInMemory: prefixesOf(expected) }));
    expect(keys.filter((key) => holders.of(key).length > 0)).toEqual(expected);
    expect(countOf(holders)).toBe(held.length);
  }
});

describe('a peer that reports empty storage', () => {
  const [first, second] = [peerId('first'), peerId('second')];
  const key = keyOf(1);

  function createHolders(...peers: readonly PeerId[]) {
    const holders = new Holders(() => false);
    const entries = peers.map((peer) => entryWith(peer, { from: 1, count: 1, update: 100 }));
    for (const entry of entries) holders.announced(entry);
    const peersOf = (): PeerId[] => holders.of(key).map(({ peer }) => peer);
    return { holders, process: entries[0]?.process ?? 0, peersOf };
  }

  it.each([
    ['later', 200],
    ['behind', 50],
  ])('leaves a missing disk if it has restarted with a clock that is %s', (_, atMs) => {
    const { holders, process, peersOf } = createHolders(first);
    holders.disclaimed(key, first, { process: process + 1, atMs });
    expect(peersOf()).toEqual([MISSING_DISK]);
  });

  it('leaves a missing disk even if another peer is a holder', () => {
    const { holders, process, peersOf } = createHolders(first, second);
    holders.disclaimed(key, first, { process: process + 1, atMs: 200 });
    expect(peersOf()).toEqual([second, MISSING_DISK]);
    holders.disclaimed(key, second, { process: process + 1, atMs: 200 });
    expect(peersOf()).toEqual([MISSING_DISK]);
  });

  it('leaves a missing disk if its next process announces the data in memory', () => {
    const { holders, process, peersOf } = createHolders(first);
    const entry = entryOf(first, { start: 200, update: 200 }, { heldInMemory: prefixesOf([key]) });
    holders.announced({ ...entry, process: process + 1 });
    holders.ended(first);
    expect(peersOf()).toEqual([MISSING_DISK]);
  });

  it('leaves nothing if the same process has changed its storage', () => {
    const { holders, process, peersOf } = createHolders(first);
    holders.disclaimed(key, first, { process, atMs: 200 });
    expect(peersOf()).toEqual([]);
  });
});

describe('the record of what peers have', () => {
  it('has a limit for each peer, and keeps what the peer has announced last', () => {
    const holders = new Holders(() => true);
    const attacker = peerId('attacker');
    for (const update of [2, 3, 4, 2])
      holders.announced(entryWith(attacker, { from: update * LISTED, count: LISTED, update }));
    expect(countOf(holders)).toBeLessThan(20_001);
    const isFound = (_: unknown, index: number): boolean =>
      holders.of(keyOf(2 * LISTED + index)).length === 1;
    expect(Array.from({ length: LISTED }, isFound)).not.toContain(false);
  });

  it('has a limit for the rights that a peer requests', () => {
    const holders = new Holders(() => true);
    const holder = { peer: peerId('attacker'), addresses: [], isDurable: true };
    for (let index = 0; index < 30_000; index++)
      holders.grant(keyOf(index), holder, { process: 1, atMs: index });
    expect(countOf(holders)).toBeLessThan(20_001);
    expect(holders.of(keyOf(29_999))).toHaveLength(1);
  });

  it('has a limit for all peers, and forgets those that have most', () => {
    const holders = new Holders(() => true, 1_000);
    const founder = peerId('founder');
    holders.announced(entryWith(founder, { from: 0, count: 1 }));
    for (let peer = 0; peer < 20; peer++) holders.announced(entryWith(peerId(peer), { from: 1, count: 100 }));
    expect(countOf(holders)).toBeLessThan(1_001);
    expect(holders.of(keyOf(0)).map((holder) => holder.peer)).toEqual([founder]);
  });
});

describe('a record that has reached its limits', () => {
  const onDisk = (holders: Holders, peer: PeerId, index: number): void =>
    holders.grant(keyOf(index), { peer, addresses: [], isDurable: true }, { process: 1, atMs: 1 });

  it('no longer proves that something is new if it has forgotten a disk, also after a restart', async () => {
    let text: string | undefined;
    const write = async (written: string): Promise<void> => {
      text = written;
    };
    const start = async () => {
      const holders = new Holders(() => true);
      const record = { read: async () => text, write };
      const recorder = new Recorder({ record, holders, self: peerId('self'), isNewNetwork: true });
      await recorder.load();
      return { holders, recorder };
    };
    const { holders, recorder } = await start();
    const owner = peerId('owner');
    for (let index = 0; index < 20_000; index++) onDisk(holders, owner, index);
    expect(recorder.isComplete).toBe(true);
    onDisk(holders, owner, 20_000);
    await recorder.save();
    expect([recorder.isComplete, (await start()).recorder.isComplete]).toEqual([false, false]);
  });

  it.each([true, false])(
    'notices whether the peers that it forgets have something on disk: %s',
    (isDurable) => {
      const holders = new Holders(() => false);
      onDisk(holders, peerId('stopped'), 0);
      for (let restart = 1; restart <= 10_000; restart++) {
        const peer = keyOf(restart) as string as PeerId;
        holders.grant(keyOf(1), { peer, addresses: [], isDurable }, { process: 1, atMs: 1 });
      }
      expect([holders.hasForgotten, holders.of(keyOf(0)).length]).toEqual([isDurable, isDurable ? 0 : 1]);
    },
  );
});
