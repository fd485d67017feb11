import { DecodeError } from '@mosaik/primitives';
import { keptChunk } from '@mosaik/transport/link';
import { concatBytes } from '@noble/hashes/utils.js';
import { bulkProtocol } from './protocol.ts';

/*
 * A frame of the bulk link can be sent in fragments, so that other groups do not wait for all of it. Numbers are big-endian.
 *
 *   fragment  08 | id of the frame (4) | length of the frame (4) | the next bytes of the frame (rest)
 */
const FRAGMENT = 8;
const HEAD_BYTES = 9;

/** Maximum total size of the frames of which only some fragments were sent. */
export const INCOMPLETE_BYTES_MAX: number = 2 * bulkProtocol.sendBufferBytes;
/** Minimum size of the data in a fragment before the last one. Many small ones would take more memory than their size. */
export const FRAGMENT_BYTES_MIN = 4_096;

/** Returns a fragment with a copy of the bytes from `start` to `end`. */
export function encodeFragment(id: number, frame: Uint8Array, start: number, end: number): Uint8Array {
  const fragment = new Uint8Array(HEAD_BYTES + end - start);
  const view = new DataView(fragment.buffer);
  fragment[0] = FRAGMENT;
  view.setUint32(1, id);
  view.setUint32(5, frame.length);
  fragment.set(frame.subarray(start, end), HEAD_BYTES);
  return fragment;
}

interface IncompleteFrame {
  readonly length: number;
  readonly parts: Uint8Array[];
  /** Number of messages that the link had received before the first fragment. */
  readonly position: number;
  receivedBytes: number;
}

/** Joins the fragments that arrive on a bulk link. */
export class Reassembly {
  readonly #incomplete = new Map<number, IncompleteFrame>();
  #bytes = 0;
  #messages = 0;

  /** Number of messages before the oldest incomplete frame. It stays the same while a large frame arrives. */
  get position(): number {
    const [oldest] = this.#incomplete.values();
    return oldest?.position ?? this.#messages;
  }

  /**
   * Handles a message of the link. Returns a complete frame, or undefined if further fragments must follow.
   *
   * @param bytesMax limit for the received parts of all incomplete frames.
   * @throws {DecodeError} when a fragment is malformed, or exceeds a limit.
   */
  take(message: Uint8Array, bytesMax: number = INCOMPLETE_BYTES_MAX): Uint8Array | undefined {
    const position = this.#messages++;
    if (message[0] !== FRAGMENT) return message;
    if (message.length <= HEAD_BYTES) throw new DecodeError('malformed', 'an empty fragment');
    const view = new DataView(message.buffer, message.byteOffset);
    const [id, length] = [view.getUint32(1), view.getUint32(5)];
    const known: IncompleteFrame = this.#incomplete.get(id) ?? {
      length,
      parts: [],
      position,
      receivedBytes: 0,
    };
    const part = message.subarray(HEAD_BYTES);
    const missingBytes = length - known.receivedBytes;
    if (
      length !== known.length ||
      part.length > missingBytes ||
      part.length < Math.min(missingBytes, FRAGMENT_BYTES_MIN)
    )
      throw new DecodeError('malformed', 'a fragment that does not fit its frame');
    this.#bytes += part.length;
    if (length > bulkProtocol.maxFrameBytes || this.#bytes > bytesMax)
      throw new DecodeError('limit', `fragments of a frame with ${length} bytes`);
    // Memory for the declared length would cost the sender nothing.
    known.parts.push(keptChunk(part));
    known.receivedBytes += part.length;
    this.#incomplete.set(id, known);
    if (known.receivedBytes < length) return undefined;
    this.#incomplete.delete(id);
    this.#bytes -= length;
    return concatBytes(...known.parts);
  }

  /** Drops all incomplete frames. */
  clear(): void {
    this.#incomplete.clear();
    this.#bytes = 0;
  }
}
