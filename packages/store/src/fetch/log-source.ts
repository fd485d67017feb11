import { DecodeError, onAbort, type PeerId, shortId, toError } from '@mosaik/primitives';
import type { Sequence } from '@mosaik/streams';
import { StoreCode } from '../codes.ts';
import { LogReplacedError, OffsetAheadError } from '../errors.ts';
import type { LogIdentity } from '../log/log-storage.ts';
import type { LogOffer } from '../wire/messages.ts';
import type { ReplicaMessage } from './block-validator.ts';
import { untilReplicasChange } from './change-wait.ts';
import { Delivery } from './delivery.ts';
import { Detour } from './detour.ts';
import { bytesOf, endOf } from './offsets.ts';
import type { Progress } from './pace.ts';
import { BUSY_MS_MAX } from './replica.ts';
import { ReplicaHealth } from './replica-health.ts';
import { CONFIRMED_MS, type Replicas } from './replicas.ts';
import { ask, codeOf, isTooMany, receive, withLink } from './requests.ts';
import type { LogSourceOptions } from './source-options.ts';
import { type FollowPlan, type Plan, planNext, type Situation, shouldLeave } from './source-selection.ts';

/** Maximum size of the data that is received twice to keep a link. */
const OVERLAP_BYTES_MAX = 1024 * 1024;

type Taken = Promise<boolean | undefined> | boolean | undefined;

/** Fetches one log for a sink: first the retained data, from any replica, then live data. Recovers from all failures. */
export class LogSource {
  readonly identity: LogIdentity;
  readonly #options: LogSourceOptions;
  readonly #health: ReplicaHealth;
  readonly #delivery: Delivery;
  readonly #detour: Detour;
  /** Whether the replica with the most data has nothing further. */
  #hasReachedEnd = false;
  #isAtEndOfMirror = false;
  #isOver = false;
  #hasStarted = false;
  /** The replica from which data is received now. */
  #from: PeerId | undefined;
  #missingSinceMs: number | undefined;
  /** By the last answers of all replicas, none has the data from the position up to this offset. */
  #confirmed = { to: 0, untilMs: 0 };
  /** Offset from which data waits in an open link, while the data before it is fetched or reported as a gap. */
  #arriving: Sequence = Number.POSITIVE_INFINITY;
  #why = 'waiting for an earlier log of its producer';
  /** Set while a replica refuses the log because this node has too many links or requests. */
  #overload: { readonly peer: PeerId; readonly sinceMs: number; readonly why: string } | undefined;
  /** End of the log when `maxBusyMs` had passed. The source is caught up there, as the busy replica cannot report its end. */
  #endWhenBusy: Sequence = Number.POSITIVE_INFINITY;

  constructor(options: LogSourceOptions) {
    this.#options = options;
    this.identity = options.identity;
    this.#health = new ReplicaHealth(options.scope.runtime, options.backoff);
    this.#delivery = new Delivery(options);
    this.#detour = new Detour(options);
  }

  /** Begins to fetch the log. May be called repeatedly. */
  start(): void {
    if (this.#hasStarted) return;
    this.#hasStarted = true;
    this.#why = 'not begun';
    this.#options.scope.spawn('source', (signal) => this.#run(signal));
  }

  get position(): Sequence {
    return this.#delivery.position;
  }

  get lastMs(): number | undefined {
    return this.#delivery.lastMs;
  }

  get isCaughtUp(): boolean {
    return this.#delivery.isCaughtUp;
  }

  /** Whether the log has ended. It may continue later: see {@link Replicas.continues}. */
  get isOver(): boolean {
    return this.#isOver;
  }

  /** The replica from which data is received now. */
  get from(): PeerId | undefined {
    return this.#from;
  }

  /** What the source is doing or waiting for. */
  get why(): string {
    return this.#overload?.why ?? this.#why;
  }

  close(): Promise<void> {
    return this.#options.scope.close();
  }

  async #run(signal: AbortSignal): Promise<void> {
    try {
      while (!signal.aborted) await (this.#isOver ? this.#untilContinued(signal) : this.#step(signal));
    } catch (thrown) {
      if (signal.aborted) return;
      this.#isOver = true;
      this.#why = toError(thrown).message;
      this.#options.sink.fail(toError(thrown));
    } finally {
      this.#from = undefined;
    }
  }

  async #untilContinued(signal: AbortSignal): Promise<void> {
    const { replicas, identity } = this.#options;
    await replicas.changes.until(() => replicas.continues(identity, this.position), { signal });
    this.#isOver = false;
  }

