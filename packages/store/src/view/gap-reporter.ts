import type { EventSource } from '@mosaik/primitives';
import type { StoreContext } from '../context.ts';
import type { ReplayGap } from '../replay/replay.ts';
import type { ViewPositions } from './positions.ts';
import type { ViewEvent } from './view.ts';

const HANDLE_GAPS = 'Subscribe to its events to handle it; stats.gaps counts it';
const LACKS_DATA = `the view "%s" lacks data of "%s" that is no longer retained, or is invalid. ${HANDLE_GAPS}`;
const MAY_LACK_END = `the view "%s" may lack the last data of a log of "%s" that its producer has lost. ${HANDLE_GAPS}`;
const RESTORED_LACKING =
  'the view "%s" has restored a snapshot of another node that lacks %d datums. They were no longer retained, or invalid on that node. If that node has another schema, increase the version of the view';

interface GapReporterOptions {
  readonly view: string;
  readonly stream: string;
  readonly events: EventSource<ViewEvent>;
  readonly log: StoreContext['log'];
}

/** Reports the data that the state of a view lacks. If the events have no subscriber, an alert informs the operator. */
export class GapReporter {
  readonly #options: GapReporterOptions;
  #hasSkipped = false;
  /** Number of `missing` events. */
  count = 0;

  constructor(options: GapReporterOptions) {
    this.#options = options;
  }

  /** Reports a gap after which the view continues. */
  skipped(gap: ReplayGap): void {
    const { view, stream, events, log } = this.#options;
    if (!this.#hasSkipped && events.subscribers === 0)
      log.alert(gap.to === undefined ? MAY_LACK_END : LACKS_DATA, view, stream);
    this.#hasSkipped = true;
    this.#emit(gap);
  }

  /** Reports what the snapshot of another node lacks in addition to the state that it has replaced. The view may have applied that data. */
  restored(before: ViewPositions, after: ViewPositions): void {
    const { view, events, log } = this.#options;
    const gaps = before.furtherGapsOf(after);
    if (before.hasUnlistedGapsIn(after) || (gaps.length > 0 && events.subscribers === 0))
      log.alert(RESTORED_LACKING, view, after.lacked);
    for (const gap of gaps) this.#emit(gap);
  }

  #emit(gap: ReplayGap): void {
    this.count++;
    this.#options.events.emit({ type: 'missing', gap });
  }
}
