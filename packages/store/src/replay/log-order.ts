import type { PeerId } from '@mosaik/primitives';
import type { LogSource } from '../fetch/log-source.ts';
import type { Replicas } from '../fetch/replicas.ts';
import type { LogQueue } from './merge.ts';

/** A log that a replay reads. */
export interface Followed {
  readonly queue: LogQueue;
  readonly source: LogSource;
}

/**
 * Returns a check whether a log may be read now. A producer begins a new log when it has lost the previous one, and its data must stay in order.
 * So a log waits while an earlier one of its producer has unread data. It does not wait for data that no replica offers.
 */
export function logsInTurn(logs: Iterable<Followed>, replicas: Replicas): (log: Followed) => boolean {
  const offersOf = ({ identity }: LogQueue) => replicas.offersOf(identity.producer, identity.log);
  // The current log is the last one, whatever the clock of its producer shows.
  const endMsOf = (queue: LogQueue): number =>
    Math.max(
      ...offersOf(queue).map(({ offer }) => (offer.isOwn ? Number.POSITIVE_INFINITY : offer.newestMs)),
    );
  const earliestMs = new Map<PeerId, number>();
  for (const { queue, source } of logs) {
    const { producer } = queue.identity;
    const end = Math.max(source.position, ...offersOf(queue).map(({ offer }) => offer.next));
    if (queue.next < end && !queue.isOver)
      earliestMs.set(
        producer,
        Math.min(endMsOf(queue), earliestMs.get(producer) ?? Number.POSITIVE_INFINITY),
      );
  }
  return ({ queue }) =>
    endMsOf(queue) <= (earliestMs.get(queue.identity.producer) ?? Number.POSITIVE_INFINITY);
}
