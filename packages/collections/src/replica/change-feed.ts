import type { Runtime } from '@mosaik/primitives';
import type { StateChange } from '../state/change.ts';
import type { GroupState } from '../state/group-state.ts';
import type { StateEvent } from '../state/machine.ts';
import type { VersionContent } from '../version.ts';
import { BACKLOG_MAX, ChangeSubscription } from './change-subscription.ts';
import { SubscriberScheduler } from './subscriber-scheduler.ts';

/** Maximum number of recent changes that are kept for subscribers that continue from an earlier version. */
const RECENT_MAX = 1_024;

type Subscriber = Pick<ChangeSubscription, 'receive' | 'end'>;

/** The subscribers of one collection. */
interface Topic {
  readonly subscribers: Set<Subscriber>;
  /** The events that the subscribers have not received yet. */
  unpublished: StateEvent[];
}

interface SubscribeOptions {
  readonly from?: VersionContent | undefined;
  /** Each of them ends the subscription at once. */
  readonly signals: readonly (AbortSignal | undefined)[];
  /** Whether a kind of collection needs the changes for its own work. It then does not wait for the subscribers of the program. */
  readonly isInternal?: boolean;
}

/** Hands the changes of a group to subscribers, and keeps the most recent ones. */
export class ChangeFeed {
  readonly #runtime: Runtime;
  readonly #state: () => GroupState;
  readonly #schedulers: Readonly<Record<'program' | 'internal', SubscriberScheduler>>;
  /** By the name of the collection. */
  readonly #topics = new Map<string, Topic>();
  /** The topics with unpublished events. */
  readonly #changed = new Set<Topic>();
  #recent: StateChange[] = [];
  /** All changes after this position are in `#recent`. */
  #completeSince = Number.POSITIVE_INFINITY;
  #isClosed = false;
  /** Called with each entry that was deleted because its lease ended. Runs inside `apply`, so it must not send commands. */
  onLeaseEnded: ((change: StateChange) => void) | undefined;

  /** @param state returns the state after the last event. */
  constructor(runtime: Runtime, state: () => GroupState) {
    this.#runtime = runtime;
    this.#state = state;
    this.#schedulers = {
      program: new SubscriberScheduler(runtime),
      internal: new SubscriberScheduler(runtime),
    };
  }

  /** Discards the recent changes, up to those at a position. */
  #restart({ at }: { readonly at: number }): void {
    this.#recent = [];
    this.#completeSince = at;
  }

  /** Adds an event. Runs inside `apply`, so subscribers are only notified by {@link ChangeFeed.flush}. */
  push(event: StateEvent): void {
    if (event.type === 'removed' && event.removal.count <= BACKLOG_MAX) {
      for (const change of event.removal.changes()) this.push({ type: 'change', change });
      return;
    }
    if (event.type === 'change') {
      this.#keep(event.change);
      if (event.change.leaseEnded !== undefined) this.onLeaseEnded?.(event.change);
    } else this.#restart(event.type === 'removed' ? event.removal : event.after);
    for (const topic of this.#topicsOf(event))
      if (topic.unpublished.push(event) === 1) this.#changed.add(topic);
  }

  #topicsOf(event: StateEvent): Iterable<Topic> {
    if (event.type === 'replaced') return this.#topics.values();
    const topic = this.#topics.get(event.type === 'change' ? event.change.in : event.removal.in);
    return topic === undefined ? [] : [topic];
  }

  #keep(change: StateChange): void {
    this.#recent.push(change);
    if (this.#recent.length < 2 * RECENT_MAX) return;
    this.#completeSince = (this.#recent[RECENT_MAX - 1] as StateChange).at;
    this.#recent = this.#recent.slice(RECENT_MAX);
  }

  /** Publishes the new events. All subscribers of a collection share one array of them. */
  flush(): void {
    if (this.#changed.size === 0) return;
    for (const topic of this.#changed) {
      const events = topic.unpublished;
      const hasRemoval = events.some(({ type }) => type === 'removed');
      topic.unpublished = [];
      for (const subscriber of topic.subscribers) subscriber.receive(events, hasRemoval);
    }
    this.#changed.clear();
  }

  subscribe(name: string, { from, signals, isInternal }: SubscribeOptions): ChangeSubscription {
    const subscription = new ChangeSubscription(name, {
      runtime: this.#runtime,
      scheduler: this.#schedulers[isInternal === true ? 'internal' : 'program'],
      state: this.#state,
      flush: () => this.flush(),
      onEnd: () => unsubscribe(),
    });
    const unsubscribe = this.#add(name, subscription);
    const isOurs = from?.lineage === this.#state().lineage;
    if (from !== undefined) subscription.begin(isOurs ? this.#since(from) : undefined, from);
    subscription.cancelOn(signals);
    if (this.#isClosed) subscription.end();
    return subscription;
  }

  /** Calls `observer` with the further events of a collection. It must neither use the feed nor call user code. */
  observe(name: string, observer: (events: readonly StateEvent[]) => void): () => void {
    return this.#add(name, { receive: observer, end: () => {} });
  }

  /** Returns a function that removes the subscriber. */
  #add(name: string, subscriber: Subscriber): () => void {
    // The new subscriber must not receive earlier events.
    this.flush();
    const topic = this.#topics.get(name) ?? { subscribers: new Set(), unpublished: [] };
    this.#topics.set(name, topic);
    topic.subscribers.add(subscriber);
    return () => {
      if (topic.subscribers.delete(subscriber) && topic.subscribers.size === 0) this.#topics.delete(name);
    };
  }

  /** Returns the changes after a version, or undefined if some are no longer available. Includes all changes of an incomplete command. */
  #since({ at, seen }: VersionContent): readonly StateChange[] | undefined {
    const complete = seen === undefined ? at : at - 1;
    if (complete < this.#completeSince || seen === 0) return undefined;
    return this.#recent.filter((change) => change.at > complete);
  }

  close(): void {
    this.#isClosed = true;
    this.flush();
    for (const { subscribers } of this.#topics.values())
      for (const subscriber of subscribers) subscriber.end();
  }
}
