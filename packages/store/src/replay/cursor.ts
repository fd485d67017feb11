import { isUniqueId, type PeerId, type StreamId } from '@mosaik/primitives';
import type { Epoch, Sequence } from '@mosaik/streams';
import { CursorError } from '../errors.ts';

/** Position of a replay in the log of one producer. */
export interface CursorPosition {
  readonly producer: PeerId;
  readonly log: Epoch;
  /** Offset of the next datum. */
  readonly next: Sequence;
  /** Whether the log has ended and its end was reported as a gap. */
  readonly isOver?: boolean;
  /** The last datum that was read. A replay that continues directly after it verifies that the log still has this datum. */
  readonly last?: readonly [offset: Sequence, timeMs: number];
}

/** Position of a replay in all logs of a stream. Plain data that can be stored as JSON. */
export interface Cursor {
  readonly version: 1;
  readonly stream: StreamId;
  readonly positions: readonly CursorPosition[];
}

const EPOCH = /^[0-9a-f]{16}$/;
const POSITIONS_MAX = 100_000;

/**
 * Validates a cursor from a file or a user.
 *
 * @throws {CursorError} when it is malformed or belongs to another stream.
 */
export function checkCursor(value: unknown, stream: StreamId): Cursor {
  const { version, stream: ofStream, positions } = fieldsOf(value);
  if (version !== 1) throw new CursorError('has an unknown version');
  if (ofStream !== stream) throw new CursorError('belongs to another stream');
  if (!Array.isArray(positions) || positions.length > POSITIONS_MAX)
    throw new CursorError('has no positions');
  return { version, stream, positions: positions.map(checkPosition) };
}

function checkPosition(value: unknown): CursorPosition {
  const { producer, log, next, isOver, last } = fieldsOf(value);
  if (!isUniqueId(producer)) throw new CursorError('has a position without a producer');
  if (typeof log !== 'string' || !EPOCH.test(log)) throw new CursorError('has a position without a log');
  if (!isCount(next)) throw new CursorError('has a position without an offset');
  const position = { producer: producer as PeerId, log: log as Epoch, next };
  if (isOver === true) return { ...position, isOver };
  if (last === undefined) return position;
  const [offset, timeMs]: unknown[] = Array.isArray(last) ? last : [];
  if (!(isCount(offset) && isCount(timeMs)))
    throw new CursorError('has a last datum without an offset or a time');
  // A program may have changed `next`.
  return offset + 1 === next ? { ...position, last: [offset, timeMs] } : position;
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

function fieldsOf(value: unknown): Record<string, unknown> {
  if (typeof value === 'object' && value !== null) return value as Record<string, unknown>;
  throw new CursorError('is not an object');
}

export function copyOfPosition(position: CursorPosition): CursorPosition {
  return position.last === undefined ? { ...position } : { ...position, last: [...position.last] };
}
