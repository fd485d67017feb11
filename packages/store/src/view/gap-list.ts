// A position lists the newest gaps of each kind, and only counts older ones. Frequent invalid datums therefore displace no gap of the retention.

import {
  GAPS_MAX,
  GAPS_PER_LOG_MAX,
  type Lack,
  type ViewGap,
  type ViewPosition,
  withLack,
} from '../wire/snapshots.ts';

/** Adds a gap after the previous ones. Adjacent gaps of one kind are merged, so nodes that lack the same data have equal lists. */
export function withGap({ missing = 0, invalid = 0, gaps = [] }: Lack, gap: ViewGap): Lack {
  const size = gap.to - gap.from;
  if (size === 0) return { missing, invalid, gaps };
  const last = gaps.at(-1);
  const isAdjacent = last?.to === gap.from && last.isInvalid === gap.isInvalid;
  const all = isAdjacent ? gaps.with(-1, { ...gap, from: last.from }) : [...gaps, gap];
  const counts = gap.isInvalid ? { missing, invalid: invalid + size } : { missing: missing + size, invalid };
  return { ...counts, gaps: newestOf(all, GAPS_PER_LOG_MAX / 2) };
}

/** Shortens the lists of all logs equally, so that they fit into a snapshot. */
export function trimGapLists(positions: readonly ViewPosition[]): readonly ViewPosition[] {
  const lengths = positions.flatMap(({ gaps }) => gaps?.length ?? []);
  if (lengths.reduce((sum, length) => sum + length, 0) <= GAPS_MAX) return positions;
  const limit = Math.floor(GAPS_MAX / 2 / lengths.length);
  return positions.map(({ gaps = [], ...position }) =>
    withLack(position, { ...position, gaps: newestOf(gaps, limit) }),
  );
}

/** Keeps up to `limit` gaps of each kind. */
function newestOf(gaps: readonly ViewGap[], limit: number): readonly ViewGap[] {
  if (gaps.length <= limit) return gaps;
  let [missing, invalid] = [0, 0];
  return gaps
    .toReversed()
    .filter(({ isInvalid }) => (isInvalid ? ++invalid : ++missing) <= limit)
    .reverse();
}

/** Returns the parts of gaps that no known gap contains. Both lists are ascending. */
export function gapsExcept(gaps: readonly ViewGap[] = [], known: readonly ViewGap[] = []): ViewGap[] {
  return gaps.flatMap((gap) => {
    const parts: ViewGap[] = [];
    let { from } = gap;
    for (const other of known) {
      if (other.to <= from || other.from >= gap.to) continue;
      if (other.from > from) parts.push({ ...gap, from, to: other.from });
      from = other.to;
    }
    return from < gap.to ? [...parts, { ...gap, from }] : parts;
  });
}

/** Number of datums in gaps. */
export function sizeOf(gaps: readonly Pick<ViewGap, 'from' | 'to'>[]): number {
  return gaps.reduce((sum, { from, to }) => sum + to - from, 0);
}

/** The gaps of one kind in a log. */
class GapsOfKind {
  readonly #listed: readonly ViewGap[];
  readonly #unlisted: number;
  /** Offset from which all gaps are listed. */
  readonly listedFrom: number;

  constructor(position: ViewPosition | undefined, isInvalid: boolean) {
    const { next = 0, missing = 0, invalid = 0, gaps = [] } = position ?? {};
    this.#listed = gaps.filter((gap) => gap.isInvalid === isInvalid);
    this.#unlisted = (isInvalid ? invalid : missing) - sizeOf(this.#listed);
    this.listedFrom = this.#unlisted === 0 ? 0 : (this.#listed[0]?.from ?? next);
  }

  /** Number of datums that the state lacks before an offset, which must not be below `listedFrom`. */
  countBefore(offset: number): number {
    const before = this.#listed.filter(({ from }) => from < offset);
    return this.#unlisted + sizeOf(before.map(({ from, to }) => ({ from, to: Math.min(to, offset) })));
  }
}

/** Whether the unlisted gaps of one kind in a snapshot are known to differ from those of a state. Only their sizes can be compared. */
export function hasOtherUnlisted(
  snapshot: ViewPosition,
  own: ViewPosition | undefined,
  isInvalid: boolean,
): boolean {
  const [theirs, ours] = [new GapsOfKind(snapshot, isInvalid), new GapsOfKind(own, isInvalid)];
  const offset = Math.max(theirs.listedFrom, ours.listedFrom);
  return theirs.listedFrom > 0 && theirs.countBefore(offset) !== ours.countBefore(offset);
}

/** Whether a state is known to have data that was invalid for the node of a snapshot. That node then has another schema. */
export function hasDataInvalidIn(snapshot: ViewPosition, own: ViewPosition): boolean {
  const knownFrom = Math.max(new GapsOfKind(own, false).listedFrom, new GapsOfKind(own, true).listedFrom);
  return gapsExcept(snapshot.gaps, own.gaps).some(
    ({ from, to, isInvalid }) => isInvalid && Math.max(from, knownFrom) < Math.min(to, own.next),
  );
}

/** Whether a state may have data that a snapshot lacks. */
export function mayHaveDataLackedIn(snapshot: ViewPosition, own: ViewPosition): boolean {
  const lacksApplied = gapsExcept(snapshot.gaps, own.gaps).some(({ from }) => from < own.next);
  return lacksApplied || hasOtherUnlisted(snapshot, own, false);
}

/** Whether two positions describe what they lack with the same bytes. */
export function hasSameLack(a: Lack, b: Lack): boolean {
  const [first, second] = [a.gaps ?? [], b.gaps ?? []];
  const isSame = ({ from, to, isInvalid }: ViewGap, index: number): boolean =>
    from === second[index]?.from && to === second[index].to && isInvalid === second[index].isInvalid;
  return (
    a.missing === b.missing &&
    a.invalid === b.invalid &&
    first.length === second.length &&
    first.every(isSame)
  );
}
