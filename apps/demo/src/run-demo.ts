import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Writable } from 'node:stream';
import { requireSupportedRuntime } from 'mosaik/transport/libp2p';
import { SAMPLE_ORDERS } from './files.ts';
import { nowMs } from './journal.ts';
import { type OrderFile, readOrders } from './orders.ts';
import { printReport } from './report/print.ts';
import { readRecords } from './report/records.ts';
import { excuseLate, makeReport, ORDERS_CONTINUE, type Report } from './report/report.ts';
import { Cluster } from './scenario/cluster.ts';
import { TRADERS } from './scenario/processes.ts';
import { runScenario } from './scenario/scenario.ts';
import { createScreen, painterOf, type Screen, silent } from './scenario/screen.ts';
import { MAX_SLOWNESS, measureSlowness } from './scenario/slowness.ts';

/** Time over which the orders are distributed. It covers all events of the demo. */
const SPREAD_MS = 24_000;
/** With fewer orders, seconds pass without one. */
const STEADY_ORDERS = 30;
/** Deadlines since the start. They keep the demo below a minute. On a slow machine, all of them are longer: see {@link measureSlowness}. */
const LAST_EVENT_MS = 38_000;
const LAST_ORDER_MS = 44_000;
const DRAIN_MS = 7_000;
/** Longer than `leaveTimeoutMs` of groups, for which a member may wait for others that do not respond. */
const STOP_MS = 8_000;
const WATCHED_EVERY_MS = 5_000;
/** Maximum number of invalid lines that are reported. */
const SHOWN = 10;

/** Options of {@link runDemo}. */
export interface DemoOptions {
  /** File with one order per line, as JSON. Default: the orders that are included in the package. */
  readonly input?: string | undefined;
  /** Runs until the signal is aborted, and repeats the orders. Default false. */
  readonly isWatched?: boolean | undefined;
  /** Prints only the report, as JSON. Default false. */
  readonly isJson?: boolean | undefined;
  /** Receives the progress and the report. */
  readonly stdout: Writable;
  /** Receives warnings about invalid lines if `isJson` is set. */
  readonly stderr: Writable;
  /** Ends the demo early. It still prints a report. */
  readonly signal: AbortSignal;
}

/** The order file cannot be read or has too few orders. */
export class DemoInputError extends Error {
  override readonly name = 'DemoInputError';
}

/**
 * Runs the demo on this machine. Returns whether all checks of the report succeeded.
 *
 * @throws {DemoInputError} when the input cannot be read, or has fewer orders than there are traders.
 * @throws {UnsupportedRuntimeError} when this version of Node is too old.
 */
export async function runDemo(options: DemoOptions): Promise<boolean> {
  const { input = SAMPLE_ORDERS, isJson = false, stdout, stderr, signal } = options;
  requireSupportedRuntime();
  const file = ordersIn(input);
  const startMs = nowMs();
  const screen = isJson ? silent : createScreen({ stdout, startMs, now: nowMs });
  reportSkipped(file, isJson ? (text) => stderr.write(`${text}\n`) : (text) => screen.event(text));
  const folder = mkdtempSync(join(tmpdir(), 'mosaik-demo-'));
  // A process that was just killed may still complete a write, so the removal is retried.
  const removeFolder = (): void => rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  // `process.exit` skips the `finally` block.
  process.once('exit', removeFolder);
  try {
    const { orders, malformed } = file;
    // The traders read a copy, because the input may be a pipe, which can be read only once.
    const ordersFile = join(folder, 'orders.ndjson');
    writeFileSync(ordersFile, orders.map((order) => `${JSON.stringify(order)}\n`).join(''));
    const measured = await measureSlowness();
    const slowness = Math.min(MAX_SLOWNESS, measured);
    if (slowness > 1)
      screen.event(`this machine is busy or slow: the demo may take ${slowness.toFixed(1)} times as long`);
    const surprises = await run({ options, ordersFile, folder, startMs, screen, slowness });
    const excused = orders.length < STEADY_ORDERS ? ORDERS_CONTINUE : [];
    const found = makeReport(readRecords(folder), surprises);
    const report = await judged(excuseLate(found, 'the file has too few orders', excused), signal, measured);
    const tookMs = Math.round(nowMs() - startMs);
    const output = { input: { file: input, orders: orders.length, malformed }, tookMs, slowness, ...report };
    stdout.write(isJson ? `${JSON.stringify(output, null, 2)}\n` : printReport(report, painterOf(stdout)));
    return report.holds;
  } finally {
    process.off('exit', removeFolder);
    removeFolder();
  }
}

