import { createLog, type PeerId, toError } from '@mosaik/primitives';
import { StateFileError } from '../errors.ts';
import type { Holders, HoldersRecord } from './holders.ts';

const log = createLog('discovery:claims');

/** Persistent storage for one string, which an arbiter reads again after a restart. */
export interface ClaimRecord {
  /** Returns the string that was written last, or undefined when there is none. */
  read(): Promise<string | undefined>;
  /** Replaces the string. Resolves when the new one survives the end of the process. */
  write(text: string): Promise<void>;
  /** Reserves the storage for one node. Resolves with a function that releases it, or with undefined when another node has it. */
  lock?(): Promise<(() => Promise<void>) | undefined>;
}

interface StoredRecord extends HoldersRecord {
  /** Whether the record was begun together with the network. */
  readonly isComplete?: boolean;
}

interface RecorderOptions {
  readonly record: ClaimRecord | undefined;
  readonly holders: Holders;
  readonly self: PeerId;
  /** Whether this node starts a new network. */
  readonly isNewNetwork: boolean;
}

/**
 * Records which peers have what. Without this record, an arbiter that restarts while it is cut off from the other nodes would grant a right
 * to create something that already exists. So a node does not start with a record that it cannot read or write, and grants nothing that it
 * cannot record.
 */
export class Recorder {
  readonly #options: RecorderOptions;
  #writing: Promise<boolean> = Promise.resolve(true);
  #next: Promise<boolean> | undefined;
  #written = 0;
  #isFailing = false;
  #isComplete: boolean;
  #isInUse = false;
  #unlock: (() => Promise<void>) | undefined;

  constructor(options: RecorderOptions) {
    this.#options = options;
    this.#isComplete = options.isNewNetwork;
  }

  /** Whether this node knows of everything that was ever created in the network, because it has recorded it since the network began. */
  get isComplete(): boolean {
    return this.#isComplete && !this.#options.holders.hasForgotten;
  }

  /** Whether the next process of this node will know what this one knows. */
  get isPersistent(): boolean {
    return this.#options.record !== undefined;
  }

  /** Whether something has changed since the last write. */
  get isBehind(): boolean {
    const { record, holders } = this.#options;
    return record !== undefined && holders.revision !== this.#written;
  }

  /** Whether holders were ever recorded, by this process or an earlier one. */
  get isInUse(): boolean {
    return this.#isInUse;
  }

  /** Whether the last write has failed. */
  get isFailing(): boolean {
    return this.#isFailing;
  }

  /** @throws {StateFileError} if the record cannot be read or written, or another node uses it. */
  async load(): Promise<void> {
    const { record, holders, self } = this.#options;
    if (record === undefined) return;
    this.#unlock = await record.lock?.();
    if (record.lock && !this.#unlock)
      throw new StateFileError('is used by another node. Give each node its own file or folder');
    try {
      const text = (await record.read()) ?? '';
      if (text !== '') {
        const stored: StoredRecord = JSON.parse(text);
        holders.restore(stored, self);
        this.#isInUse = stored.peers.length > 0;
        this.#isComplete ||= stored.isComplete === true;
      }
      this.#written = holders.revision;
    } catch (cause) {
      const remedy = 'Check its permissions. Repair it, or remove it if no group of this network has data';
      throw new StateFileError(`cannot be read: ${toError(cause).message}. ${remedy}`, { cause });
    }
    // Otherwise, the operator would notice the problem only when no group can be founded.
    await record.write(this.#text()).catch((cause: Error) => {
      const remedy = 'Start this node with a folder in which it can create files';
      throw new StateFileError(`cannot be written: ${cause.message}. ${remedy}`, { cause });
    });
  }

  /** Writes everything that is known now. Resolves with whether that succeeded. */
  save(): Promise<boolean> {
    if (this.#options.record === undefined) return this.#writing;
    this.#next ??= this.#writing.then(() => {
      this.#next = undefined;
      this.#writing = this.#write(this.#options.record as ClaimRecord);
      return this.#writing;
    });
    return this.#next;
  }

  /** Waits until no write is running or planned, and releases the record. */
  async close(): Promise<void> {
    await (this.#next ?? this.#writing);
    await this.#unlock?.();
  }

  async #write(record: ClaimRecord): Promise<boolean> {
    const { revision } = this.#options.holders;
    if (revision === this.#written) return true;
    try {
      await record.write(this.#text());
      this.#written = revision;
      this.#isInUse = true;
      this.#isFailing = false;
      return true;
    } catch (thrown) {
      const { message } = toError(thrown);
      if (!this.#isFailing)
        log.alert('no new group can be created, because the state file cannot be written: %s', message);
      this.#isFailing = true;
      return false;
    }
  }

  #text(): string {
    const { holders, self } = this.#options;
    const { hasForgotten } = holders;
    const head: Omit<StoredRecord, 'peers'> = { by: self, hasForgotten, isComplete: this.isComplete };
    return `${JSON.stringify(head).slice(0, -1)},"peers":${holders.describe()}}`;
  }
}
