import type { Claim } from '@mosaik/discovery';
import { createLog, type Runtime, toError } from '@mosaik/primitives';
import { type LogIndex, type MemberId, majority } from '@mosaik/raft';
import { decideFounding, type FoundingDecision, isNewGroup } from '../../founding/bootstrap.ts';
import { diagnoseClaim } from '../../founding/diagnosis.ts';
import {
  commonEnd,
  compareLineages,
  continuedIn,
  createLineage,
  endsUntilConflict,
  type Lineage,
  prunedEnd,
} from '../../wire/lineage.ts';
import type { MemberContext } from '../context.ts';
import type { LogIncarnation } from '../incarnation/log-incarnation.ts';
import type { BondedPeer } from '../peers.ts';
import { type DiscardedLineage, readCommands } from './discarded-lineage.ts';
import type { LogReplacement } from './log-replacement.ts';

const log = createLog('groups:lineages');

/** Time after which a member reports that it needs a decision to found the group, in ms. */
const UNCONFIRMED_WAIT_MS = 3_000;
/** Time after the start for which a member expects bonds with nodes that advertise the group, in ms. Distant ones take many round trips. */
const EXPECTING_FOUNDERS_MS = 30_000;
/** Time after which a lineage without known commits is discarded for an established one, in ms. */
const UNESTABLISHED_WAIT_MS = 10_000;
/** Time without a leader after which a member whose lineage has no commits and no working majority discards it, in ms. */
const EMPTY_WAIT_MS = 5_000;
/** Age of a lineage up to which its first voters wait for the bootstrap member, if they are too few to found the group again, in ms. */
const FOUNDER_WAIT_MS = 600_000;
/** Time without ticks of a member that waits alone, in ms. Only a change of its own tickets does not end the pause. */
const WAITING_PAUSE_MS = 500;

interface LineageParts {
  /** The claim to the right to found the group. */
  readonly claim: Claim;
  readonly replacement: LogReplacement;
  /** Called with the discarded lineage after the next incarnation has started. */
  readonly reverted: (lineage: DiscardedLineage) => void;
}

/**
 * Decides to which log lineage a member belongs. A member founds a lineage or joins an existing one. It discards its lineage when another
 * member has an older one, or when its log is damaged.
 */
export class LineageResolution {
  /** The claim to the right to found the group. */
  readonly claim: Claim;
  readonly #member: MemberContext;
  readonly #parts: LineageParts;
  readonly #runtime: Runtime;
  #startedAtMs: number;
  /** Monotonic time at which the member opened its log or joined its lineage, in ms. {@link UNESTABLISHED_WAIT_MS} counts from then. */
  #lineageSinceMs: number;
  #decision: FoundingDecision | undefined;
  /** Whether a lineage has begun that this node does not list in its entry yet. */
  #isUnannounced = false;
  #hasReportedDecision = false;
  /** Whether the lineage had commits when this member joined it. It is then none of the first voters. */
  #hasJoinedLate = false;

  constructor(member: MemberContext, parts: LineageParts) {
    this.#member = member;
    this.#parts = parts;
    this.claim = parts.claim;
    this.#runtime = member.runtime;
    this.#startedAtMs = this.#runtime.now();
    this.#lineageSinceMs = this.#startedAtMs;
  }

  /** The latest founding decision. Undefined if the member already had a lineage. */
  get decision(): FoundingDecision | undefined {
    return this.#decision;
  }

  /** Monotonic time at which the current incarnation started, in ms. */
  get startedAtMs(): number {
    return this.#startedAtMs;
  }

