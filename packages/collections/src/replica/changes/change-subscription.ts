import { onAbort, PACED, type Runtime, TurnBudget } from '@mosaik/primitives';
import type { StateChange } from '../../state/change.ts';
import type { GroupState } from '../../state/group-state.ts';
import type { StateEvent } from '../../state/machine.ts';
import type { VersionContent } from '../../version.ts';
import { type ComparedStates, differencesOf } from './differences.ts';
import type { SubscriberScheduler } from './subscriber-scheduler.ts';

/** Maximum number of changes that wait for a slow subscriber. Beyond that, it receives the differences between two states instead. */
export const BACKLOG_MAX = 4_096;
/** Maximum number of changes that wait for a subscriber that was delayed by other subscribers. */
const DELAYED_BACKLOG_MAX = 8 * BACKLOG_MAX;
/** Size of the waiting changes beyond which a subscriber receives differences, however few the changes are. */
const BACKLOG_BYTES_MAX = 64 * 1024 ** 2;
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

/** Events that are published together. All subscribers of a collection share them. */
interface EventBatch {
  /** At least one event. */
  readonly events: readonly StateEvent[];
  /** Size of the changes that count towards {@link BACKLOG_BYTES_MAX}. */
  readonly bytes: number;
  /** Whether an event is a removal, which stands for more changes than the backlog may have. */
  readonly hasRemoval: boolean;
  /** Whether an event has replaced the state. It keeps two states of the whole group in memory. */
  readonly hasStates: boolean;
}

interface ChangeSubscriptionOptions {
  readonly runtime: Runtime;
  readonly scheduler: SubscriberScheduler;
  readonly state: () => GroupState;
  /** Publishes all events that the state contains. */
  readonly flush: () => void;
  readonly onEnd: () => void;
}

/** The changes of one collection, for one subscriber. */
export class ChangeSubscription {
  readonly #name: string;
  readonly #options: ChangeSubscriptionOptions;
  readonly #received: EventBatch[] = [];
  /** Earlier batches in reverse order. The last one is being read. */
  #reading: EventBatch[] = [];
  /** Position in the batch that is being read. */
  #next = 0;
  /** Number of queued events. */
  #backlog = 0;
  /** Size of the batches that were not read to their end. */
  #backlogBytes = 0;
  /** The remaining changes of a removal that was taken from the queue. */
  #removed: Iterator<StateChange, void> | undefined;
  /** The next event, if it was already taken from the queue. */
  #ahead: SingleEvent | undefined;
  /** The command of the last event, and how many of its changes were returned. */
  #last = { at: -1, seen: 0 };
  /** The version that the subscriber has, until a later change arrives. It may be ahead of this node. */
  #from: VersionContent | undefined;
  /** Items that come before the queue. */
  #items: Iterator<FeedItem | typeof UNCHANGED> | undefined;
  /** Set when the queue is full: the state after the last queued event. No further events are queued then. */
  #overflow: GroupState | undefined;
  /** Whether a part of the backlog is due to other subscribers. */
  #hasWaitedForOthers = false;
  #isEnded = false;
  #failure: Error | undefined;
  #signals: readonly (AbortSignal | undefined)[] = [];
  #stopListening: readonly (() => void)[] = [];
  readonly #budget: TurnBudget;
  /** Resolves the pending calls of `next`, in their order. */
  readonly #waiting: ((item: FeedItem | undefined) => void)[] = [];

  constructor(name: string, options: ChangeSubscriptionOptions) {
    this.#name = name;
    this.#options = options;
    this.#budget = new TurnBudget(options.runtime, STEPS_PER_TURN, PACED);
  }

  /** Starts with the given earlier changes that follow `from`, or with all entries if they are undefined. */
  begin(changes: readonly StateChange[] | undefined, from: VersionContent): void {
    if (changes !== undefined) {
      const own = changes.filter((change) => change.in === this.#name);
      const events = own.map((change) => ({ type: 'change', change }) as const);
      if (events.length > 0) this.receive({ events, bytes: 0, hasRemoval: false, hasStates: false });
      this.#from = from;
      return;
    }
    this.#items = this.#resetTo({ before: undefined, after: this.#copyOfState() });
  }

  /** Ends the subscription when one of the signals fires. The queued changes are then not returned. */
  cancelOn(signals: readonly (AbortSignal | undefined)[]): void {
    this.#signals = signals;
    this.#stopListening = signals.map((signal) => onAbort(signal, () => this.end()));
    if (signals.some((signal) => signal?.aborted)) this.end();
  }

  /** A signal also counts if it fires after the feed was closed. */
  get #isCancelled(): boolean {
    return this.#isEnded && this.#signals.some((signal) => signal?.aborted);
  }

