import { type Configuration, isWellFormed, type LogIndex, type MemberId, votersChanged } from '@mosaik/raft';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  type MembershipRules,
  type MemberView,
  planConfiguration,
  voterTarget,
} from '../../src/membership/reconfiguration.ts';

const RULES: MembershipRules = {
  maxVoters: 5,
  respondedWithinTicks: 2,
  demoteAfterTicks: 10,
  forgetAfterTicks: 100,
  promoteWithin: 10,
  demoteBeyond: 1_000,
};
const LAST = 5_000 as LogIndex;
const id = (text: string): MemberId => text as MemberId;

function view(text: string, changes: Partial<MemberView> = {}): MemberView {
  return {
    id: id(text),
    isBonded: true,
    isReplaced: false,
    isLeaving: false,
    isEphemeral: false,
    preference: 'normal',
    region: undefined,
    absentTicks: 0,
    silentTicks: 0,
    match: LAST,
    isStreaming: true,
    ...changes,
  };
}

const configuration = (voters: string, learners = ''): Configuration => ({
  voters: [...voters].map(id),
  learners: [...learners].map(id),
});

/** Voters and learners, such as `ab+c`, and seats if some are vacant. The first voter leads. */
function plan(before: Configuration, members: readonly MemberView[], rules = RULES): string {
  const self = before.voters[0] as MemberId;
  const next = planConfiguration({ self, configuration: before, members, lastIndex: LAST }, rules);
  if (next === undefined) return 'stay';
  return `${next.voters.join('')}+${next.learners.join('')}${next.seats === undefined ? '' : ` ${next.seats}`}`;
}

const away = { isBonded: false, absentTicks: 20, silentTicks: 20 };
const lost = { ...away, isReplaced: true };
const views = (names: string): MemberView[] => [...names].map((each) => view(each));
const inRegion = (region: string, names: string): MemberView[] =>
  [...names].map((each) => view(each, { region }));

