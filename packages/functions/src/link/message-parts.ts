import { DecodeError, freeMemory } from '@mosaik/primitives';
import { hasOwnBuffer, keptChunk } from '@mosaik/transport/link';
import { Flag, HEAD_BYTES, PART_BYTES_MIN } from './frame.ts';

/** Maximum size of a message, in bytes. */
const MESSAGE_BYTES_MAX = 16 * 1024 * 1024;

/** Joins the parts of received messages. */
export class IncomingParts {
  #parts: Uint8Array[] = [];
  #bytes = 0;

  /**
   * Adds a part, which must not be used afterwards. Returns the message when it is complete.
   *
   * @throws {DecodeError} when the message is too large, or a part before the last one is too small. Many small parts would use more memory than
   *   their size.
   */
  add(part: Uint8Array, flags: number): Uint8Array | undefined {
    const isComplete = (flags & Flag.Continued) === 0;
    if (isComplete && this.#bytes === 0) return part;
    if (!isComplete && part.length < PART_BYTES_MIN)
      throw new DecodeError('malformed', 'a part that is too small');
    this.#parts.push(keptChunk(part));
    this.#bytes += part.length;
    if (this.#bytes > MESSAGE_BYTES_MAX)
      throw new DecodeError('limit', `a message of more than ${MESSAGE_BYTES_MAX} bytes`);
    return isComplete ? this.#join() : undefined;
  }

  /** Drops an incomplete message. */
  drop(): void {
    this.#parts = [];
    this.#bytes = 0;
  }

  #join(): Uint8Array {
    const message = new Uint8Array(this.#bytes);
    let offset = 0;
    for (const part of this.#parts) {
      message.set(part, offset);
      offset += part.length;
      if (hasOwnBuffer(part, HEAD_BYTES)) freeMemory(part);
    }
    this.drop();
    return message;
  }
}
