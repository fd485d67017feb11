import type { Discovery } from '@mosaik/discovery';
import type { Transport } from '@mosaik/transport';
import type { Consumer, ConsumerOptions } from './consumer/consumer.ts';
import type { StreamDefinition } from './definition.ts';
import type { Journal } from './producer/journal.ts';
import type { Producer, ProducerOptions } from './producer/producer.ts';

/** Dependencies and options of {@link Streams}. */
export interface StreamsOptions {
  /** Connects the node to its peers. Remains open when the streams are closed. */
  readonly transport: Transport;
  /** Provides the catalog. Remains open when the streams are closed. */
  readonly discovery: Discovery;
  /**
   * Number of subscriptions to one peer that get a link of their own, which suits large transfers. Further subscriptions share one
   * link, so that a node can have thousands. Default 4, at most 32.
   */
  readonly ownLinksPerPeer?: number | undefined;
  /** Fires when the node begins to close. The consumers of shares then close, and do not report their last datum as processed. */
  readonly closing?: AbortSignal | undefined;
}

/** The streams of one node. */
export interface Streams extends AsyncDisposable {
  /**
   * Creates a producer. It is advertised in the catalog, and consumers on any node find it. Another call for the same stream returns
   * another handle of the same producer.
   *
   * @throws {InvalidArgumentError} when an option is out of range, or when this node already produces the stream with other options.
   */
  producer<In, Out>(definition: StreamDefinition<In, Out>, options?: ProducerOptions<In>): Producer<In>;
  /**
   * Creates a consumer. It subscribes to all producers that qualify, on other nodes and on this one, and subscribes again after
   * failures. Each consumer receives every datum.
   *
   * @throws {InvalidArgumentError} when an option is out of range.
   * @throws {CriteriaError} when the criteria are invalid.
   */
  consumer<In, Out>(definition: StreamDefinition<In, Out>, options?: ConsumerOptions<In>): Consumer<Out>;
  /**
   * Persists what this node sends to a stream, until the returned object is disposed. Stores are built on it. With a journal, a
   * producer counts as online without consumers, unless `onlineWhen` is set, and `send` resolves when the datum is persisted.
   *
   * @throws {InvalidArgumentError} when the stream already has a journal.
   */
  journal<In, Out>(definition: StreamDefinition<In, Out>, journal: Journal): Disposable;
  /** The producers of this node, one handle for each stream. For diagnostics. */
  readonly producers: readonly Producer<never>[];
  /** The consumers of this node. For diagnostics. */
  readonly consumers: readonly Consumer<unknown>[];
  /** Closes all producers and consumers. The transport and discovery stay open. */
  close(): Promise<void>;
}
