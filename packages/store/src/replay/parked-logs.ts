import type { PeerId } from '@mosaik/primitives';
import type { Sequence } from '@mosaik/streams';
import { endOf } from '../fetch/offsets.ts';
import type { Replicas } from '../fetch/replicas.ts';
import { NO_FURTHER_DATA, NO_REPLICA } from '../fetch/source-selection.ts';
import { keyOf } from '../log/log-key.ts';
import type { LogOffer } from '../wire/messages.ts';
import type { CursorPosition } from './cursor.ts';
import type { EndedLogs } from './ended-logs.ts';
import type { Followed, LogOrder } from './log-order.ts';
import { positionOf } from './merge.ts';
import type { ReplaySource } from './replay.ts';

/** What a replay needs to follow a log from a position. */
export interface ParkedLog {
  readonly position: CursorPosition;
  /** Whether the position comes from a cursor, and no replica had the log when the replay began. */
  readonly isResumed: boolean;
  /** Whether the reader has reached the position at which an earlier source was caught up. */
  readonly isCaughtUp: boolean;
  /** Whether all its data is newer than the replay, so that it does not delay `caughtUp`. */
  readonly isNew: boolean;
  /** The end that the reader must reach before `caughtUp`, if a replica offers it again. */
  readonly awaitedEnd?: Sequence | undefined;
}

/** A log that a replay reads, with the state from which its source has started. */
export interface FollowedLog extends Followed {
  readonly initial: ParkedLog;
}

interface ParkedLogsOptions {
  readonly replicas: Replicas;
  readonly order: LogOrder;
  readonly followed: ReadonlyMap<string, FollowedLog>;
  readonly ended: EndedLogs;
}

/**
 * The logs of a replay that have not ended and have no source, because it could only wait. They are never dropped. Otherwise a producer or
 * mirror that returns would deliver their data again.
 */
export class ParkedLogs {
  readonly #options: ParkedLogsOptions;
  /** By the key of the log, in the order in which they were parked. */
  readonly #logs = new Map<string, ParkedLog>();
  readonly #countByProducer = new Map<PeerId, number>();

  constructor(options: ParkedLogsOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#logs.size;
  }

  get all(): MapIterator<ParkedLog> {
    return this.#logs.values();
  }

  /** Describes the logs as if their sources still waited. */
  get sources(): ReplaySource[] {
    return Array.from(this.all, ({ position: { producer, log, next }, isCaughtUp }) => {
      const state = this.#options.replicas.offersOf(producer, log).length > 0 ? NO_FURTHER_DATA : NO_REPLICA;
      return { producer, log, next, isCaughtUp, from: undefined, state };
    });
  }

  has(key: string): boolean {
    return this.#logs.has(key);
  }

  set(log: ParkedLog): void {
    const key = keyOf(log.position);
    if (!this.#logs.has(key)) this.#count(log.position.producer, 1);
    this.#logs.set(key, log);
  }

  delete({ position }: ParkedLog): void {
    if (this.#logs.delete(keyOf(position))) this.#count(position.producer, -1);
  }

  /** Returns the logs of some producers. Examines all logs only if there are any, which is rare. */
  of(producers: ReadonlySet<PeerId>): ParkedLog[] {
    if (producers.isDisjointFrom(this.#countByProducer)) return [];
    return this.all.filter(({ position }) => producers.has(position.producer)).toArray();
  }

  /** Returns the producers whose logs need sources: those that serve the stream or may do so through a mirror, and those with unread offers. */
  activeProducers(offered: ReadonlyMap<string, readonly LogOffer[]>): Set<PeerId> {
    const { replicas } = this.#options;
    const active = new Set(replicas.all.map(({ peer }) => peer));
    for (const [key, offers] of offered) {
      const { producer, log } = offers[0] as LogOffer;
      const isGone = replicas.producerStateOf(producer, log).kind === 'gone';
      if (!isGone || !this.#isRead(key, endOf(offers))) active.add(producer);
    }
    return active;
  }

  /** Adds the idle logs of other producers, and returns them. All logs of a producer are parked together, so that they keep their order. */
  parkExcept(active: ReadonlySet<PeerId>): FollowedLog[] {
    const { followed, order } = this.#options;
    const inactive = followed.values().filter(({ source }) => !active.has(source.identity.producer));
    const idle = [...Map.groupBy(inactive, ({ source }) => source.identity.producer).values()]
      .filter((logs) => logs.every((log) => isIdle(log) && !order.isAwaited(log)))
      .flat();
    for (const { queue, initial } of idle) {
      const { isCaughtUp, awaitedEnd } = queue;
      const isResumed = initial.isResumed && queue.next === initial.position.next;
      this.set({ position: positionOf(queue), isResumed, isCaughtUp, isNew: initial.isNew, awaitedEnd });
    }
    return idle;
  }

  /** Whether a source has nothing to do for a log with this end. To catch up, it must ask a replica that has no further data. */
  #isRead(key: string, end: Sequence): boolean {
    const { followed, ended } = this.#options;
    const [queue, parked] = [followed.get(key)?.queue, this.#logs.get(key)];
    const next = (queue ?? parked?.position ?? ended.get(key))?.next;
    return next !== undefined && (end < next || (end === next && (queue ?? parked)?.isCaughtUp !== false));
  }

  #count(producer: PeerId, added: number): void {
    const count = (this.#countByProducer.get(producer) ?? 0) + added;
    if (count > 0) this.#countByProducer.set(producer, count);
    else this.#countByProducer.delete(producer);
  }
}

/** Whether the reader has all that the source has received, and the source has no link or request and waits for an offline producer. */
function isIdle({ queue, source }: Followed): boolean {
  const isRead = queue.isEmpty && queue.next === source.position && !queue.isOver;
  // A source discards the time of the last block if its replica has broken the protocol. A new source would trust it again.
  return (
    isRead && queue.lastMs === source.lastMs && (source.why === NO_FURTHER_DATA || source.why === NO_REPLICA)
  );
}
