// The frames of Yamux: https://github.com/hashicorp/yamux/blob/master/spec.md

import { DecodeError } from '@mosaik/primitives';
import { Uint8ArrayList } from 'uint8arraylist';
import { releaseBuffer } from '../../link/buffer-lease.ts';
import { readHeader as readUint32, writeHeader as writeUint32 } from '../../link/frame.ts';

const HEADER_BYTES = 12;
/** Type of the frames that have data. The `length` of other frames is a value, and nothing follows their header. */
export const DATA = 0;
export const WINDOW_UPDATE = 1;
const VERSION = 0;
/** The flags SYN and ACK, which apply before the data of a frame. FIN and RST apply after it. */
const OPENING_FLAGS = 0b11;

/** Maximum size of a frame that is copied into one piece. For larger ones, copying costs more than separate writes. */
const JOINED_BYTES_MAX = 4_096;
const SLAB_BYTES = 16_384;

export interface FrameHeader {
  readonly type: number;
  readonly flag: number;
  readonly streamID: number;
  readonly length: number;
}

/** Memory for small frames and headers. Each byte is written once, because the layers below keep references to unsent bytes. */
let slab = new ArrayBuffer(0);
let slabEnd = 0;

function allocate(bytes: number): Uint8Array {
  if (slabEnd + bytes > slab.byteLength) [slab, slabEnd] = [new ArrayBuffer(SLAB_BYTES), 0];
  slabEnd += bytes;
  return new Uint8Array(slab, slabEnd - bytes, bytes);
}

/** The data of a frame: chunks of a link, or a part of the write buffer of a stream. */
export type FrameData = readonly Uint8Array[] | Uint8ArrayList;

/** Encodes a frame. `data` must have the length in the header. If it copies chunks, it releases their leased memory. */
export function encodeFrame(header: FrameHeader, data?: FrameData): Uint8Array | Uint8ArrayList {
  if (data === undefined) return writeHeader(allocate(HEADER_BYTES), header);
  // A write buffer reads the lengths of its pieces after it has sent them, and released memory is empty.
  if (!Array.isArray(data) || HEADER_BYTES + header.length > JOINED_BYTES_MAX)
    return new Uint8ArrayList(writeHeader(allocate(HEADER_BYTES), header), ...data);
  const frame = writeHeader(allocate(HEADER_BYTES + header.length), header);
  let offset = HEADER_BYTES;
  for (const piece of data) {
    frame.set(piece, offset);
    offset += piece.length;
    releaseBuffer(piece);
  }
  return frame;
}

function writeHeader(frame: Uint8Array, { type, flag, streamID, length }: FrameHeader): Uint8Array {
  writeUint32(frame, 0, (VERSION << 24) | (type << 16) | flag);
  writeUint32(frame, 4, streamID);
  writeUint32(frame, 8, length);
  return frame;
}

/**
 * Finds the frames in the bytes of a connection. It reports each piece of a frame's data as soon as it arrives, as a frame of its own, and keeps
 * only an incomplete header.
 */
export class FrameReader {
  readonly #onFrame: (header: FrameHeader, data: Uint8Array | undefined) => void;
  readonly #partialHeader = new Uint8Array(HEADER_BYTES);
  #partialBytes = 0;
  /** The part of a frame whose data has not arrived yet. */
  #rest: FrameHeader | undefined;

  /** @param onFrame receives views of the chunks. */
  constructor(onFrame: (header: FrameHeader, data: Uint8Array | undefined) => void) {
    this.#onFrame = onFrame;
  }

  /** @throws {DecodeError} when a frame has an unknown version. */
  push(chunk: Uint8Array): void {
    const end = chunk.length;
    for (let offset = 0; offset < end;)
      offset =
        this.#rest === undefined
          ? this.#readHeader(chunk, offset)
          : this.#readData(chunk, offset, this.#rest);
  }

  /** Returns the offset of the next unread byte. */
  #readHeader(chunk: Uint8Array, offset: number): number {
    const end = Math.min(chunk.length, offset + HEADER_BYTES - this.#partialBytes);
    if (end - offset === HEADER_BYTES) this.#begin(chunk, offset);
    else {
      this.#partialHeader.set(chunk.subarray(offset, end), this.#partialBytes);
      this.#partialBytes = (this.#partialBytes + end - offset) % HEADER_BYTES;
      if (this.#partialBytes === 0) this.#begin(this.#partialHeader, 0);
    }
    return end;
  }

  #begin(bytes: Uint8Array, offset: number): void {
    if (bytes[offset] !== VERSION) throw new DecodeError('malformed', `version ${bytes[offset]} of Yamux`);
    const first = readUint32(bytes, offset);
    const header = {
      type: first >>> 16,
      flag: first & 0xffff,
      streamID: readUint32(bytes, offset + 4),
      length: readUint32(bytes, offset + 8),
    };
    if (header.type !== DATA) this.#onFrame(header, undefined);
    else if (header.length === 0) this.#onFrame(header, new Uint8Array(0));
    else this.#rest = header;
  }

  /** Returns the offset of the next unread byte. */
  #readData(chunk: Uint8Array, offset: number, header: FrameHeader): number {
    const { type, flag, streamID } = header;
    const length = Math.min(header.length, chunk.length - offset);
    const left = header.length - length;
    this.#rest = left === 0 ? undefined : { type, flag: flag & ~OPENING_FLAGS, streamID, length: left };
    this.#onFrame(
      left === 0 ? header : { type, flag: flag & OPENING_FLAGS, streamID, length },
      new Uint8Array(chunk.buffer, chunk.byteOffset + offset, length),
    );
    return offset + length;
  }
}
