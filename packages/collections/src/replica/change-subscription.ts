import { type Runtime, TurnBudget, waitFor } from '@mosaik/primitives';
import type { StateChange } from '../state/change.ts';
import type { GroupState } from '../state/group-state.ts';
import type { StateEvent } from '../state/machine.ts';
import type { VersionContent } from '../version.ts';

/** Maximum number of changes that wait for a slow subscriber. Beyond that, it receives the differences between two states instead. */
export const BACKLOG_MAX = 4_096;
/** Number of entries that are returned or compared before other events run. */
const STEPS_PER_TURN = 1_024;

/** The result of a step that found an unchanged entry. */
const UNCHANGED: unique symbol = Symbol('unchanged');

/** An item that a subscriber of a collection receives. */
export type FeedItem =
  | { readonly type: 'change'; readonly change: StateChange; readonly seen?: VersionContent['seen'] }
  /** Some changes were skipped. The differences follow, or all entries if the subscriber's state is unknown. */
  | { readonly type: 'reset'; readonly includesAll: boolean }
  /** The log lineage of this node was discarded. The differences to the surviving state follow. */
  | { readonly type: 'reverted' };

type SingleEvent = Exclude<StateEvent, { type: 'removed' }>;
type QueuedEvent = SingleEvent | { readonly type: 'removed'; readonly changes: Iterator<StateChange, void> };

interface ChangeSubscriptionOptions {
  readonly runtime: Runtime;
  /** Limits the steps of all subscribers of the group together. */
  readonly sharedBudget: TurnBudget;
  readonly state: () => GroupState | undefined;
  readonly onEnd: () => void;
}

/** The changes of one collection, for one subscriber. */
export class ChangeSubscription {
  readonly #name: string;
  readonly #options: ChangeSubscriptionOptions;
  #queue: QueuedEvent[] = [];
  #next = 0;
  /** The next event, if it was already taken from the queue. */
  #ahead: SingleEvent | undefined;
  /** Whether the queue has got a removal since the last flush. It stands for more changes than the backlog may have. */
  #hasRemoval = false;
  /** The command of the last event, and how many of its changes were returned. */
  #last = { at: -1, seen: 0 };
  /** Items that come before the queue. */
  #items: Iterator<FeedItem | typeof UNCHANGED> | undefined;
  /** Set when the queue is full: the state after the last queued event. No further events are queued then. */
  #overflow: GroupState | undefined;
  /** Whether a part of the backlog is due to other subscribers. It may then be twice as long. */
  #hasWaitedForOthers = false;
  #isEnded = false;
  readonly #budget: TurnBudget;
  /** Resumes the pending calls of `next`, in their order. */
  readonly #waiting = new Set<() => void>();

  constructor(name: string, options: ChangeSubscriptionOptions) {
    this.#name = name;
    this.#options = options;
    this.#budget = new TurnBudget(options.runtime, STEPS_PER_TURN);
  }

