import type { Group, GroupReason } from '@mosaik/groups';
import { GroupFailedError } from '@mosaik/groups/definitions';
import {
  ClosedError,
  type Condition,
  createCondition,
  invariant,
  type Metrics,
  type PeerId,
  type Runtime,
  requireWaitOptions,
  type Timer,
  untraced,
  type WaitOptions,
} from '@mosaik/primitives';
import { bytesToHex } from '@noble/hashes/utils.js';
import { VersionRevertedError } from '../errors.ts';
import type { Command, CommandOperation, CommandResult, Creation } from '../state/command.ts';
import { GroupState } from '../state/group-state.ts';
import type { CollectionsInstance, StateEvent } from '../state/machine.ts';
import { positionOf, type Version, versionOf } from '../version.ts';
import { BackgroundWork } from './background-work.ts';
import { ChangeFeed } from './changes/change-feed.ts';
import { Conflicts } from './conflicts.ts';
import { conditionEndingLater, rejectLater } from './end-later.ts';
import { hiddenWrite, LIMITS_CHANGE, mayDropEntries } from './hidden-entries.ts';
import { HandleLeases } from './leases/handle-leases.ts';
import { isRenewal } from './leases/renewals.ts';
import { TiedEntries } from './leases/tied-entries.ts';
import type { WriteCommand } from './lost-writes.ts';
import { sendInParts } from './send-in-parts.ts';
import { SharedParts } from './shared-parts.ts';
import { explainMigrationWait, reportIfSlow, SlowWaits } from './slow-wait.ts';
import { type StateListener, StateListeners } from './state-listeners.ts';
import { TransactionGuard } from './transaction-guard.ts';
import { writeAgain } from './write-again.ts';
import { WriteRepetition } from './write-repetition.ts';
import { commandOf, type UnsentCommand } from './writes.ts';

export type CollectionsGroup = Group<Command, CommandResult, null, null>;

/** The handle with which a condition ends. Closing it wakes only its own waits, because each of thousands of requests may have a handle. */
export interface ConditionOwner {
  readonly closed: AbortSignal;
  /** Returns the error of the waits once the handle is closed. */
  end(): Error | undefined;
}

interface ConditionScope {
  readonly in?: string;
  readonly owner?: ConditionOwner | undefined;
  /** Returns a further reason for which the condition will no longer change. */
  readonly ended?: () => Error | undefined;
}

const LINEAGE_BYTES = 4;
const EMPTY = new GroupState();

/**
 * This node's copy of a group's collections.
 *
 * The group creates a new copy whenever the log is replaced. Reads use the previous copy until the new one has caught up, so they never show a
 * partially loaded state.
 */
export class CollectionsReplica {
  readonly feed: ChangeFeed;
  readonly conflicts: Conflicts;
  readonly guard: TransactionGuard = new TransactionGuard();
  readonly repetition: WriteRepetition = new WriteRepetition(this);
  readonly handles: HandleLeases = new HandleLeases(this);
  readonly background: BackgroundWork = new BackgroundWork();
  readonly shared: SharedParts = new SharedParts();
  /** Peer id of this node. */
  readonly by: PeerId;
  readonly runtime: Runtime;
  /** The metrics of this node. */
  readonly metrics: Metrics;
  /** Version of the definition that this node has, if it has a migration. Otherwise 1. */
  readonly dataVersion: number;
  readonly tied: TiedEntries = new TiedEntries(this);
  /** The error with which this node's member has stopped, or could not join again. */
  failure: Error | undefined;
  readonly #listeners = new StateListeners();
  readonly name: string;
  readonly #closed = new AbortController();
  readonly #closing = new AbortController();
  #group: CollectionsGroup | undefined;
  /** Each wait reads it after each change. Creating it would take most of that time. */
  #online: Condition | undefined;
  /** One error for all waits, because creating thousands would block the event loop. */
  #closedError: ClosedError | undefined;
  #isSuspended = false;
  #hasAnyVersion = false;
  #confirmedLineage: string | undefined;
  #confirming: Promise<void> | undefined;
  readonly #writes = new SlowWaits(() => this.#reportIfSlow('wait'));
  /** Writes that wait for a migration. */
  readonly #migrations = new SlowWaits(() => this.#reportIfSlow(`wait until ${this.#migrationGoal}`));
  #newest: CollectionsInstance | undefined;
  #shown: CollectionsInstance | undefined;
  /** The state from the disk, if its log was replaced before reads could show it. */
  #unshown: GroupState | undefined;

