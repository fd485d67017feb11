import { type Discovery, TICKET_PENDING, type TicketCheck, type TicketRules } from '@mosaik/discovery';
import {
  createWatch,
  type PeerId,
  type Scope,
  type StoreId,
  type StreamId,
  shortId,
  type Timer,
  type WaitOptions,
  type WatchSource,
} from '@mosaik/primitives';
import type { Epoch, Sequence } from '@mosaik/streams';
import { keyOf } from '../log/log-key.ts';
import type { LogOffer } from '../wire/messages.ts';
import { ATTEMPTS_BEFORE_ABSENT, LogReplica, ownLogOf } from './replica.ts';
import type { Reach } from './requests.ts';

/** Number of replicas up to which each answer is reported at once. Otherwise a regular one waits 1 ms for each replica. */
const FEW_REPLICAS = 16;
const DELAY_MS_MAX = 500;
/** Time for which the answers of all replicas confirm further gaps and ends of logs, in ms. A mirror that lags may receive the data later. */
export const CONFIRMED_MS = 1_000;

export interface ReplicasOptions {
  readonly scope: Scope;
  readonly reach: Reach;
  readonly discovery: Discovery;
  readonly stream: StreamId;
  readonly store: StoreId;
  /** Whether this node itself is one of the replicas. */
  readonly includesSelf: () => boolean;
  /** Returns a promise while no replica may be used yet. See `CatalogWait`. */
  readonly pendingCatalog: () => Promise<void> | undefined;
  readonly sinceMs: number | undefined;
  /** Time after which the data of a busy replica counts as missing. */
  readonly maxBusyMs: number;
  /** Rules for the tickets of replicas. */
  readonly ticketRules: readonly TicketRules[];
}

/** A log of a producer that a replica offers. */
export interface Offered {
  readonly peer: PeerId;
  readonly offer: LogOffer;
}

/**
 * Relation of a producer to one of its logs: it has left the catalog, does not serve the stream to this node, does not answer, writes this
 * log, or writes another one.
 */
export type ProducerState =
  | { readonly kind: 'gone' | 'absent' | 'unanswered' | 'writes' }
  | { readonly kind: 'writesAnother'; readonly present: Epoch };

/** Duration of a wait for ticket checks after which further ones do not extend it, in ms. Otherwise new peers without tickets could stall a replay. */
const NEW_CHECKS_MS = 5_000;

/** The replicas of one stream, found through the catalog, and the logs that they offer. */
export class Replicas {
  readonly #options: ReplicasOptions;
  readonly #replicas = new Map<PeerId, LogReplica>();
  readonly #tickets: TicketCheck;
  readonly #createdAtMs: number;
  /** The offers by their log, until the next change. The source of each log looks up its own after each answer. */
  #byLog: Map<Epoch, Offered[]> | undefined;
  #soon: Timer | undefined;
  #ticketRefusal: string | undefined;
  #isEvaluationDue = false;
  /** Start of the last request to all replicas, and the time until which its offers count as recent. */
  #refreshed = { askedAtMs: Number.NEGATIVE_INFINITY, untilMs: Number.NEGATIVE_INFINITY };
  /** Whether this node has just started, and expects further replicas with the catalog. */
  #isJoining = false;
  /** Peers whose first ticket check is pending. They count as replicas that have not answered. */
  #unchecked: ReadonlySet<PeerId> = new Set();
  #uncheckedSinceMs = 0;
  /** For each peer without access, whether its first check is still awaited. A peer could keep starting further ones. */
  readonly #firstChecks = new Map<PeerId, boolean>();
  readonly changes: WatchSource<number> = createWatch(0);

