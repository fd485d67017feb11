import type { EncodedResult } from '@mosaik/groups';
import { SlabAllocator, scalarBytes } from '@mosaik/primitives';
import { type CommandResult, type OperationResult, resultCodec } from './command.ts';
import { LARGE_VALUE_BYTES } from './records.ts';

const copies = new SlabAllocator();

/** What the results of a lineage have in common. */
interface SharedParts {
  readonly lineage: string;
  readonly dataVersion: number;
  /** Length of an encoded result, without its position and its previous value. */
  readonly bytes: number;
}

/**
 * Returns a function that defers the encoding of results that contain only one previous value, as those of most writes do. Each member would
 * otherwise encode them, although at most one reads them.
 */
export function resultDeferrer(
  dataVersion: number,
): (result: CommandResult) => EncodedResult<CommandResult> | undefined {
  let shared: SharedParts | undefined;
  return ({ at, lineage, results }) => {
    const only = results.length === 1 ? results[0] : undefined;
    if (only === undefined || !hasOnlyBefore(only)) return undefined;
    if (shared?.lineage !== lineage) {
      const { length } = encodeResult(0, lineage, undefined);
      shared = { lineage, dataVersion, bytes: length - scalarBytes(0) - scalarBytes(undefined) };
    }
    return new DeferredResult(shared, at, only.before && apartFromPage(only.before));
  };
}

function hasOnlyBefore(result: OperationResult): boolean {
  for (const field in result) if (field !== 'before') return false;
  return 'before' in result;
}

/** A result must not keep the pages of other values in memory. A reference is otherwise safe, because stored values never change. */
function apartFromPage(value: Uint8Array): Uint8Array {
  const hasOwnPage = value.length >= LARGE_VALUE_BYTES && 2 * value.length >= value.buffer.byteLength;
  return hasOwnPage ? value : copies.copyOf(value);
}

class DeferredResult implements EncodedResult<CommandResult> {
  readonly #shared: SharedParts;
  readonly #at: number;
  readonly #before: Uint8Array | undefined;

  constructor(shared: SharedParts, at: number, before: Uint8Array | undefined) {
    this.#shared = shared;
    this.#at = at;
    this.#before = before;
  }

  get byteLength(): number {
    const length = this.#before?.length;
    // The head of a byte string is as long as the encoding of its length.
    return this.#shared.bytes + scalarBytes(this.#at) + scalarBytes(length) + (length ?? 0);
  }

  encode(): Uint8Array {
    return encodeResult(this.#at, this.#shared.lineage, this.#before);
  }

  value(): CommandResult {
    // After a burst of commands, V8 would create literals with fields or items in its old generation, where they keep the previous value.
    const only = {} as Writable<OperationResult>;
    only.before = this.#before;
    const result = {} as Writable<CommandResult>;
    result.at = this.#at;
    result.lineage = this.#shared.lineage;
    result.results = [only].slice();
    if (this.#shared.dataVersion > 1) result.dataVersion = this.#shared.dataVersion;
    return result;
  }
}

type Writable<T> = { -readonly [Field in keyof T]: T[Field] };

function encodeResult(at: number, lineage: string, before: Uint8Array | undefined): Uint8Array {
  return resultCodec.encode({ at, lineage, results: [{ before }] });
}
