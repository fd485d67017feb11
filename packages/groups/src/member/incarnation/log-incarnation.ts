import { createLog } from '@mosaik/primitives';
import {
  type CatchUpNeed,
  createRaft,
  type Leadership,
  type LogIndex,
  type MemberId,
  type Message,
  type Preference,
  type StoredState,
} from '@mosaik/raft';
import type { StorageDamagedError } from '@mosaik/raft-log';
import type { LeadershipPreference } from '@mosaik/state-machine';
import { type Applier, type ApplyObserver, MachineApplier, versionOf } from '@mosaik/state-machine/applier';
import { Fetcher } from '../../catch-up/fetcher.ts';
import { RetentionLeases } from '../../catch-up/retention-leases.ts';
import { CatchUpServer } from '../../catch-up/server.ts';
import { Proposals } from '../../driver/proposals.ts';
import { Replica } from '../../driver/replica.ts';
import { defaultPlacementRules, LeaderPlacement } from '../../membership/leader-placement.ts';
import { MembershipManager } from '../../membership/manager.ts';
import { membershipRules } from '../../membership/rules.ts';
import { ticksOf } from '../../options.ts';
import { type Lineage, termAfterRestart } from '../../wire/lineage.ts';
import { FollowerLag } from './follower-lag.ts';
import type { IncarnationHost } from './incarnation-host.ts';
import { beginLineage, type OpenedLog, restoreFrom } from './log-recovery.ts';
import { ELECTION_ROUND_TRIPS, type RoundTripKind, RoundTrips } from './round-trips.ts';
import { Snapshots } from './snapshots.ts';
import { Upgrades } from './upgrades.ts';

const log = createLog('groups:member');

/** A damaged log that stays in place for now. */
export interface DamagedLog {
  readonly damage: StorageDamagedError;
  /** Monotonic time at which the damage was found, in ms. */
  readonly foundAtMs: number;
}

interface IncarnationOptions {
  /** Default: the preference of the state machine. */
  readonly preference?: Preference | undefined;
  readonly damaged?: DamagedLog | undefined;
}

/** The components of an incarnation that belongs to a log lineage. */
export interface Components {
  readonly lineage: Lineage;
  readonly replica: Replica;
  readonly lag: FollowerLag;
  readonly applier: Applier<unknown, unknown, unknown>;
  readonly proposals: Proposals;
  readonly fetcher: Fetcher;
  readonly server: CatchUpServer;
  readonly manager: MembershipManager;
  readonly placement: LeaderPlacement;
  readonly snapshots: Snapshots;
  readonly upgrades: Upgrades;
}

/**
 * One incarnation of a member's log, from opening to closing. A new log has no lineage at first.
 *
 *     new ─ found, adopt ─▶ working ─▶ closed
 *     recovered ─────────▶ working
 */
export class LogIncarnation {
  readonly opened: OpenedLog;
  readonly preference: Preference;
  /** The damaged log in whose place this incarnation runs with a log in memory. */
  readonly damaged: DamagedLog | undefined;
  readonly #host: IncarnationHost;
  readonly #reluctantFactor: number;
  readonly #roundTrips: RoundTrips;
  #works: Components | undefined;
  #isBeginning = false;
  #isClosed = false;
  #isEstablished: boolean;
  /** The last term in which this member has committed an entry as the leader. */
  #ledTerm = 0;
  /** Size of the snapshot from which the state was restored, in bytes. */
  #restoredBytes = 0;
  /** The versions of the state machine in the last status: the active one, and the newest for which this member is ready. */
  #versions: readonly [number, number];

  constructor(host: IncarnationHost, opened: OpenedLog, { preference, damaged }: IncarnationOptions = {}) {
    this.#host = host;
    this.#roundTrips = new RoundTrips(host.peers, host.options.rttMs);
    this.damaged = damaged;
    this.opened = opened;
    this.#isEstablished = opened.isEstablished;
    this.#versions = [1, versionOf(host.machine)];
    const { leadership = 'normal' } = host.machine;
    this.preference = preference ?? preferenceOf(leadership);
    this.#reluctantFactor = typeof leadership === 'object' ? leadership.reluctant : 1;
  }

