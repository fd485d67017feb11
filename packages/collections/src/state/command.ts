import { type Codec, cborCodec, type InPlaceCodec, withInPlace } from '@mosaik/primitives';
import * as v from 'valibot';
import { type JobRules, jobRules } from './jobs/job.ts';
import { type JobOperation, jobSchemaOf } from './jobs/operations.ts';
import { type LeaseTerms, leaseTerms } from './lease.ts';
import { decodePlainPut } from './plain-put.ts';
import { type CollectionKey, isCollectionKey, isSortKey, type SortKey } from './sort-key.ts';

/*
 * The format of commands and results. One command changes any number of collections of its group: all of its operations are
 * applied, in order, or none of them.
 */

/** A condition that must be met before a command is applied. */
export interface CommandCondition {
  /** Name of the collection in its group. */
  readonly in: string;
  /** Key of the entry to check. Without a key, the condition applies to the whole collection. */
  readonly key?: SortKey | undefined;
  /** Log position since which the entry or the collection must not have changed. 0 if the entry must not exist. */
  readonly at?: number | undefined;
  /** Expected encoded value of the entry if `at` is not given. Absent if the entry must not exist. Without a key, the expected settings of the store. */
  readonly value?: Uint8Array | undefined;
}

/** Limits of a collection. They are replicated, because all members must compute the same result. */
export interface Limits {
  /** Limits of a higher version replace those of a lower one. */
  readonly version: number;
  readonly maxEntries: number;
  readonly maxBytes: number;
  readonly whenFull: WhenFull;
  /** Only for job queues. */
  readonly jobs?: JobRules;
}

export type WhenFull = 'reject' | 'dropFirst' | 'evictMin' | 'evictMax';

const KINDS = ['map', 'set', 'cell', 'once', 'list', 'priorityQueue', 'lock', 'leader', 'queue'] as const;

/** The kind of a collection, as in its definition. */
export type CollectionKind = (typeof KINDS)[number];

/** Creates a collection, or replaces its limits with those of a higher version. */
export interface Creation {
  readonly type: 'create';
  readonly kind: CollectionKind;
  readonly limits: Limits;
  /** Random id that distinguishes groups that were founded or recovered separately. */
  readonly lineage: string;
  /** Number of recoveries of the group. Each needs a new lineage, because positions of lost commands are used again. */
  readonly epoch: number;
  /** After a recovery, the first position that was not known to be committed. Default: that after the previous command. */
  readonly from?: number | undefined;
}

/** Changes a table. */
export type TableOperation =
  | { readonly type: 'put'; readonly key: SortKey; readonly value: Uint8Array; readonly lease?: LeaseTerms }
  | { readonly type: 'putAll'; readonly entries: readonly (readonly [SortKey, Uint8Array])[] }
  /** Adds those keys that do not exist yet, without values. */
  | { readonly type: 'addAll'; readonly keys: readonly SortKey[]; readonly lease?: LeaseTerms }
  | { readonly type: 'delete'; readonly key: SortKey }
  | { readonly type: 'deleteAll'; readonly keys: readonly SortKey[] }
  | { readonly type: 'clear' };

/** Id or index of a list element. Negative indices count from the end. */
export type ElementReference = string | number;

/** Changes a list. The operation `clear` also applies to lists. */
export type ListOperation =
  | { readonly type: 'push' | 'unshift'; readonly values: readonly Uint8Array[] }
  | { readonly type: 'insert'; readonly index: number; readonly value: Uint8Array }
  | { readonly type: 'insertAfter'; readonly id: string; readonly value: Uint8Array }
  | { readonly type: 'replace'; readonly element: ElementReference; readonly value: Uint8Array }
  | { readonly type: 'remove'; readonly element: ElementReference }
  /** Exchanges the values of two elements. */
  | { readonly type: 'swap'; readonly a: ElementReference; readonly b: ElementReference }
  | { readonly type: 'pop' | 'shift' }
  | { readonly type: 'truncate'; readonly length: number };

/** Changes a priority queue. The operations `delete` and `clear` also apply to priority queues. */
export type QueueOperation =
  | {
      readonly type: 'enqueue';
      readonly key: CollectionKey;
      readonly priority: CollectionKey;
      readonly value: Uint8Array;
      readonly lease?: LeaseTerms;
    }
  | { readonly type: 'setPriority'; readonly key: CollectionKey; readonly priority: CollectionKey }
  | { readonly type: 'setValue'; readonly key: CollectionKey; readonly value: Uint8Array }
  | { readonly type: 'takeMin' | 'takeMax'; readonly count: number }
  | {
      readonly type: 'deleteRange';
      readonly from?: CollectionKey | undefined;
      readonly until?: CollectionKey | undefined;
    };

