import type { Runtime } from '@mosaik/primitives';
import type { Filter } from './filter.ts';

/** Criteria that take less time are measured for one datum in {@link SAMPLE_EVERY}, because reading the clock takes as long as simple criteria. */
const QUICK_MS = 0.02;
const SAMPLE_EVERY = 31;
/** Maximum time that counts for a sample. The process may have been suspended during the measurement. */
const SAMPLE_MS_MAX = 1;
/**
 * Time that each field, operator and value of criteria may take for a datum, in ms. They usually take a fraction of it, and more only for long lists.
 * Even ordinary criteria take a large part of the time of a busy producer, which must not count against their consumers.
 */
const ALLOWED_MS = 0.000_25;
/** The allowance for reading the clock and calling a filter, in multiples of {@link ALLOWED_MS}. */
const BASE_COST = 3;
/** Maximum unused allowance, in ms. It makes up for a sample that contains a garbage collection. */
const UNUSED_MS_MAX = 100;

interface MeasuredFilterOptions {
  readonly runtime: Pick<Runtime, 'now'>;
  /** Size of the criteria, in multiples of {@link ALLOWED_MS}. */
  readonly cost: number;
  /** Receives the estimated time since its last call, and the part of it that exceeds the allowance, in ms. */
  readonly onSpent: (ms: number, excessMs: number) => void;
}

/** Evaluates criteria and estimates how much time that takes. */
export class MeasuredFilter {
  readonly #filter: Filter;
  readonly #options: MeasuredFilterOptions;
  #sampleEvery = 1;
  #untilSample = 1;
  #unusedMs = 0;

  constructor(filter: Filter, options: MeasuredFilterOptions) {
    this.#filter = filter;
    this.#options = options;
  }

  isWanted(datum: unknown): boolean {
    if (--this.#untilSample > 0) return this.#filter(datum);
    const { runtime, cost, onSpent } = this.#options;
    const startMs = runtime.now();
    const isWanted = this.#filter(datum);
    const tookMs = runtime.now() - startMs;
    const every = this.#sampleEvery;
    this.#sampleEvery = tookMs < QUICK_MS ? SAMPLE_EVERY : 1;
    this.#untilSample = this.#sampleEvery;
    const ms = every === 1 ? tookMs : Math.min(tookMs, SAMPLE_MS_MAX) * every;
    const leftMs = this.#unusedMs + every * (BASE_COST + cost) * ALLOWED_MS - ms;
    this.#unusedMs = Math.max(0, Math.min(leftMs, UNUSED_MS_MAX));
    onSpent(ms, Math.max(0, -leftMs));
    return isWanted;
  }
}
