import {
  AbortedError,
  abortable,
  ClosedError,
  onAbort,
  sleep,
  TimeoutError,
  type Timer,
  type TurnBudget,
  throwIfAborted,
  toError,
  untraced,
  type WaitOptions,
  withTimeout,
} from '@mosaik/primitives';
import { bytesToHex } from '@noble/hashes/utils.js';
import type { WriteCondition, Writer } from '../definition.ts';
import { onRenewalGrid } from '../renewal-grid.ts';
import { throwLater } from '../replica/end-later.ts';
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
const WAITING = 'waiting until the lock is free';
const NO_VALUE = new Uint8Array(0);
/** Interval between attempts to join or leave the queue, in ms. */
const RETRY_MS = 1_000;
/** Number of renewals during one lease. */
const RENEWALS = 3;

interface LockClaimOptions extends WaitOptions {
  readonly leaseMs: number;
  readonly shared: SharedByClaims;
  /** Returns the conditions under which the claim joins the queue. */
  readonly conditions: (() => readonly WriteCondition[]) | undefined;
}

/** The parts that all claims of a lock on one node have in common. */
export interface SharedByClaims {
  /** Limits the waiting claims that end in one turn of the event loop. One signal may abort thousands. */
  readonly endings: TurnBudget;
  /** The reason with which the claims of a closed handle end. Creating an error takes longer than the rest. */
  closedError?: ClosedError;
}

/**
 * A position in the queue for a lock. Only the holder renews its lease, because each renewal reaches all members. The others keep their
 * positions while their nodes are in the catalog.
 *
 * Invariant: once the lock is held, `signal` fires before the group can remove the entry. The group keeps the entry for at least `leaseMs` after it received the
 * last renewal. `signal` fires less than `leaseMs` after this process sent that renewal.
 */
export class LockClaim implements HeldLock {
  readonly token: number;
  readonly #writer: Writer;
  readonly #shared: SharedByClaims;
  readonly #key: string;
  readonly #leaseMs: number;
  readonly #lost = new AbortController();
  /** Monotonic time at which the command that added the entry was sent. */
  readonly #sentAtMs: number;
  /** The epoch of the group at that time. */
  readonly #epoch: number | undefined;
  #expiry: Timer | undefined;
  #renewal: Timer | undefined;
  #released: Promise<void> | undefined;

  private constructor(
    writer: Writer,
    options: {
      readonly shared: SharedByClaims;
      readonly key: string;
      readonly leaseMs: number;
      readonly token: number;
      readonly sentAtMs: number;
      readonly epoch: number | undefined;
    },
  ) {
    this.#writer = writer;
    this.#shared = options.shared;
    this.#key = options.key;
    this.#leaseMs = options.leaseMs;
    this.token = options.token;
    this.#sentAtMs = options.sentAtMs;
    this.#epoch = options.epoch;
    const closing = writer.live?.closing;
    const end = (): void => {
      this.#shared.closedError ??= new ClosedError(CLOSED);
      this.#lose(this.#shared.closedError);
    };
    onAbort(this.signal, onAbort(closing, end));
    if (closing?.aborted === true) end();
  }

  /**
   * Joins the end of the queue. If the call is aborted, the position is removed again. Resolves with undefined if a condition is not met.
   */
  static async create(writer: Writer, options: LockClaimOptions): Promise<LockClaim | undefined> {
    const { leaseMs, signal, shared, conditions } = options;
    const { live, runtime } = writer;
    // This process can no longer leave the queue, so its position would block other processes until the lease ends.
    if (live?.closing.aborted === true) return await throwLater(runtime, new ClosedError(CLOSED));
    const key = bytesToHex(runtime.randomBytes(KEY_BYTES));
    // Closing the handle ends the lease. A later process of the same node does not, as it cannot know that this one has stopped.
    const [, id, handle] = writer.process;
    const lease = { forMs: leaseMs, process: [NEVER, id, handle], graceMs: NEVER } as const;
    const [sentAtMs, epoch] = [runtime.now(), live?.epoch];
    const operation = { type: 'enqueue', key, priority: 0, value: NO_VALUE, lease } as const;
    try {
      // Without a quorum, the command stays pending if another handle keeps the group open.
      const sent = writer.run([operation], { signal }, conditions?.());
      const { failed } = await abortable(sent, WAITING, { signal: live?.closed });
      if (failed !== undefined) return undefined;
    } catch (thrown) {
      if (thrown instanceof AbortedError && signal?.aborted !== true)
        return await throwLater(runtime, new ClosedError(CLOSED));
      const { code, effect } = thrown as { readonly code?: string; readonly effect?: string };
      // The group may still add the position. It would block all other processes until its lease ends.
      if (effect === 'unknown') void leave(writer, { key, leaseMs });
      const isInterrupted =
        code === 'ERR_SESSION_EXPIRED' || (code === 'ERR_GROUP_CLOSED' && (await mayRetry(writer)));
      if (isInterrupted) return await LockClaim.create(writer, options);
      if (code === 'ERR_COMMAND_ABORTED') throwIfAborted(signal, WAITING);
      throw thrown;
    }
    // Without an entry, the position is already lost, and the token is not used.
    const token = (writer.store as QueueStore).get(key)?.since ?? 0;
    return new LockClaim(writer, { shared, key, leaseMs, token, sentAtMs, epoch });
  }

