import { describe, expect, it } from 'vitest';
import { bytes, type Cluster, founded, id } from './cluster.ts';

/** A cluster whose members have different disturbances. */
function led(names: string): Cluster {
  const cluster = founded(names);
  cluster.elect(names[0]!);
  expect(cluster.leaders()).toEqual([names[0]]);
  return cluster;
}

function serves(cluster: Cluster, leader: string): boolean {
  const before = cluster.raft(leader).status.commit;
  cluster.input(leader, (raft) => raft.propose([bytes('x')]));
  cluster.pass(2);
  return cluster.raft(leader).status.applied > before;
}

describe('pre-vote together with check-quorum', () => {
  it('finds a leader when the only member that all can reach has the shorter log', () => {
    const cluster = led('abc');
    cluster.separate('c', 'ab');
    cluster.input('a', (raft) => raft.propose([bytes('x')]));
    cluster.pass(2);
    cluster.cut.clear();
    // Now a and b cannot reach each other. Both are up to date, and c is not.
    cluster.separate('a', 'b');
    cluster.pass(60);
    expect(cluster.leaders()).toHaveLength(1);
    expect(serves(cluster, cluster.leaders()[0]!)).toBe(true);
  });

  it('lets a member that was cut off and others that wait for it agree again without a change of the leader', () => {
    const cluster = led('abcde');
    cluster.separate('de', 'abc');
    cluster.pass(100);
    cluster.cut.clear();
    cluster.pass(20);
    expect(cluster.leaders()).toEqual(['a']);
    expect(cluster.raft('e').status).toMatchObject({ leader: 'a', term: 1 });
  });

  it('lets members agree again that were all cut off from each other', () => {
    const cluster = led('abc');
    for (const name of 'abc') cluster.separate(name, 'abc');
    cluster.pass(100);
    expect(cluster.leaders()).toEqual([]);
    cluster.cut.clear();
    cluster.pass(30);
    expect(cluster.leaders()).toHaveLength(1);
  });
});

describe('a leader that has stepped down while its followers were suspended', () => {
  it('is elected again without waiting for their timeouts', () => {
    const cluster = led('abc');
    for (let tick = 0; tick < 100 && cluster.leaders().length > 0; tick++) cluster.tick('a');
    cluster.timeout('a');
    cluster.deliver();
    expect(cluster.raft('a').status).toMatchObject({ role: 'leader', term: 2 });
  });
});

describe('a transfer of leadership', () => {
  it('can go to another member as soon as it is cancelled', () => {
    const cluster = led('abc');
    cluster.separate('b', 'ac');
    cluster.input('a', (raft) => raft.transferLeadership(id('b')));
    cluster.input('a', (raft) => raft.cancelTransfer());
    cluster.input('a', (raft) => raft.transferLeadership(id('c')));
    cluster.deliver();
    expect(cluster.leaders()).toEqual(['c']);
  });
});

describe('a pre-vote that was requested too early', () => {
  it('is requested again as soon as a member with a shorter log is a candidate', () => {
    const cluster = led('abc');
    cluster.separate('c', 'ab');
    cluster.input('a', (raft) => raft.propose([bytes('x')]));
    cluster.deliver();
    cluster.cut.clear();
    cluster.separate('a', 'bc');
    cluster.timeout('b');
    cluster.deliver();
    // c has just received a message from a, and does not answer.
    expect(cluster.raft('b').status.role).toBe('preCandidate');
    cluster.timeout('c');
    cluster.deliver();
    // Without further time for b.
    expect(cluster.raft('b').status.role).toBe('leader');
    expect(cluster.raft('c').status.leader).toBe('b');
  });
});

describe('members that request pre-votes at the same time', () => {
  it.each([
    { all: 'abc', rest: 'bc' },
    { all: 'abcde', rest: 'bcde' },
  ])('elect the one with the smallest id in one term if their logs are equal ($rest)', ({ all, rest }) => {
    const cluster = led(all);
    cluster.separate('a', rest);
    for (const name of rest) cluster.timeout(name);
    cluster.deliver();
    for (const name of rest) expect(cluster.raft(name).status).toMatchObject({ leader: 'b', term: 2 });
  });

  it('do not withdraw for a member with a longer log that cannot reach a majority', () => {
    const cluster = led('abcde');
    cluster.separate('a', 'cde');
    cluster.input('a', (raft) => raft.propose([bytes('x')]));
    cluster.deliver();
    cluster.separate('a', 'b');
    cluster.separate('b', 'de');
    for (const name of 'bdec') cluster.timeout(name);
    cluster.drop(({ from }) => from !== 'c');
    cluster.deliver(({ from, to }) => from === 'b' || to === 'b');
    cluster.deliver();
    expect(cluster.raft('c').status.role).toBe('leader');
  });
});

