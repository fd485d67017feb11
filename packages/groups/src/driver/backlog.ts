import type { Status } from '@mosaik/raft';

/** Size of the unapplied entries above which a backlog begins. */
const BEGIN_BYTES = 8 * 1024 * 1024;
/** Size at which a backlog ends. It is lower, because each change is sent to all members. */
const END_BYTES = 1024 * 1024;

interface ApplyProgress {
  readonly status: Pick<Status, 'applied' | 'commit' | 'unappliedBytes'>;
  readonly isBusyWithSnapshot: boolean;
}

/** Tracks whether the state machine of a member is far behind its log. A leader sees only the log, so the member reports this in its status. */
export class ApplyBacklog {
  exists = false;
  readonly #replica: ApplyProgress;

  constructor(replica: ApplyProgress) {
    this.#replica = replica;
  }

  /** Returns whether `exists` has changed. Call it before each output, so that the status is sent before the acknowledgements. */
  review(): boolean {
    const { status, isBusyWithSnapshot } = this.#replica;
    const existed = this.exists;
    const limitBytes = existed ? END_BYTES : BEGIN_BYTES;
    this.exists =
      isBusyWithSnapshot || (status.applied < status.commit && status.unappliedBytes > limitBytes);
    return this.exists !== existed;
  }
}
