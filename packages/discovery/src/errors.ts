import { MosaikError } from '@mosaik/primitives';
import type { RefusalReason } from './catalog/rules.ts';

/** A signed entry that was given to `Discovery.feed` was refused. `reason` states why. */
export class EntryRefusedError extends MosaikError {
  override readonly name = 'EntryRefusedError';
  /** Why the entry was refused. */
  readonly reason: RefusalReason;

  constructor(reason: RefusalReason, detail?: string) {
    super('ERR_ENTRY_REFUSED', `the entry was refused: ${reason}${detail ? ` (${detail})` : ''}`);
    this.reason = reason;
  }
}

/** The file in which this node records which groups exist cannot be read or written, or another node uses it. */
export class StateFileError extends MosaikError {
  override readonly name = 'StateFileError';

  constructor(problem: string, options?: ErrorOptions) {
    super('ERR_STATE_FILE', `the state file with the existing groups ${problem}`, options);
  }
}