  /** Whether the member has no bonds and has waited for a lineage for a while, for example because the other members refuse it. */
  get #isWaitingAlone(): boolean {
    const isLate = this.#runtime.now() - this.#startedAtMs > UNCONFIRMED_WAIT_MS;
    return isLate && this.#decision?.kind === 'wait' && this.#member.peers.size === 0;
  }

  /** Called when an incarnation starts. */
  begin(): void {
    this.#startedAtMs = this.#runtime.now();
    this.#lineageSinceMs = this.#startedAtMs;
    this.#decision = undefined;
  }

  /** Called when the log of an incarnation is open. */
  opened({ lineage, works }: LogIncarnation): void {
    if (lineage !== undefined) this.claim.keep();
    // The first status already shows whether this lineage can replace a newer one.
    if (works !== undefined)
      this.#member.peers.reviewQuorum(works.replica.status.configuration.configuration);
  }

  /** Processes a tick of an incarnation without a lineage. */
  tick(incarnation: LogIncarnation): void {
    this.found(incarnation);
    if (this.#isWaitingAlone) this.#member.options.ticking()?.pause(WAITING_PAUSE_MS);
  }

  /** Decides whether an incarnation without a lineage founds the group, joins it or waits. */
  found(incarnation: LogIncarnation | undefined): void {
    const { settings, peers, options } = this.#member;
    if (
      incarnation === undefined ||
      incarnation.works !== undefined ||
      incarnation.isBeginning ||
      options.scope.isClosing
    )
      return;
    const view = {
      self: incarnation.member,
      preference: incarnation.preference,
      isBarred: options.isBarred(),
      founders: settings.founders,
      hasChosenFounders: options.hasChosenFounders,
      maxVoters: settings.maxVoters,
      isInMemory: this.#member.isEphemeral(),
      peers: peers.writers().map(({ status }) => status),
      claim: this.claim.state,
    };
    const decision = decideFounding(view);
    this.#decision = decision;
    this.#hasJoinedLate = view.peers.some(({ isEstablished }) => isEstablished);
    if (decision.kind === 'wait') this.#seek(incarnation, decision, isNewGroup(view));
    if (decision.kind === 'adopt') this.#begin(incarnation, decision.lineage, []);
    if (decision.kind === 'found') this.#begin(incarnation, createLineage(this.#runtime), decision.voters);
  }

  #seek(
    { damaged }: LogIncarnation,
    decision: Extract<FoundingDecision, { kind: 'wait' }>,
    isNew: boolean,
  ): void {
    const { claim } = this;
    // The group may exist in the damaged log.
    if (damaged !== undefined) {
      claim.keep();
      return;
    }
    const isReady = decision.for === 'claim';
    // Gives up the claim, because another member may be able to found the group in the meantime.
    if (claim.state.kind === 'granted' && !isReady) claim.giveUp();
    claim.seek(isReady, isNew);
    const { state } = claim;
    if (state.kind === 'unconfirmed' || (state.kind === 'away' && state.by.length === 0))
      this.#reportUnconfirmed();
  }

  /** Whether enough nodes advertise the group to found it without a decision of the operator, and this member has only just started. */
  get expectsFounders(): boolean {
    const { id, options, settings } = this.#member;
    const isEnough = 1 + options.discovery.catalog.offering(id).length >= majority(settings.maxVoters);
    const isEarly = this.#runtime.now() - this.#startedAtMs < EXPECTING_FOUNDERS_MS;
    return this.claim.state.kind === 'unconfirmed' && isEnough && isEarly;
  }

  /** Prints once that the group waits for a decision of the operator. */
  #reportUnconfirmed(): void {
    const isEarly = this.#runtime.now() - this.#startedAtMs < UNCONFIRMED_WAIT_MS;
    if (this.#hasReportedDecision || isEarly || this.expectsFounders) return;
    this.#hasReportedDecision = true;
    const { id, label, settings } = this.#member;
    const waiting = {
      claim: this.claim.state,
      group: id,
      majority: majority(settings.maxVoters),
      isInMemory: this.#member.isEphemeral(),
    };
    const { text, remedy } = diagnoseClaim(waiting) ?? {};
    log.alert('%s accepts no commands yet: %s. Remedy: %s', label, text, remedy);
  }

  /** Compares the lineage of this member with those of the other members. The older lineage is kept, see `compareLineages`. */
  consider(incarnation: LogIncarnation): void {
    const own = incarnation.lineage;
    if (own === undefined || this.#parts.replacement.isRunning) return;
    // The state machine first receives the stored commands, because a collection writes its entries again from that state.
    if ((incarnation.works?.replica.applied ?? 0) < incarnation.opened.log.recovered.commit) return;
    const winner = this.#oldestOther(own);
    if (winner === undefined) {
      if (incarnation.damaged === undefined && this.#isStranded(incarnation)) this.#abandon(incarnation);
    } else if (this.#loses(incarnation, own, winner)) this.#revert(incarnation, own, winner);
  }

  /**
   * Whether the lineage of this member has no known commits and can never have any. This is the case if the member knows no voters, because
   * the bootstrap member disappeared before it sent them, or if a majority of the voters has lost its log.
   */
  #isStranded(incarnation: LogIncarnation): boolean {
    const { replica, fetcher } = incarnation.works ?? {};
    const { peers, leader } = this.#member;
    if (replica === undefined || incarnation.isEstablished || leader !== undefined) return false;
    const { voters } = replica.status.configuration.configuration;
    const isRecent = this.#runtime.now() - this.#lineageSinceMs < EMPTY_WAIT_MS;
    // A lost connection may return, but a member that has left will not send the voters any more.
    if (isRecent && !(voters.length === 0 && peers.hasLeft(incarnation.lineage))) return false;
    // A member only fetches what is committed. If it is cut off meanwhile, it keeps the chunks of its first snapshot until the fetch ends.
    if (peers.size === 0 && fetcher?.isActive === true) return false;
    if (voters.length === 0 && this.#awaitsFounder(incarnation)) return false;
    // This member would adopt the same lineage again, and quarantine an empty log every few seconds. Members that know the voters must not
    // wait for each other in this way.
    const wouldAdopt = ({ status }: BondedPeer): boolean =>
      status.lineage?.id === incarnation.lineage?.id &&
      (status.isEstablished || (status.knowsVoters && voters.length === 0));
    if (peers.writers().some(wouldAdopt)) return false;
    return voters.filter((voter) => !peers.isReplaced(voter)).length <= voters.length / 2;
  }

  /**
   * Whether too few members are present to found the group again. This member then keeps its log, because the bootstrap member may list it as a
   * voter. With another log and another key, it could never elect that member.
   */
  #awaitsFounder({ preference, lineage }: LogIncarnation): boolean {
    const { peers, settings, options } = this.#member;
    if (this.#member.isEphemeral() || preference === 'observer' || this.#hasJoinedLate) return false;
    // The wall clock limits the wait across restarts. A wrong one only shortens or shifts it.
    if (Math.abs(this.#runtime.wallNow() - (lineage?.foundedAtMs ?? 0)) > FOUNDER_WAIT_MS) return false;
    const present = 1 + peers.writers().filter(({ status }) => status.preference !== 'observer').length;
    if (options.hasChosenFounders) return present < settings.founders;
    return !peers.hasLeft(lineage) && present < majority(settings.maxVoters);
  }

  #abandon(incarnation: LogIncarnation): void {
    log('%s: lineage %s can never commit, and is discarded', this.#member.label, incarnation.lineage?.id);
    this.#parts.replacement.start('abandon', async (reopen) => {
      await incarnation.close();
      await this.#member.options.storage.quarantine('reverted');
      await reopen();
    });
  }

  /**
   * Checks that the group still has what is committed in this member's log. Must be called with the status of another member before any of its
   * messages. Committed entries can be missing if a majority of the members has lost its files, or runs with undetected older copies of them.
   *
   * A log with an entry of this member's term, or of a later one, cannot contradict an entry that was committed until then (leader completeness,
   * Raft §5.4).
   */
  requireKept(incarnation: LogIncarnation | undefined, { bond, status }: BondedPeer): void {
    if (incarnation?.works === undefined || !bond.isWriter || this.#parts.replacement.isRunning) return;
    const { lineage: own, replica } = incarnation.works;
    const { term, commit, durable } = replica.status;
    if (own.id !== status.lineage?.id || (status.ends.at(-1)?.term ?? 0) < term) return;
    const { log: stored } = incarnation.opened;
    // Committed entries that still wait for the disk are not in the stored log.
    const lastIndex = Math.min(commit, durable) as LogIndex;
    const ends = endsUntilConflict(status.ends, { lastIndex, termAt: (index) => stored.termAt(index) });
    if (ends !== undefined) this.#revert(incarnation, own, continuedIn(own, ends));
  }

  /**
   * Returns the oldest established lineage of the other members. A member of another founding counts only while it reaches a majority of its
   * voters. Otherwise a single member that returns after its group was given up would leave all members without a quorum.
   */
  #oldestOther(own: Lineage): Lineage | undefined {
    const others = this.#member.peers
      .writers()
      .filter(({ status }) => status.isEstablished)
      .filter(({ status }) => !status.isCutOff || status.lineage?.foundedAtMs === own.foundedAtMs)
      .map(({ status }) => status.lineage)
      .filter((lineage) => lineage !== undefined && lineage.id !== own.id);
    return (others as Lineage[]).sort(compareLineages)[0];
  }

  #loses(incarnation: LogIncarnation, own: Lineage, other: Lineage): boolean {
    if (incarnation.isEstablished) return compareLineages(other, own) < 0;
    // An empty log can be discarded at once, as no member depends on it. After the wait time, no other member seems to know this lineage.
    const isEmpty = (incarnation.works?.replica.status.lastIndex ?? 0) === 0;
    return isEmpty || this.#runtime.now() - this.#lineageSinceMs > UNESTABLISHED_WAIT_MS;
  }

  #begin(incarnation: LogIncarnation, lineage: Lineage, voters: readonly MemberId[]): void {
    this.#lineageSinceMs = this.#runtime.now();
    this.#isUnannounced = true;
    // A founder stores the group before announcing it. Otherwise a crash would make the arbiter wait for a log that never existed.
    if (voters.length === 0) this.#announce();
    this.#member.spawnOnDisk('begin history', async () => {
      try {
        await incarnation.begin(lineage, voters);
        this.#announce();
      } catch (thrown) {
        this.#member.onFailed(toError(thrown));
        return;
      }
      this.#member.onStatusChanged();
    });
  }

  #announce(): void {
    if (this.#isUnannounced) this.claim.keep();
    this.#isUnannounced = false;
  }

  /** Ends the claim. A lineage that is being written may reach the disk, so the right to found the group is not returned. */
  release(): void {
    this.#announce();
    this.claim[Symbol.dispose]();
  }

  #revert(incarnation: LogIncarnation, lost: Lineage, kept: Lineage): void {
    const { label } = this.#member;
    if (lost.id === kept.id) log.error('%s: the other members have lost acknowledged commands', label);
    else log.error('%s: lineage %s is discarded for the older %s', label, lost.id, kept.id);
    this.#parts.replacement.start('revert', async (reopen) => {
      const discarded = await this.#quarantineLog(incarnation, lost, kept);
      // The loss must be reported also if the disk has no room for a new log.
      await reopen().finally(() => this.#parts.reverted(discarded));
    });
  }

  async #quarantineLog(incarnation: LogIncarnation, lost: Lineage, kept: Lineage): Promise<DiscardedLineage> {
    const { machine, options } = this.#member;
    const { works } = incarnation;
    works?.replica.stop();
    const { last, hardState, commit: recovered } = incarnation.opened.log.recovered;
    const { lastIndex = last.index, commit = recovered, term = hardState.term } = works?.replica.status ?? {};
    const stored = incarnation.opened.log;
    const common = commonEnd({ lost, kept }, { lastIndex, termAt: (index) => stored.termAt(index) });
    const after = common > 0 ? common : prunedEnd({ lost, kept }, { term, commit });
    const { commands, upTo } = await readCommands(stored, machine, { after, to: lastIndex, commit });
    const { voters = [] } = works?.replica.status.configuration.configuration ?? {};
    const wasOnlyVoter = voters.length === 1 && voters[0] === incarnation.member;
    await incarnation.close();
    // A damaged log stays in place until `Corruption.resolve` replaces it. This incarnation has not used it.
    const where =
      incarnation.damaged === undefined ? await options.storage.quarantine('reverted') : undefined;
    return { lost, kept, commands, upTo, wasOnlyVoter, where };
  }
}
