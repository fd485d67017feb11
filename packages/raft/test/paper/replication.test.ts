// Raft §5.3 to §5.5 and §8, with figures 7 and 8, and §6.4 of the dissertation, whose words the titles use.

import { describe, expect, it } from 'vitest';
import { at, bytes, Cluster, configuration, entry, founded, id, inTerm, logOf, text } from '../cluster.ts';

describe('§5.3 log replication', () => {
  it('the leader appends a command to its log, sends it to all, and applies it when a majority has stored it', () => {
    const cluster = founded('abc');
    cluster.elect('a');
    expect(cluster.input('a', (raft) => raft.propose([bytes('x')]))).toEqual({
      ok: true,
      term: 1,
      index: 2,
      count: 1,
    });
    expect(cluster.raft('a').status.commit).toBe(1);
    cluster.deliver(({ from, to }) => [from, to].every((each) => 'ab'.includes(each)));
    expect(cluster.raft('a').status.commit).toBe(2);
    expect(cluster.node('a').applied.map(({ data }) => text(data))).toEqual(['', 'x']);
  });

  it('only the leader accepts proposals; others name the leader', () => {
    const cluster = founded('abc');
    cluster.elect('a');
    expect(cluster.input('b', (raft) => raft.propose([bytes('x')]))).toEqual({
      ok: false,
      reason: 'notLeader',
      leader: 'a',
    });
  });

  it('a follower applies an entry, in order, once it learns that the entry is committed', () => {
    const cluster = founded('abc');
    cluster.elect('a');
    cluster.input('a', (raft) => raft.propose(['x', 'y', 'z'].map(bytes)));
    cluster.deliver();
    for (const name of 'abc') {
      expect(cluster.node(name).applied.map(({ data }) => text(data))).toEqual(['', 'x', 'y', 'z']);
    }
  });

  it('a follower refuses new entries if it does not find the previous one with the same index and term', () => {
    const cluster = new Cluster();
    cluster.add('a', { voters: 'ab', entries: logOf(1, 2, 2) });
    const append = { type: 'append', from: id('b'), to: id('a'), term: inTerm(3), commit: at(0) } as const;
    cluster.receive({ ...append, previous: { index: at(3), term: inTerm(3) }, entries: [entry(4, 3)] });
    cluster.receive({ ...append, previous: { index: at(9), term: inTerm(3) }, entries: [entry(10, 3)] });
    expect(cluster.wire).toMatchObject([{ rejection: { index: 3 } }, { rejection: { index: 9 } }]);
    expect(cluster.node('a').terms()).toEqual([1, 2, 2]);
  });

  it('conflicting entries in follower logs are overwritten with entries from the leader’s log', () => {
    const cluster = new Cluster();
    cluster.add('a', { voters: 'ab', entries: logOf(1, 2, 2, 2) });
    cluster.receive({
      type: 'append',
      from: id('b'),
      to: id('a'),
      term: inTerm(3),
      commit: at(0),
      previous: { index: at(1), term: inTerm(1) },
      entries: [entry(2, 3)],
    });
    expect(cluster.node('a').terms()).toEqual([1, 3]);
    expect(cluster.node('a').disk.log.entries.map(({ term }) => term)).toEqual([1, 3]);
  });

  it('an append that is late or repeated removes nothing', () => {
    const cluster = new Cluster();
    cluster.add('a', { voters: 'ab', entries: logOf(1, 1, 1) });
    const late = {
      type: 'append',
      from: id('b'),
      to: id('a'),
      term: inTerm(1),
      commit: at(0),
      previous: { index: at(0), term: inTerm(0) },
      entries: logOf(1),
    } as const;
    cluster.receive(late);
    cluster.receive(late);
    expect(cluster.node('a').terms()).toEqual([1, 1, 1]);
  });

  it('an acknowledgement covers only durable entries', () => {
    const cluster = founded('abc');
    cluster.elect('a');
    cluster.hold('b');
    cluster.input('a', (raft) => raft.propose([bytes('x')]));
    cluster.deliver(({ to }) => to === 'b');
    expect(cluster.wire.filter(({ from }) => from === 'b')).toEqual([]);
    cluster.sync('b');
    expect(cluster.wire).toMatchObject(
      expect.arrayContaining([expect.objectContaining({ from: 'b', match: 2 })]),
    );
  });

  it('the leader’s own acknowledgement counts only when durable', () => {
    const cluster = founded('ab');
    cluster.elect('a');
    cluster.hold('a');
    cluster.input('a', (raft) => raft.propose([bytes('x')]));
    cluster.deliver();
    expect(cluster.raft('a').status.commit).toBe(1);
    cluster.sync('a');
    expect(cluster.raft('a').status.commit).toBe(2);
  });
});

