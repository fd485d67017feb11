import { requireWaitOptions, type WaitOptions } from '@mosaik/primitives';
import { type CollectionDefinition, define, type Kind } from '../definition.ts';
import { kindWithValues } from '../migration.ts';
import { fixedValues, pauseBeforeDecoding, type Values } from '../values.ts';
import type { Version } from '../version.ts';
import { type CellOptions, ONLY_KEY } from './cell.ts';
import { mapReads, tableOf } from './map-reads.ts';
import type { WriteResult } from './results.ts';

/** Reads of a value that is set once. */
export interface OnceReads<Value> {
  /** Returns the value, or undefined if it has not been set. @throws {ValueRefusedError} when the schema of this node rejects the value. */
  get(): Value | undefined;
  /**
   * Waits until the value is set, and resolves with it.
   *
   * @throws {AbortedError} when `signal` fires first; @throws {ClosedError} when the handle is closed.
   */
  value(options?: WaitOptions): Promise<Value>;
}

export interface OnceWrites<Value> {
  /** Sets the value if it has not been set. Resolves with the stored value, which is the same on all nodes. */
  set(
    value: Value,
    options?: WaitOptions,
  ): Promise<WriteResult & { readonly isFirst: boolean; readonly value: Value }>;
}

export interface OnceChange<Value> {
  readonly type: 'set';
  readonly value: Value;
  readonly version: Version;
}

export type OnceDefinition<Value> = CollectionDefinition<
  OnceReads<Value>,
  OnceWrites<Value>,
  OnceChange<Value>
>;

/**
 * Defines a replicated value that is set once and never changes.
 *
 * @throws {InvalidArgumentError} when an option is out of range.
 */
export function once<Value = unknown>(name: string, options: CellOptions<Value> = {}): OnceDefinition<Value> {
  return define(name, kindWithValues(options, onceKind), options);
}

function onceKind<Value>(
  values: Values<Value>,
): Kind<OnceReads<Value>, OnceWrites<Value>, OnceChange<Value>> {
  return {
    type: 'once',
    reads(source) {
      const { get } = mapReads<string, Value>(source, { keys: () => ONLY_KEY, values });
      return {
        get: () => get(ONLY_KEY),
        async value(options = {}) {
          requireWaitOptions(options);
          await source.until('the value is set', ({ size }) => size > 0, options);
          // The handle may be closed or migrated during the pause.
          const [entry, fixed] = [tableOf(source).get(ONLY_KEY), fixedValues(values)];
          await pauseBeforeDecoding(source.runtime, entry?.value.length ?? 0);
          return (entry && fixed.read(entry)) as Value;
        },
      };
    },
    writes: (writer) => ({
      async set(value, options) {
        const operation = { type: 'put', key: ONLY_KEY, value: values.encode(value) } as const;
        const { version, failed, found } = await writer.run([operation], options, [{ key: ONLY_KEY }]);
        const isFirst = failed === undefined;
        // A transaction discards the result, and its value may be of a version that the group does not store yet.
        const stored = found ?? (writer.live && operation.value);
        if (stored === undefined) return { version, isFirst, value };
        const fixed = fixedValues(values);
        if (writer.live !== undefined) await pauseBeforeDecoding(writer.runtime, stored.length);
        return { version, isFirst, value: fixed.decode(stored) };
      },
    }),
    change: ({ after }, version) => ({
      type: 'set',
      value: values.decode((after as NonNullable<typeof after>).value),
      version,
    }),
  };
}