describe('the next configuration that a leader proposes', () => {
  it.each([
    [0, 0],
    [1, 1],
    [2, 2],
    [3, 3],
    [4, 3],
    [5, 5],
    [6, 5],
    [9, 5],
  ])('has, with %i working members, %i voters in the end', (members, target) =>
    expect(voterTarget(members, 5)).toBe(target),
  );

  it.each<[string, Configuration, MemberView[], string]>([
    ['adds a bonded peer as a learner', configuration('a'), views('ab'), 'a+b'],
    ['adds several learners at once', configuration('a'), views('acb'), 'a+bc'],
    ['promotes a learner that has caught up', configuration('a', 'b'), views('ab'), 'ab+'],
    [
      'prefers a second voter without a backlog',
      configuration('a', 'bc'),
      [...views('ac'), view('b', { hasBacklog: true })],
      'ac+b',
    ],
    [
      'does not promote a learner that is behind',
      configuration('a', 'b'),
      [view('a'), view('b', { match: 10 as LogIndex })],
      'stay',
    ],
    [
      'does not promote a learner that is being probed',
      configuration('a', 'b'),
      [view('a'), view('b', { isStreaming: false })],
      'stay',
    ],
    [
      'does not promote a silent learner',
      configuration('a', 'b'),
      [view('a'), view('b', { silentTicks: 3 })],
      'stay',
    ],
    [
      'does not promote an observer',
      configuration('a', 'b'),
      [view('a'), view('b', { preference: 'observer' })],
      'stay',
    ],
    ['does not add a fourth voter to three', configuration('abc', 'd'), views('abcd'), 'stay'],
    ['grows from three to five voters', configuration('abc', 'de'), views('abcde'), 'abcd+e'],
    [
      'prefers a normal learner to a reluctant one',
      configuration('ab', 'cd'),
      [...views('ab'), view('c', { preference: 'reluctant' }), view('d')],
      'abd+c',
    ],
    [
      'keeps the vote of one of three that is away',
      configuration('abc'),
      [...views('ab'), view('c', away)],
      'stay',
    ],
    [
      'keeps the votes of two of five that are away',
      configuration('abcde'),
      [...views('abc'), view('d', away), view('e', away)],
      'stay',
    ],
    [
      'promotes a replacement for a voter that is away',
      configuration('abc', 'd'),
      [...views('ab'), view('c', away), view('d')],
      'abcd+',
    ],
    [
      'demotes the voter that was replaced next',
      configuration('abcd'),
      [...views('ab'), view('c', away), view('d')],
      'abd+c',
    ],
    [
      'replaces a voter that lags far behind',
      configuration('abc', 'd'),
      [...views('ab'), view('c', { match: 3 as LogIndex }), view('d')],
      'abcd+',
    ],
    [
      'changes nothing without a quorum',
      configuration('abc', 'd'),
      [view('a'), view('b', away), view('c', away), view('d')],
      'stay',
    ],
    [
      'removes a voter that has lost its log, and keeps its seat vacant',
      configuration('abc'),
      [...views('ab'), view('c', lost)],
      'ab+ 3',
    ],
    [
      'gives a vacant seat to the next learner',
      { ...configuration('acde', 'f'), seats: 5 },
      [...views('acd'), view('e', away), view('f')],
      'acdef+',
    ],
    [
      'demotes no voter while a seat is vacant',
      { ...configuration('acde'), seats: 5 },
      [...views('acd'), view('e', away)],
      'stay',
    ],
    [
      'keeps the vote of a member that is restarted',
      configuration('abc'),
      [...views('ab'), view('c', { isLeaving: true })],
      'stay',
    ],
    [
      'keeps both votes of two members when one is restarted',
      configuration('ab'),
      [view('a'), view('b', { isLeaving: true })],
      'stay',
    ],
    [
      'removes a voter that leaves for good',
      configuration('abc'),
      [...views('ab'), view('c', { isLeaving: true, isEphemeral: true })],
      'ab+',
    ],
    [
      'keeps a voter that leaves for good while the others are no quorum',
      configuration('abc'),
      [
        view('a'),
        view('b', { isLeaving: true, isEphemeral: true }),
        view('c', { ...away, silentTicks: 5, absentTicks: 5 }),
      ],
      'stay',
    ],
    [
      'gives up a voter in memory that is away when another one leaves for good',
      configuration('abc'),
      [
        view('a'),
        view('b', { isLeaving: true, isEphemeral: true }),
        view('c', { ...away, isEphemeral: true }),
      ],
      'ab+c',
    ],
    [
      'removes a voter in memory that was away for long',
      configuration('abc'),
      [...views('ab'), view('c', { ...away, isEphemeral: true, absentTicks: 101 })],
      'ab+ 3',
    ],
    [
      'does not give the vote of a member with a disk to one without',
      configuration('abc', 'd'),
      [...views('ab'), view('c', away), view('d', { isEphemeral: true })],
      'stay',
    ],
    [
      'demotes an observer',
      configuration('abc'),
      [...views('ab'), view('c', { preference: 'observer' })],
      'ab+c',
    ],
    [
      'drops a learner that leaves',
      configuration('a', 'b'),
      [view('a'), view('b', { isLeaving: true })],
      'a+',
    ],
    ['keeps a learner that is away', configuration('a', 'b'), [view('a'), view('b', away)], 'stay'],
    [
      'forgets a learner that was away for long',
      configuration('a', 'b'),
      [view('a'), view('b', { ...away, absentTicks: 101 })],
      'a+',
    ],
    ['demotes one of four voters that all work', configuration('abcd'), views('abcd'), 'abc+d'],
    [
      'promotes the learner whose region has the fewest voters',
      configuration('ab', 'cd'),
      [...inRegion('x', 'abc'), ...inRegion('y', 'd')],
      'abd+c',
    ],
    [
      'promotes a learner of another region if two voters share one',
      configuration('abc', 'd'),
      [...inRegion('x', 'ab'), ...inRegion('y', 'c'), ...inRegion('z', 'd')],
      'abcd+',
    ],
    [
      'demotes the voter whose region has the most voters',
      configuration('abcd'),
      [...inRegion('x', 'ab'), ...inRegion('y', 'c'), ...inRegion('z', 'd')],
      'acd+b',
    ],
    [
      'keeps the voters if their regions have equally many',
      configuration('abc', 'd'),
      [...inRegion('x', 'ad'), ...inRegion('y', 'b'), ...inRegion('z', 'c')],
      'stay',
    ],
  ])('%s', (_, before, members, expected) => expect(plan(before, members)).toBe(expected));

  it('changes at most one voter, keeps at least one, and becomes stable', async () => {
    const names = [...'abcdefg'];
    const member = (name: string): fc.Arbitrary<MemberView> =>
      fc
        .record({
          isHere: fc.boolean(),
          isLeaving: fc.boolean(),
          isEphemeral: fc.boolean(),
          preference: fc.constantFrom('normal' as const, 'reluctant' as const, 'observer' as const),
          region: fc.constantFrom('x', 'y', 'z', undefined),
        })
        .map(({ isHere, isLeaving, ...rest }) =>
          view(name, { ...(isHere ? {} : away), isLeaving: isLeaving && isHere, ...rest }),
        );
    const some = fc.tuple(...names.map(member));
    await fc.assert(
      fc.property(fc.subarray(names, { minLength: 1 }), some, (voters, others) => {
        let before = configuration(voters.join(''));
        const self = before.voters[0] as MemberId;
        const members = others.map((other) =>
          other.id === self ? view(other.id, { region: other.region }) : other,
        );
        for (let step = 0; step < 30; step++) {
          const next = planConfiguration({ self, configuration: before, members, lastIndex: LAST }, RULES);
          if (next === undefined) return;
          expect(isWellFormed(next)).toBe(true);
          expect(votersChanged(before, next)).toBeLessThanOrEqual(1);
          expect(next.voters).toContain(self);
          before = next;
        }
        expect.unreachable('it changes for ever');
      }),
      { numRuns: 2_000 },
    );
  });
});

