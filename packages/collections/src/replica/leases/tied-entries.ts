import { CommandRejectedError } from '@mosaik/groups/definitions';
import { InFlightSet, type Runtime, sleep, toError, yieldNow } from '@mosaik/primitives';
import type { EncodedEntry } from '../../state/change.ts';
import type { CommandOperation, CommandResult } from '../../state/command.ts';
import type { GroupState } from '../../state/group-state.ts';
import { LEASES_AT_ONCE, type Lease } from '../../state/lease.ts';
import type { StateEvent } from '../../state/machine.ts';
import type { SortKey } from '../../state/sort-key.ts';
import { createTree, type Tree } from '../../state/tree.ts';
import { addAgain, type WriteCommand } from '../lost-writes.ts';
import { isOverload, SEND_AGAIN_MS } from '../write-again.ts';
import type { HandleLeases } from './handle-leases.ts';

/** The parts of a replica that add entries again. */
interface TiedReplica {
  readonly runtime: Runtime;
  readonly by: string;
  readonly state: GroupState;
  readonly handles: Pick<HandleLeases, 'isAlive' | 'hasLeases'>;
  execute(command: WriteCommand): Promise<unknown>;
  writeAgain(commands: readonly WriteCommand[], isWanted: (command: WriteCommand) => boolean): Promise<void>;
}

interface RemovedEntry {
  readonly in: string;
  readonly key: SortKey;
  readonly entry: EncodedEntry;
  readonly lease: Lease;
  readonly dataVersion: number;
}

/** Adds the entries of this process again that the group has removed while the process was suspended or disconnected. */
export class TiedEntries {
  readonly #replica: TiedReplica;
  /** The operations of this node's commands without a result, in order, if they delete or tie entries. */
  readonly #pending = new InFlightSet<readonly CommandOperation[]>();
  /** Entries to add again. Undefined stands for a lease that needs nothing, so that a search can let other events run. */
  readonly #removed: Iterable<RemovedEntry | undefined>[] = [];
  /** Deletions by this node, tracked separately for each running restore. */
  readonly #deletions = new Set<Deletions>();
  #isAdding = false;
  /** Exists from a snapshot until this node has the results of its commands that the snapshot may contain. */
  #skipped: SkippedCommands | undefined;
  /** Pending from the removal of entries until the group has added them again. Never rejects. */
  restoring: Promise<void> | undefined;

  constructor(replica: TiedReplica) {
    this.#replica = replica;
  }

  /** Records that a command is sent. Call {@link TiedEntries.settled} when it has ended. */
  sending(operations: readonly CommandOperation[]): void {
    if (!operations.some(isRelevant)) return;
    this.#pending.add(operations);
    for (const deletions of this.#deletions) deletions.add(operations);
  }

  /** @param result undefined if the command was rejected, or its effect is unknown. */
  settled(operations: readonly CommandOperation[], result: CommandResult | undefined): void {
    this.#pending.delete(operations);
    if (result !== undefined) this.#skipped?.apply(this.#replica.by, operations, result);
  }

  /** Runs a function that writes entries again. It must leave out those that this node deletes meanwhile, and must not reject. */
  restore(write: (deletions: Pick<Deletions, 'has'>) => Promise<void>): void {
    const deletions = new Deletions();
    for (const operations of this.#pending) deletions.add(operations);
    this.#deletions.add(deletions);
    this.restoring = this.#untilRestored([this.restoring, write(deletions)], deletions);
  }

  /** Runs inside `apply`, so it sends commands only later. */
  onEvent(event: StateEvent): void {
    if (event.type === 'change') {
      const { in: name, key, before: entry, leaseEnded: lease, dataVersion } = event.change;
      if (entry !== undefined && lease !== undefined && this.#isTied(lease))
        this.#add([{ in: name, key, entry, lease, dataVersion }]);
    } else if (event.type === 'replaced' && event.before?.lineage === event.after.lineage) {
      if (this.#replica.handles.hasLeases) this.#onSnapshot(event.before.clone(), event.after);
    }
  }

  #onSnapshot(before: GroupState, after: GroupState): void {
    this.#skipped = new SkippedCommands([...(this.#skipped?.states ?? []), before], after.at);
    this.#add(this.#missing(before, after));
  }

  async #receiveSkipped(): Promise<void> {
    const replica = this.#replica;
    const skipped = this.#skipped;
    // The commands of a member are applied in order, so all earlier ones have their results after an empty one.
    const outcome = await replica.execute({ if: [], do: [] }).catch(toError);
    if (isOverload(outcome)) return await sleep(replica.runtime, SEND_AGAIN_MS);
    await yieldNow(replica.runtime);
    if (this.#skipped === skipped) this.#skipped = undefined;
  }

  #isTied(lease: Lease): boolean {
    return lease.forMs === undefined && this.#replica.handles.isAlive(lease);
  }

  /** A snapshot does not show why an entry is missing. A process that needs one was usually disconnected. */
  *#missing(before: GroupState, after: GroupState): Generator<RemovedEntry | undefined, void, void> {
    for (const [place, lease] of before.leases.entries()) {
      const [name, key] = place as readonly [string, SortKey];
      const isMissing = this.#isTied(lease) && after.collections.get(name)?.store.get(key) === undefined;
      const entry = isMissing ? before.collections.get(name)?.store.get(key) : undefined;
      yield entry && { in: name, key, entry, lease, dataVersion: before.dataVersion };
    }
  }

  #add(entries: Iterable<RemovedEntry | undefined>): void {
    this.#removed.push(entries);
    if (this.#isAdding) return;
    this.#isAdding = true;
    this.restore((deletions) => this.#addAll(deletions));
  }

  async #untilRestored(all: readonly (Promise<void> | undefined)[], deletions: Deletions): Promise<void> {
    for (const written of all) await written;
    this.#deletions.delete(deletions);
    if (this.#deletions.size === 0) this.restoring = undefined;
  }

  async #addAll(deletions: Pick<Deletions, 'has'>): Promise<void> {
    const replica = this.#replica;
    // The determinism guard fails the member if `apply` schedules a callback.
    await Promise.resolve();
    const search = () => this.#removed.values().flatMap((removed) => Iterator.from(removed));
    for (let entries = search(); this.#removed.length > 0;) {
      await yieldNow(replica.runtime);
      while (this.#skipped !== undefined) await this.#receiveSkipped();
      const { batch, isLast } = nextBatchOf(entries);
      if (isLast) {
        this.#removed.length = 0;
        entries = search();
      }
      // The program may delete an entry while its command waits for room.
      const isWanted = (one: WriteCommand): boolean =>
        this.#isWanted(batch.get(one) as RemovedEntry, deletions);
      await replica.writeAgain([...batch.keys()], isWanted);
    }
    this.#isAdding = false;
  }

  #isWanted(removed: RemovedEntry, deletions: Pick<Deletions, 'has'>): boolean {
    const { collections, dataVersion } = this.#replica.state;
    // A queue adds its workers again itself.
    if (collections.get(removed.in)?.kind === 'queue') return false;
    return removed.dataVersion === dataVersion && !deletions.has(removed);
  }
}

/**
 * Applies the commands of this node that a snapshot contains to the states before it. Otherwise an entry would be added again with an outdated value,
 * or although this node has taken it, and a new one would stay missing.
 */
class SkippedCommands {
  readonly states: readonly GroupState[];
  /** Position of the snapshot. */
  readonly #lastAt: number;