describe('figure 7: the logs that a leader may find', () => {
  const leader = [1, 1, 1, 4, 4, 5, 5, 6, 6, 6];
  const followers = {
    a: [1, 1, 1, 4, 4, 5, 5, 6, 6],
    b: [1, 1, 1, 4],
    c: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6],
    d: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7],
    e: [1, 1, 1, 4, 4, 4, 4],
    f: [1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3],
  };

  it('the leader makes all of them equal to its own, with the votes of members that may vote for it', () => {
    const cluster = new Cluster();
    const voters = 'labcdef';
    cluster.add('l', { voters, entries: logOf(...leader), term: 7 });
    for (const [name, terms] of Object.entries(followers))
      cluster.add(name, { voters, entries: logOf(...terms), term: 7 });
    cluster.elect('l');
    expect(cluster.leaders()).toEqual(['l']);
    cluster.pass(3);
    for (const name of voters) expect(cluster.node(name).terms(), name).toEqual([...leader, 8]);
    const granted = [...cluster.nodes.values()]
      .filter(({ raft }) => raft.status.vote === 'l')
      .map((node) => node.id);
    // (c) and (d) have more entries than the leader, in its last term or a later one.
    expect(granted).toEqual(['l', 'a', 'b', 'e', 'f']);
  });

  it('one rejection is enough to find where the logs of the leader and of (f) diverge', () => {
    const cluster = new Cluster();
    cluster.add('l', { voters: 'lf', entries: logOf(...leader), term: 7 });
    cluster.add('f', { voters: 'lf', entries: logOf(...followers.f), term: 7 });
    cluster.elect('l');
    cluster.pass(2);
    const answers = cluster.node('f').outputs.flatMap(({ messages }) => messages);
    expect(answers.filter((message) => message.type === 'appendResponse' && message.rejection)).toHaveLength(
      1,
    );
  });
});

describe('figure 8: a leader cannot commit entries of an older term by counting', () => {
  function untilC(): Cluster {
    const cluster = new Cluster();
    for (const name of '12345') cluster.add(name, { voters: '12345', entries: logOf(1) });
    // (a) S1 leads term 2, and sends its entry only to S2.
    const [first, second, third, , fifth] = [...'12345'].map((name) => cluster.node(name));
    first!.disk.log.entries.push(entry(2, 2));
    second!.disk.log.entries.push(entry(2, 2));
    // (b) S5 is elected in term 3 by S3, S4 and itself, and appends another entry at index 2.
    fifth!.disk.log.entries.push(entry(2, 3));
    for (const node of [first, second, third, fifth])
      node!.disk.hardState = { term: inTerm(3), vote: undefined };
    for (const name of '12345') cluster.crash(name);
    // (c) S5 crashes. S1 is elected in term 4, and continues to replicate entry 2 to S3.
    cluster.separate('5', '1234');
    cluster.timeout('1');
    cluster.deliver(({ type }) => type !== 'append' && type !== 'appendResponse');
    expect(cluster.raft('1').status).toMatchObject({ role: 'leader', term: 4 });
    return cluster;
  }

  it('(d) so entry 2, on a majority, can still be replaced by S5', () => {
    const cluster = untilC();
    const lead = cluster.raft('1');
    // The entry that S1 has appended in term 4 reaches no other server. Only entry 2 does.
    for (const name of ['2', '3']) {
      lead.step({ type: 'appendResponse', from: id(name), to: id('1'), term: inTerm(4), match: at(2) });
    }
    cluster.node('3').disk.log.entries.push(entry(2, 2));
    expect(lead.status.commit).toBe(0);
    cluster.crash('1');
    for (const name of '2345') cluster.crash(name);
    cluster.cut.clear();
    cluster.separate('1', '2345');
    // S5 requests votes for term 4, which the others already know, and then for term 5. Its last entry is the newest of all.
    cluster.elect('5');
    cluster.elect('5');
    expect(cluster.leaders()).toEqual(['5']);
    for (const name of '2345') expect(cluster.node(name).terms()).toEqual([1, 3, 5]);
  });

  it('(e) once an entry of term 4 is on a majority, S5 cannot win, and entry 2 is committed with it', () => {
    const cluster = untilC();
    cluster.deliver();
    expect(cluster.raft('1').status.commit).toBe(3);
    cluster.crash('1');
    cluster.cut.clear();
    cluster.separate('1', '2345');
    for (const name of '2345') cluster.tick(name, 10);
    cluster.drop();
    cluster.elect('5');
    expect(cluster.leaders()).toEqual([]);
  });
});

