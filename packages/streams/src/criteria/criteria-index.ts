import type { Runtime, UniqueId } from '@mosaik/primitives';
import type { Filter, Selector } from './filter.ts';
import { KeyTree } from './key-tree.ts';
import { MeasuredFilter } from './measured-filter.ts';
import { ValueCounts } from './value-counts.ts';

interface CriteriaIndexOptions<Subscriber> {
  readonly runtime: Pick<Runtime, 'now'>;
  /** Reports time that was spent on criteria, in ms. */
  readonly onSpent: (ms: number) => void;
  /** Reports time by which these subscribers together have exceeded their allowance, in ms. */
  readonly onExcess: (subscribers: ReadonlySet<Subscriber>, ms: number) => void;
  /** Called once for all subscribers with equal criteria when a datum matches. The set changes with the subscriptions. */
  readonly onMatch: (sequence: number, subscribers: ReadonlySet<Subscriber>) => void;
}

/** Subscribers with equal criteria. */
interface CriteriaGroup<Subscriber> {
  readonly filter: MeasuredFilter;
  readonly subscribers: Set<Subscriber>;
  /** Sequence number of the last datum for which the filter ran. Several items of a list may lead to the same group. */
  evaluatedAt: number;
}

/** Number of values for each field or operator that add to the allowed time. A peer could otherwise gain milliseconds per datum with long lists. */
const TIMED_VALUES_PER_NODE = 3;

/**
 * Finds the subscribers whose criteria match a datum. Equal criteria are evaluated once. Criteria that require certain values or a range of a
 * field are evaluated only for data with such a value, so a datum for one of 500 symbols costs as much as one for a single symbol.
 */
export class CriteriaIndex<Subscriber> {
  readonly #options: CriteriaIndexOptions<Subscriber>;
  readonly #groups = new Map<UniqueId, CriteriaGroup<Subscriber>>();
  readonly #values = new ValueCounts();
  readonly #tree = new KeyTree<CriteriaGroup<Subscriber>>(this.#values, (read, groups) => {
    const measured = this.#measured(read, 1, () => this.#subscribersOf(groups));
    return (datum) => measured.isWanted(datum);
  });
  /** The subscribers of each field, since the last change. Long lists exceed the allowance with each datum. */
  readonly #ofFields = new Map<object, ReadonlySet<Subscriber>>();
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
    this.#ofFields.clear();
    const group = this.#groups.get(selector.id) ?? this.#addGroup(selector);
    group.subscribers.add(subscriber);
  }

  remove(subscriber: Subscriber, { id, requirements }: Selector): void {
    const group = this.#groups.get(id);
    if (group?.subscribers.delete(subscriber) !== true) return;
    this.#size--;
    this.#ofFields.clear();
    if (group.subscribers.size > 0) return;
    this.#groups.delete(id);
    this.#tree.remove(group);
    this.#values.change(requirements, -1);
  }

  /** Calls `onMatch` for a datum. Sequence numbers must ascend. */
  select(sequence: number, datum: unknown): void {
    this.#sequence = sequence;
    this.#datum = datum;
    this.#tree.find(datum, this.#evaluate);
    this.#datum = undefined;
  }

  readonly #evaluate = (group: CriteriaGroup<Subscriber>): void => {
    if (group.evaluatedAt === this.#sequence) return;
    group.evaluatedAt = this.#sequence;
    if (group.filter.isWanted(this.#datum)) this.#options.onMatch(this.#sequence, group.subscribers);
  };

  #addGroup({ id, isWanted, size, requirements }: Selector): CriteriaGroup<Subscriber> {
    const subscribers = new Set<Subscriber>();
    const cost = size.nodes + Math.min(size.values, TIMED_VALUES_PER_NODE * size.nodes);
    const group = { filter: this.#measured(isWanted, cost, () => subscribers), subscribers, evaluatedAt: -1 };
    this.#groups.set(id, group);
    this.#tree.add(group, requirements);
    this.#values.change(requirements, 1);
    return group;
  }

  #subscribersOf(groups: () => Iterable<CriteriaGroup<Subscriber>>): ReadonlySet<Subscriber> {
    const all =
      this.#ofFields.get(groups) ?? new Set([...groups()].flatMap(({ subscribers }) => [...subscribers]));
    this.#ofFields.set(groups, all);
    return all;
  }

  #measured(filter: Filter, cost: number, subscribers: () => ReadonlySet<Subscriber>): MeasuredFilter {
    const { runtime, onSpent, onExcess } = this.#options;
    const report = (ms: number, excessMs: number): void => {
      onSpent(ms);
      if (excessMs > 0) onExcess(subscribers(), excessMs);
    };
    return new MeasuredFilter(filter, { runtime, cost, onSpent: report });
  }
}
