import { type Condition, conditionEndingWith } from '@mosaik/primitives';
import type { PeerCondition } from './peer-condition.ts';

/** Conditions of a producer or consumer that can be awaited. */
export interface When {
  /** Holds while the `onlineWhen` condition holds. */
  online(): Condition;
  /** Holds while the `onlineWhen` condition does not hold. */
  offline(): Condition;
  /** Holds while at least one subscription is live. Narrow it with `minimumOf`, `withTags` and `where`. */
  subscribed(): PeerCondition;
  /** Holds while no subscription is live. */
  unsubscribed(): Condition;
}

/** Returns the condition under which a producer or consumer is online, based on its subscriptions. */
export type OnlineWhen = (subscribed: PeerCondition) => Condition;

/** Creates the conditions of a producer or consumer. `onlineWhen` is called once. */
export function createWhen(subscribed: PeerCondition, onlineWhen: OnlineWhen | undefined): When {
  const online = onlineWhen?.(subscribed) ?? subscribed;
  const none = subscribed.unmet();
  return {
    online: () => online,
    offline: () => online.unmet(),
    subscribed: () => subscribed,
    unsubscribed: () => none,
  };
}

/** Returns the same conditions for one of several handles. They end when `closed` is aborted. */
export function whenUntil(when: When, closed: AbortSignal): When {
  const until = (condition: Condition): Condition => conditionEndingWith(condition, closed);
  const peersUntil = (peers: PeerCondition): PeerCondition =>
    Object.assign(until(peers), {
      minimumOf: (count: number) => peersUntil(peers.minimumOf(count)),
      withTags: (...tags: string[]) => peersUntil(peers.withTags(...tags)),
      where: (predicate: Parameters<PeerCondition['where']>[0]) => peersUntil(peers.where(predicate)),
    });
  return {
    online: () => until(when.online()),
    offline: () => until(when.offline()),
    subscribed: () => peersUntil(when.subscribed()),
    unsubscribed: () => until(when.unsubscribed()),
  };
}
