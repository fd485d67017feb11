import { jitter, type Runtime } from '@mosaik/primitives';
import type { BondSettings } from './options.ts';

/** Number of missed heartbeats after which a peer counts as silent. Idle groups wake up then. */
const SILENT_BEATS = 2;

/** Time without a message after which a peer counts as silent, in ms. */
export function silentAfterMs({ beatIntervalMs }: Pick<BondSettings, 'beatIntervalMs'>): number {
  return SILENT_BEATS * beatIntervalMs;
}

interface HeartbeatOptions {
  readonly runtime: Runtime;
  readonly settings: BondSettings;
  /** Interval between calls of `tick`, in ms. A heartbeat is sent with the tick closest to its due time. */
  readonly lookEveryMs: number;
  /** Number of messages sent so far. Any message counts as a heartbeat. */
  readonly sentMessages: () => number;
  readonly beat: () => void;
}

/** Sends heartbeats to one peer while it watches this node, and detects its silence while this node watches it. Both watch at first. */
export class Heartbeat {
  readonly #options: HeartbeatOptions;
  #receivedAtMs: number;
  #silentAfterMs: number;
  #beatDueAtMs = 0;
  #sentMessages = 0;
  #isSilent = false;
  #isWatching = true;
  #isWatched = true;

  constructor(options: HeartbeatOptions) {
    this.#options = options;
    this.#receivedAtMs = options.runtime.now();
    this.#silentAfterMs = silentAfterMs(options.settings);
  }

  /** Whether the peer had missed heartbeats at the last tick. */
  get isSilent(): boolean {
    return this.#isSilent;
  }

  /** Time since the last message of the peer, in ms. It only passes while this node watches the peer. */
  get silentMs(): number {
    return this.#isWatching ? this.#options.runtime.now() - this.#receivedAtMs : 0;
  }

  /** Whether either side watches the other. */
  get needsTicks(): boolean {
    return this.#isWatching || this.#isWatched;
  }

  /** Records the peer's interval between heartbeats. If it is longer than this node's, the peer would otherwise be silent before each one. */
  expect(theirs: Pick<BondSettings, 'beatIntervalMs'>): void {
    this.#silentAfterMs = Math.max(this.#silentAfterMs, silentAfterMs(theirs));
  }

  /** Starts or stops watching the peer. Returns whether this is a change, which the peer has to know. */
  watch(isWatching: boolean): boolean {
    if (isWatching === this.#isWatching) return false;
    this.#isWatching = isWatching;
    this.received();
    return true;
  }

  /** Records whether the peer watches this node. */
  watched(isWatched: boolean): void {
    if (isWatched && !this.#isWatched) {
      // Messages from before the request do not replace the first heartbeat.
      this.#sentMessages = this.#options.sentMessages();
      this.#beatDueAtMs = 0;
    }
    this.#isWatched = isWatched;
  }

  received(): void {
    this.#receivedAtMs = this.#options.runtime.now();
  }

  /** Excludes a time during which this process was suspended and read no messages. */
  suspended(forMs: number): void {
    this.#receivedAtMs = Math.min(this.#receivedAtMs + forMs, this.#options.runtime.now());
  }

  /** Returns whether the peer has become silent since the last call. */
  takeSilence(nowMs: number): boolean {
    const wasSilent = this.#isSilent;
    this.#isSilent = this.#isWatching && nowMs - this.#receivedAtMs >= this.#silentAfterMs;
    return this.#isSilent && !wasSilent;
  }

  /** Sends a heartbeat if one is due and no other message was sent. */
  tick(nowMs: number): void {
    if (!this.#isWatched) return;
    const { sentMessages, beat, lookEveryMs } = this.#options;
    const isOther = sentMessages() !== this.#sentMessages;
    if (!isOther && nowMs + lookEveryMs / 2 < this.#beatDueAtMs) return;
    if (!isOther) beat();
    this.#sentMessages = sentMessages();
    const { runtime, settings } = this.#options;
    this.#beatDueAtMs = nowMs + jitter(runtime, settings.beatIntervalMs);
  }
}
