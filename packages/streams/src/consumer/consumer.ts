import type { AllTicketRules, PeerInfo } from '@mosaik/discovery';
import type { BackoffOptions, EventStream, PeerId, StreamId, WaitOptions } from '@mosaik/primitives';
import type { OnlineWhen, When } from '../conditions/when.ts';
import type { Criteria } from '../criteria/criteria.ts';
import type { ChannelView } from '../stats.ts';
import type { Why } from '../why.ts';
import type { Epoch, Sequence } from '../wire/messages.ts';

/** Options of a consumer. */
export interface ConsumerOptions<In> {
  /** Whether to subscribe to a producer. Runs again when the producer's catalog entry or round trip changes. Default: subscribe to all. */
  readonly subscribeIf?: ((peer: PeerInfo) => boolean) | undefined;
  /** Tickets that producers need, in addition to those of the definition and to `subscribeIf`. Default none. */
  readonly ticketRules?: AllTicketRules | undefined;
  /** Selects data by its content. The producers evaluate the criteria, so other data is never sent. Default: all data. */
  readonly criteria?: Criteria<In> | undefined;
  /** Condition for the consumer to be online. Default: at least one producer. */
  readonly onlineWhen?: OnlineWhen | undefined;
  /**
   * Delay between attempts to subscribe to the same producer. Default: 100 ms, doubled up to 5 s, with full jitter. Without `maxProducers`, the
   * default grows to a minute while the producer refuses this node, and neither their catalog entries nor their round trip change.
   */
  readonly backoff?: BackoffOptions | undefined;
  /** Maximum number of producers to subscribe to. Default: all. */
  readonly maxProducers?: number | undefined;
  /**
   * Compares two producers, to choose the best `maxProducers`. When a chosen producer fails, the next best replaces it at once. A
   * working producer is replaced after another one has been better for five seconds. Of equally good producers, the nearest are chosen.
   * Default: all are equally good.
   */
  readonly prefer?: ((a: PeerInfo, b: PeerInfo) => number) | undefined;
  /** Size of the buffer for unread data of each producer, in bytes. When it is full, further data waits at the producer. Default 1 MiB. */
  readonly bufferBytes?: number | undefined;
  /**
   * Shares the data with the other consumers that use the same name and the same criteria: each datum goes to one of them that has nothing
   * else to do. A datum counts as processed when the next one is read or the consumer is closed. Unprocessed data of a lost consumer
   * goes to another one. Default: this consumer receives all data.
   */
  readonly share?: string | undefined;
}

/** Data of a producer that the reader will never receive, because it did not arrive or cannot be decoded. */
export interface Gap {
  readonly type: 'gap';
  readonly producer: PeerId;
  /** Epoch of the producer. Each epoch has its own sequence numbers, from 0. */
  readonly epoch: Epoch;
  /** First missing sequence number. */
  readonly from: Sequence;
  /** First sequence number after the gap. Undefined when the epoch ended and its last sequence number is unknown. */
  readonly to: Sequence | undefined;
}

/** A datum with its producer, epoch and sequence number. */
export interface DatumRecord<Out> {
  readonly type: 'datum';
  readonly datum: Out;
  readonly producer: PeerId;
  readonly epoch: Epoch;
  readonly sequence: Sequence;
  /**
   * Trace context in which the datum was sent, as in W3C Trace Context. Only set if it was sent within a sampled span of OpenTelemetry, whose
   * `propagation.extract` accepts this record.
   */
  readonly traceparent?: string;
}

/** A datum that cannot be decoded or that the schema rejects. The stream continues after it, and a {@link Gap} takes its place. */
export interface InvalidDatum {
  readonly type: 'invalid';
  readonly producer: PeerId;
  readonly epoch: Epoch;
  readonly sequence: Sequence;
  /** Why the datum is invalid. Includes the issues that the schema reported. */
  readonly error: Error;
}

/** Statistics of a consumer. */
export interface ConsumerStats {
  /** Number of received datums, read or unread. */
  readonly datums: number;
  /** Number of received datums that have not been read. Gaps and invalid data among them are not counted yet. */
  readonly unread: number;
  /** Encoded size of the received data, without framing. */
  readonly bytes: number;
  /** Number of gaps that the reader has reached, including those in place of invalid data. */
  readonly gaps: number;
  /**
   * Number of datums that were read and could not be decoded, or that the schema rejected. Data is only checked when it is read, so the unread
   * data can contain more of them. Data that is never read is never counted.
   */
  readonly invalid: number;
}

/**
 * Receives a stream from all producers that qualify. Data of one producer arrives in the order in which it was sent. There is no order
 * across producers; they take turns.
 *
 * Data that is lost is reported as a {@link Gap} in its place. {@link Consumer.records} returns data and gaps in order. Iterating
 * returns only data, and reports gaps through {@link Consumer.gaps}. All readers of a consumer share its data: each datum is returned
 * once.
 */
export interface Consumer<Out> extends AsyncIterable<Out>, AsyncDisposable {
  /** Id of the stream. */
  readonly id: StreamId;
  /** Human-readable name of the stream. */
  readonly name: string;
  /**
   * Returns the next datum. Waits until one arrives.
   *
   * @throws {ClosedError} when the consumer is closed.
   */
  receive(options?: WaitOptions): Promise<Out>;
  /** Returns the next datum, or undefined if none has arrived. */
  tryReceive(): Out | undefined;
  /** Returns arrays of what has arrived, up to `maxDatums` (256) at once. The fastest way to read. */
  batches(options?: WaitOptions & { readonly maxDatums?: number }): AsyncIterableIterator<Out[], void, void>;
  /** Returns data and gaps in order, with producer, epoch and sequence number. */
  records(options?: WaitOptions): AsyncIterableIterator<DatumRecord<Out> | Gap, void, void>;
  /** The data as a Web Stream. Cancelling the stream closes the consumer. */
  readonly readable: ReadableStream<Out>;
  /** Reports each gap when the reader reaches it, before the next datum. */
  readonly gaps: EventStream<Gap>;
  /** Reports data that cannot be decoded or that the schema rejects, when the reader reaches it. */
  readonly invalid: EventStream<InvalidDatum>;
  /** The producers that this consumer is subscribed to or tries to subscribe to. */
  readonly producers: readonly ChannelView[];
  /**
   * Producers from which the end of the stream has not arrived, and to which this consumer is no longer subscribed. Their last data may be missing.
   * A gap only reports this if they return.
   */
  readonly interrupted: readonly PeerId[];
  readonly stats: ConsumerStats;
  /** Returns conditions that can be awaited, such as `when().subscribed()`. */
  when(): When;
  /** Explains why the consumer is online or not. */
  why(): Why;
  /** Ends all subscriptions. Unread data is dropped. */
  close(): Promise<void>;
}
