import {
  createMetrics,
  encodeCanonical,
  networkId,
  type PeerId,
  type Runtime,
  systemRuntime,
  tag,
} from '@mosaik/primitives';
import { Membership } from '@mosaik/transport';
import { describe, expect, it } from 'vitest';
import { CatalogState } from '../../src/catalog/catalog-state.ts';
import { type EntryOutcome, EntryValidation } from '../../src/catalog/entry-validation.ts';
import type { CatalogLimits } from '../../src/catalog/quota.ts';
import type { EntryVersion, SignedEntry } from '../../src/entry/peer-entry.ts';
import { MAX_ENTRY_BYTES, type Verify } from '../../src/entry/signed-entry.ts';
import { settingsOf } from '../../src/options.ts';
import { entryOf, forged, NETWORK, peerId, signed, verify as verifyForReal } from '../support/entries.ts';

const NOW_MS = 1_800_000_000_000;
const SELF = peerId('self');
const OWN_PROCESS = 7;
const NEIGHBOUR = peerId('neighbour');

/** Validates entries for a catalog. The test advances the time, and delays and counts the verifications. */
class Gate {
  readonly book: CatalogState;
  readonly metrics = createMetrics();
  readonly aboutSelf: SignedEntry[] = [];
  readonly validator: EntryValidation;
  nowMs = 0;
  verified = 0;
  /** Verifications wait for this promise. */
  gate: Promise<void> = Promise.resolve();

  constructor(verificationsPerSecond = 200, limits: Partial<CatalogLimits> = {}) {
    const settings = settingsOf({
      transport: undefined as never,
      settleMs: 1,
      verificationsPerSecond,
      ...limits,
    });
    this.book = new CatalogState(settings);
    const runtime: Runtime = { ...systemRuntime, now: () => this.nowMs, wallNow: () => NOW_MS + this.nowMs };
    const verify: Verify = async (...signature) => {
      this.verified++;
      await this.gate;
      return verifyForReal(...signature);
    };
    this.validator = new EntryValidation({
      state: this.book,
      runtime,
      metrics: this.metrics,
      network: NETWORK,
      self: SELF,
      process: OWN_PROCESS,
      settings,
      membership: new Membership({ runtime, network: NETWORK, self: SELF, verify }),
      verify,
      onAccepted: (entry, result, introducer) => {
        const { peer, version } = entry.entry;
        if (result === 'depart') this.book.addTombstone(peer, version, this.nowMs);
        else this.book.put(entry, introducer);
      },
      onSelf: (entry) => void this.aboutSelf.push(entry),
    });
  }

  take({ bytes }: Pick<SignedEntry, 'bytes'>, from: PeerId = NEIGHBOUR): Promise<EntryOutcome> {
    return this.validator.take(bytes, from);
  }

  get refused(): Record<string, number> {
    const points = this.metrics.snapshot()['mosaik.discovery.refused'] ?? [];
    return Object.fromEntries(
      points.map((point) => [String(point.labels['reason']), 'value' in point ? Number(point.value) : 0]),
    );
  }
}

const at = (update: number, start = -1_000): EntryVersion => ({
  start: NOW_MS + start,
  update: NOW_MS + update,
});
const peer = peerId('a');

