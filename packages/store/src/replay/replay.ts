import type {
  BackoffOptions,
  Condition,
  EventStream,
  PeerId,
  StreamId,
  WaitOptions,
} from '@mosaik/primitives';
import type { Epoch, Sequence, Why } from '@mosaik/streams';
import type { Cursor } from './cursor.ts';

/**
 * Where a replay begins in each log:
 *
 * - `'start'`: at the first retained datum.
 * - `'end'`: at the end that each log has when its replica answers. All data that is sent after `caughtUp` is included.
 * - `{ offset }`: at this offset.
 * - `{ since }`: at the first datum retained at this time or later, by the producers' wall clocks. Numbers are in ms since 1970.
 *   If the known part of a log ends earlier, the replay begins at that end, and may deliver older data.
 * - a cursor: where another replay stopped.
 *
 * Logs that become known later may be new, so they are always replayed from their first datum. With an offset or a cursor, data that was
 * removed from them is reported as a gap. Otherwise this holds from 10 s after the begin, for logs that were written since the begin
 * by the wall clocks. Such a gap may include data from before the begin.
 *
 * If a producer calls `retain` after the replay was created, its new data is delivered or reported as a gap, also with `'end'`. This does not
 * hold within the time that a request to the producer takes.
 */
export type ReplayFrom =
  'start' | 'end' | { readonly offset: Sequence } | { readonly since: number | Date } | Cursor;

/** Options of a replay. */
export interface ReplayOptions {
  /** Where the replay begins. Default: `'start'`. */
  readonly from?: ReplayFrom | undefined;
  /** Closes the replay when aborted. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Delay between requests for data to a replica that has failed. Default: 100 ms, doubled up to 5 s, with full jitter.
   *
   * Refusals have a separate delay of up to a minute. The replay retries earlier if the catalog entry of either node changes.
   */
  readonly backoff?: BackoffOptions | undefined;
  /** Size of the buffer for unread data of each log, in bytes. When it is full, further data waits at the replica. Default 4 MiB. */
  readonly maxBuffer?: number | undefined;
  /**
   * Number of replicas that must be known and have answered before the replay can be caught up. A replay from `'start'` or `{ since }` also
   * waits for them before it begins, as each of them may have the oldest data. Default 1.
   */
  readonly minReplicas?: number | undefined;
  /**
   * Time in ms after which the replay no longer waits for a replica that stays busy. Data that only this replica has is then treated as if no
   * node retained it. Default: no limit.
   */
  readonly maxBusyMs?: number | undefined;
}

/** A datum with its position in the log. */
export interface ReplayedDatum<Out> {
  readonly type: 'datum';
  readonly datum: Out;
  readonly producer: PeerId;
  readonly log: Epoch;
  readonly offset: Sequence;
  /** When the producer retained the datum, in ms since 1970, by the producer's wall clock. */
  readonly timeMs: number;
  /**
   * Trace context in which the datum was sent, as in W3C Trace Context. Only set if it was sent within a sampled span of OpenTelemetry, whose
   * `propagation.extract` accepts this record.
   */
  readonly traceparent?: string;
}

/** Missing data of a log: no node retains it any more, or it cannot be decoded. */
export interface ReplayGap {
  readonly type: 'gap';
  readonly producer: PeerId;
  readonly log: Epoch;
  /** First missing offset. */
  readonly from: Sequence;
  /** First offset after the gap. Undefined when the log no longer exists and its end is unknown. */
  readonly to: Sequence | undefined;
  /** Set if the gap takes the place of a datum that exists, but is invalid. */
  readonly isInvalid?: true;
}

/**
 * Marks the point at which everything that was retained when the replay began has been read. What follows is live. Occurs once, even if
 * nothing was retained.
 */
export interface CaughtUp {
  readonly type: 'caughtUp';
}

/** A record of a replay: a datum, a gap or the mark where it is caught up. */
export type ReplayRecord<Out> = ReplayedDatum<Out> | ReplayGap | CaughtUp;