/** Renews the lease of an entry, or removes the entry if its lease was not renewed since position `at`. */
export type LeaseOperation =
  | { readonly type: 'renew'; readonly key: SortKey }
  | { readonly type: 'endLease'; readonly key: SortKey; readonly at: number };

/** Changes the contents of one collection. */
export type StoreOperation = TableOperation | ListOperation | QueueOperation | JobOperation;

/** Changes one collection of a group. */
export type CommandOperation = { readonly in: string } & (Creation | LeaseOperation | StoreOperation);

/** A command that a member sends to the group. */
export interface Command {
  /** Peer id of the node that sent the command. */
  readonly by: string;
  /** The log lineage to which positions in the command belong. They are not valid in other lineages. */
  readonly lineage?: string | undefined;
  readonly if: readonly CommandCondition[];
  readonly do: readonly CommandOperation[];
}

/** An entry that was removed from a priority queue. */
export type TakenEntry = readonly [key: CollectionKey, priority: CollectionKey, value: Uint8Array];

/** Result of one operation. */
export interface OperationResult {
  /** The previous encoded value. */
  readonly before?: Uint8Array | undefined;
  /** The previous encoded values of two elements that were exchanged. */
  readonly swapped?: readonly [Uint8Array, Uint8Array] | undefined;
  readonly changed?: number | undefined;
  /** Number of jobs that are still failed after `retryJobs`. */
  readonly left?: number | undefined;
  /** Ids of the elements that were added to a list, and the index of the first. For new jobs, the ids that exist already. */
  readonly ids?: readonly string[] | undefined;
  readonly index?: number | undefined;
  /** Entries that were taken from a priority queue, or evicted. */
  readonly taken?: readonly TakenEntry[] | undefined;
  /** Results of the calls that share an operation. */
  readonly calls?: readonly OperationResult[] | undefined;
  /** Message of the rejection `full`, if there was no room for one of these calls. */
  readonly full?: string | undefined;
}

/** Result of a command. */
export interface CommandResult {
  /** Position of the command in the log. */
  readonly at: number;
  readonly lineage: string;
  /** Index of the first condition that was not met. If set, nothing was changed. */
  readonly failed?: number | undefined;
  /** The encoded value that was compared with the failed condition. */
  readonly found?: Uint8Array | undefined;
  readonly results: readonly OperationResult[];
  /** Version of the definition in which the values of the result are encoded. Decoding adds it, so it is not stored. Default 1. */
  readonly dataVersion?: number | undefined;
}

const name = v.string();
const key = v.custom<SortKey>(isSortKey, 'not a key');
const plainKey = v.custom<CollectionKey>(isCollectionKey, 'not a key');
const bytes = v.instance(Uint8Array);
/** Lists with thousands of items are checked by one function, because a schema of each item takes five times as long. */
const keys = v.custom<readonly SortKey[]>((list) => Array.isArray(list) && list.every(isSortKey), 'not keys');
const values = v.custom<readonly Uint8Array[]>(
  (list) => Array.isArray(list) && list.every((value) => value instanceof Uint8Array),
  'not values',
);
const entries = v.custom<readonly (readonly [SortKey, Uint8Array])[]>(
  (list) => Array.isArray(list) && list.every(isEntry),
  'not entries',
);
const conditions = v.custom<readonly CommandCondition[]>(
  (list) => Array.isArray(list) && list.every(isCondition),
  'not conditions',
);
const integer = v.pipe(v.number(), v.safeInteger());
const lease = v.exactOptional(leaseTerms);
const element: v.GenericSchema<unknown, ElementReference> = v.union([v.string(), integer]);
const position = v.pipe(integer, v.minValue(0));
export const limits: v.GenericSchema<unknown, Limits> = v.strictObject({
  version: position,
  maxEntries: position,
  maxBytes: position,
  whenFull: v.picklist(['reject', 'dropFirst', 'evictMin', 'evictMax']),
  jobs: v.exactOptional(jobRules),
});

export const collectionKind: v.GenericSchema<unknown, CollectionKind> = v.picklist(KINDS);

