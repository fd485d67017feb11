import type { MemberId } from '@mosaik/raft';
import { describe, expect, it } from 'vitest';
import { decideFounding, type FoundingView, isNewGroup } from '../../src/founding/bootstrap.ts';
import { compareLineages, type Lineage } from '../../src/wire/lineage.ts';
import type { MemberStatus } from '../../src/wire/status.ts';

const id = (text: string): MemberId => text as MemberId;
const history = (text: string, foundedAtMs: number): Lineage => ({ id: text, foundedAtMs });

function peer(text: string, changes: Partial<MemberStatus> = {}): MemberStatus {
  return {
    member: id(text),
    lineage: undefined,
    isEstablished: false,
    knowsVoters: false,
    version: 1,
    activeVersion: 1,
    acknowledged: [],
    ends: [],
    preference: 'normal',
    isLeaving: false,
    isEphemeral: false,
    isCutOff: false,
    isLeaderless: false,
    isDiskStalled: false,
    cannotMigrate: false,
    hasBacklog: false,
    reach: 0,
    maxVoters: 5,
    ...changes,
  };
}

function view(changes: Partial<FoundingView> = {}): FoundingView {
  return {
    self: id('b'),
    preference: 'normal',
    isBarred: false,
    founders: 1,
    hasChosenFounders: false,
    maxVoters: 5,
    isInMemory: false,
    peers: [],
    claim: { kind: 'granted' },
    ...changes,
  };
}

const decide = (changes?: Partial<FoundingView>): ReturnType<typeof decideFounding> =>
  decideFounding(view(changes));

describe('a member without a log lineage', () => {
  it('founds the group alone when it has the claim, but not earlier', () => {
    expect(decide()).toEqual({ kind: 'found', voters: ['b'] });
    for (const claim of [{ kind: 'asking' }, { kind: 'free' }, { kind: 'held', by: [] }] as const)
      expect(decide({ claim })).toEqual({ kind: 'wait', for: 'claim' });
  });

  it('adopts the oldest lineage that has a committed entry', () => {
    const [old, young] = [history('y', 1), history('x', 2)];
    const peers = [
      peer('c', { lineage: young, isEstablished: true }),
      peer('d', { lineage: old, isEstablished: true }),
      peer('e', { lineage: history('z', 0) }),
    ];
    expect(decide({ peers })).toEqual({ kind: 'adopt', lineage: old });
    const stranded = peer('f', { lineage: history('w', 0), isEstablished: true, isCutOff: true });
    expect(decide({ peers: [...peers, stranded] })).toEqual({ kind: 'adopt', lineage: old });
    expect(decide({ peers: [stranded] })).toEqual({ kind: 'adopt', lineage: stranded.lineage });
  });

  it('adopts a lineage that is being founded', () => {
    const forming = history('x', 1);
    const founder = peer('a', { lineage: forming, knowsVoters: true });
    expect(decide({ peers: [founder] })).toEqual({ kind: 'adopt', lineage: forming });
    expect(decide({ peers: [peer('a', { lineage: forming })] }).kind).toBe('found');
  });

  it('never founds if it only observes or may only join', () => {
    expect(decide({ preference: 'observer' })).toEqual({ kind: 'wait', for: 'observer' });
    expect(decide({ isBarred: true })).toEqual({ kind: 'wait', for: 'joinOnly' });
  });

  it('founds with others only when all founders are present', () => {
    const three = { founders: 3, hasChosenFounders: true };
    const absent = [peer('e', { preference: 'observer' }), peer('f', { isLeaving: true })];
    expect(decide({ ...three, peers: [peer('c'), ...absent] })).toEqual({
      kind: 'wait',
      for: 'moreFounders',
    });
    const peers = [peer('a'), peer('c'), peer('d')];
    expect(decide({ ...three, peers })).toEqual({ kind: 'found', voters: ['a', 'b', 'c'] });
  });
});

describe('a group without a record', () => {
  const inMemory = peer('c', { isEphemeral: true });

  it('is new if the user has chosen the founders, or if a majority of a full group has empty logs', () => {
    expect(isNewGroup(view())).toBe(false);
    expect(isNewGroup(view({ hasChosenFounders: true }))).toBe(true);
    expect(isNewGroup(view({ peers: [peer('a'), inMemory] }))).toBe(false);
    expect(isNewGroup(view({ peers: [peer('a'), inMemory], isInMemory: true }))).toBe(true);
    expect(isNewGroup(view({ peers: [peer('a'), peer('d')] }))).toBe(true);
    expect(isNewGroup(view({ maxVoters: 3, peers: [peer('a')] }))).toBe(true);
  });

  it('begins with the members whose logs are empty as its voters', () => {
    const peers = [inMemory, peer('a'), peer('d'), peer('e')];
    expect(decide({ peers })).toEqual({ kind: 'found', voters: ['a', 'b', 'd'] });
  });
});

describe('when two log lineages meet', () => {
  it('the older one is kept, or the one with the smaller id if they have the same age', () => {
    expect(compareLineages(history('b', 1), history('a', 2))).toBeLessThan(0);
    expect(compareLineages(history('b', 1), history('a', 1))).toBeGreaterThan(0);
    expect(compareLineages(history('a', 1), history('a', 1))).toBe(0);
  });
});
