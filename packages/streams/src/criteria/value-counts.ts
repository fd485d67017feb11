import type { Equality, Requirement } from './filter.ts';

/** Counts how many criteria name each value of each field. */
export class ValueCounts {
  readonly #byField = new Map<string, Map<unknown, number>>();

  /** Returns the average for the values of an equality. */
  meanOf({ field, values }: Equality): number {
    const counts = this.#byField.get(field);
    let sum = 0;
    for (const value of values) sum += counts?.get(value) ?? 0;
    return sum / Math.max(1, values.size);
  }

  /** Adds or removes the values of criteria. */
  change(requirements: readonly Requirement[], by: 1 | -1): void {
    for (const requirement of requirements)
      if ('anyOf' in requirement) this.change(requirement.anyOf.flat(), by);
      else if ('values' in requirement) this.#changeField(requirement, by);
  }

  #changeField({ field, values }: Equality, by: 1 | -1): void {
    const counts = this.#byField.get(field) ?? new Map<unknown, number>();
    for (const value of values) {
      const count = (counts.get(value) ?? 0) + by;
      if (count > 0) counts.set(value, count);
      else counts.delete(value);
    }
    if (counts.size > 0) this.#byField.set(field, counts);
    else this.#byField.delete(field);
  }
}
