import {
  Closable,
  ClosedError,
  DecodeError,
  equalBytes,
  freeMemory,
  invariant,
  systemRuntime,
} from '@mosaik/primitives';
import type { Entry, LogIndex, SnapshotMeta, Term } from '@mosaik/raft';
import { bytesOf, DEFAULT_READ_BYTES, firstBytes } from '../batch.ts';
import { ChunkReader } from '../chunk-reader.ts';
import { ChunkVerifier } from '../chunk-verifier.ts';
import { LogPrunedError, StorageDamagedError } from '../errors.ts';
import { LogMetadata } from '../log-metadata.ts';
import { hashChunk } from '../manifest.ts';
import { decodeSnapshot, encodeSnapshot, type SnapshotRecord } from '../snapshot-codec.ts';
import { StagedSnapshot } from '../stage.ts';
import type {
  Incarnation,
  LogBatch,
  LogStorage,
  ReadRange,
  RecoveredLog,
  SnapshotReader,
  SnapshotStage,
  StageOptions,
} from '../storage.ts';
import { checked, decodeEntries, encodeEntries, withChecksum } from './layout.ts';
import type { OpenedState, OpenWork, Value, Work } from './messages.ts';
import type { WorkerPort } from './pool.ts';
import { Removals } from './removals.ts';

/** A snapshot in the database, its number, and how many readers it has. */
interface Held extends SnapshotRecord {
  readonly number: number;
  readers: number;
}

interface SqliteLogOptions extends Pick<OpenWork, 'fullSince'> {
  readonly port: WorkerPort;
  readonly opened: OpenedState;
}

/** Reads chunks that the worker has copied from the database. */
class CopyReader extends ChunkReader {
  free(chunk: Uint8Array): void {
    freeMemory(chunk);
  }
}

/** The main thread's side of a log. It keeps the log's metadata, validates changes, and sends them to the worker in order. */
export class SqliteLog extends Closable implements LogStorage {
  readonly durability = 'fsync';
  readonly incarnation: Incarnation;
  readonly recovered: RecoveredLog;
  readonly #where: string;
  readonly #port: WorkerPort;
  readonly #fullSince: OpenWork['fullSince'];
  readonly #shape: LogMetadata;
  readonly #removals: Removals;
  #snapshot: Held | undefined;
  #stage: StagedSnapshot | undefined;
  #nextSnapshot: number;
  #commit: LogIndex;
  #pendingBytes = 0;

