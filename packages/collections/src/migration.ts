import { type Codec, checkedSchema, InvalidArgumentError, requireSynchronous } from '@mosaik/primitives';
import type { StandardSchemaV1 } from '@standard-schema/spec';
import type { Kind, ReaderDefinition } from './definition.ts';
import type { Conversions } from './state/conversion.ts';
import { type Row, VALUE_IN_ROW } from './state/store.ts';
import { readable, type Values, valuesOf } from './values.ts';

/** How a collection encodes, checks and converts its values. */
export interface ValueOptions<Value> {
  /** Checks values when they are written and when they are read. Any Standard Schema that validates synchronously. */
  readonly value?: StandardSchemaV1<unknown, Value> | undefined;
  /** Encoding of values. The bytes that it receives and returns are copied. Default: CBOR. */
  readonly codec?: Codec<Value> | undefined;
  /** Version of the definition. Default 1. */
  readonly version?: number | undefined;
  /**
   * Converts a stored value from version `from` to version `from + 1`. Must be deterministic. The nodes convert all values together, once every
   * node runs a program with the new version. Until then, new programs read converted values, and their writes wait. Keep this option in later
   * versions.
   */
  readonly migrate?: ((value: unknown, from: number) => unknown) | undefined;
}

/** Returns how the collections of a group are converted, and the version of their definitions. */
export function migrationOf(
  parts: readonly { readonly in: string; readonly definition: ReaderDefinition<object, unknown> }[],
): { readonly conversions: Conversions | undefined; readonly dataVersion: number } {
  const migrated = parts.find(({ definition }) => definition.kind.convert !== undefined);
  // Without a migration, all versions have the same values, but new limits also wait until all nodes have them. The nodes of a space may know
  // only some of its parts, so they cannot switch together.
  const versioned =
    migrated ?? parts.find(({ in: name, definition }) => name === '' && definition.limits.version > 1);
  if (versioned === undefined) return { conversions: undefined, dataVersion: 1 };
  const conversions = new Map(parts.map(({ in: name, definition }) => [name, definition.kind.convert]));
  return { conversions, dataVersion: versioned.definition.limits.version };
}

/**
 * Creates a kind of collection with values. If the definition has a migration, reads convert values that are stored in an earlier version.
 *
 * @throws {InvalidArgumentError} when the migration does not distinguish several versions.
 */
export function kindWithValues<Value, Reads, Writes, Change>(
  { value: schema, codec, version = 1, migrate }: ValueOptions<Value>,
  kindOf: (values: Values<Value>) => Kind<Reads, Writes, Change>,
): Kind<Reads, Writes, Change> {
  const values = valuesOf({ schema: checkedSchema('value', schema), codec });
  if (migrate === undefined) return kindOf(values);
  requireMigration(version, migrate);
  const unchecked = valuesOf<unknown>({ codec: codec as Codec<unknown> | undefined });
  const convert = (bytes: Uint8Array, from: number): Uint8Array =>
    unchecked.encode(requireSynchronous('migrate', migrate(unchecked.decode(bytes), from)));
  /** Values as they are stored in the version that the source has at the time of a read. */
  const storedIn = (source: { readonly dataVersion: number }): Values<Value> => {
    const newest = (bytes: Uint8Array): Uint8Array =>
      readable(bytes, () => {
        let converted = bytes;
        for (let from = source.dataVersion; from < version; from++) converted = convert(converted, from);
        return converted;
      });
    return {
      encode: values.encode,
      sameAs: values.sameAs,
      mayConvert: true,
      fixed: (dataVersion = source.dataVersion) => storedIn({ dataVersion }),
      decode: (bytes) => values.decode(newest(bytes)),
      read: (entry) =>
        source.dataVersion === version ? values.read(entry) : values.decode(newest(entry.value)),
    };
  };
  return {
    ...kindOf(values),
    reads: (source) => kindOf(storedIn(source)).reads(source),
    writes: (writer) => kindOf(storedIn(writer)).writes(writer),
    change: (change, at) => kindOf(storedIn(change)).change(change, at),
    convert: (row, from) =>
      row.with(VALUE_IN_ROW, convert(row.at(VALUE_IN_ROW) as Uint8Array, from)) as unknown as Row,
  };
}

/** @throws {InvalidArgumentError} when the migration does not distinguish several versions. */
export function requireMigration(
  version: number,
  migrate: NonNullable<ValueOptions<unknown>['migrate']>,
): void {
  if (version > 2 && migrate.length < 2)
    throw new InvalidArgumentError(
      'migrate',
      'must take the version of the value as its second argument',
      'one',
      {
        remedy: 'It is called for each version up to the new one, also if only the limits have changed',
      },
    );
}
