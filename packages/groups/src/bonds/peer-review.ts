import type { Discovery, PeerInfo } from '@mosaik/discovery';
import {
  type GroupId,
  ITEMS_PER_TURN,
  type PeerId,
  type Scope,
  type Sliced,
  sleep,
  type Timer,
  TurnBudget,
} from '@mosaik/primitives';
import type { Bond } from './bond.ts';
import type { BondConnection } from './connection.ts';
import type { BondConnections } from './connections.ts';
import type { Dialer } from './dialer.ts';
import type { PeerRecords } from './peer-records.ts';
import { ProtectedPeers } from './protected-peers.ts';
import type { SafeGroup } from './safe-callbacks.ts';

/**
 * Shortest interval between periodic reviews of all peers, in ms. They retry refused joins, and end the access of peers within a second
 * if `acceptIf` checks their tickets. All other changes trigger a review themselves.
 */
export const REVIEW_MS = 900;
/** Interval between reviews while no join is due and no group is polled, in ms. They are a fallback in case a change was missed. */
const RARE_REVIEW_MS = 15_000;
/** Shortest interval between reviews while a wanted peer has no connection, in ms. They repeat the dials that are due. */
export const DIAL_REVIEW_MS = 125;
/** Changes of the catalog within this time are handled in one review, in ms. */
const REVIEW_AFTER_MS = 10;
/** Number of groups that are joined with a peer before a pause of {@link REVIEW_AFTER_MS}. Each needs a proof. */
const JOINS_AT_ONCE = 64;
/** Number of peers per group from which it is faster to look up each group in the catalog than to examine each peer. */
const PEERS_PER_LOOKUP = 16;

/** A refused join. It is tried again after a while, or when either node has a new catalog entry, which may contain a valid ticket. */
export interface RefusedJoin {
  readonly untilMs: number;
  /** Versions of the entries of both nodes at the time of the refusal. */
  readonly versions: string;
}

/** A group of this node with its bonds. */
export interface BondedMember {
  readonly group: SafeGroup;
  /** Whether the group can change its verdict on a peer without reporting it. */
  readonly isPolled: boolean;
  readonly channel: number;
  readonly bonds: Map<PeerId, Bond>;
  readonly refusals: Map<PeerId, RefusedJoin>;
}

interface PeerReviewOptions {
  readonly scope: Scope;
  readonly discovery: Discovery;
  readonly members: ReadonlyMap<GroupId, BondedMember>;
  readonly connections: BondConnections;
  readonly dials: Dialer;
  readonly entries: PeerRecords;
}

/** Work that other events may interrupt at each `yield`. A yielded number is a pause, in ms. */
type Steps = Generator<unknown, void, void>;

interface Work {
  readonly steps: Steps;
  readonly budget: TurnBudget;
  /** Repeats the work, if it was requested while it ran. */
  readonly again: () => void;
}

/**
 * Reviews all peers: dials the ones without a connection, joins missing groups and ends bonds that are no longer allowed.
 *
 * The work grows with the number of groups times the number of peers, so it can take several turns of the event loop. Each step checks
 * the current state. A change during a review causes another one.
 */
export class PeerReview {
  readonly #options: PeerReviewOptions;
  /** Reviews have a budget of their own, so that joins do not delay the end of a peer's access. */
  readonly #reviewBudget: TurnBudget;
  readonly #joinBudget: TurnBudget;
  readonly #protected: ProtectedPeers;
  /** The running work on all peers (`this`) or on one connection, and whether it must run again. */
  readonly #running = new Map<PeerReview | BondConnection, boolean>();
  #next: { readonly atMs: number; readonly timer: Timer } | undefined;
  #items = 0;
  /** The large entries that offer no group of this node, by their version. A hint changes `others` without a new version. */
  #unrelated = new WeakMap<PeerInfo['version'], PeerInfo['others']>();

