import { Closable, ClosedError, invariant } from '@mosaik/primitives';
import type { Entry, LogIndex, SnapshotMeta, Term } from '@mosaik/raft';
import { bytesOf } from './batch.ts';
import { ChunkReader } from './chunk-reader.ts';
import { ChunkVerifier } from './chunk-verifier.ts';
import { freeCopy } from './entry-memory.ts';
import type { KeptSnapshot, LogState } from './log-state.ts';
import { StagedSnapshot } from './stage.ts';
import type {
  Durability,
  Incarnation,
  LogBatch,
  LogStorage,
  ReadRange,
  RecoveredLog,
  SnapshotReader,
  SnapshotStage,
  StageOptions,
} from './storage.ts';

/** A change that a {@link LogJournal} writes, in addition to the vote and the bounds of the log. */
export interface LogChange {
  readonly entries?: readonly Entry[] | undefined;
  readonly snapshot?: KeptSnapshot | undefined;
  /** Whether entries were removed, at the start or at the end. */
  readonly isShortened: boolean;
}

/** Persists a log whose state is in memory. */
export interface LogJournal {
  readonly durability: Durability;
  /** Writes a change that the state already contains. Resolves when it is durable. */
  write(change: LogChange): Promise<void>;
  /** Waits for all writes, and releases the log. */
  close(): Promise<void>;
}

/** Does not persist anything. */
const NO_JOURNAL: LogJournal = {
  durability: 'memory',
  write: async () => {},
  close: async () => {},
};

/** An open log whose whole state is in memory. A journal may persist it. */
export class StateLog extends Closable implements LogStorage {
  readonly recovered: RecoveredLog;
  readonly #state: LogState;
  readonly #where: string;
  readonly #journal: LogJournal;
  #stage: StagedSnapshot | undefined;
  #pendingBytes = 0;
  /** Settles after all earlier appends. */
  #lastAppend: Promise<void> = Promise.resolve();

  constructor(state: LogState, where: string, journal: LogJournal = NO_JOURNAL) {
    super();
    this.#state = state;
    this.#where = where;
    this.#journal = journal;
    this.recovered = state.recovered;
  }

  get durability(): Durability {
    return this.#journal.durability;
  }

  get incarnation(): Incarnation {
    return this.#state.incarnation;
  }

  get pendingBytes(): number {
    return this.#pendingBytes;
  }

  get isClosed(): boolean {
    return this.isClosing;
  }

  termAt(index: LogIndex): Term | undefined {
    return this.#state.shape.termAt(index);
  }

  append(batch: LogBatch): Promise<void> {
    this.#lastAppend = this.#append(batch);
    return this.#lastAppend;
  }

  async #append(batch: LogBatch): Promise<void> {
    this.#requireOpen();
    this.#state.append(batch);
    const { hardState, truncateFrom, entries, addresses } = batch;
    if ((hardState ?? truncateFrom ?? entries?.[0] ?? addresses) === undefined) return;
    const bytes = bytesOf(entries);
    this.#pendingBytes += bytes;
    try {
      await this.#journal.write({ entries, isShortened: truncateFrom !== undefined });
    } finally {
      this.#pendingBytes -= bytes;
    }
  }

  async read(range: ReadRange): Promise<readonly Entry[]> {
    this.#requireOpen();
    return this.#state.read(range, this.#where);
  }

  free(entries: readonly Entry[]): void {
    for (const entry of entries) freeCopy(entry);
  }

  async stageSnapshot(meta: SnapshotMeta, options: StageOptions = {}): Promise<SnapshotStage> {
    this.#requireOpen();
    invariant(this.#stage === undefined, 'another snapshot is already being written');
    this.#state.shape.requireNewer(meta);
    const chunks: Uint8Array[] = [];
    this.#stage = new StagedSnapshot(meta, new ChunkVerifier(options.manifest), {
      write: async (position, chunk) => {
        chunks[position] = chunk;
      },
      commit: async (manifest) => this.#adopt({ meta, manifest, chunks }),
      end: () => {
        this.#stage = undefined;
      },
    });
    return this.#stage;
  }

  async #adopt(snapshot: KeptSnapshot): Promise<void> {
    this.#requireOpen();
    this.#state.adopt(snapshot);
    await this.#journal.write({ snapshot, isShortened: true });
  }

  async openSnapshot(): Promise<SnapshotReader | undefined> {
    this.#requireOpen();
    const { snapshot } = this.#state;
    return snapshot && new ChunkReader(snapshot, (position) => snapshot.chunks[position] as Uint8Array);
  }

  async prune(upTo: LogIndex): Promise<void> {
    this.#requireOpen();
    if (this.#state.prune(upTo)) await this.#journal.write({ isShortened: true });
  }

  protected override async onClose(): Promise<void> {
    // The caller of `append` receives its error.
    await this.#lastAppend.catch(() => {});
    await this.#journal.close();
  }

  #requireOpen(): void {
    if (this.isClosed) throw new ClosedError('the log is closed');
  }
}
