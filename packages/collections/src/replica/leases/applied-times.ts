import type { GroupState } from '../../state/group-state.ts';
import { createTree, type Tree } from '../../state/tree.ts';

/**
 * Records since when this member has known the commands that granted leases. Commands that are applied together share one mark.
 *
 * Invariant: the state contained all commands up to the position of a mark at its time. A missing mark only makes a lease appear younger.
 */
export class AppliedTimes {
  readonly #replica: { readonly state: Pick<GroupState, 'at'> };
  #state: object | undefined;
  /** Monotonic times by log position. */
  #marks = createTree<number>();
  /** The marks from before the current scan of the leases. */
  #earlier: Tree<number> | undefined;

  constructor(replica: { readonly state: Pick<GroupState, 'at'> }) {
    this.#replica = replica;
  }

  get size(): number {
    return this.#marks.size;
  }

  /** Forgets a state that was replaced. The new one may belong to another log, in which the positions have other commands. */
  followState(): void {
    const { state } = this.#replica;
    if (state !== this.#state) [this.#state, this.#marks, this.#earlier] = [state, createTree(), undefined];
  }

  /** Returns the earliest recorded time at which the state contained the command at a position. */
  of(at: number, nowMs: number): number {
    this.followState();
    const [upTo, timeMs] = this.#earlier?.getPairOrNextHigher(at) ??
      this.#marks.getPairOrNextHigher(at) ?? [this.#replica.state.at, nowMs];
    this.#marks.set(upTo, timeMs);
    return timeMs;
  }

  /** Only the marks that are used from now until {@link AppliedTimes.endScan} are kept. */
  beginScan(): void {
    [this.#earlier, this.#marks] = [this.#marks, createTree()];
  }

  endScan(): void {
    this.#earlier = undefined;
  }
}
