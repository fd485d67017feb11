import type { PerformanceEntry, PerformanceObserver } from 'node:perf_hooks';
import { HeapGrowth } from './heap-growth.ts';

/** Growth of all buffers since a full collection at which V8 starts the next one, within the allocation that exceeds it. */
const GROWTH_BYTES_MAX = 64 * 1024 * 1024;
/** Uncertainty of that growth. The lowest size may have been between two records. */
const MARGIN_BYTES = 8 * 1024 * 1024;

/**
 * Detects whether V8 is marking objects for a full garbage collection. V8 does that in small steps, but a scavenge forces it to finish in
 * one pause, which takes about a millisecond for each MB of the heap.
 *
 * Node reports collections just before the callbacks of `setImmediate`, so the answer is most accurate there. A `v8.GCProfiler` would be
 * synchronous, but keeps recording after `stop`, which leaks memory.
 */
export class MarkingMonitor {
  readonly #heapGrowth = new HeapGrowth();
  #observer: PerformanceObserver | undefined;
  #mayBeMarking = true;
  /** Lowest size of all buffers since the last full collection. */
  #lowestBytes = Number.POSITIVE_INFINITY;
  /** Their growth at the last call of {@link MarkingMonitor.mayBeMarking}. */
  #growthBytes = 0;

  get growthBytes(): number {
    return this.#growthBytes;
  }

  /** Records the current size of all buffers. */
  recordBuffers(bytes: number): void {
    this.#lowestBytes = Math.min(this.#lowestBytes, bytes);
  }

  /**
   * Also returns true until a collection follows the first call, because marking may have begun before that call. The same holds when buffers may
   * have reached V8's limit since the last call, because the report about that comes a turn later.
   */
  mayBeMarking(bufferBytes: number): boolean {
    if (this.#observer === undefined) {
      const hooks = process.getBuiltinModule('node:perf_hooks');
      this.#observer = new hooks.PerformanceObserver((list) => this.#record(list.getEntries()));
      this.#observer.observe({ type: 'gc' });
    }
    this.#record(this.#observer.takeRecords());
    const wasBeyondLimit = this.#growthBytes > GROWTH_BYTES_MAX + MARGIN_BYTES;
    this.#growthBytes = bufferBytes - this.#lowestBytes;
    return this.#mayBeMarking || (!wasBeyondLimit && this.#growthBytes > GROWTH_BYTES_MAX - MARGIN_BYTES);
  }

  #record(collections: readonly PerformanceEntry[]): void {
    const { constants } = process.getBuiltinModule('node:perf_hooks');
    for (const collection of collections) {
      const { kind } = (collection as unknown as { readonly detail: { readonly kind: number } }).detail;
      if (kind === constants.NODE_PERFORMANCE_GC_MAJOR) {
        this.#lowestBytes = Number.POSITIVE_INFINITY;
        this.#growthBytes = 0;
      }
      if (kind !== constants.NODE_PERFORMANCE_GC_WEAKCB)
        this.#mayBeMarking = kind === constants.NODE_PERFORMANCE_GC_INCREMENTAL;
    }
    if (!this.#mayBeMarking) this.#heapGrowth.markingEnded();
    else if (collections.length > 0) this.#heapGrowth.markingStarted(this.#lowestBytes);
  }
}
