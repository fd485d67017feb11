import { encodeCbor, invariant, isScalar, type Scalar, scalarBytes } from '@mosaik/primitives';
import type { LogIndex } from '@mosaik/raft';
import type { EncodedResult } from '../machine.ts';

/** The error of a command that failed. */
export class StoredError {
  readonly bytes: Uint8Array;
  /** The original error. Only members that have applied the command since their start have it. */
  readonly cause: Error | undefined;

  constructor(bytes: Uint8Array, cause?: Error) {
    this.bytes = bytes;
    this.cause = cause;
  }
}

/** The result of a command, in a form that later commands cannot change. The most common kind, a scalar, needs no object. */
export type StoredResult = Scalar | Uint8Array | EncodedResult<unknown> | StoredError;

/** Returns the length of {@link bytesOf}. */
export function sizeOf(result: StoredResult): number {
  if (isScalar(result)) return scalarBytes(result);
  return result instanceof StoredError ? result.bytes.length : result.byteLength;
}

/** Returns the encoded result or error. */
export function bytesOf(result: StoredResult): Uint8Array {
  if (isScalar(result)) return encodeCbor(result);
  if (result instanceof Uint8Array) return result;
  if (result instanceof StoredError) return result.bytes;
  const bytes = result.encode();
  invariant(bytes.length === result.byteLength, 'an encoded result must have its announced length');
  return bytes;
}

/** The outcome of an applied command. After a burst, V8 would create a literal in its old generation, where it keeps the result. */
export class AppliedOutcome<Result> {
  readonly kind = 'applied';
  readonly index: LogIndex;
  readonly sequence: number;
  readonly result: Result;

  constructor(index: LogIndex, sequence: number, result: Result) {
    this.index = index;
    this.sequence = sequence;
    this.result = result;
  }
}
