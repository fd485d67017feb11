import type { Runtime } from '@mosaik/primitives';
import { BulkPacer } from './bulk-pacer.ts';

/**
 * Bytes of bulk data that all links together send before other events run. Encrypting 256 KiB takes about a millisecond, which is how
 * long a heartbeat of the same node may be delayed. The last burst of a turn may exceed the limit.
 */
const TURN_BYTES = 256 * 1024;
/** If other events take longer than this in each turn, the limit grows in proportion. Otherwise a busy process could send only a few MB/s. */
const BUSY_MS = 4;
const TURN_BYTES_MAX = 8 * TURN_BYTES;
/** Bytes that the bursts of all waiting senders share. A new sender waits for them, which takes a few milliseconds. */
const ROUND_BYTES = 8 * TURN_BYTES;
/** With more senders, a share has less than two frames. */
const BURSTING_SENDERS_MAX = 16;

/** A sender that waits for its turn to send bulk data. */
export interface WaitingSender {
  /** Whether it fills its frames, and its connection is fast enough for several in a row. */
  readonly allowsBursts: boolean;
  /** Sends about one frame. Returns the number of bytes. */
  go(): number;
}

/**
 * Schedules the bulk data of a node: round-robin, with a frame or a short burst per link. After 256 KiB, other events of the event loop run.
 *
 * libp2p does not schedule its streams. When a connection has room again, it notifies them one after the other, and the first stream with
 * enough data fills the connection. In a measurement with eight links that sent as fast as possible, a ninth could not be opened within
 * ten seconds. Bulk links therefore continue one turn of the event loop after the notification, when links with little data have sent it.
 */
export class BulkScheduler {
  /** The shorter one of the last two waits for other events, in ms. A single long one, such as a garbage collection, does not count. */
  othersMs = 0;
  readonly #runtime: Runtime;
  readonly #pacer: BulkPacer;
  readonly #waiting = new Set<WaitingSender>();
  #spentBytes = 0;
  #isTurnPending = false;
  #waitsSinceMs = 0;
  #lastWaitMs = 0;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
    this.#pacer = new BulkPacer(runtime);
  }

  /** Whether bulk data may be sent at once: no sender waits, and the limit of this turn is not reached. */
  get isFree(): boolean {
    return this.#waiting.size === 0 && this.#spentBytes < TURN_BYTES && this.#pacer.restMs === 0;
  }

  /** Records bulk data that was sent without waiting. */
  spend(bytes: number): void {
    this.#spend(bytes);
    this.#awaitTurn();
  }

  #spend(bytes: number): void {
    this.#spentBytes += bytes;
    this.#pacer.spend(bytes);
  }

  /** Records a small frame. Small frames never wait. */
  small(): void {
    this.#pacer.small();
  }

  /** Adds a sender to the end of the queue. A sender that already waits keeps its place. */
  join(waiting: WaitingSender): void {
    this.#waiting.add(waiting);
    this.#awaitTurn();
  }

  leave(waiting: WaitingSender): void {
    this.#waiting.delete(waiting);
  }

  #awaitTurn(): void {
    if (this.#isTurnPending) return;
    this.#isTurnPending = true;
    this.#waitsSinceMs = this.#runtime.now();
    const { restMs } = this.#pacer;
    if (restMs > 0) this.#runtime.setTimer(restMs, () => this.#take());
    else this.#runtime.yieldTo(() => this.#take());
  }

  /** Runs the waiting senders until the limit is reached. A sender that joins again in the meantime may run again. */
  #take(): void {
    this.#isTurnPending = false;
    if (this.#pacer.restMs > 0) {
      // Timers have a resolution of one millisecond and count from the start of the turn, so they may fire too early.
      this.#awaitTurn();
      return;
    }
    this.#spentBytes = 0;
    const extraBytes = this.#endWait();
    let sentBytes = 0;
    for (const waiting of this.#waiting) {
      if (this.#spentBytes >= TURN_BYTES || this.#pacer.restMs > 0) break;
      const bytes = this.#run(waiting);
      sentBytes += bytes;
      if (sentBytes > extraBytes) this.#spend(bytes);
    }
    if (sentBytes + this.#spentBytes > 0 || this.#waiting.size > 0) this.#awaitTurn();
    this.#waitsSinceMs = this.#runtime.now();
  }

  /**
   * Returns the bytes that the next sender may send in a row. They share a write to the socket, which saves a fifth of the CPU time with eight
   * receivers. All senders must allow that. Otherwise one with single frames would wait longer, and get a smaller share.
   */
  #burstBytes(): number {
    const { size } = this.#waiting;
    if (size > BURSTING_SENDERS_MAX || this.#pacer.isActive) return 0;
    for (const { allowsBursts } of this.#waiting) if (!allowsBursts) return 0;
    return Math.min(ROUND_BYTES / size, TURN_BYTES);
  }

  /** Lets a sender send a frame or a burst. Returns the number of bytes. */
  #run(sender: WaitingSender): number {
    const burstBytes = this.#burstBytes();
    this.#waiting.delete(sender);
    for (let sentBytes = 0; ;) {
      const bytes = sender.go();
      sentBytes += bytes;
      if (bytes === 0 || sentBytes + bytes > burstBytes || !this.#waiting.delete(sender)) return sentBytes;
    }
  }

  /** Measures the wait for this turn. Returns the bytes that a busy process may send beyond the limits. */
  #endWait(): number {
    const waitMs = this.#runtime.now() - this.#waitsSinceMs;
    this.othersMs = Math.min(waitMs, this.#lastWaitMs);
    this.#lastWaitMs = waitMs;
    return Math.min((TURN_BYTES * this.othersMs) / BUSY_MS, TURN_BYTES_MAX) - TURN_BYTES;
  }
}
