import {
  createLog,
  DecodeError,
  equalBytes,
  type Metrics,
  type NetworkId,
  type PeerId,
  type Runtime,
  TokenBuckets,
} from '@mosaik/primitives';
import type { Membership } from '@mosaik/transport';
import type { SignedEntry } from '../entry/peer-entry.ts';
import { readSignedEntry, type UnverifiedEntry, type Verify } from '../entry/signed-entry.ts';
import type { Settings } from '../options.ts';
import type { CatalogState } from './catalog-state.ts';
import { judge, type RefusalReason, type Validation } from './rules.ts';

const log = createLog('discovery:catalog');

/** Larger entries count several times against their neighbour's quota, because decoding them costs more. */
const BYTES_PER_TOKEN = 2_048;
/**
 * A neighbour can use its quota of this time at once. With the default options these are 10,000 entries, as many as one neighbour may introduce, because a node
 * that joins a large network receives all entries at once.
 */
const BURST_SECONDS = 50;

/** Result of processing an entry. `self` is an entry about this node that another process has signed. */
export type EntryOutcome = 'insert' | 'update' | 'depart' | 'self' | RefusalReason;

/** Whether an outcome means that the catalog has changed. */
export function isChange(outcome: EntryOutcome): boolean {
  return outcome === 'insert' || outcome === 'update' || outcome === 'depart';
}

/** Returns how many times an entry counts against the quota of the neighbour that sends it. */
export function verificationsOf({ length }: Pick<Uint8Array, 'length'>): number {
  return Math.ceil(length / BYTES_PER_TOKEN);
}

/** Creates a quota of verifications for each neighbour. */
export function quotaOf(runtime: Runtime, perSecond: number): TokenBuckets<PeerId> {
  return new TokenBuckets(runtime, { perSecond, burst: perSecond * BURST_SECONDS });
}

interface ValidationOptions {
  readonly state: CatalogState;
  readonly runtime: Runtime;
  readonly metrics: Metrics;
  readonly network: NetworkId;
  readonly self: PeerId;
  /** Identifies this process, as in its entry. */
  readonly process: number;
  readonly settings: Settings;
  readonly membership: Membership;
  readonly verify: Verify;
  /** Called with an entry that has passed all checks, to apply it to the catalog. */
  readonly onAccepted: (
    signed: SignedEntry,
    result: 'insert' | 'update' | 'depart',
    introducer: PeerId,
  ) => void;
  /** Called with a correctly signed entry about this node. */
  readonly onSelf: (signed: SignedEntry) => void;
}

/** The running check of one signature. */
interface Verification {
  readonly bytes: Uint8Array;
  readonly isRight: Promise<boolean>;
}

/** Validates entries, however they arrived: inexpensive checks first, then the signature, once per peer and version. */
export class EntryValidation {
  readonly #options: ValidationOptions;
  /** Limits the signature checks for each neighbour. */
  readonly #verifications: TokenBuckets<PeerId>;
  /** Running checks, by the peer that is stated as the signer. */
  readonly #verifying = new Map<PeerId, Verification[]>();
  #wasFull = false;

  constructor(options: ValidationOptions) {
    this.#options = options;
    this.#verifications = quotaOf(options.runtime, options.settings.verificationsPerSecond);
  }

  /** Validates an entry from a neighbour, or from this node's own user. The same limits apply to both. */
  async take(bytes: Uint8Array, introducer: PeerId): Promise<EntryOutcome> {
    const outcome = await this.#take(bytes, introducer);
    if (!isChange(outcome) && outcome !== 'self') {
      this.#options.metrics.counter('mosaik.discovery.refused').add(1, { reason: outcome });
    }
    if (outcome === 'full' && !this.#wasFull && this.#options.state.isFull(bytes.length)) {
      this.#wasFull = true;
      const { state, settings } = this.#options;
      log.alert(
        'the catalog is full with %d peers, and misses further peers. Remedy: raise discovery.maxPeers (%d) or discovery.maxCatalogBytes (%d)',
        state.size,
        settings.maxPeers,
        settings.maxCatalogBytes,
      );
    }
    return outcome;
  }

