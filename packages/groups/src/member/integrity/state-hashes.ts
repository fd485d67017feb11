import { equalBytes, setNewest } from '@mosaik/primitives';
import type { LogIndex, MemberId } from '@mosaik/raft';

/** Maximum number of hashes that are kept until the hashes of other members arrive. */
const KEPT = 16;

interface StateHashesOptions {
  /** Interval of the log indices at which states are hashed. 0 disables hashing. */
  readonly every: number;
  /** Sends this member's hash at an index to the other members. */
  readonly report: (index: LogIndex, hash: Uint8Array) => void;
  readonly diverged: (index: LogIndex, member: MemberId) => void;
}

/**
 * Compares the state of this member with the states of others, at log indices that both hash. Members with different intervals compare at
 * common multiples.
 */
export class StateHashes {
  readonly #options: StateHashesOptions;
  readonly #own = new Map<LogIndex, Uint8Array>();
  /** Hashes from members that have applied an index before this one. */
  readonly #early = new Map<LogIndex, Map<MemberId, Uint8Array>>();

  constructor(options: StateHashesOptions) {
    this.#options = options;
  }

  own(index: LogIndex, hash: Uint8Array): void {
    setNewest(this.#own, index, hash, KEPT);
    this.#options.report(index, hash);
    const early = this.#early.get(index);
    this.#early.delete(index);
    for (const [member, theirs] of early ?? []) this.#compare(index, member, theirs);
  }

  others(member: MemberId, index: LogIndex, hash: Uint8Array): void {
    const { every } = this.#options;
    // This member never computes a hash at this index, and storing it would evict a useful one.
    if (every === 0 || index % every !== 0) return;
    if (this.#own.has(index)) {
      this.#compare(index, member, hash);
      return;
    }
    const early = this.#early.get(index) ?? new Map<MemberId, Uint8Array>();
    setNewest(this.#early, index, early.set(member, hash.slice()), KEPT);
  }

  /** Called when the member joins another log lineage. */
  clear(): void {
    this.#own.clear();
    this.#early.clear();
  }

  #compare(index: LogIndex, member: MemberId, theirs: Uint8Array): void {
    const own = this.#own.get(index);
    if (own !== undefined && !equalBytes(own, theirs)) this.#options.diverged(index, member);
  }
}
