import { type PeerId, type Scope, withTimeout } from '@mosaik/primitives';
import type { Sequence } from '@mosaik/streams';
import type { LogSource } from '../fetch/log-source.ts';
import type { Replicas } from '../fetch/replicas.ts';
import type { LogOffer } from '../wire/messages.ts';
import type { LogQueue, Merge } from './merge.ts';

/** Interval at which a log that others wait for must make progress, in ms. */
const PROGRESS_MS = 30_000;
/** Time for which the new log of a producer waits for mirrors to report the end of the previous one, in ms. */
const RENEWAL_MS = 1_000;
/** Size of the waiting logs of a producer that are fetched ahead. More would slow down the log that is being read, and fill the memory. */
const AHEAD_BYTES = 256 * 1024;

/** A log that a replay reads. */
export interface Followed {
  readonly queue: LogQueue;
  readonly source: LogSource;
}

/** A log in the order of its producer. */
interface Place extends Followed {
  readonly bytes: number;
  /** The highest end that a mirror has offered. Offers disappear while a mirror restarts, or answers too slowly. */
  end: Sequence;
  /** Whether the mirrors are being asked for the end. */
  isEndOutdated: boolean;
  /** Whether its producer was writing it when it was added. Such logs are added in their order. */
  readonly wasWritten: boolean;
  /** The time of its newest block that a replica has offered. 0 if it was empty. */
  timeMs: number;
}

interface LogOrderOptions {
  readonly scope: Scope;
  readonly replicas: Replicas;
  readonly merge: Merge;
  /** Called when later logs no longer wait for a log that makes no progress. */
  readonly onStalled: (source: LogSource) => void;
}

/**
 * Keeps the logs of each producer in their order. A producer begins a new log when it has lost the previous one. Small logs are fetched
 * ahead, but the reader gets one only after the data that replicas offer of the earlier ones.
 */
export class LogOrder {
  readonly #options: LogOrderOptions;
  /** For each producer with waiting logs: the log that is being read, and then those that wait. */
  readonly #lines = new Map<PeerId, Place[]>();
  #isWatching = false;

  constructor(options: LogOrderOptions) {
    this.#options = options;
  }

  /** Adds logs whose sources have not started. `earlier` are those that were added before. Must also be called when offers have changed. */
  add(added: readonly Followed[], earlier: readonly Followed[]): void {
    const before = Map.groupBy(earlier, producerOf);
    for (const [producer, logs] of Map.groupBy(added, producerOf)) {
      const line = this.#lines.get(producer) ?? before.get(producer)?.map((log) => this.#placeOf(log)) ?? [];
      this.#lines.set(producer, this.#extended(line, logs));
    }
    for (const [producer, line] of this.#lines) {
      for (const place of line)
        place.end = Math.max(
          place.end,
          ...this.#offersOf(place).map(({ isOwn, next }) => (isOwn ? 0 : next)),
        );
      this.#sort(line);
      this.advance(producer);
      this.#fetchAhead(line);
    }
    this.#watch();
  }

  #placeOf(log: Followed): Place {
    const bytes = Math.max(0, ...this.#offersOf(log).map((offer) => offer.bytes));
    return { ...log, bytes, end: 0, isEndOutdated: false, wasWritten: this.#isWritten(log), timeMs: 0 };
  }

  /** Holds new logs of a producer, and returns its line with them. */
  #extended(line: readonly Place[], logs: Followed[]): Place[] {
    for (const { queue } of logs) this.#options.merge.hold(queue);
    // New data pushes old data out of the current log.
    for (const log of logs) if (this.#isWritten(log)) log.source.start();
    const last = line.findLast((place) => !this.#isWritten(place));
    if (last !== undefined) this.#renewEnd(last);
    return [...line, ...logs.map((log) => this.#placeOf(log))];
  }

  /** Whether later logs wait for this one. It may continue even after its end was reported, when its mirror returns. */
  isAwaited(log: Followed): boolean {
    return this.#lines.get(producerOf(log))?.[0]?.queue === log.queue;
  }

  /** Releases the logs of a producer whose turn has come. Must be called when the reader has read an item of it. */
  advance(producer: PeerId): void {
    const line = this.#lines.get(producer);
    if (line === undefined) return;
    const count = line.findIndex((place) => this.#blocks(place));
    if (count === -1 || count === line.length - 1) {
      this.#releaseAll(producer, line);
      return;
    }
    for (const place of line.slice(0, count + 1)) this.#release(place);
    if (line.splice(0, count).length > 0) this.#fetchAhead(line);
  }

  #fetchAhead(line: readonly Place[]): void {
    let bytes = -(line[0]?.bytes ?? 0);
    for (const place of line) {
      bytes += place.bytes;
      if (bytes > AHEAD_BYTES) return;
      place.source.start();
    }
  }

  #release({ queue, source }: Place): void {
    source.start();
    this.#options.merge.release(queue);
  }

  #releaseAll(producer: PeerId, line: readonly Place[]): void {
    for (const place of line) this.#release(place);
    this.#lines.delete(producer);
  }

  /** Whether a log has ended and may have unread data. No log follows one that is still written. */
  #blocks(place: Place): boolean {
    const { queue, source, end, isEndOutdated } = place;
    return (isEndOutdated || queue.next < Math.max(source.position, end)) && !this.#isWritten(place);
  }

  /** Asks the mirrors where a log ends whose producer has begun another one. They renew their offers only once a minute. */
  #renewEnd(place: Place): void {
    const { scope, replicas, merge } = this.#options;
    place.isEndOutdated = true;
    scope.spawn('end of a log', async (signal) => {
      const limits = { what: 'the offers', timeoutMs: RENEWAL_MS, signal };
      await withTimeout(scope.runtime, limits, (until) => replicas.refresh({ signal: until })).catch(
        () => {},
      );
      if (signal.aborted) return;
      place.isEndOutdated = false;
      this.advance(producerOf(place));
      merge.onArrival();
    });
  }

  #isWritten(log: Followed): boolean {
    return this.#offersOf(log).some(({ isOwn }) => isOwn);
  }

  /**
   * Sorts the held logs. Mirrors report logs that the producer never offered here, and an offer of the producer may be from before its restart.
   * The current log is the last one, and those that the producer has offered keep their order, whatever its clock shows.
   */
  #sort(line: Place[]): void {
    let floorMs = 0;
    for (const place of line) {
      place.timeMs = Math.max(place.timeMs, ...this.#offersOf(place).map(({ newestMs }) => newestMs));
      if (place.wasWritten) floorMs = place.timeMs = Math.max(floorMs, place.timeMs);
    }
    const held = line.splice(line.findLastIndex(({ queue }) => !queue.isHeld) + 1);
    const ranked = held.map((place) => ({ place, rank: this.#rankOf(place) }));
    for (const { place } of ranked.sort((a, b) => a.rank - b.rank)) line.push(place);
  }

  #rankOf(place: Place): number {
    if (this.#isWritten(place)) return Number.MAX_VALUE;
    // An empty copy is one that a mirror has only just begun.
    return place.timeMs || (this.#offersOf(place).length > 0 ? Number.MAX_SAFE_INTEGER : 0);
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
        this.#releaseAll(producer, line);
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
