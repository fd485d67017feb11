import type { Scope, Timer } from '@mosaik/primitives';

/** A sender that requests permission from a {@link RateLimiter}. */
export interface LimitedSender {
  /** Called when the sender may send the block that it requested. */
  readonly onTurn: () => void;
}

/** Capacity of the token bucket, as time at the full rate. Without some capacity every block would need its own timer. */
const CAPACITY_MS = 100;

/** Limits the rate at which a producer sends data, with a token bucket. Consumers that wait take turns, with one block each. */
export class RateLimiter {
  readonly #scope: Scope;
  readonly #bytesPerMs: number;
  /** Sizes of the requested blocks, in the order of the turns. */
  readonly #waiting = new Map<LimitedSender, number>();
  #tokens: number;
  #atMs: number;
  #timer: Timer | undefined;

  constructor(scope: Scope, bytesPerSecond: number) {
    this.#scope = scope;
    this.#bytesPerMs = bytesPerSecond / 1000;
    this.#tokens = this.#bytesPerMs * CAPACITY_MS;
    this.#atMs = scope.runtime.now();
  }

  /** Returns whether `sender` may send `bytes` now. If not, its `onTurn` is called as soon as it may. */
  request(sender: LimitedSender, bytes: number): boolean {
    this.#refill();
    const isAllowed = this.#waiting.size === 0 && this.#tokens > 0;
    // A block may exceed the available tokens. The next ones then wait longer.
    if (isAllowed) this.#tokens -= bytes;
    else this.#waiting.set(sender, bytes);
    this.#schedule();
    return isAllowed;
  }

  /** Removes a sender. */
  leave(sender: LimitedSender): void {
    this.#waiting.delete(sender);
  }

  #refill(): void {
    const nowMs = this.#scope.runtime.now();
    const added = (nowMs - this.#atMs) * this.#bytesPerMs;
    this.#tokens = Math.min(this.#bytesPerMs * CAPACITY_MS, this.#tokens + added);
    this.#atMs = nowMs;
  }

  #schedule(): void {
    if (this.#waiting.size === 0) return;
    const waitMs = Math.max(1, (1 - this.#tokens) / this.#bytesPerMs);
    this.#timer ??= this.#scope.after(waitMs, () => {
      this.#timer = undefined;
      this.#refill();
      for (const [sender, bytes] of this.#waiting) {
        if (this.#tokens <= 0) break;
        this.#waiting.delete(sender);
        this.#tokens -= bytes;
        sender.onTurn();
      }
      this.#schedule();
    });
  }
}
