import { type PeerId, uniqueId } from '@mosaik/primitives';
import type { Epoch } from '@mosaik/streams';
import { describe, expect, it } from 'vitest';
import type { ProducerState } from '../../src/fetch/replicas.ts';
import { planNext, type SourceCandidate } from '../../src/fetch/source-selection.ts';

const producer = uniqueId<PeerId>('producer');
const mirror = (name: string): PeerId => uniqueId<PeerId>(`mirror ${name}`);
const writes: ProducerState = { kind: 'writes' };
const absent: ProducerState = { kind: 'absent' };
const gone: ProducerState = { kind: 'gone' };
const unanswered: ProducerState = { kind: 'unanswered' };
const another: ProducerState = { kind: 'writesAnother', present: '00000000000000bb' as Epoch };

interface Held {
  readonly peer: PeerId;
  readonly first?: number;
  readonly next: number;
  /** On average. */
  readonly datumBytes?: number;
  readonly rttMs?: number;
  readonly isResting?: boolean;
  readonly isSlow?: boolean;
  readonly begins?: number;
}

/** The data of a source from the view of a plan for `position`. */
function held(position: number, { peer, first = 0, next, datumBytes = 10, ...rest }: Held): SourceCandidate {
  const bytes = (next - first) * datumBytes;
  const isOwn = peer === producer;
  const log = '00000000000000aa' as Epoch;
  const offer = { producer, log, first, next, bytes, newestMs: 1, isOwn, since: undefined };
  return {
    peer,
    offer,
    rttMs: rest.rttMs,
    isResting: rest.isResting ?? false,
    isSlow: rest.isSlow ?? false,
    begins: rest.begins ?? Math.max(position, first),
  };
}

function plan(position: number, standing: ProducerState, ...holders: readonly Held[]) {
  return planNext({
    isCaughtUp: false,
    position,
    producer: standing,
    candidates: holders.map((holder) => held(position, holder)),
  });
}

const [one, two] = [mirror('one'), mirror('two')];
const follow = (peer: PeerId, untilEnd: boolean) => ({ kind: 'follow', peer, untilEnd, isLast: !untilEnd });

describe('a plan', () => {
  it('follows the producer if that has the next data', () => {
    expect(plan(5, writes, { peer: producer, next: 9 })).toEqual(follow(producer, false));
    expect(plan(9, writes, { peer: producer, next: 9 })).toEqual(follow(producer, false));
    // It may have grown since its last report, and reports it if it has not.
    expect(plan(20, writes, { peer: producer, next: 9 })).toEqual(follow(producer, false));
    expect(plan(5, writes, { peer: producer, next: 99 }, { peer: one, next: 99 })).toEqual(
      follow(producer, false),
    );
  });

  it('uses a slow mirror only if no other replica has the data', () => {
    const much = { next: 1_000, datumBytes: 3_000 };
    const slow = { peer: one, ...much, rttMs: 1, isSlow: true };
    const own = { peer: producer, ...much };
    expect(plan(0, writes, own, slow, { peer: two, ...much, rttMs: 90 })).toEqual(follow(two, true));
    expect(plan(0, writes, own, slow)).toEqual(follow(producer, false));
    expect(plan(0, writes, { ...own, first: 500 }, slow)).toEqual(follow(one, true));
  });

  it('fetches much history from the nearest mirror that has enough of it', () => {
    const small = { next: 1_000, datumBytes: 3_000 };
    const near = { peer: two, next: 900, datumBytes: 3_000, rttMs: 5 };
    const far = { peer: one, ...small, rttMs: 90 };
    expect(plan(0, writes, { peer: producer, ...small }, far, near)).toEqual(follow(two, true));
    expect(plan(800, writes, { peer: producer, first: 900, next: 1_200 }, far, near)).toEqual(
      follow(one, true),
    );
    // The mirror with most data is the best substitute for the producer.
    expect(plan(0, absent, far, near)).toEqual(follow(one, false));
  });

  it('fetches removed data from a mirror', () => {
    const trimmed = { peer: producer, first: 50, next: 99 };
    expect(plan(5, writes, trimmed, { peer: one, next: 60 })).toEqual(follow(one, true));
    expect(plan(5, writes, trimmed)).toEqual({ kind: 'gap', to: 50 });
    expect(plan(5, writes, trimmed, { peer: one, first: 20, next: 60 })).toEqual({ kind: 'gap', to: 20 });
  });

  it('waits, rather than reporting a gap, while the producer is silent', () => {
    const later = { peer: one, first: 50, next: 99 };
    expect(plan(5, unanswered, later).kind).toBe('wait');
    expect(plan(5, writes, later).kind).toBe('wait');
    expect(plan(5, absent, later)).toEqual({ kind: 'gap', to: 50 });
    expect(plan(5, absent, later, { peer: two, next: 10, isResting: true }).kind).toBe('wait');
  });

  it('follows the most advanced mirror while the producer is away', () => {
    expect(plan(5, absent, { peer: one, next: 10 }, { peer: two, next: 20 })).toEqual(follow(two, false));
    expect(plan(20, absent, { peer: one, next: 10 }, { peer: two, next: 20 })).toEqual(follow(two, false));
    expect(plan(20, absent, { peer: one, next: 10 })).toMatchObject({ kind: 'wait' });
    expect(plan(5, unanswered, { peer: one, next: 10 })).toEqual(follow(one, true));
    expect(plan(5, absent).kind).toBe('wait');
  });

  it('reads what mirrors have of a producer that has left, and needs no link to them afterwards', () => {
    const toEnd = { ...follow(two, true), isLast: true };
    expect(plan(5, gone, { peer: one, next: 10 }, { peer: two, next: 20 })).toEqual(toEnd);
    expect(plan(20, gone, { peer: two, next: 20 })).toEqual(toEnd);
    const candidates = [held(20, { peer: two, next: 20 })];
    expect(planNext({ position: 20, producer: gone, candidates, isCaughtUp: true }).kind).toBe('wait');
  });

  it('ends when the producer writes another log, and no node has more of this one', () => {
    expect(plan(5, another)).toMatchObject({ kind: 'over', present: '00000000000000bb' });
    expect(plan(5, another, { peer: one, next: 5 })).toMatchObject({ kind: 'over' });
    expect(plan(5, another, { peer: one, next: 6 })).toEqual({
      kind: 'follow',
      peer: one,
      untilEnd: true,
      isLast: true,
    });
    expect(plan(5, another, { peer: one, next: 6, isResting: true }).kind).toBe('wait');
  });

  it('uses other sources for data that a mirror has missed', () => {
    const holed = { peer: one, next: 99, begins: 40 };
    expect(plan(5, absent, holed)).toEqual({ kind: 'gap', to: 40 });
    expect(plan(5, absent, holed, { peer: two, next: 30 })).toEqual(follow(two, false));
  });
});
