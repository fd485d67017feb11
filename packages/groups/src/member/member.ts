import type { PeerInfo } from '@mosaik/discovery';
import { createLog, DecodeError, type PeerId, toError } from '@mosaik/primitives';
import type { Leadership, LogIndex, MemberId } from '@mosaik/raft';
import type { ApplyObserver } from '@mosaik/state-machine/applier';
import type { Bond, BondEnd, BondedGroup, BondRefusal } from '../bonds/bond.ts';
import type { CommandSession } from '../client/session.ts';
import { GroupCode } from '../codes.ts';
import type { Reads } from '../driver/reads.ts';
import { ticksOf } from '../options.ts';
import { haveCommonStart } from '../wire/lineage.ts';
import { MemberAdmission } from './admission.ts';
import { createApplyObserver, createStateHashes } from './apply-observer.ts';
import { createReads, createSession } from './client-session.ts';
import { MemberContext } from './context.ts';
import type { IncarnationHost } from './incarnation/incarnation-host.ts';
import type { Components, LogIncarnation } from './incarnation/log-incarnation.ts';
import { openIncarnation } from './incarnation/open-incarnation.ts';
import { Acknowledgements } from './integrity/acknowledgements.ts';
import { Corruption } from './integrity/corruption.ts';
import { Reversions } from './integrity/discarded-lineage.ts';
import { LineageResolution } from './integrity/lineage-resolution.ts';
import { LogReplacement } from './integrity/log-replacement.ts';
import { closeUnlessStalled, reviewDisk } from './integrity/stalled-disk.ts';
import type { StateHashes } from './integrity/state-hashes.ts';
import { GracefulLeave, releaseLeavers, reportLastCommit, untilOut } from './leaving/graceful-leave.ts';
import { hasOthers, reportKeptVote } from './leaving/handover.ts';
import { campaignEarly, EarlyElection } from './liveness/early-election.ts';
import { PartialPartition } from './liveness/partial-partition.ts';
import { Quiescence } from './liveness/quiescence.ts';
import { QuorumElection } from './liveness/quorum-election.ts';
import type { MemberOptions } from './options.ts';
import { mayJoinAgain, requireVersion } from './required-version.ts';
import { Router } from './router.ts';
import { Startup } from './startup.ts';
import { statusOf } from './status.ts';

const log = createLog('groups:member');

/** Interval at which a member checks voters, unanswered commands and other log lineages, in ms. */
const CARE_MS = 100;
/** Number of these checks after which a leader reviews the voters even if no change was reported, for example to find silent ones. */
const MAINTENANCE_RUNS_PER_REVIEW = 5;

/**
 * A node's membership in a group, behind the public handle. Only the member itself changes its state. It receives messages through bonds
 * and time through `tick`, and notifies listeners through `changes`.
 */
