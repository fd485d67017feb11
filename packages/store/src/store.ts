import type { Discovery } from '@mosaik/discovery';
import type { ErrorHandler } from '@mosaik/primitives';
import type { StreamDefinition, Streams } from '@mosaik/streams';
import type { Transport } from '@mosaik/transport';
import type { Replay, ReplayOptions } from './replay/replay.ts';
import type { Retained, RetainOptions } from './retain/retained.ts';
import type { View, ViewOptions } from './view/view.ts';

/** Dependencies and options of {@link Store}. */
export interface StoreOptions {
  /** Connects the node to its peers. Remains open when the store is closed. */
  readonly transport: Transport;
  /** Provides the catalog. Remains open when the store is closed. */
  readonly discovery: Discovery;
  /** The streams of the node, whose data is retained. Close them before the store. */
  readonly streams: Streams;
  /** Number of links to one peer that are not shared, which suits large transfers. A replay has one for each replica and for each log. Default 16, at most 32. */
  readonly ownLinksPerPeer?: number | undefined;
  /** Receives errors that end a background task, with its name. They are always logged. Failures that the store retries only cause an alert. */
  readonly onError?: ErrorHandler | undefined;
}

/** Statistics of a store. */
export interface StoreStats {
  /** Number of retained streams. */
  readonly retained: number;
  /** Number of open replays, including those of views. */
  readonly replays: number;
  /** Number of open views. */
  readonly views: number;
  /** Number of links over which nodes read from this store, including this node. */
  readonly readers: number;
}

/** Retains and replays streams on one node. */
export interface Store extends AsyncDisposable {
  /**
   * Persists what this node sends to a stream, even without consumers, and serves it to replays on all nodes. Call it before the first
   * `send`: if the producer has already sent data, its sequence numbers begin again. With `mirror` it also copies what other nodes
   * retain.
   *
   * @throws {InvalidArgumentError} when an option is out of range, or when this node already retains the stream.
   * @throws {LogStorageError} when a log cannot be opened.
   */
  retain<In, Out>(definition: StreamDefinition<In, Out>, options: RetainOptions): Promise<Retained>;
  /**
   * Reads a stream from a position in the past and then continues live. The data comes from all nodes that retain it: this one, the
   * producers and the mirrors.
   *
   * @throws {InvalidArgumentError} when an option is out of range.
   * @throws {CursorError} when the cursor is invalid.
   */
  replay<In, Out>(definition: StreamDefinition<In, Out>, options?: ReplayOptions): Replay<Out>;
  /**
   * Computes a view of a retained stream and keeps it up to date. Starts from the newest snapshot that any node has of the same view and
   * version, applies what follows, and serves its own snapshots to other nodes.
   *
   * @throws {InvalidArgumentError} when an option is out of range, or when this node already has a view of that name and version.
   */
  view<In, Out, State>(definition: StreamDefinition<In, Out>, options: ViewOptions<State, Out>): View<State>;
  /** The views that have failed and are not closed yet. */
  readonly failedViews: readonly View<unknown>[];
  readonly stats: StoreStats;
  /** Closes all replays, views, retained streams and their storages. Close the streams first. The transport and discovery stay open. */
  close(): Promise<void>;
}
