import { DecodeError, decodeCbor, emptyArray, freeMemory } from '@mosaik/primitives';
import type { StateChunks } from './machine.ts';
import {
  ADD,
  CLOSE,
  OPEN,
  PIECE_CONTINUES,
  PIECE_ENDS,
  STATE_LIMITS,
  type StatePiece,
  TYPED,
  TYPED_PART,
  type TypedArray,
} from './state-pieces.ts';
import type { Container } from './value-counter.ts';

const CREATE: readonly (() => Container)[] = [() => ({}), emptyArray, () => new Map(), () => new Set()];

/**
 * Decodes the chunks of `encodeWhole` or `capturePieces`.
 *
 * @throws {DecodeError} when they are malformed.
 */
export async function decodeState(chunks: StateChunks): Promise<object> {
  let parts: Uint8Array[] = [];
  let isWhole: boolean | undefined;
  const builder = new Builder();
  for await (const chunk of chunks) {
    isWhole ??= chunk[0] !== PIECE_ENDS && chunk[0] !== PIECE_CONTINUES;
    parts.push(chunk);
    if (isWhole || chunk[0] === PIECE_CONTINUES) continue;
    const piece = joined(parts.map((part) => part.subarray(1)));
    builder.take(decodeCbor(piece, STATE_LIMITS) as StatePiece);
    freeMemory(piece);
    for (const part of parts) chunks.free?.(part);
    parts = [];
  }
  return isWhole === false ? builder.finish() : (decodeCbor(joined(parts), STATE_LIMITS) as object);
}

/** Restores a state from its pieces. */
class Builder {
  #state: object | undefined;
  /** The last large typed array. */
  #typed: TypedArray | undefined;
  /** The containers that are open, from the outermost to the innermost. */
  readonly #open: Container[] = [];

  take(piece: StatePiece): void {
    const innermost = this.#open.at(-1);
    switch (piece[0]) {
      case OPEN: {
        const container = CREATE[piece[1]]?.();
        if (container === undefined) throw malformed(`a container of kind ${piece[1]}`);
        this.#add(piece[2], container);
        this.#open.push(container);
        break;
      }
      case TYPED:
        if (!ArrayBuffer.isView(piece[1])) throw malformed('a typed array without its type');
        this.#typed = new (piece[1].constructor as Uint8ArrayConstructor)(piece[3]);
        this.#add(piece[2], this.#typed);
        break;
      case TYPED_PART:
        if (this.#typed === undefined || !(piece[2] + piece[1].length <= this.#typed.length))
          throw malformed('a part outside of its typed array');
        this.#typed.set(piece[1], piece[2]);
        break;
      case ADD:
        if (innermost === undefined) throw malformed('content without a container');
        for (const [key, item] of piece[1].entries()) put(innermost, key, item);
        break;
      case CLOSE:
        this.#open.pop();
        break;
      default:
        throw malformed('an unknown piece');
    }
  }

  #add(key: unknown, item: object): void {
    const innermost = this.#open.at(-1);
    if (innermost !== undefined) put(innermost, key, item);
    this.#state ??= item;
  }

  finish(): object {
    if (this.#state === undefined || this.#open.length > 0) throw malformed('it ends early');
    return this.#state;
  }
}

function put(container: Container, key: unknown, item: unknown): void {
  if (container instanceof Map) container.set(key, item);
  else if (container instanceof Set) container.add(item);
  else if (Array.isArray(container)) container.push(item);
  else if (key === '__proto__') throw malformed('an object with the key __proto__');
  else container[key as string] = item;
}

function malformed(what: string): DecodeError {
  return new DecodeError('malformed', `not the state of a machine: ${what}`);
}

function joined(parts: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}