  async #take(bytes: Uint8Array, from: PeerId): Promise<EntryOutcome> {
    const tokens = verificationsOf(bytes);
    // Decoding a large entry takes longer than checking its signature.
    if (!this.#verifications.has(from, tokens)) return 'throttled';
    const read = this.#read(bytes);
    if (read === undefined) return 'malformed';
    const result = this.#judge(read);
    if (!isAcceptable(result)) return result;
    if (!this.#hasRoom(read, result, from)) return 'full';
    if (!this.#verifications.take(from, tokens)) return 'throttled';
    if (!(await this.#verify(read))) return 'forged';
    if (result === 'self' || result === 'depart') return this.#settle(read, from);
    if (!(await this.#isMember(read))) return 'notMember';
    return this.#settle(this.#certified(read), from);
  }

  async #isMember({ entry }: UnverifiedEntry): Promise<boolean> {
    return (await this.#options.membership.admit(entry.peer, entry.pass?.bytes)) === undefined;
  }

  /** Replaces the pass of an entry by the verified one. Without an authority in the network, a pass proves nothing and is removed. */
  #certified(read: UnverifiedEntry): UnverifiedEntry {
    const pass = this.#options.membership.passOf(read.entry.peer);
    return read.entry.pass === pass ? read : { ...read, entry: { ...read.entry, pass } };
  }

  /** Repeats the checks, because the catalog may have changed while the signature was verified. */
  #settle(read: UnverifiedEntry, from: PeerId): EntryOutcome {
    const result = this.#judge(read);
    if (!isAcceptable(result)) return result;
    if (!this.#hasRoom(read, result, from)) return 'full';
    if (result === 'self') this.#options.onSelf(read);
    else this.#options.onAccepted(read, result, from);
    return result;
  }

  #hasRoom(read: UnverifiedEntry, result: Validation, from: PeerId): boolean {
    return result === 'depart' || result === 'self' || this.#options.state.hasRoom(read, from);
  }

  #read(bytes: Uint8Array): UnverifiedEntry | undefined {
    try {
      // The bytes are a view of the received message. A copy lets the rest of a large message be freed.
      return readSignedEntry(new Uint8Array(bytes));
    } catch (error) {
      if (error instanceof DecodeError) return undefined;
      throw error;
    }
  }

  #judge({ entry }: UnverifiedEntry): Validation {
    const { state, network, self, process } = this.#options;
    // This process constantly receives its own entries from other nodes. They need no verification.
    if (entry.peer === self && entry.process === process) return 'equal';
    return judge(entry, {
      network,
      self,
      held: state.get(entry.peer)?.entry.version,
      departed: state.tombstone(entry.peer)?.version,
    });
  }

  /** Verifies a signature once for identical bytes that arrive at the same time. */
  #verify(read: UnverifiedEntry): Promise<boolean> {
    const { peer } = read.entry;
    const running = this.#verifying.get(peer) ?? [];
    const same = running.find(({ bytes }) => equalBytes(bytes, read.bytes));
    if (same !== undefined) return same.isRight;
    this.#options.metrics.counter('mosaik.discovery.verified').add(1);
    const verification: Verification = {
      bytes: read.bytes,
      isRight: read.verify(this.#options.verify).finally(() => this.#verified(peer, verification)),
    };
    this.#verifying.set(peer, [...running, verification]);
    return verification.isRight;
  }

  #verified(peer: PeerId, verification: Verification): void {
    const left = this.#verifying.get(peer)?.filter((other) => other !== verification) ?? [];
    if (left.length > 0) this.#verifying.set(peer, left);
    else this.#verifying.delete(peer);
  }
}

function isAcceptable(result: Validation): result is 'insert' | 'update' | 'depart' | 'self' {
  return isChange(result) || result === 'self';
}
