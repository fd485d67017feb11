import { expect, it, vi } from 'vitest';
import { ProcessMetrics } from '../src/prometheus/process-metrics.ts';

it('the metrics of a process omit its memory while Node cannot read it', () => {
  using metrics = new ProcessMetrics();
  const names = (): string[] => metrics.read().map(({ name }) => name);
  const all = names();
  using _rss = vi.spyOn(process.memoryUsage, 'rss').mockImplementation(() => {
    throw new Error('EMFILE: too many open files, uv_resident_set_memory');
  });
  expect(all.filter((name) => !names().includes(name))).toEqual(['process_resident_memory_bytes']);
});
