/** Messages between a store and its two worker threads. Bytes are transferred, not copied. */
import type { KillFailpoint } from '@mosaik/sqlite';
import type { StoreFailpoint } from './failpoints.ts';
import type { LogRecord, SavedSnapshot, StoredPlace } from './records.ts';

/** Options for tests. Not part of the public API. */
export interface StoreTestOptions {
  /** Kills the process at this point of a write. */
  readonly killAt?: KillFailpoint<StoreFailpoint> | undefined;
  /** Maximum number of pages in the database, to simulate a full disk. */
  readonly maxPages?: number | undefined;
  /** Replaces {@link CHECKPOINT_BYTES}. */
  readonly checkpointBytes?: number | undefined;
}

/** Size of the write-ahead log after which it is copied into the database. With a larger value, fewer pages are written repeatedly. */
export const CHECKPOINT_BYTES: number = 16 * 1024 * 1024;

export interface OpenStoreOptions extends StoreTestOptions {
  readonly path: string;
  /** Id for the store if it has to be created. */
  readonly store: string;
}

/** A request for one of the stores of a worker thread. */
export type ForStore<Work> = Work & { readonly store: number };

/** A call of a method that a worker thread offers. */
export interface WorkerCall<Methods> {
  readonly kind: 'call';
  readonly method: keyof Methods;
  readonly args: readonly unknown[];
}

export type ArgumentsOf<Methods, Name extends keyof Methods> = Methods[Name] extends (
  ...args: infer Args
) => unknown
  ? Readonly<Args>
  : never;

export type ResultOf<Methods, Name extends keyof Methods> = Methods[Name] extends (
  ...args: never[]
) => infer Result
  ? Result
  : never;

/** Blocks of any logs, in order. */
export interface AppendBlocks {
  readonly kind: 'append';
  /** The headers of the blocks, with {@link HEAD_NUMBERS} numbers each. */
  readonly heads: Float64Array<ArrayBuffer>;
  /** The bytes of the blocks, one after the other. */
  readonly bytes: Uint8Array<ArrayBuffer>;
}

/** Length of a block's header. Its numbers are log, first, next, timeMs, position and size. */
export const HEAD_NUMBERS = 6;

/** A log that was opened or created. */
export interface OpenedStoreLog {
  readonly log: number;
  readonly record: LogRecord;
}

/** Requests that a snapshot becomes the current one of a view. */
export interface SaveRequest {
  readonly view: string;
  /** A snapshot whose chunks were written before, or its only chunk. */
  readonly snapshot: SavedSnapshot | Uint8Array;
}

export interface Trimmed {
  readonly first: number;
  readonly kept: StoredPlace;
}

/** Requests that a log no longer retains the data below an offset. */
export interface TrimRequest {
  readonly log: number;
  readonly below: number;
}