  constructor(options: PeerReviewOptions) {
    this.#options = options;
    this.#reviewBudget = new TurnBudget(options.scope.runtime);
    this.#joinBudget = new TurnBudget(options.scope.runtime);
    this.#protected = new ProtectedPeers(options.discovery);
    options.scope.onClose(() => this.#protected.clear());
  }

  /** Whether this node has no groups and no connections. */
  get isIdle(): boolean {
    return this.#options.members.size === 0 && this.#options.connections.areNone;
  }

  /** Schedules a review, unless one is due by then. */
  schedule(delayMs: number = REVIEW_AFTER_MS): void {
    const { scope } = this.#options;
    const atMs = scope.runtime.now() + delayMs;
    if (scope.isClosing || (this.#next !== undefined && this.#next.atMs <= atMs)) return;
    this.#next?.timer.cancel();
    this.#next = { atMs, timer: scope.after(delayMs, () => this.#run()) };
  }

  /** Must be called when this node has joined a group. */
  onJoined(): void {
    this.#unrelated = new WeakMap();
    this.schedule();
  }

  #run(): void {
    this.#next = undefined;
    this.#start(this, { steps: this.#review(), budget: this.#reviewBudget, again: () => this.schedule() });
  }

  /** Begins to join the missing groups on a connection. */
  joinGroups(connection: BondConnection): void {
    // Only the joins are repeated. A review would request those of other connections again, and so on without end.
    const again = (): void => this.joinGroups(connection);
    this.#start(connection, { steps: this.#joins(connection), budget: this.#joinBudget, again });
  }

  /** Returns the versions of the entries of this node and a peer. */
  versionsWith(peer: PeerId): string {
    const { catalog, me } = this.#options.discovery;
    return `${me.version.update} ${catalog.get(peer)?.version.update}`;
  }

  /** Runs work unless it is running already. In that case, it runs once more afterwards. */
  #start(subject: PeerReview | BondConnection, { steps, budget, again }: Work): void {
    const { scope } = this.#options;
    if (scope.isClosing) return;
    const isRunning = this.#running.has(subject);
    this.#running.set(subject, isRunning);
    if (isRunning) return;
    scope.spawn('review', async (signal) => {
      try {
        await this.#perform(steps, budget, signal);
      } finally {
        const isDueAgain = this.#running.get(subject) === true;
        this.#running.delete(subject);
        if (isDueAgain) again();
      }
    });
  }

  async #perform(steps: Steps, budget: TurnBudget, signal: AbortSignal): Promise<void> {
    const { scope } = this.#options;
    const { runtime } = scope;
    for (;;) {
      while (budget.pause !== undefined) await budget.pause;
      if (scope.isClosing) return;
      const startMs = runtime.now();
      const { done, value } = steps.next();
      void budget.spendMs(runtime.now() - startMs);
      if (done === true) return;
      if (typeof value === 'number') await sleep(runtime, value, { signal });
    }
  }

