import type { PeerId } from '@mosaik/primitives';
import type { Epoch, Sequence } from '@mosaik/streams';
import type { LogOffer } from '../wire/messages.ts';
import { bytesOf } from './offsets.ts';
import type { ProducerState } from './replicas.ts';

/** A replica of the log, as input for the decision. */
export interface SourceCandidate {
  readonly peer: PeerId;
  readonly offer: LogOffer;
  /** Measured round trip. Undefined before the first measurement. */
  readonly rttMs: number | undefined;
  /** Whether it is in backoff after a failure. */
  readonly isResting: boolean;
  /** Whether it was too slow to keep ahead of the log's growth. */
  readonly isSlow: boolean;
  /** The first offset at or after the position that it has, as far as is known. */
  readonly begins: Sequence;
}

/** The input for {@link planNext}. */
export interface Situation {
  readonly position: Sequence;
  readonly candidates: readonly SourceCandidate[];
  readonly producer: ProducerState;
  /** Whether everything that was retained at the start has been read. */
  readonly isCaughtUp: boolean;
  /** Whether a mirror has just sent all its data. Default false. */
  readonly isAtEndOfMirror?: boolean;
  /** Whether the link to the producer is too slow for live data. Default false. */
  readonly prefersMirrors?: boolean;
}

/** How to fetch the next data. */
export type Plan =
  /** Read from one replica and continue live. With `untilEnd`, only read what the replica has. With `isLast`, its end is the end of the log. */
  | { readonly kind: 'follow'; readonly peer: PeerId; readonly untilEnd: boolean; readonly isLast: boolean }
  /** No replica has the data before `to`. Like `over`, this must be confirmed by new answers before it is reported. */
  | { readonly kind: 'gap'; readonly to: Sequence }
  /** The log has ended. */
  | { readonly kind: 'over'; readonly present: Epoch }
  | { readonly kind: 'wait'; readonly why: string };

export type FollowPlan = Plan & { readonly kind: 'follow' };

/** Reason for a wait in which only mirrors offer the log. */
export const NO_FURTHER_DATA =
  'the producer is offline, and the mirrors that answer do not have this data yet';
/** Reason for a wait in which no replica offers the log. */
export const NO_REPLICA = 'no peer with the log answers';

/** Minimum amount of data for reading from a mirror. Below it the producer is faster, as it has recent data in memory. */
const MIRROR_BYTES_MIN = 1024 * 1024;
/** Round trip of a replica that was never measured. */
const UNMEASURED_MS = 1_000;

/**
 * Decides how to fetch the next data. Much old data comes from the nearest mirror that is not slow, to relieve the producer. Live
 * data comes from the producer or, if it is unreachable, from the mirror that has most. Only the producer knows where its log ends.
 */
export function planNext(situation: Situation): Plan {
  const { position, candidates, producer } = situation;
  const usable = candidates.filter(({ isResting }) => !isResting);
  const has = ({ offer, begins }: SourceCandidate): boolean => begins === position && position < offer.next;
  const holding = usable.filter((candidate) => !candidate.offer.isOwn && has(candidate)).sort(byReach);
  const fast = holding.filter(({ isSlow }) => !isSlow);
  const owner = usable.find(({ offer }) => offer.isOwn);
  const isOwnerClose = owner !== undefined && owner.begins === position;
  // With a short retention, the producer has always removed the data at the end of a mirror, and the reader would return to the mirror for ever.
  if (owner !== undefined && !isOwnerClose && situation.isAtEndOfMirror === true)
    return { kind: 'follow', peer: owner.peer, untilEnd: false, isLast: true };
  const mirrors = isOwnerClose || (owner !== undefined && fast.length > 0) ? fast : holding;
  if (mirrors.some((mirror) => !isOwnerClose || isUseful(mirror, situation)))
    return fromMirrors(mirrors, situation);
  if (owner !== undefined && isOwnerClose)
    return { kind: 'follow', peer: owner.peer, untilEnd: false, isLast: true };
  if (producer.kind === 'unanswered' || (producer.kind === 'writes' && owner === undefined))
    return { kind: 'wait', why: 'the producer does not answer' };
  return withoutData(situation, usable);
}

