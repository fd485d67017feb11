import { InvalidArgumentError, requireKnownOptions, requirePositive } from '@mosaik/primitives';

/** Options for bonds between nodes. Durations are in ms. Members may use different values. */
export interface BondOptions {
  /** Maximum duration of a handshake. Default 5000. */
  readonly handshakeTimeoutMs?: number;
  /** Maximum delay before the first reconnection attempt. It doubles with each attempt, up to `retryMaxMs`. Default 100. */
  readonly retryBaseMs?: number;
  /** Maximum delay between two reconnection attempts. Default 3000. */
  readonly retryMaxMs?: number;
  /** Maximum number of peers that this node has bonds with, over all groups. Further peers, except voters, are refused with code 30429. Default 2048. */
  readonly maxPeers?: number;
  /** Maximum number of concurrent handshakes that other nodes have started. Further ones are refused with code 30429. Default 256. */
  readonly maxHandshakes?: number;
}

export type BondSettings = Required<BondOptions>;

/**
 * Validates the options and fills in the defaults.
 *
 * @throws {InvalidArgumentError} when an option is out of range or does not exist.
 */
export function bondSettings(options: BondOptions = {}): BondSettings {
  const settings = {
    handshakeTimeoutMs: options.handshakeTimeoutMs ?? 5_000,
    retryBaseMs: options.retryBaseMs ?? 100,
    retryMaxMs: options.retryMaxMs ?? 3_000,
    maxPeers: options.maxPeers ?? 2_048,
    maxHandshakes: options.maxHandshakes ?? 256,
  };
  requireKnownOptions(options, settings, 'bonds');
  for (const [name, value] of Object.entries(settings)) requirePositive(name, value);
  if (settings.retryMaxMs < settings.retryBaseMs)
    throw new InvalidArgumentError(
      'retryMaxMs',
      `must be at least retryBaseMs (${settings.retryBaseMs})`,
      settings.retryMaxMs,
    );
  return settings;
}
