/** Returns the items by one of their fields. Of items with the same value, the first one counts. */
export function indexBy<Item, Field extends keyof Item>(
  items: readonly Item[] | undefined,
  field: Field,
): ReadonlyMap<Item[Field], Item> {
  return new Map(items?.toReversed().map((item) => [item[field], item]));
}
