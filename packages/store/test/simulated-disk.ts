import { type PeerId, type Runtime, type StreamId, sleep } from '@mosaik/primitives';
import type { Epoch, Sequence } from '@mosaik/streams';
import { LogStorageError } from '../src/log/errors.ts';
import type {
  LogExtent,
  LogIdentity,
  LogListing,
  LogStore,
  RetainedBlock,
  StoreLog,
} from '../src/log/log-storage.ts';
import { checkAppend } from '../src/log/rules.ts';
import { MemoryLogState } from '../src/memory/memory-log.ts';

/** Maximum duration of a simulated sync, in ms. */
const SYNC_MS = 12;

/**
 * A simulated disk that outlives the processes of its host. Each process mounts it again. Data that was not synced when a process ended
 * is lost.
 */
export class LogDisk {
  readonly logs: Map<string, MemoryLogState> = new Map();
  readonly snapshots: Map<string, Uint8Array> = new Map();
  /** Simulates a full disk. A log that has rejected a block accepts no others until it is opened again. */
  isFull = false;
  #mounted: DiskStore | undefined;

  mount(runtime: Runtime): LogStore {
    this.#mounted?.end();
    this.#mounted = new DiskStore(this, runtime);
    return this.#mounted;
  }
}

class DiskStore implements LogStore {
  readonly durability = 'fsync';
  readonly #disk: LogDisk;
  readonly #runtime: Runtime;
  readonly #open = new Map<string, DiskLog>();
  #isClosed = false;

  constructor(disk: LogDisk, runtime: Runtime) {
    this.#disk = disk;
    this.#runtime = runtime;
  }

  /** Ends the store like a crash of its process, without waiting for anything. */
  end(): void {
    this.#isClosed = true;
    for (const log of this.#open.values()) log.end();
  }

  async openOwn(stream: StreamId, producer: PeerId, newLog: () => Epoch): Promise<StoreLog> {
    const known = [...this.#disk.logs.values()].find(
      ({ isOwn, identity }) => isOwn && identity.stream === stream,
    );
    if (known !== undefined && known.identity.producer !== producer)
      throw new LogStorageError('other', 'of another producer');
    return this.#opened(known ?? new MemoryLogState({ stream, producer, log: newLog() }, true));
  }

  async openMirror({ stream, producer, log }: LogIdentity): Promise<StoreLog> {
    const identity = { stream, producer, log };
    return this.#opened(this.#disk.logs.get(keyOf(identity)) ?? new MemoryLogState(identity, false));
  }

  async list(stream: StreamId): Promise<readonly LogListing[]> {
    const logs = [...this.#disk.logs.values()].filter(({ identity }) => identity.stream === stream);
    return logs.map(({ identity, isOwn }) => ({ ...identity, isOwn }));
  }

  async remove(identity: LogIdentity): Promise<void> {
    if (this.#open.get(keyOf(identity))?.isClosed === false) throw new LogStorageError('inUse', 'it is open');
    this.#disk.logs.delete(keyOf(identity));
  }

  async loadSnapshot(view: string): Promise<Uint8Array | undefined> {
    await sleep(this.#runtime, 1);
    return this.#disk.snapshots.get(view)?.slice();
  }

  async saveSnapshot(view: string, snapshot: Uint8Array): Promise<void> {
    const copy = snapshot.slice();
    await sleep(this.#runtime, this.#runtime.random() * SYNC_MS);
    if (this.#disk.isFull) throw new LogStorageError('io', 'no space is left');
    this.#disk.snapshots.set(view, copy);
  }

  async close(): Promise<void> {
    await Promise.all(Array.from(this.#open.values(), (log) => log.close()));
    this.#isClosed = true;
  }

  #opened(state: MemoryLogState): StoreLog {
    if (this.#isClosed) throw new LogStorageError('closed', 'the disk is not mounted');
    const key = keyOf(state.identity);
    if (this.#open.get(key)?.isClosed === false) throw new LogStorageError('inUse', 'it is open');
    this.#disk.logs.set(key, state);
    const log = new DiskLog(state, { runtime: this.#runtime, isFull: () => this.#disk.isFull });
    this.#open.set(key, log);
    return log;
  }
}

interface Pending {
  readonly block: RetainedBlock;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

class DiskLog implements StoreLog {
  readonly durability = 'fsync';
  readonly #state: MemoryLogState;
  readonly #runtime: Runtime;
  readonly #isFull: () => boolean;
  #failure: Error | undefined;
  #pending: Pending[] = [];
  #syncing: Promise<void> | undefined;
  #taken: Pick<LogExtent, 'next' | 'newestMs'>;
  isClosed = false;

  constructor(
    state: MemoryLogState,
    { runtime, isFull }: { readonly runtime: Runtime; readonly isFull: () => boolean },
  ) {
    this.#state = state;
    this.#isFull = isFull;
    this.#runtime = runtime;
    this.#taken = state.extent;
  }

  get identity(): LogIdentity {
    return this.#state.identity;
  }

  get extent(): LogExtent {
    return this.#state.extent;
  }

  end(): void {
    this.isClosed = true;
    this.#pending = [];
  }

  append(block: RetainedBlock): Promise<void> {
    try {
      this.#requireOpen();
      if (this.#failure !== undefined) throw this.#failure;
      checkAppend(block, this.#taken);
    } catch (error) {
      return Promise.reject(error as Error);
    }
    this.#taken = { next: block.next, newestMs: block.timeMs };
    return new Promise((resolve, reject) => {
      this.#pending.push({ block, resolve, reject });
      this.#syncing ??= this.#sync();
    });
  }

  async read(from: Sequence, maxBytes: number): Promise<readonly RetainedBlock[]> {
    this.#requireOpen();
    await sleep(this.#runtime, this.#runtime.random());
    this.#requireOpen();
    return this.#state.read(from, maxBytes);
  }

  async offsetAt(timeMs: number): Promise<Sequence> {
    this.#requireOpen();
    return this.#state.offsetAt(timeMs);
  }

  async offsetWithin(maxBytes: number): Promise<Sequence> {
    this.#requireOpen();
    return this.#state.offsetWithin(maxBytes);
  }

  async trim(below: Sequence): Promise<void> {
    this.#requireOpen();
    this.#state.trim(below);
  }

  async close(): Promise<void> {
    await this.#syncing;
    this.isClosed = true;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #sync(): Promise<void> {
    while (this.#pending.length > 0) {
      await sleep(this.#runtime, this.#runtime.random() * SYNC_MS);
      if (this.isClosed) return;
      const batch = this.#pending;
      this.#pending = [];
      if (this.#isFull()) this.#failure ??= new LogStorageError('io', 'no space is left');
      for (const { block, resolve, reject } of batch) {
        if (this.#failure !== undefined) {
          reject(this.#failure);
          continue;
        }
        this.#state.append(block);
        resolve();
      }
    }
    this.#syncing = undefined;
  }

  #requireOpen(): void {
    if (this.isClosed) throw new LogStorageError('closed', 'the log is closed');
  }
}

function keyOf({ stream, producer, log }: LogIdentity): string {
  return `${stream} ${producer} ${log}`;
}

/** Returns a backup of a disk. */
export function copyOf(disk: LogDisk): LogDisk {
  const copy = new LogDisk();
  for (const [key, log] of disk.logs) {
    const state = new MemoryLogState(log.identity, log.isOwn);
    for (const block of log.read(0, Number.POSITIVE_INFINITY)) state.append(block);
    copy.logs.set(key, state);
  }
  return copy;
}
