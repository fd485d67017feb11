import { type Discovery, explainIsolation, type PeerInfo, type TicketRules } from '@mosaik/discovery';
import {
  createWatch,
  type MosaikError,
  type PeerId,
  type Scope,
  type TimeSlices,
  type WaitOptions,
  type WatchSource,
} from '@mosaik/primitives';
import { StreamCode } from '../codes.ts';
import { peerCondition } from '../conditions/peer-condition.ts';
import { createWhen, type When } from '../conditions/when.ts';
import type { Selector } from '../criteria/filter.ts';
import { datumCodec, type StreamDefinition } from '../definition.ts';
import { FullError, JournalFailedError, OfflineError, ProducerClosedError } from '../errors.ts';
import type { ProducerMetrics } from '../metrics.ts';
import type { Loopback } from '../shared-link/loopback.ts';
import { type Epoch, freshEpoch } from '../wire/messages.ts';
import { Fanout, type SharedByProducers } from './fanout.ts';
import { FINISH_MS, finishOrAlert } from './finish.ts';
import type { Journal } from './journal.ts';
import type { ProducerStats } from './producer.ts';
import type { SendBudget } from './send-budget.ts';
import { SendQueue, type SendTarget } from './send-queue.ts';
import type { ProducerSettings } from './settings.ts';
import type { ShareMember } from './shares/share-member.ts';
import { Shares } from './shares/shares.ts';
import { Access } from './subscribers/access.ts';
import { Capacity, type SubscriptionRefusal, type SubscriptionRequest } from './subscribers/capacity.ts';
import { PeerAccounts } from './subscribers/peer-accounts.ts';
import { RateLimiter } from './subscribers/rate-limiter.ts';
import { Rejections } from './subscribers/rejections.ts';
import { Subscriber } from './subscribers/subscriber.ts';
import { UndeliveredQueue } from './undelivered-queue.ts';

interface ProducerNodeOptions<In> extends SharedByProducers {
  readonly definition: StreamDefinition<In, unknown>;
  readonly settings: ProducerSettings<In>;
  readonly scope: Scope;
  readonly discovery: Discovery;
  /** Catalog information about a peer, this node included. */
  readonly lookUp: (peer: PeerId) => PeerInfo | undefined;
  readonly metrics: ProducerMetrics;
  /** Shared by all producers of the node. */
  readonly shareSlices: TimeSlices;
  readonly shortestRttMs: (peer: PeerId) => number | undefined;
  /** Creates a link within this node. */
  readonly loopback: () => Loopback;
}

/** The producer of one stream on this node. Owns its subscriptions, its epoch and its sequence numbers. */
export class ProducerNode<In> {
  readonly definition: StreamDefinition<In, unknown>;
  readonly settings: ProducerSettings<In>;
  readonly sendQueue: SendQueue<In>;
  readonly refused: Rejections = new Rejections(this);
  /** Rules for the tickets of consumers. */
  readonly ticketRules: readonly TicketRules[];
  readonly #options: ProducerNodeOptions<In>;
  readonly #scope: Scope;
  readonly #sends: SendBudget;
  readonly #access: Access<Subscriber | ShareMember>;
  /** This field and the next three are set when first needed, because a program may create thousands of producers in one turn. */
  #createdFanout: Fanout | undefined;
  #shares: Shares | undefined;
  #when: When | undefined;
  #epoch: Epoch | undefined;
  readonly #egress: RateLimiter | undefined;
  readonly #accounts: PeerAccounts;
  readonly #capacity: Capacity;
  readonly #undelivered: UndeliveredQueue<In> | undefined;
  /** Changes when a subscription begins or ends, or when the catalog entry of a consumer changes. */
  readonly #changes: WatchSource<number> = createWatch(0);
  /** Set with {@link ProducerNode.setJournal}. */
  journal: Journal | undefined;
  /** The error with which the journal failed. */
  #failure: Error | undefined;
  #isOnline = false;
  #isClosed = false;
  #taken = 0;
  #takenBytes = 0;
  #droppedTooSlow = 0;

