import { parseArgs } from 'node:util';
import type { Suite } from './suite.ts';

/** `measure` prints results, `compare` runs the gate, and `record` records the ratios for the gate. */
export type Task = 'measure' | 'compare' | 'record';

/** Options from the command line. */
export interface Options {
  readonly task: Task;
  /** Names of suites and results to measure. If empty, everything except extras. */
  readonly only: readonly string[];
  /** Whether to measure extras, too. */
  readonly all: boolean;
  /** Number of runs of each measurement. Undefined: the default of the task. */
  readonly runs: number | undefined;
  readonly json: string | undefined;
}

/** The command line is invalid. The message contains the reason. */
export class UsageError extends Error {}

/** Default number of runs for the task `measure`. */
export const RUNS = 3;

export function usageOf(suites: readonly Suite[]): string {
  return `Usage: npm run bench -- [options]

Compares mosaik with other systems. All processes run on this machine.

Options
  --only NAMES  run only these suites or results, separated by commas, such as streams or streams/1to1-75B; repeatable
  --all         run everything, including the results in parentheses below
  --runs N      number of runs of each measurement (default ${RUNS}); the table shows medians
  --json FILE   also write the results to FILE, as an array of { name, unit, ours, peer, peerName, ratio, runs }
  --compare     run the performance gate: measure a short selection, and fail if a ratio is worse than the recorded ones
                by more than noise; npm run check -- --perf does the same
  --record      measure this selection several times, and write the ratios for this processor to apps/bench/recorded
  --help        print this text

Suites and their results
${suites.map(describe).join('\n')}

The other systems listen on loopback, and are stopped at the end. Their files are in TMPDIR.`;
}

function describe({ name, about, results, extras = [] }: Suite): string {
  const usual = results.filter((result) => !extras.includes(result));
  const more = extras.length === 0 ? '' : `\n    (${extras.join(' ')})`;
  return `  ${name}: ${about}\n    ${usual.join(' ')}${more}`;
}

/** Returns the selected results, or the default selection. */
export function selectedOf(suites: readonly Suite[], { only, all }: Pick<Options, 'only' | 'all'>): string[] {
  if (only.length > 0) return [...only];
  return suites.flatMap(({ results, extras = [] }) =>
    all ? results : results.filter((result) => !extras.includes(result)),
  );
}

/** @throws {UsageError} when an option is unknown or has an invalid value. */
export function readOptions(args: readonly string[], suites: readonly Suite[]): Options | 'help' {
  const { values } = parse(args);
  if (values.help) return 'help';
  const runs = values.runs === undefined ? undefined : Number(values.runs);
  if (runs !== undefined && (!Number.isSafeInteger(runs) || runs < 1))
    throw new UsageError(`--runs must be an integer of at least 1, got ${values.runs}`);
  const only = (values.only ?? []).flatMap((names) => names.split(','));
  const known = suites.flatMap(({ name, results }) => [name, ...results]);
  const unknown = only.find((name) => !known.includes(name));
  if (unknown !== undefined) throw new UsageError(`unknown suite or result "${unknown}"`);
  if (values.all && only.length > 0) throw new UsageError('--all and --only cannot be combined');
  return { task: taskOf(values), only, all: values.all ?? false, runs, json: values.json };
}

/** Returns the task. The gate always measures the same results, so it accepts no selection. */
function taskOf(values: ReturnType<typeof parse>['values']): Task {
  const tasks = (['compare', 'record'] as const).filter((task) => values[task]);
  const [task = 'measure'] = tasks;
  if (tasks.length > 1) throw new UsageError('--compare and --record cannot be combined');
  if (task !== 'measure' && (values.only !== undefined || values.json !== undefined || values.all))
    throw new UsageError(`--${task} cannot be combined with --only, --all or --json`);
  return task;
}

/** Whether a result was selected, by its own name or by that of its suite. */
export function isWanted(result: string, { only }: Pick<Options, 'only'>): boolean {
  return only.some((name) => result === name || result.startsWith(`${name}/`));
}

function parse(args: readonly string[]) {
  try {
    return parseArgs({
      args: [...args],
      options: {
        only: { type: 'string', multiple: true },
        all: { type: 'boolean' },
        runs: { type: 'string' },
        json: { type: 'string' },
        compare: { type: 'boolean' },
        record: { type: 'boolean' },
        help: { type: 'boolean', short: 'h' },
      },
    });
  } catch (error) {
    throw new UsageError((error as Error).message);
  }
}
