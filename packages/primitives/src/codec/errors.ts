import type { StandardSchemaV1 } from '@standard-schema/spec';
import { MosaikError } from '../errors.ts';

/**
 * Why data could not be decoded. `malformed`: it violates the format. `limit`: it exceeds a limit of the receiver. `schema`: it is
 * well-formed but does not match the schema.
 */
export type DecodeFailure = 'malformed' | 'limit' | 'schema';

/** Additional information about a decoding error. */
export interface DecodeErrorDetails extends ErrorOptions {
  readonly offset?: number | undefined;
  readonly issues?: readonly StandardSchemaV1.Issue[] | undefined;
}

/** The data cannot be decoded. Decoders throw no other error for invalid input. */
export class DecodeError extends MosaikError {
  override readonly name = 'DecodeError';
  readonly reason: DecodeFailure;
  /** Offset of the invalid byte, if it is known. */
  readonly offset: number | undefined;
  /** Issues that the schema reported. Empty unless `reason` is `schema`. */
  readonly issues: readonly StandardSchemaV1.Issue[];

  constructor(reason: DecodeFailure, message: string, details: DecodeErrorDetails = {}) {
    super('ERR_DECODE', message, details);
    this.reason = reason;
    this.offset = details.offset;
    this.issues = details.issues ?? [];
  }
}

/** The value cannot be encoded. `path` leads to the invalid part. It is empty if the value itself is invalid or the part is unknown. */
export class EncodeError extends MosaikError {
  override readonly name = 'EncodeError';
  readonly path: readonly (string | number)[];

  constructor(message: string, path: readonly (string | number)[] = [], options?: ErrorOptions) {
    super('ERR_ENCODE', path.length === 0 ? message : `${message} (at ${path.join('.')})`, options);
    this.path = path;
  }
}

/** Names the key of a `Map` in the path of an {@link EncodeError}. */
export function stepOfKey(key: unknown): string {
  return typeof key === 'object' ? '(an object as key)' : String(key);
}