  constructor(options: {
    readonly by: PeerId;
    readonly runtime: Runtime;
    readonly metrics: Metrics;
    readonly dataVersion: number;
    readonly name: string;
  }) {
    this.name = options.name;
    this.conflicts = new Conflicts(options.name);
    this.feed = new ChangeFeed(options.runtime, () => this.state);
    this.by = options.by;
    this.dataVersion = options.dataVersion;
    this.runtime = options.runtime;
    this.metrics = options.metrics;
  }

  /** Fires when this node leaves the group. */
  get closed(): AbortSignal {
    return this.#closed.signal;
  }

  /** Fires before {@link endAllLeases} ends the leases. */
  get closing(): AbortSignal {
    return this.#closing.signal;
  }

  /** Whether the group is closed to be joined again. */
  get isSuspended(): boolean {
    return this.#isSuspended;
  }

  /** The state that reads show. Empty until a state has been received. */
  get state(): GroupState {
    return this.#shown?.state ?? EMPTY;
  }

  /** Version of the state that reads show. Undefined until a state has been received. */
  get version(): Version | undefined {
    return this.#shown === undefined ? undefined : versionOf(this.#shown.state);
  }

  get group(): CollectionsGroup {
    invariant(this.#group !== undefined, 'a collection is used after its group was joined');
    return this.#group;
  }

  /** Explains whether the group works. With the state in memory, a remaining copy can replace a lost majority. */
  why(): GroupReason {
    const reason = this.group.why();
    if (reason.code === 'ok' && this.#migrations.count > 0 && !this.isMigrated)
      return { ...reason, ...explainMigrationWait(this.group.stats) };
    if (reason.code !== 'noQuorum' || this.group.durability !== 'memory') return reason;
    const remedy =
      'restore the connection, or start these processes again if they store the collection on disk. Only if they had it in memory, call recover() in one that still has it open: it keeps its data, and the others join it. To start empty instead, close it in all processes, also in readers';
    return { ...reason, remedy };
  }

  /** Whether the values are stored in the version of this node's definition. */
  get isMigrated(): boolean {
    return this.#hasAnyVersion || this.state.dataVersion === this.dataVersion;
  }

  /** Whether an entry cannot be converted, so that it has to be deleted. */
  get isMigrationStuck(): boolean {
    return this.why().code === 'migration';
  }

  /** Resolves when all nodes have the version of this node's definition, and have converted the values. */
  async migrated(options: WaitOptions, owner?: ConditionOwner): Promise<void> {
    this.#migrations.begin();
    const migrated = this.condition(this.#migrationGoal, () => this.isMigrated, { owner });
    await migrated.wait({ signal: options.signal }).finally(() => this.#migrations.end());
  }

  get #migrationGoal(): string {
    return `all nodes have version ${this.dataVersion} of the definition`;
  }

  #reportIfSlow(wait: string): Timer {
    return reportIfSlow(this.runtime, `writes to "${this.name}" ${wait}`, () => this.why());
  }

  /** Must be called by the state machine for each new instance. */
  created(instance: CollectionsInstance): void {
    if (this.#shown === undefined && this.#newest?.state.lineage) this.#unshown = this.#newest.state;
    this.#newest = instance;
    if (this.#group !== undefined) void this.#showNewest().catch(() => {});
  }

  /**
   * @param options.hasAnyVersion Whether this node has no definition, and uses values as they are stored.
   * @param options.onFailed Called when the member may have failed, before waits end with its error.
   */
  joined(
    group: CollectionsGroup,
    options: { readonly hasAnyVersion: boolean; readonly onFailed: () => void },
  ): void {
    this.#group = group;
    this.#hasAnyVersion = options.hasAnyVersion;
    this.#isSuspended = false;
    this.failure = undefined;
    const when = group.when();
    this.#online = when.online();
    group.log().subscribe(() => this.#flush());
    const review = (): void => {
      options.onFailed();
      const { ended } = when.online();
      if (ended instanceof GroupFailedError && !this.#isSuspended) this.fail(ended);
      else this.notify();
    };
    for (const condition of [when.failed(), when.online()]) condition.subscribe(review);
    group.log().onClosed(review);
    // It may have failed before.
    review();
    void this.#showNewest().catch(() => {});
  }

  /** Resolves when this member has received the state from before it joined. */
  async loaded(options: WaitOptions): Promise<void> {
    await this.condition('the state has arrived', () => this.#shown !== undefined).wait(options);
  }

  /** Resolves when reads show all writes that were acknowledged to any node before the call. */
  async fresh(options: WaitOptions = {}): Promise<void> {
    requireWaitOptions(options);
    await rejectLater(this.runtime, () => this.#fresh(options));
  }

  async #fresh(options: WaitOptions): Promise<void> {
    while (true) {
      try {
        await this.group.query(null, 'strong', options);
        break;
      } catch (thrown) {
        if (!this.#isSuspended) throw thrown;
        await this.condition('this node has joined again', () => !this.#isSuspended).wait(options);
      }
    }
    await this.#untilNewest(options);
  }

  /** Runs a command, and waits until reads show it. */
  async execute(request: UnsentCommand, { signal }: WaitOptions = {}): Promise<CommandResult> {
    const owner = this.handles.sending(request);
    this.tied.sending(request.do);
    this.#writes.begin();
    let result: CommandResult | undefined;
    try {
      const command = commandOf(request, this.by, this.state.lineage);
      const isUrgent = isRenewal(request);
      ({ result } = await this.group.execute(command, signal || isUrgent ? { signal, isUrgent } : undefined));
      if (this.#shown !== this.#newest) await this.#untilNewest({});
      if (owner !== undefined) owner.unconfirmed--;
      return result;
    } finally {
      this.tied.settled(request.do, result);
      this.#writes.end();
    }
  }

  /** Runs operations that do not depend on each other, in as many commands as their size requires. */
  executeEach(operations: readonly CommandOperation[]): Promise<void> {
    return untraced(() => sendInParts(operations, (part) => this.execute({ if: [], do: part })));
  }

  /** Writes lost or removed entries of this node again, except those that are tied to a closed handle. Never rejects. */
  writeAgain(commands: readonly WriteCommand[], isWanted: (command: WriteCommand) => boolean): Promise<void> {
    const execute = async (command: WriteCommand): Promise<unknown> =>
      this.handles.isForClosed(command) || !isWanted(command) ? undefined : await this.execute(command);
    return writeAgain(commands, { runtime: this.runtime, name: this.name, execute });
  }

  /** Removes the entries that are tied to any handle of this process. */
  async endAllLeases(): Promise<void> {
    this.#closing.abort();
    await this.handles.endAll();
  }

  /** Creates those collections that the group does not have. */
  async create(
    wanted: readonly (Omit<Creation, 'type' | 'lineage' | 'epoch'> & { readonly in: string })[],
    options: WaitOptions,
  ): Promise<void> {
    const lineage = bytesToHex(this.runtime.randomBytes(LINEAGE_BYTES));
    const { epoch } = this.group.stats;
    const operations = wanted.map((creation) => ({ ...creation, type: 'create', lineage, epoch }) as const);
    // Only the parts of a space have names and transactions.
    const isChange = wanted.some(
      (one) => one.in !== '' && one.limits.version > 1 && mayDropEntries(one.kind),
    );
    const mark = isChange ? hiddenWrite(LIMITS_CHANGE, new Uint8Array(0), lineage) : [];
    await this.execute({ if: [], do: [...operations, ...mark] }, options);
  }

  /** With the name of a collection, commands for other collections do not notify the listener. */
  subscribe(listener: StateListener, name?: string): () => void {
    return this.#listeners.add(listener, name);
  }

  /** A condition on the state, or only on the collection `in`. It ends when this node closes the collections, or with the group. */
  condition(description: string, check: () => boolean, scope: ConditionScope = {}): Condition {
    const { in: name, owner, ended } = scope;
    const condition = createCondition({
      description,
      check,
      subscribe: (listener) => this.#listeners.add(listener, name, owner?.closed),
      ended: () =>
        owner?.end() ??
        ended?.() ??
        this.#closedError ??
        this.failure ??
        (this.#isSuspended ? undefined : this.#online?.ended),
    });
    return conditionEndingLater(this.runtime, condition);
  }

  /** Met once reads show a version. */
  reaches(version: Version, owner: ConditionOwner): Condition {
    const { lineage, at } = positionOf(version);
    const isOurs = (): boolean => this.state.lineage === lineage;
    return this.condition(`version ${version} is reached`, () => isOurs() && this.state.at >= at, {
      owner,
      ended: () => (isOurs() || !this.#isLineageConfirmed() ? undefined : new VersionRevertedError(version)),
    });
  }

  /** Whether a quorum has confirmed the log lineage of this node. Otherwise, starts a query, and notifies the waits when it is answered. */
  #isLineageConfirmed(): boolean {
    const { lineage } = this.state;
    if (lineage === '' || this.#isSuspended) return false;
    if (lineage === this.#confirmedLineage) return true;
    this.#confirming ??= this.fresh()
      .then(() => {
        this.#confirmedLineage = this.state.lineage;
        this.notify();
      })
      .catch(() => {})
      .finally(() => {
        this.#confirming = undefined;
      });
    return false;
  }

  /** Must be called before the group is closed to be founded again. Waits then continue with the next group. */
  suspend(): void {
    this.#isSuspended = true;
    this.failure = undefined;
  }

  /** Ends all waits and subscriptions with an error. */
  fail(error: Error): void {
    this.#isSuspended = false;
    this.failure = error;
    this.feed.endAll(error);
    this.notify();
  }

  close(): void {
    this.#closedError ??= new ClosedError('the collections of this node are closed');
    this.#closing.abort();
    this.#closed.abort();
    this.feed.close();
    this.notify();
  }

  async #showNewest(): Promise<void> {
    const newest = this.#newest;
    // A weak query waits until a new member has caught up.
    await this.group.query(null, 'weak');
    // A member that has caught up creates an empty instance for a snapshot of a later version.
    if (newest?.restored !== undefined) await newest.restored;
    if (newest === undefined || newest !== this.#newest || newest === this.#shown) return;
    const before = this.#shown;
    this.#shown = newest;
    this.#onEvent({ type: 'replaced', before: before?.state, after: newest.state.clone() });
    if (before !== undefined) before.onEvent = undefined;
    const former = before?.state ?? this.#unshown;
    this.#unshown = undefined;
    if (former?.lineage && former.lineage !== newest.state.lineage)
      void this.repetition.run(former, { wasShown: before !== undefined }).catch(() => {});
    newest.onEvent = (event) => this.#onEvent(event);
    newest.onPause = () => this.#flush();
    this.#flush();
  }

  #onEvent(event: StateEvent): void {
    this.feed.push(event);
    this.tied.onEvent(event);
  }

  #untilNewest(options: WaitOptions): Promise<void> {
    return this.condition('the state has caught up', () => this.#shown === this.#newest).wait(options);
  }

  #flush(): void {
    this.feed.flush();
    this.#listeners.notifyTouched(this.#shown?.state);
  }

  /** Makes all waits check their conditions again. */
  notify(): void {
    this.#listeners.notify();
  }
}
