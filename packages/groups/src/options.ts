import type { AllTicketRules, Discovery, PeerInfo } from '@mosaik/discovery';
import {
  type AllOptions,
  InvalidArgumentError,
  requireInteger,
  requireKnownOptions,
  requirePositive,
} from '@mosaik/primitives';
import type { Raft, Rules, StoredState } from '@mosaik/raft';
import type { Storage } from '@mosaik/raft-log';
import type { StateMachine } from '@mosaik/state-machine';
import type { ApplierRules } from '@mosaik/state-machine/applier';
import type { Transport } from '@mosaik/transport';
import { MAY_VOTE } from '#platform/may-vote';
import type { GroupKey } from './bonds/key.ts';
import type { BondOptions } from './bonds/options.ts';
import { PENDING_COMMANDS_MAX } from './client/limits.ts';
import { safeguards } from './development.ts';
import type { QuiescenceRules } from './member/test-overrides.ts';
import type { PlacementRules } from './membership/leader-placement.ts';

/** Timing defaults for all groups of a node. A group's `consensus` options override them. */
export interface GroupTimes extends Pick<ConsensusOptions, 'heartbeatMs' | 'electionTimeoutMs'> {
  /**
   * Interval of the timer that all groups of this node share, in ms. All other durations are rounded to multiples of it. Members may use
   * slightly different values. Default 50. `Network.create` uses the value of its preset, which is 100 for `lan`.
   */
  readonly tickMs?: number | undefined;
}

/** Options of {@link createGroups}. */
export interface GroupsOptions extends GroupTimes {
  /** Transport of this node. Its owner closes it. */
  readonly transport: Transport;
  /** Discovery of this node, through which members find each other. Its owner closes it. */
  readonly discovery: Discovery;
  /** Options for the connections between members. */
  readonly bonds?: BondOptions | undefined;
}

/** The state with which a Raft core started. */
export interface CoreBeginning {
  readonly lineage: string;
  readonly stored: StoredState;
}

/** Parts that tests replace to prove that they detect a missing safety rule. Not part of the public API. */
export interface GroupsTestOptions {
  readonly rules?: {
    readonly raft?: Partial<Rules>;
    readonly applier?: Partial<ApplierRules>;
    readonly quiescence?: Partial<QuiescenceRules>;
    readonly placement?: Partial<PlacementRules>;
    /** Members repeat to each other up to which command they have received results. Default true. */
    readonly remindsMembers?: boolean;
    /** A leader notifies leaving members that are not in its configuration. Default true. */
    readonly releasesLeavers?: boolean;
    /** With 0, a member pauses within all log entries, although simulated commands take no time. */
    readonly sliceMs?: number | undefined;
    /** A group only switches to a version of its state machine that all members have. Default true. */
    readonly asksBeforeSwitch?: boolean;
  };
  /** Wraps a Raft core to observe its inputs and outputs. */
  readonly watchCore?: ((raft: Raft, began: CoreBeginning) => Raft) | undefined;
}

