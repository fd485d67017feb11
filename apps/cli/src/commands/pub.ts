import { resolve } from 'node:path';
import {
  AbortedError,
  DatumRefusedError,
  type Network,
  type Producer,
  type ProducerOptions,
  stream,
} from 'mosaik';
import { sqlite } from 'mosaik/sqlite';
import { memory } from 'mosaik/store';
import type { Context } from '../context.ts';
import { ExitCode } from '../exit-code.ts';
import { usage } from '../failure.ts';
import { joinToUse } from '../node/join.ts';
import { bytesText, countText, durationText, plural, rateText } from '../output/format.ts';
import { lineRuns } from '../pub/lines.ts';
import { type Format, type Parsed, parseLine } from '../pub/parse.ts';
import { Progress } from '../pub/progress.ts';
import { interrupted } from '../waiting.ts';

export interface PubOptions {
  readonly stream: string;
  readonly format: Format;
  /** Number of consumers that must be connected to send. Default: one, or none if the data is retained. */
  readonly consumers: number | undefined;
  readonly dropSlow?: boolean;
  /** File in which to retain the data for late consumers, or `memory`. */
  readonly retain?: string;
  /** Whether to serve the retained data after the end of the input, until Ctrl-C. */
  readonly stay?: boolean;
}

/** Maximum number of lines that are sent at once. They share a disk sync if the stream is retained. */
const IN_FLIGHT_MAX = 1_000;

/** Result of sending the input. */
interface Report {
  /** When the first line was accepted, by the monotonic clock. */
  startedAtMs?: number;
  lines: number;
  skipped: number;
  undelivered: number;
  /** Consumers that disconnected before the last line was sent. */
  left: number;
  /** Consumers that did not confirm the last lines in time. Always 0 if a file retains the lines. */
  unconfirmed: number;
  isInterrupted: boolean;
}

/** Sends each line of standard input to a stream as one datum, at the rate of the slowest consumer. */
export async function pub(context: Context, options: PubOptions): Promise<ExitCode> {
  const { io, console } = context;
  if (options.stay === true && options.retain === undefined)
    throw usage('--stay needs --retain, because it serves the stored data');
  if (io.stdin.isTTY === true) console.note('reading lines from the keyboard; Ctrl-D ends');
  if (options.retain !== undefined && options.retain !== 'memory' && context.settings.secretKey === undefined)
    console.note(
      'without --key, this node has a new identity after a restart and cannot continue the stored stream',
    );
  const network = await joinToUse(context);
  const report: Report = {
    lines: 0,
    skipped: 0,
    undelivered: 0,
    left: 0,
    unconfirmed: 0,
    isInterrupted: false,
  };
  try {
    const definition = stream<unknown>(options.stream);
    if (options.retain !== undefined) {
      const storage = options.retain === 'memory' ? memory() : sqlite(resolve(io.folder, options.retain));
      await network.store.retain(definition, { storage });
    }
    const producer = network.streams.producer(definition, producerOptions(options, report));
    await sendAll(context, options, { network, producer, report });
    const endedAtMs = network.runtime.now();
    const ms = endedAtMs - (report.startedAtMs ?? endedAtMs);
    if (options.stay === true && !report.isInterrupted) {
      console.note(`all ${countText(report.lines)} lines are stored; serving them until Ctrl-C`);
      await interrupted(io.interrupted);
    }
    const consumers = producer.consumers.length;
    const droppedBefore = producer.stats.droppedTooSlow;
    await producer.close();
    if (!hasFile(options)) report.unconfirmed = producer.stats.droppedTooSlow - droppedBefore;
    await print(context, {
      ...report,
      ms,
      consumers,
      bytes: producer.stats.bytes,
      dropped: producer.stats.droppedTooSlow,
    });
  } finally {
    await network.close();
  }
  if (report.isInterrupted) return ExitCode.Interrupted;
  return report.skipped + report.undelivered + report.unconfirmed > 0 ? ExitCode.Incomplete : ExitCode.Ok;
}

/** Whether consumers can read the lines after this process has ended. */
function hasFile({ retain }: PubOptions): boolean {
  return retain !== undefined && retain !== 'memory';
}

