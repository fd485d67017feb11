import { memory as groupMemory } from '@mosaik/groups/definitions';
import { memory as storeMemory } from '@mosaik/store';
import { type AnyStorage, combineStorage } from './any-storage.ts';

/**
 * Keeps the data of a group, a collection, a queue, retained streams or a view in memory. It is lost when the process ends. To open the same
 * data again within the process, pass the same `memory()` object.
 */
export function memory(): AnyStorage {
  return combineStorage(groupMemory(), storeMemory());
}
