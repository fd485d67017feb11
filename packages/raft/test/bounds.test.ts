import { describe, expect, it } from 'vitest';
import { createRaft } from '../src/create.ts';
import type { AppendRequest, Message } from '../src/messages.ts';
import type { Entry } from '../src/types.ts';
import { at, bytes, Cluster, configuration, entry, founded, id, inTerm, logOf } from './cluster.ts';

/** Entries count with their data and 32 bytes. */
const sizeOfX = 33;
const entryOfX = (index: number): Entry => entry(index, 1, 'x');

describe('limits of the core', () => {
  it('an append contains as many entries as fit, but at least one', () => {
    const cluster = founded('ab', { appendBytesMax: 3 * sizeOfX });
    cluster.elect('a');
    cluster.input('a', (raft) => raft.propose([...'vwxyz'].map(bytes)));
    cluster.input('a', (raft) => raft.propose([new Uint8Array(1000)]));
    expect(sizesOf(cluster)).toEqual([3, 2, 1]);
  });

  it('a follower gets no more messages than its window allows, until it acknowledges', () => {
    const cluster = founded('ab', { inflightMessagesMax: 2 });
    cluster.elect('a');
    for (const content of 'vwxyz') cluster.input('a', (raft) => raft.propose([bytes(content)]));
    expect(sizesOf(cluster)).toEqual([1, 1]);
    cluster.deliver();
    expect(cluster.raft('b').status.applied).toBe(6);
  });

  it('a follower with a stalled disk gets one append per tick, up to four windows', () => {
    const cluster = founded('abc', { inflightMessagesMax: 2 });
    cluster.elect('a');
    cluster.hold('c');
    const applied = Array.from({ length: 8 }, () => {
      for (const content of 'xyz') cluster.input('a', (raft) => raft.propose([bytes(content)]));
      cluster.pass(1);
      return cluster.raft('c').status.applied;
    });
    expect(applied).toEqual([4, 7, 10, 13, 16, 19, 19, 19]);
    cluster.sync('c');
    cluster.deliver();
    expect(cluster.raft('c').status.applied).toBe(25);
  });

  it('the window also limits bytes', () => {
    const cluster = founded('ab', { inflightBytesMax: 2 * sizeOfX });
    cluster.elect('a');
    for (const content of 'vwxyz') cluster.input('a', (raft) => raft.propose([bytes(content)]));
    expect(sizesOf(cluster)).toEqual([1, 1]);
  });

  it('a leader whose machine is behind refuses proposals, and accepts them again later', () => {
    const snapshot = { index: at(0), term: inTerm(0), configuration: configuration('a') };
    const raft = createRaft({ id: id('a'), random: () => 0, stored: { snapshot }, unappliedBytesMax: 100 });
    const pump = (isApplying: boolean): void => {
      for (let rounds = 0; rounds < 10; rounds++) {
        const { persist, committed } = raft.takeOutput();
        if (persist) raft.persisted(persist.token);
        const last = committed.at(-1);
        if (last && isApplying) raft.appliedTo(last.index);
      }
    };
    for (let ticks = 0; ticks < 10; ticks++) raft.tick();
    pump(true);
    expect(raft.propose([new Uint8Array(200)]).ok).toBe(true);
    pump(false);
    expect(raft.propose([bytes('x')])).toEqual({ ok: false, reason: 'overloaded', leader: 'a' });
    raft.appliedTo(at(2));
    expect(raft.propose([bytes('x')]).ok).toBe(true);
  });

  it('an acknowledgement of entries that the leader does not have is ignored', () => {
    const cluster = founded('ab');
    cluster.elect('a');
    cluster.deliver();
    const { term, lastIndex } = cluster.raft('a').status;
    const forged = {
      type: 'appendResponse',
      from: id('b'),
      to: id('a'),
      term,
      match: at(1_000_000),
    } as const;
    cluster.receive(forged as unknown as Message);
    cluster.input('a', (raft) => raft.propose([bytes('x')]));
    cluster.deliver();
    expect(cluster.raft('b').status.applied).toBe(lastIndex + 1);
  });

  it('a member cannot use the share of pending reads that belongs to the others', () => {
    const cluster = founded('abc', { readsMax: 6 });
    cluster.elect('a');
    const read = { type: 'readRequest', to: id('a'), term: cluster.raft('a').status.term, epoch: 0 } as const;
    const request = (from: string): number => {
      cluster.receive({ ...read, from: id(from), context: 1 });
      return cluster.wire.filter(({ type, to }) => type === 'readResponse' && to === from).length;
    };
    expect([request('b'), request('b'), request('b'), request('b')]).toEqual([0, 0, 1, 2]);
    expect([request('c'), request('c'), request('c')]).toEqual([0, 0, 1]);
    expect(cluster.input('a', (raft) => raft.requestRead(1)).ok).toBe(true);
  });

  it('pending reads are limited', () => {
    const cluster = founded('abc', { readsMax: 6 });
    cluster.elect('a');
    const results = [1, 2, 3].map((context) => cluster.input('a', (raft) => raft.requestRead(context)));
    expect(results.map(({ ok }) => ok)).toEqual([true, true, false]);
    expect(results[2]).toMatchObject({ reason: 'tooMany' });
    cluster.deliver();
    expect(cluster.input('a', (raft) => raft.requestRead(4)).ok).toBe(true);
  });

  it('messages that wait for a blocked disk are limited', () => {
    const cluster = founded('abc');
    cluster.hold('b');
    for (let round = 1; round <= 3000; round++) {
      cluster.receive({
        type: 'heartbeat',
        from: id('a'),
        to: id('b'),
        term: inTerm(1),
        commit: at(0),
        match: at(0),
        round,
      });
    }
    expect(cluster.wire).toEqual([]);
    cluster.sync('b');
    expect(cluster.wire).toHaveLength(1024);
    expect(cluster.wire.at(-1)).toMatchObject({ round: 3000 });
  });
});

