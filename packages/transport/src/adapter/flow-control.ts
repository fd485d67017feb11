import type { Runtime } from '@mosaik/primitives';

/** Bytes that all busy streams of a connection may have in flight together, if the peer is close. */
const SHARED_BYTES = 1024 * 1024;

/** Largest window of a stream. A paused stream with more unread data would exceed libp2p's read buffer, and be reset. */
export const STREAM_WINDOW_BYTES_MAX: number = 4 * 1024 * 1024;

/** Minimum window, large enough for one frame of a link. */
const WINDOW_BYTES_MIN = 64 * 1024;

/**
 * The receiver sends a window update when this share of the window is used, and at the latest when it is this share of
 * {@link SHARED_BYTES}. With one half, a distant sender could only use half of its window: the first update is sent a little later than at
 * one half, so the remaining data does not reach the threshold for the next one.
 */
const UPDATE_SHARE = 3 / 8;

/**
 * A slow stream also gets a window update when it has used this many bytes, and the last update is {@link SLOW_UPDATE_MS} old. The sender sees
 * no other sign of progress, and would take the reader for a stalled one.
 */
const SLOW_UPDATE_BYTES = 16 * 1024;
const SLOW_UPDATE_MS = 1_000;

/** A window holds the data of this many round trips. With one, the sender would wait for each window update. */
const ROUND_TRIPS = 2;

/** On a slow connection, a window grows only to the data that arrives in this time and in {@link ROUND_TRIPS}. Small messages wait behind it. */
const QUEUE_MS = 250;

/** Increase of the round trip from which windows shrink, in ms. Without it, a stream may only be slow because its sender has little data. */
const CONGESTED_MS = 100;

/**
 * While a window shrinks, half of the used bytes are granted again, and at least this many in each ms. A sender sees progress only in whole
 * frames of 64 KiB, and would otherwise take the reader for a stalled one.
 */
const SHRINKING_BYTES_PER_MS = 24;

/** A stream is busy if it has needed a window update within this time. */
const EPOCH_MS = 100;

/** Minimum time over which a rate is measured, as a single read from the socket is not representative. */
const SAMPLE_MS = 2;

/** Factor by which a measured rate decreases when the next sample is lower. */
const RATE_DECAY = 0.75;

/** Yamux's state of an open stream. A stream that is still being opened has to send flags with its window updates. */
export const ESTABLISHED = 3;

interface WindowsOptions {
  readonly runtime: Runtime;
  /** The shortest round trip measured on the connection, or undefined before the first. */
  readonly rttMs: () => number | undefined;
  /** The recent round trip, which includes the time in queues. Default: unknown. */
  readonly recentRttMs?: () => number | undefined;
  /** Bytes that all busy streams of the connection may have in flight together, if the peer is close. Default {@link SHARED_BYTES}. */
  readonly sharedBytes?: number;
  /** Minimum window of a stream. Default {@link WINDOW_BYTES_MIN}. */
  readonly minWindowBytes?: number;
  /** Maximum window of a stream. Default {@link STREAM_WINDOW_BYTES_MAX}. */
  readonly streamWindowBytes?: number;
}

/** The members of a Yamux 8.0.16 stream that {@link FlowControl} uses. */
interface YamuxStream {
  sendWindowUpdate: () => void;
  getRTT: () => number;
  recvWindow: number;
  recvWindowCapacity: number;
  readonly state: number;
  /** A paused stream grants nothing, so its window must not change. */
  readonly paused?: boolean;
}

/** How fast a stream has been read recently. */
interface Pace {
  sinceMs: number;
  bytes: number;
  bytesPerMs: number;
  epoch: number;
}

/**
 * Limits the data that a peer has in flight to this node on the streams of one connection.
 *
 * A small message has to wait for all data in flight, which is in buffers of the kernel and of the network. Busy streams therefore share
 * {@link SHARED_BYTES}. A stream gets a larger window only if the distance requires it: twice the data that it receives during a round
 * trip, up to `streamWindowBytes`. Yamux's own algorithm measures time in whole milliseconds, so it treats nearby peers as distant ones and
 * gives each stream the maximum. A slow stream gets less than its share, because 1 MiB takes 8 s at 1 Mbit/s.
 *
 * Each window update costs an encrypted message and a write. With one after every read, they take a fifth of the time
 * that a receiver spends on bulk data. The specification requires only that the window does not run empty, so this class sends an update
 * when {@link UPDATE_SHARE} of the window is used.
 */
