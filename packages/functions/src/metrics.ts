import type { Metrics } from '@mosaik/primitives';

/** Metrics of one function, labelled with its name. */
export interface FunctionMetrics {
  /** A handler of this node has run a call. */
  handled(durationMs: number): void;
  /** One of these calls has ended with an error that the function does not declare. */
  thrown(): void;
  /** A handler of this node has refused a call with a `FunctionCode`. */
  refused(code: number): void;
  /** A call of this node has ended without a result. */
  failed(code: string): void;
}

export function functionMetrics(metrics: Metrics, name: string): FunctionMetrics {
  const handled = metrics
    .histogram('mosaik.functions.handled', {
      unit: 's',
      description: 'Duration of the calls that handlers have run',
    })
    .with({ function: name });
  const errors = metrics
    .counter('mosaik.functions.errors', {
      description: 'Calls that handlers have run, and that ended with an undeclared error',
    })
    .with({ function: name });
  const refused = metrics.counter('mosaik.functions.refused', { description: 'Calls refused, by code' });
  const failed = metrics.counter('mosaik.functions.failed', {
    description: 'Calls without a result, by code',
  });
  return {
    handled: (durationMs) => handled.record(durationMs / 1000),
    thrown: () => errors.add(1),
    refused: (code) => refused.add(1, { function: name, code: String(code) }),
    failed: (code) => failed.add(1, { function: name, code }),
  };
}