const schemas = [
  v.strictObject({ in: name, type: v.literal('put'), key, value: bytes, lease }),
  v.strictObject({ in: name, type: v.literal('renew'), key }),
  v.strictObject({ in: name, type: v.literal('endLease'), key, at: position }),
  v.strictObject({ in: name, type: v.literal('delete'), key }),
  v.strictObject({ in: name, type: v.literal('putAll'), entries }),
  v.strictObject({ in: name, type: v.literal('addAll'), keys, lease }),
  v.strictObject({ in: name, type: v.literal('deleteAll'), keys }),
  v.strictObject({ in: name, type: v.picklist(['clear', 'pop', 'shift']) }),
  v.strictObject({ in: name, type: v.picklist(['push', 'unshift']), values }),
  v.strictObject({ in: name, type: v.literal('insert'), index: integer, value: bytes }),
  v.strictObject({ in: name, type: v.literal('insertAfter'), id: v.string(), value: bytes }),
  v.strictObject({ in: name, type: v.literal('replace'), element, value: bytes }),
  v.strictObject({ in: name, type: v.literal('remove'), element }),
  v.strictObject({ in: name, type: v.literal('swap'), a: element, b: element }),
  v.strictObject({ in: name, type: v.literal('truncate'), length: position }),
  v.strictObject({
    in: name,
    type: v.literal('enqueue'),
    key: plainKey,
    priority: plainKey,
    value: bytes,
    lease,
  }),
  v.strictObject({ in: name, type: v.literal('setPriority'), key: plainKey, priority: plainKey }),
  v.strictObject({ in: name, type: v.literal('setValue'), key: plainKey, value: bytes }),
  v.strictObject({ in: name, type: v.picklist(['takeMin', 'takeMax']), count: position }),
  v.strictObject({
    in: name,
    type: v.literal('deleteRange'),
    from: v.exactOptional(plainKey),
    until: v.exactOptional(plainKey),
  }),
  v.strictObject({
    in: name,
    type: v.literal('create'),
    kind: collectionKind,
    limits,
    lineage: v.string(),
    epoch: v.optional(position, 0),
    from: v.optional(position),
  }),
] as const;

type OperationSchema = v.GenericSchema<unknown, CommandOperation>;

/** A variant of valibot compares the type with those of all schemas, which takes longer than the rest. It only describes unknown types. */
const unknownOperation: OperationSchema = v.variant('type', schemas);
const schemaOfType = new Map<unknown, OperationSchema>(
  schemas.flatMap((schema) => {
    const { type } = schema.entries;
    return ('literal' in type ? [type.literal] : type.options).map((one) => [one, schema] as const);
  }),
);

const anyOperation: OperationSchema = v.lazy(
  (input) =>
    schemaOfType.get((input as { readonly type?: unknown } | undefined)?.type) ??
    jobSchemaOf(input) ??
    unknownOperation,
);

const command: v.GenericSchema<unknown, Command> = v.strictObject({
  by: v.string(),
  lineage: v.exactOptional(v.string()),
  if: conditions,
  do: v.array(anyOperation),
});

function isCondition(value: unknown): boolean {
  if (typeof value !== 'object' || value === null || !('in' in value)) return false;
  for (const field in value) if (!isFieldOfCondition(field, value[field as 'in'])) return false;
  return true;
}

function isFieldOfCondition(field: string, value: unknown): boolean {
  if (field === 'in') return typeof value === 'string';
  if (field === 'key') return isSortKey(value);
  // -1 stands for a version of another log lineage. No entry has this position.
  if (field === 'at') return Number.isSafeInteger(value);
  return field === 'value' && value instanceof Uint8Array;
}

function isEntry(entry: unknown): boolean {
  return Array.isArray(entry) && entry.length === 2 && isSortKey(entry[0]) && entry[1] instanceof Uint8Array;
}

/** The sender limits the size of commands and results, so the decoder needs no limits. */
const UNLIMITED = { maxBytes: Number.MAX_SAFE_INTEGER, maxItems: Number.MAX_SAFE_INTEGER } as const;

const withViews = cborCodec<Command>({ ...UNLIMITED, schema: command, copyBytes: false });
const general = withViews.inPlace as InPlaceCodec<Command>;

/** Byte arrays of a decoded command are views of the log. The state copies the bytes that it stores, so the group need not copy the command. */
export const commandCodec: Codec<Command> = withInPlace(withViews, {
  encodeInto: general.encodeInto,
  decodeWithin: (bytes, start, end) =>
    decodePlainPut(bytes, start, end) ?? general.decodeWithin(bytes, start, end),
  hasViews: false,
});

export const resultCodec: Codec<CommandResult> = cborCodec<CommandResult>(UNLIMITED);

/** Whether rejected operations leave the state unchanged without an undo. An undo makes the next write copy the index of its page. */
export function isSingle(operations: readonly CommandOperation[]): boolean {
  const [first] = operations;
  if (operations.length > 1) return false;
  // These may be rejected after they have changed some entries.
  if (first?.type === 'putAll') return first.entries.length <= 1;
  return first?.type !== 'addAll' || first.keys.length <= 1;
}
