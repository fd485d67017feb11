import type { PeerId, Scope } from '@mosaik/primitives';
import type { Sequence } from '@mosaik/streams';
import type { LogSource } from '../fetch/log-source.ts';
import type { Replicas } from '../fetch/replicas.ts';
import type { LogOffer } from '../wire/messages.ts';
import type { LogQueue, Merge } from './merge.ts';

/** Interval at which a log that others wait for must make progress, in ms. */
const PROGRESS_MS = 30_000;

/** A log that a replay reads. */
export interface Followed {
  readonly queue: LogQueue;
  readonly source: LogSource;
}

interface LogOrderOptions {
  readonly scope: Scope;
  readonly replicas: Replicas;
  readonly merge: Merge;
  /** Called when later logs no longer wait for a log that makes no progress. */
  readonly onStalled: (source: LogSource) => void;
}

/**
 * Keeps the logs of each producer in their order. A producer begins a new log when it has lost the previous one. All logs are fetched at once,
 * but the reader gets one only after the data that replicas offer of the earlier ones.
 */
export class LogOrder {
  readonly #options: LogOrderOptions;
  /** For each producer with waiting logs: the log that is being read, and then those that wait. */
  readonly #lines = new Map<PeerId, Followed[]>();
  #isWatching = false;

  constructor(options: LogOrderOptions) {
    this.#options = options;
  }

  /** Adds logs that have no items yet. `earlier` are those that were added before. */
  add(added: readonly Followed[], earlier: readonly Followed[]): void {
    const before = Map.groupBy(earlier, producerOf);
    for (const [producer, logs] of Map.groupBy(added, producerOf)) {
      const line = this.#lines.get(producer) ?? before.get(producer) ?? [];
      this.#lines.set(producer, [...line, ...logs.sort((a, b) => this.#endMsOf(a) - this.#endMsOf(b))]);
      for (const { queue } of logs) this.#options.merge.hold(queue);
    }
    this.advance();
    this.#watch();
  }

  /** Releases the logs whose turn has come. Must be called when a block was read, or offers have changed. */
  advance(): void {
    if (this.#lines.size === 0) return;
    for (const [producer, line] of this.#lines) {
      const place = line.findIndex((log) => this.#blocks(log));
      const isFree = place === -1 || place === line.length - 1;
      for (const { queue } of isFree ? line : line.slice(0, place + 1)) this.#options.merge.release(queue);
      if (isFree) this.#lines.delete(producer);
      else line.splice(0, place);
    }
  }

  /** Whether a log has unread data and has ended. No log follows one that is still written. */
  #blocks(log: Followed): boolean {
    const offers = this.#offersOf(log);
    const end = Math.max(log.source.position, ...offers.map(({ next }) => next));
    return log.queue.next < end && !log.queue.isOver && !offers.some(({ isOwn }) => isOwn);
  }

  /** The current log is the last one, whatever the clock of its producer shows. */
  #endMsOf(log: Followed): number {
    const times = this.#offersOf(log).map(({ isOwn, newestMs }) => (isOwn ? Number.MAX_VALUE : newestMs));
    return Math.max(0, ...times);
  }

  #offersOf({ queue: { identity } }: Followed): LogOffer[] {
    return this.#options.replicas.offersOf(identity.producer, identity.log).map(({ offer }) => offer);
  }

  /** Gives up the order if an earlier log cannot be fetched. Otherwise one broken mirror would stop the live data for ever. */
  #watch(): void {
    if (this.#isWatching || this.#lines.size === 0) return;
    const { scope, merge, onStalled } = this.#options;
    const positions = new Map<Followed | undefined, Sequence | undefined>();
    for (const [first] of this.#lines.values()) positions.set(first, first?.source.position);
    this.#isWatching = true;
    scope.after(PROGRESS_MS, () => {
      for (const [producer, line] of this.#lines) {
        const [first] = line;
        if (!first?.queue.isEmpty || positions.get(first) !== first.source.position) continue;
        onStalled(first.source);
        for (const { queue } of line) merge.release(queue);
        this.#lines.delete(producer);
      }
      this.#isWatching = false;
      this.#watch();
      merge.onArrival();
    });
  }
}

function producerOf({ queue }: Followed): PeerId {
  return queue.identity.producer;
}
