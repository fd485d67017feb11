/**
 * Saves snapshots in the order of the calls. Small ones share a transaction. A large one is written in chunks, so that appended blocks do
 * not wait for all of it.
 */
import { LogStorageError } from '../log/errors.ts';
import { BatchQueue } from './batch-queue.ts';
import type { StoreWorkers } from './store-workers.ts';

const CHUNK_BYTES = 1024 * 1024;

interface ViewSnapshot {
  readonly view: string;
  readonly snapshot: Uint8Array;
}

export class SnapshotSaver {
  readonly #workers: StoreWorkers;
  readonly #queue = new BatchQueue<ViewSnapshot, void>(async (batch) => {
    const large = batch.find(({ snapshot }) => snapshot.length > CHUNK_BYTES);
    await (large === undefined ? this.#saveTogether(batch) : this.#saveInChunks(large));
    return [];
  });
  #isClosed = false;

  constructor(workers: StoreWorkers) {
    this.#workers = workers;
  }

  save(view: string, snapshot: Uint8Array): Promise<void> {
    return this.#queue.add({ view, snapshot }, snapshot.length / CHUNK_BYTES);
  }

  /** Cancels the snapshots that are not written yet. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#queue.drained;
  }

  async #saveTogether(batch: readonly ViewSnapshot[]): Promise<void> {
    const copies = batch.map(({ view, snapshot }) => ({ view, snapshot: this.#chunkAt(snapshot, 0) }));
    await this.#workers.write('save', copies);
  }

  async #saveInChunks({ view, snapshot }: ViewSnapshot): Promise<void> {
    const number = await this.#workers.write('stage');
    try {
      let chunks = 0;
      for (let offset = 0; offset < snapshot.length; offset += CHUNK_BYTES)
        await this.#workers.write('chunk', number, chunks++, this.#chunkAt(snapshot, offset));
      await this.#workers.write('save', [{ view, snapshot: { number, chunks, bytes: snapshot.length } }]);
    } catch (error) {
      // If the writer cannot be reached now, the chunks are removed when the store is opened again.
      await this.#workers.write('discard', number).catch(() => {});
      throw error;
    }
  }

  /** Returns a copy, because a message to the worker contains the whole buffer of an array. */
  #chunkAt(snapshot: Uint8Array, offset: number): Uint8Array {
    if (this.#isClosed) throw new LogStorageError('closed', 'the store of logs is closed');
    return Uint8Array.from(snapshot.subarray(offset, offset + CHUNK_BYTES));
  }
}
