import type { Lineage } from '@mosaik/groups';
import type { EncodedEntry } from '../state/change.ts';
import type { CollectionKind, CommandCondition, CommandOperation, StoreOperation } from '../state/command.ts';
import type { Element } from '../state/elements.ts';
import type { GroupState, StoredCollection } from '../state/group-state.ts';
import { type Lease, type LeaseTerms, leaseKey } from '../state/lease.ts';
import type { QueueEntry } from '../state/queue-store.ts';
import { sameValueAs } from '../state/same-value.ts';
import type { SortKey } from '../state/sort-key.ts';

/** The states of a discarded log lineage, and of the one that replaces it. */
export interface DiscardedState {
  readonly discarded: GroupState;
  readonly surviving: GroupState;
  /** Position from which the two lineages differ. */
  readonly from: number;
  /** The node whose writes to return. */
  readonly by: string;
}

/** A command that writes an entry again. */
export interface WriteCommand {
  readonly if: readonly CommandCondition[];
  readonly do: readonly CommandOperation[];
}

/** Writes of a node in a discarded lineage. */
export interface LostWrites {
  /** Writes the entries again that the surviving state lacks. These commands replace nothing. */
  readonly repeated: readonly WriteCommand[];
  /** Keys of the entries for which the surviving state has other values. */
  readonly lost: readonly SortKey[];
}

export function lostWritesOf(states: DiscardedState): LostWrites {
  const repeated: WriteCommand[] = [];
  const lost: SortKey[] = [];
  for (const [name, collection] of states.discarded.collections) {
    for (const own of ownEntries(collection, states)) {
      const current = counterpartOf(own, states.surviving.collections.get(name));
      const command = current === undefined ? repetitionOf(own, { ...states, in: name }) : undefined;
      if (command !== undefined) repeated.push(command);
      else if (current === undefined || !sameValueAs(own.entry.value)(current.value)) lost.push(own.key);
    }
  }
  return { repeated, lost };
}

interface WrittenEntry {
  readonly kind: CollectionKind;
  readonly key: SortKey;
  readonly entry: EncodedEntry;
}

function* ownEntries(
  { kind, store }: StoredCollection,
  { from, by }: DiscardedState,
): Generator<WrittenEntry, void, void> {
  // A lock cannot be held in another lineage, as its token is a position.
  if (kind === 'lock' || kind === 'leader') return;
  for (const change of store.differencesFrom(undefined))
    if (change?.after?.by === by && change.after.at >= from)
      yield { kind, key: change.key, entry: change.after };
}

/** The entry that the surviving state has for the same key. Elements of lists have none, because ids of different lineages can be the same. */
function counterpartOf(
  { kind, key }: WrittenEntry,
  surviving: StoredCollection | undefined,
): EncodedEntry | undefined {
  return kind === 'list' ? undefined : surviving?.store.get(key);
}

/** Returns a command that writes an entry again. Undefined if that is not possible. */
function repetitionOf(
  { kind, key, entry }: WrittenEntry,
  { in: name, discarded, surviving, from }: DiscardedState & { readonly in: string },
): WriteCommand | undefined {
  if (discarded.dataVersion !== surviving.dataVersion || kind === 'queue') return undefined;
  const { value } = entry;
  if (kind === 'list') {
    // An element from before this lineage was only changed in it.
    const isNew = (entry as Element).born >= from;
    return isNew ? { if: [], do: [{ in: name, type: 'push', values: [value] }] } : undefined;
  }
  return addAgain({ key, entry }, { in: name, lease: discarded.leases.get(leaseKey({ in: name, key })) });
}

/** Returns a command that adds an entry of a table or priority queue, if there is none with its key. */
export function addAgain(
  { key, entry }: Omit<WrittenEntry, 'kind'>,
  { in: name, lease }: { readonly in: string; readonly lease: Lease | undefined },
): WriteCommand {
  const terms = lease === undefined ? {} : { lease: termsOf(lease) };
  const { value } = entry;
  const write: StoreOperation = isQueued(entry)
    ? { type: 'enqueue', key: entry.key, priority: entry.priority, value, ...terms }
    : { type: 'put', key, value, ...terms };
  return { if: [{ in: name, key }], do: [{ in: name, ...write }] };
}

function isQueued(entry: EncodedEntry): entry is QueueEntry {
  return 'priority' in entry;
}

function termsOf({ at: _, by: __, ...terms }: Lease): LeaseTerms {
  return terms;
}

/** Returns the id of the founding from which a log lineage descends, also through recoveries. */
export function rootOf({ id, recovery }: Lineage): string {
  return recovery?.root ?? id;
}
