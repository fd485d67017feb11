import {
  type Condition,
  createWatch,
  type GroupId,
  type PeerId,
  requireKnownOptions,
  requireSwitches,
  requireWaitOptions,
  SingleRun,
  type SpanOptions,
  shortId,
  throwIfAborted,
  traced,
  type WaitOptions,
  type Watch,
  type WatchSource,
} from '@mosaik/primitives';
import type { Configuration, LogIndex, Term } from '@mosaik/raft';
import type { Durability } from '@mosaik/raft-log';
import { versionOf } from '@mosaik/state-machine/applier';
import { Commands } from './client/commands.ts';
import type { ExecuteOptions } from './client/execute-options.ts';
import {
  GroupClosedError,
  GroupFailedError,
  LeadershipError,
  outcomesOfUnsent,
  ReadOnlyError,
} from './errors.ts';
import type {
  BondView,
  CloseOptions,
  Consistency,
  Executed,
  Group,
  GroupConditions,
  GroupReason,
  GroupStats,
  IndexRange,
  LogView,
  Queried,
  Reverted,
  VersionView,
} from './group.ts';
import { BondViews, roleOf } from './member/bond-views.ts';
import { diagnose } from './member/diagnosis.ts';
import { leaveWithSlot } from './member/leaving/handover-slots.ts';
import { untilAnswered } from './member/leaving/last-commands.ts';
import type { Member } from './member/member.ts';
import { Queries } from './queries.ts';

const NOBODY: Configuration = { voters: [], learners: [] };

interface HandleOptions {
  readonly member: Member;
  readonly durability: Durability;
  /** Releases the resources that serve the member. */
  readonly onClosed: () => void;
}

const TRANSFER_REFUSALS = {
  notLeader: 'this member does not lead',
  notVoter: 'the target is not a voter',
  transferring: 'a transfer to another member is in progress',
} as const;

/** The public handle of a member. It adds types to the member, which works on encoded commands. */
export class GroupHandle<Command, Result, Query, Answer> implements Group<Command, Result, Query, Answer> {
  readonly durability: Durability;
  readonly #member: Member;
  readonly #options: HandleOptions;
  readonly #queries: Queries;
  readonly #commands: Commands;
  readonly #bonds: BondViews;
  readonly #log: WatchSource<LogView>;
  /** Describes the commits of this group in traces. */
  readonly #span: SpanOptions;
  readonly #closing = new SingleRun();
  /** All conditions share one error, because creating thousands would pause the event loop. */
  #endOfConditions: Error | undefined;
  /** Aborted when closing must no longer wait for other members. */
  readonly #hurry = new AbortController();