describe('§8 a new leader', () => {
  it('commits a no-op entry at the start of its term, and all earlier ones with it', () => {
    const cluster = new Cluster();
    for (const name of 'abc') cluster.add(name, { voters: 'abc', entries: logOf(1, 1) });
    cluster.elect('a');
    expect(cluster.node('a').applied.map(({ kind }) => kind)).toEqual(['command', 'command', 'noop']);
  });
});

describe('§6.4 reads', () => {
  it('are not answered before an entry of the current term is committed', () => {
    const cluster = founded('abc');
    cluster.timeout('a');
    cluster.deliver(({ type }) => !type.startsWith('append'));
    cluster.input('a', (raft) => raft.requestRead(1));
    cluster.tick('a');
    cluster.deliver(({ type }) => type.startsWith('heartbeat'));
    expect(readsOf(cluster, 'a')).toEqual([]);
    cluster.deliver();
    expect(readsOf(cluster, 'a')).toEqual([{ context: 1, index: 1 }]);
  });

  it('wait for a round of heartbeats that began after they arrived', () => {
    const cluster = founded('abc');
    cluster.elect('a');
    cluster.tick('a');
    cluster.input('a', (raft) => raft.requestRead(1));
    cluster.deliver((message) => message.type === 'heartbeat' && message.round === 0);
    cluster.deliver((message) => message.type === 'heartbeatResponse');
    expect(readsOf(cluster, 'a')).toEqual([]);
    cluster.deliver();
    expect(readsOf(cluster, 'a')).toEqual([{ context: 1, index: 1 }]);
  });

  it('are never answered by a leader that is cut off: they are refused when it steps down', () => {
    const cluster = founded('abc');
    cluster.elect('a');
    cluster.separate('a', 'bc');
    cluster.input('a', (raft) => raft.requestRead(1));
    cluster.pass(30);
    expect(cluster.leaders()).not.toContain('a');
    expect(readsOf(cluster, 'a')).toEqual([]);
    expect(cluster.node('a').outputs.flatMap(({ refusedReads }) => refusedReads)).toEqual([1]);
  });

  it('a follower requests the index from the leader, and ignores answers to requests from before its restart', () => {
    const cluster = founded('abc');
    cluster.elect('a');
    cluster.input('b', (raft) => raft.requestRead(7));
    cluster.deliver();
    expect(readsOf(cluster, 'b')).toEqual([{ context: 7, index: 1 }]);
    cluster.receive({
      type: 'readResponse',
      from: id('a'),
      to: id('b'),
      term: inTerm(1),
      context: 8,
      epoch: 99,
      index: at(1),
    });
    expect(readsOf(cluster, 'b')).toHaveLength(1);
  });

  it('a single voter confirms at once', () => {
    const cluster = founded('a');
    cluster.elect('a');
    cluster.input('a', (raft) => raft.requestRead(1));
    expect(readsOf(cluster, 'a')).toEqual([{ context: 1, index: 1 }]);
  });
});

