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
  readonly #members: ReadonlySet<ShareMember>;

  constructor(members: ReadonlySet<ShareMember>) {
    this.#members = members;
  }

  get first(): ShareEntry | undefined {
    return this.#entries[0];
  }

  get isFull(): boolean {
    const bytes = this.#entries.reduce((sum, { encoded }) => sum + encoded.length, 0);
    return this.#entries.length >= DATUMS_MAX || bytes >= BYTES_MAX;
  }

  add(entries: readonly ShareEntry[], by: ShareMember): void {
    const added = entries.map((entry) => ({
      ...entry,
      // A copy, because a view would keep its whole block in memory.
      encoded: new Uint8Array(entry.encoded),
      rejectedBy: [...(entry.rejectedBy ?? []).filter((member) => this.#members.has(member)), by],
    }));
    this.#entries = [...this.#entries, ...added].sort((a, b) => a.sequence - b.sequence);
    this.dropUnreadable();
  }

  /** Returns the data that a member has not rejected. */
  for(member: ShareMember): ShareEntry[] {
    return this.#entries.filter(({ rejectedBy }) => !rejectedBy?.includes(member));
  }

  remove(entries: readonly ShareEntry[]): void {
    this.#entries = this.#entries.filter((entry) => !entries.includes(entry));
  }

  /** Drops the data that all members have rejected. Each of them has reported a gap for it. */
  dropUnreadable(): void {
    if (this.#members.size === 0) return;
    const isWanted = ({ rejectedBy }: ShareEntry): boolean =>
      this.#members.values().some((member) => !rejectedBy?.includes(member));
    this.#entries = this.#entries.filter(isWanted);
  }
}
