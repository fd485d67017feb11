import type { ConfirmedRead, LogIndex } from '@mosaik/raft';

/** Maximum number of reads that wait. More arrive only while the member cannot apply entries, such as on a stalled disk. */
const READS_MAX = 1_024;

/** The reads that a leader has confirmed, until this member has applied their entries. */
export class ConfirmedReads {
  #waiting: ConfirmedRead[] = [];
  hasReceivedAny = false;

  /** At the limit, a read replaces the previous one, because its confirmation also answers all earlier requests. */
  add(read: ConfirmedRead): void {
    this.hasReceivedAny = true;
    this.#waiting[Math.min(this.#waiting.length, READS_MAX - 1)] = read;
  }

  /** Removes the reads that can be answered, and returns their contexts. Undefined if there are none. */
  takeUpTo(applied: LogIndex): number[] | undefined {
    if (this.#waiting.length === 0) return undefined;
    const ready = this.#waiting.filter(({ index }) => index <= applied);
    if (ready.length === 0) return undefined;
    this.#waiting = this.#waiting.filter(({ index }) => index > applied);
    return ready.map(({ context }) => context);
  }
}
