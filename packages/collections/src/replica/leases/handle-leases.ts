import { GroupOverloadedError } from '@mosaik/groups/definitions';
import { ClosedError, type Runtime, sleep, withTimeout, yieldNow } from '@mosaik/primitives';
import type { Command, CommandOperation } from '../../state/command.ts';
import type { GroupState } from '../../state/group-state.ts';
import type { Lease, LeaseHolder } from '../../state/lease.ts';
import { endingsOf } from './lease-endings.ts';
import { lineOf } from './lock-lines.ts';

/** Maximum time for which closing a handle waits for the end of its leases. */
const END_LEASES_MS = 1_000;
/** Interval between attempts to end the leases of a handle. */
const END_AGAIN_MS = 100;

type Process = NonNullable<Lease['process']>;

/** The parts of a replica that end leases. */
interface LeaseReplica {
  readonly runtime: Runtime;
  readonly by: string;
  readonly state: GroupState;
  readonly closed: AbortSignal;
  readonly isSuspended: boolean;
  execute(command: Pick<Command, 'if' | 'do'>): Promise<unknown>;
  executeEach(operations: readonly CommandOperation[]): Promise<void>;
}

interface LeaseOwner {
  readonly process: Process;
  /** Number of sent commands with leases of the handle that have no result. The group may still apply them. */
  unconfirmed: number;
  /** Whether the handle has sent such a command. Otherwise closing it has no leases to end. */
  hasLeases: boolean;
}

/** The open handles of a replica. Closing one ends the leases that are tied to it. */
export class HandleLeases {
  readonly #replica: LeaseReplica;
  readonly #open = new Map<number, LeaseOwner>();
  /** Endings in progress. The node must not leave the group before them. */
  readonly #endings = new Set<Promise<void>>();

  constructor(replica: LeaseReplica) {
    this.#replica = replica;
  }

  opened(process: Process): void {
    this.#open.set(process[2], { process, unconfirmed: 0, hasLeases: false });
  }

  /** Whether an open handle has sent a command that ties entries to it. */
  get hasLeases(): boolean {
    return this.#open.values().some(({ hasLeases }) => hasLeases);
  }

  /** Whether a lease is tied to an open handle of this process. */
  isAlive({ by, process }: Lease): boolean {
    if (by !== this.#replica.by || process === undefined) return false;
    return this.#open.get(process[2])?.process[1] === process[1];
  }

  /** Whether a command ties entries to a closed handle, or to one of an earlier process. */
  isForClosed(command: Pick<Command, 'do'>): boolean {
    const process = processOf(command);
    return process !== undefined && this.#open.get(process[2])?.process[1] !== process[1];
  }

  /**
   * Records that a command is sent. Returns the handle to which it ties entries.
   *
   * @throws {ClosedError} when that handle is closed, because the entries would then stay until this node leaves the group.
   */
  sending(command: Pick<Command, 'do'>): LeaseOwner | undefined {
    const handle = processOf(command)?.[2];
    if (handle === undefined) return undefined;
    const owner = this.#open.get(handle);
    if (owner === undefined) throw new ClosedError('the collection is closed');
    owner.hasLeases = true;
    owner.unconfirmed++;
    return owner;
  }

  async endAll(): Promise<void> {
    const owners = [...this.#open.values()];
    this.#open.clear();
    await Promise.all([...this.#endings, this.#end(owners)]);
  }

  /**
   * Removes the entries that are tied to a handle. Without a quorum, the leader removes them later, when it detects that this process has left
   * the group.
   */
  async end(process: Process): Promise<void> {
    const owner = this.#open.get(process[2]);
    this.#open.delete(process[2]);
    // Without an owner, the closing node has already begun to end these leases.
    await (owner === undefined ? Promise.all(this.#endings) : this.#end([owner]));
  }

  /** Removes the entries that closed handles of this process have left. For readers, which have no `LeaseKeeper`. */
  async endAbandoned(processId: number): Promise<void> {
    await this.#endLeases([], [[this.#replica.by, processId]]);
  }

  /** Several handles share their commands. */
  async #end(closed: readonly LeaseOwner[]): Promise<void> {
    const owners = closed.filter(({ hasLeases }) => hasLeases);
    if (owners.length === 0) return;
    const limits = { what: 'ending the leases of a handle', timeoutMs: END_LEASES_MS };
    const holders = owners.map(({ process: [, id, handle] }) => [this.#replica.by, id, handle] as const);
    const ending = withTimeout(this.#replica.runtime, limits, () => this.#endLeases(owners, holders)).catch(
      () => {},
    );
    this.#endings.add(ending);
    await ending;
    this.#endings.delete(ending);
  }

  /** Tries until the leases have ended or the group is closed. The leader does not end them while this node is a member. */
  async #endLeases(owners: readonly LeaseOwner[], holders: readonly LeaseHolder[]): Promise<void> {
    const replica = this.#replica;
    while (true) {
      const { lineage } = replica.state;
      try {
        // The group ignores the ending of a lease whose renewal was still pending. The second search finds that lease.
        if (await this.#sendEndings(owners, holders)) {
          await yieldNow(replica.runtime);
          await this.#sendEndings(owners, holders);
        }
        // The group ignores endings from another log lineage.
        if (replica.state.lineage === lineage) return;
      } catch (thrown) {
        if (!(thrown instanceof GroupOverloadedError || replica.isSuspended)) throw thrown;
      }
      await sleep(replica.runtime, END_AGAIN_MS, { signal: replica.closed });
    }
  }

  /** Returns whether it has found leases. */
  async #sendEndings(owners: readonly LeaseOwner[], holders: readonly LeaseHolder[]): Promise<boolean> {
    const replica = this.#replica;
    // The commands of a member are applied in order, so the state shows all leases after an empty one.
    if (owners.some(({ unconfirmed }) => unconfirmed > 0)) await replica.execute({ if: [], do: [] });
    let hasFound = false;
    const { state } = replica;
    const leases = state.leases.clone();
    const endings = endingsOf({
      leases: () => holders.values().flatMap((holder) => leases.tiedTo(holder)),
      isWanted: (lease) => !this.isAlive(lease),
      isLock: (name) => lineOf(state, name) !== undefined,
    });
    for (const operations of endings) {
      hasFound ||= operations !== undefined;
      await (operations === undefined ? yieldNow(replica.runtime) : replica.executeEach(operations));
    }
    return hasFound;
  }
}

/** Returns the number of the handle to which a command ties entries. */
function processOf(command: Pick<Command, 'do'>): Process | undefined {
  for (const operation of command.do) {
    const process = 'lease' in operation ? operation.lease?.process : undefined;
    if (process !== undefined) return process;
  }
  return undefined;
}