  constructor(where: string, { port, fullSince, opened }: SqliteLogOptions) {
    super();
    this.#where = where;
    this.#port = port;
    this.#fullSince = fullSince;
    this.#removals = new Removals({
      runtime: systemRuntime,
      step: (removal) => port.send(removal),
      isClosing: () => this.isClosing,
    });
    this.incarnation = opened.incarnation;
    this.#nextSnapshot = opened.nextSnapshot;
    if (opened.snapshot !== undefined) {
      const { number, record } = opened.snapshot;
      this.#snapshot = { number, readers: 0, ...decodeSnapshot(checked(record)) };
    }
    const snapshot = this.#snapshot?.meta;
    const { hardState, base, lastIndex, runs } = opened;
    this.#shape = new LogMetadata({ base, lastIndex, runs, snapshot });
    const { last } = this.#shape;
    this.#commit = Math.min(opened.commit, last.index) as LogIndex;
    const { addresses } = opened;
    this.recovered = { hardState, base, last, snapshot, commit: this.#commit, addresses };
  }

  get pendingBytes(): number {
    return this.#pendingBytes;
  }

  get fullForMs(): number | undefined {
    const sinceMs = Number(Atomics.load(this.#fullSince, 0));
    return sinceMs === 0 ? undefined : Math.max(0, systemRuntime.wallNow() - sinceMs);
  }

  termAt(index: LogIndex): Term | undefined {
    return this.#shape.termAt(index);
  }

  async append(batch: LogBatch): Promise<void> {
    this.#requireOpen();
    this.#shape.append(batch);
    const { hardState, truncateFrom, entries = [], addresses } = batch;
    const commit = Math.max(this.#commit, batch.commit ?? 0) as LogIndex;
    this.#commit = commit;
    const [first, last] = [entries[0], entries.at(-1)];
    if ((hardState ?? truncateFrom ?? first ?? addresses) === undefined) return;
    const bytes = first === undefined ? undefined : encodeEntries(entries);
    const run = first && last && bytes && { first: first.index, last: last.index, bytes };
    const size = bytesOf(entries);
    this.#pendingBytes += size;
    this.#removals.added(size);
    try {
      const work = { kind: 'append', hardState, truncateFrom, run, commit, addresses } as const;
      await this.#port.send(work, bytes?.buffer);
    } finally {
      this.#pendingBytes -= size;
    }
  }

  async read({ from, to, maxBytes = DEFAULT_READ_BYTES }: ReadRange): Promise<readonly Entry[]> {
    this.#requireOpen();
    const { base, last } = this.#shape;
    if (from <= base.index) throw new LogPrunedError(this.#where, base.index);
    const end = Math.min(to, last.index) as LogIndex;
    if (end < from) return [];
    const rows = (await this.#port.send({ kind: 'read', from, to: end, maxBytes })) as readonly Uint8Array[];
    try {
      const entries = firstBytes(entriesIn(rows, from, end), maxBytes);
      if (entries[0]?.index !== from) throw new DecodeError('malformed', `entry ${from} is missing`);
      return entries;
    } catch (thrown) {
      throw damagedBy(this.#where, thrown);
    }
  }

  free(entries: readonly Entry[]): void {
    // The entries of a row share its memory.
    for (const { data } of entries) if (data.length > 0) freeMemory(data);
  }

  async stageSnapshot(meta: SnapshotMeta, options: StageOptions = {}): Promise<SnapshotStage> {
    this.#requireOpen();
    invariant(this.#stage === undefined, 'another snapshot is already being written');
    this.#shape.requireNewer(meta);
    const verifier = new ChunkVerifier(options.manifest);
    const number = this.#nextSnapshot++;
    this.#stage = new StagedSnapshot(meta, verifier, {
      write: (position, bytes) => {
        this.#requireOpen();
        this.#removals.added(bytes.length);
        const own = bytes.buffer.byteLength === bytes.byteLength ? bytes : bytes.slice();
        const work: Work = { kind: 'chunk', snapshot: number, position, bytes: own };
        return this.#port.send(work, own.buffer as ArrayBuffer);
      },
      commit: (manifest) => this.#adopt({ number, readers: 0, meta, manifest }),
      end: (wasCommitted) => {
        this.#stage = undefined;
        if (!wasCommitted) this.#removals.start({ kind: 'drop', snapshot: number });
      },
    });
    return this.#stage;
  }

  #adopt(next: Held): Promise<Value> {
    this.#requireOpen();
    const { meta, manifest, number } = next;
    const holdsLog = this.#shape.holds(meta);
    this.#shape.adopt(meta);
    const before = this.#snapshot;
    this.#snapshot = next;
    const position = { index: meta.index, term: meta.term };
    const record = withChecksum(encodeSnapshot({ meta, manifest }));
    if (this.#commit < meta.index) this.#commit = meta.index;
    const committed = this.#port.send({ kind: 'commit', snapshot: number, record, position, holdsLog });
    if (before !== undefined && before.readers === 0)
      this.#removals.start({ kind: 'drop', snapshot: before.number });
    return committed;
  }

  async openSnapshot(): Promise<SnapshotReader | undefined> {
    this.#requireOpen();
    const held = this.#snapshot;
    if (held === undefined) return undefined;
    held.readers++;
    return new CopyReader(
      held,
      (position) => this.#readChunk(held, position),
      () => {
        held.readers--;
        if (held.readers === 0 && held !== this.#snapshot)
          this.#removals.start({ kind: 'drop', snapshot: held.number });
      },
    );
  }

  async #readChunk({ number, manifest }: Held, position: number): Promise<Uint8Array> {
    this.#requireOpen();
    const expected = manifest.chunkHashes[position];
    invariant(expected !== undefined, `the snapshot has no chunk ${position}`);
    const value = await this.#port.send({ kind: 'readChunk', snapshot: number, position });
    const [chunk] = value as readonly Uint8Array[];
    if (chunk === undefined || !equalBytes(hashChunk(chunk), expected)) {
      throw new StorageDamagedError(
        this.#where,
        `chunk ${position} of the snapshot differs from what was written`,
      );
    }
    return chunk;
  }

  async prune(upTo: LogIndex): Promise<void> {
    this.#requireOpen();
    if (!this.#shape.prune(upTo)) return;
    const work = { kind: 'prune', base: this.#shape.base } as const;
    if ((await this.#port.send(work)) === 'more') this.#removals.start(work);
  }

  protected override async onClose(): Promise<void> {
    try {
      await this.#port.send({ kind: 'close', commit: this.#commit });
    } catch {
      // The write that failed has already reported the error.
    } finally {
      this.#port.release();
    }
  }

  #requireOpen(): void {
    if (this.isClosing) throw new ClosedError('the log is closed');
  }
}

function* entriesIn(rows: readonly Uint8Array[], from: LogIndex, to: LogIndex): Generator<Entry, void, void> {
  for (const row of rows) {
    for (const { index, term, kind, data } of decodeEntries(row)) {
      if (index > to) return;
      if (index >= from) yield { index, term, kind, data };
    }
  }
}

function damagedBy(where: string, thrown: unknown): unknown {
  return thrown instanceof DecodeError
    ? new StorageDamagedError(where, thrown.message, { cause: thrown })
    : thrown;
}
