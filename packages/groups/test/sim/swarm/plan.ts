import { type Runtime, randomInt } from '@mosaik/primitives';
import type { LeadershipPreference } from '@mosaik/state-machine';
import type { NodeOptions } from '../cluster.ts';

/** Faults and other events. See `Faults`. */
export const FAULT_KINDS = [
  'blackout',
  'cut',
  'rotate',
  'reconnect',
  'heal',
  'crash',
  'stall',
  'stallDisk',
  'damage',
  'rot',
  'rollback',
  'splitRollback',
  'leave',
  'update',
  'join',
  'transfer',
  'failDisk',
  'recover',
] as const;

export type FaultKind = (typeof FAULT_KINDS)[number];

export type Weights = Readonly<Record<FaultKind, number>>;

/** The plan that follows from a seed. */
export interface Plan {
  /** Number of members that found the group. */
  readonly count: number;
  /** Maximum number of members that may join later. */
  readonly newcomers: number;
  /** Role of each member, including those that may join later. */
  readonly preferences: readonly LeadershipPreference[];
  readonly isDurable: boolean;
  readonly clients: number;
  readonly keys: number;
  readonly faults: number;
  /** Relative probability of each fault. */
  readonly weights: Weights;
  /** Maximum time between two faults, in ms. */
  readonly pauseMs: number;
  /** Logs are lost in any state of the group, even if it cannot be expected to survive that. */
  readonly isCareless: boolean;
  /** Usually so few that a voter with a blocked disk is demoted. */
  readonly demoteBehindEntries: number;
  readonly snapshotEvery: number;
  readonly retainEntries: number;
  readonly retainBytes: number;
  /** Usually none, so that logs are pruned while members fetch them. */
  readonly retainFetchedEntries: number;
  /** Duration of a sync of the disk, in ms. */
  readonly syncMs: number;
  /** Share of faults before which clients pause, so that the group becomes idle. */
  readonly hushes: number;
  /** Interval at which an idle group is checked. Usually never, so that only events wake it up. */
  readonly restMs: number;
  /** Duration of a tick, in ms. Default: that of the package. */
  readonly tickMs?: number;
}

const USUAL: Weights = {
  blackout: 0,
  cut: 0.25,
  rotate: 0.05,
  reconnect: 0.06,
  heal: 0.06,
  crash: 0.3,
  stall: 0.08,
  stallDisk: 0.07,
  damage: 0.1,
  rot: 0.15,
  rollback: 0.15,
  // Only if the plan requires it, as it takes seconds and the other faults have a similar effect.
  splitRollback: 0,
  leave: 0.06,
  update: 0.08,
  join: 0.06,
  transfer: 0.05,
  failDisk: 0.08,
  recover: 0.04,
};

/** Only these faults. */
export function only(weights: Partial<Weights>): Weights {
  const none = Object.fromEntries(FAULT_KINDS.map((kind) => [kind, 0])) as unknown as Weights;
  return { ...none, ...weights };
}

export function planOf(runtime: Runtime): Plan {
  const count = 1 + randomInt(runtime, 7);
  // Fewer than the founders. Otherwise they could found another group while they are cut off.
  const newcomers = runtime.random() < 0.4 ? 0 : Math.min(1 + randomInt(runtime, 2), Math.floor(count / 2));
  return {
    count,
    newcomers,
    preferences: preferencesOf(runtime, count, newcomers),
    isDurable: runtime.random() < 0.6,
    clients: 2 + randomInt(runtime, 5),
    keys: 2 + randomInt(runtime, 3),
    faults: 3 + randomInt(runtime, 10),
    weights: { ...USUAL, blackout: runtime.random() < 0.5 ? 0 : 0.1 },
    pauseMs: 2_000,
    isCareless: false,
    snapshotEvery: runtime.random() < 0.6 ? 20 + randomInt(runtime, 100) : 10_000,
    retainEntries: randomInt(runtime, 50),
    retainBytes: runtime.random() < 0.7 ? 1 + randomInt(runtime, 2_000) : 16_777_216,
    syncMs: runtime.random() < 0.5 ? 1 : 20 * runtime.random(),
    hushes: runtime.random() < 0.5 ? 0 : 0.5,
    restMs: runtime.random() < 0.7 ? Number.POSITIVE_INFINITY : 500 + 3_000 * runtime.random(),
    demoteBehindEntries: runtime.random() < 0.6 ? 10 + randomInt(runtime, 60) : 100_000,
    retainFetchedEntries: runtime.random() < 0.7 ? 0 : randomInt(runtime, 1_000),
  };
}

/** Founding needs a majority of the founders, so fewer than half of them are observers. */
function preferencesOf(runtime: Runtime, count: number, newcomers: number): LeadershipPreference[] {
  const isMixed = runtime.random() < 0.4;
  let observers = 0;
  return Array.from({ length: count + newcomers }, (_, index) => {
    const chance = isMixed ? runtime.random() : 1;
    const mayObserve = index >= count || observers < Math.floor((count - 1) / 2);
    if (chance < 0.25 && mayObserve) {
      observers++;
      return 'observer';
    }
    return chance < 0.5 ? { reluctant: 3 } : 'normal';
  });
}

/** A planted bug. */
export interface Mutant {
  /** Longest time for which a link stalls, so that other links overtake it. Default 0. */
  readonly linkStallMs?: number;
  readonly rules?: NodeOptions['rules'];
  readonly syncsFirst?: boolean;
  /** A member that has lost its log continues under the same identity. */
  readonly keepsIdentity?: boolean;
  /** Plans in which it can be visible. */
  readonly plan?: Partial<Plan>;
}
