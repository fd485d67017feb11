import type { Runtime } from '@mosaik/primitives';
import type { BondSettings } from './options.ts';

/** Number of missed heartbeats after which a peer counts as silent. Idle groups wake up then. */
const SILENT_BEATS = 2;

/** Share of the interval by which a heartbeat may be early, or is delayed at random. */
const JITTER = 0.1;

/** Time without a message after which a peer counts as silent, in ms. */
export function silentAfterMs({ beatIntervalMs }: Pick<BondSettings, 'beatIntervalMs'>): number {
  return SILENT_BEATS * beatIntervalMs;
}

interface HeartbeatOptions {
  readonly runtime: Runtime;
  readonly settings: BondSettings;
  readonly beat: () => void;
}

/**
 * Sends heartbeats to one peer while it watches this node, and detects its silence while this node watches it. Both watch at first.
 *
 * An idle process mostly pays for waking up. A heartbeat is therefore sent a little early if the process is awake anyway, for example
 * because it has received one.
 */
export class Heartbeat {
  readonly #options: HeartbeatOptions;
  #receivedAtMs: number;
  #silentAfterMs: number;
  #sentAtMs = Number.NEGATIVE_INFINITY;
  /** Time between the last sent message and the next heartbeat, in ms. */
  #intervalMs: number;
  #isSilent = false;
  #isWatching = true;
  #isWatched = true;

  constructor(options: HeartbeatOptions) {
    this.#options = options;
    this.#receivedAtMs = options.runtime.now();
    this.#silentAfterMs = silentAfterMs(options.settings);
    this.#intervalMs = options.settings.beatIntervalMs;
  }

  /** Whether the peer had missed heartbeats at the last tick. */
  get isSilent(): boolean {
    return this.#isSilent;
  }

  /** Time since the last message of the peer, in ms. It only passes while this node watches the peer. */
  get silentMs(): number {
    return this.#isWatching ? this.#options.runtime.now() - this.#receivedAtMs : 0;
  }

  /** Monotonic time at which the next tick is needed. Infinite if neither side watches the other. */
  get tickDueAtMs(): number {
    const beatAtMs = this.#isWatched ? this.#sentAtMs + this.#intervalMs : Number.POSITIVE_INFINITY;
    if (!this.#isWatching || this.#isSilent) return beatAtMs;
    const { runtime, settings } = this.#options;
    const silentAtMs = this.#receivedAtMs + this.#silentAfterMs;
    // An earlier tick reveals whether this process was suspended, and lets it read its messages before the peer counts as silent.
    const earlierMs = silentAtMs - settings.beatIntervalMs / 2;
    return Math.min(beatAtMs, runtime.now() < earlierMs ? earlierMs : silentAtMs);
  }

  /** Whether a tick would send a heartbeat now. */
  get mayBeat(): boolean {
    const { runtime, settings } = this.#options;
    return this.#isWatched && runtime.now() >= this.#sentAtMs + (1 - JITTER) * settings.beatIntervalMs;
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
    // Messages from before the request do not replace the first heartbeat.
    if (isWatched && !this.#isWatched) this.#sentAtMs = Number.NEGATIVE_INFINITY;
    this.#isWatched = isWatched;
  }

  /** Records that a message was sent. Any message counts as a heartbeat. */
  sent(): void {
    this.#sentAtMs = this.#options.runtime.now();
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
    this.#isSilent = this.#isWatching && nowMs >= this.#receivedAtMs + this.#silentAfterMs;
    return this.#isSilent && !wasSilent;
  }

  /** Sends a heartbeat if one is due or almost due. */
  tick(): void {
    if (!this.mayBeat) return;
    const { runtime, settings, beat } = this.#options;
    this.sent();
    this.#intervalMs = settings.beatIntervalMs * (1 + JITTER * runtime.random());
    beat();
  }
}
