import type { Labels, Metrics, Observation, ObserveOptions } from '@mosaik/primitives';

/** A metric whose values are computed from a source only when they are read. */
export interface ObservedMetric<Source> extends ObserveOptions {
  readonly name: string;
  readonly read: (source: Source) => Iterable<Observation>;
}

/** Adds metrics until the result is disposed. */
export function observeAll<Source>(
  metrics: Metrics,
  all: readonly ObservedMetric<Source>[],
  source: Source,
): Disposable {
  const observed = all.map(({ name, read, ...options }) =>
    metrics.observe(name, options, () => read(source)),
  );
  return {
    [Symbol.dispose]: () => {
      for (const metric of observed) metric[Symbol.dispose]();
    },
  };
}

/** Returns one observation for each value, with its name as the value of a label. */
export function byLabel(label: string, values: Readonly<Record<string, number>>): Observation[] {
  return Object.entries(values).map(([name, value]) => ({
    labels: { [label]: name } satisfies Labels,
    value,
  }));
}
