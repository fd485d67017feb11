import type { MemberContext } from '../context.ts';
import { successors } from './handover.ts';

/** Number of periods after its last answer in which a successor still counts as catching up. It has to receive and restore the snapshot. */
const QUIET_PERIODS = 3;

interface Fetch {
  /** Number of answers that the successor had been sent at the end of the last period. */
  readonly answers: number;
  /** Number of periods in which that number has changed. */
  readonly periods: number;
  /** Number of periods since the last of them. */
  readonly quietPeriods: number;
}

/** Tracks in which periods of a leave the members that can take over have fetched from this one. Observers and former joiners do not count. */
export class SuccessorFetches {
  readonly #member: MemberContext;
  #fetches = new Map<string, Fetch>();

  constructor(member: MemberContext) {
    this.#member = member;
    this.endPeriod();
  }

  /** The largest number of periods in which one of the current successors has fetched. */
  get periods(): number {
    return Math.max(0, ...this.#fetches.values().map(({ periods }) => periods));
  }

  get isActive(): boolean {
    return this.#fetches
      .values()
      .some(({ periods, quietPeriods }) => periods > 0 && quietPeriods < QUIET_PERIODS);
  }

  endPeriod(): void {
    const fetchOf = (id: string): Fetch => {
      const answers = this.#member.works?.server.answersTo(id) ?? 0;
      const last = this.#fetches.get(id) ?? { answers: 0, periods: 0, quietPeriods: 0 };
      if (answers === last.answers) return { ...last, quietPeriods: last.quietPeriods + 1 };
      return { answers, periods: last.periods + 1, quietPeriods: 0 };
    };
    this.#fetches = new Map(successors(this.#member).map(({ member: id }) => [id, fetchOf(id)]));
  }
}
