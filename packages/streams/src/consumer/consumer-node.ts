import { type Discovery, explainIsolation, type PeerInfo, type TicketCheck } from '@mosaik/discovery';
import {
  ClosedError,
  createWatch,
  type PeerId,
  rejectPaced,
  requireSynchronous,
  requireWaitOptions,
  type Scope,
  shortId,
  type Timer,
  type TimeSlices,
  type TurnBudget,
  throwIfAborted,
  type WaitOptions,
  type WatchSource,
} from '@mosaik/primitives';
import type { Link } from '@mosaik/transport';
import { StreamCode } from '../codes.ts';
import { peerCondition } from '../conditions/peer-condition.ts';
import { createWhen, type When } from '../conditions/when.ts';
import type { StreamDefinition } from '../definition.ts';
import type { ConsumerMetrics } from '../metrics.ts';
import { Reader } from '../reading/reader.ts';
import { safeCall } from '../safe-callback.ts';
import type { ChannelView } from '../stats.ts';
import type { Why } from '../why.ts';
import type { Consumer, ConsumerStats, Gap } from './consumer.ts';
import { ConsumerInbox, type DatumOrigin, ProducerInbox } from './inbox.ts';
import type { Introductions } from './introductions.ts';
import { KnownProducers, type KnownTotal } from './known-producers.ts';
import { Selection } from './selection.ts';
import type { ConsumerSettings } from './settings.ts';
import { Subscription } from './subscription.ts';
import { whyConsumer } from './why.ts';

interface ConsumerNodeOptions<Out> {
  readonly definition: StreamDefinition<never, Out>;
  readonly settings: ConsumerSettings;
  readonly scope: Scope;
  readonly discovery: Discovery;
  /** Shared by all consumers of the node. It may have thousands, which a change of the catalog concerns, or which close together. */
  readonly evaluations: TurnBudget;
  /** Resolves in the next turn of the event loop. All consumers of the node share one such wait. */
  readonly nextTurn: () => Promise<void> | undefined;
  readonly budget: TimeSlices;
  readonly knownProducers: KnownTotal;
  readonly metrics: ConsumerMetrics;
  readonly open: (peer: PeerId, options: WaitOptions) => Promise<Link<Uint8Array>>;
  readonly introductions: Introductions;
  /** See `Downstream.stagesToReader`. */
  readonly stagesToReader: () => number | undefined;
  /** Catalog information about this node while it produces the stream itself. */
  readonly ownProducer: () => PeerInfo | undefined;
  readonly onClosing: () => void;
  readonly isNodeClosing: () => boolean;
}

/** One consumer: finds the producers that qualify, subscribes to them, and merges their data. */
export class ConsumerNode<Out> extends Reader<Out, DatumOrigin, Gap> implements Consumer<Out> {
  readonly #inbox: ConsumerInbox;
  /** Created when first needed, because a program may create thousands of consumers in one turn. */
  #when: When | undefined;
  readonly #options: ConsumerNodeOptions<Out>;
  readonly #selection: Selection;
  readonly #subscriptions = new Map<PeerId, Subscription>();
  readonly #known: KnownProducers;
  readonly #changes: WatchSource<number> = createWatch(0);
  readonly #tickets: TicketCheck;
  /** Why producers of the stream are not wanted, if it is because of their tickets. */
  #ticketRefusals: ReadonlyMap<PeerId, string> = new Map();
  #candidates: readonly PeerInfo[] = [];
  #producersKnown = 0;
  #again: Timer | undefined;
  /** Last result of `onlineWhen`, whose predicates may call `why()`. Undefined without that option. */
  #isOnline: boolean | undefined;
  /** Data received by subscriptions that have ended. */
  #datums = 0;
  #bytes = 0;
  #isEvaluationDue = false;

