import { createMetrics } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { callerMetrics, handlerMetrics } from '../src/metrics.ts';

it('refused and failed calls replace the series that has not counted for the longest time', () => {
  const metrics = createMetrics({ maxSeries: 2 });
  for (const name of ['frequent', 'former', 'frequent', 'new']) {
    callerMetrics(metrics, name).failed('ERR_CALL_FAILED');
    handlerMetrics(metrics, name).refused(1);
  }
  for (const metric of ['mosaik.functions.failed', 'mosaik.functions.refused'])
    expect(metrics.snapshot()[metric]).toMatchObject([
      { labels: { function: 'frequent' }, value: 2 },
      { labels: { function: 'new' }, value: 1 },
    ]);
});
