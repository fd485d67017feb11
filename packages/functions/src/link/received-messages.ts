import { IndexedQueue, type TimeSlices } from '@mosaik/primitives';
import { keptChunk } from '@mosaik/transport/link';

/** A function creates the error only if it is read. Errors took most of the time of a refused call. */
type StreamError = Error | Promise<Error> | (() => Error);

let lastBuffer: ArrayBufferLike | undefined;
let lastNumber = 0;

/** Returns a number that changes with the buffer. A reference in each call would keep a buffer in memory for each of them. */
function numberOf(buffer: ArrayBufferLike): number {
  if (buffer !== lastBuffer) lastNumber++;
  lastBuffer = buffer;
  return lastNumber;
}

/** Holds the received messages of a stream until they are read. The other side sends no more than the window of the call allows. */
export class ReceivedMessages {
  readonly #slices: TimeSlices;
  readonly #messages = new IndexedQueue<Uint8Array>();
  readonly #time = { ms: 0 };
  /** Identifies the buffer of the last message that had to wait. */
  #bufferNumber = 0;
  /** Size of this call's messages in that buffer. */
  #bytesInBuffer = 0;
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
    if (message !== undefined) this.#messages.push(this.#messages.length > 0 ? this.#kept(message) : message);
    this.#isEnded ||= isLast;
    this.#wake?.();
  };

  /** A waiting view keeps the messages of other calls in memory, too. So messages are copied until this call has a large part of their buffer. */
  #kept(message: Uint8Array): Uint8Array {
    const number = numberOf(message.buffer);
    this.#bytesInBuffer = (number === this.#bufferNumber ? this.#bytesInBuffer : 0) + message.length;
    this.#bufferNumber = number;
    return keptChunk(message, this.#bytesInBuffer);
  }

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
