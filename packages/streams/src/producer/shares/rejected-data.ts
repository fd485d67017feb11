import type { ShareEntry, ShareMember } from './share-member.ts';

/** Limits of the data that waits. The share receives no further data beyond them. */
const DATUMS_MAX = 1_024;
const BYTES_MAX = 1024 * 1024;

/**
 * Data of a share that members could not read. Other members may have a newer schema, so each of them gets it once. It waits apart from the other
 * data, which would otherwise wait for the slowest member.
 */
export class RejectedData {
  /** In ascending order. */
  #entries: readonly ShareEntry[] = [];
  /** Number of the entries that each member has rejected. */
  readonly #counts = new WeakMap<ShareMember, number>();
  #bytes = 0;

  get first(): ShareEntry | undefined {
    return this.#entries[0];
  }

  get isFull(): boolean {
    return this.#entries.length >= DATUMS_MAX || this.#bytes >= BYTES_MAX;
  }

  /** Adds the data that a member has rejected, unless all `members` have. */
  add(entries: readonly ShareEntry[], by: ShareMember, members: readonly ShareMember[]): void {
    const added = entries
      // A view would keep its whole block in memory.
      .map((entry) => (entry.rejectedBy ? entry : { ...entry, encoded: new Uint8Array(entry.encoded) }))
      .map((entry) => ({ ...entry, rejectedBy: (entry.rejectedBy ?? new Set()).add(by) }))
      .filter((entry) => isWanted(entry, members));
    for (const entry of added) this.#count(entry, 1);
    this.#entries = [...this.#entries, ...added].sort((a, b) => a.sequence - b.sequence);
  }

  /** Returns the data that a member has not rejected. */
  for(member: ShareMember): ShareEntry[] {
    if ((this.#counts.get(member) ?? 0) === this.#entries.length) return [];
    return this.#entries.filter(({ rejectedBy }) => !rejectedBy?.has(member));
  }

  remove(entries: readonly ShareEntry[]): void {
    const removed = new Set(entries);
    for (const entry of removed) this.#count(entry, -1);
    this.#entries = this.#entries.filter((entry) => !removed.has(entry));
  }

  /** Drops the data that all these members have rejected, and have reported as a gap. Returns whether there was any. */
  dropRejectedBy(members: readonly ShareMember[]): boolean {
    const dropped = this.#entries.filter((entry) => !isWanted(entry, members));
    this.remove(dropped);
    return dropped.length > 0;
  }

  #count({ encoded, rejectedBy }: ShareEntry, sign: 1 | -1): void {
    this.#bytes += sign * encoded.length;
    for (const member of rejectedBy ?? []) this.#counts.set(member, (this.#counts.get(member) ?? 0) + sign);
  }
}

/** Without any member, the data waits for the next one. */
function isWanted({ rejectedBy }: ShareEntry, members: readonly ShareMember[]): boolean {
  return members.length === 0 || members.some((member) => !rejectedBy?.has(member));
}