export class Member extends MemberContext implements BondedGroup, IncarnationHost {
  readonly proofKey: Uint8Array;
  readonly writers: MemberOptions['writers'];
  readonly isSelective: boolean;
  readonly session: CommandSession;
  readonly reads: Reads;
  readonly startup: Startup;
  readonly admission: MemberAdmission = new MemberAdmission(this);
  readonly replacement: LogReplacement = new LogReplacement(this, () => this.#open());
  readonly damage: Corruption = new Corruption(this, this.replacement);
  readonly reversions: Reversions = new Reversions(this);
  readonly lineages: LineageResolution;
  readonly quiescence: Quiescence;
  readonly applyObserver: ApplyObserver<unknown>;
  failure: Error | undefined;
  /** Called when this member has left or failed, in the turn in which its bonds end. A later entry with the group would look like a new join. */
  afterEnd: (() => void) | undefined;
  #ticks = 0;
  #maintenanceRuns = 0;
  #needsReview = true;
  #leaving: GracefulLeave | undefined;
  readonly #ticksPerMaintenance: number;
  readonly #earlyElection = new EarlyElection(this);
  readonly #quorumElection = new QuorumElection(this, this.replacement);
  readonly #acknowledgements = new Acknowledgements(this);
  readonly #partition = new PartialPartition(this);
  readonly #hashes: StateHashes = createStateHashes(this);
  readonly #router: Router;
  readonly #malformed: { add(value: number): void };

  constructor(options: MemberOptions) {
    super(options);
    this.proofKey = options.proofKey;
    this.writers = options.writers;
    this.isSelective = (options.refusalOf ?? options.writers.hasTicket) !== undefined;
    this.#ticksPerMaintenance = ticksOf(options.settings, CARE_MS);
    this.#malformed = options.metrics.counter('mosaik.groups.messages.refused').with({});
    this.session = createSession(this, {
      hasAllOutcomes: () => this.damage.loss === undefined,
      offer: (records) => this.#router.offer(records),
      isCaughtUp: () => this.startup.isCaughtUp,
    });
    this.reads = createReads(this);
    this.startup = new Startup(this, { reads: this.reads, session: this.session });
    this.quiescence = new Quiescence(this, {
      replacement: this.replacement,
      isBusy: () => this.session.length > 0 || this.reads.length > 0 || (this.#needsReview && !this.isLeader),
      onRest: () => this.startup.addresses.rested(),
      review: () => {
        const { current, works } = this;
        this.#needsReview ||= this.isLeader || this.leader === undefined;
        if (current !== undefined && works !== undefined) this.#guard(() => this.#maintain(current, works));
      },
    });
    this.#router = new Router(this, {
      quiescence: this.quiescence,
      acknowledgements: this.#acknowledgements,
      hashes: this.#hashes,
      onMalformed: () => this.#malformed.add(1),
      onReleased: () => this.#leaving?.released(),
    });
    this.lineages = new LineageResolution(this, {
      claim: options.claim(() => this.#guard(() => this.look())),
      replacement: this.replacement,
      reverted: (lineage) => {
        this.reversions.add(lineage, this.session);
        if (haveCommonStart(lineage.lost, lineage.kept)) this.session.endSent();
        this.damage.forget();
        this.session.moveOn();
      },
    });
    this.applyObserver = createApplyObserver(this, {
      hashes: this.#hashes,
      session: this.session,
      leaving: () => this.#leaving,
    });
  }

  /** Whether commands can be sent: there is a leader, and it is this member or has a bond with it. */
  get isOnline(): boolean {
    if (this.state !== 'running' || this.leader === undefined) return false;
    return this.isLeader || this.peers.of(this.leader) !== undefined;
  }

  /** Opens the log and starts to connect to other members. If this throws, call {@link Member.release}. */
  async start(): Promise<void> {
    await this.#open();
    if (this.failure !== undefined) throw this.failure;
    this.bonds = this.options.bond(this);
    this.standing.value = 'running';
    this.look();
  }

  /** Releases the resources of a member that could not be started. */
  async release(): Promise<void> {
    this.bonds?.leave('the group was not joined');
    this.lineages.release();
    await this.current?.close();
  }

  tick(): void {
    this.#guard(() => this.#tick());
  }

  /** Runs a step that no caller waits for. If it throws, the member fails. */
  #guard(step: () => void): void {
    try {
      step();
    } catch (thrown) {
      this.onFailed(toError(thrown));
    }
  }

  #tick(): void {
    if (this.state !== 'running' && this.state !== 'leaving') return;
    const incarnation = this.current;
    if (incarnation === undefined || this.replacement.isRunning) return;
    if (incarnation.works === undefined) {
      this.lineages.tick(incarnation);
      return;
    }
    this.#ticks++;
    const isMaintenanceDue = this.#ticks % this.#ticksPerMaintenance === 0;
    // Checked before the tick, whose output would wake the group again.
    if (isMaintenanceDue && this.quiescence.check()) return;
    if (!this.#quorumElection.isDeferred()) incarnation.works.replica.tick();
    if (isMaintenanceDue) this.#maintain(incarnation, incarnation.works);
  }

  onPauseOver(): void {
    this.quiescence.pauseOver();
  }