/** Decides if no available replica has the data at the position. */
function withoutData(situation: Situation, usable: readonly SourceCandidate[]): Plan {
  const { position, candidates, producer, isCaughtUp } = situation;
  // A replica in backoff may have it.
  if (candidates.some(({ isResting, offer }) => isResting && offer.next > position))
    return { kind: 'wait', why: 'a peer has failed and will be tried again' };
  const later = usable.map(({ begins }) => begins).filter((begins) => begins > position);
  if (later.length > 0) return { kind: 'gap', to: Math.min(...later) };
  if (producer.kind === 'writesAnother') return { kind: 'over', present: producer.present };
  const atEnd = usable.find(({ offer }) => offer.next === position);
  if (atEnd !== undefined && producer.kind !== 'gone')
    return { kind: 'follow', peer: atEnd.peer, untilEnd: false, isLast: true };
  // No new data is expected. A link for each log of such producers would exceed the limit of the replica.
  if (atEnd !== undefined && !isCaughtUp)
    return { kind: 'follow', peer: atEnd.peer, untilEnd: true, isLast: true };
  return { kind: 'wait', why: usable.length > 0 ? NO_FURTHER_DATA : NO_REPLICA };
}

/** Whether a reader should leave its replica for a new plan: the producer may be back or too slow, or another mirror may have more. */
export function shouldLeave(present: FollowPlan, situation: Situation, minLead: number): boolean {
  const { position, candidates, prefersMirrors } = situation;
  const now = planNext(situation);
  const { isOwn = false, next = 0 } = candidates.find(({ peer }) => peer === present.peer)?.offer ?? {};
  // The mirror may have reached its end. What follows there is lost, or only the producer has it.
  if (now.kind === 'gap') return !isOwn && next <= position;
  if (now.kind === 'over') return true;
  if (now.kind !== 'follow' || now.peer === present.peer) return false;
  if (now.isLast || !present.isLast || prefersMirrors !== true) return now.isLast;
  // The offer is a few seconds old. A mirror with a short retention may have removed what the present link is about to deliver.
  const { first = 0, next: end = 0 } = candidates.find(({ peer }) => peer === now.peer)?.offer ?? {};
  return end - position >= minLead && (first === 0 || position - first >= end - position);
}

function fromMirrors(mirrors: readonly SourceCandidate[], situation: Situation): Plan {
  const { producer } = situation;
  const best = mirrors[0] as SourceCandidate;
  const isOwnerExpected = producer.kind === 'writes' || producer.kind === 'unanswered';
  if (!isOwnerExpected)
    return { kind: 'follow', peer: best.peer, untilEnd: producer.kind !== 'absent', isLast: true };
  const useful = mirrors.filter((mirror) => isUseful(mirror, situation));
  const { peer } = useful.sort(byRoundTrip)[0] ?? best;
  return { kind: 'follow', peer, untilEnd: true, isLast: false };
}

function byRoundTrip(a: SourceCandidate, b: SourceCandidate): number {
  return (a.rttMs ?? UNMEASURED_MS) - (b.rttMs ?? UNMEASURED_MS);
}

/** Sorts the replicas that have most of the log first. */
function byReach(a: SourceCandidate, b: SourceCandidate): number {
  return b.offer.next - a.offer.next || (a.peer < b.peer ? -1 : 1);
}

/** Whether a mirror that has the next data is a better source than the producer. */
function isUseful({ offer }: SourceCandidate, { position, prefersMirrors }: Situation): boolean {
  return prefersMirrors === true || bytesOf(offer, offer.next - position) >= MIRROR_BYTES_MIN;
}
