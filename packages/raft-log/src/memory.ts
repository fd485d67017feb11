import { StorageGroupError, StorageLockedError } from './errors.ts';
import { createMemoryIncarnation } from './incarnation.ts';
import { LogState } from './log-state.ts';
import { StateLog } from './state-log.ts';
import type { LogStorage, OpenOptions, Storage } from './storage.ts';

const WHERE = 'memory';

/**
 * Keeps the log of a group in memory. It is lost when the process ends, and the node then joins as a new member. To
 * leave a group and join it again with the same log, pass the same `memory()` object.
 */
export function memory(): Storage {
  return new MemoryStorage();
}

class MemoryStorage implements Storage {
  readonly durability = 'memory';
  readonly description = WHERE;
  #kept: LogState | undefined;
  #open: StateLog | undefined;

  async open(options: OpenOptions): Promise<LogStorage> {
    this.#requireClosed();
    this.#kept ??= new LogState(options.group, createMemoryIncarnation(options.runtime));
    const { group } = this.#kept;
    if (group !== options.group)
      throw new StorageGroupError(WHERE, { expected: options.group, found: group });
    this.#open = new StateLog(this.#kept, WHERE);
    return this.#open;
  }

  async quarantine(): Promise<string | undefined> {
    this.#requireClosed();
    if (this.#kept === undefined) return undefined;
    this.#kept.discard();
    this.#kept = undefined;
    return 'nowhere: it was in memory';
  }

  #requireClosed(): void {
    if (this.#open?.isClosed === false) throw new StorageLockedError(WHERE);
  }
}
