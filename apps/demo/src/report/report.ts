import { ALL_PROCESSES } from '../scenario/processes.ts';
import { type Ledger, makeLedger } from './ledger.ts';
import { killedAt, notesOf, type Records } from './records.ts';
import { makeTimes, type Times } from './times.ts';

/** Result of checking one promise. */
export interface Check {
  readonly promise: string;
  /** Missing if the promise could not be checked. */
  readonly holds?: boolean;
  /** What contradicts the promise, or why it could not be checked. */
  readonly found?: string;
  /** Whether the promise might have been kept with more time. */
  readonly isLate?: boolean;
}

export interface Report {
  readonly holds: boolean;
  readonly ledger: Ledger;
  readonly timesMs: Times;
  readonly checks: readonly Check[];
}

/** Computes the report from the journals. */
export function makeReport(records: Records, surprises: readonly string[]): Report {
  const ledger = makeLedger(records);
  const timesMs = makeTimes(records);
  const checks = [
    ...checksOfOrders(ledger),
    ...checksOfTimes(timesMs),
    none('all views of the same fills are equal', divergencesIn(records)),
    none('no process ended unexpectedly', surprises),
    inTime(none('all processes that were not killed closed their nodes', notClosed(records))),
  ];
  return { holds: haveHeld(checks), ledger, timesMs, checks };
}

/** The promises that need orders throughout the demo. */
export const ORDERS_CONTINUE = [
  'orders continued after the leader was killed',
  'orders continued without the beacon',
] as const;

/**
 * Does not judge the promises for which there was too little time, for a reason other than the system itself.
 *
 * @param only limits this to some promises.
 */
export function excuseLate(report: Report, reason: string, only?: readonly string[]): Report {
  const checks = report.checks.map((check) =>
    check.isLate && (only?.includes(check.promise) ?? true)
      ? { promise: check.promise, found: reason }
      : check,
  );
  return { ...report, checks, holds: haveHeld(checks) };
}

function haveHeld(checks: readonly Check[]): boolean {
  return checks.every(({ holds }) => holds !== false);
}

function checksOfOrders(ledger: Ledger): Check[] {
  const { sent, acknowledged, executed, fills, reported } = ledger;
  const views = Object.entries(reported);
  const behind = views.filter(([, next]) => next !== fills).map(([name, next]) => `${name} has ${next}`);
  return [
    inTime({ promise: 'orders were sent', holds: sent > 0 }),
    none('no acknowledged order was lost', ledger.lost),
    none('no order was executed twice', ledger.duplicated),
    none('no order was refused', ledger.refused),
    equal('all orders were acknowledged', acknowledged, sent),
    equal('the matchers executed exactly the orders that were sent', executed, sent),
    none('all matchers recorded the same orders and fills, in the same order', ledger.disagreements),
    inTime({ promise: 'fills were reported', holds: views.length === 3 && fills > 0 }),
    inTime(none('all reporters have all fills', behind)),
    none('all views match a repeated calculation', ledger.wrongViews),
  ];
}

function checksOfTimes(times: Times): Check[] {
  const happened = (promise: string, ms: number | undefined): Check =>
    inTime({ promise, holds: ms !== undefined });
  return [
    happened('all processes found each other', times.toForm),
    happened(ORDERS_CONTINUE[0], times.toRecover),
    happened('the killed matcher restarted from its disk and votes', times.toReturn),
    happened('the killed beacon disappeared from all catalogs', times.toNotice),
    happened(ORDERS_CONTINUE[1], times.pauseWithoutBeacon),
    happened('a reporter joined late, without the beacon', times.toJoinLate),
  ];
}

function divergencesIn({ byName }: Records): string[] {
  return [...byName].flatMap(([name, notes]) => {
    const found = notesOf(notes, 'view').at(-1)?.divergences ?? 0;
    return found > 0 ? [`${name} reported ${found}`] : [];
  });
}

/** Returns the processes that did not close their node. The killed matcher has restarted and is expected to close it, too. */
function notClosed(records: Records): string[] {
  const beacon = killedAt(records, 'beacon')?.name;
  return ALL_PROCESSES.map(({ name }) => name).filter(
    (name) => name !== beacon && notesOf(records.byName.get(name), 'closed').length === 0,
  );
}

const SHOWN = 3;

function none(promise: string, found: readonly string[]): Check {
  if (found.length === 0) return { promise, holds: true };
  const more = found.length > SHOWN ? `, and ${found.length - SHOWN} more` : '';
  return { promise, holds: false, found: `${found.slice(0, SHOWN).join(', ')}${more}` };
}

function equal(promise: string, value: number, wanted: number): Check {
  if (value === wanted) return { promise, holds: true };
  const check = { promise, holds: false, found: `${value} of ${wanted}` };
  return value < wanted ? inTime(check) : check;
}

/** Marks a promise that is kept after some time. */
function inTime(check: Check): Check {
  return check.holds ? check : { ...check, isLate: true };
}