  get member(): MemberId {
    return this.opened.member;
  }

  /** Undefined while the log has no lineage. */
  get works(): Components | undefined {
    return this.#works;
  }

  get lineage(): Lineage | undefined {
    return this.#works?.lineage;
  }

  get isEstablished(): boolean {
    return this.#isEstablished;
  }

  /** Whether a lineage is being written into the log, or the state is being restored from it. */
  get isBeginning(): boolean {
    return this.#isBeginning;
  }

  get isLeader(): boolean {
    return this.#works?.replica.status.role === 'leader';
  }

  /** Returns the election timeout, which long round trips raise above the configured one. The one for the current round trips is in effect. */
  electionTimeoutMs(kind: RoundTripKind = 'current'): number {
    return Math.max(this.#host.settings.electionTimeoutMs, ELECTION_ROUND_TRIPS * this.roundTripMs(kind));
  }

  /** Returns the time in which a majority of the voters responds. */
  roundTripMs(kind: RoundTripKind = 'shortest'): number {
    const { voters = [] } = this.#works?.replica.status.configuration.configuration ?? {};
    return this.#roundTrips.majorityMs(voters, kind);
  }

  /** Restores the lineage and state in the log, if there are any. */
  async recover(stored: StoredState): Promise<void> {
    const { lineage } = this.opened;
    if (lineage !== undefined) await this.#work(lineage, stored);
  }

  /** Joins a lineage. `voters` are the first voters if this member founds it, otherwise empty. */
  async begin(lineage: Lineage, voters: readonly MemberId[]): Promise<void> {
    if (this.#isBeginning || this.#works !== undefined || this.#isClosed) return;
    this.#isBeginning = true;
    try {
      await this.#work(lineage, await beginLineage(this.opened, lineage, voters));
      if (voters.includes(this.member)) this.stopWaiting();
    } finally {
      this.#isBeginning = false;
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    const works = this.#works;
    works?.replica.stop();
    works?.fetcher.close();
    await works?.snapshots.close();
    await works?.server.close();
    await this.opened.log.close();
  }

  /**
   * Starts an election without waiting for the election timeout, by advancing the core's timer. Used when there is certainly no leader: in
   * a group that has just got a quorum, after the leader's process has ended, and after a split vote. This is safe, because members that still receive
   * messages from a leader reject the pre-votes.
   */
  stopWaiting(): void {
    const ticksMax = 2 * ticksOf(this.#host.settings, this.electionTimeoutMs()) + 2;
    const replica = this.#works?.replica;
    const before = replica?.status.role;
    if (before === undefined || before === 'leader') return;
    for (let tick = 0; tick < ticksMax && replica?.status.role === before; tick++)
      replica.tick('hastenElection');
  }

  async #work(lineage: Lineage, stored: StoredState): Promise<void> {
    const { machine, settings, runtime } = this.#host;
    const applier = new MachineApplier({
      machine,
      runtime,
      observer: this.#applyObserver(),
      rules: this.#host.options.rules?.applier,
      guard: settings.guardDeterminism,
      hashEvery: settings.compareStateEvery > 0 ? settings.compareStateEvery : undefined,
    });
    this.#restoredBytes = await restoreFrom(this.opened.log, applier, runtime);
    if (this.#isClosed) return;
    this.#works = this.#build(lineage, stored, applier);
    log('%s: lineage %s, founded at %d', this.member, lineage.id, lineage.foundedAtMs);
    this.#works.replica.poke();
  }

  /**
   * Forwards the results of applied entries to the member. Hashes that are completed after this incarnation has ended are dropped, because
   * another lineage may have started.
   */
  #applyObserver(): ApplyObserver<unknown> {
    const { applyObserver } = this.#host;
    return {
      ...applyObserver,
      hashed: (index, hash) => {
        if (!this.#isClosed) applyObserver.hashed?.(index, hash);
      },
    };
  }

  #build(lineage: Lineage, stored: StoredState, applier: Components['applier']): Components {
    const { runtime, peers, settings } = this.#host;
    const opened = this.opened.log;
    const replica = this.#createReplica(lineage, stored, applier);
    const leases = new RetentionLeases(runtime);
    const snapshots = new Snapshots({
      runtime,
      log: opened,
      lineage,
      replica,
      applier,
      settings,
      bytes: this.#restoredBytes,
      leases,
      fail: (error) => replica.fail(error),
      onSwitchStored: () => this.#host.onStatusChanged(),
    });
    const isOurs = (id: MemberId): boolean => peers.of(id)?.status.lineage?.id === lineage.id;
    const fetcher = this.#createFetcher(replica, snapshots, isOurs);
    const placement = this.#createPlacement(replica);
    const manager = new MembershipManager({
      runtime,
      tickMs: settings.tickMs,
      self: this.member,
      replica,
      peers,
      isOurs,
      isLeaving: () => this.#host.state === 'leaving',
      isEphemeral: () => this.#host.isEphemeral(),
      preference: this.preference,
      placement,
      regionOf: this.#host.options.regionOf,
      rules: membershipRules(settings),
    });
    const proposals = new Proposals({
      propose: (entries) => replica.propose(entries),
      runtime,
      majorityRttMs: () => this.roundTripMs(),
      onDue: () => replica.poke(),
      // Corrected if most clocks agree that this one is wrong.
      wallNow: () => this.#host.options.discovery.wallNow(),
      // A leader with a blocked disk stops applying. It needs a new entry to see that another disk is faster.
      applied: () =>
        replica.diskStalledForMs > settings.electionTimeoutMs ? replica.status.commit : replica.applied,
      isBehind: (entries) => replica.behindSinceMs(entries) !== undefined,
    });
    const server = new CatchUpServer({ runtime, log: opened, replica, leases });
    const upgrades = new Upgrades({
      runtime,
      machine: this.#host.machine,
      self: this.member,
      replica,
      applier,
      manager,
      peers,
      isOurs,
      isCaughtUp: () => this.#host.startup.isCaughtUp,
      guard: settings.guardDeterminism,
      asksMembers: this.#host.options.rules?.asksBeforeSwitch ?? true,
      onReady: () => this.#host.onStatusChanged(),
    });
    const own = { lineage, replica, applier, snapshots, lag: new FollowerLag(runtime, replica) };
    return { ...own, proposals, fetcher, server, manager, placement, upgrades };
  }

  #createFetcher(replica: Replica, snapshots: Snapshots, isOurs: (id: MemberId) => boolean): Fetcher {
    const { runtime, peers } = this.#host;
    return new Fetcher({
      runtime,
      log: this.opened.log,
      replica,
      members: () => peers.writers().flatMap(({ status }) => (isOurs(status.member) ? [status.member] : [])),
      isVoter: () => replica.status.configuration.configuration.voters.includes(replica.status.id),
      send: (to, message) => this.#host.send(to, message),
      lockSnapshots: () => snapshots.lock(),
      lastChunk: this.#host.options.lastChunk,
      trafficOf: (member) => peers.of(member)?.bond.bulkStats,
    });
  }

  #createPlacement(replica: Replica): LeaderPlacement {
    const { runtime, peers, options } = this.#host;
    return new LeaderPlacement({
      runtime,
      self: this.member,
      voters: () => replica.status.configuration.configuration.voters,
      rttMs: (id) => {
        const bonded = peers.of(id);
        return bonded && options.rttMs(bonded.bond.peer);
      },
      send: (to, message) => this.#host.send(to, message),
      rules: { ...defaultPlacementRules, ...options.rules?.placement },
    });
  }

  #createReplica(lineage: Lineage, stored: StoredState, applier: Components['applier']): Replica {
    const { settings, runtime, startup } = this.#host;
    const { discovery } = this.#host.options;
    const isRestarted = this.opened.lineage !== undefined && this.opened.log.recovered.last.index > 0;
    const heartbeatTicks = ticksOf(settings, settings.heartbeatMs);
    const raft = createRaft({
      rules: this.#host.options.rules?.raft ?? {},
      id: this.member,
      random: () => runtime.random(),
      stored,
      preference: this.preference,
      reluctantFactor: this.#reluctantFactor,
      recordsFirstVoters: true,
      heartbeatTicks,
      retainedBytesMax: settings.retainBytes,
      electionTicks: Math.max(heartbeatTicks + 1, ticksOf(settings, settings.electionTimeoutMs)),
      minElectionTicks: () => ticksOf(settings, this.electionTimeoutMs()),
      minTerm: (term) =>
        isRestarted && !startup.isCaughtUp ? termAfterRestart(lineage, term, discovery.wallNow()) : 0,
    });
    const host = this.#host;
    return new Replica({
      raft: host.options.watchCore?.(raft, { lineage: lineage.id, stored }) ?? raft,
      log: this.opened.log,
      applier,
      pauseEvery: settings.snapshotEvery,
      runtime,
      peerCount: () => host.peers.size,
      retainBytes: settings.retainBytes,
      applying: host.options.applying,
      sliceMs: host.options.rules?.sliceMs,
      bytesUntilPause: () => this.#works?.snapshots.bytesLeft ?? 0,
      restore: async () => {
        this.#restoredBytes = await restoreFrom(this.opened.log, applier, runtime);
      },
      observer: {
        send: (message) => this.#send(message),
        beforeOutput: () => {
          if (this.isLeader && this.#works?.upgrades.begin()) this.#works.proposals.flush();
          host.beforeOutput();
        },
        onLeadership: (leadership) => this.#onLeadership(leadership),
        onConfiguration: (configuration) => host.onConfiguration(configuration),
        onCatchUp: (need) => this.#onCatchUp(need),
        onApplied: (index) => this.#onApplied(index),
        onRestored: (index) => {
          this.#works?.snapshots.restored(index, this.#restoredBytes);
          host.onRestored();
        },
        onReads: (contexts) => host.onReads(contexts),
        onRefusedReads: (contexts) => host.onRefusedReads(contexts),
        onFailed: (error) => host.onFailed(error),
      },
    });
  }

  #send(message: Message): void {
    this.#host.send(message.to, { kind: 'raft', message });
  }

