/**
 * `@mosaik/collections`: replicated data structures with synchronous local reads. A consensus group replicates each collection: a write that was
 * acknowledged is not lost, and is applied exactly once.
 */

export type {
  ChangesOptions,
  CloseCollectionOptions,
  Collection,
  CollectionConditions,
  CollectionReason,
  CollectionStats,
  Notice,
} from './collection.ts';
export {
  type Collections,
  type CollectionsOptions,
  createCollections,
  type OpenCollectionOptions,
} from './collections.ts';
export type {
  CollectionDefinition,
  CollectionLimits,
  CollectionRights,
  ReaderDefinition,
} from './definition.ts';
export { ValueRefusedError, VersionRevertedError } from './errors.ts';
export {
  type CellChange,
  type CellDefinition,
  type CellOptions,
  type CellReads,
  type CellWrites,
  cell,
} from './kinds/cell.ts';
export {
  type LeaderDefinition,
  type LeaderReads,
  type LeaderTask,
  type LeaderWrites,
  leader,
} from './kinds/leader.ts';
export type { LeaseOptions } from './kinds/lease.ts';
export { type ListChange, type ListDefinition, type ListOptions, list } from './kinds/list.ts';
export type { ListElement, ListEntry, ListReads } from './kinds/list-reads.ts';
export type { ElementsAdded, ElementsSwapped, ListWrites } from './kinds/list-writes.ts';
export {
  type AcquireOptions,
  type LockChange,
  type LockDefinition,
  type LockHolder,
  type LockReads,
  type LockWrites,
  lock,
} from './kinds/lock.ts';
export type { HeldLock } from './kinds/lock-claim.ts';
export { type MapChange, type MapDefinition, type MapOptions, map } from './kinds/map.ts';
export type { CollectionEntry, MapRange, MapReads } from './kinds/map-reads.ts';
export type { MapWrites } from './kinds/map-writes.ts';
export { type OnceChange, type OnceDefinition, type OnceReads, type OnceWrites, once } from './kinds/once.ts';
export {
  type PriorityQueueChange,
  type PriorityQueueDefinition,
  type PriorityQueueOptions,
  priorityQueue,
} from './kinds/priority-queue.ts';
export type { PriorityEntry, PriorityQueueReads, PriorityRange } from './kinds/queue-reads.ts';
export type { EntriesTaken, PriorityQueueWrites, TakeOptions } from './kinds/queue-writes.ts';
export type {
  ChangedCount,
  EntryWritten,
  IfVersion,
  Remove,
  ValueTaken,
  WriteResult,
} from './kinds/results.ts';
export {
  type SetChange,
  type SetDefinition,
  type SetLike,
  type SetOptions,
  type SetReads,
  type SetWrites,
  set,
} from './kinds/set.ts';
export type { ValueOptions } from './migration.ts';
export {
  type ReaderSpace,
  type Space,
  type SpaceDefinition,
  type SpaceHandles,
  type SpaceMembers,
  type SpaceParts,
  space,
  type Transaction,
} from './space.ts';
export type { Limits } from './state/command.ts';
export type { CollectionKey } from './state/sort-key.ts';
export type { Version } from './version.ts';