/** Consensus options of a group. Members may use different values, and a rolling restart can change them. */
export interface ConsensusOptions {
  /**
   * Number of members without a log that must be present to found the group. They become the first voters. Has no effect once the group
   * exists.
   *
   * Use a majority of the members or more, and 1 only if the group always has a single member. With a smaller number, members that have lost
   * their disks can found a second group while the others are stopped. When these return, acknowledged commands of the second group are lost.
   *
   * Default: 1 if the network knows that the group is new, otherwise a majority of `maxVoters`.
   */
  readonly founders?: number | undefined;
  /** Maximum number of voters, an odd number. Further members are learners. Default 5. */
  readonly maxVoters?: number | undefined;
  /**
   * Whether this member may vote, lead and found the group. If not, it can still read and write, and the group does not depend on it.
   * Default `true`, in browsers `false`.
   */
  readonly mayVote?: boolean | undefined;
  /**
   * Whether an idle group may stop its heartbeats. If its leader then hangs or loses power, a new one is elected within five seconds with
   * the default timing, or about one second after the next command. With `false`, this takes about one second in any case, and each member
   * exchanges five messages per second with the leader. Default `true`.
   */
  readonly mayRest?: boolean | undefined;
  /** Interval between leader heartbeats, in ms. Commits are announced at once, not with the next heartbeat. Default 200. */
  readonly heartbeatMs?: number | undefined;
  /**
   * Time without a message from the leader after which a member starts an election, in ms. Each member waits a random time between this and
   * twice this. A lower value means faster failover, but more elections caused by slow networks and disks. Must be at least three
   * heartbeats. If ten measured round trips to a majority take longer, the difference is added. Default 600.
   */
  readonly electionTimeoutMs?: number | undefined;
  /**
   * A voter that has been silent for longer than this is replaced if another member is available, in ms. Default `3 * electionTimeoutMs`.
   */
  readonly demoteAfterMs?: number | undefined;
  /**
   * A voter that lacks more entries than this is replaced if another member is available, even if it responds. Must be at least 2, and
   * should exceed the number of entries that arrive while a disk stalls or a snapshot is fetched. Default 100000.
   */
  readonly demoteBehindEntries?: number | undefined;
  /** A learner, or a member with its log in memory, is removed from the group after an absence of this duration, in ms. Default 60000. */
  readonly forgetAfterMs?: number | undefined;
  /**
   * Number of applied entries after which a member takes a snapshot. It takes one earlier if they exceed 16 MiB. If the state
   * exceeds 32 MiB, snapshots are rarer the larger it is, because each one writes the whole state to disk. Default 10000. Unless you raise it, the members
   * also take one 10 to 20 s after the entries have exceeded 128 KiB and eight times the state, so that a small state opens quickly.
   */
  readonly snapshotEvery?: number | undefined;
  /**
   * Number of entries to keep before the snapshot, for members that are slightly behind. Large ones are only kept since the previous snapshot.
   * A state above 32 MiB raises the number in proportion, as long as the entries take at most an eighth of its size. Default 10000.
   */
  readonly retainEntries?: number | undefined;
  /**
   * Number of additional entries to keep while other members fetch state from this one. They protect the entries after each snapshot or
   * entry that was requested in the last 60 seconds. Must exceed the number of entries that arrive while a member fetches the whole state,
   * otherwise that member never catches up. If the state exceeds 32 MiB, the number grows in proportion. Default 100000.
   */
  readonly retainFetchedEntries?: number | undefined;
  /**
   * Maximum size of the applied entries that a leader keeps in memory for members that lag behind, in bytes. Members that are further behind
   * fetch entries from all members. Default 16 MiB.
   */
  readonly retainBytes?: number | undefined;
  /**
   * Maximum time for which a leaving member waits for the others to take over leadership and, if it leaves for good, to remove its vote, in
   * ms. Should be longer than `demoteAfterMs`, because a vote is only removed when the other voters can do without it. Default 5000.
   * A voter that does not return waits up to twelve times as long if the group would end with it, and other members can still take over.
   * Periods in which a successor fetches from it do not count, up to 120 in total. A voter on disk waits up to twelve times as long while
   * learners catch up and take over the votes that the quorum needs. Pending commands that wait for a snapshot add up to three times this time,
   * unless the group would end with this member and has another voter.
   */
  readonly leaveTimeoutMs?: number | undefined;
  /**
   * Members compare hashes of their states at log indices that are multiples of this number; 0 disables the comparison. Members with
   * different values compare at common multiples. A state machine without a `hash` function encodes its whole state for each comparison.
   * Default 256 if `NODE_ENV` is `development` or `test` when the package is loaded, otherwise 0.
   */
  readonly compareStateEvery?: number | undefined;
  /**
   * Clocks, randomness and I/O throw inside `apply`, with an error that names the alternative. Costs up to 50 µs per batch of
   * commands. Default `true`, or `false` if `NODE_ENV` is `production` when the package is loaded. Collections and queues without a migration
   * default to `false`, unless `NODE_ENV` is `test`.
   */
  readonly guardDeterminism?: boolean | undefined;
  /** Maximum number of pending commands of this member, and of pending strong queries. Further ones are refused. Default 100000. */
  readonly maxPendingCommands?: number | undefined;
  /** Maximum size of an encoded command, in bytes. At most 15 MiB. Default 1 MiB. */
  readonly maxCommandBytes?: number | undefined;
}

