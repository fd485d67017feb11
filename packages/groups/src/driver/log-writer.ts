import { invariant, type Runtime, toError } from '@mosaik/primitives';
import type { LogIndex, Persist, SnapshotMeta, WriteToken } from '@mosaik/raft';
import type { LogStorage, SnapshotStage } from '@mosaik/raft-log';

interface LogWriterOptions {
  readonly runtime: Runtime;
  readonly log: LogStorage;
  readonly onPersisted: (token: WriteToken) => void;
  readonly onFailed: (error: Error) => void;
}

/**
 * Writes what the core wants to persist, in the order of its tokens. Writes of entries are passed to the storage
 * immediately, so that it can make several durable with one fsync. A write that contains a snapshot runs alone.
 */
export class LogWriter {
  readonly #options: LogWriterOptions;
  /** A complete snapshot from other members, waiting for the core to request its commit. */
  #staged: SnapshotStage | undefined;
  /** The writes that wait for a write with a snapshot. Undefined while none is in progress. */
  #waiting: { readonly persist: Persist; readonly commit: LogIndex }[] | undefined;
  /** Number of writes that the storage has not finished. */
  #pending = 0;
  #progressAtMs = 0;
  #hasFailed = false;

  constructor(options: LogWriterOptions) {
    this.#options = options;
  }

  /** Whether a snapshot is being committed, or waits for its commit. */
  get isBusyWithSnapshot(): boolean {
    return this.#waiting !== undefined || this.#staged !== undefined;
  }

  /** Time for which the storage has finished none of the pending writes, in ms. 0 if there are none. */
  get stalledForMs(): number {
    return this.#pending === 0 || this.#hasFailed ? 0 : this.#options.runtime.now() - this.#progressAtMs;
  }

  /** Keeps a complete snapshot until the core requests its commit. */
  stage(stage: SnapshotStage): void {
    invariant(this.#staged === undefined, 'another snapshot is already staged');
    this.#staged = stage;
  }

  write(persist: Persist, commit: LogIndex): void {
    if (this.#hasFailed) return;
    if (this.#waiting !== undefined) {
      this.#waiting.push({ persist, commit });
      return;
    }
    if (this.#pending++ === 0) this.#progressAtMs = this.#options.runtime.now();
    const { snapshot } = persist;
    const written =
      snapshot === undefined ? this.#append(persist, commit) : this.#install(snapshot, persist, commit);
    written.then(
      () => this.#finished(persist),
      (thrown) => this.#fail(thrown),
    );
  }

  #append({ hardState, truncateFrom, entries }: Persist, commit: LogIndex): Promise<void> {
    try {
      return this.#options.log.append({ hardState, truncateFrom, entries, commit });
    } catch (thrown) {
      // The storage of a program may throw instead of rejecting.
      return Promise.reject(thrown);
    }
  }

  async #install(snapshot: SnapshotMeta, persist: Persist, commit: LogIndex): Promise<void> {
    const { hardState } = persist;
    this.#waiting = [];
    if (hardState !== undefined) await this.#options.log.append({ hardState });
    await this.#commit(snapshot);
    await this.#append({ ...persist, hardState: undefined }, commit);
  }

  async #commit(snapshot: SnapshotMeta): Promise<void> {
    const staged = this.#staged;
    invariant(staged?.meta.index === snapshot.index, 'the snapshot that the core commits is not staged');
    await staged.commit();
    this.#staged = undefined;
  }

  #finished({ snapshot, token }: Persist): void {
    if (this.#hasFailed) return;
    this.#pending--;
    this.#progressAtMs = this.#options.runtime.now();
    if (snapshot !== undefined) {
      const waiting = this.#waiting ?? [];
      this.#waiting = undefined;
      for (const { persist, commit } of waiting) this.write(persist, commit);
    }
    this.#options.onPersisted(token);
  }

  #fail(thrown: unknown): void {
    if (this.#hasFailed) return;
    this.#hasFailed = true;
    this.#options.onFailed(toError(thrown));
  }
}
