import { type Runtime, TurnBudget } from '@mosaik/primitives';
import type { StateChange } from '../state/change.ts';
import type { GroupState } from '../state/group-state.ts';
import type { StateEvent } from '../state/machine.ts';
import type { VersionContent } from '../version.ts';
import { BACKLOG_MAX, ChangeSubscription } from './change-subscription.ts';

/** Maximum number of recent changes that are kept for subscribers that continue from an earlier version. */
const RECENT_MAX = 1_024;

/** Number of changes that all subscribers together receive before other events run. */
const CHANGES_PER_TURN = 4_096;

/** Hands the changes of a group to subscribers, and keeps the most recent ones. */
export class ChangeFeed {
  readonly #runtime: Runtime;
  readonly #budget: TurnBudget;
  readonly #subscriptions = new Set<ChangeSubscription>();
  #recent: StateChange[] = [];
  /** All changes after this position are in `#recent`. */
  #completeSince = Number.POSITIVE_INFINITY;
  #isClosed = false;
  /** Called with each entry that was deleted because its lease ended. Runs inside `apply`, so it must not send commands. */
  onLeaseEnded: ((change: StateChange) => void) | undefined;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
    this.#budget = new TurnBudget(runtime, CHANGES_PER_TURN);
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
    for (const subscription of this.#subscriptions) subscription.push(event);
  }

  #keep(change: StateChange): void {
    this.#recent.push(change);
    if (this.#recent.length < 2 * RECENT_MAX) return;
    this.#completeSince = (this.#recent[RECENT_MAX - 1] as StateChange).at;
    this.#recent = this.#recent.slice(RECENT_MAX);
  }

  /** Notifies subscribers. `state` is the state after the last event. */
  flush(state: GroupState): void {
    for (const subscription of this.#subscriptions) subscription.flush(state);
  }

  subscribe(
    name: string,
    options: { readonly from?: VersionContent | undefined; readonly state: () => GroupState | undefined },
  ): ChangeSubscription {
    const subscription = new ChangeSubscription(name, {
      runtime: this.#runtime,
      sharedBudget: this.#budget,
      state: options.state,
      onEnd: () => this.#subscriptions.delete(subscription),
    });
    const { from, state } = options;
    const isOurs = from?.lineage === state()?.lineage;
    if (from !== undefined) subscription.begin(isOurs ? this.#since(from) : undefined, from);
    if (this.#isClosed) subscription.end();
    else this.#subscriptions.add(subscription);
    return subscription;
  }

  /** Returns the changes after a version, or undefined if some are no longer available. Includes all changes of an incomplete command. */
  #since({ at, seen }: VersionContent): readonly StateChange[] | undefined {
    const complete = seen === undefined ? at : at - 1;
    if (complete < this.#completeSince || seen === 0) return undefined;
    return this.#recent.filter((change) => change.at > complete);
  }

  close(): void {
    this.#isClosed = true;
    for (const subscription of this.#subscriptions) subscription.end();
    this.#subscriptions.clear();
  }
}
