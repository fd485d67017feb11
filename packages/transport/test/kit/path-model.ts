import { SEND_WINDOW_BYTES_MIN, SendWindow } from '../../src/libp2p/channels/send-window.ts';

const FRAME_BYTES = 64 * 1024;
const PING_BYTES = 34;
/** The peer's clock overflows during each run. */
const CLOCK_OFFSET_MS = 2 ** 32 - 7_000;

/** One direction of a path, with an unlimited queue. */
export interface Line {
  bytesPerMs: number;
  delayMs: number;
  freeAtMs: number;
}

export interface FlowOptions {
  readonly there: Line;
  readonly back: Line;
  /** Returns the time at which the receiver reads data that has arrived. Default: at once. */
  readonly readAtMs?: (arrivedAtMs: number) => number;
  /** Whether the receiver reports no times. */
  readonly isOld?: boolean;
  /** What the windows of the streams allow in flight. Default 4 MiB. */
  readonly creditBytes?: number;
}

export const lineOf = (bytesPerMs: number, rttMs: number): Line => ({
  bytesPerMs,
  delayMs: rttMs / 2,
  freeAtMs: 0,
});

/** Connections that always have data to send, in virtual time. */
export class PathModel {
  #nowMs = 0;
  readonly #events: { readonly atMs: number; readonly run: () => void }[] = [];
  readonly #windows: SendWindow[] = [];
  #longestRttMs = 0;

  add({ there, back, readAtMs = (atMs) => atMs, isOld, ...options }: FlowOptions): void {
    let { creditBytes = 4 * 2 ** 20 } = options;
    const rttMs = there.delayMs + back.delayMs;
    let lastReadMs = 0;
    const ping = (): void => {
      const sentAtMs = this.#nowMs;
      lastReadMs = Math.max(lastReadMs, readAtMs(this.#carry(there, PING_BYTES)));
      const reportedMs = isOld ? 0xffff_ffff : (lastReadMs + CLOCK_OFFSET_MS) >>> 0;
      const onAnswer = (): void => {
        this.#longestRttMs = Math.max(this.#longestRttMs, this.#nowMs - sentAtMs);
        window.answered(reportedMs);
      };
      this.#at(lastReadMs, () => this.#at(this.#carry(back, PING_BYTES), onAnswer));
    };
    const window = new SendWindow({
      runtime: { now: () => this.#nowMs },
      rttMs: () => rttMs,
      ping,
      minBytes: SEND_WINDOW_BYTES_MIN,
    });
    const sendSoon = (): void => this.#at(this.#nowMs + 0.1, send);
    const send = (): void => {
      while (!window.isFull && creditBytes > 0) {
        const bytes = Math.min(FRAME_BYTES, window.pieceBytes);
        creditBytes -= bytes;
        this.#at(readAtMs(this.#carry(there, bytes)) + back.delayMs, () => {
          if (creditBytes <= 0) sendSoon();
          creditBytes += bytes;
        });
        window.sent(bytes);
      }
      if (window.isFull) window.wait(sendSoon);
    };
    this.#windows.push(window);
    send();
  }

  /** Lets time pass. Returns the rate of each connection in bytes per ms, and the longest round trip. */
  run(durationMs: number): { readonly rates: readonly number[]; readonly longestRttMs: number } {
    const before = this.#windows.map(({ acknowledgedBytes }) => acknowledgedBytes);
    const endMs = this.#nowMs + durationMs;
    this.#longestRttMs = 0;
    while (this.#events[0] !== undefined && this.#events[0].atMs <= endMs) {
      const { atMs, run } = this.#events.shift()!;
      this.#nowMs = atMs;
      run();
    }
    this.#nowMs = endMs;
    const rates = this.#windows.map(
      ({ acknowledgedBytes }, at) => (acknowledgedBytes - before[at]!) / durationMs,
    );
    return { rates, longestRttMs: this.#longestRttMs };
  }

  /** Returns the time of arrival. */
  #carry(line: Line, bytes: number): number {
    line.freeAtMs = Math.max(line.freeAtMs, this.#nowMs) + bytes / line.bytesPerMs;
    return line.freeAtMs + line.delayMs;
  }

  #at(atMs: number, run: () => void): void {
    this.#events.splice(this.#events.findLastIndex((event) => event.atMs <= atMs) + 1, 0, { atMs, run });
  }
}
