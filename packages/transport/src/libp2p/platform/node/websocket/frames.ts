/** Frames of WebSockets (RFC 6455 §5), on the side of the server. */

const FIN = 0x80;
const MASKED = 0x80;
const MASK_BYTES = 4;
/** Payload lengths in the first two bytes of a frame that announce a length of 2 or 8 bytes. */
const LENGTH_16 = 126;
const LENGTH_64 = 127;
/** Maximum number of consecutive frames without data. Browsers send none except the last one. Each frame costs time, even if it is empty. */
const FRAMES_WITHOUT_DATA_MAX = 100;
/** Number of bytes of data that permit a further such frame. */
const BYTES_PER_EMPTY_FRAME = 16;

const Opcode = { Continuation: 0, Binary: 2, Close: 8, Ping: 9, Pong: 10 } as const;

/** Receives the content of frames. */
export interface FrameEvents {
  /** Parts of binary messages. Borders of messages and frames have no meaning. */
  data(bytes: Uint8Array): void;
  ping(content: Uint8Array): void;
  close(): void;
}

/** Reads the frames of a client. Passes on data as it arrives, so that frames of any length need no memory. */
export class FrameReader {
  readonly #events: FrameEvents;
  /** The header of the current frame, as far as it has been read. */
  #header: number[] = [];
  #opcode = 0;
  #mask: readonly number[] = [];
  #missingBytes = 0;
  #position = 0;
  #control: number[] = [];
  #framesWithoutData = 0;
  /** Content of the last ping in the current bytes. One answer is enough for several pings, see RFC 6455, 5.5.3. */
  #ping: Uint8Array | undefined;
  #isClosed = false;

  constructor(events: FrameEvents) {
    this.#events = events;
  }

  /**
   * Reads the next bytes of the connection. Removes the masks and the headers in place, so that many small frames cost no more than a large one.
   *
   * @throws {Error} when the client violates the protocol.
   */
  read(bytes: Uint8Array): void {
    if (this.#isClosed) return;
    let [start, end] = [0, 0];
    let at = 0;
    while (at < bytes.length && !this.#isClosed) {
      if (this.#missingBytes === 0) {
        this.#readHeader(bytes[at++] as number);
        continue;
      }
      const payload = bytes.subarray(at, at + this.#missingBytes);
      if (end === 0) start = end = at;
      at += payload.length;
      if (!this.#readPayload(payload)) continue;
      if (end + payload.length < at) bytes.set(payload, end);
      end += payload.length;
    }
    if (this.#ping !== undefined) this.#events.ping(this.#ping);
    this.#ping = undefined;
    if (end > start) this.#events.data(bytes.subarray(start, end));
    if (this.#isClosed) this.#events.close();
  }

  #readHeader(byte: number): void {
    const header = this.#header;
    header.push(byte);
    if (header.length === 2) this.#opcode = requireOpcode(header[0] as number, byte);
    const length = (header[1] ?? 0) & ~MASKED;
    const lengthBytes = length === LENGTH_64 ? 8 : length === LENGTH_16 ? 2 : 0;
    if (header.length < 2 + lengthBytes + MASK_BYTES) return;
    this.#header = [];
    this.#missingBytes =
      lengthBytes === 0
        ? length
        : header.slice(2, 2 + lengthBytes).reduce((sum, each) => sum * 256 + each, 0);
    this.#mask = header.slice(-MASK_BYTES);
    this.#position = 0;
    if (this.#missingBytes === 0) this.#endFrame();
  }

  /** Returns whether the payload is data. */
  #readPayload(payload: Uint8Array): boolean {
    unmask(payload, this.#mask, this.#position);
    this.#position += payload.length;
    this.#missingBytes -= payload.length;
    const isData = this.#opcode < Opcode.Close;
    if (isData)
      this.#framesWithoutData = Math.max(0, this.#framesWithoutData - payload.length / BYTES_PER_EMPTY_FRAME);
    else this.#control.push(...payload);
    if (this.#missingBytes === 0) this.#endFrame();
    return isData;
  }

  #endFrame(): void {
    const hasData = this.#opcode < Opcode.Close && this.#position > 0;
    if (!hasData && ++this.#framesWithoutData > FRAMES_WITHOUT_DATA_MAX)
      throw new Error('the client sends no data');
    const content = Uint8Array.from(this.#control);
    this.#control = [];
    if (this.#opcode === Opcode.Ping) this.#ping = content;
    else if (this.#opcode === Opcode.Close) this.#isClosed = true;
  }
}

/** Minimum size of a payload that is unmasked in words of four bytes. */
const WORDS_FROM_BYTES = 64;

/** Removes the mask from a part of a payload that begins at `position`. */
function unmask(part: Uint8Array, mask: readonly number[], position: number): void {
  const { length } = part;
  let index = 0;
  if (length >= WORDS_FROM_BYTES) {
    const view = new DataView(part.buffer, part.byteOffset, length);
    const word = mask.reduce((bits, byte, place) => bits | (byte << (8 * ((place - position) & 3))), 0);
    for (; index <= length - MASK_BYTES; index += MASK_BYTES)
      view.setInt32(index, view.getInt32(index, true) ^ word, true);
  }
  for (; index < length; index++)
    part[index] = (part[index] as number) ^ (mask[(position + index) & 3] as number);
}

/** Checks the first two bytes of a frame. Returns its opcode. */
function requireOpcode(first: number, second: number): number {
  const opcode = first & 0x0f;
  if ((first & 0x70) !== 0) throw new Error('a frame uses an extension that was not negotiated');
  if ((second & MASKED) === 0) throw new Error('a frame of a client has no mask');
  if (opcode === Opcode.Continuation || opcode === Opcode.Binary) return opcode;
  if (opcode < Opcode.Close || opcode > Opcode.Pong) throw new Error(`a frame has the type ${opcode}`);
  if ((first & FIN) === 0 || (second & ~MASKED) >= LENGTH_16) throw new Error('a control frame is too long');
  return opcode;
}

/** The header of an unmasked binary message. */
export function binaryHeader(length: number): Uint8Array {
  return header(Opcode.Binary, length);
}

/** The answer to a ping. */
export function pongFrame(content: Uint8Array): Uint8Array {
  return Uint8Array.of(...header(Opcode.Pong, content.length), ...content);
}

function header(opcode: number, length: number): Uint8Array {
  if (length < LENGTH_16) return Uint8Array.of(FIN | opcode, length);
  if (length < 2 ** 16) return Uint8Array.of(FIN | opcode, LENGTH_16, length >> 8, length & 0xff);
  const bytes = new Uint8Array(10);
  bytes.set([FIN | opcode, LENGTH_64]);
  new DataView(bytes.buffer).setBigUint64(2, BigInt(length));
  return bytes;
}
