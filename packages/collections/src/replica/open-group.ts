import type { Discovery, TicketRules } from '@mosaik/discovery';
import {
  CommandRejectedError,
  continueGroup,
  GroupClosedError,
  type GroupKey,
  type Groups,
  groupKey,
  MachineVersionError,
  memory,
  RecoveryError,
} from '@mosaik/groups';
import {
  ClosedError,
  createLog,
  InvalidArgumentError,
  sleep,
  type WaitOptions,
  yieldNow,
} from '@mosaik/primitives';
import type { Transport } from '@mosaik/transport';
import type { CloseCollectionOptions, CollectionReason } from '../collection.ts';
import type { Live } from '../definition.ts';
import type { CollectionKind, Limits } from '../state/command.ts';
import type { Conversions } from '../state/conversion.ts';
import { LEASE_AGES } from '../state/lease.ts';
import {
  type CollectionsInstance,
  type CollectionsMachine,
  collectionsMachine,
  machineOfAnyVersion,
} from '../state/machine.ts';
import {
  consensusOf,
  type JoinGroupOptions,
  type JoinTerms,
  needsMore,
  requireSameOptions,
} from './join-terms.ts';
import { JobKeeper } from './leases/job-keeper.ts';
import { LeaseKeeper } from './leases/lease-keeper.ts';
import { labelOf, nameConflict } from './name-conflict.ts';
import { type CollectionsGroup, CollectionsReplica } from './replica.ts';
import { requireSameKind, requireSameLimits } from './same-limits.ts';
import { reportSize } from './size-metrics.ts';

/** Maximum number of collections that one command creates. */
const CREATED_TOGETHER = 256;
/** Delay before a failed update of the limits is repeated, in ms. */
const CREATE_AGAIN_MS = 1_000;

const log = createLog('collections');

export interface OpenGroupOptions {
  readonly transport: Transport;
  readonly discovery: Discovery;
  readonly groups: Groups;
  readonly name: string;
  readonly kind: string;
  readonly key: GroupKey;
  readonly ticketRules: readonly TicketRules[];
  readonly writerTicketRules: readonly TicketRules[];
  /** Whether the network has no secret and the collection no key of its own. */
  readonly isOpenToAll: boolean;
  /** Undefined if no definition has a migration. */
  readonly conversions: Conversions | undefined;
  /** Version of the definition, if it has a migration. Otherwise 1. */
  readonly dataVersion: number;
  /** The previous member of this node in the group, if it is still leaving. A node can only join again afterwards. */
  readonly previous: Promise<void> | undefined;
  /** Called when the member accepts no more handles. */
  readonly onClosing: () => void;
  /** Called when the member has left the group. */
  readonly onClosed: () => void;
}

/** A collection to open, as described by its definition. */
export interface WantedCollection {
  /** Name of the collection in its group. */
  readonly in: string;
  readonly kind: CollectionKind;
  readonly limits: Limits;
}

/** This node's member of a group of collections. All handles share it; it leaves with the last one. */
export class OpenGroup {
  readonly replica: CollectionsReplica;
  readonly #options: OpenGroupOptions;
  readonly #endMetrics: () => void;
  #joining: Promise<CollectionsGroup> | undefined;
  /** How this node has joined the group. */
  #terms: JoinTerms | undefined;
  #keepers: readonly { close(): void }[] = [];
  #handles = 0;
  /** Whether the log is in a `memory()` that the program does not have, so that it is never opened again. */
  #hasDefaultStorage = false;
  #leavesForGood = false;
  #recovering: Promise<void> | undefined;
  #closing: Promise<void> | undefined;

  constructor(options: OpenGroupOptions) {
    const { transport } = options;
    this.#options = options;
    const { dataVersion, name } = options;
    const { local, runtime, metrics } = transport;
    this.replica = new CollectionsReplica({ by: local.peerId, runtime, metrics, dataVersion, name });
    this.#endMetrics = reportSize(this.replica, name);
  }

  get dataVersion(): number {
    return this.#options.dataVersion;
  }

  get kind(): string {
    return this.#options.kind;
  }

