import { type PeerId, type UniqueId, uniqueId } from '@mosaik/primitives';
import type { Address } from '@mosaik/transport';
import { listPrefixes, prefixOf } from '../entry/id-prefixes.ts';
import type { PeerEntry } from '../entry/peer-entry.ts';

/** Prefix of the key that marks the nodes that were started without bootstrap addresses. */
const ORIGIN = prefixOf(uniqueId('mosaik origin'));
/** Maximum number of remembered peers. The first one that is no longer in the catalog is removed first. */
const MAX_PEERS = 10_000;
/** Maximum number of keys of one peer. Beyond it, only those are kept that were announced or granted last, which is more than an entry can list. */
const PEER_KEYS_MAX = 20_000;
const PEER_KEYS_KEPT = 14_000;
/** Maximum number of keys of all peers. Beyond it, those peers are removed that have most, until an eighth is free. */
const KEYS_MAX = 1_000_000;

/**
 * Placeholder peer id. It holds a key after the peer that stored the key on disk restarts with empty storage.
 * The data may still exist, because the cause can be an unmounted disk or a wrong working directory.
 */
export const MISSING_DISK = '0'.repeat(64) as PeerId;

/** What one peer has of one key. */
interface HeldClaim {
  readonly isDurable: boolean;
  /** Whether the right to create it was granted and the peer has not announced yet that it has it. */
  readonly isGranted: boolean;
  /** The process that received the right or announced that it has it. Unknown for rights that an earlier arbiter granted. */
  readonly process?: number;
  /** Time of the grant or announcement, by the clock of the peer's entries. */
  readonly atMs: number;
}

/** A time in the life of a process, by the clock of its entries. */
export interface ProcessTime {
  readonly process: number;
  readonly atMs: number;
}

/** A peer that has, or may have, what a key stands for. */
export interface Holder {
  readonly peer: PeerId;
  readonly addresses: readonly Address[];
  readonly isDurable: boolean;
  /** Whether the right to create it was granted and the peer has not announced yet that it has it. */
  readonly isGranted: boolean;
}

/** A node that was started without bootstrap addresses. */
export interface NetworkOrigin extends Holder {
  readonly startedAtMs: number;
}

/** The data that an arbiter stores for its next process. */
export interface HoldersRecord {
  /** The node that wrote the record. */
  readonly by: PeerId;
  /** See {@link Holders.hasForgotten}. */
  readonly hasForgotten?: boolean;
  /**
   * For each peer: its addresses, and for each key its prefix, whether it is durable and when the right to it was granted. The time is 0 when
   * an entry has confirmed that the peer has it.
   */
  readonly peers: readonly (readonly [
    PeerId,
    readonly Address[],
    readonly (readonly [string, boolean, number])[],
  ])[];
}

/** What one peer has. A single key is stored without a map, which would take 184 bytes. */
class KnownPeer {
  #addresses: readonly Address[];
  #held: Map<string, HeldClaim> | HeldClaim = new Map();
  /** The key of `#held`, if that is not a map. */
  #onlyKey = '';
  /** The result of {@link describe}. Each new group changes few peers, and encoding the keys of all would pause the event loop. */
  #text: string | undefined;

  constructor(addresses: readonly Address[]) {
    this.#addresses = addresses;
  }

  get addresses(): readonly Address[] {
    return this.#addresses;
  }

  set addresses(addresses: readonly Address[]) {
    this.#addresses = addresses;
    this.#text = undefined;
  }

