import { InvalidArgumentError, requireInteger, type WaitOptions } from '@mosaik/primitives';
import type { Writer, Written } from '../definition.ts';
import type { ListOperation, StoreOperation } from '../state/command.ts';
import { fixedValues, type Values } from '../values.ts';
import { withLazyField } from './lazy-field.ts';
import type { ListElement } from './list-reads.ts';
import {
  type ChangedCount,
  changedCount,
  conditionsOf,
  type EntryWritten,
  entryWritten,
  type IfVersion,
  requireNoConflict,
  type ValueTaken,
  valueTaken,
  type WriteResult,
} from './results.ts';

/** Result of adding elements to a list. */
export interface ElementsAdded extends WriteResult {
  readonly ids: readonly string[];
  /** Index of the first added element. */
  readonly index: number;
}

/** Result of exchanging two elements of a list. */
export interface ElementsSwapped<Value> extends WriteResult {
  /** False if one of the elements no longer exists. */
  readonly done: boolean;
  /**
   * The previous values of the two elements, in the order of the arguments. Undefined if nothing was exchanged.
   *
   * @throws {ValueRefusedError} when the schema of this node rejects one of them.
   */
  readonly before: readonly [Value, Value] | undefined;
}

/** Writes of a list. Each write is applied exactly once, and resolves when reads on this node show it. */
export interface ListWrites<Value> {
  /** Adds values at the end. @throws {CommandRejectedError} `full` */
  push(...values: Value[]): Promise<ElementsAdded>;
  /** Adds all values at the end, or none. @throws {CommandRejectedError} `full` */
  pushAll(values: Iterable<Value>, options?: WaitOptions): Promise<ElementsAdded>;
  /** Adds values at the start. @throws {CommandRejectedError} `full` */
  unshift(...values: Value[]): Promise<ElementsAdded>;
  /** Adds all values at the start, or none. @throws {CommandRejectedError} `full` */
  unshiftAll(values: Iterable<Value>, options?: WaitOptions): Promise<ElementsAdded>;
  /** Removes and returns the last element. Each element is returned to exactly one caller. */
  pop(options?: WaitOptions): Promise<ValueTaken<Value>>;
  /** Removes and returns the first element. Each element is returned to exactly one caller. */
  shift(options?: WaitOptions): Promise<ValueTaken<Value>>;
  /** @throws {CommandRejectedError} `out-of-range`, `conflict`, `full` */
  insert(index: number, value: Value, options?: IfVersion): Promise<WriteResult & { readonly id: string }>;
  /** Inserts a value after an element. `id` is undefined if that element no longer exists. @throws {CommandRejectedError} `full` */
  insertAfter(
    id: string,
    value: Value,
    options?: WaitOptions,
  ): Promise<WriteResult & { readonly id: string | undefined }>;
  /** `done` is false if the element no longer exists. @throws {CommandRejectedError} `out-of-range`, `conflict`, `full` */
  set(element: ListElement, value: Value, options?: IfVersion): Promise<EntryWritten<Value>>;
  /** `done` is false if the element no longer exists. @throws {CommandRejectedError} `out-of-range`, `conflict` */
  delete(element: ListElement, options?: IfVersion): Promise<EntryWritten<Value>>;
  /**
   * Exchanges the values of two elements. `before` contains their previous values. `done` is false if one of them no longer exists.
   *
   * @throws {CommandRejectedError} `out-of-range`, `conflict`
   */
  swap(a: ListElement, b: ListElement, options?: IfVersion): Promise<ElementsSwapped<Value>>;
  /** Removes all elements from the index `length` on. @throws {CommandRejectedError} `conflict` */
  truncate(length: number, options?: IfVersion): Promise<ChangedCount>;
  clear(options?: IfVersion): Promise<ChangedCount>;
}

/** @throws {InvalidArgumentError} when the argument can be neither an index nor an id. */
function requireElements(elements: Readonly<Record<string, ListElement>>): void {
  for (const [argument, element] of Object.entries(elements)) {
    if (typeof element === 'string' || Number.isSafeInteger(element)) continue;
    throw new InvalidArgumentError(argument, 'must be an integer or the id of an element', element);
  }
}

export function listWrites<Value>(writer: Writer, values: Values<Value>): ListWrites<Value> {
  const run = async (operation: StoreOperation, options: IfVersion = {}): Promise<Written> => {
    const conditions = conditionsOf(writer, options);
    const written = await writer.run([operation], { signal: options.signal }, conditions);
    requireNoConflict(written);
    return written;
  };
  const add = async (
    type: 'push' | 'unshift',
    added: Iterable<Value>,
    options?: WaitOptions,
  ): Promise<ElementsAdded> => {
    const operation: ListOperation = { type, values: [...added].map((value) => values.encode(value)) };
    const { version, results } = await run(operation, options);
    return { version, ids: results[0]?.ids ?? [], index: results[0]?.index ?? 0 };
  };
  const count = async (operation: StoreOperation, options?: IfVersion): Promise<ChangedCount> =>
    changedCount(await run(operation, options));
  return {
    push: (...added) => add('push', added),
    pushAll: (added, options) => add('push', added, options),
    unshift: (...added) => add('unshift', added),
    unshiftAll: (added, options) => add('unshift', added, options),
    pop: async (options) => valueTaken(await run({ type: 'pop' }, options), values),
    shift: async (options) => valueTaken(await run({ type: 'shift' }, options), values),
    async insert(index, value, options) {
      if (!Number.isSafeInteger(index)) throw new InvalidArgumentError('index', 'must be an integer', index);
      const { version, results } = await run({ type: 'insert', index, value: values.encode(value) }, options);
      return { version, id: results[0]?.ids?.[0] as string };
    },
    async insertAfter(id, value, options) {
      if (typeof id !== 'string') throw new InvalidArgumentError('id', 'must be the id of an element', id);
      const operation = { type: 'insertAfter', id, value: values.encode(value) } as const;
      const { version, results } = await run(operation, options);
      return { version, id: results[0]?.ids?.[0] };
    },
    async set(element, value, options) {
      requireElements({ element });
      const written = await run({ type: 'replace', element, value: values.encode(value) }, options);
      return entryWritten(written.results[0]?.before !== undefined, written, values);
    },
    async delete(element, options) {
      requireElements({ element });
      const written = await run({ type: 'remove', element }, options);
      return entryWritten(written.results[0]?.before !== undefined, written, values);
    },
    async swap(a, b, options) {
      requireElements({ a, b });
      const { version, results, dataVersion } = await run({ type: 'swap', a, b }, options);
      const swapped = results[0]?.swapped;
      const stored = fixedValues(values, dataVersion);
      return withLazyField(
        { version, done: swapped !== undefined },
        'before',
        () => swapped && ([stored.decode(swapped[0]), stored.decode(swapped[1])] as const),
      );
    },
    async truncate(length, options) {
      requireInteger('length', 0, length);
      return await count({ type: 'truncate', length }, options);
    },
    clear: (options) => count({ type: 'clear' }, options),
  };
}
