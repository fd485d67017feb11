import { IndexedQueue, type TimeSlices } from '@mosaik/primitives';
import { keptChunk } from '@mosaik/transport/link';

/** A function creates the error only if it is read. Errors took most of the time of a refused call. */
type StreamError = Error | Promise<Error> | (() => Error);

/** Holds the received messages of a stream until they are read. The other side sends no more than the window of the call allows. */
export class ReceivedMessages {
  readonly #slices: TimeSlices;
  readonly #messages = new IndexedQueue<Uint8Array>();
  readonly #time = { ms: 0 };
  #isEnded = false;
  #error: StreamError | undefined;
  #wake: (() => void) | undefined;

  constructor(slices: TimeSlices) {
    this.#slices = slices;
  }

  /** Whether the end of the stream has arrived. */
  get isComplete(): boolean {
    return this.#isEnded;
  }

  /** Adds a message, or only reports the end of the stream. */
  readonly add = (message: Uint8Array | undefined, isLast: boolean): void => {
    // A waiting view would keep the messages of other calls in memory, too.
    if (message !== undefined) this.#messages.push(this.#messages.length > 0 ? keptChunk(message) : message);
    this.#isEnded ||= isLast;
    this.#wake?.();
  };

  /** Ends the stream with an error, unless it is complete. */
  readonly fail = (error: StreamError): void => {
    this.#error ??= error;
    this.#wake?.();
  };

  /** Drops the unread messages, and ends the stream with an error unless all were read. */
  abort(error: StreamError): void {
    if (this.#messages.drain().length > 0) this.#isEnded = false;
    this.fail(error);
  }

  /** Returns the next message, or undefined at the end. Throws the error of the stream after the messages before it. */
  async take(): Promise<Uint8Array | undefined> {
    const pause = this.#messages.length > 0 ? this.#slices.check(this.#time) : undefined;
    if (pause !== undefined) await pause;
    while (this.#messages.length === 0) {
      if (this.#isEnded) return undefined;
      if (typeof this.#error === 'function') this.#error = this.#error();
      if (this.#error !== undefined) throw await this.#error;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    return this.#messages.shift();
  }
}