  constructor(options: ProducerNodeOptions<In>) {
    const { definition, settings, scope, metrics, sends } = options;
    this.definition = definition;
    this.settings = settings;
    this.#options = options;
    this.#scope = scope;
    this.#sends = sends;
    this.ticketRules = [...definition.consumersNeed, ...settings.ticketRules];
    this.#access = this.#newAccess();
    this.#accounts = new PeerAccounts(scope.runtime, options.shortestRttMs);
    this.#capacity = new Capacity(settings.maxConsumers, (count) => metrics.consumers(count));
    const { maxEgressBytesPerSecond: egress, onUndelivered } = settings;
    this.#egress = Number.isFinite(egress) ? new RateLimiter(scope, egress) : undefined;
    this.#undelivered = onUndelivered && new UndeliveredQueue({ definition, scope, metrics, onUndelivered });
    this.sendQueue = new SendQueue(options.scope.runtime, definition, this.#target());
    const changes = settings.onlineWhen === undefined ? this.#changes : this.when.online();
    scope.onClose(changes.subscribe(() => this.#updateOnline()));
    if (settings.onlineWhen !== undefined) this.#updateOnline();
  }

  get when(): When {
    this.#when ??= createWhen(peerCondition(this.#subscribers(), 'consumer'), this.settings.onlineWhen);
    return this.#when;
  }

  get epoch(): Epoch {
    this.#epoch ??= freshEpoch(this.#scope.runtime);
    return this.#epoch;
  }

  get next(): number {
    return this.#createdFanout?.next ?? 0;
  }

  get isOnline(): boolean {
    return this.#isOnline;
  }

  get isolation(): string | undefined {
    return explainIsolation(this.#options.discovery.stats);
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** The subscribed consumers. The members of a share are listed instead of the share. */
  get consumers(): readonly (Subscriber | ShareMember)[] {
    return [...this.#eachConsumer()];
  }

  *#eachConsumer(): Generator<Subscriber | ShareMember, void, void> {
    for (const channel of this.#createdFanout?.channels ?? []) if (!channel.isShare) yield channel;
    yield* this.#shares?.members() ?? [];
  }

  get stats(): ProducerStats {
    return {
      datums: this.#taken,
      bytes: this.#takenBytes,
      droppedTooSlow: this.#droppedTooSlow,
      refused: this.refused.total,
      undelivered: this.#undelivered?.count ?? 0,
    };
  }

  /**
   * Sets or removes the journal for data sent from now on. This begins another epoch, or continues that of the journal. Consumers are
   * notified that the previous epoch has ended, and subscribe again.
   */
  setJournal(journal: Journal | undefined): void {
    const former = this.#createdFanout;
    void this.#shares?.ended('began another epoch');
    this.journal = journal;
    this.#failure = undefined;
    this.#epoch = journal?.epoch;
    this.#createdFanout = journal && this.#newFanout(journal);
    this.#shares = undefined;
    this.#scope.spawn('end of a sequence', async () => void (await former?.finish(FINISH_MS)));
    this.#changed();
    this.sendQueue.update();
  }

  /** Compiles the criteria of a peer, or returns why they are refused. */
  compile(peer: PeerId, compile: () => Selector): Selector | SubscriptionRefusal {
    return this.settings.disconnectLagging
      ? this.#accounts.compile(peer, this.#fanout().channels, compile)
      : compile();
  }

  /** Accepts a subscription, or returns why it is refused. */
  admit(request: SubscriptionRequest): SubscriptionRefusal | undefined {
    const refusal = this.#refusalOf(request.info) ?? this.#capacity.refusalOf(request);
    if (refusal !== undefined) {
      this.refused.add(request.info.peer, refusal);
      return refusal;
    }
    this.refused.delete(request.info.peer);
    this.#capacity.addConsumer(request);
    const { share, link, info } = request;
    void link.ended.then(this.#options.discovery.watchPeers(info.peer, this.#access.reviewChanged));
    if (share === undefined) this.#open(request);
    else this.#currentShares().join({ ...request, share });
    return undefined;
  }

  /** Waits for asynchronous checks of a peer's tickets. */
  ticketsChecked(peer: PeerId): Promise<void> {
    return this.#access.tickets.settled(peer);
  }

  /** Accepts the rest of running calls as far as there is room, and rejects further data and subscriptions. The first step of closing. */
  stopAccepting(): void {
    this.sendQueue.drain();
    this.#isClosed = true;
    void this.sendQueue.close(this.#sends);
  }

  flushed(options?: WaitOptions): Promise<void> {
    const dispatched = this.#fanout().flushed(options);
    return dispatched.then(() => this.#shares?.flushed(options));
  }

  /** Delivers the accepted data, ends the stream for its consumers after `turn`, and releases all resources. Called once. */
  async close(turn: Promise<void>): Promise<void> {
    this.stopAccepting();
    void turn.then(() => this.#scope.after(FINISH_MS, () => this.#shares?.abandon()));
    const ended = this.#shares?.ended('was closed');
    const finished = this.#createdFanout ? finishOrAlert(this.#fanout(), this.definition.name, turn) : turn;
    await Promise.all([ended, finished, this.sendQueue.close(this.#sends)]);
    await this.#undelivered?.reporting;
    await this.#scope.close();
    this.#changes.close();
  }

  /** V8 calls its runtime for each read of a private getter. */
  #fanout(): Fanout {
    this.#createdFanout ??= this.#newFanout(undefined);
    return this.#createdFanout;
  }

  #newFanout(journal: Journal | undefined): Fanout {
    return new Fanout({
      stream: this.definition.id,
      seals: this.#options.seals,
      backlog: this.#options.backlog,
      downstream: this.#options.downstream,
      sends: this.#sends,
      scope: this.#scope,
      disconnectLagging: this.settings.disconnectLagging,
      copiedBytes: this.settings.bounds.copiedBytes,
      journal,
      onUndelivered: this.#undelivered?.add,
      onHeld: () => this.sendQueue.update(),
      onTooSlow: () => this.#onTooSlow(),
      onJournalFailed: (error) => void (this.journal === journal && this.#onJournalFailed(error)),
    });
  }

  #currentShares(): Shares {
    this.#shares ??= new Shares({
      name: this.definition.name,
      scope: this.#scope,
      epoch: this.epoch,
      slices: this.#options.shareSlices,
      subscribe: (candidate, stalledMs) => {
        const { outbound, inbound } = this.#options.loopback();
        this.#open({ ...candidate, link: inbound }, stalledMs);
        return { source: outbound, first: this.next, sentMessages: () => inbound.stats.sentMessages };
      },
      onChange: () => this.#changed(),
    });
    return this.#shares;
  }

  #target(): SendTarget<In> {
    const isOver = (): boolean => this.#isClosed || this.#failure !== undefined;
    const taken = (datum: unknown, bytes: number): Promise<void> | undefined => {
      this.#count(1, bytes);
      return this.#fanout().taken(datum) ?? this.#fanout().congestion ?? this.#fanout().nextTurn;
    };
    // Functions instead of getters, with which each access to the object would be slow.
    return {
      obstacle: <T>(datum: T) => this.#obstacle(datum),
      isOpen: () => this.#isOnline && !this.#fanout().isHeld && !isOver(),
      isOver,
      isReadingDatum: () => this.#createdFanout?.isReadingDatum === true,
      hasJournal: () => this.journal !== undefined,
      nextTurn: () => this.#fanout().nextTurn,
      congestion: () => this.#createdFanout?.congestion,
      put: (encoded, datum, trace) => {
        // The sender may have changed the datum while it waited. Only the default codec is known to restore it exactly.
        const isRestored = this.#fanout().hasCriteria && this.definition.codec === datumCodec;
        const sent = isRestored ? datumCodec.decode(encoded) : datum;
        this.#fanout().append(encoded, trace);
        return taken(sent, encoded.length);
      },
      encode: (datum) => this.#fanout().encode(datum, this.definition.codec),
      taken,
      fill: (batch, count) => {
        const { accepted } = batch;
        const limit = Math.min(count, this.#sends.untilClock);
        const bytes = this.#fanout().fill(batch, this.definition.codec, limit);
        this.#count(batch.accepted - accepted, bytes);
      },
      setWanted: (isWanted) => this.#createdFanout?.setWanted(isWanted),
    };
  }

  #count(datums: number, bytes: number): void {
    this.#taken += datums;
    this.#takenBytes += bytes;
    void this.#sends.spendDatums(datums, bytes);
  }

  #obstacle<T>(datum: T): (MosaikError & { readonly datum: T }) | undefined {
    if (this.#isClosed) return new ProducerClosedError(this.definition.name, datum);
    if (this.#failure !== undefined) return new JournalFailedError(datum, this.#failure);
    if (!this.#isOnline) return new OfflineError(datum, this.when.online().description);
    return this.#fanout().isHeld ? new FullError(datum) : undefined;
  }

  #subscribers(): Parameters<typeof peerCondition>[0] {
    return {
      peers: () => this.#eachConsumer().map(({ info }) => info),
      maxCount: () => (this.#createdFanout?.channels.size ?? 0) + (this.#shares?.memberCount ?? 0),
      changes: this.#changes,
      closed: `the producer of ${this.definition.name} is closed`,
      scope: this.#scope,
    };
  }

  /** Updates `isOnline`. With a journal the producer is online without consumers, unless `onlineWhen` is set. */
  #updateOnline(): void {
    const isOnline =
      this.settings.onlineWhen === undefined
        ? this.journal !== undefined || !this.#eachConsumer().next().done
        : this.when.online().isMet;
    if (isOnline === this.#isOnline) return;
    this.#isOnline = isOnline;
    this.sendQueue.update();
  }

  #newAccess(): Access<Subscriber | ShareMember> {
    return new Access({
      scope: this.#scope,
      discovery: this.#options.discovery,
      lookUp: this.#options.lookUp,
      ticketRules: this.ticketRules,
      acceptIf: this.settings.acceptIf,
      consumers: () => (this.#isClosed ? [] : this.consumers),
      disconnect: (consumer, reason) => {
        if (consumer instanceof Subscriber) this.#remove(consumer);
        consumer.close(StreamCode.NotAllowed, reason);
      },
      onChange: () => this.#changed(),
    });
  }

  #refusalOf(info: PeerInfo): SubscriptionRefusal | undefined {
    if (this.#isClosed) return { code: StreamCode.StreamNotFound, reason: 'the producer has ended' };
    const reason = this.#access.refusalOf(info);
    return reason === undefined ? undefined : { code: StreamCode.NotAllowed, reason };
  }

  #open(request: SubscriptionRequest, shareStalledMs?: (nowMs: number) => number): void {
    const [{ link, info }, fanout] = [request, this.#fanout()];
    fanout.sealAll();
    this.#capacity.addCriteria(request);
    const account = this.#accounts.of(info.peer);
    account.subscriptions++;
    const channel: Subscriber = new Subscriber({
      ...request,
      runtime: this.#scope.runtime,
      shareStalledMs,
      isLocal: info.peer === this.#options.discovery.me.peer,
      bounds: this.settings.bounds,
      egress: this.#egress,
      deliveries: fanout.deliveries,
      dispatched: fanout.dispatched,
      account,
      epoch: this.epoch,
      next: this.next,
      onQueueChange: () => fanout.queueChanged(channel),
      onSent: (datums, bytes) => this.#options.metrics.sent(datums, bytes),
    });
    fanout.add(channel);
    void link.ended.then(() => {
      account.subscriptions--;
      this.#remove(channel, fanout);
    });
    this.#changed();
  }

  #remove(channel: Subscriber, fanout = this.#fanout()): void {
    if (fanout.remove(channel)) this.#changed();
  }

  #onTooSlow(): void {
    this.#droppedTooSlow++;
    this.#options.metrics.tooSlow();
    this.#changed();
  }

  #changed(): void {
    if (!this.#changes.isClosed) this.#changes.update((count) => count + 1);
  }

  #onJournalFailed(error: Error): void {
    this.#failure ??= error;
    this.sendQueue.update();
  }
}
