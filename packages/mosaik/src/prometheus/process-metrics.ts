import { monitorEventLoopDelay, performance } from 'node:perf_hooks';
import type { Metric } from '@mosaik/primitives';

const SAMPLE_MS = 100;
const NS_PER_S = 1e9;

/** Metrics of this process, with the names that Prometheus clients for Node use. Measures until it is disposed. */
export class ProcessMetrics implements Disposable {
  readonly #delay = monitorEventLoopDelay({ resolution: SAMPLE_MS });

  constructor() {
    this.#delay.enable();
  }

  /** Returns the current values. Those of the event loop cover the time since the last call. */
  read(): readonly Metric[] {
    const { user, system } = process.cpuUsage();
    // The delay includes the time between two samples.
    const delayOf = (ns: number): number =>
      Math.max(0, (Number.isFinite(ns) ? ns : 0) / NS_PER_S - SAMPLE_MS / 1000);
    const max = delayOf(this.#delay.max);
    const p99 = delayOf(this.#delay.percentile(99));
    this.#delay.reset();
    return [
      metric('process_cpu_seconds', 'counter', 'CPU time of the process', (user + system) / 1e6),
      ...residentMemory(),
      metric(
        'process_start_time_seconds',
        'gauge',
        'Start time in seconds since the Unix epoch',
        performance.timeOrigin / 1000,
      ),
      metric(
        'nodejs_eventloop_lag_max_seconds',
        'gauge',
        'Longest delay of the event loop since the last request',
        max,
      ),
      metric(
        'nodejs_eventloop_lag_p99_seconds',
        'gauge',
        '99th percentile of the delays of the event loop since the last request',
        p99,
      ),
    ];
  }

  [Symbol.dispose](): void {
    this.#delay.disable();
  }
}

/** Empty if Node cannot read it from `/proc`, such as while the process has too many open files. */
function residentMemory(): readonly Metric[] {
  try {
    return [
      metric('process_resident_memory_bytes', 'gauge', 'Memory of the process', process.memoryUsage.rss()),
    ];
  } catch {
    return [];
  }
}

function metric(name: string, kind: Metric['kind'], description: string, value: number): Metric {
  return { name, kind, description, points: [{ labels: {}, value }] };
}