  #onLeadership(leadership: Leadership): void {
    this.#works?.manager.reset();
    if (leadership.role === 'leader') this.#works?.placement.begin();
    else this.#works?.proposals.clear();
    this.#host.onLeadership(leadership);
  }

  #onCatchUp(need: CatchUpNeed): void {
    void this.#works?.fetcher.fetch(need);
  }

  #onApplied(index: LogIndex): void {
    const isNew = !this.#isEstablished && index > 0;
    if (isNew) this.#isEstablished = true;
    // The others compare the log of a new leader with their committed entries, see `LineageResolution.requireKept`.
    const { isEstablished: leads, term } = (this.#works as Components).replica.status;
    const isNewLeader = leads && term !== this.#ledTerm;
    if (isNewLeader) this.#ledTerm = term;
    if (this.#haveVersionsChanged() || isNew || isNewLeader) this.#host.onStatusChanged();
    this.#host.onApplied(index);
    this.#works?.snapshots.applied(index);
    this.#works?.upgrades.applied();
  }

  #haveVersionsChanged(): boolean {
    const [active, ready] = this.#versions;
    const { applier, upgrades } = this.#works as Components;
    if (applier.version === active && upgrades.ready === ready) return false;
    this.#versions = [applier.version, upgrades.ready];
    return true;
  }
}

function preferenceOf(leadership: LeadershipPreference): Preference {
  return typeof leadership === 'object' ? 'reluctant' : leadership;
}