  constructor(states: readonly GroupState[], lastAt: number) {
    this.states = states;
    this.#lastAt = lastAt;
  }

  apply(by: string, operations: readonly CommandOperation[], result: CommandResult): void {
    if (result.failed !== undefined || result.at > this.#lastAt) return;
    for (const state of this.states.filter(
      ({ at, lineage }) => at < result.at && lineage === result.lineage,
    )) {
      const effects = operations.flatMap((operation, index): CommandOperation[] => {
        const kind = state.collections.get(operation.in)?.kind;
        if (kind === undefined || kind === 'queue' || kind === 'list') return [];
        if (operation.type !== 'takeMin' && operation.type !== 'takeMax') return [operation];
        return (result.results[index]?.taken ?? []).map(([key]) => ({
          in: operation.in,
          type: 'delete',
          key,
        }));
      });
      try {
        state.apply({ by, if: [], do: effects }, result.at);
      } catch (thrown) {
        // The state lacks the writes of other nodes, which may have made room.
        if (!(thrown instanceof CommandRejectedError)) throw thrown;
      }
    }
  }
}

/** Returns the next batch of commands, each mapped to the entry that it restores. */
function nextBatchOf(entries: Iterator<RemovedEntry | undefined>): {
  readonly batch: ReadonlyMap<WriteCommand, RemovedEntry>;
  readonly isLast: boolean;
} {
  const batch = new Map<WriteCommand, RemovedEntry>();
  for (let count = 0; count < LEASES_AT_ONCE; count++) {
    const { done, value } = entries.next();
    if (done === true) return { batch, isLast: true };
    if (value !== undefined) batch.set(addAgain(value, value), value);
  }
  return { batch, isLast: false };
}

function isRelevant(operation: CommandOperation): boolean {
  const { type } = operation;
  return type === 'delete' || type === 'deleteAll' || type === 'clear' || 'lease' in operation;
}

/** The entries that this node has deleted last. Its commands may reach the group after their removal, and before they are added again. */
class Deletions {
  readonly #collections = new Map<string, { readonly isCleared: boolean; readonly keys: Tree<boolean> }>();

  add(operations: readonly CommandOperation[]): void {
    for (const operation of operations.filter(isRelevant)) {
      const isCleared = operation.type === 'clear';
      const known = isCleared ? undefined : this.#collections.get(operation.in);
      const collection = known ?? { isCleared, keys: createTree<boolean>() };
      this.#collections.set(operation.in, collection);
      const keys = 'keys' in operation ? operation.keys : 'key' in operation ? [operation.key] : [];
      for (const key of keys) collection.keys.set(key as SortKey, !('lease' in operation));
    }
  }

  /** Without a key, returns whether the collection was cleared. */
  has({ in: name, key }: { readonly in: string; readonly key?: SortKey | undefined }): boolean {
    const collection = this.#collections.get(name);
    return (key === undefined ? undefined : collection?.keys.get(key)) ?? collection?.isCleared ?? false;
  }
}
