import { type Consumer, type Criteria, type Network, type Replay, stream, type Why } from 'mosaik';
import { type Runtime, sleep } from 'mosaik/primitives';
import type { Context } from '../context.ts';
import { ExitCode } from '../exit-code.ts';
import { Failure, interruptedCode, usage } from '../failure.ts';
import { parseJson } from '../json.ts';
import { joinToUse } from '../node/join.ts';
import { isOutputClosed } from '../output/console.ts';
import { replayFrom } from '../sub/from.ts';
import { DatumPrinter } from '../sub/print.ts';
import { unlessAborted } from '../waiting.ts';

export interface SubOptions {
  readonly stream: string;
  readonly from?: string;
  /** Criteria as JSON. */
  readonly where?: string;
  /** Number of data after which to end. */
  readonly count?: number;
  /** Whether to end when all producers have closed, or with `from` at the end of the retained data. */
  readonly untilEnd?: boolean;
  /** Only producers with this tag. */
  readonly withTag?: string;
}

/** What the functions that read a stream share. */
interface Reading {
  readonly context: Context;
  readonly options: SubOptions;
  readonly network: Network;
  readonly printer: DatumPrinter;
  /** Aborted when reading has to end, for any reason. */
  readonly signal: AbortSignal;
  readonly end: () => void;
}

/** Prints the data of a stream until Ctrl-C or until an end condition of the options is met. */
export async function sub(context: Context, options: SubOptions): Promise<ExitCode> {
  const { io, console } = context;
  const criteria = options.where === undefined ? undefined : criteriaIn(options.where);
  const from = options.from === undefined ? undefined : replayFrom(options.from);
  if (from !== undefined && criteria !== undefined)
    throw usage('--where only works with live data, not with --from');
  const network = await joinToUse(context);
  const ending = new AbortController();
  const signal = AbortSignal.any([io.interrupted, ending.signal]);
  const printer = new DatumPrinter(console);
  const reading = { context, options, network, printer, signal, end: () => ending.abort() };
  try {
    const definition = stream<unknown>(options.stream);
    const { withTag } = options;
    if (from !== undefined) {
      await using replay = network.store.replay(definition, { from });
      const limit = options.untilEnd === true ? [requireReplica(replay, reading)] : [];
      await unlessAborted(signal, Promise.all([readReplay(replay, reading), ...limit]));
    } else {
      await using consumer = network.streams.consumer(definition, {
        ...(criteria === undefined ? {} : { criteria }),
        ...(withTag === undefined ? {} : { subscribeIf: (peer) => peer.hasTag(withTag) }),
      });
      await unlessAborted(signal, readLive(consumer, reading));
    }
    if (!isOutputClosed(io)) await printer.flush();
  } finally {
    await network.close();
  }
  return exitCodeOf(reading);
}

function exitCodeOf({ context: { io }, options, printer, signal }: Reading): ExitCode {
  const hasEnd = options.count !== undefined || options.untilEnd === true;
  // The reason is that of the signal which fired first.
  if (hasEnd && io.interrupted.aborted && signal.reason === io.interrupted.reason) return interruptedCode(io);
  return printer.gaps > 0 ? ExitCode.Incomplete : ExitCode.Ok;
}

function criteriaIn(text: string): Criteria {
  let criteria: unknown;
  try {
    criteria = parseJson(text);
  } catch (cause) {
    throw usage(
      `--where is not JSON: ${(cause as Error).message}`,
      `such as --where '{"price":{"$lt":100}}'`,
    );
  }
  if (typeof criteria === 'object' && criteria !== null && !Array.isArray(criteria))
    return criteria as Criteria;
  throw usage('--where is not an object', `such as --where '{"price":{"$lt":100}}'`);
}

async function readLive(consumer: Consumer<unknown>, reading: Reading): Promise<void> {
  const { options, printer, signal, end, context } = reading;
  void printWhy(consumer, reading);
  if (options.untilEnd === true) void endWithProducers(consumer, reading);
  for await (const record of consumer.records({ signal })) {
    if (record.type === 'gap') await printer.gap(record);
    else {
      const slow = printer.datum(record);
      if (slow !== undefined) await slow;
    }
    if (printer.count === options.count) break;
  }
  end();
  if (consumer.stats.invalid > 0) context.console.warn(`${consumer.stats.invalid} data could not be decoded`);
}

async function readReplay(replay: Replay<unknown>, reading: Reading): Promise<void> {
  const { options, printer, signal, end } = reading;
  void printWhy(replay, reading);
  for await (const records of replay.recordBatches({ signal })) {
    for (const record of records) {
      if (record.type === 'gap') await printer.gap(record);
      else if (record.type === 'datum') await printer.datum(record);
      else await printer.mark(record.type);
      if (printer.count === options.count || (record.type === 'caughtUp' && options.untilEnd === true)) {
        end();
        return;
      }
    }
  }
}

/** @throws {Failure} when no node has the retained data for the time of the timeout, so that its end would never be reached. */
async function requireReplica(
  replay: Replay<unknown>,
  { context, network: { runtime }, signal }: Reading,
): Promise<void> {
  for (let seenAtMs = runtime.now(); runtime.now() - seenAtMs < context.settings.timeoutMs;) {
    await sleep(runtime, LOOK_EVERY_MS, { signal });
    const hasData = replay.stats.waitingBytes > 0 || replay.when().caughtUp().isMet;
    if (hasData || replay.why().facts['answered'] !== 0) seenAtMs = runtime.now();
  }
  const { text } = replay.why();
  if (replay.sources.length > 0 || replay.stats.datums > 0)
    throw new Failure(ExitCode.TimedOut, `the end of the retained data was not reached: ${text}`);
  throw new Failure(ExitCode.NotFound, text, {
    hint: 'retain the stream, for example with: mosaik pub --retain FILE',
  });
}

const TELL_AFTER_MS = 2_000;

/** Prints why there is no data, if none has arrived after a while. */
async function printWhy(
  source: { why(): Why },
  { network, printer, signal, context }: Reading,
): Promise<void> {
  await unlessAborted(signal, sleep(network.runtime, TELL_AFTER_MS, { signal }));
  if (!signal.aborted && printer.count === 0 && !source.why().isOnline)
    context.console.note(source.why().text);
}

const LOOK_EVERY_MS = 50;

/** Ends reading when all producers have closed and all received data is printed. */
async function endWithProducers(consumer: Consumer<unknown>, reading: Reading): Promise<void> {
  const { network, printer, signal, end } = reading;
  await unlessAborted(signal, untilOver(consumer, reading, network.runtime));
  if (!signal.aborted) for (const producer of consumer.interrupted) printer.interruption(producer);
  end();
}

async function untilOver(
  consumer: Consumer<unknown>,
  { printer, signal }: Reading,
  runtime: Runtime,
): Promise<void> {
  await consumer.when().subscribed().wait({ signal });
  while (true) {
    await consumer.when().unsubscribed().wait({ signal });
    // A producer whose connection broke reconnects, or is removed from the catalog. `producers` is empty only in the second case.
    if (consumer.producers.length === 0 && printer.count + consumer.stats.invalid >= consumer.stats.datums)
      return;
    await sleep(runtime, LOOK_EVERY_MS, { signal });
  }
}
