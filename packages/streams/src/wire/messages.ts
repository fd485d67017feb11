import {
  DecodeError,
  decodeCbor,
  encodeCbor,
  idFromBytes,
  idToBytes,
  type Runtime,
  readInteger,
  type StreamId,
} from '@mosaik/primitives';

/**
 * Kinds of the messages on a subscription, as specified in docs/wire.md. The first byte of a message is its kind. The consumer sends
 * `Subscribe`. The producer answers with `Accepted` or closes the link with a code. Then it sends blocks, and `Finished` when it ends in
 * an orderly way. A consumer that shares the data with others answers each block with `Processed`, and may receive `Lost` and `Check`.
 * Other consumers send `Reading` while their buffer is full and their application still reads.
 */
export const Kind = {
  Subscribe: 1,
  Accepted: 2,
  Block: 3,
  Finished: 4,
  Processed: 5,
  Lost: 6,
  Check: 7,
  Reading: 8,
} as const;

/** Identifies one sequence of a producer. Each start of a producer without a journal begins another epoch. 16 hexadecimal digits. */
export type Epoch = string & { readonly __brand: 'Epoch' };

/** Draws a new epoch. */
export function freshEpoch(runtime: Pick<Runtime, 'randomBytes'>): Epoch {
  const bytes = runtime.randomBytes(8);
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('') as Epoch;
}

/** Position of a datum among all data that a producer accepted in one epoch, from 0. */
export type Sequence = number;

/** Request for a subscription. */
export interface Subscribe {
  readonly stream: StreamId;
  /** Not validated yet. */
  readonly criteria: unknown;
  /** Signed catalog entry of the consumer, in case the producer has not received it yet. Empty if there is none. */
  readonly entry: Uint8Array;
  /** Name of the share, if the consumer shares the data with others. */
  readonly share?: string | undefined;
}

/** Position at which a subscription begins. */
export interface SubscriptionStart {
  readonly epoch: Epoch;
  /** Sequence number of the first datum of this subscription. */
  readonly next: Sequence;
  /** For a share: data from here up to `next` may not have been processed by any of its members. */
  readonly lostFrom?: Sequence | undefined;
}

/** End of an epoch: `next` is the sequence number after the last datum. */
export interface Finished {
  readonly next: Sequence;
}

const EPOCH = /^[0-9a-f]{16}$/;
/** Maximum length of the name of a share. */
export const SHARE_CHARACTERS_MAX = 256;
/** Maximum size of a request: the criteria and a catalog entry of up to 64 KiB. */
export const SUBSCRIBE_BYTES_MAX: number = 256 * 1024;
const SUBSCRIBE_LIMITS = { maxBytes: SUBSCRIBE_BYTES_MAX, maxDepth: 24, maxItems: 100_000 } as const;
const SMALL_LIMITS = { maxBytes: 64, maxDepth: 2, maxItems: 8, int64: 'number' } as const;

export function encodeSubscribe({ stream, criteria, entry, share }: Subscribe): Uint8Array {
  const body = [idToBytes(stream), criteria ?? null, entry];
  return withKind(Kind.Subscribe, share === undefined ? body : [...body, share]);
}

export function encodeAccepted({ epoch, next, lostFrom }: SubscriptionStart): Uint8Array {
  return withKind(Kind.Accepted, lostFrom === undefined ? [epoch, next] : [epoch, next, lostFrom]);
}

/** The report of a consumer of a share about its last block. */
export interface Processed {
  /** Number of datums that it has processed. */
  readonly count: number;
  /** The places in the block of those that it could not read. */
  readonly invalid: readonly number[];
  /** Whether its application reads batches, so that a larger block may take hardly longer. */
  readonly readsBatches: boolean;
}

export function encodeProcessed({ count, invalid, readsBatches }: Processed): Uint8Array {
  const flags = invalid.reduce((sum, place) => sum | (1n << BigInt(place)), 0n);
  return withKind(
    Kind.Processed,
    flags === 0n && !readsBatches ? [count] : [count, flags.toString(16), readsBatches],
  );
}