describe('situations that the swarm has found', () => {
  it('a late message of an earlier term is answered only with entries that are on disk', () => {
    const snapshot = { index: at(0), term: inTerm(0), configuration: configuration('abc') };
    const raft = createRaft({ id: id('b'), random: () => 0, stored: { snapshot } });
    const header = { from: id('a'), to: id('b') };
    const start = { index: at(0), term: inTerm(0) };
    const append = { ...header, type: 'append', previous: start, commit: at(0) } as const;
    // The term is written first, then the entry.
    raft.step({ ...append, term: inTerm(2), entries: [] });
    const term = raft.takeOutput().persist;
    raft.step({ ...append, term: inTerm(2), entries: logOf(2) });
    raft.takeOutput();
    raft.step({ ...append, term: inTerm(1), entries: [] });
    if (term) raft.persisted(term.token);
    const acknowledged = raft.takeOutput().messages.map((message) => 'match' in message && message.match);
    expect(acknowledged).toContain(0);
    expect(acknowledged).not.toContain(1);
  });

  it('members whose logs are full of uncommitted entries still accept the entry that commits them', () => {
    const cluster = new Cluster();
    for (const name of 'ab') {
      cluster.add(name, {
        voters: 'ab',
        entries: logOf(1, 1, 1, 1, 1),
        options: { unappliedBytesMax: 3 * sizeOfX },
      });
    }
    cluster.elect('a');
    cluster.pass(2);
    for (const name of 'ab') expect(cluster.raft(name).status.applied).toBe(6);
  });

  it('a follower without room gets one probe with each heartbeat, and not more', () => {
    const cluster = founded('abc', { unappliedBytesMax: 4 * sizeOfX, appendBytesMax: sizeOfX });
    cluster.elect('a');
    cluster.node('c').isMachineHeld = true;
    for (let count = 0; count < 10; count++) {
      cluster.input('a', (raft) => raft.propose([bytes('x')]));
      cluster.deliver();
    }
    expect(cluster.raft('a').status).toMatchObject({ commit: 11, applied: 11 });
    expect(cluster.raft('c').status).toMatchObject({ lastIndex: 5, applied: 1 });
    cluster.trace.length = 0;
    cluster.pass(10);
    // With each heartbeat: two messages to the member, two from it, one append.
    expect(cluster.trace.length).toBeLessThanOrEqual(50);
    cluster.resume('c');
    cluster.pass(5);
    expect(cluster.raft('c').status.applied).toBe(11);
  });

  it('a large probe is not repeated while it waits in a queue, but when it was lost', () => {
    const cluster = founded('abc');
    cluster.elect('a');
    cluster.input('a', (raft) => raft.reportUnreachable(id('c')));
    cluster.input('a', (raft) => raft.propose([new Uint8Array(10_000)]));
    const isAppendToC = (message: Message): message is AppendRequest =>
      message.type === 'append' && message.to === id('c');
    for (let tick = 0; tick < 20; tick++) {
      cluster.tick('a');
      cluster.deliver((message) => !isAppendToC(message));
    }
    expect(cluster.wire.filter(isAppendToC).flatMap(({ entries }) => entries)).toHaveLength(1);
    cluster.drop();
    cluster.pass(5);
    expect(cluster.raft('c').status.applied).toBe(2);
  });

  it('a leader does not ask a follower without room to fetch again before the next heartbeat', () => {
    const cluster = founded('abc', { retainedBytesMax: 1 });
    cluster.elect('a');
    const { lastIndex, term } = cluster.raft('a').status;
    cluster.separate('c', 'ab');
    for (let count = 0; count < 10; count++) cluster.input('a', (raft) => raft.propose([bytes('x')]));
    cluster.deliver();
    cluster.input('a', (raft) => raft.reportUnreachable(id('c')));
    const leader = cluster.raft('a');
    const requestsAfter = (fetched: number): number => {
      leader.step({
        type: 'appendResponse',
        from: id('c'),
        to: id('a'),
        term,
        match: at(lastIndex + fetched),
      });
      return leader.takeOutput().messages.filter(({ type }) => type === 'catchUp').length;
    };
    expect([1, 2, 5].map(requestsAfter)).toEqual([0, 0, 1]);
  });

  it('a follower fetches only one entry unless half of its room is free', () => {
    const cluster = founded('ab', { unappliedBytesMax: 4 * sizeOfX });
    const follower = cluster.node('b');
    const request = { type: 'catchUp', from: id('a'), to: id('b'), term: inTerm(1), commit: at(9) } as const;
    const need = (): unknown => {
      follower.raft.step(request);
      return follower.raft.takeOutput().catchUp;
    };
    follower.isMachineHeld = true;
    cluster.input('b', (raft) => raft.catchUp({ entries: [1, 2, 3].map(entryOfX), term: inTerm(1) }));
    expect(need()).toEqual({ from: 4, to: 4, leader: 'a', lacksRoom: true });
    follower.raft.appliedTo(at(1));
    expect(need()).toEqual({ from: 4, to: 9, leader: 'a' });
  });
});

