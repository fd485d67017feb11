import { GAPS_PER_LOG_MAX, type Lack, type ViewGap } from '../wire/snapshots.ts';

/** Adds a gap after the previous ones. Adjacent gaps of one kind are merged, so nodes that lack the same data have equal lists. */
export function withGap({ missing = 0, invalid = 0, gaps = [] }: Lack, gap: ViewGap): Lack {
  const size = gap.to - gap.from;
  if (size === 0) return { missing, invalid, gaps };
  const last = gaps.at(-1);
  const isAdjacent = last?.to === gap.from && last.isInvalid === gap.isInvalid;
  const all = isAdjacent ? gaps.with(-1, { ...gap, from: last.from }) : [...gaps, gap];
  const counts = gap.isInvalid ? { missing, invalid: invalid + size } : { missing: missing + size, invalid };
  return { ...counts, gaps: all.slice(-GAPS_PER_LOG_MAX) };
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

/** Number of datums that were no longer retained, and whose gaps are too old to be listed. */
export function unlistedIn({ missing = 0, gaps = [] }: Lack): number {
  return missing - sizeOf(gaps.filter(({ isInvalid }) => !isInvalid));
}

export function hasSameLack(a: Lack, b: Lack): boolean {
  const hasSameCounts = a.missing === b.missing && a.invalid === b.invalid;
  return hasSameCounts && gapsExcept(a.gaps, b.gaps).length + gapsExcept(b.gaps, a.gaps).length === 0;
}
