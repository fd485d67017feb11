import type { PeerId } from '@mosaik/primitives';

/** Size limits of a catalog. */
export interface CatalogLimits {
  /** Maximum number of peers. */
  readonly maxPeers: number;
  /** Maximum total size of the signed entries. In memory, an entry takes up to four times its signed size. */
  readonly maxCatalogBytes: number;
}

/** Share of both limits that entries from one introducer may use. The rest is left for other introducers. */
const INTRODUCER_SHARE = 1 / 2;
/** Share of both limits that is reserved for connected peers, which send their own entries. */
const RESERVED_SHARE = 1 / 8;

interface Usage {
  peers: number;
  bytes: number;
}

/** Size of an entry and the node that introduced it: a neighbour, or the peer itself. */
export interface Introduction {
  readonly peer: PeerId;
  readonly bytes: number;
  readonly introducer: PeerId;
}

/** Counts what the catalog holds, in total and by introducer, so that no neighbour can fill it with peers that do not exist. */
export class CatalogQuota {
  readonly #limits: CatalogLimits;
  readonly #total: Usage = { peers: 0, bytes: 0 };
  /** Invariant: contains only introducers of entries that the catalog holds. */
  readonly #byIntroducer = new Map<PeerId, Usage>();

  constructor(limits: CatalogLimits) {
    this.#limits = limits;
  }

  /** Whether there is room for an entry, which replaces the one held of the same peer. */
  hasRoom(added: Introduction, replaced: Introduction | undefined): boolean {
    const peers = replaced === undefined ? 1 : 0;
    const bytes = added.bytes - (replaced?.bytes ?? 0);
    // An entry that is no larger than the one it replaces is always accepted.
    if (peers === 0 && bytes <= 0) return true;
    if (added.introducer === added.peer) return this.#fits(this.#total, { peers, bytes }, 1);
    const used = this.#byIntroducer.get(added.introducer) ?? { peers: 0, bytes: 0 };
    const charged =
      replaced?.introducer === added.introducer ? { peers, bytes } : { peers, bytes: added.bytes };
    return (
      this.#fits(this.#total, { peers, bytes }, 1 - RESERVED_SHARE) &&
      this.#fits(used, charged, INTRODUCER_SHARE)
    );
  }

  /** Whether no neighbour can introduce a further peer with an entry of this size. */
  isFull(bytes: number): boolean {
    return !this.#fits(this.#total, { peers: 1, bytes }, 1 - RESERVED_SHARE);
  }

  add(entry: Introduction): void {
    this.#count(entry, 1);
  }

  remove(entry: Introduction): void {
    this.#count(entry, -1);
  }

  /** Counts the entries of another catalog instead of the present ones. */
  copy(other: CatalogQuota): void {
    Object.assign(this.#total, other.#total);
    this.#byIntroducer.clear();
    for (const [introducer, usage] of other.#byIntroducer) this.#byIntroducer.set(introducer, { ...usage });
  }

  #fits(used: Usage, added: Usage, share: number): boolean {
    const { maxPeers, maxCatalogBytes } = this.#limits;
    // The number of peers may be above the share. That must not keep the entries of known peers outdated.
    return (
      (added.peers === 0 || used.peers + added.peers <= maxPeers * share) &&
      used.bytes + added.bytes <= maxCatalogBytes * share
    );
  }

  #count({ introducer, bytes }: Introduction, sign: 1 | -1): void {
    const used = this.#byIntroducer.get(introducer) ?? { peers: 0, bytes: 0 };
    for (const usage of [this.#total, used]) {
      usage.peers += sign;
      usage.bytes += sign * bytes;
    }
    if (used.peers > 0) this.#byIntroducer.set(introducer, used);
    else this.#byIntroducer.delete(introducer);
  }
}
