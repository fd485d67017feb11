import type { Sequence } from '@mosaik/streams';
import type { LogOffer } from '../wire/messages.ts';

/** The first offset that any replica has. */
export function firstOf(offers: readonly LogOffer[]): Sequence {
  return Math.min(...offers.map(({ first }) => first));
}

/** The end of the log as reported by its producer, or otherwise by the replica that has most of it. */
export function endOf(offers: readonly LogOffer[]): Sequence {
  return offers.find(({ isOwn }) => isOwn)?.next ?? Math.max(...offers.map(({ next }) => next));
}

/** The first offset that was retained at the requested time or later, or the end of the log if there is none. */
export function sinceOf(offers: readonly LogOffer[]): Sequence {
  // A replica without data of that time reports its own end, which may be far before the end of the log.
  const found = offers.flatMap(({ since, next }) => (since !== undefined && since < next ? [since] : []));
  return Math.min(endOf(offers), ...found);
}

/** The offset from which all data is known to be newer than the reader, even if it was removed. Infinite if there is none. */
export function newFromOf(offers: readonly LogOffer[]): Sequence {
  return offers.find(({ isOwn }) => isOwn)?.newFrom ?? Number.POSITIVE_INFINITY;
}

/** Estimates the size of a number of datums in a log. */
export function bytesOf({ first, next, bytes }: LogOffer, count: number): number {
  return (count * bytes) / Math.max(1, next - first);
}