/** Encodes that no consumer of a share will process a datum. */
export function encodeLost(lost: Sequence): Uint8Array {
  return withKind(Kind.Lost, [lost]);
}

/** Encodes the request that a consumer of a share reports at once that it has processed 0 datums. */
export function encodeCheck(): Uint8Array {
  return withKind(Kind.Check, []);
}

/** @param stages Number of nodes that wait in `send` before the application that reads. It is 0 if that is the consumer's own. */
export function encodeReading(stages: number): Uint8Array {
  return withKind(Kind.Reading, [stages]);
}

/**
 * Returns the number of stages. Older consumers send none.
 *
 * @throws {DecodeError} when the message is malformed.
 */
export function decodeReading(message: Uint8Array): number {
  return readInteger(bodyOf(message, Kind.Reading, SMALL_LIMITS)[0] ?? 0);
}

export function encodeFinished({ next }: Finished): Uint8Array {
  return withKind(Kind.Finished, [next]);
}

/** @throws {DecodeError} when the message is malformed. */
export function decodeSubscribe(message: Uint8Array): Subscribe {
  const [stream, criteria, entry, share] = bodyOf(message, Kind.Subscribe, SUBSCRIBE_LIMITS);
  if (!(stream instanceof Uint8Array) || stream.length !== 32)
    throw new DecodeError('malformed', 'no stream id');
  if (!(entry instanceof Uint8Array)) throw new DecodeError('malformed', 'no entry');
  if (share !== undefined && (typeof share !== 'string' || share.length > SHARE_CHARACTERS_MAX))
    throw new DecodeError('malformed', 'an invalid name of a share');
  return { stream: idFromBytes(stream), criteria: criteria ?? undefined, entry, share };
}

/** @throws {DecodeError} when the message is malformed. */
export function decodeAccepted(message: Uint8Array): SubscriptionStart {
  const [epoch, next, lostFrom] = bodyOf(message, Kind.Accepted, SMALL_LIMITS);
  if (typeof epoch !== 'string' || !EPOCH.test(epoch)) throw new DecodeError('malformed', 'no epoch');
  return {
    epoch: epoch as Epoch,
    next: readInteger(next),
    lostFrom: lostFrom === undefined ? undefined : readInteger(lostFrom),
  };
}

/** @throws {DecodeError} when the message is malformed. */
export function decodeFinished(message: Uint8Array): Finished {
  return { next: readInteger(bodyOf(message, Kind.Finished, SMALL_LIMITS)[0]) };
}

/** @throws {DecodeError} when the message is malformed. */
export function decodeProcessed(message: Uint8Array): Processed {
  const [count, digits = '0', readsBatches] = bodyOf(message, Kind.Processed, SMALL_LIMITS);
  if (typeof digits !== 'string' || !/^[\da-f]+$/.test(digits))
    throw new DecodeError('malformed', 'not flags');
  const flags = [...BigInt(`0x${digits}`).toString(2)].reverse();
  const invalid = flags.flatMap((flag, place) => (flag === '1' ? place : []));
  return { count: readInteger(count), invalid, readsBatches: readsBatches === true };
}

/** @throws {DecodeError} when the message is malformed. */
export function decodeLost(message: Uint8Array): Sequence {
  return readInteger(bodyOf(message, Kind.Lost, SMALL_LIMITS)[0]);
}

/** Kind of a message. Undefined if the message is empty. */
export function kindOf(message: Uint8Array): number | undefined {
  return message[0];
}

function withKind(kind: number, body: readonly unknown[]): Uint8Array {
  const encoded = encodeCbor(body);
  const message = new Uint8Array(1 + encoded.length);
  message[0] = kind;
  message.set(encoded, 1);
  return message;
}

function bodyOf(
  message: Uint8Array,
  kind: number,
  limits: typeof SUBSCRIBE_LIMITS | typeof SMALL_LIMITS,
): unknown[] {
  if (message[0] !== kind) throw new DecodeError('malformed', `a message of kind ${kind} was expected`);
  const body = decodeCbor(message.subarray(1), limits);
  if (Array.isArray(body)) return body;
  throw new DecodeError('malformed', 'not a list');
}
