import Table from 'cli-table3';
import type { Result } from './result.ts';

/** Formats results as a table for a terminal. */
export function formatTable(results: readonly Result[]): string {
  const table = new Table({
    head: [
      'what',
      'unit',
      'ours',
      'peer',
      'ratio',
      'range of mosaik',
      'range of the peer',
      'pause, ms',
      'work, ms',
      'peer is',
    ],
    colAligns: ['left', 'left', 'right', 'right', 'right', 'right', 'right', 'right', 'right', 'left'],
    style: { head: [], border: [], compact: true },
  });
  for (const { name, unit, ours, peer, ratio, runs, pauseMs, workMs, peerName } of results) {
    table.push([
      name,
      unit,
      formatNumber(ours),
      formatNumber(peer),
      Number.isFinite(ratio) ? ratio.toFixed(2) : '–',
      formatRange(runs.map((run) => run.ours)),
      formatRange(runs.map((run) => run.peer)),
      formatNumber(pauseMs ?? Number.NaN),
      formatNumber(workMs ?? Number.NaN),
      peerName,
    ]);
  }
  return table.toString();
}

/** Formats the range from the smallest to the largest value. */
export function formatRange(values: readonly number[]): string {
  const [low, high] = [formatNumber(Math.min(...values)), formatNumber(Math.max(...values))];
  return low === high ? low : `${low} … ${high}`;
}

/** Formats a number with few digits. */
export function formatNumber(value: number): string {
  if (!Number.isFinite(value)) return '–';
  if (Math.abs(value) >= 1000) return Math.round(value).toLocaleString('en-US');
  return value.toPrecision(3);
}
