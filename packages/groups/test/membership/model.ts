import type { Configuration, LogIndex, MemberId } from '@mosaik/raft';
import {
  type MembershipRules,
  type MemberView,
  planConfiguration,
} from '../../src/membership/reconfiguration.ts';

/** The function that selects the voters: `planConfiguration`, or one with a planted bug. */
export type Plan = typeof planConfiguration;

export interface ModelOptions {
  readonly nodes: number;
  /** Maximum number of disks that are lost in the whole history of a group. */
  readonly lostDisks: number;
  /** Whether logs are in memory, so that a process that ends loses its log. */
  readonly isEphemeral?: boolean;
  /** Whether the nodes are in different regions. Which ones changes at any time, as nodes are interchangeable. */
  readonly hasRegions?: boolean;
  readonly plan?: Plan;
}

export interface ModelResult {
  readonly states: number;
  /** Shortest history after which the group should recover and does not. */
  readonly counterexample: readonly string[] | undefined;
}

/** A node that has lost its disk returns as the next incarnation of its member. */
interface State {
  readonly incarnations: readonly number[];
  readonly up: readonly boolean[];
  readonly configuration: Configuration;
}

interface Step {
  readonly what: string;
  readonly to: State;
}

/** State of another node in the view of a leader, which can be wrong. */
type Belief = 'well' | 'lagging' | 'leaving' | 'away' | 'forgotten';

const RULES: MembershipRules = {
  maxVoters: 5,
  respondedWithinTicks: 2,
  demoteAfterTicks: 10,
  forgetAfterTicks: 100,
  promoteWithin: 10,
  demoteBeyond: 1_000,
};
const LAST = 5_000 as LogIndex;
const BELIEFS: Readonly<Record<Belief, Partial<MemberView>>> = {
  well: {},
  lagging: { match: 1 as LogIndex, isStreaming: false },
  leaving: { isLeaving: true },
  away: { isBonded: false, absentTicks: 20, silentTicks: 20 },
  forgotten: { isBonded: false, absentTicks: 200, silentTicks: 200 },
};

/**
 * Explores everything that can happen to a group of this size: nodes stop, start and lose their disks, and at any time the leader can change the
 * configuration according to its view of the others, which may be outdated.
 *
 * Each state is compared with plain Raft whose voters are always the first nodes. Where that has a quorum, this group must have one as well. It is
 * enough to consider one configuration at a time: an uncommitted entry may be in only some logs, but in any majority of the nodes, the one with the
 * longest log gets all votes, and its configuration is one of the reachable ones.
 */
export function exploreModel(options: ModelOptions): ModelResult {
  const first = canonical(initialState(options.nodes));
  const cameFrom = new Map<string, { readonly what: string; readonly from: string | undefined }>();
  cameFrom.set(keyOf(first), { what: 'formed', from: undefined });
  let frontier = [first];
  while (frontier.length > 0) {
    const next: State[] = [];
    for (const state of frontier) {
      const from = keyOf(state);
      if (isPlainRaftWorking(state) && !isWorking(state))
        return { states: cameFrom.size, counterexample: historyOf(from, cameFrom) };
      for (const { what, to: reached } of stepsFrom(state, options)) {
        const to = canonical(reached);
        const key = keyOf(to);
        if (cameFrom.has(key)) continue;
        cameFrom.set(key, { what, from });
        next.push(to);
      }
    }
    frontier = next;
  }
  return { states: cameFrom.size, counterexample: undefined };
}

function initialState(nodes: number): State {
  const members = Array.from({ length: nodes }, (_, node) => memberOf(node, 0));
  const voters = nodes === 4 ? 3 : nodes;
  return {
    incarnations: members.map(() => 0),
    up: members.map(() => true),
    configuration: { voters: members.slice(0, voters), learners: members.slice(voters) },
  };
}

function nodeOf(id: MemberId): number {
  return 'abcde'.indexOf(id[0] ?? '');
}

function memberOf(node: number, incarnation: number): MemberId {
  return `${'abcde'[node]}${incarnation}` as MemberId;
}

/** Whether a majority of the first members is running, each with its disk. */
function isPlainRaftWorking({ up, incarnations }: State): boolean {
  return up.filter((isUp, node) => isUp && incarnations[node] === 0).length > up.length / 2;
}

function isWorking({ up, incarnations, configuration: { voters } }: State): boolean {
  const present = up.map((isUp, node) => (isUp ? memberOf(node, incarnations[node] ?? 0) : undefined));
  return voters.filter((id) => present.includes(id)).length > voters.length / 2;
}

function* stepsFrom(state: State, options: ModelOptions): Generator<Step, void, void> {
  const { up, incarnations } = state;
  const lost = incarnations.reduce((sum, incarnation) => sum + incarnation, 0);
  for (const [node, isUp] of up.entries()) {
    const name = 'abcde'[node];
    const flipped = up.with(node, !isUp);
    if (!isUp) yield { what: `${name} starts`, to: { ...state, up: flipped } };
    else if (options.isEphemeral !== true) yield { what: `${name} stops`, to: { ...state, up: flipped } };
    if (lost < options.lostDisks && (isUp || options.isEphemeral !== true)) {
      const next = incarnations.with(node, (incarnations[node] ?? 0) + 1);
      yield {
        what: `${name} loses its disk`,
        to: { ...state, up: up.with(node, false), incarnations: next },
      };
    }
  }
  if (!isWorking(state)) return;
  // If several members are equally suitable, the rule selects the first or the last. Each node has this position in one of these orders.
  for (const first of up.keys())
    yield* changesFrom(
      reordered(state, [...up.keys(), ...up.keys()].slice(first, first + up.length)),
      options,
    );
}

