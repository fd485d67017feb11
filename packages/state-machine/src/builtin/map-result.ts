import { type ByteSpan, cborDecoder, copySpan, encodeCbor } from '@mosaik/primitives';
import type { EncodedResult } from '../machine.ts';

/** The result of a {@link MapCommand}. */
export interface MapResult<Value> {
  /** Whether the command took effect. False if a comparison failed or the deleted key did not exist. */
  readonly done: boolean;
  /** The previous value. Undefined if the key did not exist. */
  readonly before?: Value;
}

const DONE = encodeCbor({ done: true });
const NOT_DONE = encodeCbor({ done: false });
const BEFORE = encodeCbor('before');
/** CBOR: the head of a map of two entries. */
const TWO = 0xa2;

const decodeWithin = cborDecoder();

/** Decodes a value of the map. */
export function decodeValue({ bytes, start, end }: ByteSpan): unknown {
  return decodeWithin(bytes, start, end);
}

/** A {@link MapResult} that keeps the previous value encoded. */
export class EncodedMapResult<Value> implements EncodedResult<MapResult<Value>> {
  readonly #isDone: boolean;
  readonly #before: ByteSpan | undefined;

  constructor(isDone: boolean, before: ByteSpan | undefined) {
    this.#isDone = isDone;
    this.#before = before;
  }

  get byteLength(): number {
    const before = this.#before;
    return before === undefined
      ? this.#head.length
      : this.#head.length + BEFORE.length + before.end - before.start;
  }

  encode(): Uint8Array {
    const head = this.#head;
    const before = this.#before;
    if (before === undefined) return head;
    const bytes = new Uint8Array(this.byteLength);
    bytes.set(head);
    bytes[0] = TWO;
    bytes.set(BEFORE, head.length);
    copySpan(before, bytes, head.length + BEFORE.length);
    return bytes;
  }

  value(): MapResult<Value> {
    // After a burst of commands, V8 would create a literal with fields in its old generation, where it keeps the previous value.
    const result = {} as { done: boolean; before?: Value };
    result.done = this.#isDone;
    if (this.#before !== undefined) result.before = decodeValue(this.#before) as Value;
    return result;
  }

  get #head(): Uint8Array {
    return this.#isDone ? DONE : NOT_DONE;
  }
}
