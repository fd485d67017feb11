import { type PeerInfo, peerInfo, type TicketRules } from '@mosaik/discovery';
import {
  Closable,
  ClosedError,
  closingOnError,
  createLog,
  createScope,
  InvalidArgumentError,
  ITEMS_PER_TURN,
  inTurns,
  onAbort,
  type PeerId,
  type Scope,
  type StreamId,
  shortId,
  TimeSlices,
  TurnBudget,
} from '@mosaik/primitives';
import type { Consumer, ConsumerOptions } from './consumer/consumer.ts';
import { ConsumerNode } from './consumer/consumer-node.ts';
import { Introductions } from './consumer/introductions.ts';
import { consumerSettings } from './consumer/settings.ts';
import { requireStream, type StreamDefinition } from './definition.ts';
import { consumerMetrics, producerMetrics } from './metrics.ts';
import { Downstream } from './producer/downstream.ts';
import { ProducerHandle } from './producer/handle.ts';
import type { Journal } from './producer/journal.ts';
import type { Producer, ProducerOptions } from './producer/producer.ts';
import { ProducerNode } from './producer/producer-node.ts';
import { SealScheduler } from './producer/seal-scheduler.ts';
import { SendBudget } from './producer/send-budget.ts';
import { type ProducerSettings, producerSettings } from './producer/settings.ts';
import { createAdmission } from './producer/subscribers/admission.ts';
import { LinkPool } from './shared-link/link-pool.ts';
import type { Streams, StreamsOptions } from './streams.ts';
import { streamProtocol } from './wire/protocol.ts';

/** Limits the time in which the shares of a node unpack and distribute data in a turn. */
const SHARE_SLICE = { ms: 10, resumed: 256, renewsAtOnce: true };

/** A producer and its handles. */
interface Produced {
  readonly node: ProducerNode<never>;
  readonly options: ProducerOptions<never>;
  readonly advertised: Disposable;
  readonly handles: Set<ProducerHandle<never>>;
}

/** The producers and consumers of a node. Accepts the subscriptions of other nodes. */
export class StreamsNode extends Closable implements Streams {
  readonly #options: StreamsOptions;
  readonly #scope: Scope;
  readonly #produced = new Map<StreamId, Produced>();
  /** The last handles of producers that are closing, and still deliver their data. */
  readonly #finishing = new Map<Closable, StreamId>();
  readonly #journals = new Map<StreamId, Journal>();
  readonly #consumers = new Set<ConsumerNode<unknown>>();
  readonly #consumersByStream = new Map<StreamId, Set<ConsumerNode<unknown>>>();
  readonly #links: LinkPool;
  readonly #introductions: Introductions;
  readonly #sends: SendBudget;
  readonly #seals: SealScheduler;
  readonly #backlog = { bytes: 0 };
  readonly #downstream: Downstream;
  readonly #knownProducers = { count: 0, hasAlerted: false };
  readonly #evaluations: TurnBudget;
  /** Has no room for any item, so each one waits for the next turn. */
  readonly #turns: TurnBudget;
  /** A program may close thousands of producers at once. */
  readonly #closes: TurnBudget;
  readonly #reads: TimeSlices;
  readonly #shareSlices: TimeSlices;