describe('an entry', () => {
  it('is verified once, even if it arrives again', async () => {
    const gate = new Gate();
    const entry = await signed(entryOf(peer, at(0)));
    expect(await gate.take(entry)).toBe('insert');
    for (let again = 0; again < 10; again++) expect(await gate.take(entry)).toBe('equal');
    expect(gate.verified).toBe(1);
    expect(gate.refused).toEqual({ equal: 10 });
  });

  it('is stored in one buffer, which contains its tickets and prefixes but not the rest of the message', async () => {
    const gate = new Gate();
    const tickets = [{ class: peerId('class'), data: new Uint8Array(400).fill(7) }];
    const heldOnDisk = Uint8Array.of(1, 2, 3, 4, 5);
    const { bytes } = await signed(entryOf(peer, at(0), { tickets, heldOnDisk }));
    const message = Uint8Array.of(0, ...bytes, 0);
    expect(await gate.take({ bytes: message.subarray(1, -1) })).toBe('insert');
    message.fill(0);
    const [info, stored] = [gate.book.snapshot().get(peer), gate.book.signed(peer)];
    expect([info?.tickets, info?.heldOnDisk, stored]).toEqual([tickets, heldOnDisk, bytes]);
    expect(stored?.buffer.byteLength).toBe(bytes.length);
    expect(info?.tickets[0]?.data.buffer).toBe(stored?.buffer);
    expect(info?.heldOnDisk.buffer).toBe(stored?.buffer);
  });

  it('that arrives ten times at once is verified once', async () => {
    const gate = new Gate();
    let open = (): void => {};
    gate.gate = new Promise((resolve) => {
      open = resolve;
    });
    const { bytes } = await signed(entryOf(peer, at(0)));
    const outcomes = Array.from({ length: 10 }, (_, index) =>
      gate.take({ bytes: bytes.slice() }, peerId(`neighbour ${index}`)),
    );
    open();
    expect((await Promise.all(outcomes)).sort()).toEqual([...Array(9).fill('equal'), 'insert']);
    expect(gate.verified).toBe(1);
  });

  it('that is replaced by a newer one during its verification is discarded', async () => {
    const gate = new Gate();
    let open = (): void => {};
    gate.gate = new Promise((resolve) => {
      open = resolve;
    });
    const older = gate.take(await signed(entryOf(peer, at(0))));
    gate.gate = Promise.resolve();
    expect(await gate.take(await signed(entryOf(peer, at(1))))).toBe('insert');
    open();
    expect(await older).toBe('older');
    expect(gate.book.get(peer)?.entry.version).toEqual(at(1));
  });

  it('does not make a similar entry that claims to be the same one valid', async () => {
    const gate = new Gate();
    let open = (): void => {};
    gate.gate = new Promise((resolve) => {
      open = resolve;
    });
    const right = await signed(entryOf(peer, at(0)));
    const wrong = await forged(entryOf(peer, at(0), { addresses: ['sim://elsewhere'] }));
    const twin = withChecksumOf(wrong.bytes, right.bytes);
    expect(fnv1a(twin)).toBe(fnv1a(right.bytes));
    const outcomes = Promise.all([gate.take({ bytes: twin }), gate.take(right)]);
    open();
    expect(await outcomes).toEqual(['forged', 'insert']);
    expect(gate.verified).toBe(2);
    expect(gate.book.get(peer)?.entry.addresses).toEqual([]);
  });

  it('with a goodbye removes its peer, and older entries do not bring it back', async () => {
    const gate = new Gate();
    await gate.take(await signed(entryOf(peer, at(0))));
    expect(await gate.take(await signed(entryOf(peer, at(1), { isDeparted: true })))).toBe('depart');
    expect(gate.book.size).toBe(0);
    expect(await gate.take(await signed(entryOf(peer, at(0))))).toBe('departed');
    expect(await gate.take(await signed(entryOf(peer, at(3, 3))))).toBe('insert');
  });
});

describe('cheap checks come first: no signature is verified for', () => {
  const refusals: [what: string, reason: string, make: () => Promise<Pick<SignedEntry, 'bytes'>>][] = [
    ['noise', 'malformed', async () => ({ bytes: new Uint8Array([1, 2, 3]) })],
    [
      'what is too large',
      'malformed',
      async () => ({ bytes: encodeCanonical([new Uint8Array(MAX_ENTRY_BYTES), new Uint8Array(64)]) }),
    ],
    [
      'an entry of another network',
      'foreign',
      () => signed(entryOf(peer, at(0), { network: networkId('x') })),
    ],
    ['a replayed older one', 'older', () => signed(entryOf(peer, at(-1)))],
    ['a replay of what is held', 'equal', () => signed(entryOf(peer, at(0)))],
    ['what this process said itself', 'equal', () => signed(entryOf(SELF, at(0), { process: OWN_PROCESS }))],
  ];

  it.each(refusals)('%s, counted as %s', async (_, reason, make) => {
    const gate = new Gate();
    await gate.take(await signed(entryOf(peer, at(0))));
    expect(await gate.take(await make())).toBe(reason);
    expect(gate.verified).toBe(1);
    expect(gate.refused).toEqual({ [reason]: 1 });
    expect(gate.book.get(peer)?.entry.version).toEqual(at(0));
  });
});

describe('a flood', () => {
  it('of forged entries uses only the share of the neighbour that sends them', async () => {
    const gate = new Gate(10);
    const flood = await Promise.all(
      Array.from({ length: 1_000 }, (_, index) => forged(entryOf(peerId(index), at(0)))),
    );
    for (const entry of flood) await gate.take(entry);
    // Ten a second, with a burst of fifty seconds.
    expect(gate.verified).toBe(500);
    expect(gate.refused).toEqual({ forged: 500, throttled: 500 });
    expect(gate.book.size).toBe(0);

    const right = await signed(entryOf(peer, at(0)));
    expect(await gate.take(right)).toBe('throttled');
    expect(await gate.take(right, peerId('another neighbour'))).toBe('insert');
    expect(gate.metrics.snapshot()['mosaik.discovery.verified']).toEqual([
      expect.objectContaining({ value: 501 }),
    ]);
  });

  it('has no lasting effect, as the share refills over time', async () => {
    const gate = new Gate(10);
    for (let index = 0; index < 500; index++) await gate.take(await forged(entryOf(peerId(index), at(0))));
    expect(await gate.take(await signed(entryOf(peer, at(0))))).toBe('throttled');
    gate.nowMs = 100;
    expect(await gate.take(await signed(entryOf(peer, at(0))))).toBe('insert');
    expect(await gate.take(await signed(entryOf(peerId('b'), at(0))))).toBe('throttled');
  });

  it('counts large entries more, as reading them takes longer', async () => {
    const gate = new Gate(1);
    const large = entryOf(peer, at(0), {
      tags: Array.from({ length: 1_000 }, (_, index) => tag(`${index}`)),
    });
    for (const outcome of ['forged', 'forged', 'throttled'])
      expect(await gate.take(await forged(large))).toBe(outcome);
  });
});

