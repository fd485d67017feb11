import type { AllTicketRules, PeerInfo } from '@mosaik/discovery';
import type { StreamId } from '@mosaik/primitives';
import type { Why } from '@mosaik/streams';
import type { Durability, LogExtent, LogIdentity, LogStore, Retention } from '../log/log-storage.ts';

/** Options for retaining a stream. */
export interface RetainOptions {
  /** Where the logs are stored: `memory()`, or `sqlite(path)` from `@mosaik/store/sqlite`. Closed together with the store. */
  readonly storage: LogStore;
  /** Human-readable name in the catalog. Default: the name of the stream. */
  readonly name?: string | undefined;
  /** Limits of each log. Older data is removed. Default: no limit. */
  readonly retention?: Retention | undefined;
  /** Whether a peer may read. Runs again when the peer's catalog entry changes, and at least once a minute for a refused peer. Default: all peers may. */
  readonly acceptIf?: ((peer: PeerInfo) => boolean) | undefined;
  /** Tickets that readers need, in addition to `consumersNeed` of the stream and to `acceptIf`. Default none. */
  readonly ticketRules?: AllTicketRules | undefined;
  /** Copies the logs of all other producers and serves them, also while their producers are offline. Default false. */
  readonly mirror?: boolean | undefined;
  /** Retains what this node produces. Default: true, or false with `mirror`. */
  readonly own?: boolean | undefined;
  /**
   * Number of machines that must have a datum on disk before `send` resolves and consumers receive it: this node and mirrors. `send` waits while
   * too few mirrors are connected. Needs a storage on disk. Default 1: only this node.
   */
  readonly replicas?: number | undefined;
}

/** A log that this node retains. */
export interface RetainedLog {
  readonly identity: LogIdentity;
  /** Whether this node produces the log. */
  readonly isOwn: boolean;
  readonly extent: LogExtent;
  /** Human-readable state: what a mirrored log is doing or waiting for, or why it failed. */
  readonly state: string;
}

/** Statistics of a retained stream. */
export interface RetainedStats {
  /** Number of datums that were stored since `retain` was called. Retention may have removed some of them. */
  readonly datums: number;
  /** Size of these datums with framing, in bytes. */
  readonly bytes: number;
  /** Number of gaps in mirrored logs: data that no node had any more when it should have been copied. */
  readonly gaps: number;
}

/** A stream that this node retains and serves to replays. */
export interface Retained extends AsyncDisposable {
  readonly stream: StreamId;
  readonly name: string;
  /** What data survives once `send` has resolved: `fsync` for a crash of the machine, `memory` for the lifetime of the process only. */
  readonly durability: Durability;
  /** The log of what this node produces. Undefined if the node only mirrors. */
  readonly own: LogIdentity | undefined;
  readonly logs: readonly RetainedLog[];
  readonly stats: RetainedStats;
  /** Explains what storing waits for, such as mirrors. `isOnline` is false while `send` cannot resolve. */
  why(): Why;
  /** Removes data beyond the retention limits now. */
  trim(): Promise<void>;
  /** Stops retaining and serving the stream. The stored data remains in the storage. */
  close(): Promise<void>;
}
