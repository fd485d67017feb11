import type { GroupReason, GroupStats } from '@mosaik/groups';
import { createLog, type Runtime, shortId, type Timer } from '@mosaik/primitives';
import type { CollectionReason } from '../collection.ts';

/** Time after which a wait is reported, in ms. */
const REPORT_AFTER_MS = 10_000;
/** The last part of this time has a timer of its own, so that a process that was suspended can reconnect first. */
const LAST_PART_MS = 3_000;

/** Maximum number of waits that are reported in that time. A node with a thousand collections usually waits for one reason. */
const MAX_REPORTS = 3;

const log = createLog('collections');

/** The waits that were reported most recently, for each runtime. */
const reports = new WeakMap<object, { readonly sinceMs: number; count: number }>();

/** Reports on standard error why something waits, if the returned timer is not cancelled in time and the group does not work. */
export function reportIfSlow(
  runtime: Pick<Runtime, 'now' | 'setTimer'>,
  what: string,
  why: () => Pick<CollectionReason, 'code' | 'text' | 'remedy'>,
): Timer {
  const report = (): void => {
    const { code, text, remedy } = why();
    if (code === 'ok') return;
    const write = countReport(runtime) <= MAX_REPORTS ? log.alert : log.error;
    write('%s: %s. Remedy: %s', what, text, remedy);
  };
  let timer = runtime.setTimer(REPORT_AFTER_MS - LAST_PART_MS, () => {
    timer = runtime.setTimer(LAST_PART_MS, report);
  });
  return { cancel: () => timer.cancel() };
}

/** Counts waits of one kind, and reports when their number stays above zero for a long time. */
export class SlowWaits {
  count = 0;
  readonly #start: () => Timer;
  #timer: Timer | undefined;

  /** @param start calls {@link reportIfSlow}. */
  constructor(start: () => Timer) {
    this.#start = start;
  }

  begin(): void {
    if (this.count++ === 0) this.#timer = this.#start();
  }

  end(): void {
    if (--this.count === 0) this.#timer?.cancel();
  }
}

/** Counts a report. Returns the number of reports in the current period. */
function countReport(runtime: Pick<Runtime, 'now'>): number {
  const nowMs = runtime.now();
  const last = reports.get(runtime);
  const current =
    last !== undefined && nowMs - last.sinceMs < REPORT_AFTER_MS ? last : { sinceMs: nowMs, count: 0 };
  reports.set(runtime, current);
  return ++current.count;
}

/** Explains why writes wait although the group works. */
export function explainMigrationWait({ version }: GroupStats): Pick<GroupReason, 'code' | 'text' | 'remedy'> {
  const peers = version.awaited.map((peer) => shortId(peer)).join(', ');
  if (peers === '') return { code: 'version', text: 'the nodes are converting the values', remedy: 'wait' };
  return {
    code: 'version',
    text: `these nodes are not ready for version ${version.own} of the definition: ${peers}`,
    remedy:
      'upgrade or close them, or see why() there; a process that was killed counts until forgetAfterMs has passed',
  };
}
