import type { Network } from 'mosaik';
import { inTurns, systemRuntime } from 'mosaik/primitives';

/** Work that grows with a size. */
export interface Load {
  /** Number of processes that run the load together. Default 1. */
  readonly nodes?: number;
  /** Writes a file, in a process that is then killed. */
  readonly write?: (node: Network, file: string) => Promise<unknown>;
  /** Returns the work whose pauses are measured. */
  readonly prepare: (node: Network, file: string) => Promise<() => Promise<unknown>>;
}

export const ALONE = { consensus: { founders: 1 } };

/** Makes synchronous calls over several turns. A loop with thousands of them would be a pause of the benchmark itself. */
export function sliced<T>(items: readonly T[], each: (item: T) => unknown): Promise<void> {
  return inTurns(systemRuntime, items, each, { perTurn: 8 });
}

export function range(length: number): number[] {
  return Array.from({ length }, (_, index) => index);
}