  get signal(): AbortSignal {
    return this.#lost.signal;
  }

  /** Whether other entries precede this one. */
  get isBehind(): boolean {
    return this.#isInLine && this.#store.firstKey !== this.#key;
  }

  /** Waits until this claim is first in the queue, and holds the lock. Resolves with false if the claim has lost its position. */
  async isServed({ signal }: WaitOptions): Promise<boolean> {
    const { endings } = this.#shared;
    try {
      const ended = signal === undefined ? this.signal : AbortSignal.any([signal, this.signal]);
      // Only the earliest claim of this node that still waits examines each change of the queue.
      using _turn = this.isBehind ? await this.#writer.live?.takeTurn(ended) : undefined;
      if (ended.aborted) await endings.admit();
      throwIfAborted(ended, WAITING);
      await this.#writer.until('the lock is free', () => !this.isBehind, { signal: ended });
      await this.#hold(ended);
      throwIfAborted(ended, WAITING);
      return true;
    } catch (thrown) {
      const isLost = this.signal.aborted && signal?.aborted !== true && thrown instanceof AbortedError;
      void this.release();
      if (this.signal.reason instanceof ClosedError) throw this.signal.reason;
      if (isLost) return false;
      throw toError(thrown);
    }
  }

  /** Leaves the queue. Without a quorum, it resolves after the duration of a lease. */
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

  /** Begins the renewals of a claim that is no longer behind others. One that has waited for long has to renew its lease first. */
  async #hold(signal: AbortSignal): Promise<void> {
    this.#watchEntry();
    if (!this.#isInLine) this.#lose();
    else if (this.#writer.runtime.now() - this.#sentAtMs < this.#leaseMs / RENEWALS)
      this.#confirm(this.#sentAtMs);
    else if (lockRules.renewsAtTurn) await this.#renew(signal);
    // The entries that a recovery has lost may have given the lock to later claims, which have larger tokens.
    if (this.#writer.live?.epoch !== this.#epoch) this.#lose();
  }

  /** Extends the lease after the group has confirmed a renewal that was sent at `sentAtMs`. */
  #confirm(sentAtMs: number): void {
    const { runtime } = this.#writer;
    this.#expiry?.cancel();
    if (this.signal.aborted) return;
    const leftMs = sentAtMs + lockRules.safeShare * this.#leaseMs - runtime.now();
    if (leftMs <= 0) {
      this.#expire();
      return;
    }
    this.#expiry = runtime.setTimer(leftMs, () => this.#expire(), { isUrgent: true });
    const dueMs = onRenewalGrid(sentAtMs + this.#leaseMs / RENEWALS, this.#leaseMs);
    const delayMs = Math.max(0, dueMs - runtime.now());
    this.#renewal = runtime.setTimer(delayMs, () => void untraced(() => this.#renew(this.signal)));
  }

  /** Gives the lock up, and releases it at the end of the lease. A late renewal would otherwise keep it unused for another lease. */
  #expire(): void {
    const { runtime, live } = this.#writer;
    this.#lose();
    sleep(runtime, Math.max(0, 1 - lockRules.safeShare) * this.#leaseMs, { signal: live?.closing }).then(
      () => this.release(),
      () => {},
    );
  }

  /** Reports the loss of the lock as soon as the state shows it. The timers are late if the log is discarded, or if the machine has slept. */
  #watchEntry(): void {
    const { live, lineage } = this.#writer;
    if (live === undefined || this.signal.aborted) return;
    const unsubscribe = live.subscribe(() => {
      if (this.#isInLine) return;
      if (this.#writer.lineage === lineage) this.#lose();
      else
        this.#lose(new AbortedError('the lock was lost, because its group has continued with another log'));
    });
    onAbort(this.signal, unsubscribe);
  }

  async #renew(signal: AbortSignal): Promise<void> {
    const sentAtMs = this.#writer.runtime.now();
    try {
      const { results } = await this.#writer.run([{ type: 'renew', key: this.#key }], { signal });
      if (results[0]?.changed === 1) this.#confirm(sentAtMs);
      else this.#lose();
    } catch {
      // The wait was aborted, or the handle or the group member is closed.
      this.#lose();
    }
  }
}

/** Removes a position from the queue. Resolves after `leaseMs` at the latest, but continues to try. Never rejects. */
async function leave(
  writer: Writer,
  { key, leaseMs }: { readonly key: string; readonly leaseMs: number },
): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const timer = writer.runtime.setTimer(leaseMs, resolve);
  await Promise.race([promise, deleteEntry(writer, key)]);
  timer.cancel();
}

/** Tries until the handle or its group closes, also through a recovery. The entry would otherwise block the lock when its turn comes. */
async function deleteEntry(writer: Writer, key: string): Promise<void> {
  try {
    await writer.run([{ type: 'delete', key }]);
  } catch {
    if (await mayRetry(writer)) await deleteEntry(writer, key);
  }
}

/** Pauses between two attempts. Returns false at once if the handle is closed, or if its group is closed and is not being recovered. */
function mayRetry(writer: Writer): Promise<boolean> {
  const pause = { what: 'the pause between two attempts', timeoutMs: RETRY_MS };
  return withTimeout(writer.runtime, pause, (signal) =>
    writer.until(pause.what, () => false, { signal }),
  ).then(
    () => true,
    (thrown: unknown) => thrown instanceof TimeoutError,
  );
}