  get commandLimits(): Pick<Live, 'maxCommandBytes' | 'maxPendingCommands'> {
    const { maxCommandBytes, maxPendingCommands } = this.#terms?.consensus ?? {};
    return { maxCommandBytes, maxPendingCommands };
  }

  /** Whether the collection has this key. */
  hasKey(key: GroupKey): boolean {
    return this.#options.key.derive('') === key.derive('');
  }

  /**
   * Joins the group if no other handle has done so. Returns a function that releases the handle.
   *
   * @throws {InvalidArgumentError} when this node has joined with other options.
   */
  async acquire(options: JoinGroupOptions): Promise<() => Promise<void>> {
    const terms = this.#terms;
    if (terms !== undefined) requireSameOptions(this.#options.name, { present: terms, given: options });
    this.#handles++;
    let released: Promise<void> | undefined;
    const release = (): Promise<void> => {
      released ??= --this.#handles === 0 ? this.close() : Promise.resolve();
      return released;
    };
    if (terms === undefined) this.#hasDefaultStorage = options.storage === undefined;
    if (terms === undefined) this.#joining = this.#join({ ...options, storage: options.storage ?? memory() });
    else if (needsMore(terms, options)) {
      const { key, isWriter } = options.isWriter ? options : terms;
      this.#rejoin({ ...terms, key, isWriter, mustExist: false });
    }
    try {
      await this.#joining;
      return release;
    } catch (thrown) {
      await release();
      throw thrown;
    }
  }

  /**
   * Resolves when this node has received the state of the collections. A writer creates missing collections and updates outdated limits.
   *
   * @throws {InvalidArgumentError} when the group has a higher version of a collection, or other limits under the same version,
   *   or a collection is of another kind.
   */
  async ready(
    wanted: readonly WantedCollection[],
    { signal, isWriter, mustExist = false }: WaitOptions & Pick<JoinGroupOptions, 'isWriter' | 'mustExist'>,
  ): Promise<void> {
    const { replica } = this;
    const limitsOf = ({ in: name }: WantedCollection): Limits | undefined =>
      replica.state.collections.get(name)?.limits;
    const isMissing = (one: WantedCollection): boolean => limitsOf(one) === undefined;
    const requireKinds = (): void => {
      for (const { in: name, kind } of wanted)
        requireSameKind(name, replica.state.collections.get(name)?.kind, kind);
    };
    await replica.loaded({ signal });
    requireKinds();
    const { collections } = replica.state;
    const missing = mustExist && collections.size > 0 ? wanted.find(isMissing) : undefined;
    if (missing !== undefined) {
      const names = [...collections.keys()].filter((name) => name !== LEASE_AGES);
      throw new InvalidArgumentError('parts', `must be of ${names.join(', ')}`, missing.in);
    }
    const isRecovered = replica.group.stats.epoch > replica.state.epoch;
    const isOlder = (one: WantedCollection): boolean =>
      isRecovered || (limitsOf(one)?.version ?? 0) < one.limits.version;
    const older = isWriter && !mustExist ? wanted.filter(isOlder) : [];
    // While programs with the earlier version run, existing parts keep their limits.
    const later = replica.isMigrated ? [] : older.filter((one) => !isMissing(one));
    if (later.length > 0) void this.#createAfterMigration(later, wanted).catch(() => {});
    await this.#create(later.length > 0 ? older.filter(isMissing) : older, wanted, { signal });
    await replica
      .condition('a writer has created the collection', () => !wanted.some(isMissing))
      .wait({ signal });
    requireKinds();
    if (mustExist) return;
    for (const one of wanted) requireSameLimits(limitsOf(one), one.limits);
  }

  /** Updates parts of a definition when the values are converted. No caller waits for it, so it repeats a failed command. Rejects when the replica has ended. */
  async #createAfterMigration(
    parts: readonly WantedCollection[],
    all: readonly WantedCollection[],
  ): Promise<void> {
    const { replica } = this;
    while (replica.failure === undefined) {
      await replica.condition('the values are converted', () => replica.isMigrated).wait();
      try {
        return await this.#create(parts, all, {});
      } catch (thrown) {
        if (thrown instanceof InvalidArgumentError || thrown instanceof CommandRejectedError)
          return log.alert('"%s" keeps its limits: %s', this.#options.name, thrown.message);
        log.error('the limits of "%s" could not be updated yet: %s', this.#options.name, thrown);
      }
      await sleep(replica.runtime, CREATE_AGAIN_MS, { signal: replica.closed });
    }
  }

  /** Creates or updates parts of a definition, until it conflicts with the group. Otherwise no definition would match the mixed parts. */
  async #create(
    parts: readonly WantedCollection[],
    all: readonly WantedCollection[],
    options: WaitOptions,
  ): Promise<void> {
    // Concurrent creators use the same order, so the one that loses the first conflict stops.
    const left = parts.toSorted((a, b) => (a.in < b.in ? -1 : 1));
    while (left.length > 0) {
      const { collections } = this.replica.state;
      for (const one of all) requireSameLimits(collections.get(one.in)?.limits, one.limits);
      await this.replica.create(left.splice(0, CREATED_TOGETHER), options);
      // A single member applies commands in microtasks, so all of them would otherwise take one turn.
      if (left.length > 0) await yieldNow(this.replica.runtime);
    }
  }

  why(): CollectionReason {
    const { group } = this.replica;
    const reason = this.replica.why();
    const conflict = group.stats.bonds === 0 ? nameConflict(this.#options, group.id) : undefined;
    if (conflict !== undefined) return conflict;
    if (reason.code === 'migration')
      return { ...reason, remedy: 'delete the entry, or start the nodes with a migrate that converts it' };
    if (reason.code === 'ok' && this.#options.isOpenToAll)
      return {
        code: 'ok',
        text: `${reason.text}; every peer that can connect to this open network can write to it`,
        remedy: 'open it with a writeKey, or give the network a secret',
      };
    return reason;
  }

  /** See {@link Collection.recover}. */
  async recover(given?: GroupKey | Uint8Array | string): Promise<void> {
    const { name, key: known } = this.#options;
    const terms = this.#terms;
    this.#requireOpen();
    // A member that is leaving or has left is offline, although its group may work.
    if (this.replica.group.why().code === 'closed' && this.#recovering === undefined)
      throw new GroupClosedError('the group is closed', []);
    const key = groupKey(given ?? terms?.key ?? known);
    if (key.isReadOnly || key.derive('') !== known.derive(''))
      throw new InvalidArgumentError('key', `must be the write key of "${name}"`, 'another key');
    if (terms === undefined || this.replica.group.when().online().isMet)
      throw new RecoveryError(`"${name}"`, 'it has a leader, so there is nothing to recover');
    this.#recovering ??= this.#recover(terms, key).finally(() => {
      this.#recovering = undefined;
    });
    await this.#recovering;
  }

  async #recover(terms: JoinTerms, key: GroupKey): Promise<void> {
    const { replica } = this;
    const { runtime } = this.#options.transport;
    replica.suspend();
    // The log may end with commands that were never committed. Lost writes have the same positions as these.
    const from = replica.state.at + 1;
    await replica.group.close({ signal: AbortSignal.abort() });
    this.#requireOpen();
    // This member is the only voter at first.
    const consensus = { ...terms.consensus, mayVote: true };
    const next = { ...terms, consensus, key, isWriter: true, mustExist: false };
    const { storage } = terms;
    const recovered = continueGroup({
      storage,
      group: replica.group.id,
      machine: this.#machineOf(next),
      runtime,
    });
    const joining = recovered.then(
      () => this.#join(next),
      () => this.#join(terms),
    );
    this.#awaitJoining(joining);
    await joining;
    // Throws if the old group was joined again.
    await recovered;
    // Reads must show the recovered copy before its lineage changes. Otherwise the previous copy would count as discarded.
    await replica.fresh();
    // Begins a new lineage, because positions of lost writes are used again.
    for (const [part, { kind, limits }] of replica.state.collections.entries().take(1))
      await replica.create([{ in: part, kind, limits, from }], {});
  }

  /** A closed member is offline, too. Its recovery would replace a group that works. */
  #requireOpen(): void {
    if (this.#closing !== undefined) throw new ClosedError('the collection is closed');
  }

  /** Records the options with which a handle closes. They apply when this node leaves the group. */
  closesWith(options: CloseCollectionOptions | undefined): void {
    // Other arguments are ignored, because programs pass `close` as the listener of a signal.
    this.#leavesForGood = options?.forGood ?? this.#leavesForGood;
  }

  close(options?: WaitOptions): Promise<void> {
    this.#closing ??= this.#close(options).finally(this.#options.onClosed);
    return this.#closing;
  }

  /** Joins the group again with other terms. Until then, reads show the previous state. */
  #rejoin(terms: JoinTerms): void {
    const joining = this.#joining;
    this.#terms = terms;
    this.replica.suspend();
    const rejoin = async (): Promise<CollectionsGroup> => {
      const group = await joining?.catch(() => undefined);
      this.replica.suspend();
      await group?.close();
      return await this.#join(terms);
    };
    this.#awaitJoining(rejoin());
  }