  /** Queues events, unless the queue is full. */
  receive(batch: EventBatch): void {
    if (this.#overflow !== undefined) return;
    this.#hasWaitedForOthers ||=
      this.#backlog > 0 && this.#waiting.length > 0 && this.#budget.pause === undefined;
    // A single large batch does not show that the subscriber is slow.
    const isTooLarge = this.#backlogBytes > BACKLOG_BYTES_MAX || (batch.hasStates && this.#hasQueuedStates);
    this.#received.push(batch);
    this.#backlog += batch.events.length;
    this.#backlogBytes += batch.bytes;
    const backlogMax = this.#hasWaitedForOthers ? DELAYED_BACKLOG_MAX : BACKLOG_MAX;
    if (batch.hasRemoval || isTooLarge || this.#backlog > backlogMax) this.#overflow = this.#copyOfState();
    this.#wake();
  }

  get #hasQueuedStates(): boolean {
    return [...this.#received, ...this.#reading].some(({ hasStates }) => hasStates);
  }

  /** Returns the next item, or undefined when the subscription has ended. */
  next(): FeedItem | Promise<FeedItem | undefined> {
    const item = this.#waiting.length === 0 ? this.#take() : undefined;
    if (item !== undefined) return item;
    return new Promise((resolve) => {
      this.#waiting.push(resolve);
      if (this.#isEnded || this.#isPaused) this.#wake();
    });
  }

  /** Resolves pending calls of `next`. Only the scheduler calls this. */
  serve(): void {
    while (this.#waiting.length > 0) {
      const item = this.#take();
      if (item === undefined && !this.#isCancelled) {
        if (this.#isPaused) this.#wake();
        if (this.#isPaused || !this.#isEnded) return;
      }
      this.#waiting.shift()?.(item);
    }
  }

  /** Returns the next item, unless there is none or other events have to run first. */
  #take(): FeedItem | undefined {
    while (!this.#isPaused && !this.#isCancelled) {
      const item = this.#step();
      if (item === undefined) break;
      void this.#budget.spendItems();
      const isHalfFull =
        this.#backlog > DELAYED_BACKLOG_MAX / 2 || this.#backlogBytes > BACKLOG_BYTES_MAX / 2;
      this.#options.scheduler.spend(this.#backlog > BACKLOG_MAX, isHalfFull && this.#overflow === undefined);
      if (item !== UNCHANGED) return item;
    }
    return undefined;
  }

  get #isPaused(): boolean {
    return this.#budget.pause !== undefined || this.#options.scheduler.isPaused;
  }

  /** Has the pending calls of `next` served as soon as the budgets permit. */
  #wake(): void {
    if (this.#waiting.length === 0) return;
    const { scheduler } = this.#options;
    const { pause } = this.#budget;
    if (pause === undefined) scheduler.add(this);
    else void pause.then(() => scheduler.add(this));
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

  /** Adds how many changes of a command were returned, unless this is the last one. Skips changes that the subscriber has. */
  #counted(event: Extract<StateEvent, { type: 'change' }>): FeedItem | typeof UNCHANGED {
    const { at } = event.change;
    const seen = at === this.#last.at ? this.#last.seen + 1 : 1;
    this.#last = { at, seen };
    const from = this.#from;
    if (from !== undefined && (at < from.at || (at === from.at && seen <= (from.seen ?? seen))))
      return UNCHANGED;
    this.#from = undefined;
    return this.#isNextOf(at) ? { type: 'change', change: event.change, seen } : event;
  }

  /** Whether the next event is a change by the command at this position. */
  #isNextOf(at: number): boolean {
    const next = this.#peek();
    return next?.type === 'change' && next.change.at === at;
  }

  #peek(): SingleEvent | undefined {
    while (this.#ahead === undefined) {
      const change = this.#removed?.next().value;
      if (change === undefined) this.#removed = undefined;
      const event = change === undefined ? this.#dequeue() : ({ type: 'change', change } as const);
      if (event === undefined) break;
      if (event.type === 'removed') this.#removed = event.removal.changes();
      else this.#ahead = event;
    }
    return this.#ahead;
  }

  #dequeue(): StateEvent | undefined {
    if (this.#backlog === 0) {
      this.#hasWaitedForOthers = false;
      return undefined;
    }
    if (this.#reading.length === 0) this.#reading = this.#received.splice(0).reverse();
    const { events, bytes } = this.#reading.at(-1) as EventBatch;
    const event = events[this.#next++];
    this.#backlog--;
    if (this.#next === events.length) {
      this.#reading.pop();
      this.#backlogBytes -= bytes;
      this.#next = 0;
    }
    return event;
  }

  /** Continues with the differences to the current state, and starts to queue events again. */
  #catchUp(before: GroupState): void {
    // The differences include the unpublished events, which are ignored as long as the queue is full.
    this.#options.flush();
    this.#overflow = undefined;
    this.#items = this.#resetTo({ before, after: this.#copyOfState() });
  }

  #copyOfState(): GroupState {
    return this.#options.state().clone([this.#name]);
  }

  *#resetTo(states: ComparedStates): Generator<FeedItem | typeof UNCHANGED, void, void> {
    const { after } = states;
    this.#last = { at: -1, seen: 0 };
    const isAhead = this.#from !== undefined && this.#from.at > (states.before?.at ?? 0);
    this.#from = undefined;
    // Values of different versions cannot be compared. Neither can the state of a subscriber that is ahead of this node.
    const before = !isAhead && states.before?.dataVersion === after.dataVersion ? states.before : undefined;
    const { lineage = '' } = states.before ?? {};
    const isReverted = lineage !== '' && lineage !== after.lineage;
    if (isReverted) yield { type: 'reverted' };
    if (!isReverted || before === undefined) yield { type: 'reset', includesAll: before === undefined };
    for (const change of differencesOf(this.#name, before === undefined ? { before, after } : states))
      yield change === undefined ? UNCHANGED : { type: 'change', change, seen: 0 };
  }

  /** Returns the error with which the subscription has ended, once. Undefined if it was cancelled. */
  takeFailure(): Error | undefined {
    const failure = this.#isCancelled ? undefined : this.#failure;
    this.#failure = undefined;
    return failure;
  }

  end(failure?: Error): void {
    this.#failure ??= failure;
    this.#isEnded = true;
    for (const stop of this.#stopListening) stop();
    this.#options.onEnd();
    this.#wake();
  }
}
