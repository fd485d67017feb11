import type { EncodedResult } from '@mosaik/groups';
import { type Codec, scalarBytes } from '@mosaik/primitives';
import type { CommandResult, OperationResult } from './command.ts';
import { LARGE_VALUE_BYTES } from './records.ts';

const NO_BYTES = new Uint8Array(0);

/**
 * Returns a result that refers to the large previous values in it, or undefined if it has none. Otherwise each member would copy them,
 * although at most one reads them. Stored values never change.
 */
export function deferResult(
  result: CommandResult,
  codec: Codec<CommandResult>,
): EncodedResult<CommandResult> | undefined {
  if (!result.results.some(hasLargeValue)) return undefined;
  const values = result.results.map((one) => (hasLargeValue(one) ? one.before : undefined));
  const placeholders = values.map((value) => value && NO_BYTES);
  const rest = codec.encode(withValues(result, placeholders));
  return {
    // The head of a byte string is as long as the encoding of its length.
    byteLength: values.reduce(
      (sum, value) =>
        value === undefined ? sum : sum - scalarBytes(0) + scalarBytes(value.length) + value.length,
      rest.length,
    ),
    encode: () => codec.encode(result),
    value: () => withValues(codec.decode(rest), values),
  };
}

/** A value that shares its page with others would keep them in memory. */
function hasLargeValue({ before }: OperationResult): boolean {
  return (
    before !== undefined && before.length >= LARGE_VALUE_BYTES && 2 * before.length > before.buffer.byteLength
  );
}

function withValues(result: CommandResult, values: readonly (Uint8Array | undefined)[]): CommandResult {
  const results = result.results.map((one, place) =>
    values[place] ? { ...one, before: values[place] } : one,
  );
  return { ...result, results };
}
