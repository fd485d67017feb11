import type { PeerId } from '@mosaik/primitives';
import type { Epoch, Sequence } from '@mosaik/streams';
import { keyOf } from '../log/log-key.ts';
import type { CursorPosition } from '../replay/cursor.ts';
import { ENDED_LOGS_KEPT } from '../replay/ended-logs.ts';
import type { ReplayGap, ReplayRecord } from '../replay/replay.ts';
import { type Lack, type ViewPosition, withLack } from '../wire/snapshots.ts';
import {
  gapsExcept,
  hasDataInvalidIn,
  hasOtherUnlisted,
  mayHaveDataLackedIn,
  sizeOf,
  trimGapLists,
  withGap,
} from './gap-list.ts';
import { coveredBy, invalidIn, missingIn, sortPositions } from './snapshot.ts';

/** Names the position of a snapshot that has the sum of the offsets of all dropped logs. No node has this id. */
const DROPPED = { producer: '00'.repeat(32) as PeerId, log: '00'.repeat(8) as Epoch, isOver: true };
/** Number of ended logs that are far from being dropped, because at least as many further ones have to end first. */
const RECENT_LOGS = ENDED_LOGS_KEPT / 2;

/** Whether a record is the end of a log or of the retained data. */
export function isEnd(record: ReplayRecord<unknown>): boolean {
  return record.type === 'caughtUp' || (record.type === 'gap' && record.to === undefined);
}

/** The positions that the state of a view covers. */
export class ViewPositions {
  /** By the key of the log. Ended logs are in the order in which they ended. */
  readonly #positions: Map<string, ViewPosition>;
  /** Sum of the next offsets of the dropped logs. */
  #dropped: number;
  #offset: number;
  #missing: number;
  #invalid: number;
  /** The log that was set last. Building and hashing its key would take a fifth of the time of a datum. */
  #last: (Pick<ViewPosition, 'producer' | 'log'> & { readonly key: string }) | undefined;

  /** @param saved the result of {@link ViewPositions.forSnapshot}. */
  constructor(saved: readonly ViewPosition[] = []) {
    this.#positions = new Map(saved.map((position) => [keyOf(position), position]));
    this.#dropped = this.#positions.get(keyOf(DROPPED))?.next ?? 0;
    this.#positions.delete(keyOf(DROPPED));
    this.#offset = coveredBy(saved);
    this.#missing = missingIn(saved);
    this.#invalid = invalidIn(saved);
  }

  /** Sum of the next offsets of all logs, including dropped ones. */
  get offset(): number {
    return this.#offset;
  }

  /** Number of datums before the positions that were no longer retained. */
  get missing(): number {
    return this.#missing;
  }

  /** Number of datums before the positions that the state lacks, including invalid ones. */
  get lacked(): number {
    return this.#missing + this.#invalid;
  }

  forCursor(): CursorPosition[] {
    return Array.from(this.#positions.values(), ({ producer, log, next, isOver }) =>
      isOver ? { producer, log, next, isOver } : { producer, log, next },
    );
  }

