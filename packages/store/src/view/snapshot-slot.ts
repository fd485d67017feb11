import { equalBytes, type Runtime, runInSlices, toError } from '@mosaik/primitives';
import type { StoreContext } from '../context.ts';
import { LogStorageError } from '../log/errors.ts';
import type { LogStore } from '../log/log-storage.ts';
import type { ViewSnapshot } from '../wire/snapshots.ts';
import { decodeSaved, encodeSaved, readSnapshot } from './snapshot.ts';

/** Rate at which snapshots that are due by time are written, at most: 6 MB a minute. The view applies no data while it makes one. */
const BYTES_PER_MS = 100;

interface SnapshotSlotOptions {
  readonly runtime: Runtime;
  readonly log: StoreContext['log'];
  readonly storage: LogStore | undefined;
  readonly key: string;
  /** Name of the view. */
  readonly name: string;
  /** Version of the view. */
  readonly version: string;
}

/** The place of a view's snapshot in its storage. Without a storage it is always empty. */
export class SnapshotSlot {
  readonly #options: SnapshotSlotOptions;
  /** Hash of the stored snapshot, if it is known. */
  #hash: Uint8Array | undefined;
  #saving: Promise<void> | undefined;
  #waiting: ViewSnapshot | undefined;
  #isFailing = false;
  #dueAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: SnapshotSlotOptions) {
    this.#options = options;
  }

  /** Settles when the last snapshot is stored. */
  get saving(): Promise<void> {
    return this.#saving ?? Promise.resolve();
  }

  /** Whether the last snapshot could not be saved. */
  get isFailing(): boolean {
    return this.#isFailing;
  }

  /** Whether a changed state should be saved now. After a crash, the data since the stored snapshot must still be retained. */
  get isDue(): boolean {
    return this.#options.storage !== undefined && this.#options.runtime.now() >= this.#dueAtMs;
  }

  /** Passes the stored snapshot to `restore`, if there is one. If it cannot be used, returns its version, which a damaged one lacks. */
  async load(
    restore: (snapshot: ViewSnapshot) => Promise<void>,
    signal: AbortSignal,
  ): Promise<{ readonly version: string | undefined } | undefined> {
    const { storage, key, log, name } = this.#options;
    try {
      const saved = await storage?.loadSnapshot(key);
      if (saved === undefined) return undefined;
      const found = await this.#verify(saved, signal);
      if (typeof found === 'string') return { version: found };
      await restore(found);
      return undefined;
    } catch (error) {
      if (signal.aborted || (error instanceof LogStorageError && error.code !== 'ERR_LOG_DAMAGED'))
        throw error;
      // The view can still be computed from the log.
      log.alert('the saved snapshot of "%s" is damaged: %s', name, String(error));
      return { version: undefined };
    }
  }

  /**
   * Verifies a stored snapshot. Returns the snapshot, or only the version if it belongs to another one.
   *
   * @throws {DecodeError} when the snapshot is damaged.
   */
  async #verify(saved: Uint8Array, signal: AbortSignal): Promise<ViewSnapshot | string> {
    const { runtime } = this.#options;
    const { version, hash, chunks, data } = await runInSlices(runtime, decodeSaved(saved), { signal });
    if (version !== this.#options.version) return version;
    this.#hash = hash;
    return { head: { positions: readSnapshot(data).positions, bytes: data.length, hash, chunks }, data };
  }

  /** Stores snapshots one after the other. While the disk is busy, only the newest one waits. Skips a snapshot that is already stored. */
  save(snapshot: ViewSnapshot): void {
    this.#dueAtMs = this.#options.runtime.now() + snapshot.data.length / BYTES_PER_MS;
    const isScheduled = this.#waiting !== undefined;
    this.#waiting = snapshot;
    if (isScheduled) return;
    const save = (): Promise<void> => this.#saveWaiting();
    this.#saving = this.saving.then(save, save);
    this.#saving.catch((error) => this.reportUnsaved(error));
  }

  async #saveWaiting(): Promise<void> {
    const { runtime, storage, key, version } = this.#options;
    const {
      head: { hash },
      data,
    } = this.#waiting as ViewSnapshot;
    this.#waiting = undefined;
    if (storage === undefined || (this.#hash !== undefined && equalBytes(this.#hash, hash))) return;
    this.#hash = undefined;
    await storage.saveSnapshot(key, await runInSlices(runtime, encodeSaved({ version, hash, data })));
    this.#hash = hash;
    this.#isFailing = false;
  }

  /** Reports that a snapshot was not saved. After a restart, the view would lack the data that is no longer retained. */
  reportUnsaved(error: unknown): void {
    const { log, name } = this.#options;
    const write = this.#isFailing ? log.error : log.alert;
    this.#isFailing = true;
    write('the snapshot of the view "%s" cannot be saved: %s', name, toError(error).message);
  }
}
