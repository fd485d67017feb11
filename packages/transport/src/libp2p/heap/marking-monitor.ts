import type { GCProfiler } from 'node:v8';

/** Number of garbage collections without a query after which the monitor stops. It adds two visits of all pages to each one. */
const UNQUERIED_MAX = 64;

/**
 * Detects whether V8 is marking objects for a full garbage collection. V8 does that in small steps, but a scavenge forces it to finish in
 * one pause, which takes about a millisecond for each MB of the heap.
 */
export class MarkingMonitor {
  /** Only a profiler reports collections synchronously. Undefined while the monitor is stopped. */
  #profiler: GCProfiler | undefined;
  #mayBeMarking = true;
  #unqueried = 0;

  /** Also returns true until the first collection after the monitor has started, because marking may have begun before that. */
  mayBeMarking(): boolean {
    if (this.#profiler === undefined) this.#observe();
    this.#unqueried = 0;
    this.#read();
    return this.#mayBeMarking;
  }

  #read(): void {
    const previous = this.#profiler;
    // The two overlap, because the objects of the report may start the marking.
    this.#profiler = new (process.getBuiltinModule('node:v8').GCProfiler)();
    this.#profiler.start();
    const last = previous?.stop().statistics.findLast(({ gcType }) => gcType !== 'ProcessWeakCallbacks');
    if (last !== undefined) this.#mayBeMarking = last.gcType === 'IncrementalMarking';
  }

  /** Stops the profiler when it is no longer read. Its report would otherwise grow without a limit. */
  #observe(): void {
    const { PerformanceObserver } = process.getBuiltinModule('node:perf_hooks');
    new PerformanceObserver((collections, observer) => {
      this.#unqueried += collections.getEntries().length;
      if (this.#unqueried < UNQUERIED_MAX) return;
      observer.disconnect();
      this.#profiler?.stop();
      this.#profiler = undefined;
      this.#mayBeMarking = true;
    }).observe({ type: 'gc' });
  }
}
