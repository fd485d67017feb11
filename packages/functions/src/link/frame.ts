import {
  DecodeError,
  decodeCbor,
  encodeCbor,
  type FunctionId,
  idFromBytes,
  safeText,
  TRACE_BYTES,
} from '@mosaik/primitives';

/**
 * Kinds of frames, as specified in docs/wire.md. A frame consists of its kind and flags (1 byte), the number of its call (4 bytes), and a
 * body.
 */
export const Kind = {
  /** Signed catalog entry of the caller. */
  Entry: 1,
  /** Begins a call: function, remaining time, and the request or its first part. */
  Call: 2,
  /** A message of a call, or a further part of one. */
  Data: 3,
  /** Allows the handler to send more responses. */
  Credit: 4,
  /** The handler ends the call without a result. */
  End: 5,
  /** The caller does not need the result any more. */
  Cancel: 6,
  /** The handler runs or queues a call, see {@link needsConfirmation}. */
  Confirm: 7,
} as const;

/** Flags of frames that contain messages. */
export const Flag = {
  /** The caller expects a stream of responses. Only in the first frame of a call. */
  Responses: 0x08,
  /** The message continues in the next frame of this call. */
  Continued: 0x10,
  /** No further message of this side follows. */
  Last: 0x20,
  /** The frame contains no message. */
  Empty: 0x40,
  /** A trace context precedes the message. Only in the first frame of a call. */
  Traced: 0x80,
} as const;

/** Reasons for an attempt of a call. */
export const Attempt = {
  Ordinary: 0,
  /** The call has waited at its caller, see `Polls`. The handler confirms it. */
  Poll: 1,
  /** Another handler has returned the call from its queue. Like a poll, but this one must run it at once, or refuse it. */
  Move: 2,
  /** This handler has returned the call, and no other one had room for it. */
  Back: 3,
} as const;

/** Whether an attempt counts for `Polls`, and its handler confirms it. */
export function needsConfirmation(attempt: number | undefined): boolean {
  return attempt === Attempt.Poll || attempt === Attempt.Move;
}

const KIND_BITS = 0x07;
/** Size of a frame without its body. */
export const HEAD_BYTES = 5;
const ID_BYTES = 32;
/** Id of the function, remaining time and reason for the attempt. */
const CALL_HEAD_BYTES = ID_BYTES + 5;

/** Maximum size of a part of a message. Small messages of other calls are sent between the parts of a large one. */
export const PART_BYTES_MAX: number = 32 * 1024;
/** Minimum size of a part before the last one. Parts are only this small on a slow connection. */
export const PART_BYTES_MIN: number = 4 * 1024;

/** Maximum size of a frame. The largest ones contain a catalog entry. */
export const FRAME_BYTES_MAX: number = 96 * 1024;

/** Maximum length of the message of an error. Longer ones are cut. */
const ERROR_CHARACTERS_MAX = 2_000;
/** Maximum size of the data of an error, so that it fits into a frame. */
export const ERROR_BYTES_MAX: number = 32 * 1024;

/** Encodes that a call has no deadline. */
const NO_DEADLINE = 0xffff_ffff;

/** A decoded frame. The body is a view of the received data. */
export interface Frame {
  readonly kind: number;
  readonly flags: number;
  readonly id: number;
  readonly body: Uint8Array;
}

/** What the first frame of a call contains besides the request. */
export interface CallHead<Id = Uint8Array> {
  readonly functionId: Id;
  /** Time until the deadline in ms; `Infinity` without one. */
  readonly remainingMs: number;
  /** One of {@link Attempt}. */
  readonly attempt?: number | undefined;
  /** Trace context of the caller, see `startSpan`. */
  readonly trace?: Uint8Array | undefined;
}

/** Why a handler ended a call without a result. */
export interface CallFailure {
  /** One of `FunctionCode`. */
  readonly code: number;
  readonly message: string;
  /** Which of the declared errors was thrown. */
  readonly reason?: string | undefined;
  /** Encoded data of the declared error. */
  readonly data?: Uint8Array | undefined;
}

/** Body of a frame without a message. */
export const NOTHING: Uint8Array = new Uint8Array(0);

/** Frames up to this size share memory in slabs. A separate allocation takes several times as long, and costs the garbage collector more. */
const SMALL_BYTES = 4_096;
/** A slab has room for this number of frames like its first one, and at least {@link SMALL_BYTES}. */
const SLAB_FRAMES = 8;

let slab = new Uint8Array(0);
let slabEnd = 0;

/** Returns zeroed memory for a frame. */
function allocate(length: number): Uint8Array {
  if (length > SMALL_BYTES) return new Uint8Array(length);
  if (slab.length - slabEnd < length) {
    slab = new Uint8Array(Math.max(SMALL_BYTES, SLAB_FRAMES * length));
    slabEnd = 0;
  }
  slabEnd += length;
  return slab.subarray(slabEnd - length, slabEnd);
}

