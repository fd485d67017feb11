import { invariant } from '@mosaik/primitives';
import { releaseBuffer } from './buffer-lease.ts';
import { HEADER_BYTES, writeHeader } from './frame.ts';

/**
 * Maximum size of one channel write. A Noise message holds 65,519 bytes of plaintext (65,535 less the tag), and Yamux's header takes 12
 * of them. 64 KiB of small messages therefore need one encrypted frame.
 */
export const FRAME_BYTES = 65_507;

/** Maximum part of a frame that stays empty so that the next record can be sent in one piece. */
export const SPARE_BYTES: number = FRAME_BYTES / 4;

/** Maximum size of a message that is copied behind the previous ones. Copying a larger one costs more than a list entry. */
const COPY_BYTES = 8_192;

const SLAB_BYTES = 65_536;
/** Initial slab size, as idle links send little. It grows by a factor of four while a slab fills within a turn. */
const FIRST_SLAB_BYTES = 1_024;

/**
 * Buffer for outgoing messages. It is one sequence of bytes, which is cut into frames only when it is sent.
 *
 * Small messages are copied into a slab, and large ones are kept by reference. Bytes of a slab are written only once, because the layers
 * below keep references to unsent bytes.
 */
export class Outbox {
  readonly #pieces: Uint8Array[] = [];
  /** Unsent headers whose payload is the next piece. Both should be sent in one frame. */
  readonly #heads = new Set<Uint8Array>();
  #firstPiece = 0;
  #bytes = 0;
  #slab = new Uint8Array(0);
  #slabStart = 0;
  #slabEnd = 0;
  #nextSlabBytes = FIRST_SLAB_BYTES;

  /** Number of unsent bytes, headers included. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Appends a data record. If its memory is leased, `payload` may be empty afterwards. */
  append(payload: Uint8Array): void {
    this.#bytes += HEADER_BYTES + payload.length;
    const isSmall = payload.length <= COPY_BYTES;
    if (!isSmall) this.#sealSlab();
    this.#reserve(HEADER_BYTES + (isSmall ? payload.length : 0));
    writeHeader(this.#slab, this.#slabEnd, payload.length);
    this.#slabEnd += HEADER_BYTES;
    if (isSmall) {
      this.#slab.set(payload, this.#slabEnd);
      this.#slabEnd += payload.length;
      // Leased memory is always large. The check avoids a look-up for most small messages, which have memory of their own.
      if (payload.buffer.byteLength > COPY_BYTES) releaseBuffer(payload);
    } else {
      this.#sealHead(payload);
      this.#pieces.push(payload);
    }
  }

  /** Appends an encoded record. */
  appendRecord(record: Uint8Array): void {
    this.#sealSlab();
    this.#pieces.push(record);
    this.#bytes += record.length;
  }

  /** Removes and returns the content of the next frame: up to {@link FRAME_BYTES}, in order. */
  takeFrame(): Uint8Array[] {
    this.#sealSlab();
    const frame: Uint8Array[] = [];
    let room = FRAME_BYTES;
    while (room > 0 && this.#firstPiece < this.#pieces.length) {
      const piece = this.#pieces[this.#firstPiece] as Uint8Array;
      const isHead = this.#heads.delete(piece);
      if (isHead && frame.length > 0 && this.#fitsBetterAlone(piece, room)) break;
      if (piece.length <= room) {
        frame.push(piece);
        this.#firstPiece++;
        room -= piece.length;
      } else {
        frame.push(piece.subarray(0, room));
        this.#pieces[this.#firstPiece] = piece.subarray(room);
        room = 0;
      }
    }
    this.#bytes -= FRAME_BYTES - room;
    invariant(this.#bytes >= 0, 'an outbox has counted all of its bytes');
    this.#compact();
    return frame;
  }

  clear(): void {
    this.#heads.clear();
    this.#pieces.length = 0;
    this.#firstPiece = 0;
    this.#slab = new Uint8Array(0);
    this.#slabStart = 0;
    this.#slabEnd = 0;
    this.#bytes = 0;
  }

  #reserve(bytes: number): void {
    if (this.#slab.length - this.#slabEnd >= bytes) return;
    this.#sealSlab();
    const isFilling = this.#pieces.length > this.#firstPiece;
    this.#nextSlabBytes = isFilling ? Math.min(this.#nextSlabBytes * 4, SLAB_BYTES) : this.#nextSlabBytes;
    this.#slab = new Uint8Array(Math.max(this.#nextSlabBytes, bytes));
    this.#slabStart = 0;
    this.#slabEnd = 0;
  }

  /**
   * Whether the record that begins with `piece` should start a new frame. The receiver reads a record in place if it arrives in one
   * frame, and has to copy one that is split.
   */
  #fitsBetterAlone(piece: Uint8Array, room: number): boolean {
    const bytes = piece.length + (this.#pieces[this.#firstPiece + 1]?.length ?? 0);
    return bytes > room && bytes <= FRAME_BYTES && room <= SPARE_BYTES;
  }

  /** Makes the header that was just written a piece of its own. Marks it if one frame can hold the whole record. */
  #sealHead(payload: Uint8Array): void {
    this.#sealSlab();
    const head = this.#pieces.at(-1);
    if (head !== undefined && HEADER_BYTES + payload.length <= FRAME_BYTES) this.#heads.add(head);
  }

  #sealSlab(): void {
    if (this.#slabEnd === this.#slabStart) return;
    this.#pieces.push(this.#slab.subarray(this.#slabStart, this.#slabEnd));
    this.#slabStart = this.#slabEnd;
  }

  /** Removes sent pieces, in amortised O(1). A link under steady load is never empty, so waiting for that would keep them for ever. */
  #compact(): void {
    if (this.#firstPiece * 2 < this.#pieces.length) return;
    this.#pieces.splice(0, this.#firstPiece);
    this.#firstPiece = 0;
  }
}
