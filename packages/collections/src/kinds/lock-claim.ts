import {
  AbortedError,
  ClosedError,
  onAbort,
  type Timer,
  throwIfAborted,
  toError,
  type WaitOptions,
} from '@mosaik/primitives';
import { bytesToHex } from '@noble/hashes/utils.js';
import type { Writer } from '../definition.ts';
import type { Conflicts } from '../replica/conflicts.ts';
import { endLater } from '../replica/end-later.ts';
import type { QueueStore } from '../state/queue-store.ts';
import { lockRules } from './lock-rules.ts';

/**
 * A lock that is held. Dispose it to release it.
 *
 * @example
 * await using held = await lock.acquire();
 * await storage.write(data, { fence: held.token, signal: held.signal });
 */
export interface HeldLock extends AsyncDisposable {
  /**
   * Fencing token, larger than the tokens of all earlier holders. Send it with each write to the protected resource, and let the resource
   * reject tokens smaller than the largest one it has seen. This protects the resource from a holder that was suspended and has not noticed
   * that its lease has expired.
   *
   * If the lock is in memory and all nodes have closed it, or after a recovery, tokens depend on the clock. They are then smaller if the clock
   * was set back, or if that of the next leader is behind.
   */
  readonly token: number;
  /** Fires when the lock is released or lost; `reason` distinguishes them. If it is lost, fires before another node can acquire it. */
  readonly signal: AbortSignal;
  release(): Promise<void>;
}

const KEY_BYTES = 16;
const NEVER = Number.MAX_SAFE_INTEGER;
const CLOSED = 'the collection of the lock is closed';
const NO_VALUE = new Uint8Array(0);
/** Number of renewals during one lease. */
const RENEWALS = 3;
/** Renewals are due at multiples of this fraction of a lease, so that those of many locks share packets. They are never delayed for it. */
const GRID_SHARE = 1 / 100;

interface LockClaimOptions extends WaitOptions {
  readonly leaseMs: number;
}

/**
 * A position in the queue for a lock. Regular renewals keep it.
 *
 * Invariant: `signal` fires before the group can remove the entry. The group keeps the entry for at least `leaseMs` after it received the
 * last renewal. `signal` fires less than `leaseMs` after this process sent that renewal.
 */
export class LockClaim implements HeldLock {
  readonly token: number;
  readonly #writer: Writer;
  readonly #key: string;
  readonly #leaseMs: number;
  readonly #lost = new AbortController();
  #expiresAtMs = 0;
  #expiry: Timer | undefined;
  #renewal: Timer | undefined;
  /** Monotonic time from which a change of the state starts the next renewal. Infinity while one is in progress. */
  #renewableAtMs = Number.POSITIVE_INFINITY;
  #released: Promise<void> | undefined;

  private constructor(
    writer: Writer,
    options: {
      readonly key: string;
      readonly leaseMs: number;
      readonly token: number;
      readonly sentAtMs: number;
    },
  ) {
    this.#writer = writer;
    this.#key = options.key;
    this.#leaseMs = options.leaseMs;
    this.token = options.token;
    const closing = writer.live?.closing;
    const end = (): void => this.#lose(new ClosedError(CLOSED));
    onAbort(this.signal, onAbort(closing, end));
    // Not earlier: it aborts the signal if the lease has already ended, and the listener would then never be removed.
    this.#confirm(options.sentAtMs);
    if (closing?.aborted === true) end();
  }

  /** Joins the end of the queue. If the call is aborted, the position is removed again. */
  static async create(writer: Writer, { leaseMs, signal }: LockClaimOptions): Promise<LockClaim> {
    const { live, runtime } = writer;
    // This process can no longer leave the queue, so its position would block other processes until the lease ends.
    if (live?.closing.aborted === true) {
      await endLater(runtime);
      throw new ClosedError(CLOSED);
    }
    const key = bytesToHex(runtime.randomBytes(KEY_BYTES));
    // Closing the handle ends the lease. A later process of the same node does not, as it cannot know that this one has stopped.
    const [, id, handle] = writer.process;
    const lease = { forMs: leaseMs, process: [NEVER, id, handle], graceMs: NEVER } as const;
    const sentAtMs = runtime.now();
    const operation = { type: 'enqueue', key, priority: 0, value: NO_VALUE, lease } as const;
    try {
      await writer.run([operation], { signal });
    } catch (thrown) {
      const { code, effect } = thrown as { readonly code?: string; readonly effect?: string };
      // The group may still add the position. It would block all other processes until its lease ends.
      if (effect === 'unknown') void leave(writer, { key, leaseMs });
      if (code === 'ERR_SESSION_EXPIRED') return await LockClaim.create(writer, { leaseMs, signal });
      if (code === 'ERR_COMMAND_ABORTED') throwIfAborted(signal, 'waiting until the lock is free');
      throw thrown;
    }
    // Without an entry, the position is already lost, and the token is not used.
    const token = (writer.store as QueueStore).get(key)?.since ?? 0;
    return new LockClaim(writer, { key, leaseMs, token, sentAtMs });
  }

