import type { Labels, Metrics } from '@mosaik/primitives';
import type { ReplayStats } from './replay/replay.ts';
import type { ViewStats } from './view/view.ts';

/** Metrics of a node's store. */
export interface StoreMetrics {
  retained(datums: number, bytes: number): void;
  /** A mirrored log has a gap. */
  gap(): void;
  served(datums: number, bytes: number): void;
  refused(code: number): void;
  misbehaved(): void;
}

/** Creates the metrics of a store. They are updated for each block, not for each datum. */
export function storeMetrics(metrics: Metrics): StoreMetrics {
  const counter = (name: string, description: string) => metrics.counter(name, { description }).with({});
  const retainedDatums = counter(
    'mosaik.store.retained.datums',
    'Data written to the logs of retained streams',
  );
  const retainedBytes = counter(
    'mosaik.store.retained.bytes',
    'Bytes written to the logs of retained streams',
  );
  const gaps = counter('mosaik.store.retained.gaps', 'Gaps in the logs of retained streams');
  const servedDatums = counter('mosaik.store.served.datums', 'Data sent to replays and mirrors');
  const servedBytes = counter('mosaik.store.served.bytes', 'Bytes sent to replays and mirrors');
  const misbehaved = counter('mosaik.store.misbehaved', 'Replicas that violated the protocol');
  const refused = metrics.counter('mosaik.store.refused', { description: 'Requests refused, by code' });
  return {
    retained: (datums, bytes) => {
      retainedDatums.add(datums);
      retainedBytes.add(bytes);
    },
    gap: () => gaps.add(1),
    served: (datums, bytes) => {
      servedDatums.add(datums);
      servedBytes.add(bytes);
    },
    refused: (code) => refused.add(1, { code: String(code) }),
    misbehaved: () => misbehaved.add(1),
  };
}

type Described<Stats> = Readonly<Record<keyof Stats, readonly ['counter' | 'gauge', string, string]>>;

const REPLAYS: Described<Omit<ReplayStats, 'misbehaved'>> = {
  datums: ['counter', 'mosaik.replays.datums', 'Data read by replays and views'],
  bytes: ['counter', 'mosaik.replays.bytes', 'Bytes of data read by replays and views'],
  gaps: ['counter', 'mosaik.replays.gaps', 'Gaps seen by replays and views'],
  invalid: ['counter', 'mosaik.replays.invalid', 'Data read by replays and views that is invalid'],
  waitingBytes: ['gauge', 'mosaik.replays.queued', 'Bytes of data that has arrived and was not read'],
  lag: ['gauge', 'mosaik.replays.lag', 'Retained data that was not read yet'],
};

const VIEWS: Described<ViewStats> = {
  applied: ['counter', 'mosaik.views.applied', 'Data applied to views'],
  snapshots: ['counter', 'mosaik.views.snapshots', 'Snapshots made'],
  gaps: ['counter', 'mosaik.views.gaps', 'Gaps in the data of views'],
  missing: ['gauge', 'mosaik.views.missing', 'Data that the states of views lack'],
  invalid: ['counter', 'mosaik.views.invalid', 'Data of views that is invalid'],
  divergences: ['counter', 'mosaik.views.divergences', 'Nodes with a different state for the same data'],
  restored: ['gauge', 'mosaik.views.restored', 'Data covered by the snapshots that the views began with'],
  lag: ['gauge', 'mosaik.views.lag', 'Retained data that was not applied yet'],
};

/** Adds statistics to the metrics, which read them on request. Returns a function that ends this. */
export type Observe<Stats> = (read: (field: keyof Stats) => number) => () => void;

/** Looks up the metrics that all replays of a stream share. */
export function replayObserver(metrics: Metrics, stream: string): Observe<Omit<ReplayStats, 'misbehaved'>> {
  return observerOf(metrics, REPLAYS, { stream });
}

/** Adds the statistics of a view to the metrics, which read them on request. Returns a function that ends this. */
export function observeView(metrics: Metrics, view: string, read: () => ViewStats): () => void {
  return observerOf(metrics, VIEWS, { view })((field) => read()[field]);
}

function observerOf<Stats>(metrics: Metrics, described: Described<Stats>, labels: Labels): Observe<Stats> {
  const all = (Object.keys(described) as (keyof Stats)[]).map((field) => {
    const [kind, name, description] = described[field];
    const unit = /[bB]ytes$/.test(String(field)) ? { unit: 'By' } : {};
    return { field, series: metrics[kind](name, { ...unit, description }).with(labels) };
  });
  return (read) => {
    const observed = all.map(({ field, series }) => series.observe(() => read(field)));
    return () => {
      for (const one of observed) one[Symbol.dispose]();
    };
  };
}
