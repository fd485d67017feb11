import type { CollectionReason } from '@mosaik/collections';
import type { JobStore, Source } from '@mosaik/collections/extension';

/** Explains why no worker gets the jobs that are ready. Undefined if a worker does, or if there are none. */
export function whyJobsWait({ store }: Source): CollectionReason | undefined {
  const { table, isPaused } = store as JobStore;
  const count = table.count('ready');
  if (count === 0) return undefined;
  const jobs = count === 1 ? '1 job waits' : `${count} jobs wait`;
  if (isPaused)
    return { code: 'paused', text: `${jobs}, because the queue is paused`, remedy: 'call resume()' };
  if (Iterator.from(table.workers()).some(({ isLost, capacity }) => !isLost && capacity > 0))
    return undefined;
  const remedy = 'call work() on this queue in a process that stays connected';
  return { code: 'noWorkers', text: `${jobs}, because the queue has no worker`, remedy };
}
