import { ID_BYTES, idToBytes, invariant, type PeerId } from '@mosaik/primitives';
import { blake3 } from '@noble/hashes/blake3.js';
import type { EntryVersion } from '../entry/peer-entry.ts';
import type { SyncItem } from './source.ts';

/** A fingerprint: 128 bits as four unsigned 32-bit words. */
export type Fingerprint = SyncItem['fingerprint'];

/** 64 random bits that change all fingerprints of a session, as two unsigned 32-bit words. */
export type Salt = readonly [number, number];

const WORDS = 4;
/** Number of items between two stored prefixes. With all prefixes, each session would allocate 160 KB for 10,000 peers. */
const STRIDE = 16;
export const FINGERPRINT_BYTES = 16;

/**
 * Computes the fingerprint of one item: the first 16 bytes of BLAKE3 over the peer id (32 bytes), `start` and `update`, as four big-endian
 * words. Both times are encoded as unsigned 64-bit big-endian integers.
 *
 * Versions must consist of integers from 0 to 2^53 - 1.
 */
export function fingerprintOf(peer: PeerId, version: EntryVersion): Fingerprint {
  const material = new Uint8Array(ID_BYTES + 16);
  const view = new DataView(material.buffer);
  material.set(idToBytes(peer));
  for (const [index, time] of [version.start, version.update].entries()) {
    invariant(Number.isSafeInteger(time) && time >= 0, 'the parts of a version must be integers');
    view.setBigUint64(ID_BYTES + 8 * index, BigInt(time));
  }
  return fingerprintFromBytes(blake3(material, { dkLen: FINGERPRINT_BYTES }));
}

/** Reads a fingerprint from 16 bytes. */
export function fingerprintFromBytes(bytes: Uint8Array): Fingerprint {
  const view = new DataView(bytes.buffer, bytes.byteOffset, FINGERPRINT_BYTES);
  return [view.getUint32(0), view.getUint32(4), view.getUint32(8), view.getUint32(12)];
}

/** Writes a fingerprint to 16 bytes. */
export function fingerprintToBytes(fingerprint: Fingerprint): Uint8Array {
  const bytes = new Uint8Array(FINGERPRINT_BYTES);
  const view = new DataView(bytes.buffer);
  for (const [index, word] of fingerprint.entries()) view.setUint32(4 * index, word);
  return bytes;
}

export function isSameFingerprint(a: Fingerprint, b: Fingerprint): boolean {
  return a[0] === b[0] && a[1] === b[1] && a[2] === b[2] && a[3] === b[3];
}

/** A range of positions: from `start` up to, but not including, `end`. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

/**
 * A snapshot of items that computes the fingerprint of any range in O(log n).
 *
 * The fingerprint of a range is the XOR of the fingerprints of its items, each mixed with the salt of the session. The index stores the
 * XORs of some prefixes. Without a salt, a peer that invents entries could choose them so that their fingerprints cancel out, and thereby
 * hide differences between two honest catalogs. This takes only linear algebra over a few more than 128 items (Bellare, Micciancio: "A New
 * Paradigm for Collision-Free Hashing", EUROCRYPT 1997, appendix A).
 */
export class SyncIndex {
  /** Invariant: strictly ascending by peer id. */
  readonly items: readonly SyncItem[];
  readonly #salt: Salt;
  readonly #prefixes: Int32Array;

  constructor(items: readonly SyncItem[], salt: Salt) {
    this.items = items;
    this.#salt = salt;
    this.#prefixes = prefixesOf(items, salt);
  }

  /** Returns the positions of the peers from `from` up to, but not including, `to`. */
  span(from: string, to: string): Span {
    return { start: this.#lowerBound(from), end: this.#lowerBound(to) };
  }

  /** Computes the fingerprint of a range. */
  fingerprint({ start, end }: Span): Fingerprint {
    const [before, until] = [this.#prefix(start), this.#prefix(end)];
    const xor = (word: number): number => ((before[word] as number) ^ (until[word] as number)) >>> 0;
    return [xor(0), xor(1), xor(2), xor(3)];
  }

  /** Returns the XOR of the mixed fingerprints of all items before a position. */
  #prefix(position: number): Int32Array {
    const stored = Math.floor(position / STRIDE);
    const sum = this.#prefixes.slice(WORDS * stored, WORDS * (stored + 1));
    for (const { fingerprint } of this.items.slice(STRIDE * stored, position))
      add(sum, fingerprint, this.#salt);
    return sum;
  }

  /** Returns the item of a peer, if any. */
  get(peer: PeerId): SyncItem | undefined {
    const item = this.items[this.#lowerBound(peer)];
    return item?.peer === peer ? item : undefined;
  }

  /** Returns the position of the first item at or after `bound`. */
  #lowerBound(bound: string): number {
    let low = 0;
    let high = this.items.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.items[middle] as SyncItem).peer < bound) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/** Returns the prefixes at all multiples of {@link STRIDE}. Both sides of each session compute them for the whole catalog. */
function prefixesOf(items: readonly SyncItem[], salt: Salt): Int32Array {
  const prefixes = new Int32Array(WORDS * (Math.floor(items.length / STRIDE) + 1));
  const sum = new Int32Array(WORDS);
  let previous = '';
  let count = 0;
  for (const { peer, fingerprint } of items) {
    invariant(previous < peer, 'the items of a catalog ascend by peer id');
    previous = peer;
    add(sum, fingerprint, salt);
    if (++count % STRIDE === 0) prefixes.set(sum, (WORDS * count) / STRIDE);
  }
  return prefixes;
}

/** Working memory of {@link add}. */
const scrambled = new Int32Array(WORDS);

/** Mixes a fingerprint with the salt, and adds it to a sum by XOR. */
function add(sum: Int32Array, fingerprint: Fingerprint, salt: Salt): void {
  for (let word = 0; word < WORDS; word++) scrambled[word] = scramble(fingerprint[word] as number);
  for (let word = 0; word < WORDS; word++) sum[word] = (sum[word] as number) ^ mix(scrambled, salt, word);
}

/**
 * Mixes one word of a fingerprint with the salt: MurmurHash3 (x86, 32 bits) of the four words, starting with this one, with the salt as
 * seed. The function need not be one-way. Its input is already the output of a cryptographic hash, and the salt is not known yet when
 * entries are made, so they cannot be chosen to match it.
 *
 * @param inputs The four words after {@link scramble}.
 */
function mix(inputs: Int32Array, salt: Salt, word: number): number {
  let hash = (salt[word & 1] as number) ^ Math.imul(word + 1, 0x9e37_79b1);
  for (let step = 0; step < WORDS; step++) {
    hash ^= inputs[(word + step) & 3] as number;
    hash = (Math.imul((hash << 13) | (hash >>> 19), 5) + 0xe654_6b64) | 0;
  }
  hash = Math.imul(hash ^ (hash >>> 16), 0x85eb_ca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2_ae35);
  return hash ^ (hash >>> 16);
}

/** The part of MurmurHash3 that depends on one word only. */
function scramble(word: number): number {
  const input = Math.imul(word, 0xcc9e_2d51);
  return Math.imul((input << 15) | (input >>> 17), 0x1b87_3593);
}
