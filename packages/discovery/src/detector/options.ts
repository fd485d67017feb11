import { InvalidArgumentError, requireInteger, requireKnownOptions } from '@mosaik/primitives';
import type { DetectorOptions } from './contract.ts';

/** Defaults for a local network. Their {@link detectionBoundMs} is 5000. */
export const detectorDefaults: DetectorOptions = {
  probeIntervalMs: 2000,
  probeTimeoutMs: 500,
  indirectProbes: 3,
  suspicionMs: 2000,
  confirmedSuspicionMs: 2000,
  lostSuspicionMs: 1000,
};

/** Number of other nodes that must suspect a peer for the shortest suspicion time (Lifeguard §IV-B, K). */
export const CONFIRMATIONS_NEEDED = 2;

/** Share of the probe timeout after which a helper gives up, so that its negative reply arrives in time (Lifeguard §IV-A: 80 %). */
const NACK_SHARE = 0.8;

/**
 * Applies the defaults and validates the result.
 *
 * @throws {InvalidArgumentError} when a time is not above 0, `confirmedSuspicionMs` exceeds `suspicionMs`, or `indirectProbes` is not an
 * integer of at least 0.
 */
export function resolveDetectorOptions(options: Partial<DetectorOptions> = {}): DetectorOptions {
  requireKnownOptions(options, detectorDefaults, 'detector');
  const resolved = { ...detectorDefaults };
  for (const name of Object.keys(resolved) as (keyof DetectorOptions)[]) {
    const value = options[name];
    if (value !== undefined) Object.assign(resolved, { [name]: required(name, value) });
  }
  if (resolved.confirmedSuspicionMs > resolved.suspicionMs) {
    throw new InvalidArgumentError(
      'confirmedSuspicionMs',
      `must be at most suspicionMs (${resolved.suspicionMs})`,
      resolved.confirmedSuspicionMs,
    );
  }
  return resolved;
}

function required(name: keyof DetectorOptions, value: number): number {
  if (name === 'indirectProbes') return requireInteger(name, 0, value);
  if (Number.isFinite(value) && value > 0) return value;
  throw new InvalidArgumentError(name, 'must be a finite number above 0', value);
}

/** Returns the time in ms after which a helper gives up its probe and replies that the target did not answer. */
export function nackAfterMs(options: Pick<DetectorOptions, 'probeTimeoutMs'>): number {
  return options.probeTimeoutMs * NACK_SHARE;
}

/**
 * Returns the maximum time in ms between a crash and the moment when a neighbour declares the crashed peer dead. It holds for a healthy
 * neighbour that receives no suspicions from other nodes:
 *
 *     probeIntervalMs        the peer answered a probe just before the crash
 *     + probeTimeoutMs       direct probe
 *     + probeTimeoutMs       indirect probes
 *     + suspicionMs          time to refute the suspicion
 *
 * The two probes together last for at least 1.5 round trips to the peer. The time for spreading the rumour comes on top.
 * With a health score h > 0, all terms except the first are multiplied by min(h + 1, 4).
 * When only the process ends, its connections break and new ones are refused. It is then declared dead after `lostSuspicionMs` and a few
 * round trips.
 */
export function detectionBoundMs(options: DetectorOptions): number {
  return options.probeIntervalMs + 2 * options.probeTimeoutMs + options.suspicionMs;
}

/** State that the duration of a suspicion depends on. */
export interface SuspicionState {
  /** Whether the connection to the peer was lost and a new one refused. */
  readonly isLost: boolean;
  /** Number of other nodes that suspect the same version of the peer. */
  readonly confirmations: number;
  /** The multiplier of this node's timeouts, see `Health.factor`. */
  readonly factor: number;
}

/**
 * Returns the time in ms that a suspected peer has to refute the suspicion. Each other node that suspects the same version shortens it,
 * from `suspicionMs` to `confirmedSuspicionMs`, as in Lifeguard §IV-B: max − (max − min) · log(C + 1) / log(K + 1), but not below min.
 */
export function suspicionTimeMs(options: DetectorOptions, state: SuspicionState): number {
  const { suspicionMs, confirmedSuspicionMs, lostSuspicionMs } = options;
  const confirmed = Math.min(state.confirmations, CONFIRMATIONS_NEEDED);
  const share = Math.log(confirmed + 1) / Math.log(CONFIRMATIONS_NEEDED + 1);
  const silentMs = suspicionMs - (suspicionMs - confirmedSuspicionMs) * share;
  return state.factor * (state.isLost ? Math.min(lostSuspicionMs, silentMs) : silentMs);
}
