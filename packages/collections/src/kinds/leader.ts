import { AbortedError, abortable, onAbort } from '@mosaik/primitives';
import {
  type CollectionDefinition,
  type CollectionRights,
  define,
  type Kind,
  type Writer,
} from '../definition.ts';
import {
  type AcquireOptions,
  type LockChange,
  type LockHolder,
  lockChange,
  lockReads,
  lockWrites,
} from './lock.ts';
import type { HeldLock } from './lock-claim.ts';
import { lockRules } from './lock-rules.ts';

export interface LeaderReads {
  /** The current leader, as known to this node. Undefined if there is none. */
  readonly leader: LockHolder | undefined;
}

/** Task of the leader. `signal` fires when leadership is lost, before another node starts its task. `token` is a fencing token. */
export type LeaderTask<Result> = (signal: AbortSignal, token: number) => Result | Promise<Result>;

export interface LeaderWrites {
  /**
   * Waits until this node is the leader, then runs `task`. If the leader fails, another waiting node takes over. Resolves with the result of
   * `task` and gives up the leadership. If this node loses the leadership, `task` runs again after the next election of this node.
   *
   * @throws {AbortedError} when `signal` fires. The signal of `task` then fires too, and the promise settles after `task` has ended.
   */
  whileLeading<Result>(task: LeaderTask<Result>, options?: AcquireOptions): Promise<Result>;
}

export type LeaderDefinition = CollectionDefinition<LeaderReads, LeaderWrites, LockChange>;

/**
 * Defines an election among the processes of the network.
 *
 * @example
 * const reports = await node.collections.open(leader('reports'));
 * await reports.whileLeading(async (signal, token) => {
 *   while (!signal.aborted) await writeReport({ signal, fence: token });
 * });
 *
 * @throws {InvalidArgumentError} when the name is too long.
 */
export function leader(name: string, rights: CollectionRights = {}): LeaderDefinition {
  return define(name, leaderKind, rights);
}

const leaderKind: Kind<LeaderReads, LeaderWrites, LockChange> = {
  type: 'leader',
  reads(source) {
    const line = lockReads(source);
    return {
      get leader() {
        return line.holder;
      },
    };
  },
  writes: leaderWrites,
  change: lockChange,
};

function leaderWrites(writer: Writer): LeaderWrites {
  const { acquire } = lockWrites(writer);
  return {
    async whileLeading(task, options = {}) {
      while (true) {
        const held = await acquire(options);
        await using _release = releasing(held, options);
        const run = await runTask(task, held, options.signal);
        if (run.isDone) return run.result;
        if (options.signal?.aborted === true)
          throw new AbortedError('the leadership was given up', { cause: options.signal.reason });
      }
    },
  };
}

/** Releases a lock at its disposal. This takes a whole lease without a quorum, so it continues in the background after an abort. */
function releasing(held: HeldLock, { signal }: AcquireOptions): AsyncDisposable {
  return {
    [Symbol.asyncDispose]: () =>
      abortable(held.release(), 'giving up the leadership', { signal }).catch(() => {}),
  };
}

/** Runs a task until it ends. If its signal has fired, the task does not count as done, and its result or error is ignored. */
async function runTask<Result>(
  task: LeaderTask<Result>,
  held: HeldLock,
  given: AbortSignal | undefined,
): Promise<{ readonly isDone: true; readonly result: Result } | { readonly isDone: false }> {
  const signal = given === undefined ? held.signal : combineSignals(held.signal, given);
  try {
    const result = await task(signal, held.token);
    return signal.aborted && !lockRules.acceptsLateResults ? { isDone: false } : { isDone: true, result };
  } catch (thrown) {
    if (signal.aborted) return { isDone: false };
    throw thrown;
  }
}

/** Like `AbortSignal.any`. In some versions of Node, a signal of that function keeps its listeners as long as `given` exists. */
function combineSignals(held: AbortSignal, given: AbortSignal): AbortSignal {
  if (held.aborted || given.aborted) return held.aborted ? held : given;
  const abort = new AbortController();
  const stopListening = onAbort(given, () => abort.abort(given.reason));
  onAbort(held, () => {
    stopListening();
    abort.abort(held.reason);
  });
  return abort.signal;
}