/** Ignores missing events if the user has ended the demo, or if the machine was too slow for the timeouts at either end. */
async function judged(report: Report, signal: AbortSignal, slowness: number): Promise<Report> {
  if (!report.checks.some(({ isLate }) => isLate)) return report;
  if (signal.aborted) return excuseLate(report, 'the demo was ended early');
  const isTooSlow = slowness > MAX_SLOWNESS || (await measureSlowness()) > MAX_SLOWNESS;
  return isTooSlow ? excuseLate(report, 'this machine is too slow or busy for this check') : report;
}

/** Runs all processes from start to end. Returns those that ended unexpectedly. */
async function run(parts: {
  readonly options: DemoOptions;
  readonly ordersFile: string;
  readonly folder: string;
  readonly startMs: number;
  readonly screen: Screen;
  readonly slowness: number;
}): Promise<readonly string[]> {
  const { options, ordersFile, folder, startMs, screen, slowness } = parts;
  const { isWatched = false, signal } = options;
  await using cluster = await Cluster.open({
    folder,
    ordersFile,
    spreadMs: SPREAD_MS * slowness,
    isEndless: isWatched,
  });
  await runScenario({ cluster, screen, signal, endMs: startMs + LAST_EVENT_MS * slowness, slowness });
  if (isWatched) await watch(cluster, screen, signal);
  else await cluster.until(() => areThrough(cluster), startMs + LAST_ORDER_MS * slowness - nowMs(), signal);
  cluster.send('finish');
  screen.event('no more orders are sent; waiting for pending orders and fills');
  const isDrained = await cluster.until(() => areThrough(cluster), DRAIN_MS * slowness);
  if (!isDrained) screen.event('some orders or fills are still pending', 'bad');
  screen.event('stopping all processes');
  if (!(await cluster.stop(STOP_MS * slowness))) screen.event('some processes had to be killed', 'bad');
  return cluster.surprises;
}

/** Whether all orders are acknowledged and executed by every matcher, and all fills are in every view. */
function areThrough({ statuses }: Cluster): boolean {
  const all = [...statuses.values()];
  const orders = all.reduce((sum, { sent = 0 }) => sum + sent, 0);
  const fills = Math.max(...all.map((status) => status.fills ?? 0));
  return all.every(({ isThrough = true, executed = orders, reported = fills }) => {
    return isThrough && executed === orders && reported === fills;
  });
}

async function watch(cluster: Cluster, screen: Screen, signal: AbortSignal): Promise<void> {
  screen.event('press Ctrl-C to end the demo and print the report');
  const showing = setInterval(() => screen.standing(cluster.statuses), WATCHED_EVERY_MS);
  if (!signal.aborted) await once(signal, 'abort');
  clearInterval(showing);
}

function ordersIn(path: string): OrderFile {
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch (cause) {
    const why = cause instanceof Error ? cause.message : String(cause);
    throw new DemoInputError(`${path} cannot be read: ${why}`, { cause });
  }
  const file = readOrders(text);
  if (file.orders.length < TRADERS.length)
    throw new DemoInputError(
      `${path} must contain at least ${TRADERS.length} orders, got ${file.orders.length}`,
    );
  return file;
}

function reportSkipped({ malformed, left }: OrderFile, print: (text: string) => void): void {
  for (const { line, why } of malformed.slice(0, SHOWN)) print(`skipped line ${line}: ${why}`);
  if (malformed.length > SHOWN) print(`skipped ${malformed.length - SHOWN} more invalid lines`);
  if (left > 0) print(`left out ${left} orders, because the file has more than a run can trade`);
}