export class FlowControl {
  readonly #options: Required<WindowsOptions>;
  #epoch = 0;
  #busy = 0;
  #busyBefore = 0;

  constructor(options: WindowsOptions) {
    this.#options = {
      recentRttMs: () => undefined,
      sharedBytes: SHARED_BYTES,
      minWindowBytes: WINDOW_BYTES_MIN,
      streamWindowBytes: STREAM_WINDOW_BYTES_MAX,
      ...options,
    };
  }

  /** Takes control of the window of a stream. A stream without the expected members is left unchanged. */
  tune(candidate: object): void {
    if (!isYamux(candidate)) return;
    const stream = candidate;
    const { sendWindowUpdate } = stream;
    const pace: Pace = { sinceMs: this.#options.runtime.now(), bytes: 0, bytesPerMs: 0, epoch: -1 };
    // Disables Yamux's own window growth, which depends on this value.
    stream.getRTT = () => -1;
    stream.sendWindowUpdate = (): void => {
      if (stream.state === ESTABLISHED && !stream.paused) {
        const usedBytes = stream.recvWindow - stream.recvWindowCapacity;
        const isLow = usedBytes >= Math.min(stream.recvWindow, this.#options.sharedBytes) * UPDATE_SHARE;
        if (!isLow && !this.#isSlow(pace, usedBytes)) return;
        stream.recvWindow = this.#windowFor(pace, usedBytes, stream.recvWindowCapacity);
      }
      sendWindowUpdate.call(stream);
    };
  }

  #isSlow(pace: Pace, usedBytes: number): boolean {
    return usedBytes >= SLOW_UPDATE_BYTES && this.#options.runtime.now() - pace.sinceMs >= SLOW_UPDATE_MS;
  }

  #windowFor(pace: Pace, usedBytes: number, unusedBytes: number): number {
    const { runtime, rttMs, recentRttMs, sharedBytes, minWindowBytes, streamWindowBytes } = this.#options;
    const nowMs = runtime.now();
    const share = sharedBytes / this.#countBusy(pace, nowMs);
    const tripMs = rttMs() ?? 0;
    const sampleMs = Math.max(SAMPLE_MS, tripMs);
    const isCongested = (recentRttMs() ?? 0) - tripMs > CONGESTED_MS;
    const shrinking = Math.max(usedBytes / 2, SHRINKING_BYTES_PER_MS * (nowMs - pace.sinceMs));
    const leastGrant = isCongested ? Math.min(usedBytes, shrinking) : usedBytes;
    measure(pace, usedBytes, nowMs, sampleMs);
    // Without the unfinished sample, a window would grow a round trip later.
    const bytesPerMs = Math.max(pace.bytesPerMs, pace.bytes / sampleMs);
    const onPath = ROUND_TRIPS * tripMs * bytesPerMs;
    const useful = Math.max(onPath + QUEUE_MS * bytesPerMs, unusedBytes + leastGrant);
    const wanted = Math.max(minWindowBytes, onPath, Math.min(share, useful));
    return Math.floor(Math.min(streamWindowBytes, wanted));
  }

  /** Returns the number of busy streams, including this one. */
  #countBusy(pace: Pace, nowMs: number): number {
    const epoch = Math.floor(nowMs / EPOCH_MS);
    if (epoch !== this.#epoch) {
      this.#busyBefore = epoch === this.#epoch + 1 ? this.#busy : 0;
      this.#busy = 0;
      this.#epoch = epoch;
    }
    if (pace.epoch !== epoch) {
      pace.epoch = epoch;
      this.#busy++;
    }
    return Math.max(this.#busy, this.#busyBefore);
  }
}

function measure(pace: Pace, bytes: number, nowMs: number, sampleMs: number): void {
  pace.bytes += bytes;
  const elapsedMs = nowMs - pace.sinceMs;
  if (elapsedMs < sampleMs) return;
  pace.bytesPerMs = Math.max(pace.bytes / elapsedMs, pace.bytesPerMs * RATE_DECAY);
  pace.bytes = 0;
  pace.sinceMs = nowMs;
}

function isYamux(candidate: object): candidate is YamuxStream {
  const { sendWindowUpdate, getRTT, recvWindow, recvWindowCapacity, state } =
    candidate as Partial<YamuxStream>;
  const hasCalls = typeof sendWindowUpdate === 'function' && typeof getRTT === 'function';
  return hasCalls && [recvWindow, recvWindowCapacity, state].every(Number.isInteger);
}