  #plan(): Plan {
    return planNext(this.#situation());
  }

  #situation(): Situation {
    const { replicas, identity } = this.#options;
    const offers = this.#offers;
    if (!offers.some(({ peer }) => peer === this.#overload?.peer)) this.#overload = undefined;
    return {
      position: this.position,
      candidates: offers.map(({ peer, offer }) => ({
        peer,
        offer,
        rttMs: replicas.rttMs(peer),
        isResting: this.#health.isResting(peer),
        isSlow: this.#health.isSlow(peer),
        begins: this.#health.beginsAt(peer, offer, this.position),
      })),
      producer: replicas.producerStateOf(identity.producer, identity.log),
      isCaughtUp: this.isCaughtUp,
      isAtEndOfMirror: this.#isAtEndOfMirror && !this.#detour.isActive,
      prefersMirrors: this.#detour.isActive,
    };
  }

  async #step(signal: AbortSignal): Promise<void> {
    if (this.position >= this.#endWhenBusy) await this.#delivery.caughtUp();
    const mayWaitForMirror = this.#detour.isActive && this.#plan().kind !== 'follow';
    if (mayWaitForMirror && (await this.#detour.hasGrowingMirror(this.position, signal))) return;
    // Read before the plan. Otherwise a backoff could end in between, and no timer would end the wait.
    const { nextInMs } = this.#health;
    const plan = this.#plan();
    if (plan.kind === 'follow') this.#missingSinceMs = undefined;
    switch (plan.kind) {
      case 'follow':
        return await this.#follow(plan, signal);
      case 'wait':
        return await this.#wait(plan.why, nextInMs, signal, () => this.#stillWaits(plan.why));
      default:
        return await this.#giveUp(plan, signal);
    }
  }

  /** Each answer of each replica is a change, and most of them concern other logs. */
  #stillWaits(why: string): boolean {
    const plan = this.#plan();
    return plan.kind === 'wait' && plan.why === why;
  }

  async #wait(
    why: string,
    inMs: number | undefined,
    signal: AbortSignal,
    continues?: () => boolean,
  ): Promise<void> {
    if (this.#hasReachedEnd && !this.isCaughtUp) return await this.#delivery.caughtUp();
    this.#why = why;
    await untilReplicasChange(this.#options, { inMs, signal, continues });
  }

  /** A busy replica whose data must not count as missing, if there is one. */
  get #busy(): PeerId | undefined {
    const { replicas, identity, waitsForProducer } = this.#options;
    return waitsForProducer && replicas.isBusy(identity.producer) ? identity.producer : replicas.busy;
  }

  /** Handles missing data. It is only reported if it is still missing after all replicas were asked again. */
  async #giveUp({ kind }: Plan, signal: AbortSignal): Promise<void> {
    const { replicas, identity } = this.#options;
    this.#overload = undefined;
    this.#why = 'requesting missing data from all peers';
    this.#missingSinceMs ??= this.#options.scope.runtime.now();
    const isConfirmed =
      kind === 'over' && this.#hasReachedEnd && replicas.hasConfirmedEnds(identity.producer);
    // A busy replica is asked after its backoff. Otherwise the answers for one log would make the source of another one ask again.
    if (this.#busy === undefined && !isConfirmed) await replicas.refresh({ signal });
    if (this.#from === identity.producer && this.#detour.beginsAfterAnswer(this.#missingSinceMs)) return;
    const busy = this.#busy;
    if (!replicas.hasAskedAll(this.#missingSinceMs) || busy !== undefined) {
      const why =
        busy === undefined
          ? 'a replica has not answered'
          : `the busy replica ${shortId(busy)} may have the missing data`;
      return await this.#wait(why, this.#health.nextInMs, signal);
    }
    this.#missingSinceMs = undefined;
    const again = this.#plan();
    if (again.kind === 'gap') {
      this.#detour.onGap();
      this.#confirmed = { to: again.to, untilMs: this.#options.scope.runtime.now() + CONFIRMED_MS };
      await this.#delivery.gap(Math.min(again.to, this.#arriving));
    } else if (again.kind === 'over') {
      const isRetained = this.#offers.length > 0;
      if (this.#options.isResumed && !isRetained && !this.#delivery.hasMoved && !this.isCaughtUp)
        throw new LogReplacedError(identity, this.position, again.present);
      await this.#delivery.finalGap();
      this.#isOver = true;
      this.#why = 'the log is over';
    }
  }

  async #follow(plan: FollowPlan, signal: AbortSignal): Promise<void> {
    if (signal.aborted) return;
    const { identity, replicas } = this.#options;
    const { peer } = plan;
    const reach = replicas.reachOf(peer);
    this.#from = peer;
    this.#why = `following ${shortId(peer)}`;
    const better = new AbortController();
    const unsubscribe = replicas.changes.subscribe(() => {
      if (!replicas.isAllowed(peer) || shouldLeave(plan, this.#situation(), this.#detour.minLead))
        better.abort();
    });
    const unlink = onAbort(signal, () => better.abort(signal.reason));
    const either = better.signal;
    if (!plan.isLast)
      this.#untilOutpaced(peer, either).then(
        () => better.abort(),
        () => {},
      );
    try {
      const isDone = await withLink(reach, { peer, signal: either }, async (link) => {
        const { position: from, lastMs } = this.#delivery;
        const lastHash = lastMs === undefined ? undefined : await this.#options.hashBefore?.(from);
        const session = await ask(reach, link, { identity, from, lastMs, lastHash }, either);
        // After the data of a mirror, the source still needs the busy producer.
        if (plan.isLast || this.#overload?.peer === peer) this.#overload = undefined;
        if (peer === identity.producer) this.#detour.onLink(session);
        this.#options.onFollowing?.(session);
        return await receive(session, either, (piece) => this.#take(piece, plan, either));
      });
      // The replica has ended the link, or has less than it offered, so it is not asked again immediately.
      if (!isDone || this.#isShort(plan)) this.#failedPeer(peer, new Error('the replica ended the transfer'));
    } catch (thrown) {
      if (signal.aborted) throw thrown;
      if (!better.signal.aborted) this.#failed(plan, toError(thrown));
    } finally {
      if (!plan.isLast) better.abort();
      unlink();
      unsubscribe();
      this.#from = undefined;
    }
  }

  /** Resolves when a mirror is too slow to reach the end of the growing log soon, and another replica has the data. */
  async #untilOutpaced(mirror: PeerId, signal: AbortSignal): Promise<void> {
    const progress = async (): Promise<Progress> => {
      await this.#options.replicas.refresh({ signal }, this.identity.producer);
      return { position: this.position, end: endOf(this.#offers.map(({ offer }) => offer)) };
    };
    for await (const isSlow of this.#delivery.pace.verdicts(progress, signal)) {
      if (isSlow) this.#health.wasSlow(mirror);
      const plan = this.#plan();
      if (this.#health.isSlow(mirror) && plan.kind === 'follow' && plan.peer !== mirror) return;
    }
  }

  /** Whether a replica has ended before the offset that it offered. */
  #isShort({ peer, untilEnd }: FollowPlan): boolean {
    const offer = this.#offerOf(peer);
    if (!untilEnd || offer === undefined || this.position >= this.#arriving) return false;
    return this.#health.beginsAt(peer, offer, this.position) === this.position && offer.next > this.position;
  }

  get #offers(): ReturnType<Replicas['offersOf']> {
    const { replicas, identity } = this.#options;
    return replicas.offersOf(identity.producer, identity.log);
  }

  #offerOf(replica: PeerId): LogOffer | undefined {
    return this.#offers.find(({ peer }) => peer === replica)?.offer;
  }

  /** Handles a message. Returns true if the link should be closed. */
  #take(piece: ReplicaMessage, plan: FollowPlan, signal: AbortSignal): Taken {
    this.#health.succeeded(plan.peer);
    this.#isAtEndOfMirror = false;
    const isOfProducer = plan.peer === this.identity.producer;
    switch (piece.type) {
      case 'block':
        // The replica finds out at the next request whether its log differs from the data of a mirror.
        if (piece.from < this.position && this.#delivery.contradicts(piece.block)) return true;
        if (isOfProducer) this.#detour.onBlock(piece.block, this.#delivery.pace.sinkMs);
        return this.#delivery.block(piece.block);
      case 'skipped':
        this.#health.lacks(plan.peer, piece.from, piece.to);
        if (isOfProducer && !piece.isFirst) this.#detour.begin();
        return this.#skipTo(piece.to, piece.isFirst && this.#offerOf(plan.peer)?.isOwn === true, signal);
      case 'reached':
        this.#isAtEndOfMirror = !plan.isLast && this.#arriving === Number.POSITIVE_INFINITY;
        return plan.isLast ? this.#reachEnd(plan) : plan.untilEnd;
    }
  }

  /** Returns whether the link should be closed, for example because another mirror has more. */
  async #reachEnd({ peer, untilEnd }: FollowPlan): Promise<boolean> {
    const { replicas, identity } = this.#options;
    this.#hasReachedEnd = true;
    const { kind } = replicas.producerStateOf(identity.producer, identity.log);
    // For a replaced log, the final gap comes first, because many readers stop at `caughtUp`. `#wait` reports `caughtUp` if the gap is delayed.
    if (!untilEnd || kind !== 'writesAnother') await this.#delivery.caughtUp();
    if (untilEnd || peer === identity.producer) return untilEnd;
    return this.#offers.some((other) => other.peer !== peer && other.offer.next > this.position);
  }

  /**
   * Continues up to the offset to which a replica has skipped, and keeps its link open meanwhile. A full log removes its oldest data before a new
   * request for it can arrive. Returns whether the link should be closed.
   *
   * @param mayFetch Whether it also stays open while a mirror sends the data. False for a link that has fallen behind.
   */
  async #skipTo(to: Sequence, mayFetch: boolean, signal: AbortSignal): Promise<boolean> {
    // While the link of the producer waits, a mirror may skip data, too.
    const [outer, peer, why] = [this.#arriving, this.#from, this.#why];
    const arriving = Math.min(to, outer);
    // A replica may be busy because of this link.
    const mayWait = (): boolean => !signal.aborted && this.#busy === undefined && !this.#overload;
    this.#arriving = arriving;
    try {
      while (this.position < arriving && mayWait()) {
        const { kind } = this.#plan();
        const isFresh = this.#options.scope.runtime.now() < this.#confirmed.untilMs;
        if (kind === 'gap' && isFresh && arriving <= this.#confirmed.to) await this.#delivery.gap(arriving);
        else if (kind === 'gap' || (kind === 'follow' && mayFetch)) await this.#step(signal);
        else break;
      }
    } finally {
      [this.#arriving, this.#from, this.#why] = [outer, peer, why];
    }
    if (this.position < to || this.position >= outer) return true;
    // The link would first repeat what the mirror has sent beyond `to`.
    const offer = peer && this.#offerOf(peer);
    return !offer || bytesOf(offer, this.position - to) > OVERLAP_BYTES_MAX;
  }

  #failed(plan: FollowPlan, error: Error): void {
    if (isTooMany(error)) {
      this.#overloaded(plan.peer, error);
      return;
    }
    this.#overload = undefined;
    const offer = this.#offerOf(plan.peer);
    const differs = codeOf(error) === StoreCode.OtherData;
    if (offer?.isOwn && (differs || codeOf(error) === StoreCode.Ahead))
      throw new OffsetAheadError(this.identity, this.position, {
        wasRead: this.#delivery.lastMs !== undefined,
      });
    // The rest of that mirror's data does not continue what was delivered.
    if (differs && offer !== undefined) this.#health.lacks(plan.peer, this.position, offer.next);
    if (differs && plan.isLast && offer?.next === this.position) this.#hasReachedEnd = true;
    this.#failedPeer(plan.peer, error);
  }

  /** Backs off, and reports a replica that keeps refusing. It may still answer requests for its list, and so not count as busy. */
  #overloaded(peer: PeerId, error: Error): void {
    const { runtime, onStillBusy } = this.#options.reach;
    const sinceMs = this.#overload?.sinceMs ?? runtime.now();
    this.#overload = { peer, sinceMs, why: `the replica ${shortId(peer)} is busy: ${error.message}` };
    this.#health.failed(peer);
    if (runtime.now() - sinceMs >= BUSY_MS_MAX) onStillBusy(peer, error);
    if (runtime.now() - sinceMs >= (this.#options.maxBusyMs ?? Number.POSITIVE_INFINITY))
      this.#continueWithout(peer);
  }

  /** Treats the data that a busy replica offers now as missing there. Later data is requested from it again. */
  #continueWithout(busy: PeerId): void {
    const next = this.#offerOf(busy)?.next;
    if (next === undefined) return;
    if (next > this.position) this.#health.lacks(busy, this.position, next);
    this.#endWhenBusy = Math.min(this.#endWhenBusy, endOf(this.#offers.map(({ offer }) => offer)));
  }

  #failedPeer(peer: PeerId, error: Error): void {
    if (error instanceof DecodeError) {
      this.#health.misbehaved(peer);
      this.#delivery.lastMs = undefined;
      this.#options.onMisbehaviour(peer, error);
    } else {
      this.#health.failed(peer);
    }
    // The replica's last offer may no longer be valid.
    for (const replica of this.#options.replicas.all) if (replica.peer === peer) replica.refreshOffer();
  }
}
