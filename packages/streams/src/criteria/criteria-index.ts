import type { Runtime, UniqueId } from '@mosaik/primitives';
import { type Equality, type Selector, visitValues } from './filter.ts';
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
  /** The equality by which the group is indexed. */
  readonly key: Equality | undefined;
  readonly subscribers: Set<Subscriber>;
  /** Sequence number of the last datum for which the filter ran. Several items of a list may lead to the same group. */
  evaluatedAt: number;
}

/** The groups whose criteria require certain values of one field. */
interface FieldIndex<Subscriber> {
  readonly lookup: MeasuredFilter;
  readonly subscribers: Set<Subscriber>;
  readonly byValue: Map<unknown, readonly CriteriaGroup<Subscriber>[]>;
}

/**
 * Finds the subscribers whose criteria match a datum. Equal criteria are evaluated once. Criteria that require certain values of a field are
 * evaluated only for data with such a value, so a datum for one of 500 symbols costs as much as one for a single symbol.
 */
export class CriteriaIndex<Subscriber> {
  readonly #options: CriteriaIndexOptions<Subscriber>;
  readonly #groups = new Map<UniqueId, CriteriaGroup<Subscriber>>();
  readonly #fields = new Map<string, FieldIndex<Subscriber>>();
  /** The values of `#fields`. Iterating an array is faster. */
  #indexed: readonly FieldIndex<Subscriber>[] = [];
  /** Groups whose criteria are evaluated for each datum. */
  #unindexed: readonly CriteriaGroup<Subscriber>[] = [];
  /** Results of the lookups for the current datum. They are evaluated afterwards, so that their time is not charged to all users of a field. */
  readonly #candidates: (readonly CriteriaGroup<Subscriber>[])[] = [];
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
    if (group.key !== undefined) this.#fieldOf(group.key.field).subscribers.add(subscriber);
  }

  remove(subscriber: Subscriber, selector: Selector): void {
    const group = this.#groups.get(selector.id);
    if (group?.subscribers.delete(subscriber) !== true) return;
    this.#size--;
    if (group.subscribers.size === 0) this.#removeGroup(group, selector);
    const { key } = group;
    if (key === undefined) return;
    const { subscribers } = this.#fieldOf(key.field);
    subscribers.delete(subscriber);
    if (subscribers.size > 0) return;
    this.#fields.delete(key.field);
    this.#indexed = [...this.#fields.values()];
  }

  /** Calls `onMatch` for a datum. Sequence numbers must ascend. */
  select(sequence: number, datum: unknown): void {
    for (const { lookup } of this.#indexed) lookup.isWanted(datum);
    const candidates = this.#candidates;
    for (let groups = candidates.pop(); groups !== undefined; groups = candidates.pop())
      this.#evaluate(groups, sequence, datum);
    this.#evaluate(this.#unindexed, sequence, datum);
  }

  #evaluate(groups: readonly CriteriaGroup<Subscriber>[], sequence: number, datum: unknown): void {
    for (const group of groups) {
      if (group.evaluatedAt === sequence) continue;
      group.evaluatedAt = sequence;
      if (group.filter.isWanted(datum)) this.#options.onMatch(sequence, group.subscribers);
    }
  }

  #addGroup({ id, isWanted, cost, keys }: Selector): CriteriaGroup<Subscriber> {
    const key = this.#rarest(keys);
    const subscribers = new Set<Subscriber>();
    const group = { filter: this.#measured(isWanted, cost, subscribers), key, subscribers, evaluatedAt: -1 };
    this.#groups.set(id, group);
    if (key === undefined) {
      this.#unindexed = [...this.#unindexed, group];
    } else {
      const { byValue } = this.#fieldOf(key.field);
      for (const value of key.values) byValue.set(value, [...(byValue.get(value) ?? []), group]);
    }
    return group;
  }

  /** Returns the equality whose values lead to the fewest groups. A field such as the kind of a datum may have the same value in all criteria. */
  #rarest(keys: readonly Equality[]): Equality | undefined {
    const counts = keys.map(({ field, values }) => {
      const byValue = this.#fields.get(field)?.byValue;
      return values.values().reduce((sum: number, value) => sum + (byValue?.get(value)?.length ?? 0), 0);
    });
    return keys[counts.indexOf(Math.min(...counts))];
  }

  #removeGroup(group: CriteriaGroup<Subscriber>, { id }: Selector): void {
    const { key } = group;
    const isOther = (other: CriteriaGroup<Subscriber>): boolean => other !== group;
    this.#groups.delete(id);
    if (key === undefined) {
      this.#unindexed = this.#unindexed.filter(isOther);
      return;
    }
    const { byValue } = this.#fieldOf(key.field);
    for (const value of key.values) {
      const others = byValue.get(value)?.filter(isOther) ?? [];
      if (others.length > 0) byValue.set(value, others);
      else byValue.delete(value);
    }
  }

  /** Returns the index of a field, and creates it if necessary. */
  #fieldOf(field: string): FieldIndex<Subscriber> {
    const known = this.#fields.get(field);
    if (known !== undefined) return known;
    const subscribers = new Set<Subscriber>();
    const byValue: FieldIndex<Subscriber>['byValue'] = new Map();
    const lookup = visitValues(field, (value) => {
      const groups = byValue.get(value);
      if (groups !== undefined) this.#candidates.push(groups);
    });
    const index = { lookup: this.#measured(lookup, 1, subscribers), subscribers, byValue };
    this.#fields.set(field, index);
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
