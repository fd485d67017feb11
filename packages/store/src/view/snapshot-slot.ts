import { equalBytes, type Runtime, runInSlices, toError } from '@mosaik/primitives';
import type { StoreContext } from '../context.ts';
import type { LogStore } from '../log/log-storage.ts';
import type { ViewSnapshot } from '../wire/snapshots.ts';
import { chunkHashesOf, decodeSaved, encodeSaved, readSnapshot } from './snapshot.ts';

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
  /** Whether the last snapshot could not be saved. */
  #isFailing = false;
  #dueAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: SnapshotSlotOptions) {
    this.#options = options;
  }

  /** Settles when the last snapshot is stored. */
  get saving(): Promise<void> {
    return this.#saving ?? Promise.resolve();
  }

  /** Whether a changed state should be saved now. After a crash, the data since the stored snapshot must still be retained. */
  get isDue(): boolean {
    return this.#options.storage !== undefined && this.#options.runtime.now() >= this.#dueAtMs;
  }

  async load(): Promise<Uint8Array | undefined> {
    return await this.#options.storage?.loadSnapshot(this.#options.key);
  }

  /**
   * Verifies the result of {@link load}. Returns the snapshot, or only the version if it belongs to another one.
   *
   * @throws {DecodeError} when the snapshot is damaged.
   */
  async verify(saved: Uint8Array, signal: AbortSignal): Promise<ViewSnapshot | string> {
    const { runtime } = this.#options;
    const { version, hash, data } = await runInSlices(runtime, decodeSaved(saved), { signal });
    if (version !== this.#options.version) return version;
    this.#hash = hash;
    const chunks = await runInSlices(runtime, chunkHashesOf(data), { signal });
    return { head: { positions: readSnapshot(data).positions, bytes: data.length, hash, chunks }, data };
  }

  /** Stores snapshots one after the other, so that the newest one remains. Skips a snapshot that is already stored. */
  save({ head: { hash }, data }: ViewSnapshot): void {
    const { runtime, storage, key, version } = this.#options;
    this.#dueAtMs = runtime.now() + data.length / BYTES_PER_MS;
    const save = async (): Promise<void> => {
      if (storage === undefined || (this.#hash !== undefined && equalBytes(this.#hash, hash))) return;
      this.#hash = undefined;
      await storage.saveSnapshot(key, await runInSlices(runtime, encodeSaved({ version, hash, data })));
      this.#hash = hash;
      this.#isFailing = false;
    };
    this.#saving = this.saving.then(save, save);
    this.#saving.catch((error) => this.reportUnsaved(error));
  }

  /** Reports that a snapshot was not saved. After a restart, the view would lack the data that is no longer retained. */
  reportUnsaved(error: unknown): void {
    const { log, name } = this.#options;
    const write = this.#isFailing ? log.error : log.alert;
    this.#isFailing = true;
    write('the snapshot of the view "%s" cannot be saved: %s', name, toError(error).message);
  }
}