  constructor(options: ConsumerNodeOptions<Out>) {
    const { definition, settings, scope, discovery, metrics, budget } = options;
    const inbox = new ConsumerInbox();
    super({ definition, queue: inbox, budget, metrics, release: () => this.#release() });
    this.#inbox = inbox;
    this.#options = options;
    this.#known = new KnownProducers({
      name: definition.name,
      runtime: scope.runtime,
      total: options.knownProducers,
      subscribed: this.#subscriptions,
      createSource: (peer) => new ProducerInbox(peer, settings.bufferBytes, inbox.onReady),
    });
    scope.onClose(() => this.#known.release());
    const { prefer } = settings;
    const compare =
      prefer &&
      ((a: PeerInfo, b: PeerInfo): number =>
        safeCall(scope, 'prefer', { call: () => requireSynchronous('prefer', prefer(a, b)), otherwise: 0 }));
    this.#selection = new Selection(settings.maxProducers, compare);
    // An invalid `onlineWhen` fails here, and the errors of its predicates are reported although no caller waits for it.
    if (settings.onlineWhen !== undefined) this.#watchOnline();
    const rules = [...definition.producersNeed, ...settings.ticketRules];
    this.#tickets = discovery.checkTickets(rules, () => this.evaluate());
    scope.onClose(() => this.#tickets[Symbol.dispose]());
    scope.onClose(discovery.watchPeers(definition.id, () => this.evaluate()));
    scope.onClose(discovery.watchMe().subscribe(() => this.#retryRefused()));
    this.evaluate();
  }

  get id(): Consumer<Out>['id'] {
    return this.#options.definition.id;
  }

  get name(): string {
    return this.#options.definition.name;
  }

  get producers(): readonly ChannelView[] {
    return this.subscriptions.map((subscription) => subscription.view());
  }

  get interrupted(): readonly PeerId[] {
    return this.#known.interrupted.filter((peer) => this.#subscriptions.get(peer)?.state !== 'live');
  }

  get stats(): ConsumerStats {
    const { subscriptions } = this;
    const received = subscriptions.reduce((sum, subscription) => sum + subscription.datums, this.#datums);
    const bytes = subscriptions.reduce((sum, subscription) => sum + subscription.bytes, this.#bytes);
    const { datums, gaps, invalid } = this.counts;
    return { datums: received, bytes, unread: Math.max(0, received - datums - invalid), gaps, invalid };
  }

  async receive(options: WaitOptions = {}): Promise<Out> {
    requireWaitOptions(options);
    throwIfAborted(options.signal, 'waiting for a datum');
    const { done, value } = await this.next(options);
    if (done === true)
      return rejectPaced(
        this.#options.scope.runtime,
        new ClosedError(`the consumer of ${this.name} is closed`),
      );
    return value;
  }

  tryReceive(): Out | undefined {
    return this.tryNext();
  }

  when(): When {
    const { scope, settings } = this.#options;
    this.#when ??= createWhen(
      peerCondition(
        {
          scope,
          peers: () => this.#livePeers(),
          changes: this.#changes,
          closed: `the consumer of ${this.name} is closed`,
        },
        'producer',
      ),
      settings.onlineWhen,
    );
    return this.#when;
  }

  why(): Why {
    return whyConsumer(this);
  }

  get isClosed(): boolean {
    return this.#inbox.isClosed;
  }

  get isShared(): boolean {
    return this.#options.settings.share !== undefined;
  }

  get isOnline(): boolean {
    return this.#isOnline ?? this.when().online().isMet;
  }

  #watchOnline(): void {
    const online = this.when().online();
    this.#isOnline = false;
    this.#options.scope.onClose(
      online.subscribe((isMet) => {
        this.#isOnline = isMet;
      }),
    );
    this.#isOnline = online.isMet;
  }

  get isolation(): string | undefined {
    return explainIsolation(this.#options.discovery.stats);
  }

  get subscriptions(): readonly Subscription[] {
    return [...this.#subscriptions.values()];
  }

  /** Number of known producers of the stream, of those that qualify, and of those without a valid ticket. */
  get producerCounts(): { readonly known: number; readonly wanted: number; readonly ticketless: number } {
    return {
      known: this.#producersKnown,
      wanted: this.#candidates.length,
      ticketless: this.#ticketRefusals.size,
    };
  }

  /** Evaluates the choice of producers again, in one of the next turns of the event loop. */
  evaluate(): void {
    if (!this.#isEvaluationDue && !this.#options.scope.isClosing) void this.#evaluateSoon();
  }

  async #release(): Promise<void> {
    this.#options.onClosing();
    // A closing node may interrupt the work on the last datum, so another consumer of the share has to receive it.
    if (!this.isReadableCancelled && !this.#options.isNodeClosing()) this.#inbox.acknowledge();
    this.#inbox.close();
    await this.#options.evaluations.admit();
    this.#inbox.onArrival();
    await Promise.all(this.subscriptions.map((subscription) => subscription.close()));
    for (const [peer, subscription] of this.#subscriptions) this.#forget(peer, subscription);
    await this.#options.scope.close();
    this.#changes.close();
  }

  async #evaluateSoon(): Promise<void> {
    const { scope, evaluations, nextTurn } = this.#options;
    this.#isEvaluationDue = true;
    await nextTurn();
    await evaluations.admit();
    this.#isEvaluationDue = false;
    if (!scope.isClosing) this.#evaluate();
  }

  #evaluate(): void {
    const { scope } = this.#options;
    this.#candidates = this.#findCandidates();
    const byPeer = new Map(this.#candidates.map((info) => [info.peer, info]));
    for (const info of this.#candidates) this.#subscriptions.get(info.peer)?.update(info);
    const { chosen, againInMs } = this.#selection.choose(this.#candidates, {
      nowMs: scope.runtime.now(),
      isLive: (peer) => this.#subscriptions.get(peer)?.state === 'live',
      failedAtMs: (peer) => this.#known.failedAtMs(peer),
    });
    for (const [peer, subscription] of this.#subscriptions) {
      if (!chosen.has(peer)) this.#end(peer, subscription, byPeer.has(peer));
    }
    for (const peer of chosen) if (!this.#subscriptions.has(peer)) this.#start(byPeer.get(peer) as PeerInfo);
    this.#again?.cancel();
    this.#again = againInMs === undefined ? undefined : scope.after(againInMs, () => this.#evaluate());
    this.#changed();
  }

  /** This node may have a new ticket, or a tag for which `acceptIf` looks. */
  #retryRefused(): void {
    for (const subscription of this.#subscriptions.values()) subscription.retryIfRefused();
  }

  /**
   * Producers that the ticket rules and `subscribeIf` accept. Includes producers that no longer advertise the stream while their link is open: their last
   * blocks, or even their answer, may arrive later than the catalog's update.
   */
  #findCandidates(): PeerInfo[] {
    const { discovery, ownProducer } = this.#options;
    const producers = discovery.catalog.producersOf(this.id).concat(ownProducer() ?? []);
    this.#producersKnown = producers.length;
    const known = new Set(producers.map(({ peer }) => peer));
    const leaving = this.subscriptions.filter(({ mayReceive, info }) => mayReceive && !known.has(info.peer));
    const all = producers.concat(leaving.map(({ info }) => info));
    this.#ticketRefusals = new Map(
      all.flatMap((info) => {
        const reason = this.#tickets.refusalOf(info);
        return reason === undefined ? [] : [[info.peer, reason]];
      }),
    );
    return all.filter((info) => !this.#ticketRefusals.has(info.peer) && this.#wants(info));
  }

  #wants(info: PeerInfo): boolean {
    const call = (): boolean => this.#options.settings.subscribeIf(info);
    return safeCall(this.#options.scope, 'subscribeIf', { call, otherwise: false });
  }

  #start(info: PeerInfo): void {
    const { scope, discovery, metrics, open, introductions, stagesToReader } = this.#options;
    const { source, position } = this.#known.resume(info.peer);
    const subscription = new Subscription({
      scope: scope.child(shortId(info.peer)),
      info,
      stream: this.id,
      criteria: this.#options.settings.criteria,
      share: this.#options.settings.share,
      backoff: this.#options.settings.backoff,
      slowsWhenRefused: this.#options.settings.slowsWhenRefused,
      source,
      position,
      metrics,
      open,
      introductions,
      discovery,
      stagesToReader,
      readsBatches: () => this.readsBatches,
      readCount: () => this.counts.datums + this.counts.gaps,
      onChange: (changed) => this.#onChange(changed),
    });
    this.#subscriptions.set(info.peer, subscription);
  }

  #forget(peer: PeerId, subscription: Subscription): void {
    this.#subscriptions.delete(peer);
    this.#datums += subscription.datums;
    this.#bytes += subscription.bytes;
  }

  #end(peer: PeerId, subscription: Subscription, isCandidate: boolean): void {
    this.#forget(peer, subscription);
    const refusal = this.#ticketRefusals.get(peer);
    const reason = isCandidate ? 'another producer is preferred' : 'not wanted by subscribeIf';
    void subscription.close(
      refusal === undefined ? StreamCode.NotWanted : StreamCode.NotAllowed,
      refusal ?? reason,
    );
  }

  #onChange(subscription: Subscription): void {
    if (subscription.state === 'waiting') {
      this.#known.markFailed(subscription.info.peer);
      // A failed producer makes room for another one. One that has left the catalog is not tried again.
      this.evaluate();
    }
    this.#changed();
  }

  #changed(): void {
    if (!this.#changes.isClosed) this.#changes.update((count) => count + 1);
  }

  *#livePeers(): Iterable<PeerInfo> {
    for (const { state, info } of this.#subscriptions.values()) if (state === 'live') yield info;
  }
}