/** Options for joining a group. */
export interface JoinOptions<Command, Result, Query, Answer> {
  /**
   * The secret that all members share: a key, 32 bytes, 64 hexadecimal digits, or any other string, which is hashed. With a {@link writeKey},
   * members that only have its `readKey` can read but not write, vote or lead.
   */
  readonly key: GroupKey | string | Uint8Array;
  /** Name of the group. Part of the group's id: groups with the same key and different names are different groups. Default none. */
  readonly name?: string | undefined;
  /** The state machine that the group replicates. Its signature is part of the group's id. */
  readonly machine: StateMachine<Command, Result, Query, Answer>;
  /** Where this member keeps its log. Default `memory()`. */
  readonly storage?: Storage | undefined;
  /** Consensus and log options of this member. */
  readonly consensus?: ConsensusOptions | undefined;
  /** Additional check for peers that hold the group key. It runs again when the peer's catalog entry changes. */
  readonly acceptIf?: ((peer: PeerInfo) => boolean) | undefined;
  /**
   * Tickets that a peer must carry to be a member, in addition to the key and to `acceptIf`. Part of the group's id. This node needs a
   * valid ticket as well: add it with `discovery.addTicket`. A string only names rules, as part of the id; `acceptIf` then has to check
   * them. With a list of rules, a peer needs a ticket for each.
   */
  readonly ticketRules?: AllTicketRules | string | undefined;
  /**
   * Tickets that a member needs in addition to write, vote and lead. Members without them can only read. Part of the group's id. Renew the
   * tickets in time: without a majority of voters that have valid ones, commands wait. Default none.
   */
  readonly writerTicketRules?: AllTicketRules | undefined;
  /**
   * Whether joining waits until this member has applied everything that was committed when it joined, like `when().caughtUp()`. Otherwise
   * it resolves without a leader, and the member's first queries wait. Default false.
   */
  readonly waitUntilCaughtUp?: boolean | undefined;
  /**
   * What this member does if it has no log and the group may not exist yet. Default `auto`.
   *
   * - `auto`: founds the group once it is certain that none exists. The network grants the right to found it to one member.
   * - `never`: only joins an existing group.
   * - `anew`: like `auto`, but ignores members that have the group on disk and are not running. Use it only if their data is lost: if a
   *   majority of them returns, their older log lineage replaces the new one.
   */
  readonly found?: 'auto' | 'never' | 'anew' | undefined;
  /** Leaves the group when this signal is aborted. */
  readonly signal?: AbortSignal | undefined;
}

/** The names of {@link JoinOptions}. */
export const JOIN_OPTIONS: AllOptions<JoinOptions<never, never, never, never>> = {
  key: true,
  name: true,
  machine: true,
  storage: true,
  consensus: { founders: true, maxVoters: true },
  acceptIf: true,
  ticketRules: true,
  writerTicketRules: true,
  waitUntilCaughtUp: true,
  found: true,
  signal: true,
};

export type ConsensusSettings = {
  readonly [Name in keyof ConsensusOptions]-?: NonNullable<ConsensusOptions[Name]>;
} & { readonly tickMs: number };

const FLAGS: ReadonlySet<string> = new Set(['mayVote', 'mayRest', 'guardDeterminism']);

export const DEFAULT_TICK_MS = 50;
/** Highest value of `maxCommandBytes`. A log entry must fit into one frame of a bulk link, which has 16 MiB. */
const COMMAND_BYTES_MAX = 15 * 1024 * 1024;

