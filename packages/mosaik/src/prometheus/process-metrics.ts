import type { Metric } from '@mosaik/primitives';

const SAMPLE_MS = 100;
/** Number of samples that are kept for the percentile: those of ten minutes. */
const SAMPLES_MAX = 6_000;

/** Metrics of this process, with the names that Prometheus clients for Node use. Measures until it is disposed. */
export class ProcessMetrics implements Disposable {
  /** Node's `monitorEventLoopDelay` ignores the first delay after each reset, and therefore all delays if each turn answers a request. */
  readonly #timer = setInterval(() => this.#sample(), SAMPLE_MS).unref();
  #sampledAtMs = performance.now();
  readonly #delaysMs: number[] = [];
  #longestMs = 0;

  #sample(): void {
    const nowMs = performance.now();
    const delayMs = Math.max(0, nowMs - this.#sampledAtMs - SAMPLE_MS);
    this.#sampledAtMs = nowMs;
    this.#longestMs = Math.max(this.#longestMs, delayMs);
    if (this.#delaysMs.push(delayMs) > SAMPLES_MAX) this.#delaysMs.shift();
  }

  /** Returns the current values. Those of the event loop cover the time since the last call. */
  read(): readonly Metric[] {
    const { user, system } = process.cpuUsage();
    const delaysMs = this.#delaysMs.splice(0).sort((a, b) => a - b);
    const p99 = (delaysMs[Math.ceil(0.99 * delaysMs.length) - 1] ?? 0) / 1000;
    const max = this.#longestMs / 1000;
    this.#longestMs = 0;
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
    clearInterval(this.#timer);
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
