import { budgetPerRuntime, type MemoryAccount, type Runtime } from '@mosaik/primitives';
import type { StateChange } from '../../state/change.ts';
import type { GroupState } from '../../state/group-state.ts';
import { LEASE_AGES } from '../../state/lease.ts';
import type { StateEvent } from '../../state/machine.ts';
import type { VersionContent } from '../../version.ts';
import { bytesOfChange } from './change-size.ts';
import { BACKLOG_MAX, ChangeSubscription } from './change-subscription.ts';
import { SubscriberScheduler } from './subscriber-scheduler.ts';

/** Number of recent changes that are kept for subscribers that continue from an earlier version. At twice as many, older ones are removed. */
const RECENT_MAX = 1_024;
/** The same limit for the size of these changes. Without it, overwriting one value of 500 KB kept 1 GB in use. */
const RECENT_BYTES_MAX = 16 * 1024 ** 2;
/** Limits the recent changes of all groups of a process. */
const budgetOf = budgetPerRuntime(64 * 1024 ** 2);

type Subscriber = Pick<ChangeSubscription, 'receive' | 'end'>;

/** The subscribers of one collection. */
interface Topic {
  readonly subscribers: Set<Subscriber>;
  /** The events that the subscribers have not received yet. */
  unpublished: StateEvent[];
  /** Size of the changes among them. */
  unpublishedBytes: number;
}

interface SubscribeOptions {
  readonly from?: VersionContent | undefined;
  /** Each of them ends the subscription at once. */
  readonly signals: readonly (AbortSignal | undefined)[];
}

/** Hands the changes of a group to subscribers, and keeps the most recent ones. */
export class ChangeFeed {
  readonly #runtime: Runtime;
  readonly #state: () => GroupState;
  readonly #scheduler: SubscriberScheduler;
  /** By the name of the collection. */
  readonly #topics = new Map<string, Topic>();
  /** The topics with unpublished events. */
  readonly #changed = new Set<Topic>();
  readonly #account: MemoryAccount;
  #recent: StateChange[] = [];
  #recentBytes = 0;
  /** All changes after this position are in `#recent`. */
  #completeSince = Number.POSITIVE_INFINITY;
  /** Position of the state that was received last as a whole. The changes that led to it are unknown. */
  #replacedAt = Number.POSITIVE_INFINITY;
  #isClosed = false;

  /** @param state returns the state after the last event. */
  constructor(runtime: Runtime, state: () => GroupState) {
    this.#runtime = runtime;
    this.#state = state;
    this.#scheduler = new SubscriberScheduler(runtime);
    this.#account = budgetOf(runtime).open(() => this.#trim(this.#recentBytes / 2));
  }

