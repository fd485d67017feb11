import { abortable, type Codec, DecodeError, toError } from '@mosaik/primitives';
import { DatumRefusedError, SendManyError } from '../errors.ts';
import type { BlockWriter } from '../wire/block-writer.ts';

/** The progress of a call of `sendMany`. */
export class Batch<In> {
  /** Continues the call if it waits for room. */
  resume: () => void = () => {};
  /** The reason why the rest was not accepted. */
  failure: Error | undefined;
  readonly signal: AbortSignal | undefined;
  readonly #datums: readonly In[];
  #accepted = 0;
  /** Number of datums before the first one that a journal has not confirmed. */
  #confirmed = 0;
  /** The promise of the journal for the block with the last datum. */
  #block: Promise<void> | undefined;
  /** Resolves when all blocks so far are stored. Undefined without a journal. */
  #stored: Promise<void> | undefined;

  constructor(datums: readonly In[], signal: AbortSignal | undefined) {
    this.signal = signal;
    this.#datums = datums;
  }

  /** Number of datums that the producer has accepted. */
  get accepted(): number {
    return this.#accepted;
  }

  get isAccepted(): boolean {
    return this.#accepted >= this.#datums.length;
  }

  /** The first datum that was not accepted. */
  get next(): In {
    return this.#datums[this.#accepted] as In;
  }

  /** Records that the next datum was accepted. With a journal, `block` resolves when it is stored. */
  advance(block: Promise<void> | undefined): void {
    const position = this.#accepted++;
    if (block === undefined || block === this.#block) return;
    this.#block = block;
    if (this.#stored === undefined) this.#confirmed = position;
    // Each block counts. After the journal was replaced, a later one may succeed although an earlier one fails.
    this.#stored = (this.#stored ?? Promise.resolve()).then(() => {
      this.#confirmed = position;
      return block;
    });
    // `end` reports the error.
    this.#stored.catch(() => {});
  }

  /**
   * Accepts up to `count` datums that follow the last one in its block, until that is full. Returns their size in bytes. Sets
   * {@link Batch.failure} if one cannot be encoded.
   */
  fill(writer: BlockWriter, codec: Codec<In>, count: number): number {
    const end = this.#accepted + count;
    let bytes = 0;
    try {
      for (; this.#accepted < end && !this.isAccepted && !writer.isFull; this.#accepted++)
        bytes += writer.encode(writer.next, this.next, codec);
    } catch (thrown) {
      this.failure = refused(this.next, thrown);
    }
    return bytes;
  }

  /**
   * Waits until the accepted data is stored.
   *
   * @throws {SendManyError} for the first datum that has failed.
   */
  async end(): Promise<void> {
    const { failure } = this;
    const accepted = this.#accepted;
    try {
      if (this.#stored !== undefined)
        await abortable(this.#stored, 'waiting until data is stored, which may still happen,', {
          signal: this.signal,
        });
    } catch (thrown) {
      throw new SendManyError(this.#datums, { sent: this.#confirmed, accepted }, toError(thrown));
    }
    if (failure !== undefined) throw new SendManyError(this.#datums, { sent: accepted, accepted }, failure);
  }
}

/** Converts an error of a schema or a codec. */
export function refused<T>(datum: T, thrown: unknown): DatumRefusedError<T> {
  const error = toError(thrown);
  const issues = error instanceof DecodeError ? error.issues : [];
  return new DatumRefusedError(datum, error.message, { cause: error, issues });
}
