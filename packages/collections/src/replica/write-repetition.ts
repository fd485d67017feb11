import type { Group } from '@mosaik/groups';
import { type PeerId, type Runtime, runInSlices, sleep } from '@mosaik/primitives';
import type { Command, CommandOperation, CommandResult, Creation } from '../state/command.ts';
import type { GroupState } from '../state/group-state.ts';
import type { TiedEntries } from './leases/tied-entries.ts';
import { lostWritesOf, rootOf, type WriteCommand } from './lost-writes.ts';
import { sendInParts } from './send-in-parts.ts';
import { isOverload, SEND_AGAIN_MS } from './write-again.ts';

type Wanted = Pick<Creation, 'kind' | 'limits'> & { readonly in: string };

interface RepeatingReplica {
  /** Name of the group. */
  readonly name: string;
  readonly by: PeerId;
  readonly runtime: Runtime;
  readonly group: Group<Command, CommandResult, null, null>;
  readonly state: GroupState;
  readonly tied: Pick<TiedEntries, 'restore'>;
  create(wanted: readonly Wanted[], options: object): Promise<void>;
  writeAgain(commands: readonly WriteCommand[], isWanted: (command: WriteCommand) => boolean): Promise<void>;
}

/** Repeats the writes of this node from a discarded log lineage, and reports the ones that conflict. */
export class WriteRepetition {
  /** Whether this process has written with transactions, or the definition is made for them. */
  hasTransactions = false;
  readonly #replica: RepeatingReplica;
  /** Number of handled reversions of each member. The member changes when the group is joined again. */
  readonly #handled = new WeakMap<object, number>();

  constructor(replica: RepeatingReplica) {
    this.#replica = replica;
  }

  /** @param options.wasShown Whether reads have shown the discarded state. */
  async run(discarded: GroupState, { wasShown }: { readonly wasShown: boolean }): Promise<void> {
    const replica = this.#replica;
    const { group, runtime, name, by } = replica;
    await group
      .when()
      .reverted({ after: this.#handled.get(group) ?? 0 })
      .wait();
    const reports = group.reverted();
    this.#handled.set(group, reports.length);
    const { lost: old, kept, wasOnlyVoter, commands } = reports.at(-1) as (typeof reports)[number];
    // A stored state may be outdated. Its entries would then undo later writes and deletions.
    if (!wasShown && !(wasOnlyVoter && commands.every(({ wasCommitted }) => wasCommitted))) return;
    const onlyWhileAlive = this.hasTransactions;
    replica.tied.restore(async (deletions) => {
      // If a collection cannot be created, `writeAgain` reports its entries, and writes those of the others.
      await this.#createMissing(discarded).catch(() => {});
      const from = rootOf(old) === rootOf(kept) ? replica.state.lineageFrom : 0;
      const states = { group: name, discarded, surviving: replica.state.clone(), from, by, onlyWhileAlive };
      const lost = await runInSlices(runtime, lostWritesOf(states));
      await replica.writeAgain(lost, ({ do: [write] }) => !deletions.has(write as CommandOperation));
    });
  }

  async #createMissing({ collections }: GroupState): Promise<void> {
    const replica = this.#replica;
    while (true) {
      const missing = [...collections].filter(([name]) => !replica.state.collections.has(name));
      const wanted = missing.map(([name, { kind, limits }]) => ({ in: name, kind, limits }));
      try {
        await sendInParts(wanted, (part) => replica.create(part, {}));
        return;
      } catch (thrown) {
        if (!isOverload(thrown)) throw thrown;
        await sleep(replica.runtime, SEND_AGAIN_MS);
      }
    }
  }
}