it('a leader in memory does not give a vote of the majority on disk to a member in memory', () => {
  const inMemory = { isEphemeral: true };
  const members = [view('a', inMemory), view('b'), view('c', away), view('d', inMemory)];
  expect(plan(configuration('abc', 'd'), members)).toBe('stay');
});

describe('while a voter catches up, a leader', () => {
  const behind = { match: (LAST - 500) as LogIndex };

  it('with a lower maxVoters demotes no voter that the quorum needs, and no better one instead', () => {
    const members = [view('a'), view('b', behind), view('c')];
    expect(plan(configuration('abc'), members, { ...RULES, maxVoters: 1 })).toBe('stay');
    const five = [view('a'), view('b', behind), view('c', behind), ...views('de')];
    expect(plan(configuration('abcde'), five, { ...RULES, maxVoters: 3 })).toBe('stay');
  });

  it('keeps the vote of an observer that the quorum needs', () => {
    const members = [view('a'), view('b', behind), view('c', { preference: 'observer' })];
    expect(plan(configuration('abc'), members)).toBe('stay');
  });
});

it('a leader with a lower maxVoters demotes a voter although all followers lag under load', () => {
  const behind = { match: (LAST - 500) as LogIndex };
  const members = [view('a'), view('b', behind), view('c', behind)];
  expect(plan(configuration('abc'), members, { ...RULES, maxVoters: 1 })).toBe('ab+c');
});

it('a leader on disk keeps the only other voter in memory while a learner is about to become the third', () => {
  const inMemory = { isEphemeral: true };
  const pair = [view('a'), view('b', inMemory)];
  expect(plan(configuration('ab'), pair)).toBe('a+b');
  const lagging = view('c', { ...inMemory, match: (LAST - 500) as LogIndex });
  expect(plan(configuration('ab', 'c'), [...pair, lagging])).toBe('stay');
  expect(plan(configuration('ab', 'c'), [...pair, { ...lagging, isStreaming: false }])).toBe('a+bc');
});