  /** Starts with the given earlier changes that follow `from`, or with all entries if they are undefined. */
  begin(changes: readonly StateChange[] | undefined, { at, seen = 0 }: VersionContent): void {
    if (changes !== undefined) {
      for (const change of changes) this.push({ type: 'change', change });
      while (this.#last.seen < seen && this.#isNextOf(at)) this.#step();
      return;
    }
    const after = this.#options.state()?.clone();
    if (after !== undefined) this.#items = this.#resetTo({ before: undefined, after });
  }

  push(event: StateEvent): void {
    if (this.#overflow !== undefined) return;
    if (event.type !== 'removed') {
      if (event.type === 'replaced' || event.change.in === this.#name) this.#queue.push(event);
    } else if (event.removal.in === this.#name) {
      this.#queue.push({ type: 'removed', changes: event.removal.changes() });
      this.#hasRemoval = true;
    }
  }

  flush(state: GroupState): void {
    const backlogMax = this.#hasWaitedForOthers ? 2 * BACKLOG_MAX : BACKLOG_MAX;
    if (this.#hasRemoval || this.#backlog > backlogMax) this.#overflow ??= state.clone();
    this.#hasRemoval = false;
    if (this.#backlog > 0) this.#wake();
  }

  /** Returns the next item, or undefined when the feed has ended or `signal` fires. */
  async next(signal: AbortSignal | undefined): Promise<FeedItem | undefined> {
    while (signal?.aborted !== true) {
      const item = this.take();
      if (item !== undefined) return item;
      if (this.#pause !== undefined) {
        await this.#pause;
        continue;
      }
      if (this.#isEnded) return undefined;
      await waitFor<void>('waiting for a change', signal, (resolve) => {
        this.#waiting.add(resolve);
        return () => this.#waiting.delete(resolve);
      }).catch(() => {});
    }
    return undefined;
  }

  /** Returns the next item, unless there is none or other events have to run first. */
  take(): FeedItem | undefined {
    while (this.#pause === undefined) {
      const item = this.#step();
      if (item === undefined) break;
      void this.#budget.spendItems();
      void this.#options.sharedBudget.spendItems();
      if (item !== UNCHANGED) return item;
    }
    return undefined;
  }

  /** Writes do not wait for subscribers. One that has fallen far behind therefore no longer waits for the others, or it would lose changes. */
  get #pause(): Promise<void> | undefined {
    const shared = this.#backlog > BACKLOG_MAX ? undefined : this.#options.sharedBudget.pause;
    this.#hasWaitedForOthers ||= shared !== undefined && this.#backlog > 0;
    return this.#budget.pause ?? shared;
  }

  get #backlog(): number {
    return this.#queue.length - this.#next;
  }

  #step(): FeedItem | typeof UNCHANGED | undefined {
    while (true) {
      const item = this.#items?.next();
      if (item?.done === false) return item.value;
      this.#items = undefined;
      const event = this.#peek();
      this.#ahead = undefined;
      if (event?.type === 'change') return this.#counted(event);
      if (event !== undefined) this.#items = this.#resetTo(event);
      else if (this.#overflow !== undefined) this.#catchUp(this.#overflow);
      else return undefined;
    }
  }

  /** Adds how many changes of a command were returned, unless this is the last one. */
  #counted(event: Extract<StateEvent, { type: 'change' }>): FeedItem {
    const { at } = event.change;
    const seen = at === this.#last.at ? this.#last.seen + 1 : 1;
    this.#last = { at, seen };
    return this.#isNextOf(at) ? { ...event, seen } : event;
  }

  /** Whether the next event is a change by the command at this position. */
  #isNextOf(at: number): boolean {
    const next = this.#peek();
    return next?.type === 'change' && next.change.at === at;
  }

  #peek(): SingleEvent | undefined {
    while (this.#ahead === undefined && this.#next < this.#queue.length) {
      const event = this.#queue[this.#next] as QueuedEvent;
      const change = event.type === 'removed' ? event.changes.next().value : undefined;
      if (change !== undefined) this.#ahead = { type: 'change', change };
      else this.#next++;
      if (event.type !== 'removed') this.#ahead = event;
    }
    if (this.#ahead === undefined) {
      this.#queue = [];
      this.#next = 0;
      this.#hasWaitedForOthers = false;
    }
    return this.#ahead;
  }

  /** Continues with the differences to the current state, and starts to queue events again. */
  #catchUp(before: GroupState): void {
    this.#overflow = undefined;
    const after = this.#options.state()?.clone();
    if (after !== undefined) this.#items = this.#resetTo({ before, after });
  }

  *#resetTo(states: {
    readonly before: GroupState | undefined;
    readonly after: GroupState;
  }): Generator<FeedItem | typeof UNCHANGED, void, void> {
    const { after } = states;
    this.#last = { at: -1, seen: 0 };
    // Values of different versions cannot be compared.
    const before = states.before?.dataVersion === after.dataVersion ? states.before : undefined;
    const isReverted = before !== undefined && before.lineage !== '' && before.lineage !== after.lineage;
    yield isReverted ? { type: 'reverted' } : { type: 'reset', includesAll: before === undefined };
    for (const change of differencesOf(this.#name, { before, after }))
      yield change === undefined ? UNCHANGED : { type: 'change', change, seen: 0 };
  }

  #wake(): void {
    for (const resume of this.#waiting) resume();
  }

  end(): void {
    this.#isEnded = true;
    this.#options.onEnd();
    this.#wake();
  }
}

/** Yields the changes from one state of a collection to another, and undefined for unchanged entries. Neither state may change during the iteration. */
function* differencesOf(
  name: string,
  { before, after }: { readonly before: GroupState | undefined; readonly after: GroupState },
): Generator<StateChange | undefined, void, void> {
  const store = after.collections.get(name)?.store;
  if (store === undefined) return;
  for (const change of store.differencesFrom(before?.collections.get(name)?.store))
    yield change && {
      in: name,
      lineage: after.lineage,
      at: change.after?.at ?? after.at,
      dataVersion: after.dataVersion,
      ...change,
    };
}
