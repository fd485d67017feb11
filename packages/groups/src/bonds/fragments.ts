import { DecodeError } from '@mosaik/primitives';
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
/** Frames up to this size are never divided. This limits the number of incomplete ones. */
export const WHOLE_BYTES = 4_096;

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
  readonly frame: Uint8Array;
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
   * @throws {DecodeError} when a fragment is malformed, or exceeds a limit.
   */
  take(message: Uint8Array): Uint8Array | undefined {
    const position = this.#messages++;
    if (message[0] !== FRAGMENT) return message;
    if (message.length <= HEAD_BYTES) throw new DecodeError('malformed', 'an empty fragment');
    const view = new DataView(message.buffer, message.byteOffset);
    const [id, length] = [view.getUint32(1), view.getUint32(5)];
    const known = this.#incomplete.get(id) ?? { frame: this.#allocate(length), position, receivedBytes: 0 };
    const { frame, receivedBytes } = known;
    known.receivedBytes += message.length - HEAD_BYTES;
    if (length !== frame.length || known.receivedBytes > length)
      throw new DecodeError('malformed', 'a fragment that does not fit its frame');
    frame.set(message.subarray(HEAD_BYTES), receivedBytes);
    this.#incomplete.set(id, known);
    if (known.receivedBytes < length) return undefined;
    this.#incomplete.delete(id);
    this.#bytes -= length;
    return frame;
  }

  #allocate(length: number): Uint8Array {
    this.#bytes += length;
    if (length <= WHOLE_BYTES || length > bulkProtocol.maxFrameBytes || this.#bytes > INCOMPLETE_BYTES_MAX)
      throw new DecodeError('limit', `fragments of a frame with ${length} bytes`);
    return new Uint8Array(length);
  }
}
