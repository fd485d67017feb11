import type { Writer } from '@mosaik/collections/extension';
import { type MosaikError, untraced } from '@mosaik/primitives';

/** Approximate size of the items of one command in bytes, which matches the size of a log entry. */
const BATCH_BYTES = 16 * 1024;
/** Upper limit for the size of a command without its items. */
const ENVELOPE_BYTES = 1_024;
/** Maximum ratio of the encoded size of an item to its approximate size. A character of a string takes up to three bytes. */
const EXPANSION_MAX = 3;
/** Errors of commands that will never be accepted. */
const UNSENDABLE: readonly string[] = ['ERR_COMMAND_TOO_LARGE', 'ERR_COMMAND_INVALID'];

/** Whether a command cannot be sent, however often it is repeated. */
export function isUnsendable(thrown: unknown): boolean {
  return UNSENDABLE.includes((thrown as MosaikError).code);
}

interface BatchOptions<Item, Result> {
  readonly writer: Pick<Writer, 'runtime' | 'live'>;
  /** Sends items in one command. The group must not reject the command because of one of its items. */
  readonly send: (items: readonly Item[]) => Promise<Result>;
}

interface Collected<Item, Result> {
  readonly items: Item[];
  bytes: number;
  readonly result: Promise<Result>;
  readonly send: () => void;
}

/**
 * Sends the items of one turn of the event loop in one command. The cost of a command, which every member decodes and applies, is many times that
 * of an item.
 *
 * Invariant: each item is sent once, in the order of the calls. An item that may make a command too large is sent alone.
 */
export class Batch<Item, Result> {
  readonly #options: BatchOptions<Item, Result>;
  /** Maximum approximate size of items that share a command. */
  readonly #maxBytes: number;
  /** The items that were not sent yet. */
  #next: Collected<Item, Result> | undefined;

  constructor(options: BatchOptions<Item, Result>) {
    this.#options = options;
    const { maxCommandBytes = Number.POSITIVE_INFINITY } = options.writer.live ?? {};
    this.#maxBytes = Math.min(BATCH_BYTES, (maxCommandBytes - ENVELOPE_BYTES) / EXPANSION_MAX);
  }

  /** Sends an item of approximately this size. Resolves with the result of the command, and the index of the item in it. */
  async add(item: Item, bytes: number): Promise<readonly [result: Result, index: number]> {
    this.#options.writer.live?.requireOutsideTransaction();
    if ((this.#next?.bytes ?? 0) + bytes > this.#maxBytes) this.flush();
    this.#next ??= this.#collect();
    const { items, result } = this.#next;
    const index = items.push(item) - 1;
    this.#next.bytes += bytes;
    if (this.#next.bytes >= this.#maxBytes) this.flush();
    return [await result, index];
  }

  /** Sends the collected items now. Call this before a command that must follow them. */
  flush(): void {
    this.#next?.send();
    this.#next = undefined;
  }

  #collect(): Collected<Item, Result> {
    const { writer, send } = this.#options;
    const { promise, resolve, reject } = Promise.withResolvers<Result>();
    const items: Item[] = [];
    const collected = {
      items,
      bytes: 0,
      result: promise,
      send: () => void untraced(() => send(items)).then(resolve, reject),
    };
    writer.runtime.yieldTo(() => {
      if (this.#next === collected) this.flush();
    });
    return collected;
  }
}