/** A datum that cannot be decoded or that its schema rejects. The replay continues after it, and a {@link ReplayGap} takes its place. */
export interface InvalidReplayedDatum {
  readonly type: 'invalid';
  readonly producer: PeerId;
  readonly log: Epoch;
  readonly offset: Sequence;
  readonly error: Error;
}

/** State of a replay for one log. */
export interface ReplaySource {
  readonly producer: PeerId;
  readonly log: Epoch;
  /** The next offset to receive. Everything below was received, but may be unread. */
  readonly next: Sequence;
  readonly isCaughtUp: boolean;
  /** The peer from which data is received now, if there is one. */
  readonly from: PeerId | undefined;
  readonly state: string;
}

/** Statistics of a replay. */
export interface ReplayStats {
  /** Number of datums that were read, without invalid ones. */
  readonly datums: number;
  /** Encoded size of these datums, without framing. */
  readonly bytes: number;
  /** Number of gaps that the reader has reached, including those in place of invalid data. */
  readonly gaps: number;
  /** Number of datums that the reader has reached and that could not be decoded, or that the schema rejected. */
  readonly invalid: number;
  /** Number of unread bytes in the buffer. */
  readonly waitingBytes: number;
  /** Number of protocol violations by replicas. */
  readonly misbehaved: number;
  /** Number of datums that are retained and have not been read. Those that have not arrived are counted every 5 s. */
  readonly lag: number;
}

/**
 * Reads a stream from the past and then live, as one sequence without duplicates. All missing data is reported as gaps, regardless of
 * failures of producers, mirrors and connections. Data of one log arrives in the order of its offsets. There is no order across logs;
 * they take turns, with one block each.
 *
 * {@link Replay.records} returns data and gaps in order. Iterating returns only data, and reports gaps through {@link Replay.gaps}. All
 * readers of a replay share its data: each datum is returned once. Reading throws {@link OffsetAheadError} or {@link LogReplacedError}
 * when the requested position does not exist.
 */
export interface Replay<Out> extends AsyncIterable<Out>, AsyncDisposable {
  readonly stream: StreamId;
  readonly name: string;
  /** Returns data, gaps and the {@link CaughtUp} mark, in order. */
  records(options?: WaitOptions): AsyncIterableIterator<ReplayRecord<Out>, void, void>;
  /** Returns arrays of the records that have arrived, up to `maxRecords` (256) at once. Faster than single records. */
  recordBatches(
    options?: WaitOptions & { readonly maxRecords?: number },
  ): AsyncIterableIterator<ReplayRecord<Out>[], void, void>;
  /** Returns arrays of the data that has arrived, up to `maxDatums` (256) at once. */
  batches(options?: WaitOptions & { readonly maxDatums?: number }): AsyncIterableIterator<Out[], void, void>;
  /** The data as a Web Stream. Cancelling the stream closes the replay. */
  readonly readable: ReadableStream<Out>;
  /**
   * Position after the last record that was returned. Pass it to another replay as `from` to continue there. Before the first record, it may have no
   * positions, and then stands for the start.
   */
  readonly cursor: Cursor;
  /** Reports each gap when the reader reaches it, before the next datum. */
  readonly gaps: EventStream<ReplayGap>;
  /** Reports data that cannot be decoded or that its schema rejects. */
  readonly invalid: EventStream<InvalidReplayedDatum>;
  /** State of the replay for each log. Logs that have ended are removed. */
  readonly sources: readonly ReplaySource[];
  readonly stats: ReplayStats;
  /** Returns conditions that can be awaited, such as `when().caughtUp()`. */
  when(): ReplayWhen;
  /** Explains the current state of the replay and what it waits for. */
  why(): Why;
  /** Closes the replay. Unread data is dropped. */
  close(): Promise<void>;
}

/** Conditions of a replay that can be awaited. */
export interface ReplayWhen {
  /** Holds once the {@link CaughtUp} mark was read. */
  caughtUp(): Condition;
}
