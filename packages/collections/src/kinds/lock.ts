import {
  ITEMS_PER_TURN,
  PACED,
  type PeerId,
  requireInteger,
  requireKnownOptions,
  shortId,
  TurnBudget,
  type WaitOptions,
} from '@mosaik/primitives';
import type { CollectionReason } from '../collection.ts';
import {
  type CollectionDefinition,
  type CollectionRights,
  define,
  type Kind,
  type Source,
  type WriteCondition,
  type Writer,
} from '../definition.ts';
import type { StateChange } from '../state/change.ts';
import type { QueueEntry, QueueStore } from '../state/queue-store.ts';
import type { Version } from '../version.ts';
import { type HeldLock, LockClaim, type SharedByClaims } from './lock-claim.ts';

/** The node that holds a lock. */
export interface LockHolder {
  readonly peer: PeerId;
  /** See {@link HeldLock.token}. */
  readonly token: number;
}

export interface LockReads {
  /** The current holder, as known to this node. Undefined while the lock is free. */
  readonly holder: LockHolder | undefined;
  /** Number of processes that wait for the lock. */
  readonly waiting: number;
}

export interface AcquireOptions extends WaitOptions {
  /**
   * Duration of the lease in milliseconds. If the holder does not renew the lease for this long, the next waiting process gets the lock. The
   * holder sends three renewals per lease, and waiting processes send none. Short leases require a reliable network and processes without long pauses. Default 10,000.
   */
  readonly leaseMs?: number | undefined;
}

export interface LockWrites {
  /**
   * Waits for the lock. Waiting processes get it in the order of their calls. Crashed processes are skipped.
   *
   * @throws {AbortedError} when `signal` fires first.
   */
  acquire(options?: AcquireOptions): Promise<HeldLock>;
  /** Acquires the lock if it is free and no other process waits for it. Otherwise resolves with undefined. */
  tryAcquire(options?: AcquireOptions): Promise<HeldLock | undefined>;
}

/** A process joined or left the queue for a lock. It leaves when it releases the lock, stops waiting or lets its lease expire. */
export interface LockChange {
  readonly type: 'enter' | 'leave';
  readonly peer: PeerId;
  readonly token: number;
  readonly reason: 'leaseEnded' | undefined;
  readonly version: Version;
}

export type LockDefinition = CollectionDefinition<LockReads, LockWrites, LockChange>;

const LEASE_MS = 10_000;
const LEASE_MIN_MS = 1_000;

/**
 * Defines a lock that one process of the network holds at a time.
 *
 * @throws {InvalidArgumentError} when the name is too long.
 */
export function lock(name: string, rights: CollectionRights = {}): LockDefinition {
  return define(name, lockKind, rights);
}

/*
 * A lock is a priority queue in which all entries have the same priority. The first entry holds the lock. Entries are served in the order of
 * their tokens, which the group gives in the order of its log. The token of the entry is the fencing token.
 */
const lockKind: Kind<LockReads, LockWrites, LockChange> = {
  type: 'lock',
  reads: lockReads,
  writes: lockWrites,
  change: lockChange,
  why: whyLocked,
};

function whyLocked(source: Source): CollectionReason | undefined {
  const { holder, waiting } = lockReads(source);
  if (holder === undefined || waiting === 0) return undefined;
  const processes = waiting === 1 ? 'one process waits' : `${waiting} processes wait`;
  return {
    code: 'held',
    text: `${shortId(holder.peer)} holds the lock, and ${processes} for it`,
    remedy:
      'release the lock on that node, or end its process: the next one then gets it when the lease expires',
  };
}

export function lockReads(source: Source): LockReads {
  return {
    get holder() {
      const first = (source.store as QueueStore).entries().next().value;
      return first && holderOf(first);
    },
    get waiting() {
      return Math.max(0, source.store.size - 1);
    },
  };
}

function sharedByClaims({ runtime }: Pick<Writer, 'runtime'>): SharedByClaims {
  return { endings: new TurnBudget(runtime, ITEMS_PER_TURN, PACED) };
}

export function lockWrites(writer: Writer): LockWrites {
  const claim = async (
    options: AcquireOptions,
    conditions?: () => readonly WriteCondition[],
  ): Promise<LockClaim | undefined> => {
    const { leaseMs = LEASE_MS, signal } = options;
    requireKnownOptions(options, { leaseMs, signal });
    requireInteger('leaseMs', LEASE_MIN_MS, leaseMs);
    const shared = writer.live?.shared(sharedByClaims) ?? sharedByClaims(writer);
    return await LockClaim.create(writer, { leaseMs, signal, shared, conditions });
  };
  // If calls joined a queue that is not empty, further ones would fail because of them until they have left, and none would get the free lock.
  // The condition always fails. This node then has the current state.
  const unlessHeld = (): WriteCondition[] => (writer.store.size === 0 ? [] : [{ at: 0 }]);
  return {
    async acquire(options = {}) {
      while (true) {
        const own = await claim(options);
        // A process that was unreachable may have lost its position, and joins the end of the queue again.
        if (own !== undefined && (await own.isServed(options))) return own;
      }
    },
    async tryAcquire(options = {}) {
      while (true) {
        const own = await claim(options, unlessHeld);
        if (own?.isBehind === true) return await own.release().then(() => undefined);
        if (own === undefined && writer.store.size > 0) return undefined;
        // The lease may have expired while the group had no quorum. This does not show that another process holds the lock.
        if (own !== undefined && (await own.isServed(options))) return own;
      }
    },
  };
}

export function lockChange({ before, after, leaseEnded }: StateChange, version: Version): LockChange {
  const { peer, token } = holderOf((after ?? before) as QueueEntry);
  const reason = leaseEnded && 'leaseEnded';
  return { type: after === undefined ? 'leave' : 'enter', peer, token, reason, version };
}

function holderOf({ by, since }: QueueEntry): LockHolder {
  return { peer: by as PeerId, token: since };
}
