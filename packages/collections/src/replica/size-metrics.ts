import { type BoundGauge, type Gauge, type Timer, TurnBudget } from '@mosaik/primitives';
import { JOB_STATES } from '../state/jobs/job-states.ts';
import { JobStore } from '../state/jobs/job-store.ts';
import { LEASE_AGES } from '../state/lease.ts';
import type { CollectionsReplica } from './replica.ts';

/** Minimum interval between two updates, in ms. */
const INTERVAL_MS = 1_000;
/** Number of queues that are reported in one turn of the event loop. */
const QUEUES_PER_TURN = 128;

/** Reports the size of a group's collections, and the jobs of its queues, as metrics after changes. Returns a function that ends this. */
export function reportSize(replica: CollectionsReplica, name: string): () => void {
  const { metrics } = replica;
  const [entries, bytes] = [
    metrics.gauge('mosaik.collections.entries', { description: 'Entries of a collection or space' }),
    metrics.gauge('mosaik.collections.bytes', { description: 'Size of all keys and values' }),
  ].map((gauge) => openGauge(gauge.with({ collection: name })));
  const jobs = new JobGauges(replica);
  const report = (): void => {
    const stores = [...replica.state.collections].flatMap(([part, { store }]) =>
      part === LEASE_AGES ? [] : [store],
    );
    entries?.set(stores.reduce((sum, { size }) => sum + size, 0));
    bytes?.set(stores.reduce((sum, store) => sum + store.bytes, 0));
    jobs.report();
  };
  let timer: Timer | undefined;
  const unsubscribe = replica.subscribe((touched) => {
    jobs.invalidate(touched);
    timer ??= replica.runtime.setTimer(INTERVAL_MS, () => {
      timer = undefined;
      report();
    });
  });
  return () => {
    unsubscribe();
    timer?.cancel();
    entries?.close();
    bytes?.close();
    jobs.close();
  };
}

interface OpenGauge {
  set(value: number): void;
  /** Resets the value. At the limit of the metric, another series can then replace this one. */
  close(): void;
}

function openGauge(series: BoundGauge): OpenGauge {
  let current = 0;
  const observed = series.observe(() => current);
  return {
    set(value) {
      current = value;
    },
    close: () => observed[Symbol.dispose](),
  };
}

/** Reports the numbers of jobs in the queues of a group. */
class JobGauges {
  readonly #replica: CollectionsReplica;
  readonly #gauge: Gauge;
  /** By the name of the queue, in the order of {@link JOB_STATES}. Finding a series by its labels takes much longer than setting it. */
  readonly #series = new Map<string, readonly OpenGauge[]>();
  /** The collections that may have changed since the last report. Undefined stands for all. */
  #changed: Set<string> | undefined;
  #isClosed = false;

  constructor(replica: CollectionsReplica) {
    this.#replica = replica;
    this.#gauge = replica.metrics.gauge('mosaik.queues.jobs', { description: 'Jobs of a queue, by state' });
  }

  invalidate(names: Iterable<string> | undefined): void {
    if (names === undefined) this.#changed = undefined;
    else for (const name of names) this.#changed?.add(name);
  }

  report(): void {
    const { runtime, state } = this.#replica;
    const names = [...(this.#changed ?? state.collections.keys())];
    this.#changed = new Set();
    const queues = names.filter((name) => state.collections.get(name)?.kind === 'queue');
    if (queues.length > 0)
      void new TurnBudget(runtime, QUEUES_PER_TURN).forEach(queues, (name) => this.#set(name));
  }

  close(): void {
    this.#isClosed = true;
    for (const series of this.#series.values()) for (const one of series) one.close();
  }

  #set(name: string): void {
    const store = this.#replica.state.collections.get(name)?.store;
    if (this.#isClosed || !(store instanceof JobStore)) return;
    const queue = metricLabelOf(this.#replica.name, name);
    const series =
      this.#series.get(name) ??
      Object.keys(JOB_STATES).map((state) => openGauge(this.#gauge.with({ queue, state })));
    this.#series.set(name, series);
    for (const [index, stored] of Object.values(JOB_STATES).entries())
      series[index]?.set(stored.reduce((sum, one) => sum + store.table.count(one), 0));
  }
}

/** Returns the name of a collection in metrics. It contains the name of a space, because several spaces can have parts with the same name. */
export function metricLabelOf(group: string, part: string): string {
  return part === '' ? group : `${group}/${part}`;
}
