import type { Runtime } from '@mosaik/primitives';

/** Time for which small messages may wait behind the bulk data of their connection, in ms. On a longer path, it is one round trip. */
const QUEUE_MS = 120;
/** Data of up to this size arrives at once on any path, because a TLS record is decrypted as a whole. */
const RECORD_BYTES = 16 * 1024;
/** Delay of the receiver that does not make the path seem faster than it is, in ms. */
const JITTER_MS = 20;
/** A smaller window could not show that the path is fast. */
export const SEND_WINDOW_BYTES_MIN: number = 2 * RECORD_BYTES;
/**
 * Up to this size, the window keeps half of its peak unless that adds more than {@link KEPT_MS}. The delay may be caused by other traffic,
 * and each reduction would then lower the rate and lead to the next one.
 */
const KEPT_BYTES = 256 * 1024;
const KEPT_MS = 500;
/** Number of turns of the event loop that data can take from a link to the socket, and its answer back. They are a part of the round trip. */
const TURNS_PER_ROUND_TRIP = 5;
const PINGS_PER_WINDOW = 4;
/** Maximum distance of pings while answers are late. The streams may use only a part of the window, and each burst needs several pings. */
const LATE_PING_BYTES = 128 * 1024;
/** Maximum number of unanswered pings. Control frames cause pings, too, and are sent beyond the window. */
const PINGS_MAX = 64;
/** Time without an answer after which the peer seems to have stopped reading, in ms. */
const STUCK_MS = 5_000;
/** Number of recent arrivals from which the rate is computed. */
const ARRIVALS_MAX = 12;

/** A position in the data of the connection, and when it was sent or has arrived. */
interface TimedOffset {
  readonly offset: number;
  readonly atMs: number;
}

interface SendWindowOptions {
  readonly runtime: Pick<Runtime, 'now'>;
  /** The shortest round trip of the connection, or undefined before the first. */
  readonly rttMs: () => number | undefined;
  /** The usual duration of a turn of this event loop. Default 0. */
  readonly turnMs?: () => number;
  /** The first and smallest window. */
  readonly minBytes: number;
  /** Sends a ping behind all previous data. */
  readonly ping: () => void;
}

/**
 * Limits the bulk data in flight on a connection, because small messages wait behind it. See decision 47.
 *
 * The answer to a ping acknowledges all earlier data, and reports when it has arrived. The window is what the path carries at its highest
 * recent rate in a round trip and {@link QUEUE_MS}, as in BBR (Cardwell et al., 2016). A busy event loop sends and reads in bursts,
 * which still show that rate.
 */
export class SendWindow {
  sentBytes = 0;
  acknowledgedBytes = 0;
  readonly #options: SendWindowOptions;
  /** Unanswered pings. Invariant: there is one whenever the window is full. */
  readonly #pings: TimedOffset[] = [];
  #lastPing: TimedOffset = { offset: 0, atMs: 0 };
  /** Answered pings, with the times of the peer's clock. */
  readonly #arrivals: TimedOffset[] = [];
  /** The highest rate up to each of them. The first arrival of a burst only measures the pause before it. */
  readonly #rates: number[] = [];
  readonly #waiting = new Set<() => void>();
  #bytes: number;
  #peakBytes = 0;
  #isLifted = false;
  /** Whether the last answer has taken longer than intended. */
  #isLate = false;
  #answeredAtMs = 0;

  constructor(options: SendWindowOptions) {
    this.#options = options;
    this.#bytes = options.minBytes;
  }

  get isFull(): boolean {
    return !this.#isLifted && this.sentBytes - this.acknowledgedBytes >= this.#bytes;
  }

  /** Whether the peer has stopped answering, so that no link will get its turn. */
  get isStuck(): boolean {
    const nowMs = this.#options.runtime.now();
    return nowMs - Math.max(this.#answeredAtMs, this.#pings[0]?.atMs ?? nowMs) > STUCK_MS;
  }

  /** Maximum number of bytes that one link sends in its turn. */
  get pieceBytes(): number {
    return Math.ceil(this.#bytes / PINGS_PER_WINDOW);
  }

  /** Number of bytes that one link can send now, or in its next turn. */
  get roomBytes(): number {
    return Math.max(this.pieceBytes, Math.ceil(this.#bytes) - this.sentBytes + this.acknowledgedBytes);
  }

  /** Calls `onRoom` once when the window is no longer full. Callers keep their order. */
  wait(onRoom: () => void): void {
    this.#waiting.add(onRoom);
  }

  /** Ends a {@link SendWindow.wait}. */
  leave(onRoom: () => void): void {
    this.#waiting.delete(onRoom);
  }

  /** Counts data that was written to the connection. */
  sent(bytes: number): void {
    this.sentBytes += bytes;
    const newBytes = this.sentBytes - this.#lastPing.offset;
    if (newBytes < SEND_WINDOW_BYTES_MIN / PINGS_PER_WINDOW || this.#pings.length >= PINGS_MAX) return;
    const atMs = this.#options.runtime.now();
    const isDue = newBytes >= this.pieceBytes || (this.#isLate && newBytes >= LATE_PING_BYTES);
    // The time matters if a path with a large window becomes slow.
    if (!isDue && atMs - this.#lastPing.atMs < QUEUE_MS) return;
    this.#lastPing = { offset: this.sentBytes, atMs };
    this.#pings.push(this.#lastPing);
    this.#options.ping();
  }

  /**
   * Handles the answer to the oldest ping. Returns false if there is none.
   *
   * @param arrivedAtMs time of the peer's clock, modulo 2^32.
   */
  answered(arrivedAtMs: number): boolean {
    const ping = this.#pings.shift();
    if (ping === undefined) return false;
    this.#answeredAtMs = this.#options.runtime.now();
    const pathMs = this.#options.rttMs() ?? 0;
    const ownMs = TURNS_PER_ROUND_TRIP * (this.#options.turnMs?.() ?? 0);
    const targetMs = ownMs + pathMs + Math.max(QUEUE_MS, pathMs);
    const rate = this.#measure({ offset: ping.offset, atMs: arrivedAtMs });
    // If answers are in time, a low rate only shows that there was little to send.
    this.#isLate = this.#answeredAtMs - ping.atMs > targetMs;
    const keptBytes = Math.min(KEPT_BYTES, this.#peakBytes / 2, rate * (targetMs + KEPT_MS));
    this.#bytes = Math.max(rate * targetMs, keptBytes, this.#isLate ? this.#options.minBytes : this.#bytes);
    this.#peakBytes = Math.max(this.#peakBytes, this.#bytes);
    this.acknowledgedBytes = ping.offset;
    // A smaller window may need another ping.
    this.sent(0);
    if (!this.isFull) this.#wake();
    return true;
  }

  /** Ends the limit because the connection closes. The operating system still delivers what was written to the socket by then. */
  lift(): void {
    this.#isLifted = true;
    this.#wake();
  }

  #wake(): void {
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const onRoom of waiting) onRoom();
  }

  /** Records an arrival. Returns the highest rate between recent ones, in bytes per ms. */
  #measure(arrival: TimedOffset): number {
    if (this.#arrivals.push(arrival) > ARRIVALS_MAX) this.#arrivals.shift();
    const rateSince = ({ offset, atMs }: TimedOffset): number =>
      (arrival.offset - offset - RECORD_BYTES) / (((arrival.atMs - atMs) >>> 0) + JITTER_MS);
    if (this.#rates.push(Math.max(...this.#arrivals.map(rateSince))) > ARRIVALS_MAX) this.#rates.shift();
    return Math.max(...this.#rates);
  }
}
