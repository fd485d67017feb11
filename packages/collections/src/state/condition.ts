import { equalBytes } from '@mosaik/primitives';
import type { CommandCondition } from './command.ts';
import { sameValueAs } from './same-value.ts';
import type { EntryStore } from './store.ts';

/** Whether a collection meets a condition. Requires that the positions of both belong to the same log lineage. */
export function holds(
  { key, at, value }: CommandCondition,
  collection: { readonly store: EntryStore; readonly changedAt: number } | undefined,
): boolean {
  if (key === undefined)
    return (collection?.changedAt ?? 0) <= (at ?? 0) && hasSettings(collection?.store, value);
  const entry = collection?.store.get(key);
  if (at === 0) return entry === undefined;
  if (at !== undefined) return entry !== undefined && entry.at <= at;
  if (entry === undefined || value === undefined) return entry === undefined && value === undefined;
  return sameValueAs(value)(entry.value);
}

function hasSettings(store: EntryStore | undefined, expected: Uint8Array | undefined): boolean {
  if (expected === undefined) return true;
  const settings = store?.settings;
  return settings === undefined || equalBytes(settings, expected);
}
