import type { Runtime } from '@mosaik/primitives';
import type { DamagedRange } from '../log/errors.ts';
import type { RetainedBlock } from '../log/log-storage.ts';

/** Time for which reads must fail before the data counts as damaged, in ms. */
const DAMAGED_AFTER_MS = 5_000;
/** Time without a failure after which the next one counts as the first, in ms. It is longer than the backoff of readers. */
const FORGET_AFTER_MS = 15_000;

/**
 * Distinguishes damage of a log from a passing I/O error, which SQLite reports as damage, too. The wait applies to the whole log, so that
 * readers do not wait again for each damaged block.
 */
export class FailedReads {
  readonly #runtime: Pick<Runtime, 'now'>;
  #failed: { readonly range: DamagedRange; readonly sinceMs: number; readonly lastMs: number } | undefined;

  constructor(runtime: Pick<Runtime, 'now'>) {
    this.#runtime = runtime;
  }

  /** Records a failed read. Returns whether reads have failed for so long that readers should skip the range. */
  add(range: DamagedRange): boolean {
    const lastMs = this.#runtime.now();
    const known = this.#failed;
    const sinceMs = known !== undefined && lastMs - known.lastMs < FORGET_AFTER_MS ? known.sinceMs : lastMs;
    this.#failed = { range, sinceMs, lastMs };
    return lastMs - sinceMs >= DAMAGED_AFTER_MS;
  }

  /** Records a successful read. If the same data was unreadable, the error has passed. */
  succeeded({ first, next }: RetainedBlock): void {
    const position = this.#failed?.range.first;
    if (position !== undefined && first <= position && position < next) this.#failed = undefined;
  }
}
