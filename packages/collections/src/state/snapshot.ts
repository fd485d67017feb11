import type { SnapshotChunks, StateChunks } from '@mosaik/groups';
import { cborEncoder, DecodeError, decodeCbor, freeMemory, validateSync } from '@mosaik/primitives';
import { concatBytes } from '@noble/hashes/utils.js';
import * as v from 'valibot';
import { collectionKind, limits } from './command.ts';
import { createStore } from './create-store.ts';
import { GroupState, type StoredCollection } from './group-state.ts';
import type { LeaseRow } from './lease.ts';
import { isRemoved } from './removed-leases.ts';
import { copyKey, type SortKey } from './sort-key.ts';
import type { Row } from './store.ts';
import type { Table } from './table.ts';
import { TableStore } from './table-store.ts';

/*
 * A snapshot is a sequence of CBOR chunks. It starts with a header. Then follow the collections, sorted by name, each with its description and
 * its entries in order: those of tables as records, and others as rows. The leases come last. Equal states give equal chunks, so members can
 * serve one snapshot together. A chunk that is too large for the group is divided into parts.
 */

const FORMAT = 3;
/** A chunk of rows ends with the row that exceeds it. */
const CHUNK_BYTES = 64 * 1024;
/** Number of rows that are encoded in about 10 ms. Tables copy their pages instead, which takes far less time. */
const ROWS_PER_STEP = 4_000;
/** Maximum size of a chunk, below the limit of the group. A job can be larger, because its data, progress and result have a command each. */
const PART_BYTES = 15 * 1024 * 1024;
/** Maximum size of a number, and of the head of another value. */
const HEAD_BYTES = 9;
const UNLIMITED = { maxBytes: Number.MAX_SAFE_INTEGER, maxItems: Number.MAX_SAFE_INTEGER, copyBytes: false };
/** A state that was accepted must have a snapshot. */
const { encode } = cborEncoder(UNLIMITED);

const chunk = v.variant('type', [
  v.object({
    type: v.literal('head'),
    format: v.literal(FORMAT),
    at: v.number(),
    lineage: v.string(),
    lineageFrom: v.number(),
    epoch: v.optional(v.number(), 0),
    tokenOffset: v.number(),
  }),
  v.object({
    type: v.literal('collection'),
    name: v.string(),
    kind: collectionKind,
    limits,
    changedAt: v.number(),
    changedBy: v.optional(v.string()),
  }),
  v.object({
    type: v.literal('records'),
    writers: v.array(v.string()),
    bytes: v.instance(Uint8Array),
  }),
  v.object({ type: v.literal('part'), bytes: v.instance(Uint8Array), isLast: v.boolean() }),
  v.object({ type: v.literal('leases'), leases: v.custom<readonly LeaseRow[]>(Array.isArray) }),
  v.object({
    type: v.literal('rows'),
    /** The nodes that wrote the rows. A row ends with an index into this list. */
    writers: v.array(v.string()),
    rows: v.custom<readonly unknown[][]>((rows) => Array.isArray(rows) && rows.every(Array.isArray)),
  }),
]);

type WholeChunk = Exclude<v.InferOutput<typeof chunk>, { type: 'part' }>;

/** Captures a state; the chunks may be read while the state changes. */
export function captureState(state: GroupState): SnapshotChunks & Iterable<Uint8Array> {
  let rows = state.leases.size;
  for (const { store } of state.collections.values()) if (!(store instanceof TableStore)) rows += store.size;
  return Object.assign(chunksOf(state.clone()).flatMap(partsOf), { freeChunk, steps: rows / ROWS_PER_STEP });
}

/** Small chunks share their memory with other encoded values. */
function freeChunk(chunk: Uint8Array): void {
  if (chunk.length >= CHUNK_BYTES) freeMemory(chunk);
}

function* partsOf(bytes: Uint8Array): Generator<Uint8Array, void, undefined> {
  if (bytes.length <= PART_BYTES) return yield bytes;
  for (let from = 0; from < bytes.length; from += PART_BYTES) {
    const to = from + PART_BYTES;
    yield encode({ type: 'part', bytes: bytes.subarray(from, to), isLast: to >= bytes.length });
  }
}

/** Decodes chunks, and joins those that were divided. */
async function* decodeChunks(chunks: StateChunks): AsyncGenerator<WholeChunk, void, void> {
  const decode = (bytes: Uint8Array) => validateSync(chunk, decodeCbor(bytes, UNLIMITED));
  const parts: Uint8Array[] = [];
  for await (const bytes of chunks) {
    let decoded = decode(bytes);
    if (decoded.type === 'part') {
      parts.push(decoded.bytes);
      if (decoded.isLast) decoded = decode(concatBytes(...parts.splice(0)));
    }
    if (decoded.type !== 'part') yield decoded;
    // A table copies its records. Rows may refer to their chunk.
    if (decoded.type === 'records') chunks.free?.(bytes);
  }
}

