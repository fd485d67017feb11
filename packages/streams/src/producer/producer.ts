import type { AllTicketRules, PeerInfo } from '@mosaik/discovery';
import type { StreamId, WaitOptions } from '@mosaik/primitives';
import type { OnlineWhen, When } from '../conditions/when.ts';
import type { ChannelView } from '../stats.ts';
import type { Why } from '../why.ts';
import type { Epoch, Sequence } from '../wire/messages.ts';

/** Options of a producer. */
export interface ProducerOptions<In> {
  /** Whether a peer may subscribe. Runs again when the peer's catalog entry or round trip changes. Default: all peers may. */
  readonly acceptIf?: ((peer: PeerInfo) => boolean) | undefined;
  /** Tickets that consumers need, in addition to those of the definition and to `acceptIf`. Default none. */
  readonly ticketRules?: AllTicketRules | undefined;
  /** Condition for the producer to be online. `send` waits until it holds. Default: at least one consumer. */
  readonly onlineWhen?: OnlineWhen | undefined;
  /**
   * Maximum number of consumers. Further ones are refused with `NoCapacity`. Default 1024. A larger value also allows each node
   * more criteria: half as many fields and operators in total, up to 8,192.
   */
  readonly maxConsumers?: number | undefined;
  /** Maximum rate at which data is sent, in bytes per second, to all consumers together. They take turns. Default: no limit. */
  readonly maxEgressBytesPerSecond?: number | undefined;
  /** Size of the queue for each consumer, in bytes. Data that is queued for several consumers is held in memory once, apart from about 2 MiB for each share that lags. Default 8 MiB. */
  readonly bufferBytes?: number | undefined;
  /**
   * Disconnects a consumer with `TooSlow` when its queue is full, so that it does not slow down the others. It subscribes again and
   * receives a gap. With false, the producer sends at the rate of the slowest consumer. Default true.
   */
  readonly disconnectLagging?: boolean | undefined;
  /**
   * Receives data that `send` accepted but that was handed to no consumer's connection: there was no subscriber, no criteria matched,
   * or all matching consumers disconnected first. The datum is passed as it was sent, without transformations of the schema. The
   * callback receives a copy, never runs within another call of the producer, and may send. It receives a datum when no consumer has it in its queue
   * any more, so data that matches no criteria can precede older data of a lost consumer.
   *
   * Data that a share has taken counts as delivered. Do not send data of a retained stream again, because each attempt would be stored.
   * Data that could not be stored is not reported. Its `send` rejects instead, and after `trySend`, only a later call fails.
   */
  readonly onUndelivered?: ((datum: In) => void) | undefined;
}

/** Position of a producer in its stream. */
export interface ProducerPosition {
  readonly epoch: Epoch;
  /** Sequence number of the next datum. */
  readonly next: Sequence;
}

/** Statistics of a producer. */
export interface ProducerStats {
  /** Number of datums that `send` and `trySend` accepted. */
  readonly datums: number;
  /** Encoded size of the accepted data, without framing. Each datum counts once, regardless of the number of consumers. */
  readonly bytes: number;
  /** Number of subscriptions that were ended because the consumer was too slow, also while the producer was closing. */
  readonly droppedTooSlow: number;
  /** Number of subscriptions that were refused. */
  readonly refused: number;
  /** Number of datums that were passed to `onUndelivered`. Always 0 without it. */
  readonly undelivered: number;
}

/** Sends the data of one stream to all subscribed consumers. */
export interface Producer<In> extends AsyncDisposable {
  /** Id of the stream. */
  readonly id: StreamId;
  /** Human-readable name of the stream. */
  readonly name: string;
  /** Epoch and sequence number of the next datum. */
  readonly position: ProducerPosition;
  /**
   * Sends a datum to all consumers whose criteria match. Waits until the producer is online and the queues to the consumers have room.
   * Data is sent in the order of the calls. If the stream is retained, the call also waits until the datum is stored.
   * If this node has queued 64 MiB for saturated connections, the call may also wait for these after the datum was accepted. An abort only ends that wait.
   *
   * @throws {DatumRefusedError} when the schema rejects the datum, or it cannot be encoded.
   * @throws {ProducerClosedError} when the producer is closed, or is closed while this call waits. The error carries the datum.
   * @throws {AbortedError} when `signal` is aborted first. The datum was not sent. In a retained stream, it may be stored already, and
   *   is then sent later.
   * @throws {ClosedError} when the producer is closed before the store has confirmed the datum. It may be in the log of this node.
   */
  send(datum: In, options?: WaitOptions): Promise<void>;
  /**
   * Sends several datums in order, before those of later calls. Consumers receive them one by one. Needs less CPU time than `send` in a loop,
   * and in a retained stream, the datums share their writes to the disk. Do not change the array or its data until the promise has settled.
   *
   * @throws {SendManyError} at the first datum for which `send` would fail. `unsent` contains this datum and all later ones. In a
   *   retained stream, the first `uncertain` of them may be stored nevertheless.
   * @throws {InvalidArgumentError} when `datums` is not an array.
   */
  sendMany(datums: readonly In[], options?: WaitOptions): Promise<void>;
  /**
   * Sends a datum immediately, or throws. All errors carry the datum.
   *
   * @throws {OfflineError} when the `onlineWhen` condition does not hold.
   * @throws {FullError} when the queues to the consumers are full, or `sendMany` is running.
   * @throws {ProducerClosedError} when the producer is closed.
   * @throws {DatumRefusedError} when the schema rejects the datum, or it cannot be encoded.
   */
  trySend(datum: In): void;
  /** Resolves when all data accepted so far was handed to the connections of the consumers. It also waits for data that other tasks send meanwhile, so stop them first, or pass a signal. The members of a share get further data only while they read. It does not wait for consumers and shares that have ended. Rejects if a retained stream cannot store the data. Await `send` and `sendMany` first. */
  flushed(options?: WaitOptions): Promise<void>;
  /** The producer as a Web Stream. This handle closes when the stream is closed or aborted, or when a write fails. The stream fails with `ProducerClosedError` when this handle is closed first. */
  readonly writable: WritableStream<In>;
  /** The live subscriptions. */
  readonly consumers: readonly ChannelView[];
  readonly stats: ProducerStats;
  /** Returns conditions that can be awaited, such as `when().online()`. */
  when(): When;
  /** Explains why the producer is online or not. */
  why(): Why;
  /**
   * Closes this handle. Closing the last handle of a stream ends the producer: it delivers the data it has accepted, for up to five
   * seconds, and then ends the stream for its consumers.
   */
  close(): Promise<void>;
}
