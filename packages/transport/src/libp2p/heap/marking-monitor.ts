import type { PerformanceEntry, PerformanceObserver } from 'node:perf_hooks';

/**
 * Detects whether V8 is marking objects for a full garbage collection. V8 does that in small steps, but a scavenge forces it to finish in
 * one pause, which takes about a millisecond for each MB of the heap.
 *
 * Node reports collections just before the callbacks of `setImmediate`, so the answer is most accurate there. A `v8.GCProfiler` would be
 * synchronous, but keeps recording after `stop`, which leaks memory.
 */
export class MarkingMonitor {
  #observer: PerformanceObserver | undefined;
  #mayBeMarking = true;

  /** Also returns true until a collection follows the first call, because marking may have begun before that call. */
  mayBeMarking(): boolean {
    if (this.#observer === undefined) {
      const hooks = process.getBuiltinModule('node:perf_hooks');
      this.#observer = new hooks.PerformanceObserver((list) => this.#record(list.getEntries()));
      this.#observer.observe({ type: 'gc' });
    }
    this.#record(this.#observer.takeRecords());
    return this.#mayBeMarking;
  }

  #record(collections: readonly PerformanceEntry[]): void {
    const { constants } = process.getBuiltinModule('node:perf_hooks');
    for (const collection of collections) {
      const { kind } = (collection as unknown as { readonly detail: { readonly kind: number } }).detail;
      if (kind !== constants.NODE_PERFORMANCE_GC_WEAKCB)
        this.#mayBeMarking = kind === constants.NODE_PERFORMANCE_GC_INCREMENTAL;
    }
  }
}