  constructor(options: StreamsOptions) {
    super();
    const { transport, discovery } = options;
    const log = createLog('streams');
    this.#options = options;
    this.#sends = new SendBudget(transport.runtime);
    this.#seals = new SealScheduler(transport.runtime);
    this.#downstream = new Downstream(transport.runtime);
    this.#evaluations = new TurnBudget(transport.runtime, ITEMS_PER_TURN);
    this.#turns = new TurnBudget(transport.runtime, 0);
    this.#closes = new TurnBudget(transport.runtime, ITEMS_PER_TURN);
    this.#introductions = new Introductions(discovery, (link) => this.#links.sharedLinkOf(link));
    this.#reads = new TimeSlices(transport.runtime);
    this.#shareSlices = new TimeSlices(transport.runtime, SHARE_SLICE);
    this.#scope = createScope({
      runtime: transport.runtime,
      name: 'streams',
      onError: (error, where) => log.error('%s: %o', where, error),
    });
    this.#scope.onClose(onAbort(options.closing, () => void this.#leaveShares()));
    const refused = transport.metrics.counter('mosaik.streams.refused', {
      description: 'Subscriptions refused, by code',
    });
    const serve = createAdmission({
      runtime: transport.runtime,
      discovery,
      find: (stream) => this.#produced.get(stream)?.node,
      lookUp: (peer) => this.#lookUp(peer),
      onRefused: (code) => refused.add(1, { code: String(code) }),
    });
    this.#links = new LinkPool({
      transport,
      scope: this.#scope,
      protocol: streamProtocol,
      serve,
      ownLinksMax: options.ownLinksPerPeer,
    });
  }

  get producers(): readonly Producer<never>[] {
    return Array.from(this.#produced.values()).flatMap(({ handles }) => [...handles].slice(0, 1));
  }

  get consumers(): readonly Consumer<unknown>[] {
    return [...this.#consumers];
  }

  producer<In, Out>(definition: StreamDefinition<In, Out>, options: ProducerOptions<In> = {}): Producer<In> {
    this.#requireOpen();
    requireStream(definition);
    const settings = producerSettings(options);
    const produced = this.#produced.get(definition.id) ?? this.#produce(definition, options, settings);
    requireSame(produced.options, options as ProducerOptions<never>);
    requireSameRules(produced.node, [...definition.consumersNeed, ...settings.ticketRules]);
    const node = produced.node as unknown as ProducerNode<In>;
    const handle: ProducerHandle<In> = new ProducerHandle(node, () =>
      this.#release(definition.id, produced, handle),
    );
    produced.handles.add(handle as unknown as ProducerHandle<never>);
    return handle;
  }

  consumer<In, Out>(definition: StreamDefinition<In, Out>, options: ConsumerOptions<In> = {}): Consumer<Out> {
    this.#requireOpen();
    requireStream(definition);
    const { transport, discovery } = this.#options;
    const settings = consumerSettings(options);
    const scope = this.#scope.child(`consumer ${shortId(definition.id)}`);
    const consumer: ConsumerNode<Out> = closingOnError(
      scope,
      () =>
        new ConsumerNode<Out>({
          definition: definition as unknown as StreamDefinition<never, Out>,
          settings,
          scope,
          discovery,
          evaluations: this.#evaluations,
          nextTurn: () => this.#turns.spendItems(),
          budget: this.#reads,
          knownProducers: this.#knownProducers,
          metrics: consumerMetrics(transport.metrics, definition.name),
          open: (peer, wait) => this.#links.open(peer, wait),
          introductions: this.#introductions,
          stagesToReader: () => this.#downstream.stagesToReader(definition.id),
          ownProducer: () => (this.#produced.has(definition.id) ? this.#self() : undefined),
          isNodeClosing: () => this.isClosing || this.#options.closing?.aborted === true,
          onClosing: () => this.#removeConsumer(consumer as ConsumerNode<unknown>),
        }),
    );
    this.#consumers.add(consumer as ConsumerNode<unknown>);
    const ofStream = this.#consumersByStream.get(definition.id) ?? new Set();
    this.#consumersByStream.set(definition.id, ofStream.add(consumer as ConsumerNode<unknown>));
    return consumer;
  }

  journal<In, Out>({ id, name }: StreamDefinition<In, Out>, journal: Journal): Disposable {
    this.#requireOpen();
    if (this.#journals.has(id))
      throw new InvalidArgumentError(
        'journal',
        'must be the only one of its stream',
        `a second one for "${name}"`,
        {
          remedy: 'A node can retain a stream only once. Close the object that the first retain() returned',
        },
      );
    this.#journals.set(id, journal);
    this.#produced.get(id)?.node.setJournal(journal);
    return {
      [Symbol.dispose]: () => {
        if (this.#journals.get(id) !== journal) return;
        this.#journals.delete(id);
        this.#produced.get(id)?.node.setJournal(undefined);
      },
    };
  }

  /**
   * Closes the consumers of shares, unless this node produces their stream. Otherwise a loop that catches the errors of a closing node would report
   * unprocessed data as processed.
   */
  #leaveShares(): Promise<void> {
    const own = new Set([...this.#produced.keys(), ...this.#finishing.values()]);
    const leaving = [...this.#consumers].filter(({ id, isShared }) => isShared && !own.has(id));
    return inTurns(this.#scope.runtime, leaving, (consumer) => consumer.close());
  }

  protected override async onClose(): Promise<void> {
    for (const { node } of this.#produced.values()) node.stopAccepting();
    const handles = [...this.#produced.values()].flatMap((produced) => [...produced.handles]);
    const { runtime } = this.#scope;
    await inTurns(runtime, [...handles, ...this.#finishing.keys()], (handle) => handle.close());
    await inTurns(runtime, this.consumers, (consumer) => consumer.close());
    // Consumers that the application has closed may still wait for their turn.
    await this.#evaluations.admit();
    await this.#scope.close();
  }

  #produce<In, Out>(
    definition: StreamDefinition<In, Out>,
    options: ProducerOptions<In>,
    settings: ProducerSettings<In>,
  ): Produced {
    const { transport, discovery } = this.#options;
    const scope = this.#scope.child(`producer ${shortId(definition.id)}`);
    const node = closingOnError(
      scope,
      () =>
        new ProducerNode<In>({
          definition,
          settings,
          scope,
          discovery,
          lookUp: (peer) => this.#lookUp(peer),
          metrics: producerMetrics(transport.metrics, definition.name),
          sends: this.#sends,
          seals: this.#seals,
          backlog: this.#backlog,
          downstream: this.#downstream,
          shareSlices: this.#shareSlices,
          shortestRttMs: (peer) => transport.rtt(peer, 'shortest'),
          loopback: () => this.#links.loopback(),
        }),
    );
    const { id, name } = definition;
    const journal = this.#journals.get(id);
    if (journal !== undefined) node.setJournal(journal);
    const produced: Produced = {
      node: node as unknown as ProducerNode<never>,
      options: options as ProducerOptions<never>,
      advertised: closingOnError(scope, () => discovery.advertise({ kind: 'stream', id, name })),
      handles: new Set(),
    };
    this.#produced.set(id, produced);
    this.#evaluateConsumers(id);
    return produced;
  }

  async #release<In>(id: StreamId, produced: Produced, handle: ProducerHandle<In>): Promise<void> {
    produced.handles.delete(handle as unknown as ProducerHandle<never>);
    if (produced.handles.size > 0) return;
    this.#produced.delete(id);
    produced.advertised[Symbol.dispose]();
    this.#finishing.set(handle, id);
    await produced.node.close(this.#closes.admit());
    this.#finishing.delete(handle);
    this.#evaluateConsumers(id);
  }

  #removeConsumer(consumer: ConsumerNode<unknown>): void {
    this.#consumers.delete(consumer);
    const ofStream = this.#consumersByStream.get(consumer.id);
    ofStream?.delete(consumer);
    if (ofStream?.size === 0) this.#consumersByStream.delete(consumer.id);
  }

  /** Evaluates the consumers of a stream on this node: the catalog does not report changes of the node itself. */
  #evaluateConsumers(id: StreamId): void {
    for (const consumer of this.#consumersByStream.get(id) ?? []) consumer.evaluate();
  }

  #lookUp(peer: PeerId): PeerInfo | undefined {
    const { transport, discovery } = this.#options;
    return peer === transport.local.peerId ? this.#self() : discovery.catalog.get(peer);
  }

  #self(): PeerInfo {
    return peerInfo(this.#options.discovery.me, 0);
  }

  #requireOpen(): void {
    if (this.isClosing) throw new ClosedError('the streams of this node are closed');
  }
}

/** Rejects options that differ from those of the existing producer. Otherwise they would be ignored silently. */
function requireSame(present: ProducerOptions<never>, asked: ProducerOptions<never>): void {
  for (const [name, value] of Object.entries(asked)) {
    if (value === undefined || name === 'ticketRules') continue;
    if (present[name as keyof ProducerOptions<never>] === value) continue;
    throw new InvalidArgumentError(name, 'must be the same for all producers of a stream on a node', value, {
      remedy: 'Close the existing producer first, or leave out the option to share it',
    });
  }
}

/** Rejects ticket rules that the existing producer does not apply. */
function requireSameRules(
  { ticketRules }: Pick<ProducerNode<never>, 'ticketRules'>,
  asked: readonly TicketRules[],
): void {
  const missing = asked.find((rules) => !ticketRules.includes(rules));
  if (missing === undefined) return;
  throw new InvalidArgumentError(
    'ticketRules',
    'must be the same for all producers of a stream on a node',
    `additional rules "${missing.signature}"`,
    { remedy: 'Close the existing producer first, or use the same definition and rules' },
  );
}