  /** Returns the JSON text of this peer in a record, or an empty string if it has no keys to store. */
  describe(peer: PeerId): string {
    if (this.#text !== undefined) return this.#text;
    const held = [...this.keys]
      .filter(([key]) => key !== ORIGIN)
      .map(([key, { isDurable, isGranted, atMs }]) => [key, isDurable, isGranted ? atMs : 0] as const);
    const stored: HoldersRecord['peers'][number] = [peer, this.#addresses, held];
    this.#text = held.length === 0 ? '' : JSON.stringify(stored);
    return this.#text;
  }

  /** What the peer has, by the prefix of its key. Change it only with {@link replace}. */
  get keys(): Map<string, HeldClaim> {
    return this.#held instanceof Map ? this.#held : new Map([[this.#onlyKey, this.#held]]);
  }

  /** Removes a key, and adds it at the end if `holding` is given. Returns what the peer had of it. */
  replace(key: string, holding?: HeldClaim): HeldClaim | undefined {
    const { keys } = this;
    const before = keys.get(key);
    keys.delete(key);
    if (holding !== undefined) keys.set(key, holding);
    this.#held = keys;
    this.#text = undefined;
    if (keys.size === 1) for (const only of keys) [this.#onlyKey, this.#held] = only;
    return before;
  }
}

/**
 * Records which peers have what, according to their entries and to granted rights. Peers that disconnect without announcing it are kept, because
 * a timeout does not prove that they have ended. What a peer has on disk is kept even when it leaves.
 *
 * Keys are shortened to prefixes, as in the entries. A new key with the prefix of an existing one is considered to exist. With 10,000 keys in
 * the network, this happens to one in 100 million.
 */
export class Holders {
  readonly #isPresent: (peer: PeerId) => boolean;
  readonly #keysMax: number;
  readonly #peers = new Map<PeerId, KnownPeer>();
  readonly #byKey = new Map<string, Set<PeerId>>();
  /** Number of keys of all peers. */
  #size = 0;
  #revision = 0;
  #hasForgotten = false;

  constructor(isPresent: (peer: PeerId) => boolean, keysMax: number = KEYS_MAX) {
    this.#isPresent = isPresent;
    this.#keysMax = keysMax;
  }

  /** Increases with each change of the result of {@link describe}. */
  get revision(): number {
    return this.#revision;
  }

  /** Whether a limit has removed a peer that has something on disk. A key without holders may then exist. */
  get hasForgotten(): boolean {
    return this.#hasForgotten;
  }

  /** Whether no peer has, or may have, anything. Origins do not count. */
  get areNone(): boolean {
    return !this.#hasForgotten && this.#byKey.size === (this.#byKey.has(ORIGIN) ? 1 : 0);
  }

  /** Returns the peers that have, or may have, what a key stands for. */
  of(key: UniqueId): Holder[] {
    return this.#of(prefixOf(key));
  }

  #of(key: string): Holder[] {
    return [...(this.#byKey.get(key) ?? [])].map((peer) => {
      const known = this.#peers.get(peer);
      const { isDurable = false, isGranted = false } = known?.keys.get(key) ?? {};
      return { peer, addresses: known?.addresses ?? [], isDurable, isGranted };
    });
  }

  /** Returns the nodes that were started without bootstrap addresses, the oldest first. */
  origins(): NetworkOrigin[] {
    const startOf = (peer: PeerId): number => this.#peers.get(peer)?.keys.get(ORIGIN)?.atMs ?? 0;
    const origins = this.#of(ORIGIN).map((holder) => ({ ...holder, startedAtMs: startOf(holder.peer) }));
    return origins.sort((a, b) => a.startedAtMs - b.startedAtMs || (a.peer < b.peer ? -1 : 1));
  }

  /** Returns the JSON text of {@link HoldersRecord.peers}. It does not include the origins. */
  describe(): string {
    const peers = Array.from(this.#peers, ([peer, known]) => known.describe(peer));
    return `[${peers.filter((text) => text !== '').join()}]`;
  }

  /**
   * Restores the data of this node's last process. It omits what that process itself held in memory, or under another identity, because that
   * has ended with the process.
   */
  restore({ by, peers, hasForgotten = false }: HoldersRecord, self: PeerId): void {
    this.#hasForgotten ||= hasForgotten;
    for (const [peer, addresses, keys] of peers)
      for (const [key, isDurable, atMs] of keys)
        if (peer !== by || (isDurable && by === self))
          this.#set(peer, key, { isDurable, isGranted: atMs > 0, atMs }, addresses);
  }

  /** Handles a newer entry of a peer. */
  announced(entry: PeerEntry): void {
    const { peer, process, addresses, isDeparted, isOrigin, version } = entry;
    const known = this.#peers.get(peer);
    // An entry may have thousands of keys, so they share these objects.
    const inMemory = { isDurable: false, isGranted: false, process, atMs: version.update };
    const onDisk = { ...inMemory, isDurable: true };
    const held = new Map<string, HeldClaim>();
    for (const key of listPrefixes(entry.heldInMemory)) held.set(key, inMemory);
    for (const key of listPrefixes(entry.heldOnDisk)) held.set(key, onDisk);
    const origin = isOrigin ? inMemory : held.get(ORIGIN);
    if (origin !== undefined) held.set(ORIGIN, { ...origin, atMs: version.start });
    if (known === undefined && held.size === 0) return;
    if (isDeparted) {
      this.ended(peer);
      return;
    }
    if (known !== undefined && known.addresses.join() !== addresses.join()) {
      known.addresses = addresses;
      this.#revision++;
    }
    known?.keys.forEach((holding, key) => {
      if (!held.has(key) && !isPending(holding, entry) && !holding.isDurable) this.#delete(key, peer);
    });
    held.forEach((holding, key) => {
      // The peer may have copied the data from others without asking the arbiter.
      const before = holding.isDurable ? undefined : known?.keys.get(key);
      if (before !== undefined && isOfEarlierDisk(before, process)) this.#set(MISSING_DISK, key, before, []);
      this.#set(peer, key, holding, addresses);
    });
  }

  /** Records that the right to create something was granted to a peer. */
  grant(
    key: UniqueId,
    { peer, addresses, isDurable }: Omit<Holder, 'isGranted'>,
    { process, atMs }: ProcessTime,
  ): void {
    this.#set(peer, prefixOf(key), { isDurable, isGranted: true, process, atMs }, addresses);
  }

  /** Handles a peer's statement that it does not have something, as of a time of its own clock. */
  disclaimed(key: UniqueId, peer: PeerId, { process, atMs }: ProcessTime): void {
    const holding = this.#peers.get(peer)?.keys.get(prefixOf(key));
    if (holding === undefined) return;
    // The clock of another process may be behind.
    const isMissing = isOfEarlierDisk(holding, process);
    if (isMissing || holding.atMs <= atMs) this.delete(key, peer);
    // Other holders do not replace this record. They may be in memory, or have received only the beginning of the data.
    if (isMissing) this.#set(MISSING_DISK, prefixOf(key), holding, []);
  }

  /** Handles the proven end of a peer's process. Only what it has on disk is kept. */
  ended(peer: PeerId): void {
    for (const [key, { isDurable }] of this.#peers.get(peer)?.keys ?? [])
      if (!isDurable) this.#delete(key, peer);
  }

  /** Removes a peer as the holder of a key. */
  delete(key: UniqueId, peer: PeerId): void {
    this.#delete(prefixOf(key), peer);
  }

  #delete(key: string, peer: PeerId): void {
    const known = this.#peers.get(peer);
    if (known?.replace(key)) {
      this.#size--;
      if (key !== ORIGIN) this.#revision++;
    }
    if (known?.keys.size === 0) this.#peers.delete(peer);
    const peers = this.#byKey.get(key);
    peers?.delete(peer);
    if (peers?.size === 0) this.#byKey.delete(key);
  }

  #set(peer: PeerId, key: string, holding: HeldClaim, addresses: readonly Address[]): void {
    const known = this.#peers.get(peer) ?? new KnownPeer(addresses);
    // Moves the key to the end, as the first ones are removed first.
    const before = known.replace(key, holding);
    const isSame = before?.isDurable === holding.isDurable && before.isGranted === holding.isGranted;
    if (!isSame && key !== ORIGIN) this.#revision++;
    if (before !== undefined) return;
    this.#size++;
    this.#peers.set(peer, known);
    const peers = this.#byKey.get(key) ?? new Set();
    this.#byKey.set(key, peers.add(peer));
    if (known.keys.size > PEER_KEYS_MAX)
      for (const oldest of [...known.keys.keys()].slice(0, -PEER_KEYS_KEPT)) this.#forget(oldest, peer);
    if (this.#size > this.#keysMax) this.#forgetLargest();
    if (this.#peers.size > MAX_PEERS) this.#forgetOne();
  }

  #forgetLargest(): void {
    const largest = [...this.#peers].sort(([, a], [, b]) => b.keys.size - a.keys.size);
    for (const [peer, { keys }] of largest) {
      if (this.#size <= (7 / 8) * this.#keysMax) return;
      for (const key of [...keys.keys()]) this.#forget(key, peer);
    }
  }

  /** Removes an absent peer, preferably one that has nothing on disk: what is on disk may still return. */
  #forgetOne(): void {
    let chosen: PeerId | undefined;
    for (const [peer, known] of this.#peers) {
      if (this.#isPresent(peer)) continue;
      const isDurable = known.keys.values().some((holding) => holding.isDurable);
      if (!isDurable || chosen === undefined) chosen = peer;
      if (!isDurable) break;
    }
    if (chosen === undefined) return;
    for (const key of [...(this.#peers.get(chosen)?.keys.keys() ?? [])]) this.#forget(key, chosen);
  }

  /** Removes a holder because of a limit. Other holders of the key do not make that harmless, because they may lose their disks. */
  #forget(key: string, peer: PeerId): void {
    this.#hasForgotten ||= this.#peers.get(peer)?.keys.get(key)?.isDurable === true;
    this.#delete(key, peer);
  }
}

/** Whether another process of the peer has stored the data on its disk. */
function isOfEarlierDisk(holding: HeldClaim, process: number): boolean {
  return holding.isDurable && !holding.isGranted && holding.process !== process;
}

/** Whether a granted right is still valid although the entry does not list the key yet. A new process of the peer ends the right. */
function isPending(
  { isGranted, process, atMs }: HeldClaim,
  entry: Pick<PeerEntry, 'process' | 'version'>,
): boolean {
  return isGranted && (process === undefined ? atMs >= entry.version.start : process === entry.process);
}