describe('a full catalog', () => {
  it('accepts a larger entry from another neighbour if the first one has used up its share', async () => {
    const first = await signed(entryOf(peerId(0), at(0)));
    const gate = new Gate(200, { maxCatalogBytes: 65_536 * 2 });
    let count = 0;
    while ((await gate.take(await signed(entryOf(peerId(count), at(0))))) === 'insert') count++;
    const tags = Array.from({ length: 20 }, (_, index) => tag(`role ${index}`)).sort();
    const larger = await signed(entryOf(peerId(0), at(1), { tags }));
    expect(larger.bytes.length).toBeGreaterThan(2 * first.bytes.length);
    expect(await gate.take(larger)).toBe('full');
    expect(await gate.take(larger, peerId('another neighbour'))).toBe('update');
  });

  it('refuses an entry without room before verifying its signature, and counts it', async () => {
    const gate = new Gate(200, { maxPeers: 4 });
    const outcomes: EntryOutcome[] = [];
    for (let index = 0; index < 4; index++)
      outcomes.push(await gate.take(await signed(entryOf(peerId(index), at(0)))));
    expect(outcomes).toEqual(['insert', 'insert', 'full', 'full']);
    expect(gate.verified).toBe(2);
    expect(gate.refused).toEqual({ full: 2 });
    // Existing peers are still updated, and a peer that brings its own entry is accepted.
    expect(await gate.take(await signed(entryOf(peerId(0), at(1))))).toBe('update');
    expect(await gate.take(await signed(entryOf(peer, at(0))), peer)).toBe('insert');
    expect(await gate.take(await signed(entryOf(peerId(0), at(2), { isDeparted: true })))).toBe('depart');
    expect(await gate.take(await signed(entryOf(peerId(9), at(0))))).toBe('insert');
  });
});

describe('an entry with the id of this node', () => {
  it('reports another process with the same key once it is proven', async () => {
    const gate = new Gate();
    const other = await signed(entryOf(SELF, at(0, -10)));
    expect(await gate.take(other)).toBe('self');
    expect(gate.aboutSelf.map(({ entry }) => entry.version)).toEqual([other.entry.version]);
    expect(await gate.take(await forged(entryOf(SELF, at(1, -9))))).toBe('forged');
    expect(gate.aboutSelf).toHaveLength(1);
    expect(gate.refused).toEqual({ forged: 1 });
  });
});

function fnv1a(bytes: Uint8Array): number {
  let hash = 0x811c9dc5;
  for (const byte of bytes) hash = Math.imul(hash ^ byte, 0x01000193);
  return hash >>> 0;
}

/** Returns `bytes` with other last four bytes, which belong to the signature, so that their 32-bit checksum is that of `model`. */
function withChecksumOf(bytes: Uint8Array, model: Uint8Array): Uint8Array {
  const wanted = fnv1a(model);
  const made = bytes.slice();
  const view = new DataView(made.buffer);
  const prefix = bytes.length - 4;
  let state = 0x811c9dc5;
  for (const byte of made.subarray(0, prefix)) state = Math.imul(state ^ byte, 0x01000193);
  // Meet in the middle: two bytes forwards, two bytes backwards.
  const forwards = new Map<number, number>();
  for (let pair = 0; pair < 0x1_0000; pair++) forwards.set(step(step(state, pair >>> 8), pair & 255), pair);
  for (let pair = 0; pair < 0x1_0000; pair++) {
    const middle = back(back(wanted, pair & 255), pair >>> 8);
    const first = forwards.get(middle >>> 0);
    if (first === undefined) continue;
    view.setUint16(prefix, first);
    view.setUint16(prefix + 2, pair);
    return made;
  }
  // One pair in three has no solution. Another byte of the signature gives another chance.
  made[prefix - 1] = ((made[prefix - 1] as number) + 1) & 255;
  return withChecksumOf(made, model);
}

const PRIME_INVERSE = 0x359c449b;
const step = (hash: number, byte: number): number => Math.imul(hash ^ byte, 0x01000193) >>> 0;
const back = (hash: number, byte: number): number => (Math.imul(hash, PRIME_INVERSE) ^ byte) >>> 0;
