import type { Counter, Labels, Metrics } from '@mosaik/primitives';

/** Metrics of the handler of one function, labelled with its name. */
export interface HandlerMetrics {
  /** The handler has run a call. */
  handled(durationMs: number): void;
  /** One of these calls has ended with an error that the function does not declare. */
  thrown(): void;
  /** The handler has refused a call with a `FunctionCode`. */
  refused(code: number): void;
  /** Lets other series replace those of the handler, when a metric has reached its limit. */
  release(): void;
}

/** Metrics of the callers of one function, labelled with its name. */
export interface CallerMetrics {
  /** A call has ended without a result. */
  failed(code: string): void;
}

export function handlerMetrics(metrics: Metrics, name: string): HandlerMetrics {
  const labels = { function: name };
  const durations = metrics.histogram('mosaik.functions.handled', {
    unit: 's',
    description: 'Duration of the calls that handlers have run',
  });
  const handled = durations.with(labels);
  const errors = metrics
    .counter('mosaik.functions.errors', {
      description: 'Calls that handlers have run, and that ended with an undeclared error',
    })
    .with(labels);
  const refused = metrics.counter('mosaik.functions.refused', { description: 'Calls refused, by code' });
  durations.setIdle(labels, false);
  errors.countOwner(1);
  return {
    handled: (durationMs) => handled.record(durationMs / 1000),
    thrown: () => errors.add(1),
    refused: (code) => count(refused, { function: name, code: String(code) }),
    release() {
      durations.setIdle(labels, true);
      errors.countOwner(-1);
    },
  };
}

export function callerMetrics(metrics: Metrics, name: string): CallerMetrics {
  const failed = metrics.counter('mosaik.functions.failed', {
    description: 'Calls without a result, by code',
  });
  return { failed: (code) => count(failed, { function: name, code }) };
}

/** Adds 1. At the limit of the metric, a new series replaces the one that has not counted for the longest time, because callers are never closed. */
function count(counter: Counter, labels: Labels): void {
  const series = counter.with(labels);
  series.countOwner(1);
  series.add(1);
  series.countOwner(-1);
}
