import Table from 'cli-table3';
import type { Result } from './result.ts';
import { formatNumber } from './table.ts';

/** A table that shows how results grow with a size, with one line per size. */
export interface Growth {
  readonly title: string;
  readonly sizes: readonly number[];
  readonly columns: readonly GrowthColumn[];
}

export interface GrowthColumn {
  readonly title: string;
  /** Returns the name of the result for a size. */
  readonly nameOf: (size: number) => string;
}

/** Whether one of these tables contains a result. */
export function isOfGrowth(name: string, growths: readonly Growth[]): boolean {
  return growths.some(({ sizes, columns }) =>
    columns.some(({ nameOf }) => sizes.some((size) => nameOf(size) === name)),
  );
}

/** Formats the sizes that were measured. Each median is followed by its ratio to the first one. Undefined if nothing was measured. */
export function formatGrowth(growth: Growth, results: readonly Result[]): string | undefined {
  const { title, sizes, columns } = growth;
  const medians = new Map(results.map(({ name, ours }) => [name, ours]));
  const rows = sizes.map((size) => ({
    size,
    values: columns.map(({ nameOf }) => medians.get(nameOf(size))),
  }));
  const measured = rows.filter(({ values }) => values.some((value) => value !== undefined));
  const [first] = measured;
  if (first === undefined) return undefined;
  const table = new Table({
    head: ['', ...columns.map((column) => column.title)],
    colAligns: ['right', ...columns.map(() => 'right' as const)],
    style: { head: [], border: [], compact: true },
  });
  for (const { size, values } of measured)
    table.push([size, ...values.map((value, column) => formatCell(value, first.values[column]))]);
  const pauses = results.flatMap(({ name, pauseMs }) => (isOfGrowth(name, [growth]) ? (pauseMs ?? []) : []));
  const pause =
    pauses.length === 0 ? '' : `\nLongest pause of an event loop: ${formatNumber(Math.max(...pauses))} ms`;
  return `${title}\n${table.toString()}${pause}`;
}

function formatCell(value: number | undefined, first: number | undefined): string {
  if (value === undefined) return '–';
  const growth = first === undefined ? '' : ` (× ${(value / first).toFixed(2)})`;
  return `${formatNumber(value)}${growth}`;
}