describe('catching up', () => {
  it('a follower whose next entries are no longer in memory fetches them from other members, and continues there', () => {
    const cluster = founded('abc', { retainedBytesMax: 0 });
    cluster.elect('a');
    cluster.separate('c', 'ab');
    cluster.input('a', (raft) => raft.propose(['x', 'y', 'z'].map(bytes)));
    cluster.deliver();
    cluster.cut.clear();
    cluster.pass(2);
    const needs = cluster.node('c').outputs.flatMap(({ catchUp }) => catchUp ?? []);
    expect(needs.at(-1)).toEqual({ from: 2, to: 4, leader: 'a' });
    const { entries } = cluster.node('b').disk.log;
    expect(cluster.input('c', (raft) => raft.catchUp({ entries, term: inTerm(1) }))).toBe(true);
    cluster.deliver();
    expect(cluster.raft('a').status.followers).toMatchObject([
      { id: 'b' },
      { id: 'c', state: 'replicate', match: 4 },
    ]);
    expect(cluster.node('c').applied.map(({ data }) => text(data))).toEqual(['', 'x', 'y', 'z']);
  });

  it('a leader keeps applied entries until all followers have them, and then only recent ones', () => {
    const cluster = founded('abc', { recentEntries: 2 });
    const firstIndices = () => [...'abc'].map((id) => cluster.raft(id).status.firstIndex);
    cluster.elect('a');
    cluster.separate('c', 'ab');
    cluster.input('a', (raft) => raft.propose([...'uvwxy'].map(bytes)));
    cluster.deliver();
    expect(firstIndices()).toEqual([2, 5, 1]);
    cluster.cut.clear();
    cluster.pass(2);
    cluster.input('a', (raft) => raft.propose([bytes('z')]));
    cluster.deliver();
    expect(firstIndices()).toEqual([6, 6, 6]);
    expect(cluster.node('c').outputs.flatMap(({ catchUp }) => catchUp ?? [])).toEqual([]);
  });

  it.each([
    { size: 1_000, kept: 64 },
    { size: 8_000, kept: 16 },
    { size: 20_000, kept: 8 },
    { size: 300_000, kept: 3 },
  ])('members keep $kept recent entries of $size bytes', { tags: 'slow' }, ({ size, kept }) => {
    const cluster = founded('abc');
    cluster.elect('a');
    for (let count = 0; count < 100; count++) {
      cluster.input('a', (raft) => raft.propose([new Uint8Array(size)]));
      cluster.deliver();
    }
    const firstIndices = [...'abc'].map((id) => cluster.raft(id).status.firstIndex);
    expect(firstIndices).toEqual([102 - kept, 102 - kept, 102 - kept]);
  });

  it('a heartbeat does not refer to an entry that a snapshot has replaced before it was sent', () => {
    const cluster = founded('abc', { inflightMessagesMax: 1 });
    cluster.elect('a');
    cluster.separate('c', 'ab');
    for (const text of ['x', 'y', 'z']) {
      cluster.input('a', (raft) => raft.propose([bytes(text)]));
      cluster.deliver();
    }
    cluster.cut.clear();
    // The next heartbeat is due in the same output.
    cluster.input('a', (raft) => {
      raft.compacted(at(4));
      for (let ticks = 0; ticks < 5; ticks++) raft.tick();
    });
    cluster.deliver();
    expect(cluster.raft('c').status).toMatchObject({ commit: 1, lastIndex: 1 });
    expect(
      cluster
        .node('c')
        .outputs.flatMap(({ catchUp }) => catchUp ?? [])
        .at(-1),
    ).toMatchObject({ to: 4 });
  });

  it('a snapshot can replace the log, including entries that contradict it', () => {
    const cluster = new Cluster();
    const node = cluster.add('a', { voters: 'abc', entries: logOf(1, 1, 2, 2) });
    const meta = { index: at(3), term: inTerm(3), configuration: configuration('abd') };
    node.disk.staged.set(3, { meta, state: { index: 3, chain: 0 } });
    expect(cluster.input('a', (raft) => raft.installSnapshot(meta, inTerm(4)))).toBe(true);
    expect(node.disk.log).toEqual({ base: { index: 3, term: 3 }, entries: [] });
    expect(cluster.raft('a').status).toMatchObject({
      term: 4,
      commit: 3,
      lastIndex: 3,
      configuration: { configuration: configuration('abd') },
    });
    expect(cluster.input('a', (raft) => raft.installSnapshot(meta, inTerm(4)))).toBe(false);
  });
});

function readsOf(cluster: Cluster, name: string): unknown[] {
  return cluster.node(name).outputs.flatMap(({ reads }) => reads);
}
