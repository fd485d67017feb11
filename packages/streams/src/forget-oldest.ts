/**
 * Deletes the oldest entry of the kind that has more entries, and returns it. Each kind therefore keeps at least half of the places.
 *
 * @param isFirstKind returns undefined for an entry that must stay.
 */
export function forgetOldest<K, V>(
  entries: Map<K, V>,
  isFirstKind: (value: V, key: K) => boolean | undefined,
): V | undefined {
  const [first, second] = [[] as K[], [] as K[]];
  for (const [key, value] of entries) {
    const isFirst = isFirstKind(value, key);
    if (isFirst !== undefined) (isFirst ? first : second).push(key);
  }
  const [oldest] = first.length >= second.length ? first : second;
  if (oldest === undefined) return undefined;
  const value = entries.get(oldest);
  entries.delete(oldest);
  return value;
}
