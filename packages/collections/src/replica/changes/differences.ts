import type { StateChange } from '../../state/change.ts';
import type { GroupState } from '../../state/group-state.ts';

/** Two states of a group. Neither may change while they are compared. */
export interface ComparedStates {
  readonly before: GroupState | undefined;
  readonly after: GroupState;
}

/** The changes from one state of a collection to another, and undefined for unchanged entries. */
type Differences = Generator<StateChange | undefined, void, void>;

/** Number of changes that are kept for other subscribers. Each subscriber finds further ones itself. */
const SHARED_MAX = 32_768;

/** By the name of the collection. */
const comparisons = new WeakMap<ComparedStates, Map<string, Comparison>>();

/**
 * Yields the differences of a collection. All calls with the same `states` share the comparison. A restored state has no pages in common with
 * the previous one, so each subscriber would otherwise compare all entries.
 */
export function differencesOf(name: string, states: ComparedStates): Differences {
  if (states.before === undefined) return compare(name, states);
  const byName = comparisons.get(states) ?? new Map<string, Comparison>();
  const comparison = byName.get(name) ?? new Comparison(name, states);
  comparisons.set(states, byName.set(name, comparison));
  return comparison.read();
}

/** One comparison, which its readers advance together. */
class Comparison {
  readonly #name: string;
  readonly #states: ComparedStates;
  readonly #found: StateChange[] = [];
  /** Undefined after the first reader has continued beyond {@link SHARED_MAX} with it. */
  #rest: Differences | undefined;

  constructor(name: string, { before, after }: ComparedStates) {
    this.#name = name;
    this.#states = { before, after };
    this.#rest = compare(name, this.#states);
  }

  *read(): Differences {
    for (let index = 0; index < SHARED_MAX;) {
      if (index === this.#found.length) {
        const { done, value } = (this.#rest as Differences).next();
        if (done === true) return;
        if (value !== undefined) this.#found.push(value);
      }
      yield index < this.#found.length ? this.#found[index++] : undefined;
    }
    yield* this.#readUnshared();
  }

  *#readUnshared(): Differences {
    const rest = this.#rest;
    this.#rest = undefined;
    let skipped = rest === undefined ? SHARED_MAX : 0;
    for (const change of rest ?? compare(this.#name, this.#states))
      yield change === undefined || skipped-- > 0 ? undefined : change;
  }
}

function* compare(name: string, { before, after }: ComparedStates): Differences {
  const former = before?.collections.get(name);
  const store = after.collections.get(name)?.store ?? former?.store.createEmpty();
  // The changes of a `once` have no deletion. Its subscribers have received `reverted`.
  if (store === undefined || (former?.kind === 'once' && store.size === 0)) return;
  for (const change of store.differencesFrom(former?.store))
    yield change && {
      in: name,
      lineage: after.lineage,
      at: change.after?.at ?? after.at,
      dataVersion: after.dataVersion,
      ...change,
    };
}