/**
 * Validates the options and fills in the defaults.
 *
 * @throws {InvalidArgumentError} when an option is out of range or does not exist.
 */
export function consensusSettings(options: ConsensusOptions = {}, times: GroupTimes = {}): ConsensusSettings {
  const { tickMs = DEFAULT_TICK_MS } = times;
  const electionTimeoutMs = options.electionTimeoutMs ?? times.electionTimeoutMs ?? 600;
  const settings: ConsensusSettings = {
    tickMs,
    founders: options.founders ?? 1,
    maxVoters: options.maxVoters ?? 5,
    mayVote: options.mayVote ?? MAY_VOTE,
    mayRest: options.mayRest ?? true,
    heartbeatMs: options.heartbeatMs ?? times.heartbeatMs ?? 200,
    electionTimeoutMs,
    demoteAfterMs: options.demoteAfterMs ?? 3 * electionTimeoutMs,
    demoteBehindEntries: options.demoteBehindEntries ?? 100_000,
    forgetAfterMs: options.forgetAfterMs ?? 60_000,
    ...retention(options),
    leaveTimeoutMs: options.leaveTimeoutMs ?? 5_000,
    compareStateEvery: options.compareStateEvery ?? safeguards.compareStateEvery,
    guardDeterminism: options.guardDeterminism ?? safeguards.guardDeterminism,
    maxPendingCommands: options.maxPendingCommands ?? PENDING_COMMANDS_MAX,
    maxCommandBytes: options.maxCommandBytes ?? 1024 * 1024,
  };
  requireKnownOptions(options, settings, 'consensus');
  checkSettings(settings);
  return settings;
}

/** Default of {@link ConsensusOptions.snapshotEvery}. */
export const SNAPSHOT_EVERY = 10_000;

/** Settings for how much of the log is kept. */
function retention({
  snapshotEvery = SNAPSHOT_EVERY,
  retainEntries = 10_000,
  retainFetchedEntries = 100_000,
  retainBytes = 16 * 1024 * 1024,
}: ConsensusOptions) {
  return { snapshotEvery, retainEntries, retainFetchedEntries, retainBytes };
}

/** Settings that may be 0, which disables them. */
function countsOf(settings: ConsensusSettings): Readonly<Record<string, number>> {
  const { retainEntries, retainFetchedEntries, compareStateEvery } = settings;
  return { retainEntries, retainFetchedEntries, compareStateEvery };
}

function checkSettings(settings: ConsensusSettings): void {
  const { founders, maxVoters, heartbeatMs, electionTimeoutMs, demoteBehindEntries } = settings;
  const counts = countsOf(settings);
  for (const [name, value] of Object.entries(settings)) {
    if (FLAGS.has(name) && typeof value !== 'boolean')
      throw new InvalidArgumentError(name, 'must be true or false', value);
    if (!FLAGS.has(name) && !(name in counts)) requirePositive(name, value as number);
  }
  for (const [name, value] of Object.entries({ founders, maxVoters, demoteBehindEntries, ...counts })) {
    requireInteger(name, name in counts ? 0 : 1, value);
  }
  requireInteger('maxCommandBytes', 1, settings.maxCommandBytes, COMMAND_BYTES_MAX);
  if (maxVoters % 2 === 0) throw new InvalidArgumentError('maxVoters', 'must be an odd number', maxVoters);
  if (demoteBehindEntries < 2)
    throw new InvalidArgumentError('demoteBehindEntries', 'must be at least 2', demoteBehindEntries);
  if (electionTimeoutMs < 3 * heartbeatMs)
    throw new InvalidArgumentError(
      'electionTimeoutMs',
      `must be at least three times heartbeatMs (${heartbeatMs})`,
      electionTimeoutMs,
    );
}

/** Converts a duration to ticks, at least one. */
export function ticksOf(settings: ConsensusSettings, durationMs: number): number {
  return Math.max(1, Math.round(durationMs / settings.tickMs));
}