/** Encodes a frame. Copies the body. */
export function encodeFrame(kind: number, id: number, body: Uint8Array = NOTHING): Uint8Array {
  const frame = allocate(HEAD_BYTES + body.length);
  frame[0] = kind;
  writeUint32(frame, 1, id);
  frame.set(body, HEAD_BYTES);
  return frame;
}

/** Encodes the first frame of a call. */
export function encodeCall(
  flags: number,
  id: number,
  { functionId, remainingMs, attempt = Attempt.Ordinary, trace = NOTHING }: CallHead,
  part: Uint8Array,
): Uint8Array {
  const frame = allocate(HEAD_BYTES + CALL_HEAD_BYTES + trace.length + part.length);
  frame[0] = Kind.Call | flags | (trace.length > 0 ? Flag.Traced : 0);
  writeUint32(frame, 1, id);
  frame.set(functionId, HEAD_BYTES);
  writeUint32(frame, HEAD_BYTES + ID_BYTES, Math.min(Math.ceil(remainingMs), NO_DEADLINE));
  frame[HEAD_BYTES + CALL_HEAD_BYTES - 1] = attempt;
  frame.set(trace, HEAD_BYTES + CALL_HEAD_BYTES);
  frame.set(part, HEAD_BYTES + CALL_HEAD_BYTES + trace.length);
  return frame;
}

/** Encodes that the receiver has read this number of bytes. */
export function encodeCredit(id: number, bytes: number): Uint8Array {
  const body = new Uint8Array(4);
  writeUint32(body, 0, bytes);
  return encodeFrame(Kind.Credit, id, body);
}

export function encodeFailure(id: number, { code, message, reason, data }: CallFailure): Uint8Array {
  const text = message.slice(0, ERROR_CHARACTERS_MAX).toWellFormed();
  return encodeFrame(Kind.End, id, encodeCbor([code, text, reason ?? null, data ?? null]));
}

/** @throws {DecodeError} when the frame is too short. */
export function decodeFrame(frame: Uint8Array): Frame {
  if (frame.length < HEAD_BYTES) throw new DecodeError('malformed', 'a frame without a header');
  const first = frame[0] as number;
  return {
    kind: first & KIND_BITS,
    flags: first & ~KIND_BITS,
    id: readUint32(frame, 1),
    body: frame.subarray(HEAD_BYTES),
  };
}

/** @throws {DecodeError} when the body is too short. */
export function decodeCall({ flags, body }: Frame): CallHead<FunctionId> & { readonly part: Uint8Array } {
  const isTraced = (flags & Flag.Traced) !== 0;
  const partAt = CALL_HEAD_BYTES + (isTraced ? TRACE_BYTES : 0);
  if (body.length < partAt) throw new DecodeError('malformed', 'a call without a function');
  const remainingMs = readUint32(body, ID_BYTES);
  return {
    functionId: readFunctionId(body),
    remainingMs: remainingMs === NO_DEADLINE ? Number.POSITIVE_INFINITY : remainingMs,
    attempt: body[CALL_HEAD_BYTES - 1],
    trace: isTraced ? body.slice(CALL_HEAD_BYTES, partAt) : undefined,
    part: body.subarray(partAt),
  };
}

/** The function of the last decoded call. Most calls have the same function as the one before. */
let lastFunction = { bytes: new Uint8Array(ID_BYTES), id: idFromBytes<FunctionId>(new Uint8Array(ID_BYTES)) };

function readFunctionId(body: Uint8Array): FunctionId {
  const { bytes } = lastFunction;
  for (let index = 0; index < ID_BYTES; index++) {
    if (bytes[index] === body[index]) continue;
    const other = body.slice(0, ID_BYTES);
    lastFunction = { bytes: other, id: idFromBytes(other) };
    break;
  }
  return lastFunction.id;
}

/** @throws {DecodeError} when the body is too short. */
export function decodeCredit(body: Uint8Array): number {
  if (body.length < 4) throw new DecodeError('malformed', 'a credit without a number');
  return readUint32(body, 0);
}

/** @throws {DecodeError} when the body is malformed. */
export function decodeFailure(body: Uint8Array): CallFailure {
  const fields = decodeCbor(body);
  const [code, message, reason, data] = Array.isArray(fields) ? fields : [];
  const isValid =
    Number.isSafeInteger(code) &&
    typeof message === 'string' &&
    (reason === null || typeof reason === 'string') &&
    (data === null || data instanceof Uint8Array);
  if (!isValid) throw new DecodeError('malformed', 'a malformed failure');
  return { code, message: safeText(message), reason: reason ?? undefined, data: data ?? undefined };
}

function writeUint32(target: Uint8Array, offset: number, value: number): void {
  target[offset] = value >>> 24;
  target[offset + 1] = value >>> 16;
  target[offset + 2] = value >>> 8;
  target[offset + 3] = value;
}

function readUint32(source: Uint8Array, offset: number): number {
  const high = ((source[offset] as number) << 8) | (source[offset + 1] as number);
  const low = ((source[offset + 2] as number) << 8) | (source[offset + 3] as number);
  return high * 0x1_0000 + low;
}
