import { type AllOptions, requireInteger, type WaitOptions } from '@mosaik/primitives';
import type { Writer } from '../definition.ts';
import type { LeaseTerms } from '../state/lease.ts';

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

/** @throws {InvalidArgumentError} when a duration is out of range. */
export function leaseOf(
  writer: Writer,
  { whileAlive = false, graceMs, forMs }: LeaseOptions,
): { readonly lease?: LeaseTerms } {
  if (forMs !== undefined) requireInteger('forMs', 1, forMs);
  if (graceMs !== undefined) requireInteger('graceMs', 1, graceMs);
  if (!whileAlive && forMs === undefined) return {};
  return {
    lease: {
      ...(forMs === undefined ? {} : { forMs }),
      ...(whileAlive ? { process: writer.process } : {}),
      ...(whileAlive && graceMs !== undefined ? { graceMs } : {}),
    },
  };
}
