import { sleep } from '@mosaik/primitives';
import { anySignal } from './any-signal.ts';
import type { LogSourceOptions } from './source-options.ts';

interface ChangeWaitOptions {
  /** Maximum duration of the wait, in ms. Undefined for no limit. */
  readonly inMs: number | undefined;
  readonly signal: AbortSignal;
  /** Whether the wait continues after a change. */
  readonly continues: (() => boolean) | undefined;
}

/** Resolves when the replicas of a source or their offers have changed, the time has passed, or the signal is aborted. */
export async function untilReplicasChange(
  { replicas, scope }: LogSourceOptions,
  { inMs, signal, continues }: ChangeWaitOptions,
): Promise<void> {
  const count = replicas.changes.value;
  const over = new AbortController();
  using either = anySignal(signal, over.signal);
  const changed = replicas.changes.until((value) => value !== count && continues?.() !== true, either);
  const waits = inMs === undefined ? [changed] : [changed, sleep(scope.runtime, inMs, either)];
  try {
    await Promise.race(waits.map((wait) => wait.catch(() => {})));
  } finally {
    over.abort();
  }
}
