import type { Lineage } from '@mosaik/groups';
import { createLog, type Sliced } from '@mosaik/primitives';
import type { EncodedEntry } from '../state/change.ts';
import type { CollectionKind, CommandCondition, CommandOperation, StoreOperation } from '../state/command.ts';
import type { Element } from '../state/elements.ts';
import type { GroupState, StoredCollection } from '../state/group-state.ts';
import { type Lease, type LeaseTerms, leaseKey } from '../state/lease.ts';
import type { QueueEntry } from '../state/queue-store.ts';
import { sameValueAs } from '../state/same-value.ts';
import type { SortKey } from '../state/sort-key.ts';

const SEARCHED_PER_SLICE = 1_000;

const log = createLog('collections');

/** The states of a discarded log lineage, and of the one that replaces it. */
export interface DiscardedState {
  /** Name of the group. */
  readonly group: string;
  readonly discarded: GroupState;
  readonly surviving: GroupState;
  /** Position from which the two lineages differ. */
  readonly from: number;
  /** The node whose writes to return. */
  readonly by: string;
  /**
   * Whether to leave out all entries without `whileAlive`. Only new entries can be repeated, so a transaction would take effect in part, or twice if
   * its job or record is processed again.
   */
  readonly onlyWhileAlive: boolean;
}

/** A command that writes an entry again. */
export interface WriteCommand {
  readonly if: readonly CommandCondition[];
  readonly do: readonly CommandOperation[];
}

/**
 * Returns commands that write the entries of a node again that the surviving state lacks. They replace nothing, so an alert reports the entries
 * that have other values there. Neither state may change meanwhile.
 */
export function* lostWritesOf(states: DiscardedState): Sliced<readonly WriteCommand[]> {
  const repeated: WriteCommand[] = [];
  const lost: SortKey[] = [];
  for (const own of ownEntries(states)) {
    if (own === undefined) {
      yield;
      continue;
    }
    const current = counterpartOf(own, states.surviving.collections.get(own.in));
    const command = current === undefined ? repetitionOf(own, states) : undefined;
    if (command !== undefined) repeated.push(command);
    else if (current === undefined || !sameValueAs(own.entry.value)(current.value)) lost.push(own.key);
  }
  if (lost.length > 0)
    log.alert(
      'this node was in a second group "%s" with the same key, which was discarded; %d of its entries are lost or have other values now, such as %s',
      states.group,
      lost.length,
      JSON.stringify(lost[0]),
    );
  return repeated;
}

interface WrittenEntry {
  /** Name of its collection. */
  readonly in: string;
  readonly kind: CollectionKind;
  readonly key: SortKey;
  readonly entry: EncodedEntry;
}

/** Yields undefined when other events should run. */
function* ownEntries({
  discarded,
  from,
  by,
}: DiscardedState): Generator<WrittenEntry | undefined, void, void> {
  let searched = 0;
  // A lock cannot be held in another lineage, as its token is a position.
  const collections = [...discarded.collections].filter(
    ([, { kind }]) => kind !== 'lock' && kind !== 'leader',
  );
  for (const [name, { kind, store }] of collections)
    for (const change of store.differencesFrom(undefined)) {
      if (++searched % SEARCHED_PER_SLICE === 0) yield undefined;
      if (change?.after?.by === by && change.after.at >= from)
        yield { in: name, kind, key: change.key, entry: change.after };
    }
}

/** The entry that the surviving state has for the same key. Ids of list elements can be the same in different lineages, so the writer, position and value must also match. */
function counterpartOf(
  { kind, key, entry }: WrittenEntry,
  surviving: StoredCollection | undefined,
): EncodedEntry | undefined {
  const current = surviving?.store.get(key);
  // A recovered log can contain writes whose commit its member had not seen.
  const isSameWrite =
    current?.by === entry.by && current.at === entry.at && sameValueAs(entry.value)(current.value);
  return kind !== 'list' || isSameWrite ? current : undefined;
}

/** Returns a command that writes an entry again. Undefined if that is not possible. */
function repetitionOf(
  { in: name, kind, key, entry }: WrittenEntry,
  { discarded, surviving, from, onlyWhileAlive }: DiscardedState,
): WriteCommand | undefined {
  if (discarded.dataVersion !== surviving.dataVersion || kind === 'queue') return undefined;
  const lease = discarded.leases.get(leaseKey({ in: name, key }));
  if (onlyWhileAlive && lease?.process === undefined) return undefined;
  const { value } = entry;
  if (kind === 'list') {
    // An element from before this lineage was only changed in it.
    const isNew = (entry as Element).born >= from;
    return isNew ? { if: [], do: [{ in: name, type: 'push', values: [value] }] } : undefined;
  }
  return addAgain({ key, entry }, { in: name, lease });
}

/** Returns a command that adds an entry of a table or priority queue, if there is none with its key. */
export function addAgain(
  { key, entry }: Pick<WrittenEntry, 'key' | 'entry'>,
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
