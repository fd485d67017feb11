import type { Runtime, UniqueId } from '@mosaik/primitives';
import { type IndexKey, type Requirement, type Selector, visitValues } from './filter.ts';
import { createLookup, type Lookup, lookupName } from './lookups.ts';
import { MeasuredFilter } from './measured-filter.ts';

interface CriteriaIndexOptions<Subscriber> {
  readonly runtime: Pick<Runtime, 'now'>;
  /** Reports time that was spent for these subscribers together, and the part of it that exceeds the allowance, in ms. */
  readonly onSpent: (subscribers: ReadonlySet<Subscriber>, ms: number, excessMs: number) => void;
  /** Called once for all subscribers with equal criteria when a datum matches. The set changes with the subscriptions. */
  readonly onMatch: (sequence: number, subscribers: ReadonlySet<Subscriber>) => void;
}

/** Subscribers with equal criteria. */
interface CriteriaGroup<Subscriber> {
  readonly filter: MeasuredFilter;
  /** The keys by which the group is indexed. A matching datum fulfils at least one. Undefined if the group is not indexed. */
  readonly keys: readonly IndexKey[] | undefined;
  readonly subscribers: Set<Subscriber>;
  /** Sequence number of the last datum for which the filter ran. Several items of a list may lead to the same group. */
  evaluatedAt: number;
}

/** Keys for a group, and the number of groups that compete for the same data. */
interface KeyChoice {
  readonly keys: readonly IndexKey[] | undefined;
  readonly count: number;
}

/** Number of values for each field or operator that add to the allowed time. A peer could otherwise gain milliseconds per datum with long lists. */
const TIMED_VALUES_PER_NODE = 3;

const UNINDEXED: KeyChoice = { keys: undefined, count: Number.POSITIVE_INFINITY };

/** The groups whose criteria require certain values or ranges of one field. */
interface FieldIndex<Subscriber> {
  /** Passes the values of a datum to the lookup. */
  readonly visitor: MeasuredFilter;
  readonly lookup: Lookup<CriteriaGroup<Subscriber>>;
  readonly subscribers: Set<Subscriber>;
}

/**
 * Finds the subscribers whose criteria match a datum. Equal criteria are evaluated once. Criteria that require certain values or a range of a
 * field are evaluated only for data with such a value, so a datum for one of 500 symbols costs as much as one for a single symbol.
 */
export class CriteriaIndex<Subscriber> {
  readonly #options: CriteriaIndexOptions<Subscriber>;
  readonly #groups = new Map<UniqueId, CriteriaGroup<Subscriber>>();
  readonly #fields = new Map<string, FieldIndex<Subscriber>>();
  /** The values of `#fields`. Iterating an array is faster. */
  #indexed: readonly FieldIndex<Subscriber>[] = [];
  /** Groups whose criteria are evaluated for each datum. */
  #unindexed: readonly CriteriaGroup<Subscriber>[] = [];
  /** The datum that `select` is handling. */
  #datum: unknown;
  #sequence = 0;
  #size = 0;

  constructor(options: CriteriaIndexOptions<Subscriber>) {
    this.#options = options;
  }

  /** Number of subscribers. */
  get size(): number {
    return this.#size;
  }

  add(subscriber: Subscriber, selector: Selector): void {
    this.#size++;
    const group = this.#groups.get(selector.id) ?? this.#addGroup(selector);
    group.subscribers.add(subscriber);
    for (const key of group.keys ?? []) this.#fieldOf(key).subscribers.add(subscriber);
  }

  remove(subscriber: Subscriber, selector: Selector): void {
    const group = this.#groups.get(selector.id);
    if (group?.subscribers.delete(subscriber) !== true) return;
    this.#size--;
    if (group.subscribers.size === 0) this.#removeGroup(group, selector);
    for (const key of group.keys ?? []) {
      const { subscribers } = this.#fieldOf(key);
      subscribers.delete(subscriber);
      if (subscribers.size === 0) this.#fields.delete(lookupName(key));
    }
    this.#indexed = [...this.#fields.values()];
  }

