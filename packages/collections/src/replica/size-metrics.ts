import type { Timer } from '@mosaik/primitives';
import type { StoredJobState } from '../state/jobs/job.ts';
import { JOB_STATES } from '../state/jobs/job-states.ts';
import { JobStore } from '../state/jobs/job-store.ts';
import { LEASE_AGES } from '../state/lease.ts';
import type { CollectionsReplica } from './replica.ts';

/** Minimum interval between two updates, in ms. */
const INTERVAL_MS = 1_000;

/** Reports the size of a group's collections, and the jobs of its queues, as metrics after changes. Returns a function that ends this. */
export function reportSize(replica: CollectionsReplica, name: string): () => void {
  const { metrics } = replica;
  const [entries, bytes] = [
    metrics.gauge('mosaik.collections.entries', { description: 'Entries of a collection or space' }),
    metrics.gauge('mosaik.collections.bytes', { description: 'Size of all keys and values' }),
  ].map((gauge) => gauge.with({ collection: name }));
  /** The queues by name. */
  const queues = (): (readonly [string, JobStore])[] =>
    [...replica.state.collections].flatMap(([part, { store }]) =>
      store instanceof JobStore ? [[metricLabelOf(name, part), store] as const] : [],
    );
  const jobs = metrics.gauge('mosaik.queues.jobs', { description: 'Jobs of a queue, by state' });
  const reportJobs = (queue: string, count: (state: StoredJobState) => number): void => {
    for (const [state, stored] of Object.entries(JOB_STATES))
      jobs.with({ queue, state }).set(stored.reduce((sum, one) => sum + count(one), 0));
  };
  const report = (): void => {
    const stores = [...replica.state.collections].flatMap(([part, { store }]) =>
      part === LEASE_AGES ? [] : [store],
    );
    entries?.set(stores.reduce((sum, { size }) => sum + size, 0));
    bytes?.set(stores.reduce((sum, store) => sum + store.bytes, 0));
    for (const [queue, { table }] of queues()) reportJobs(queue, (state) => table.count(state));
  };
  let timer: Timer | undefined;
  const unsubscribe = replica.subscribe(() => {
    timer ??= replica.runtime.setTimer(INTERVAL_MS, () => {
      timer = undefined;
      report();
    });
  });
  return () => {
    unsubscribe();
    timer?.cancel();
    entries?.set(0);
    bytes?.set(0);
    for (const [queue] of queues()) reportJobs(queue, () => 0);
  };
}

/** Returns the name of a collection in metrics. It contains the name of a space, because several spaces can have parts with the same name. */
export function metricLabelOf(group: string, part: string): string {
  return part === '' ? group : `${group}/${part}`;
}
