/**
 * `@mosaik/groups/indexed-db`: keeps the log of a group in a browser, so that it survives when the tab is closed or
 * loaded again. See {@link indexedDb}.
 */
import { type GroupId, InvariantError, requireKnownOptions } from '@mosaik/primitives';
import {
  ALL_RECORDS,
  DatabaseError,
  IndexedDatabase,
  type IndexedDbOptions,
  type KeyedRecord,
  type KeyRange,
  trimBuffer,
} from '@mosaik/primitives/indexed-db';
import type { Entry, HardState, LogPosition } from '@mosaik/raft';
import {
  StorageDamagedError,
  StorageFailedError,
  StorageFormatError,
  StorageGroupError,
  StorageLockedError,
} from './errors.ts';
import { createIncarnation } from './incarnation.ts';
import { LogState } from './log-state.ts';
import { decodeSnapshot, encodeSnapshot } from './snapshot-codec.ts';
import { type LogChange, type LogJournal, StateLog } from './state-log.ts';
import type { Incarnation, LogStorage, OpenOptions, RecoveredLog, Storage } from './storage.ts';

const FORMAT = 1;
const HEAD = 'head';
const SNAPSHOT = 'snapshot';
const ENTRY = 'entry';

export type { IndexedDbOptions };

/** The record of a log, besides its entries and snapshot. */
interface StoredLogHead extends Pick<RecoveredLog, 'base' | 'commit' | 'addresses'> {
  readonly format: number;
  readonly group: GroupId;
  readonly incarnation: Incarnation;
  readonly hardState: HardState;
}

/** The record of a snapshot. */
interface SnapshotRow {
  /** Position, configuration and manifest, see `encodeSnapshot`. */
  readonly record: Uint8Array;
  readonly chunks: readonly Uint8Array[];
}

/**
 * Keeps the log of one group in the browser, in the IndexedDB database `name`. Each group needs its own name, and a single tab can use it at a
 * time. The page must come from HTTPS or localhost.
 *
 * Acknowledged writes are on disk. The log is also in memory while it is open. A browser that runs out of disk space may delete the data of a
 * page unless the page has called `navigator.storage.persist()`. The node is then a new member.
 */
export function indexedDb(name: string, options: IndexedDbOptions = {}): Storage {
  const { waitMs } = options;
  requireKnownOptions(options, { waitMs });
  const place = { name: `mosaik-group ${name}`, where: `IndexedDB "${name}"`, waitMs };
  return {
    durability: 'fsync',
    description: place.where,
    open: (opening) => open(place, opening),
    quarantine: (reason) => quarantine(place, reason),
  };
}

interface LogAddress {
  readonly name: string;
  readonly where: string;
  readonly waitMs: number | undefined;
}

async function open(place: LogAddress, { group, runtime }: OpenOptions): Promise<LogStorage> {
  const { where } = place;
  const database = await openDatabase(place);
  try {
    const records = await database.read(ALL_RECORDS).catch(failAt(where));
    const state = restore(records, where) ?? new LogState(group, createIncarnation(runtime));
    if (state.group !== group) throw new StorageGroupError(where, { expected: group, found: state.group });
    const journal = new IndexedDbJournal(state, database, where);
    await journal.write({ isShortened: false });
    return new StateLog(state, where, journal);
  } catch (thrown) {
    database.close();
    throw thrown;
  }
}

function openDatabase({ name, where, waitMs }: LogAddress): Promise<IndexedDatabase> {
  return IndexedDatabase.open(name, { waitMs, version: 1 }).catch(failAt(where));
}

/** Copies the log to another database, then removes it. */
async function quarantine(place: LogAddress, reason: string): Promise<string | undefined> {
  const database = await openDatabase(place);
  try {
    const records = await database.read(ALL_RECORDS);
    if (records.length === 0) return undefined;
    const copy = await openDatabase({ ...place, name: `${place.name} ${reason}` });
    try {
      await copy.writer().write({ remove: [ALL_RECORDS], put: records });
    } finally {
      copy.close();
    }
    await database.writer().write({ remove: [ALL_RECORDS] });
    return `${place.where}, copied to the database "${place.name} ${reason}"`;
  } catch (thrown) {
    return failAt(place.where)(thrown);
  } finally {
    database.close();
  }
}

