/** Runs the functions `snapshot` and `restore` of a definition. A mistake in them would otherwise lose the state without an error. */
import { InvalidArgumentError, requireSynchronous, typeText } from '@mosaik/primitives';
import type { SnapshotChunks, StateChunks } from './machine.ts';
import { type CapturedPiece, LiveChunks } from './state-pieces.ts';
import { requireState } from './upgrade.ts';

/** Size of the chunks of an iterator after which other events run. */
const STEP_BYTES = 256 * 1024;
/** Smaller chunks count as this size, because each takes some time. */
const CHUNK_EFFORT_BYTES = 256;

/** @throws {InvalidArgumentError} for an async generator function, whose first line runs after further commands were applied. */
export function requireSnapshotFunction(snapshot: unknown): void {
  if (Object.prototype.toString.call(snapshot) !== '[object AsyncGeneratorFunction]') return;
  throw new InvalidArgumentError('snapshot', 'must read the state when it is called', 'an async generator', {
    remedy: 'Remove async, or copy the state in a plain function and return an async generator over the copy',
  });
}

/** Returns the chunks of a state. An iterator may read the state later, so commands have to wait until it has ended. */
export function chunksOf<State>(snapshot: (state: State) => SnapshotChunks, state: State): SnapshotChunks {
  const chunks = requireSynchronous('snapshot', snapshot(state));
  if (typeof chunks !== 'object' || chunks === null)
    throw new InvalidArgumentError('snapshot', 'must return a list of chunks', typeText(chunks));
  return Symbol.iterator in chunks && 'next' in chunks
    ? new LiveChunks(piecesOf(chunks as Iterator<Uint8Array, unknown>))
    : chunks;
}

function* piecesOf(iterator: Iterator<Uint8Array, unknown>): Generator<CapturedPiece, void, void> {
  let piece = { chunks: [] as Uint8Array[], effort: 0 };
  let next = iterator.next();
  for (; next.done !== true; next = iterator.next()) {
    // A chunk may be a part of the state, or a buffer that the generator uses again. Other values are refused when they are written.
    const chunk = next.value instanceof Uint8Array ? new Uint8Array(next.value) : next.value;
    piece.chunks.push(chunk);
    piece.effort += Math.max(chunk?.length ?? 0, CHUNK_EFFORT_BYTES) / STEP_BYTES;
    if (piece.effort < 1) continue;
    yield piece;
    piece = { chunks: [], effort: 0 };
  }
  if (typeof next.value === 'object' && next.value !== null)
    throw new InvalidArgumentError('snapshot', 'must yield its chunks', 'a generator that returns them');
  yield piece;
}

/** @throws {InvalidArgumentError} when `restore` returns no state, or has not read all chunks. */
export async function stateFrom<State>(
  restore: (chunks: StateChunks) => Promise<State>,
  chunks: StateChunks,
): Promise<State> {
  const source = chunks[Symbol.asyncIterator]();
  const own = { ...chunks, [Symbol.asyncIterator]: () => ({ next: () => source.next() }) };
  const state = requireState('restore', await restore(own));
  let unread = await source.next();
  while (unread.done !== true && unread.value.length === 0) unread = await source.next();
  if (unread.done === true) return state;
  throw new InvalidArgumentError(
    'restore',
    'must read all chunks',
    'a function that returned before the last one',
    {
      remedy: 'Read them with for await, or with await Array.fromAsync(chunks)',
    },
  );
}
