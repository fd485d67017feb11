import { CommandRejectedError } from '@mosaik/groups/definitions';
import type { MosaikError, Runtime } from '@mosaik/primitives';

/** Approximate size of the items of one command in bytes, which matches the size of a log entry. */
const BATCH_BYTES = 16 * 1024;
/** Errors of commands that will never be accepted. */
const UNSENDABLE: readonly string[] = ['ERR_COMMAND_TOO_LARGE', 'ERR_COMMAND_INVALID'];

/** Whether a command cannot be sent, however often it is repeated. */
export function isUnsendable(thrown: unknown): boolean {
  return UNSENDABLE.includes((thrown as MosaikError).code);
}

interface BatchOptions<Item, Result> {
  readonly runtime: Runtime;
  /** Sends items in one command, which changes nothing if it is rejected. */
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
 */
export class Batch<Item, Result> {
  readonly #options: BatchOptions<Item, Result>;
  /** The items that were not sent yet. */
  #next: Collected<Item, Result> | undefined;

  constructor(options: BatchOptions<Item, Result>) {
    this.#options = options;
  }

  /** Sends an item of approximately this size. Rejects only if the group rejects the item on its own, or if the outcome is unknown. */
  async add(item: Item, bytes: number): Promise<Result> {
    this.#next ??= this.#collect();
    const { items, result } = this.#next;
    items.push(item);
    this.#next.bytes += bytes;
    if (this.#next.bytes >= BATCH_BYTES) this.flush();
    try {
      return await result;
    } catch (thrown) {
      const isRefused = thrown instanceof CommandRejectedError || isUnsendable(thrown);
      if (!isRefused || items.length === 1) throw thrown;
      return await this.#options.send([item]);
    }
  }

  /** Sends the collected items now. Call this before a command that must follow them. */
  flush(): void {
    this.#next?.send();
    this.#next = undefined;
  }

  #collect(): Collected<Item, Result> {
    const { runtime, send } = this.#options;
    const { promise, resolve, reject } = Promise.withResolvers<Result>();
    const items: Item[] = [];
    const collected = {
      items,
      bytes: 0,
      result: promise,
      send: () => void send(items).then(resolve, reject),
    };
    runtime.yieldTo(() => {
      if (this.#next === collected) this.flush();
    });
    return collected;
  }
}