/** @throws {DecodeError} when the chunks are not a valid snapshot. */
export async function restoreState(chunks: StateChunks): Promise<GroupState> {
  const state = new GroupState();
  let current: StoredCollection | undefined;
  for await (const part of decodeChunks(chunks)) {
    if (part.type === 'head') {
      const { at, lineage, lineageFrom, epoch, tokenOffset } = part;
      Object.assign(state, { at, lineage, lineageFrom, epoch, tokenOffset });
    } else if (part.type === 'leases') restoreLeases(state, part.leases);
    else if (part.type === 'collection') {
      const { name, kind, limits: own, changedAt, changedBy } = part;
      current = { kind, limits: own, changedAt, changedBy, store: createStore(kind) };
      state.collections.set(name, current);
    } else if (current === undefined) throw new DecodeError('malformed', 'rows of no collection');
    else if (part.type === 'records') tableOf(current).restore(part);
    else for (const row of part.rows) current.store.restore(withWriter(row, part.writers));
  }
  return state;
}

function tableOf({ store }: StoredCollection): Table {
  if (store instanceof TableStore) return store.table;
  throw new DecodeError('malformed', 'records of a collection that is not a table');
}

function restoreLeases({ leases }: GroupState, rows: readonly LeaseRow[]): void {
  for (const [key, lease] of rows) leases.set(copyKey(key), lease);
}

function* chunksOf({
  collections,
  at,
  lineage,
  lineageFrom,
  epoch,
  leases,
  tokenOffset,
}: GroupState): Generator<Uint8Array, void, void> {
  yield encode({ type: 'head', format: FORMAT, at, lineage, lineageFrom, epoch, tokenOffset });
  const sorted = [...collections].sort(([a], [b]) => (a < b ? -1 : 1));
  for (const [name, { kind, limits: own, changedAt, changedBy, store }] of sorted) {
    yield encode({ type: 'collection', name, kind, limits: own, changedAt, changedBy });
    if (store instanceof TableStore) yield* chunksOfTable(store.table);
    else yield* chunksOfRows(store.rows());
  }
  const current = Iterator.from(leases.entries()).filter(([place]) => {
    const [name, key] = place as readonly [string, SortKey];
    return !isRemoved(collections.get(name), key);
  });
  for (const rows of inChunks<LeaseRow>(current)) yield encode({ type: 'leases', leases: rows });
}

function* chunksOfTable(table: Table): Generator<Uint8Array, void, void> {
  for (const records of table.records()) {
    const chunk = encode({ type: 'records', ...records });
    freeMemory(records.bytes);
    yield chunk;
  }
}

function* chunksOfRows(all: Iterable<Row>): Generator<Uint8Array, void, void> {
  for (const chunk of inChunks(all)) {
    const writers = new Map<string, number>();
    const rows = chunk.map((row) => {
      const by = row.at(-1) as string;
      if (!writers.has(by)) writers.set(by, writers.size);
      return [...row.slice(0, -1), writers.get(by)];
    });
    yield encode({ type: 'rows', writers: [...writers.keys()], rows });
  }
}

function* inChunks<T>(all: Iterable<T>): Generator<readonly T[], void, void> {
  let rows: T[] = [];
  let bytes = 0;
  for (const row of all) {
    rows.push(row);
    bytes += sizeOf(row);
    if (bytes < CHUNK_BYTES) continue;
    yield rows;
    [rows, bytes] = [[], 0];
  }
  if (rows.length > 0) yield rows;
}

/** Replaces the index at the end of a row by the writer. */
function withWriter(row: unknown[], writers: readonly string[]): Row {
  const by = writers[row.at(-1) as number];
  if (by === undefined) throw new DecodeError('malformed', 'a row without a writer');
  row[row.length - 1] = by;
  return row as unknown as Row;
}

/** Approximate size of an encoded value. Keys, priorities and the places of a list may be long lists. */
function sizeOf(value: unknown): number {
  if (typeof value === 'string' || value instanceof Uint8Array) return HEAD_BYTES + value.length;
  if (typeof value !== 'object' || value === null) return HEAD_BYTES;
  let bytes = HEAD_BYTES;
  for (const part of Array.isArray(value) ? value : Object.values(value)) bytes += sizeOf(part);
  return bytes;
}
