import { type Sliced, toError } from '@mosaik/primitives';
import { ValueRefusedError } from '../errors.ts';
import type { CollectionKind, Command } from './command.ts';
import type { SortKey } from './sort-key.ts';
import { type EntryStore, type Row, VALUE_IN_ROW } from './store.ts';

/** Number of small entries that are converted in a slice. Each takes about 3 µs, besides the function of the application. */
export const CONVERTED_PER_SLICE = 256;
/** Size of a value that counts as one more entry. */
const BYTES_PER_ENTRY = 256;
/** Number of entries that take as long as beginning the conversion of a collection. */
const ENTRIES_PER_COLLECTION = 8;

/** Returns the number of small entries that take as long to convert as a store. */
export function conversionCostOf({ size, bytes }: EntryStore): number {
  return ENTRIES_PER_COLLECTION + size + bytes / BYTES_PER_ENTRY;
}

/** Converts a stored entry from version `from` to the next one. */
export type Convert = (row: Row, from: number) => Row;

/** For each collection of a group, by its name there, how its values are converted. Undefined if they stay the same. */
export type Conversions = ReadonlyMap<string, Convert | undefined>;

/** A store after a conversion, and the keys that have changed. Only those of sets do. */
interface Converted {
  readonly store: EntryStore;
  readonly renamed: readonly (readonly [from: SortKey, to: SortKey])[];
}

/** Returns a converted copy of a store. @throws {ValueRefusedError} that names an entry that cannot be converted. */
export function* convertedStore(
  { kind, store }: { readonly kind: CollectionKind; readonly store: EntryStore },
  convert: Convert,
  from: number,
): Sliced<Converted> {
  const copy = store.createEmpty();
  const renamed: [SortKey, SortKey][] = [];
  const failed: { readonly entry: string; readonly value: unknown; readonly cause: Error }[] = [];
  let index = 0;
  let inSlice = 0;
  for (const row of store.rows()) {
    if (inSlice >= CONVERTED_PER_SLICE) {
      inSlice = 0;
      yield;
    }
    inSlice += 1 + (row.at(VALUE_IN_ROW) as Uint8Array).length / BYTES_PER_ENTRY;
    try {
      const converted = convert(row, from);
      copy.restore(converted);
      if (converted[0] !== row[0]) renamed.push([row[0] as SortKey, converted[0] as SortKey]);
    } catch (thrown) {
      const entry = kind === 'list' ? `element ${index}` : `the key ${JSON.stringify(row[0])}`;
      failed.push({ entry, value: row.at(VALUE_IN_ROW), cause: toError(thrown) });
    }
    index++;
  }
  const [first] = failed;
  if (first === undefined) return { store: copy, renamed };
  const { entry, value, cause } = first;
  const count = failed.length === 1 ? '' : ` (${failed.length} in total)`;
  const description = `the value of ${entry} cannot be converted from version ${from}${count}: ${cause.message}`;
  throw new ValueRefusedError(description, { value, cause });
}

/** Whether a command has values, which are encoded for one version of the definition. `isWanted` selects the collections by their names. */
export function hasValues(
  { if: conditions, do: operations }: Pick<Command, 'if' | 'do'>,
  isWanted: (name: string) => boolean = () => true,
): boolean {
  return [...conditions, ...operations].some(
    (part) =>
      ('value' in part ||
        'values' in part ||
        'entries' in part ||
        ('type' in part && part.type === 'addAll')) &&
      isWanted(part.in),
  );
}
