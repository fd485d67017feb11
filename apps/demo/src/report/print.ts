import type { Painter } from '../scenario/screen.ts';
import type { Check, Report } from './report.ts';

/** Formats the report as text. */
export function printReport({ ledger, timesMs, checks, holds }: Report, paint: Painter): string {
  const views = Object.entries(ledger.reported).map(([name, fills]) => `${name} ${fills}`);
  const count = (name: string, value: number | string): string => `  ${name.padEnd(37)}${value}`;
  const time = (name: string, ms: number | undefined): string =>
    count(name, ms === undefined ? '–' : `${Math.round(ms)} ms`);
  return [
    '',
    'Orders and fills, as recorded by the processes',
    count('orders sent', ledger.sent),
    count('orders acknowledged', ledger.acknowledged),
    count('orders matched', `${ledger.matched}, in ${ledger.fills} fills`),
    count('fills reported', views.join(', ')),
    count('orders lost', ledger.lost.length),
    count('orders duplicated', ledger.duplicated.length),
    '',
    'Durations',
    time('start until all are connected', timesMs.toForm),
    time('the same, after the last start', timesMs.toFormOnceUp),
    time('recovery from kill -9 of the leader', timesMs.toRecover),
    time('its return as a voter', timesMs.toReturn),
    time('detection of the killed beacon', timesMs.toNotice),
    time('longest pause of orders meanwhile', timesMs.pauseWithoutBeacon),
    time('catch-up of the late reporter', timesMs.toJoinLate),
    time('slowest start of a node', timesMs.slowestCreate),
    time('slowest close of a node', timesMs.slowestClose),
    '',
    ...checks.map((check) => {
      const reason = check.found === undefined ? '' : `: ${check.found}`;
      return `  ${resultOf(check, paint)} ${check.promise}${reason}`;
    }),
    '',
    holds ? paint(conclusionOf(checks), 'good') : paint('Not all checks have succeeded.', 'bad'),
    '',
  ].join('\n');
}

function resultOf({ holds }: Check, paint: Painter): string {
  if (holds === undefined) return ' ? ';
  return holds ? paint('yes', 'good') : paint('NO ', 'bad');
}

function conclusionOf(checks: readonly Check[]): string {
  const open = checks.filter(({ holds }) => holds === undefined).length;
  return open === 0 ? 'All checks have succeeded.' : `No check has failed. ${open} could not be done.`;
}