  /** Sorts the positions, so that nodes can compare their snapshots. Many ended logs keep their order, so that the oldest are dropped. */
  forSnapshot(): ViewPosition[] {
    const all = trimGapLists([...this.#positions.values()]);
    const ended = all.filter(({ isOver }) => isOver);
    const missing = this.#missing - missingIn(all);
    const invalid = this.#invalid - invalidIn(all);
    const dropped =
      this.#dropped > 0 ? [withLack({ ...DROPPED, next: this.#dropped }, { missing, invalid })] : [];
    if (ended.length <= RECENT_LOGS) return [...dropped, ...sortPositions(all)];
    return [...dropped, ...ended, ...sortPositions(all.filter(({ isOver }) => !isOver))];
  }

  /** Moves to a position. Without `lack`, the state lacks the same data of this log as before. */
  set(position: ViewPosition, lack?: Lack): void {
    const { producer, log } = position;
    if (this.#last?.log !== log || this.#last.producer !== producer)
      this.#last = { producer, log, key: keyOf(position) };
    const { key } = this.#last;
    const before = this.#positions.get(key);
    this.#offset += position.next - (before?.next ?? 0);
    if (position.isOver) this.#positions.delete(key);
    this.#positions.set(key, withLack(position, lack ?? before ?? position));
  }

  /** Drops the ended logs that the replay of the view has dropped. Returns whether there were any. */
  dropEnded(replay: { readonly cursor: { readonly positions: readonly CursorPosition[] } }): boolean {
    const { size } = this.#positions;
    if (size <= ENDED_LOGS_KEPT) return false;
    const kept = new Set(replay.cursor.positions.map(keyOf));
    for (const [key, { next, isOver }] of this.#positions) {
      if (!isOver || kept.has(key)) continue;
      this.#positions.delete(key);
      this.#dropped += next;
    }
    return this.#positions.size < size;
  }

  /** Whether the state of a snapshot has more data than this one, and does not lack more up to these positions. */
  isBehind(snapshot: readonly ViewPosition[]): boolean {
    const other = new ViewPositions(snapshot);
    if (this.offset === 0) return other.offset > 0;
    const own = this.forCursor();
    const uncoveredOf = (position: CursorPosition): number =>
      Math.max(0, position.next - (other.#positions.get(keyOf(position))?.next ?? 0));
    const uncovered = other.covers(own) ? 0 : own.reduce((sum, position) => sum + uncoveredOf(position), 0);
    const hasMore = other.offset - other.lacked > this.offset - this.lacked;
    const lacksLess = other.missing + uncovered < this.missing;
    // If the other node could not read data that this one has applied, it has another schema. Otherwise this view would probably skip the
    // same invalid data, which must not prevent the repair of a gap.
    const isAsValid = this.#someOf(snapshot, hasDataInvalidIn)
      ? other.lacked + uncovered < this.lacked
      : other.#invalid <= this.#invalid || lacksLess;
    return hasMore && isAsValid && other.missing + uncovered <= this.missing;
  }

  /** Whether a snapshot lacks more datums than this state does, in at least one log. */
  hasLogWithMoreMissingIn(snapshot: readonly ViewPosition[]): boolean {
    return this.#someOf(snapshot, (other, own) => (other.missing ?? 0) > (own.missing ?? 0));
  }

  /** Whether a snapshot may lack data that this state has. */
  hasDataMissingIn(snapshot: readonly ViewPosition[]): boolean {
    return this.#someOf(snapshot, mayHaveDataLackedIn);
  }

  /** Whether another state lacks data that this one does not, and that {@link ViewPositions.furtherGapsOf} does not return. */
  hasUnlistedGapsIn(other: ViewPositions): boolean {
    const differs = ([key, position]: [string, ViewPosition]): boolean =>
      [false, true].some((isInvalid) => hasOtherUnlisted(position, this.#positions.get(key), isInvalid));
    // The gaps of dropped logs are only part of the totals.
    return (
      other.#positions.entries().some(differs) ||
      other.lacked > this.lacked + sizeOf(this.furtherGapsOf(other))
    );
  }

  /** Returns the gaps that another state lists and this one does not. */
  furtherGapsOf(other: ViewPositions): (ReplayGap & { readonly to: Sequence })[] {
    return [...other.#positions].flatMap(([key, { producer, log, gaps }]) =>
      gapsExcept(gaps, this.#positions.get(key)?.gaps).map(({ from, to, isInvalid }) => ({
        type: 'gap' as const,
        producer,
        log,
        from,
        to,
        ...(isInvalid && { isInvalid }),
      })),
    );
  }

  #someOf(
    snapshot: readonly ViewPosition[],
    holds: (other: ViewPosition, own: ViewPosition) => boolean,
  ): boolean {
    return snapshot.some((other) => {
      const own = this.#positions.get(keyOf(other));
      return own !== undefined && holds(other, own);
    });
  }

  /**
   * Opens the logs of which an earlier state had further data, so that a replay reads it again or reports a gap. Returns whether there were any.
   * After logs were dropped, an unknown log may be one of them.
   */
  addLogsOf(earlier: ViewPositions): boolean {
    const lacking = [...earlier.#positions].filter(([key, { next }]) => {
      const own = this.#positions.get(key);
      // The node that made this state may have given up the log.
      return own === undefined ? this.#dropped === 0 : own.next < next && (own.isOver || own.next === 0);
    });
    for (const [key, { producer, log, next, isOver }] of lacking)
      this.set({ producer, log, next: this.#positions.get(key)?.next ?? 0, isOver: isOver && next === 0 });
    return lacking.length > 0;
  }

  /** Returns gaps for the logs of an earlier state that no replay has read again. */
  unreadGaps(): ReplayGap[] {
    const unread = [...this.#positions.values()].filter(({ next, isOver }) => next === 0 && !isOver);
    return unread.map(({ producer, log }) => ({ type: 'gap', producer, log, from: 0, to: undefined }));
  }

  /** Continues after a gap. */
  skip({ producer, log, from, to, isInvalid }: ReplayGap): this {
    const next = to ?? from;
    if (isInvalid) this.#invalid += next - from;
    else this.#missing += next - from;
    const before = this.#positions.get(keyOf({ producer, log })) ?? {};
    const lack = withGap(before, { from, to: next, isInvalid: isInvalid === true });
    this.set({ producer, log, next, isOver: to === undefined }, lack);
    return this;
  }

  /** Whether all positions of a cursor are covered. Its oldest ended logs count as covered if they may have been dropped here. */
  covers(wanted: readonly CursorPosition[]): boolean {
    return this.#firstUncovered(wanted) === undefined;
  }

  /**
   * Returns a function with the result of {@link ViewPositions.covers}, for a wait that calls it after each datum. It reads all logs again only
   * when the one that lagged has advanced far enough.
   */
  static checkOf(wanted: readonly CursorPosition[]): (positions: ViewPositions) => boolean {
    let lagging: { readonly key: string; readonly next: Sequence } | undefined;
    return (positions) => {
      if (lagging !== undefined) {
        // A log that is unknown to a state with dropped logs may count as covered.
        const unknown = positions.#dropped === 0 ? 0 : lagging.next;
        if ((positions.#positions.get(lagging.key)?.next ?? unknown) < lagging.next) return false;
      }
      const found = positions.#firstUncovered(wanted);
      lagging = found && { key: keyOf(found), next: found.next };
      return found === undefined;
    };
  }

  #firstUncovered(wanted: readonly CursorPosition[]): CursorPosition | undefined {
    let old = this.#dropped === 0 ? 0 : wanted.filter(({ isOver }) => isOver).length - RECENT_LOGS;
    return wanted.find((position) => {
      const isOld = position.isOver === true && old-- > 0;
      const next = this.#positions.get(keyOf(position))?.next;
      return !(next === undefined && isOld) && (next ?? 0) < position.next;
    });
  }
}