/** All changes that a leader can make, for each voter as the leader and each possible view. */
function* changesFrom(state: State, options: ModelOptions): Generator<Step, void, void> {
  const { up, incarnations, configuration } = state;
  const plan = options.plan ?? planConfiguration;
  for (const [leader, isUp] of up.entries()) {
    const self = memberOf(leader, incarnations[leader] ?? 0);
    if (!isUp || !configuration.voters.includes(self)) continue;
    for (const beliefs of allBeliefs(state, leader, options)) {
      const members = viewsOf(state, beliefs, options);
      const next = plan({ self, configuration, members, lastIndex: LAST }, RULES);
      if (next === undefined) continue;
      const what = `${self} leads, believes ${beliefs.join(' ')}: ${next.voters.join(' ')} + ${next.learners.join(' ')}`;
      yield { what, to: { ...state, configuration: next } };
    }
  }
}

/** A running node can be in any state in the leader's view. A stopped one is either not noticed yet, or away. */
function allBeliefs(state: State, leader: number, { isEphemeral = false }: ModelOptions): Belief[][] {
  const { learners } = state.configuration;
  let all: Belief[][] = [[]];
  for (const [node, isUp] of state.up.entries()) {
    const possible: Belief[] = isUp ? ['well', 'lagging', 'away'] : ['well', 'away'];
    // A member in memory that leaves is lost, and a leader does not assume that by mistake.
    if (isUp && !isEphemeral) possible.push('leaving');
    // Nothing else depends on how long a node is away. Partitions end before a log in memory is given up.
    const isForgettable = isEphemeral ? !isUp : learners.some((id) => nodeOf(id) === node);
    if (isForgettable) possible.push('forgotten');
    const chosen = node === leader ? (['well'] as const) : possible;
    all = all.flatMap((beliefs) => chosen.map((belief) => [...beliefs, belief]));
  }
  return all;
}

function viewsOf(
  { incarnations, configuration }: State,
  beliefs: readonly Belief[],
  { isEphemeral = false, hasRegions = false }: ModelOptions,
): MemberView[] {
  const known = [...configuration.voters, ...configuration.learners];
  return beliefs.flatMap((belief, node) => {
    const now = incarnations[node] ?? 0;
    const region = hasRegions ? 'xxxyz'[node] : undefined;
    const view = { ...viewOf(memberOf(node, now), isEphemeral), region, ...BELIEFS[belief] };
    const earlier = Array.from({ length: now }, (_, incarnation) => memberOf(node, incarnation))
      .filter((id) => known.includes(id))
      .map((id) => ({ ...view, id, isBonded: false, isLeaving: false, isReplaced: view.isBonded }));
    return view.isBonded || known.includes(view.id) ? [view, ...earlier] : earlier;
  });
}

function viewOf(id: MemberId, isEphemeral: boolean): Omit<MemberView, 'region'> {
  return {
    id,
    isBonded: true,
    isReplaced: false,
    isLeaving: false,
    isEphemeral,
    preference: 'normal',
    absentTicks: 0,
    silentTicks: 0,
    match: LAST,
    isStreaming: true,
  };
}

/** The same state with its nodes in another order: node `order[0]` is the first one. */
function reordered({ incarnations, up, configuration }: State, order: readonly number[]): State {
  const renamed = (ids: readonly MemberId[]): MemberId[] =>
    ids.map((id) => memberOf(order.indexOf(nodeOf(id)), Number(id[1]))).sort();
  return {
    incarnations: order.map((node) => incarnations[node] ?? 0),
    up: order.map((node) => up[node] === true),
    configuration: {
      ...configuration,
      voters: renamed(configuration.voters),
      learners: renamed(configuration.learners),
    },
  };
}

/** Nodes are interchangeable. Of all states that differ only in their order, one is explored. */
function canonical(state: State): State {
  const { incarnations, up, configuration } = state;
  const kinds = up.map((isUp, node) => {
    const roles = [configuration.voters, configuration.learners].map((ids) =>
      ids.filter((id) => nodeOf(id) === node).map((id) => id[1]),
    );
    return `${isUp} ${incarnations[node]} ${roles.join(' ')}`;
  });
  const order = [...kinds.keys()].sort((a, b) => ((kinds[a] ?? '') < (kinds[b] ?? '') ? -1 : 1));
  return reordered(state, order);
}

function keyOf({ incarnations, up, configuration }: State): string {
  const nodes = incarnations.map((incarnation, node) => `${incarnation}${up[node] ? '+' : '-'}`).join('');
  return `${nodes} ${configuration.voters.join('')} ${configuration.learners.join('')} ${configuration.seats ?? ''}`;
}

function historyOf(
  last: string,
  cameFrom: ReadonlyMap<string, { readonly what: string; readonly from: string | undefined }>,
): readonly string[] {
  const history: string[] = [];
  for (let key: string | undefined = last; key !== undefined;) {
    const step = cameFrom.get(key);
    history.unshift(`${step?.what} (${key})`);
    key = step?.from;
  }
  return history;
}