/** Number of entries in each sent append. */
function sizesOf({ wire }: Cluster): number[] {
  const isAppend = (message: Message): message is AppendRequest => message.type === 'append';
  return wire.filter(isAppend).map(({ entries }) => entries.length);
}

describe('a stored log', () => {
  const open = (entries: readonly Entry[]) =>
    createRaft({
      id: id('a'),
      random: () => 0,
      stored: {
        hardState: { term: inTerm(2), vote: undefined },
        snapshot: { index: at(0), term: inTerm(0), configuration: configuration('abc') },
        entries,
        commit: at(entries.length),
      },
    });

  it('is returned for application in outputs of at most 4,096 entries', () => {
    const raft = open(Array.from({ length: 5_000 }, (_, index) => entryOfX(index + 1)));
    const lastOfOutput = () => raft.takeOutput().committed.at(-1)?.index;
    expect([lastOfOutput(), lastOfOutput(), lastOfOutput()]).toEqual([4_096, 5_000, undefined]);
  });

  it.each([
    ['a hole after its snapshot', [entryOfX(2)], 'entry 2 does not follow 0'],
    ['a hole between its entries', [entryOfX(1), entryOfX(3)], 'entry 3 does not follow 1'],
    ['a term that falls', [entry(1, 2, 'x'), entryOfX(2)], 'the term falls from 2 to 1'],
    ['a term above the stored one', [entry(1, 3, 'x')], 'the stored term is older'],
  ])('is rejected with %s', (_, entries, message) => {
    expect(() => open(entries)).toThrow(message);
  });
});