  /** Calls `onMatch` for a datum. Sequence numbers must ascend. */
  select(sequence: number, datum: unknown): void {
    this.#sequence = sequence;
    this.#datum = datum;
    for (const { visitor, lookup } of this.#indexed) {
      visitor.isWanted(datum);
      // The candidates are evaluated afterwards, so that their time is not charged to all users of the field.
      lookup.take(this.#evaluate);
    }
    for (const group of this.#unindexed) this.#evaluate(group);
    this.#datum = undefined;
  }

  readonly #evaluate = (group: CriteriaGroup<Subscriber>): void => {
    if (group.evaluatedAt === this.#sequence) return;
    group.evaluatedAt = this.#sequence;
    if (group.filter.isWanted(this.#datum)) this.#options.onMatch(this.#sequence, group.subscribers);
  };

  #addGroup({ id, isWanted, size, requirements }: Selector): CriteriaGroup<Subscriber> {
    const { keys } = this.#rarest(requirements);
    const subscribers = new Set<Subscriber>();
    const cost = size.nodes + Math.min(size.values, TIMED_VALUES_PER_NODE * size.nodes);
    const filter = this.#measured(isWanted, cost, subscribers);
    const group = { filter, keys, subscribers, evaluatedAt: -1 };
    this.#groups.set(id, group);
    if (keys === undefined) this.#unindexed = [...this.#unindexed, group];
    for (const key of keys ?? []) this.#fieldOf(key).lookup.add(key, group);
    return group;
  }

  /** Chooses the requirement that leads to the fewest groups. A field such as the kind of a datum may have the same value in all criteria. */
  #rarest(requirements: readonly Requirement[]): KeyChoice {
    return requirements
      .map((requirement) => this.#choiceFor(requirement))
      .reduce((best, choice) => (choice.count < best.count ? choice : best), UNINDEXED);
  }

  /** The count is infinite if an alternative has no key. */
  #choiceFor(requirement: Requirement): KeyChoice {
    if ('anyOf' in requirement) {
      const choices = requirement.anyOf.map((alternative) => this.#rarest(alternative));
      const count = choices.reduce((sum, choice) => sum + choice.count, 0);
      return { keys: choices.flatMap(({ keys }) => keys ?? []), count };
    }
    const count = this.#fields.get(lookupName(requirement))?.lookup.count(requirement) ?? 0;
    // A range usually matches more data than a value.
    return { keys: [requirement], count: 'values' in requirement ? count : count + 1 };
  }

  #removeGroup(group: CriteriaGroup<Subscriber>, { id }: Selector): void {
    const { keys } = group;
    this.#groups.delete(id);
    if (keys === undefined) this.#unindexed = this.#unindexed.filter((other) => other !== group);
    for (const key of keys ?? []) this.#fieldOf(key).lookup.remove(key, group);
  }

  /** Returns the index for a key, and creates it if necessary. */
  #fieldOf(key: IndexKey): FieldIndex<Subscriber> {
    const known = this.#fields.get(lookupName(key));
    if (known !== undefined) return known;
    const subscribers = new Set<Subscriber>();
    const lookup = createLookup<CriteriaGroup<Subscriber>>(key);
    const visit = visitValues(key.field, (value) => lookup.visit(value));
    const index = { visitor: this.#measured(visit, 1, subscribers), lookup, subscribers };
    this.#fields.set(lookupName(key), index);
    this.#indexed = [...this.#indexed, index];
    return index;
  }

  #measured(
    filter: Selector['isWanted'],
    cost: number,
    subscribers: ReadonlySet<Subscriber>,
  ): MeasuredFilter {
    const { runtime, onSpent } = this.#options;
    return new MeasuredFilter(filter, {
      runtime,
      cost,
      onSpent: (ms, excessMs) => onSpent(subscribers, ms, excessMs),
    });
  }
}