  constructor(options: HandleOptions) {
    const { member } = options;
    this.#member = member;
    this.#options = options;
    this.#bonds = new BondViews(member);
    this.durability = options.durability;
    this.#span = { kind: 'INTERNAL', attributes: { 'mosaik.group': shortId(member.id) } };
    this.#commands = new Commands({
      runtime: member.runtime,
      session: member.session,
      codec: member.machine.codecs.command,
      maxPending: member.settings.maxPendingCommands,
      maxBytes: member.settings.maxCommandBytes,
      requireOpen: (unsent) => {
        requireWriter(member);
        this.#requireOpen(unsent);
      },
    });
    this.#queries = new Queries(
      member,
      () => this.#requireOpen([]),
      () => this.#end([]),
    );
    this.#log = createWatch(this.#logView(), { equals: isSameLog });
    member.changes.subscribe(() => this.#refresh());
  }

  get id(): GroupId {
    return this.#member.id;
  }

  get configuration(): Configuration {
    const { voters, learners } = this.#member.works?.replica.status.configuration.configuration ?? NOBODY;
    return { voters: [...voters], learners: [...learners] };
  }

  execute(command: Command, options?: ExecuteOptions): Promise<Executed<Result>> {
    const run = () => this.#commands.runOne(command, options) as Promise<Executed<Result>>;
    return traced('commit', this.#span, run);
  }

  executeMany(commands: readonly Command[], options?: ExecuteOptions): Promise<readonly Executed<Result>[]> {
    const run = () => this.#commands.run(commands, options) as Promise<readonly Executed<Result>[]>;
    return traced('commit', this.#span, run);
  }

  async feed(command: Command, options?: WaitOptions): Promise<LogIndex> {
    return (await this.execute(command, options)).index;
  }

  async feedMany(commands: readonly Command[], options?: WaitOptions): Promise<IndexRange> {
    const executed = await this.executeMany(commands, options);
    const [first, last] = [executed[0], executed.at(-1)];
    const { applied } = this.#logView();
    return { from: first?.index ?? applied, to: last?.index ?? applied };
  }

  query(query: Query, consistency: Consistency, options?: WaitOptions): Promise<Queried<Answer>> {
    return this.#queries.run(query, consistency, options) as Promise<Queried<Answer>>;
  }

  when(): GroupConditions {
    const member = this.#member;
    const condition = (text: string, check: () => boolean): Condition =>
      member.changes.condition(text, check, () => (this.#endOfConditions ??= this.#end([])));
    const { changes } = member.leaders;
    return {
      isLeader: () => condition('this member leads', () => member.isLeader),
      isFollower: () =>
        condition('this member follows', () => member.leader !== undefined && !member.isLeader),
      leaderElected: () => condition('a leader is elected', () => member.leader !== undefined),
      leaderChanged: () => condition('leadership has changed', () => member.leaders.changes > changes),
      leaderIs: (peer) =>
        condition(
          `${shortId(peer)} leads`,
          () => member.leader !== undefined && member.peers.peerOf(member.leader) === peer,
        ),
      online: () => condition('the group is online', () => member.isOnline),
      caughtUp: () => condition('this member has caught up', () => member.startup.isCaughtUp),
      upgraded: () => condition('the group applies the version of this program', () => this.#isUpgraded()),
      offline: () => condition('the group is offline', () => !member.isOnline),
      failed: () => condition('this member has failed', () => member.failure !== undefined),
      reverted: ({ after = 0 } = {}) =>
        condition(`more than ${after} log lineages were discarded`, () => member.reversions.count > after),
      committed: () => ({
        reaches: (position) => {
          const index = typeof position === 'number' ? position : position.to;
          const applied = (): number => member.works?.replica.applied ?? 0;
          return condition(`entry ${index} is applied`, () => applied() >= index);
        },
      }),
    };
  }

  bonds(): Watch<readonly BondView[]> {
    return this.#bonds.read();
  }

  log(): Watch<LogView> {
    return this.#log;
  }

  why(): GroupReason {
    return diagnose(this.#member);
  }

  reverted(): readonly Reverted<Command>[] {
    return this.#member.reversions.read() as readonly Reverted<Command>[];
  }

  get roundTripMs(): number {
    return this.#member.incarnation?.roundTripMs() ?? 0;
  }

  get stats(): GroupStats {
    const member = this.#member;
    const works = member.works;
    const { voters, learners } = this.configuration;
    return {
      member: member.incarnation?.member,
      role: roleOf(member, member.incarnation?.member),
      epoch: works?.lineage.recovery?.epoch ?? 0,
      leader: member.leader === undefined ? undefined : member.peers.peerOf(member.leader),
      term: this.#logView().term,
      bonds: member.peers.size,
      voters,
      learners,
      log: this.#logView(),
      pendingCommands: member.session.length,
      pendingReads: member.reads.length,
      leaderChanges: member.leaders.changes,
      snapshotsTaken: works?.snapshots.taken ?? 0,
      snapshotsFetched: works?.fetcher.fetchedSnapshots ?? 0,
      snapshotChunksServed: works?.server.servedChunks ?? 0,
      entriesFetched: works?.fetcher.fetchedEntries ?? 0,
      isResting: member.quiescence.isResting,
      version: this.#versions(),
      divergence: member.divergence,
      damagedLog: member.damage.where,
    };
  }

  #isUpgraded(): boolean {
    const { active, own } = this.#versions();
    const { startup, works } = this.#member;
    return active === own && startup.isCaughtUp && works?.snapshots.isSwitchStored === true;
  }

  #versions(): VersionView {
    const { machine, incarnation, peers } = this.#member;
    const { works } = incarnation ?? {};
    return {
      active: works?.applier.version ?? 1,
      own: versionOf(machine),
      awaited: (works?.upgrades.awaited ?? []).map((id) => peers.peerOf(id)),
    };
  }

  async transferLeadership(to?: PeerId, options: WaitOptions = {}): Promise<void> {
    requireWaitOptions(options);
    throwIfAborted(options.signal, 'transferring the leadership');
    const member = this.#member;
    const works = member.works;
    if (works === undefined || !member.isLeader) throw new LeadershipError('this member does not lead');
    if (to !== undefined && this.when().leaderIs(to).isMet) return;
    if (to === undefined) {
      if (!works.manager.transferLeadership()) throw new LeadershipError('no other member can lead now');
    } else {
      const successor = this.configuration.voters.find((id) => member.peers.peerOf(id) === to);
      if (successor === undefined) throw new LeadershipError(`${shortId(to)} is not a voter`);
      const result = works.replica.transferLeadership(successor);
      if (!result.ok) throw new LeadershipError(TRANSFER_REFUSALS[result.reason]);
    }
    await this.#untilHandedOver(options);
    if (to !== undefined && !this.when().leaderIs(to).isMet)
      throw new LeadershipError(`a member other than ${shortId(to)} has taken over`);
  }

  /**
   * Waits until another member is the leader. The core gives up on a transfer target after one election timeout. A target that
   * started its election in time may need a second one to win.
   */
  async #untilHandedOver({ signal }: WaitOptions): Promise<void> {
    const { runtime, settings } = this.#member;
    const limit = new AbortController();
    const timer = runtime.setTimer(2 * settings.electionTimeoutMs, () => limit.abort());
    const either = signal === undefined ? limit.signal : AbortSignal.any([signal, limit.signal]);
    try {
      await this.when().isFollower().wait({ signal: either });
    } catch (thrown) {
      if (limit.signal.aborted && signal?.aborted !== true)
        throw new LeadershipError('the other member did not take over in time');
      throw thrown;
    } finally {
      timer.cancel();
    }
  }

  async close(options: CloseOptions = {}): Promise<void> {
    const { signal, forGood } = options;
    requireKnownOptions(options, { signal, forGood });
    requireSwitches({ forGood });
    const onAbort = (): void => this.#hurry.abort();
    if (signal?.aborted === true) onAbort();
    signal?.addEventListener('abort', onAbort, { once: true });
    try {
      await this.#closing.start(() => this.#close(forGood));
    } finally {
      signal?.removeEventListener('abort', onAbort);
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(forGood?: boolean): Promise<void> {
    const { leaves } = this.#member.options;
    if (leaves.spendItems() !== undefined) await leaves.admit();
    if (this.#member.session.length > 0) await untilAnswered(this.#member, this.#hurry.signal);
    const ended = this.#commands.close((outcomes) => new GroupClosedError('the group was closed', outcomes));
    try {
      await leaveWithSlot(this.#member, this.#hurry.signal, forGood);
    } finally {
      await ended;
      this.#options.onClosed();
      this.#bonds.watch.close();
      this.#log.close();
    }
  }

  #requireOpen(unsent: readonly unknown[]): void {
    const end = this.#end(unsent);
    if (end !== undefined) throw end;
    if (this.#closing.isStarted || this.#member.options.isNodeClosing())
      throw new GroupClosedError('the group is closed', outcomesOfUnsent(unsent));
  }

  /** Returns the error for all further calls once the member has ended, otherwise undefined. */
  #end(unsent: readonly unknown[]): GroupFailedError | GroupClosedError | undefined {
    const { state, failure } = this.#member;
    if (failure !== undefined) return new GroupFailedError(failure, outcomesOfUnsent(unsent));
    return state === 'closed'
      ? new GroupClosedError('the group is closed', outcomesOfUnsent(unsent))
      : undefined;
  }

  #refresh(): void {
    if (this.#member.failure !== undefined) {
      const { failure } = this.#member;
      void this.#commands.close((outcomes) => new GroupFailedError(failure, outcomes));
    }
    if (this.#bonds.watch.isClosed) return;
    this.#bonds.refresh();
    this.#log.set(this.#logView());
    if (this.#member.failure !== undefined) for (const watch of [this.#bonds.watch, this.#log]) watch.close();
  }

  #logView(): LogView {
    const works = this.#member.works;
    if (works === undefined) return EMPTY_LOG;
    const { term, lastIndex, commit } = works.replica.status;
    const snapshot = works.snapshots.lastIndex as LogIndex;
    return { term, lastIndex, committed: commit, applied: works.replica.applied, snapshot };
  }
}

const ZERO = 0 as LogIndex;
const EMPTY_LOG: LogView = {
  term: 0 as Term,
  lastIndex: ZERO,
  committed: ZERO,
  applied: ZERO,
  snapshot: ZERO,
};

function isSameLog(a: LogView, b: LogView): boolean {
  return (Object.keys(a) as (keyof LogView)[]).every((field) => a[field] === b[field]);
}

/** @throws {ReadOnlyError} when a member may only read. */
function requireWriter({ options, writers }: Member): void {
  if (options.mayWrite()) return;
  const isOfKey = writers.keys?.maySign === false;
  throw new ReadOnlyError(
    `this member can only read: ${isOfKey ? 'its key permits nothing else' : 'it has no valid ticket for writing'}`,
  );
}