function producerOptions(options: PubOptions, report: Report): ProducerOptions<unknown> {
  const { consumers, dropSlow = false, retain } = options;
  return {
    disconnectLagging: dropSlow,
    // Late consumers can still read retained data, so it does not count as undelivered.
    ...(retain === undefined ? { onUndelivered: () => void report.undelivered++ } : {}),
    ...(consumers === undefined ? {} : { onlineWhen: (subscribed) => subscribed.minimumOf(consumers) }),
  };
}

interface Sending {
  readonly network: Network;
  readonly producer: Producer<unknown>;
  readonly report: Report;
}

/** Sends all lines in their order. */
async function sendAll(context: Context, options: PubOptions, sending: Sending): Promise<void> {
  const { io, console } = context;
  const { network, producer, report } = sending;
  const signal = io.interrupted;
  using progress = new Progress(network, producer, console);
  // The input may block forever, so an interrupt closes it.
  const onInterrupt = (): void => void io.stdin.destroy();
  signal.addEventListener('abort', onInterrupt, { once: true });
  let count = 0;
  try {
    for await (const run of lineRuns(io.stdin)) {
      for (let at = 0; at < run.length; at += IN_FLIGHT_MAX) {
        const lines = run.slice(at, at + IN_FLIGHT_MAX);
        const first = count + 1;
        count += lines.length;
        await Promise.all(
          lines.map((line, index) => {
            const parsed = parseLine(line, options.format);
            return sendLine(context, sending, { number: first + index, parsed });
          }),
        );
      }
    }
    // Consumers that wait for the end of this producer must also see an empty input.
    if (report.lines === 0 && options.retain === undefined) await producer.when().online().wait({ signal });
    await producer.flushed({ signal });
  } catch (thrown) {
    if (!signal.aborted) throw thrown;
    report.isInterrupted = true;
  } finally {
    report.left = progress.left;
    signal.removeEventListener('abort', onInterrupt);
  }
  report.isInterrupted ||= signal.aborted;
}

async function sendLine(
  context: Context,
  { network, producer, report }: Sending,
  { number, parsed }: { readonly number: number; readonly parsed: Parsed },
): Promise<void> {
  if (parsed === undefined) return;
  if ('problem' in parsed) {
    skip(context, report, { number, problem: parsed.problem });
    return;
  }
  try {
    await producer.send(parsed.datum, { signal: context.io.interrupted });
    report.lines++;
    report.startedAtMs ??= network.runtime.now();
  } catch (thrown) {
    if (thrown instanceof AbortedError || !(thrown instanceof DatumRefusedError)) throw thrown;
    skip(context, report, { number, problem: thrown.message });
  }
}

function skip(
  { console }: Context,
  report: Report,
  { number, problem }: { readonly number: number; readonly problem: string },
): void {
  report.skipped++;
  console.warn(`skipped line ${number}: ${problem}`);
}

interface Summary extends Readonly<Report> {
  readonly ms: number;
  readonly consumers: number;
  readonly bytes: number;
  readonly dropped: number;
}

async function print({ console }: Context, summary: Summary): Promise<void> {
  const { lines, bytes, ms, consumers, undelivered, skipped, dropped, left } = summary;
  // A rate over less than 10 ms would be meaningless.
  const perSecond = ms >= 10 ? Math.round(lines / (ms / 1000)) : null;
  if (console.isJson) {
    await console.json({
      lines,
      bytes,
      seconds: ms / 1000,
      perSecond,
      consumers,
      undelivered,
      skipped,
      dropped,
    });
    return;
  }
  const rate = perSecond === null ? '' : `, ${rateText(perSecond)}`;
  console.note(
    `${plural(lines, 'line')} sent (${bytesText(bytes)} in ${durationText(ms)}${rate}) to ${plural(consumers, 'consumer')}`,
  );
  if (left > 0) console.note(`${plural(left, 'consumer')} disconnected before the last line`);
  if (undelivered > 0) console.warn(`${plural(undelivered, 'line')} reached no consumer`);
}