  constructor(options: ReplicasOptions) {
    this.#options = options;
    this.#createdAtMs = options.scope.runtime.now();
    this.#tickets = options.discovery.checkTickets(options.ticketRules, () => this.evaluate());
    options.scope.onClose(() => this.#tickets[Symbol.dispose]());
    options.scope.onClose(options.discovery.watchPeers(options.store, () => this.evaluate()));
    this.#evaluate();
  }

  get all(): readonly LogReplica[] {
    return [...this.#replicas.values()];
  }

  /** Why a replica is not used, if it is because of its tickets. */
  get ticketRefusal(): string | undefined {
    return this.#ticketRefusal;
  }

  /** Whether a running transfer from a peer may continue. If replicas need tickets, it ends when the peer leaves the catalog. */
  isAllowed(peer: PeerId): boolean {
    return !this.#tickets.isNeeded || this.#replicas.has(peer);
  }

  /** Number of replicas that have answered. */
  get answered(): number {
    return this.all.filter(({ state }) => state === 'answered').length;
  }

  /** Whether all replicas have answered, refused or are overloaded, and at least one has answered. Ignores those whose first answer came after a monotonic time. */
  isComplete(sinceMs: number): boolean {
    return !this.#isJoining && this.#areAll(sinceMs, ({ state }) => state !== 'unanswered');
  }

  /** Like {@link Replicas.isComplete}, but does not wait for replicas that have failed repeatedly. */
  isSettled(sinceMs: number): boolean {
    return this.#areAll(
      sinceMs,
      ({ state, failures }) => state !== 'unanswered' || failures >= ATTEMPTS_BEFORE_ABSENT,
    );
  }

  /** Whether the catalog has arrived and its replicas are settled. Data that none of them offers then counts as missing. */
  hasAskedAll(sinceMs: number): boolean {
    return !this.#isJoining && this.isSettled(sinceMs);
  }

  /** Later replicas count only until their first answer. While short-lived nodes come and go, one of them has always failed since. */
  #areAll(atMs: number, isDone: (replica: LogReplica) => boolean): boolean {
    if (this.#unchecked.size > 0) return false;
    return (
      this.answered > 0 && this.all.every((replica) => replica.firstAnswerAtMs > atMs || isDone(replica))
    );
  }

  /** A busy replica, if there is one. It may have data that the others do not offer. */
  get busy(): PeerId | undefined {
    return this.all.find(({ isBusy }) => isBusy)?.peer;
  }

  /** Whether a replica is busy, for however long. */
  isBusy(peer: PeerId): boolean {
    const replica = this.#replicas.get(peer);
    return replica !== undefined && (replica.isBusy || replica.state === 'overloaded');
  }

  /** The replicas that have a log of a producer. */
  offersOf(producer: PeerId, log: Epoch): Offered[] {
    this.#byLog ??= Map.groupBy(this.offers, ({ offer }) => offer.log);
    return this.#byLog.get(log)?.filter(({ offer }) => offer.producer === producer) ?? [];
  }

  /** The {@link Reach} for requests to a replica. */
  reachOf(peer: PeerId): Reach {
    return this.#replicas.get(peer)?.reach ?? this.#options.reach;
  }

  /** The measured round trip to a replica. */
  rttMs(peer: PeerId): number | undefined {
    return this.#options.discovery.catalog.get(peer)?.rttMs;
  }

  /** All logs that any replica offers. */
  get offers(): readonly Offered[] {
    return this.all.flatMap(({ peer, offers }) => offers.map((offer) => ({ peer, offer })));
  }

  /** All offers, by the key of their log. */
  offersByKey(): Map<string, LogOffer[]> {
    return Map.groupBy(
      this.all.flatMap(({ offers }) => offers),
      keyOf,
    );
  }

  producerStateOf(producer: PeerId, log: Epoch): ProducerState {
    if (this.#unchecked.has(producer)) return { kind: 'unanswered' };
    const replica = this.#replicas.get(producer);
    if (replica === undefined)
      return { kind: this.#options.discovery.catalog.get(producer) === undefined ? 'gone' : 'absent' };
    if (replica.state === 'unanswered' && !replica.isUnreachable) return { kind: 'unanswered' };
    if (replica.state !== 'answered') return { kind: 'absent' };
    const own = ownLogOf(replica.offers);
    if (own === undefined) return { kind: 'absent' };
    return own === log ? { kind: 'writes' } : { kind: 'writesAnother', present: own };
  }

  /**
   * Whether a log that had ended at `position` continues: its producer has returned to its old storage, or a mirror with more of it has
   * become reachable.
   */
  continues({ producer, log }: Pick<LogOffer, 'producer' | 'log'>, position: Sequence): boolean {
    return this.offersOf(producer, log).some(({ offer: { next, isOwn } }) =>
      isOwn ? next >= position : next > position,
    );
  }

  /**
   * Whether the offers contain the ends of all earlier logs of a producer. This holds if they are recent, and were requested after the producer
   * began its current log. A new request at the end of each log would list n logs n times.
   */
  hasConfirmedEnds(producer: PeerId): boolean {
    const { askedAtMs, untilMs } = this.#refreshed;
    const sinceMs = this.#replicas.get(producer)?.ownLogSinceMs ?? Number.POSITIVE_INFINITY;
    return askedAtMs > sinceMs && this.#options.scope.runtime.now() < untilMs;
  }

  /** Asks all replicas again, or only one. Resolves when each has answered, failed or disconnected. */
  async refresh(options: WaitOptions, only?: PeerId): Promise<void> {
    const { runtime } = this.#options.scope;
    const askedAtMs = runtime.now();
    const asked = this.all
      .filter(({ peer }) => peer === (only ?? peer))
      .map((replica) => [replica, replica.refreshOffer()] as const);
    const isDone = ([replica, token]: readonly [LogReplica, number]): boolean =>
      replica.done >= token || this.#replicas.get(replica.peer) !== replica;
    await this.changes.until(() => asked.every(isDone), options);
    if (only === undefined) this.#refreshed = { askedAtMs, untilMs: runtime.now() + CONFIRMED_MS };
    // A new replica may have the missing data.
    if (this.#isEvaluationDue) this.#evaluate();
  }

  /** Updates the replicas when the node has time. Call this when the catalog or the streams retained by this node have changed. */
  evaluate(): void {
    if (this.#isEvaluationDue) return;
    this.#isEvaluationDue = true;
    const { budget } = this.#options.reach;
    void budget.admit().then(() => {
      this.#isEvaluationDue = false;
      // After a change, the source of each log plans again.
      budget.measure(() => this.#evaluate());
    });
  }

  #evaluate(): void {
    const { scope, discovery, store, reach, includesSelf } = this.#options;
    if (scope.isClosing) return;
    const pending = this.#options.pendingCatalog();
    if (pending !== undefined) return void pending.then(() => this.evaluate());
    const wasJoining = this.#isJoining;
    this.#isJoining = discovery.pendingCatalog !== undefined;
    if (!wasJoining) void discovery.pendingCatalog?.then(() => this.evaluate());
    const known = discovery.catalog.offering(store);
    const refusals = known.map((peer) => this.#tickets.refusalOf(peer));
    this.#ticketRefusal = refusals.find((reason) => reason !== undefined);
    const peers = known.filter((_, index) => refusals[index] === undefined).map(({ peer }) => peer);
    const wanted = new Set(peers);
    if (includesSelf()) wanted.add(reach.self);
    const unchecked = this.#awaitChecks(new Map(known.map(({ peer }, index) => [peer, refusals[index]])));
    let isChanged = wasJoining !== this.#isJoining || unchecked.symmetricDifference(this.#unchecked).size > 0;
    this.#unchecked = unchecked;
    for (const [peer, replica] of this.#replicas) {
      if (wanted.has(peer)) continue;
      this.#replicas.delete(peer);
      scope.spawn(`leave ${shortId(peer)}`, () => replica.close());
      isChanged = true;
    }
    for (const peer of wanted) {
      if (this.#replicas.has(peer)) continue;
      this.#replicas.set(peer, this.#begin(peer));
      isChanged = true;
    }
    for (const info of known) this.#replicas.get(info.peer)?.update(info);
    if (isChanged) this.#changed();
  }

  /** Returns the peers whose first check is pending, and evaluates again when it has ended. */
  #awaitChecks(refusals: ReadonlyMap<PeerId, string | undefined>): Set<PeerId> {
    const checks = this.#firstChecks;
    const { catalog } = this.#options.discovery;
    for (const peer of checks.keys())
      if (this.#replicas.has(peer) || catalog.get(peer) === undefined) checks.delete(peer);
    const pending = [...refusals.keys()].filter((peer) => refusals.get(peer) === TICKET_PENDING);
    const nowMs = this.#options.scope.runtime.now();
    if (this.#unchecked.size === 0) this.#uncheckedSinceMs = nowMs;
    for (const peer of pending.filter((one) => !checks.has(one))) {
      checks.set(peer, nowMs - this.#uncheckedSinceMs < NEW_CHECKS_MS);
      void this.#tickets.settled(peer).then(() => {
        if (checks.has(peer)) checks.set(peer, false);
        this.evaluate();
      });
    }
    return new Set(pending.filter((peer) => checks.get(peer)));
  }

  #begin(peer: PeerId): LogReplica {
    const { scope, discovery, reach, stream, sinceMs, maxBusyMs } = this.#options;
    return new LogReplica({
      scope: scope.child(`replica ${shortId(peer)}`),
      reach,
      peer,
      stream,
      sinceMs,
      createdAtMs: this.#createdAtMs,
      maxBusyMs,
      discovery,
      onChange: (isRoutine) => (isRoutine ? this.#changedSoon() : this.#changed()),
    });
  }

  /** Combines the routine answers of many replicas into one notification, because each notification makes all log sources plan again. */
  #changedSoon(): void {
    const { size } = this.#replicas;
    this.#byLog = undefined;
    if (size <= FEW_REPLICAS) this.#changed();
    else this.#soon ??= this.#options.scope.after(Math.min(size, DELAY_MS_MAX), () => this.#changed());
  }

  #changed(): void {
    this.#soon?.cancel();
    this.#soon = undefined;
    this.#byLog = undefined;
    if (!this.changes.isClosed) this.changes.update((count) => count + 1);
  }
}