describe('a blocked disk', () => {
  it('of a leader makes it transfer leadership to a member that can write', () => {
    const cluster = led('abc');
    cluster.hold('a');
    cluster.input('a', (raft) => raft.propose([bytes('x')]));
    cluster.pass(25);
    const [leader] = cluster.leaders().filter((name) => name !== 'a');
    expect(leader).toBeDefined();
    expect(cluster.raft(leader!).status.commit).toBeGreaterThan(2);
    cluster.sync('a');
    cluster.pass(5);
    expect(cluster.leaders()).toEqual([leader]);
    expect(cluster.raft('a').status.applied).toBe(cluster.raft(leader!).status.applied);
  });

  it('of a follower does not delay the others, and the follower does not count as dead', () => {
    const cluster = led('abc');
    cluster.hold('c');
    for (let round = 0; round < 20; round++) expect(serves(cluster, 'a')).toBe(true);
    const [, c] = cluster.raft('a').status.followers;
    expect(c).toMatchObject({ id: 'c', match: 1 });
    expect(c!.silentTicks).toBeLessThan(3);
    cluster.sync('c');
    cluster.pass(2);
    expect(cluster.raft('c').status.applied).toBe(cluster.raft('a').status.applied);
  });

  it('keeps a member from being a candidate', () => {
    const cluster = led('abc');
    cluster.hold('c');
    cluster.input('a', (raft) => raft.propose([bytes('x')]));
    cluster.deliver();
    cluster.separate('ab', 'c');
    cluster.tick('c', 100);
    expect(cluster.raft('c').status).toMatchObject({ role: 'follower', term: 1 });
  });
});

describe('a member that can receive but not send', () => {
  it('stays a follower, and does not disturb others', () => {
    const cluster = led('abc');
    cluster.separate('c', 'ab', '>');
    cluster.pass(100);
    expect(cluster.leaders()).toEqual(['a']);
    expect(serves(cluster, 'a')).toBe(true);
    expect(cluster.raft('c').status).toMatchObject({ leader: 'a', term: 1 });
  });

  it('is replaced if it leads, and steps down', () => {
    const cluster = led('abc');
    cluster.separate('a', 'bc', '>');
    cluster.pass(40);
    const [leader] = cluster.leaders();
    expect(cluster.leaders()).toHaveLength(1);
    expect(leader).not.toBe('a');
    expect(cluster.raft('a').status.leader).toBe(leader);
  });
});

describe('a member that can send but not receive', () => {
  it('requests votes as a follower, without an effect on the others', () => {
    const cluster = led('abc');
    cluster.separate('ab', 'c', '>');
    cluster.pass(200);
    expect(cluster.leaders()).toEqual(['a']);
    expect(cluster.raft('a').status.term).toBe(1);
    expect(serves(cluster, 'a')).toBe(true);
  });

  it('steps down if it leads, so that its heartbeats do not prevent an election', () => {
    const cluster = led('abc');
    cluster.separate('bc', 'a', '>');
    cluster.pass(40);
    const [leader] = cluster.leaders();
    expect(cluster.leaders()).toHaveLength(1);
    expect(leader).not.toBe('a');
    expect(serves(cluster, leader!)).toBe(true);
  });
});

describe('two members that reach each other only through a third one', () => {
  it('keep the leader that one of them cannot reach', () => {
    const cluster = led('abc');
    cluster.separate('a', 'c');
    cluster.pass(100);
    expect(cluster.leaders()).toEqual(['a']);
    expect(cluster.raft('b').status.leader).toBe(id('a'));
  });
});

it('a candidate whose disk was blocked for a long time campaigns again soon', () => {
  const cluster = founded('ab');
  cluster.timeout('a');
  cluster.hold('a');
  cluster.deliver();
  cluster.tick('a', 10_000);
  expect(cluster.raft('a').status.role).toBe('candidate');
  cluster.sync('a');
  cluster.drop();
  cluster.tick('a', 205);
  cluster.deliver();
  expect(cluster.leaders()).toEqual(['a']);
});

describe('an election that the driver hastens', () => {
  it('begins although a write is pending, because no time has passed', () => {
    const cluster = led('abc');
    cluster.hold('b');
    cluster.input('a', (raft) => raft.propose([bytes('x')]));
    cluster.deliver();
    for (let tick = 0; tick < 100 && cluster.raft('b').status.role === 'follower'; tick++)
      cluster.input('b', (raft) => raft.hastenElection());
    expect(cluster.raft('b').status.role).toBe('preCandidate');
  });
});

it('a follower that is reachable again gets the missing entries before the next heartbeat', () => {
  const cluster = led('abc');
  cluster.input('a', (raft) => raft.propose([bytes('x')]));
  cluster.drop(({ to }) => to === id('c'));
  cluster.input('a', (raft) => raft.reportUnreachable(id('c')));
  cluster.deliver();
  const { lastIndex } = cluster.raft('a').status;
  expect(cluster.raft('c').status.lastIndex).toBeLessThan(lastIndex);
  cluster.input('a', (raft) => raft.reportReachable(id('c')));
  cluster.deliver();
  expect(cluster.raft('c').status.lastIndex).toBe(lastIndex);
});
