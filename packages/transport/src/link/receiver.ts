import {
  type Codec,
  DecodeError,
  InvariantError,
  invariant,
  throwIfAborted,
  toError,
  type WaitOptions,
  waitFor,
} from '@mosaik/primitives';
import { CloseCode } from '../codes.ts';
import { LinkEndedError } from '../errors.ts';
import type { ByteBudget } from './byte-budget.ts';
import { isCleanEnd, type LinkEnd } from './close-reason.ts';
import { Inbox } from './inbox.ts';

/** Maximum number of messages in a batch. */
const BATCH_MESSAGES = 256;
const RECEIVING = 'receiving from a link';

interface ReceiverOptions<M> {
  readonly codec: Codec<M>;
  readonly maxFrameBytes: number;
  readonly receiveBufferBytes: number;
  readonly unfinished?: ByteBudget | undefined;
  readonly onControl: (payload: Uint8Array) => void;
  /** Called with the error when a message cannot be decoded. The link must then end with a violation. */
  readonly onUndecodable: (error: DecodeError) => void;
  /** Called with true when the unread bytes exceed the buffer, and with false when half of the buffer is free again. */
  readonly onPressure: (isFull: boolean) => void;
}

/** The receiving half of a link. It stores received messages as bytes and decodes them when they are read. */
export class Receiver<M> {
  readonly #options: ReceiverOptions<M>;
  readonly #inbox: Inbox;
  #isFull = false;
  #isDiscarding = false;
  #end: LinkEnd | undefined;
  #wake: (() => void) | undefined;
  /** Decoded messages for readers that take one at a time. */
  #batch: M[] = [];
  #next = 0;
  messages = 0;
  bytes = 0;

  constructor(options: ReceiverOptions<M>) {
    this.#options = options;
    this.#inbox = new Inbox(options.maxFrameBytes, options.onControl, options.unfinished);
  }

  get unreadBytes(): number {
    return this.#inbox.bytes;
  }

  /** Whether a frame has arrived in part. */
  get isMidFrame(): boolean {
    return this.#inbox.isMidFrame;
  }