/**
 * Returns undefined if there is no log.
 *
 * @throws {StorageDamagedError} if records are missing.
 * @throws {StorageFormatError} if a newer version has written the log.
 */
function restore(records: readonly KeyedRecord[], where: string): LogState | undefined {
  if (records.length === 0) return undefined;
  const valuesOf = (kind: string): unknown[] =>
    records.filter(([[found]]) => found === kind).map(([, value]) => value);
  const [head] = valuesOf(HEAD) as StoredLogHead[];
  const [row] = valuesOf(SNAPSHOT) as SnapshotRow[];
  if (head === undefined) throw new StorageDamagedError(where, 'its head is missing');
  if (head.format !== FORMAT)
    throw new StorageFormatError(where, `the log has format ${head.format}, this version reads ${FORMAT}`);
  const { group, incarnation, base, hardState, commit, addresses } = head;
  const snapshot = row && { ...decodeSnapshot(row.record), chunks: row.chunks };
  try {
    const state = new LogState(group, incarnation, { base, snapshot });
    state.append({ hardState, entries: valuesOf(ENTRY) as Entry[], commit, addresses });
    return state;
  } catch (thrown) {
    if (!(thrown instanceof InvariantError)) throw thrown;
    throw new StorageDamagedError(where, thrown.message, { cause: thrown });
  }
}

/** Writes a log to its database. */
class IndexedDbJournal implements LogJournal {
  readonly durability = 'fsync';
  readonly #state: LogState;
  readonly #database: IndexedDatabase;
  readonly #writer: ReturnType<IndexedDatabase['writer']>;
  readonly #where: string;

  constructor(state: LogState, database: IndexedDatabase, where: string) {
    this.#state = state;
    this.#database = database;
    this.#writer = database.writer();
    this.#where = where;
  }

  async write({ entries = [], snapshot, isShortened }: LogChange): Promise<void> {
    const put = [...entries.map(entryRecord), this.#head()];
    if (snapshot !== undefined) {
      const chunks = snapshot.chunks.map(trimBuffer);
      put.push([[SNAPSHOT], { record: encodeSnapshot(snapshot).slice(), chunks } satisfies SnapshotRow]);
    }
    const remove = isShortened ? outside(this.#state.recovered) : [];
    await this.#writer.write({ remove, put }).catch(failAt(this.#where));
  }

  #head(): KeyedRecord {
    const { group, incarnation, recovered } = this.#state;
    const { base, hardState, commit, addresses } = recovered;
    return [
      [HEAD],
      { format: FORMAT, group, incarnation, base, hardState, commit, addresses } satisfies StoredLogHead,
    ];
  }

  async close(): Promise<void> {
    // The last write may not contain the newest commit index. Errors were already reported.
    await this.#writer.write({ put: [this.#head()] }).catch(() => {});
    this.#database.close();
  }
}

function entryRecord({ index, term, kind, data }: Entry): KeyedRecord {
  return [[ENTRY, index], { index, term, kind, data: trimBuffer(data) } satisfies Entry];
}

/** The keys of entries that a log no longer contains. */
function outside({ base, last }: { readonly base: LogPosition; readonly last: LogPosition }): KeyRange[] {
  return [
    [
      [ENTRY, 0],
      [ENTRY, base.index],
    ],
    [
      [ENTRY, last.index + 1],
      [ENTRY, Number.POSITIVE_INFINITY],
    ],
  ];
}

/** Returns a function that throws an error of the database as one of this storage. */
function failAt(where: string): (thrown: unknown) => never {
  return (thrown) => {
    if (!(thrown instanceof DatabaseError)) throw thrown;
    const { reason, message } = thrown;
    if (reason === 'inUse') throw new StorageLockedError(where, { cause: thrown });
    throw new StorageFailedError(where, reason, { cause: thrown, detail: message });
  };
}
