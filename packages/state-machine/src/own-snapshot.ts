/** Runs the functions `snapshot` and `restore` of a definition. A mistake in them would otherwise lose the state without an error. */
import { InvalidArgumentError, requireSynchronous, typeText } from '@mosaik/primitives';
import type { StateChunks } from './machine.ts';
import { type CapturedPiece, type Chunks, LiveChunks } from './state-pieces.ts';
import { requireState } from './upgrade.ts';

/** Size of the chunks of a generator after which other events run. */
const STEP_BYTES = 256 * 1024;

function tagOf(value: unknown): unknown {
  return (value as { readonly [Symbol.toStringTag]?: unknown } | undefined)?.[Symbol.toStringTag];
}

/** @throws {InvalidArgumentError} for an async generator function, whose first line runs after further commands were applied. */
export function requireSnapshotFunction(snapshot: unknown): void {
  if (tagOf(snapshot) !== 'AsyncGeneratorFunction') return;
  throw new InvalidArgumentError('snapshot', 'must read the state when it is called', 'an async generator', {
    remedy: 'Remove async, or copy the state in a plain function and return a generator over the copy',
  });
}

/** Returns the chunks of a state. A generator function reads the state later, so commands have to wait until it has ended. */
export function chunksOf<State>(snapshot: (state: State) => Chunks, state: State): Chunks {
  const chunks = requireSynchronous('snapshot', snapshot(state));
  if (typeof chunks !== 'object' || chunks === null)
    throw new InvalidArgumentError('snapshot', 'must return a list of chunks', typeText(chunks));
  return tagOf(snapshot) === 'GeneratorFunction'
    ? new LiveChunks(piecesOf(chunks as Generator<Uint8Array>))
    : chunks;
}

function* piecesOf(chunks: Iterator<Uint8Array, unknown>): Generator<CapturedPiece, void, void> {
  let next = chunks.next();
  for (; next.done !== true; next = chunks.next()) {
    // A chunk may be a part of the state, or a buffer that the generator uses again. Other values are refused when they are written.
    const chunk = next.value instanceof Uint8Array ? new Uint8Array(next.value) : next.value;
    yield { chunks: [chunk], effort: (chunk?.length ?? 0) / STEP_BYTES };
  }
  if (next.value !== undefined)
    throw new InvalidArgumentError('snapshot', 'must yield its chunks', 'a generator that returns them');
}

/** @throws {InvalidArgumentError} when `restore` returns no state, or has not read all chunks. */
export async function stateFrom<State>(
  restore: (chunks: StateChunks) => Promise<State>,
  chunks: StateChunks,
): Promise<State> {
  const source = chunks[Symbol.asyncIterator]();
  const own = { ...chunks, [Symbol.asyncIterator]: () => ({ next: () => source.next() }) };
  const state = requireState('restore', await restore(own));
  if ((await source.next()).done === true) return state;
  throw new InvalidArgumentError(
    'restore',
    'must read all chunks',
    'a function that returned before the last one',
    {
      remedy: 'Read them with for await, or with await Array.fromAsync(chunks)',
    },
  );
}
