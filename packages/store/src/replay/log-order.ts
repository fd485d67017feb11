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
  /** Whether its producer has offered it as the current log. */
  wasWritten: boolean;
  /** The latest time that is known of it, by the clock of its producer. 0 while it is empty. */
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
    return { ...log, bytes, end: 0, isEndOutdated: false, wasWritten: false, timeMs: 0 };
  }

  /** Holds new logs of a producer, and returns its line with them. */
  #extended(line: readonly Place[], logs: Followed[]): Place[] {
    for (const { queue } of logs) this.#options.merge.hold(queue);
    // New data pushes old data out of the current log.
    for (const log of logs) if (this.#isWritten(log)) log.source.start();
    const last = line.findLast((place) => !this.#isWritten(place));
    if (last !== undefined) this.#renewEnd(last);
    const ranked = logs
      .map((log) => this.#placeOf(log))
      .map((place) => ({ place, rank: this.#rankOf(place) }));
    return [...line, ...inOrder(ranked)];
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
   * Merges the held logs that the producer has offered with those that only mirrors have, by their times. Both kinds keep the order in which
   * they were added, because the clock of the producer may have been set back.
   */
  #sort(line: Place[]): void {
    const floors = new Map<boolean, number>();
    const ranked = line.map((place) => {
      const rank = Math.max(this.#rankOf(place), floors.get(place.wasWritten) ?? 0);
      floors.set(place.wasWritten, rank);
      return { place, rank };
    });
    // While the offers are renewed, that of the producer may be from before its restart. Afterwards, it proves that its log is the newest.
    const current = line.find((place) => this.#isWritten(place));
    if (current !== undefined && !line.some(({ isEndOutdated }) => isEndOutdated))
      for (const { timeMs } of line) current.timeMs = Math.max(current.timeMs, timeMs);
    const firstHeld = line.findLastIndex(({ queue }) => !queue.isHeld) + 1;
    for (const [index, place] of inOrder(ranked.slice(firstHeld)).entries()) line[firstHeld + index] = place;
  }

  /** Updates a place from the offers of its log, and returns a number that is higher for later logs. */
  #rankOf(place: Place): number {
    const offers = this.#offersOf(place);
    const isWritten = offers.some(({ isOwn }) => isOwn);
    place.wasWritten ||= isWritten;
    place.timeMs = Math.max(place.timeMs, ...offers.map(({ newestMs }) => newestMs));
    if (isWritten) return Number.MAX_VALUE;
    const isNewCopy = place.timeMs === 0 && !place.wasWritten && offers.length > 0;
    return isNewCopy ? Number.MAX_SAFE_INTEGER : place.timeMs;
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

function inOrder(ranked: readonly { readonly place: Place; readonly rank: number }[]): Place[] {
  return ranked.toSorted((a, b) => a.rank - b.rank).map(({ place }) => place);
}