  /** Periodic work that is not needed at each tick. Voters and other lineages are only reviewed when something may have changed. */
  #maintain(incarnation: LogIncarnation, works: Components): void {
    const { manager, replica, upgrades } = works;
    if (this.#router.takeRefusal()) this.session.probe();
    this.session.tick(this.runtime.now());
    this.reads.tick();
    upgrades.review();
    works.snapshots.takeMissed();
    // A leaving member waits for the progress of others, which is not reported.
    if (this.#leaving !== undefined) this.changes.notify();
    this.#maintenanceRuns++;
    if (this.peers.reviewQuorum(replica.status.configuration.configuration)) this.onStatusChanged();
    if (reviewDisk(this)) this.onStatusChanged();
    this.#quorumElection.review();
    if (!this.#needsReview && this.#maintenanceRuns % MAINTENANCE_RUNS_PER_REVIEW !== 0) return;
    this.#needsReview = this.isLeader && manager.review();
    releaseLeavers(this, replica.status);
    this.startup.addresses.review(incarnation.opened.log, replica.status.configuration.configuration);
    this.#acknowledgements.report();
    this.#partition.review();
    if (incarnation.damaged !== undefined) this.damage.resolve(incarnation, works);
    if (this.state === 'running') this.lineages.consider(incarnation);
  }

  /** Notifies listeners of a change and schedules a review of the voters. */
  changed(): void {
    this.quiescence.changed();
    this.options.ticking()?.resume();
    this.#needsReview = true;
    this.changes.notify();
  }

  status(): Uint8Array {
    return statusOf(this, { acknowledged: this.#acknowledgements.known, ...this.#partition.report });
  }

  refusalOf(peer: PeerInfo): string | undefined {
    return this.admission.refusalOf(peer);
  }

  onBonded(bond: Bond): void {
    this.admission.bonded(bond.peer);
    this.#reported(bond);
  }

  onStatus(bond: Bond): void {
    this.#reported(bond);
  }

  onFault(error: Error): void {
    this.onFailed(error);
  }

  onEnded(bond: Bond, end: BondEnd): void {
    const [{ catalog }, nowMs] = [this.options.discovery, this.runtime.now()];
    const member = this.peers.ended(bond, end, nowMs, catalog.get(bond.peer))?.status.member;
    if (this.works) this.peers.forgetFormer(nowMs, this.works.replica.status.configuration, catalog);
    if (member !== undefined)
      this.#disconnected(member, { isGone: end.kind === 'lost' || end.kind === 'left' });
    this.changed();
  }

  onRefused(peer: PeerId, refusal: BondRefusal): void {
    this.admission.refused(peer, refusal);
  }

  onSuspected(bond: Bond): void {
    this.#needsReview = true;
    this.quiescence.suspected(bond);
  }

  onMessage(bond: Bond, payload: Uint8Array): void {
    this.#router.deliver(bond, payload);
  }

  beforeOutput(): void {
    this.quiescence.wake();
    this.reads.flush();
    if (this.isLeader) this.works?.manager.beforeOutput();
    if (this.works?.replica.backlog.review()) this.onStatusChanged();
  }

  onLeadership(leadership: Leadership): void {
    this.#earlyElection.onLeadership(leadership);
    if (leadership.leader !== this.leader) this.#leaderChanged(leadership);
    this.changed();
  }

  onConfiguration(): void {
    this.changed();
  }

  onApplied(index: LogIndex): void {
    if (this.damage.isMadeUpBy(index)) {
      // The snapshot may have replaced entries with outcomes of this session.
      this.session.restored();
      this.changed();
    }
    if (this.changes.hasListeners) this.changes.notify();
  }

  onRestored(): void {
    // A snapshot that is older than this member's session does not contain it, and the session would wrongly be considered expired.
    if (this.damage.loss === undefined) this.session.restored();
  }

  onReads(contexts: readonly number[]): void {
    this.reads.confirmed(contexts);
  }

  onRefusedReads(contexts: readonly number[]): void {
    this.reads.refused(contexts);
  }

  onStatusChanged(): void {
    this.bonds?.statusChanged();
    this.changed();
  }

  onFailed(error: Error): void {
    if (this.state === 'failed' || this.state === 'closed') return;
    this.works?.replica.stop();
    this.leading.value = undefined;
    if (this.damage.discard(error)) {
      this.changed();
      return;
    }
    const report = mayJoinAgain(this, error) ? log.error : log.alert;
    report('%s: the member has failed: %s', this.label, error);
    this.failure = error;
    this.standing.value = 'failed';
    this.bonds?.leave('the member has failed');
    this.lineages.release();
    this.afterEnd?.();
    this.changed();
  }

  /** Transfers leadership and waits for the other members as far as necessary, until `hurry` is aborted. Then ends the member. */
  async leave(hurry: AbortSignal, forGood = false, waitedMs = 0): Promise<void> {
    this.leavesForGood = forGood;
    if (this.state === 'running' && hasOthers(this) && !hurry.aborted) {
      this.standing.value = 'leaving';
      this.bonds?.statusChanged();
      this.changed();
      if (this.isLeader) this.works?.manager.leaving();
      this.#leaving = new GracefulLeave(this, (record) => this.#router.offer(record));
      await untilOut(this, this.#leaving, hurry, waitedMs);
      // One message of a peer may end the wait of many groups.
      const { leaves } = this.options;
      if (leaves.spendItems() !== undefined) await leaves.admit();
    }
    if (this.state === 'leaving') reportLastCommit(this);
    if (forGood && this.#leaving?.isReleased !== true) reportKeptVote(this);
    if (this.failure === undefined) this.standing.value = 'closed';
    this.bonds?.leave('leaving the group');
    this.lineages.release();
    this.afterEnd?.();
    await closeUnlessStalled(this, this.replacement);
    this.changed();
  }

  async #open(): Promise<void> {
    const onBegun = (incarnation: LogIncarnation): void => {
      this.current = incarnation;
      this.peers.self = { member: incarnation.member, peer: this.options.self };
      this.leading.value = undefined;
      this.leaders.forgetCommands();
      this.#hashes.clear();
      this.lineages.begin();
      this.startup.begin();
    };
    const damaged = this.damage.found;
    this.lineages.opened(await openIncarnation({ host: this, options: this.options, damaged, onBegun }));
  }

  /** Checks whether the group can be founded or joined now. */
  look(): void {
    requireVersion(this);
    if (this.state === 'running') this.lineages.found(this.current);
    this.#quorumElection.review();
    this.changed();
  }

  #reported(bond: Bond): void {
    try {
      const info = this.options.discovery.catalog.get(bond.peer);
      const { before, now } = this.peers.reported(bond, this.runtime.now(), info);
      this.#acknowledgements.reported(now);
      this.lineages.requireKept(this.current, now);
      // The node now runs another member, and the former one does not return.
      if (before !== undefined && before.status.member !== now.status.member)
        this.#disconnected(before.status.member, { isGone: true });
      if (now.status.member === this.leader && before === undefined) this.#resend();
      this.#router.statusReported();
      this.works?.manager.reported(now.status.member, { isFirst: before === undefined });
    } catch (thrown) {
      if (!(thrown instanceof DecodeError)) throw thrown;
      this.#malformed.add(1);
      bond.end(GroupCode.Malformed, thrown.message);
      return;
    }
    this.look();
  }

  #disconnected(member: MemberId, { isGone }: { readonly isGone: boolean }): void {
    if (member === this.leaders.last) this.leaders.forgetCommands();
    this.works?.replica.reportUnreachable(member);
    for (const part of [this.works?.fetcher, this.works?.server]) part?.disconnected(member);
    if (isGone && member === this.leader) campaignEarly(this, member);
  }

  #leaderChanged({ leader, term }: Leadership): void {
    this.leading.value = leader;
    if (leader === undefined) return;
    log('%s: %s leads', this.label, leader);
    if (this.leaders.found(leader, term)) this.#resend();
    else this.session.flushSoon();
  }

  #resend(): void {
    for (const requests of [this.session, this.reads]) requests.restart();
  }
}