  /** Adds received bytes: see {@link Inbox.push}. */
  push(chunk: Uint8Array, isStable?: boolean): void {
    if (this.#isDiscarding) return;
    this.bytes += chunk.length;
    this.#inbox.push(chunk, isStable);
    if (!this.#isFull && this.#inbox.bytes > this.#options.receiveBufferBytes) this.#setFull(true);
    if (this.#inbox.bytes > 0) this.#wakeReader();
  }

  /** Stops receiving. Readers get the messages that have arrived, and then the end. */
  finish(end: LinkEnd): void {
    this.#end ??= end;
    this.#isDiscarding = true;
    this.#inbox.dropPartial();
    this.#wakeReader();
  }

  /** Stops receiving and drops unread messages. Readers see the end at once. */
  stop(end: LinkEnd): void {
    this.finish(end);
    this.#inbox.clear();
    this.#batch = [];
    this.#next = 0;
  }

  /** Ends the link because of an invalid message. Readers first get the messages before it. */
  #failAt(error: DecodeError): void {
    this.#inbox.clear();
    this.#isDiscarding = true;
    this.#options.onUndecodable(error);
    // The other side may have closed the link before this message was read. Readers must get an error instead of a clean end.
    if (this.#end !== undefined && isCleanEnd(this.#end))
      this.#end = { kind: 'violation', code: CloseCode.Malformed, reason: error.message };
  }

  async receive(options?: WaitOptions): Promise<M | undefined> {
    while (!this.#isReady()) await this.#arrival(options?.signal);
    return this.#hasDecoded ? this.#takeOne() : undefined;
  }

  /** Listens to the signal until the iteration ends. A listener for each wait caused a tenth of the garbage of a small message. */
  batches({ signal }: WaitOptions = {}): AsyncIterableIterator<M[], void, void> {
    let isWaiting = false;
    let isListening = false;
    const onAbort = (): void => {
      if (isWaiting) this.#wakeReader();
    };
    const end = (): IteratorReturnResult<undefined> => {
      signal?.removeEventListener('abort', onAbort);
      isListening = false;
      return { done: true, value: undefined };
    };
    // An async function would allocate about twice as much memory for each wait.
    const read = (): IteratorResult<M[], void> | Promise<IteratorResult<M[], void>> => {
      try {
        if (isWaiting) throwIfAborted(signal, RECEIVING);
        isWaiting = !this.#isReady();
        if (!isWaiting) return this.#hasDecoded ? { done: false, value: this.#takeBatch() } : end();
        throwIfAborted(signal, RECEIVING);
        return this.#arrival(undefined).then(read);
      } catch (error) {
        isWaiting = false;
        end();
        return Promise.reject(error);
      }
    };
    const iterator: AsyncIterableIterator<M[], void, void> = {
      next: () => {
        if (!isListening) signal?.addEventListener('abort', onAbort);
        isListening = true;
        return Promise.resolve(read());
      },
      return: () => Promise.resolve(end()),
      [Symbol.asyncIterator]: () => iterator,
    };
    return iterator;
  }

  /** Written without a generator, so that a message that has already arrived costs only one settled promise. */
  iterate(): AsyncIterator<M, void, void> {
    return {
      next: async () => {
        while (!this.#isReady()) await this.#arrival(undefined);
        return this.#hasDecoded ? { done: false, value: this.#takeOne() } : { done: true, value: undefined };
      },
      return: () => Promise.resolve({ done: true, value: undefined }),
    };
  }

  get #hasDecoded(): boolean {
    return this.#next < this.#batch.length;
  }

  #takeOne(): M {
    invariant(this.#hasDecoded, 'taking from a batch that is used up');
    return this.#batch[this.#next++] as M;
  }

  #takeBatch(): M[] {
    const batch = this.#next === 0 ? this.#batch : this.#batch.slice(this.#next);
    this.#batch = [];
    this.#next = 0;
    return batch;
  }

  /**
   * Decodes received messages. Returns whether a reader can continue, with a message or at a clean end.
   *
   * @throws {LinkEndedError} when no message is left and the link has failed.
   */
  #isReady(): boolean {
    if (!this.#hasDecoded) this.#decodeBatch();
    if (this.#hasDecoded) return true;
    if (this.#end && !isCleanEnd(this.#end)) throw new LinkEndedError(this.#end);
    return this.#end !== undefined;
  }

  #decodeBatch(): void {
    this.#next = 0;
    this.#batch = [];
    while (this.#batch.length < BATCH_MESSAGES) {
      const payload = this.#inbox.next();
      if (payload === undefined) break;
      const message = this.#decode(payload);
      if (message === undefined) break;
      this.#batch.push(message.value);
    }
    this.messages += this.#batch.length;
    if (this.#isFull && this.#inbox.bytes * 2 <= this.#options.receiveBufferBytes) this.#setFull(false);
  }

  #decode(payload: Uint8Array): { readonly value: M } | undefined {
    try {
      return { value: this.#options.codec.decode(payload) };
    } catch (cause) {
      if (cause instanceof InvariantError) throw cause;
      // The codec of a program may throw any error, such as that of `JSON.parse`.
      this.#failAt(
        cause instanceof DecodeError
          ? cause
          : new DecodeError('malformed', toError(cause).message, { cause }),
      );
      return undefined;
    }
  }

  #arrival(signal: AbortSignal | undefined): Promise<void> {
    if (this.#wake) throw new InvariantError('a link has one reader at a time');
    // Idle links wait for a long time, and a plain promise takes a quarter of the memory.
    if (signal === undefined)
      return new Promise((resolve) => {
        this.#wake = resolve;
      });
    return waitFor<void>(RECEIVING, signal, (resolve) => {
      this.#wake = resolve;
      return () => {
        this.#wake = undefined;
      };
    });
  }

  #wakeReader(): void {
    const wake = this.#wake;
    this.#wake = undefined;
    wake?.();
  }

  #setFull(isFull: boolean): void {
    this.#isFull = isFull;
    this.#options.onPressure(isFull);
  }
}