  #awaitJoining(joining: Promise<CollectionsGroup>): void {
    this.#joining = joining;
    joining.catch((error: Error) => this.#joining === joining && this.replica.fail(error));
  }

  #machineOf({ isWriter, mustExist, activeVersion }: JoinTerms): CollectionsMachine {
    const { kind, dataVersion: version, conversions } = this.#options;
    const common = { kind, onCreated: (instance: CollectionsInstance) => this.replica.created(instance) };
    if (mustExist) return machineOfAnyVersion(common, activeVersion);
    return collectionsMachine({ ...common, isObserver: !isWriter, version, conversions });
  }

  async #join(terms: JoinTerms): Promise<CollectionsGroup> {
    const { discovery, groups, previous, ticketRules, writerTicketRules } = this.#options;
    const { isWriter, key, storage, acceptIf, mustExist = false } = terms;
    this.#terms = terms;
    if (previous !== undefined) await Promise.allSettled([previous]);
    const group = await groups.join({
      key,
      name: labelOf(this.#options),
      machine: this.#machineOf(terms),
      storage,
      consensus: consensusOf(terms, this.#options.conversions),
      acceptIf,
      found: mustExist ? 'never' : 'auto',
      ticketRules,
      writerTicketRules,
    });
    const onFailed = (): void => {
      if (mustExist) this.#followVersion(group, terms);
    };
    this.replica.joined(group, { hasAnyVersion: mustExist, onFailed });
    this.#endKeepers();
    if (isWriter && this.#closing === undefined) {
      const leases = new LeaseKeeper(this.replica, discovery, ticketRules);
      this.#keepers = [leases, new JobKeeper(this.replica, discovery, leases.ages)];
    } else if (!key.isReadOnly) {
      const end = (): Promise<void> => this.replica.handles.endAbandoned(discovery.me.process);
      void this.replica
        .loaded({})
        .then(end)
        .catch(() => {});
    }
    return group;
  }

  /** Joins again when the group applies another version, because only the definition could convert the state. */
  #followVersion(group: CollectionsGroup, terms: JoinTerms): void {
    const cause = group.when().online().ended?.cause;
    if (cause instanceof MachineVersionError && this.#closing === undefined && this.#terms === terms)
      // Its log is of the earlier version, so it starts with an empty one.
      this.#rejoin({ ...terms, storage: memory(), activeVersion: cause.version });
  }

  #endKeepers(): void {
    for (const keeper of this.#keepers) keeper.close();
    this.#keepers = [];
  }

  async #close(options: WaitOptions = {}): Promise<void> {
    this.#options.onClosing();
    this.#endKeepers();
    this.#endMetrics();
    this.replica.close();
    const group = await this.#joining?.catch(() => undefined);
    await group?.close({ ...options, forGood: this.#leavesForGood });
    // Frees the log, because the program may keep its closed handle.
    if (this.#hasDefaultStorage) await this.#terms?.storage.quarantine('reverted').catch(() => {});
  }
}
