import type { AllTicketRules, PeerInfo } from '@mosaik/discovery';
import type { Codec, Condition, EventStream, PeerId, StoreId, WaitOptions } from '@mosaik/primitives';
import type { Epoch, Sequence, Why } from '@mosaik/streams';
import type { LogStore } from '../log/log-storage.ts';
import type { Cursor } from '../replay/cursor.ts';
import type { ReplayGap } from '../replay/replay.ts';

/** Where an applied datum comes from. */
export interface ViewContext {
  readonly producer: PeerId;
  readonly log: Epoch;
  readonly offset: Sequence;
  /** When the producer retained the datum, in ms since 1970, by the producer's wall clock. Use it instead of the local clock. */
  readonly timeMs: number;
}

/** Options of a view. */
export interface ViewOptions<State, Out> {
  /** Name of the view. Views of the same stream with the same name and version share snapshots. */
  readonly name: string;
  /** Change the version whenever `initial` or `apply` would give another result. The view is then computed again from the log. */
  readonly version: string | number;
  /** Returns the state before the first datum. Must return a new object each time. */
  readonly initial: () => State;
  /**
   * Returns the state after a datum. It may modify and return the given state. It must be deterministic, so that the same data gives the
   * same state on all nodes: do not use clocks, randomness or external data. With several producers, the result must not depend on the
   * order of data of different producers, because nodes may apply it in different orders. The view fails if the result is undefined,
   * unless that of `initial` is, too.
   */
  readonly apply: (state: State, datum: Out, context: ViewContext) => State;
  /**
   * Number of datums after which a snapshot is made. Another one is made when the view is caught up. After 100 ms of snapshots,
   * the view skips those that would take more than a fifth of its time. Default 100,000.
   */
  readonly snapshotEvery?: number | undefined;
  /**
   * Time in ms after which the view no longer waits for a replica that stays busy. Data that only this replica has is then reported as
   * `missing`, and the state and its snapshots lack it for good. Default: no limit.
   */
  readonly maxBusyMs?: number | undefined;
  /** Stores the newest snapshot, so that the view continues from it after a restart. Closed together with the store. */
  readonly storage?: LogStore | undefined;
  /**
   * Encodes the state. Equal states must give equal bytes. Default: canonical CBOR, for null, booleans, numbers, bigints, strings, byte
   * arrays, lists and plain objects. The state itself may also be a `Map`. The default works in slices. A custom codec is synchronous, and blocks
   * the event loop while it runs.
   */
  readonly codec?: Codec<State> | undefined;
  /** Whether a peer may fetch snapshots. Default: all peers may. */
  readonly acceptIf?: ((peer: PeerInfo) => boolean) | undefined;
  /** Tickets that a peer needs to fetch snapshots, in addition to `consumersNeed` of the stream and to `acceptIf`. Default none. */
  readonly ticketRules?: AllTicketRules | undefined;
  /** Closes the view when aborted. */
  readonly signal?: AbortSignal | undefined;
}

/** Events of a view. */
export type ViewEvent =
  /** A snapshot was restored, from a peer or from the storage. */
  | { readonly type: 'restored'; readonly from: PeerId | 'storage'; readonly offset: number }
  /** A snapshot was made. */
  | { readonly type: 'snapshot'; readonly offset: number; readonly bytes: number }
  /** The stored snapshot belongs to another version or is damaged; then `version` is undefined. The view is computed again from the log. */
  | { readonly type: 'rebuilt'; readonly version: string | undefined }
  /** The view has ended because `apply` or the codec threw an error. */
  | { readonly type: 'failed'; readonly error: Error }
  /** Data is missing in the view because no node retains it any more, it is invalid, or the snapshot of a peer lacks it. */
  | { readonly type: 'missing'; readonly gap: ReplayGap }
  /** A snapshot of a peer could not be restored. */
  | { readonly type: 'refused'; readonly peer: PeerId; readonly error: Error }
  /** Two nodes computed different states from the same data. `apply` is not deterministic, or depends on the order across producers. */
  | { readonly type: 'divergence'; readonly peer: PeerId; readonly other: PeerId; readonly cursor: Cursor };

/** Statistics of a view. */
export interface ViewStats {
  /** Number of datums applied here, not counting data that was covered by a restored snapshot. */
  readonly applied: number;
  readonly snapshots: number;
  /** Number of `missing` events since this view was opened. */
  readonly gaps: number;
  /** Number of datums that the state lacks because they were no longer retained or invalid, also before a restored snapshot. */
  readonly missing: number;
  readonly invalid: number;
  readonly divergences: number;
  /** Number of datums covered by the snapshot that the view began with. */
  readonly restored: number;
  /** Number of datums that are retained and have not been applied, see {@link ReplayStats.lag}. */
  readonly lag: number;
}

/** A view of a stream that is kept up to date. */
export interface View<State> extends AsyncDisposable {
  readonly id: StoreId;
  readonly name: string;
  readonly version: string;
  /** The current state. Do not modify it. */
  readonly state: State;
  /** Sum of the next offsets of all logs that the state covers. With a single log this is the offset of the next datum. */
  readonly offset: number;
  /** Position in each log up to which the state covers the data. Like the cursor of a replay, it drops the oldest ended logs. */
  readonly cursor: Cursor;
  /** Returns the current state, and the new one after each batch of data, or after several that waited. A slow reader skips to the newest. Throws when the view has failed. */
  changes(options?: WaitOptions): AsyncGenerator<State, void, void>;
  /** Reports snapshots, missing data, failures and diverging states. */
  readonly events: EventStream<ViewEvent>;
  readonly stats: ViewStats;
  /** Returns conditions that can be awaited, such as `when().caughtUp()`. */
  when(): ViewWhen;
  /** Explains the current state of the view and what it waits for. */
  why(): Why;
  /**
   * Makes a snapshot now, unless the current state has one, and stores it if the view has a storage. A closed view makes no further snapshots.
   *
   * @throws the error with which the view has failed, because `apply` may have changed only a part of the state.
   */
  snapshot(): Promise<void>;
  /**
   * Closes the view. With a storage, it stores a last snapshot first. A view that has failed must be closed, too. Wait for this before you open
   * another view with its name or its storage.
   */
  close(): Promise<void>;
}

/** Conditions of a view that can be awaited. */
export interface ViewWhen {
  /**
   * Holds when the view has reached an offset, or covers everything that a cursor covers. The cursor may come from a replay or another
   * view.
   */
  reaches(place: number | Cursor): Condition;
  /** Holds when the view has applied all data that was retained when it began. */
  caughtUp(): Condition;
}