  /** Counts an item, and returns whether it is the last one of its step. */
  #endsStep(): boolean {
    this.#items = (this.#items + 1) % ITEMS_PER_TURN;
    return this.#items === 0;
  }

  *#review(): Steps {
    const { scope, connections, dials, entries, discovery } = this.#options;
    const startMs = scope.runtime.now();
    const wanted = yield* this.#wantedPeers();
    const missing: PeerId[] = [];
    for (const peer of wanted) {
      if (!connections.has(peer) && (yield* this.#hasDueJoin(peer))) missing.push(peer);
    }
    const isIncomplete = missing.length > 0;
    dials.forget((peer) => wanted.has(peer));
    // A second link would replace one whose hello is only late.
    const linked = new Set(isIncomplete ? connections.all.map(({ peer }) => peer) : []);
    dials.want(
      missing.filter((peer) => !linked.has(peer)).flatMap((peer) => discovery.catalog.get(peer) ?? []),
    );
    for (const connection of connections.inForce) {
      yield* this.#admissions(connection);
      this.joinGroups(connection);
    }
    this.#protected.update(wanted, (peer) => connections.has(peer));
    entries.reportIfChanged(connections.inForce);
    if (this.isIdle) return;
    // The interval counts from the start, because a review takes longer on a busy event loop.
    const dueMs = startMs + (isIncomplete ? REVIEW_MS : yield* this.#delayMs(startMs));
    // A peer may be unreachable for days, so the reviews follow the backoff of its dials.
    const nextMs = missing.reduce(
      (least, peer) => Math.min(least, linked.has(peer) ? 0 : dials.dueAtMs(peer)),
      dueMs,
    );
    this.schedule(Math.max(nextMs - scope.runtime.now(), isIncomplete ? DIAL_REVIEW_MS : REVIEW_AFTER_MS));
  }

  *#delayMs(nowMs: number): Sliced<number> {
    let delayMs = RARE_REVIEW_MS;
    for (const { isPolled, refusals } of this.#options.members.values()) {
      if (isPolled) return REVIEW_MS;
      for (const { untilMs } of refusals.values())
        if (untilMs > nowMs) delayMs = Math.min(delayMs, untilMs - nowMs);
      if (this.#endsStep()) yield;
    }
    return Math.max(delayMs, REVIEW_MS);
  }

  *#wantedPeers(): Sliced<Set<PeerId>> {
    const { members, discovery } = this.#options;
    const { catalog } = discovery;
    const wanted = new Set<PeerId>();
    const isLarge = catalog.size >= PEERS_PER_LOOKUP * members.size;
    const candidates = isLarge ? members.keys().flatMap((id) => catalog.offering(id)) : catalog;
    for (const peer of candidates)
      if (!wanted.has(peer.peer) && (yield* this.#hasGroup(peer, () => true))) wanted.add(peer.peer);
    return wanted;
  }

  /** Whether a peer is worth dialling. A connection without bonds is soon closed again. */
  *#hasDueJoin(peer: PeerId): Sliced<boolean> {
    const info = this.#options.discovery.catalog.get(peer);
    return info !== undefined && (yield* this.#hasGroup(info, (member) => this.#isJoinDue(member, peer)));
  }

  /** Whether a peer may be a member of a group that it advertises, and that meets a condition. */
  *#hasGroup(peer: PeerInfo, holds: (member: BondedMember) => boolean): Sliced<boolean> {
    const unrelated = this.#unrelated;
    if (unrelated.get(peer.version) === peer.others) return false;
    let isRelated = false;
    for (const id of this.#idsFor(peer)) {
      const member = this.#options.members.get(id);
      if (member !== undefined && peer.offers(id)) {
        if (mayBond(member, peer) && holds(member)) return true;
        isRelated = true;
      }
      if (this.#endsStep()) yield;
    }
    if (!isRelated && !peer.listsAllOffers) unrelated.set(peer.version, peer.others);
    return false;
  }

  /** Returns the groups that this node may share with a peer. The catalog entry of a peer with many groups does not list all of them. */
  #idsFor(peer: PeerInfo): Iterable<GroupId> {
    return peer.listsAllOffers ? peer.groups : this.#options.members.keys();
  }

  #isJoinDue({ refusals }: BondedMember, peer: PeerId): boolean {
    const refused = refusals.get(peer);
    if (refused === undefined) return true;
    const nowMs = this.#options.scope.runtime.now();
    return nowMs >= refused.untilMs || refused.versions !== this.versionsWith(peer);
  }

  /** Checks the peer again in the groups that select their members. The others have admitted it with its proof. */
  *#admissions(connection: BondConnection): Sliced<void> {
    for (const session of connection.sessions.all) {
      if (session.group.isSelective && !session.isOver) connection.review(session);
      if (this.#endsStep()) yield;
    }
  }

  *#joins(connection: BondConnection): Steps {
    const info = this.#options.discovery.catalog.get(connection.peer);
    let joins = 0;
    for (const id of info === undefined ? [] : this.#idsFor(info)) {
      while (waitsForBulkLink(connection)) yield REVIEW_AFTER_MS;
      if (connection.isEnded) return;
      const isJoined = connection.sessions.get(id)?.isOffered !== true && this.#join(connection, id);
      if (isJoined && ++joins % JOINS_AT_ONCE === 0) yield REVIEW_AFTER_MS;
      else if (this.#endsStep()) yield;
    }
  }

  /** Joins a group if this is allowed and due. Returns whether it is. */
  #join(connection: BondConnection, id: GroupId): boolean {
    const member = this.#options.members.get(id);
    if (member === undefined) return false;
    const info = this.#options.discovery.catalog.get(connection.peer);
    if (info === undefined || !mayBond(member, info) || !this.#isJoinDue(member, info.peer)) return false;
    member.refusals.delete(info.peer);
    connection.join(member.group);
    return true;
  }
}

/** Whether a peer advertises a group, may be a member of it, and is needed by the member of this node. */
function mayBond({ group }: BondedMember, peer: PeerInfo): boolean {
  return (
    peer.offers(group.id) && group.needsNoBondWith?.(peer) !== true && group.refusalOf(peer) === undefined
  );
}

/** Whether further joins have to wait. All bonds that wait for the bulk link are established in the turn in which it opens. */
function waitsForBulkLink({ isEnded, bulkLink, sessions }: BondConnection): boolean {
  return !isEnded && bulkLink === undefined && sessions.size >= JOINS_AT_ONCE;
}
