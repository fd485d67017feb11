import { waitFor } from '@mosaik/primitives';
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
  await waitFor<void>('waiting for replicas', signal, (resolve) => {
    const timer = inMs === undefined ? undefined : scope.runtime.setTimer(inMs, resolve);
    const unsubscribe = replicas.changes.subscribe(() => {
      if (continues?.() !== true) resolve();
    });
    return () => {
      timer?.cancel();
      unsubscribe();
    };
  }).catch(() => {});
}