  /** Discards the recent changes, up to those at a position. */
  #restart({ at }: { readonly at: number }): void {
    this.#recent = [];
    this.#recentBytes = 0;
    this.#completeSince = at;
    this.#account.set(0);
  }

  /** Adds an event. Runs inside `apply`, so subscribers are only notified by {@link ChangeFeed.flush}. */
  push(event: StateEvent): void {
    // Checkpoints would displace the recent changes of an idle collection.
    if (event.type === 'change' && event.change.in === LEASE_AGES) return;
    if (event.type === 'removed' && event.removal.count <= BACKLOG_MAX) {
      for (const change of event.removal.changes()) this.push({ type: 'change', change });
      return;
    }
    const bytes = event.type === 'change' ? bytesOfChange(event.change) : 0;
    if (event.type === 'change') this.#keep(event.change, bytes);
    else this.#restart(event.type === 'removed' ? event.removal : event.after);
    if (event.type === 'replaced') this.#replacedAt = event.after.at;
    for (const topic of this.#topicsOf(event)) {
      topic.unpublishedBytes += bytes;
      if (topic.unpublished.push(event) === 1) this.#changed.add(topic);
    }
  }

  #topicsOf(event: StateEvent): Iterable<Topic> {
    if (event.type === 'replaced') return this.#topics.values();
    const topic = this.#topics.get(event.type === 'change' ? event.change.in : event.removal.in);
    return topic === undefined ? [] : [topic];
  }

  #keep(change: StateChange, bytes: number): void {
    if (this.#isClosed) return;
    const count = this.#recent.push(change);
    this.#recentBytes += bytes;
    if (count < 2 * RECENT_MAX && this.#recentBytes < 2 * RECENT_BYTES_MAX)
      this.#account.set(this.#recentBytes);
    else this.#trim(RECENT_BYTES_MAX);
  }

  /** Removes at least the oldest of the recent changes. */
  #trim(maxBytes: number): void {
    const recent = this.#recent;
    let first = recent.length;
    this.#recentBytes = 0;
    for (; first > Math.max(1, recent.length - RECENT_MAX); first--) {
      const withEarlier = this.#recentBytes + bytesOfChange(recent[first - 1] as StateChange);
      if (withEarlier > maxBytes) break;
      this.#recentBytes = withEarlier;
    }
    this.#completeSince = (recent[first - 1] as StateChange).at;
    this.#recent = recent.slice(first);
    this.#account.set(this.#recentBytes);
  }

  /** Publishes the new events. All subscribers of a collection share one array of them. */
  flush(): void {
    if (this.#changed.size === 0) return;
    for (const topic of this.#changed) {
      const { unpublished: events, unpublishedBytes: bytes } = topic;
      const hasRemoval = events.some(({ type }) => type === 'removed');
      const hasStates = events.some(({ type }) => type === 'replaced');
      const batch = { events, bytes, hasRemoval, hasStates };
      topic.unpublished = [];
      topic.unpublishedBytes = 0;
      for (const subscriber of topic.subscribers) subscriber.receive(batch);
    }
    this.#changed.clear();
  }

  subscribe(name: string, { from, signals }: SubscribeOptions): ChangeSubscription {
    const subscription = new ChangeSubscription(name, {
      runtime: this.#runtime,
      scheduler: this.#scheduler,
      state: this.#state,
      flush: () => this.flush(),
      onEnd: () => unsubscribe(),
    });
    const unsubscribe = this.#add(name, subscription);
    const isOurs = from?.lineage === this.#state().lineage;
    if (from !== undefined) subscription.begin(isOurs ? this.#since(name, from) : undefined, from);
    subscription.cancelOn(signals);
    if (this.#isClosed) subscription.end();
    return subscription;
  }

  /** Calls `observer` with the further events of a collection. It must neither use the feed nor call user code. */
  observe(name: string, observer: (events: readonly StateEvent[]) => void): () => void {
    return this.#add(name, { receive: ({ events }) => observer(events), end: () => {} });
  }

  /** Returns a function that removes the subscriber. */
  #add(name: string, subscriber: Subscriber): () => void {
    // The new subscriber must not receive earlier events.
    this.flush();
    const topic = this.#topics.get(name) ?? { subscribers: new Set(), unpublished: [], unpublishedBytes: 0 };
    this.#topics.set(name, topic);
    topic.subscribers.add(subscriber);
    return () => {
      if (topic.subscribers.delete(subscriber) && topic.subscribers.size === 0) this.#topics.delete(name);
    };
  }

  /** Returns the changes after a version, or undefined if some are no longer available. Includes all changes of an incomplete command. */
  #since(name: string, { at, seen }: VersionContent): readonly StateChange[] | undefined {
    const complete = seen === undefined ? at : at - 1;
    if (complete < this.#replacedAt || seen === 0) return undefined;
    // Busy collections of the same space displace the recent changes. A reset would send all entries to each subscriber.
    if ((this.#state().collections.get(name)?.changedAt ?? 0) <= complete) return [];
    if (complete < this.#completeSince) return undefined;
    return this.#recent.filter((change) => change.at > complete);
  }

  close(): void {
    this.#isClosed = true;
    this.#replacedAt = Number.POSITIVE_INFINITY;
    this.endAll();
    // The program may keep its closed handle.
    this.#restart({ at: Number.POSITIVE_INFINITY });
  }

  /** Ends the current subscriptions after their remaining changes. */
  endAll(failure?: Error): void {
    this.flush();
    for (const { subscribers } of this.#topics.values())
      for (const subscriber of subscribers) subscriber.end(failure);
  }
}
