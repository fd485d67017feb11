import type { PeerInfo } from '@mosaik/discovery';
import {
  type Condition,
  plural,
  requireBoolean,
  requireInteger,
  type Scope,
  type WatchSource,
  watchCondition,
} from '@mosaik/primitives';
import { safeCall } from '../safe-callback.ts';

/** The peers that a {@link PeerCondition} counts, and their changes. */
export interface CountedPeers {
  /** Returns the peers, such as one for each live subscription, with the current catalog information. */
  readonly peers: () => Iterable<PeerInfo>;
  /** Returns an upper bound for the number of peers. A wait for thousands of them would otherwise count them after each arrival. */
  readonly maxCount?: () => number;
  /** Changes when a peer is added or removed, or when its catalog entry changes. Closed with the subject of the condition. */
  readonly changes: WatchSource<unknown>;
  /** Message of the error with which pending waits reject when `changes` is closed. */
  readonly closed: string;
  /** Reports errors of predicates. */
  readonly scope: Scope;
}

/** Which peers count, and how many are required. */
interface WantedPeers {
  readonly minimum: number;
  readonly tags: readonly string[];
  readonly predicates: readonly ((peer: PeerInfo) => boolean)[];
}

/** Holds while there are enough peers, such as subscribed consumers. Each method returns a new, narrower condition. */
export interface PeerCondition extends Condition {
  /** Requires at least `count` peers. With 0 the condition always holds. Default 1. */
  minimumOf(count: number): PeerCondition;
  /** Counts only peers that have all of these tags now. */
  withTags(...tags: string[]): PeerCondition;
  /** Counts only peers for which `predicate` returns true. */
  where(predicate: (peer: PeerInfo) => boolean): PeerCondition;
}

const ONE: WantedPeers = { minimum: 1, tags: [], predicates: [] };

/** Creates a condition that requires at least one peer. `role` is the word for the peers in descriptions, such as `consumer`. */
export function peerCondition(counted: CountedPeers, role: string, wanted: WantedPeers = ONE): PeerCondition {
  const narrowed = (change: Partial<WantedPeers>): PeerCondition =>
    peerCondition(counted, role, { ...wanted, ...change });
  const condition = watchCondition({
    watch: counted.changes,
    check: () => hasEnough(counted, wanted),
    description: describe(role, wanted),
    closed: counted.closed,
  });
  return Object.assign(condition, {
    minimumOf: (count: number) => narrowed({ minimum: requireInteger('count', 0, count) }),
    withTags: (...tags: string[]) => narrowed({ tags: [...wanted.tags, ...tags] }),
    where: (predicate: (peer: PeerInfo) => boolean) =>
      narrowed({ predicates: [...wanted.predicates, predicate] }),
  });
}

function hasEnough(counted: CountedPeers, { minimum, tags, predicates }: WantedPeers): boolean {
  if (counted.maxCount !== undefined && counted.maxCount() < minimum) return false;
  let count = 0;
  const { scope } = counted;
  const satisfies = (peer: PeerInfo): boolean =>
    safeCall(scope, 'where', {
      call: () => predicates.every((holds) => requireBoolean('where', holds(peer))),
      otherwise: false,
    });
  for (const peer of counted.peers()) {
    if (count >= minimum) break;
    if (tags.every((tag) => peer.hasTag(tag)) && satisfies(peer)) count++;
  }
  return count >= minimum;
}

function describe(role: string, { minimum, tags, predicates }: WantedPeers): string {
  const tagged = tags.length === 0 ? '' : ` with ${tags.length === 1 ? 'tag' : 'tags'} ${tags.join(', ')}`;
  const filtered = predicates.length === 0 ? '' : ' that satisfy the predicate';
  return `at least ${plural(minimum, role)}${tagged}${filtered}`;
}

/** Whether a peer's catalog entry and round trip are unchanged. */
export function isSame(a: PeerInfo, b: PeerInfo): boolean {
  return a.version.start === b.version.start && a.version.update === b.version.update && a.rttMs === b.rttMs;
}