  get signal(): AbortSignal {
    return this.#lost.signal;
  }

  get isFirst(): boolean {
    // After a pause of the process, this may run before the timer.
    if (this.#writer.runtime.now() >= this.#expiresAtMs) this.#lose();
    return !this.signal.aborted && this.#store.entries().next().value?.key === this.#key;
  }

  /**
   * Waits until this claim is first in the queue. Resolves with false if the claim has lost its position.
   *
   * @param turns Shared by the claims of a handle. Only the earliest one that still waits examines each change of the queue.
   */
  async isServed(turns: Conflicts, { signal }: WaitOptions): Promise<boolean> {
    try {
      const isOver = (): boolean => this.isFirst || this.signal.aborted || !this.#isInLine;
      const ended = signal === undefined ? this.signal : AbortSignal.any([signal, this.signal]);
      using turn = turns.begin([ended]);
      await turn.take({ in: 'lock' });
      throwIfAborted(ended, 'waiting until the lock is free');
      this.watchState();
      await this.#writer.until('the lock is free', isOver, { signal: ended });
    } catch (thrown) {
      void this.release();
      if (this.signal.reason instanceof ClosedError) throw this.signal.reason;
      if (this.signal.aborted && signal?.aborted !== true && thrown instanceof AbortedError) return false;
      throw toError(thrown);
    }
    if (this.isFirst) return true;
    await this.release();
    return false;
  }

  /** Leaves the queue. Without a quorum, this takes effect when the lease ends. */
  release(): Promise<void> {
    this.#released ??= this.#release();
    return this.#released;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }

  get #store(): QueueStore {
    return this.#writer.store as QueueStore;
  }

  get #isInLine(): boolean {
    return this.#store.get(this.#key) !== undefined;
  }

  async #release(): Promise<void> {
    this.#lose(new AbortedError('the lock was released'));
    await leave(this.#writer, { key: this.#key, leaseMs: this.#leaseMs });
  }

  #lose(
    reason: Error = new AbortedError('the lock was lost, because its lease was not renewed in time'),
  ): void {
    this.#expiry?.cancel();
    this.#renewal?.cancel();
    this.#lost.abort(reason);
  }

  /** Extends the lease after the group has confirmed a renewal that was sent at `sentAtMs`. */
  #confirm(sentAtMs: number): void {
    const { runtime } = this.#writer;
    this.#expiresAtMs = sentAtMs + lockRules.safeShare * this.#leaseMs;
    this.#expiry?.cancel();
    this.#renewal?.cancel();
    const leftMs = this.#expiresAtMs - runtime.now();
    if (leftMs <= 0) {
      this.#lose();
      return;
    }
    this.#expiry = runtime.setTimer(leftMs, () => this.#lose(), { isUrgent: true });
    const nowMs = runtime.now();
    const intervalMs = this.#leaseMs / RENEWALS;
    const earlyMs = (nowMs + intervalMs) % Math.ceil(GRID_SHARE * this.#leaseMs);
    this.#renewal = runtime.setTimer(intervalMs - earlyMs, () => void this.#renew());
    this.#renewableAtMs = nowMs + intervalMs / 2;
  }

  /**
   * Reports the loss of the position at once if the log is discarded.
   *
   * Also renews the lease early if the state changes in the second half of an interval. The renewals of all nodes then move to the same moment and
   * share a few log entries. Otherwise each of n waiting nodes would send an entry of its own to all n.
   */
  watchState(): void {
    const { live, runtime, lineage } = this.#writer;
    if (live === undefined || this.signal.aborted) return;
    const unsubscribe = live.subscribe(() => {
      if (this.#writer.lineage !== lineage && !this.#isInLine)
        this.#lose(new AbortedError('the lock was lost, because its group has continued with another log'));
      else if (runtime.now() >= this.#renewableAtMs) void this.#renew();
    });
    onAbort(this.signal, unsubscribe);
  }

  async #renew(): Promise<void> {
    this.#renewal?.cancel();
    this.#renewableAtMs = Number.POSITIVE_INFINITY;
    const sentAtMs = this.#writer.runtime.now();
    try {
      const { results } = await this.#writer.run([{ type: 'renew', key: this.#key }], {
        signal: this.signal,
      });
      if (this.signal.aborted) return;
      if (results[0]?.changed === 1) this.#confirm(sentAtMs);
      else this.#lose();
    } catch {
      // The handle or the group member is closed, so the lease can no longer be renewed.
      this.#lose();
    }
  }
}

/** Removes a position from the queue. Gives up when its lease has ended anyway. Never rejects. */
async function leave(
  writer: Writer,
  { key, leaseMs }: { readonly key: string; readonly leaseMs: number },
): Promise<void> {
  const limit = new AbortController();
  const timer = writer.runtime.setTimer(leaseMs, () => limit.abort());
  await writer.run([{ type: 'delete', key }], { signal: limit.signal }).catch(() => {});
  timer.cancel();
}
