import {
  type AllOptions,
  encodeCbor,
  InvalidArgumentError,
  requireInteger,
  requireSwitches,
  type WaitOptions,
} from '@mosaik/primitives';
import type { Writer } from '../definition.ts';
import type { LeaseTerms } from '../state/lease.ts';
import type { SortKey } from '../state/sort-key.ts';

/** Maximum size of the encoded key of an entry with a lease. The leader must be able to send it in the command that ends the lease. */
const KEY_BYTES_MAX = 64 * 1024;

/** Lifetime of an entry. Each later write to the entry replaces it. */
export interface LeaseOptions {
  /**
   * Removes the entry when this handle is closed, when this process ends, or when this node has been missing from the catalog for `graceMs`.
   * In the last case, the entry is added again when the node is back, unless another one has its key by then. Default false.
   */
  readonly whileAlive?: boolean | undefined;
  /** For `whileAlive`: the time in milliseconds for which this node may be disconnected. Default 5,000. */
  readonly graceMs?: number | undefined;
  /** Removes the entry after this time in milliseconds, unless it is written again. Default: never. */
  readonly forMs?: number | undefined;
}

/** Options of a write that can have a lease. */
export const LEASE_OPTIONS: AllOptions<WaitOptions & LeaseOptions> = {
  signal: true,
  whileAlive: true,
  graceMs: true,
  forMs: true,
};

/** @throws {InvalidArgumentError} when a duration is out of range, or the key is too long for a lease. */
export function leaseOf(
  writer: Writer,
  key: SortKey,
  { whileAlive = false, graceMs, forMs }: LeaseOptions,
): { readonly lease?: LeaseTerms } {
  requireSwitches({ whileAlive });
  if (forMs !== undefined) requireInteger('forMs', 1, forMs);
  if (graceMs !== undefined) requireInteger('graceMs', 1, graceMs);
  if (!whileAlive && forMs === undefined) return {};
  const { length } = encodeCbor(key);
  if (length > KEY_BYTES_MAX)
    throw new InvalidArgumentError(
      'key',
      `must have at most ${KEY_BYTES_MAX} bytes with forMs or whileAlive`,
      length,
      {
        remedy: 'Use a map with a shorter key, and put the rest into the value',
      },
    );
  return {
    lease: {
      ...(forMs === undefined ? {} : { forMs }),
      ...(whileAlive ? { process: writer.process } : {}),
      ...(whileAlive && graceMs !== undefined ? { graceMs } : {}),
    },
  };
}
