import type { AllTicketRules, Discovery, PeerInfo } from '@mosaik/discovery';
import {
  type ConsensusOptions,
  type GroupKey,
  type Groups,
  groupKey,
  ReadOnlyError,
  type Storage,
} from '@mosaik/groups';
import {
  AbortedError,
  type AllOptions,
  ClosedError,
  InvalidArgumentError,
  ITEMS_PER_TURN,
  inTurns,
  MosaikError,
  onAbort,
  requireKnownOptions,
  requireSwitches,
  TurnBudget,
  throwIfAborted,
  type WaitOptions,
} from '@mosaik/primitives';
import type { Transport } from '@mosaik/transport';
import type { Collection } from './collection.ts';
import type { CollectionDefinition, CollectionRights, Kind, ReaderDefinition } from './definition.ts';
import { migrationOf } from './migration.ts';
import { type CollectionHandleOptions, closedError, createHandle, whyClosed } from './replica/handle.ts';
import { OpenGroup } from './replica/open-group.ts';
import { reportIfSlow } from './replica/slow-wait.ts';
import { createSpace } from './replica/space-handle.ts';
import {
  type ReaderSpace,
  type Space,
  type SpaceDefinition,
  type SpaceParts,
  WITHOUT_VALUES,
} from './space.ts';
import type { Conversions } from './state/conversion.ts';
import { Workers } from './workers.ts';

/** Reason of the signals of closed handles. `abort()` would create an error with a stack trace for each of them. */
const HANDLE_CLOSED = new DOMException('The handle was closed', 'AbortError');

/** The parts of a node that collections need. */
export interface CollectionsOptions {
  readonly transport: Transport;
  readonly discovery: Discovery;
  readonly groups: Groups;
}

/** Options for opening a collection. */
export interface OpenCollectionOptions extends WaitOptions {
  /** A reader replicates the collection, but does not write, vote or lead. Default `writer`. */
  readonly role?: 'writer' | 'reader' | undefined;
  /**
   * Secret key of the collection: its `writeKey`, or the `readKey` of that for nodes that may only read. With any other key or text, all nodes
   * that have it can read and write. Default: a key derived from the name of the network, with which every node of the network can read and
   * write.
   */
  readonly key?: GroupKey | Uint8Array | string | undefined;
  /** Storage for this node's replica. In memory, data survives as long as a majority of the voters is running. Default `memory()`. */
  readonly storage?: Storage | undefined;
  readonly consensus?: ConsensusOptions | undefined;
  /** Decides whether a peer that has the key may be a member. Default: accepts every peer. */
  readonly acceptIf?: ((peer: PeerInfo) => boolean) | undefined;
  /** Tickets that all nodes of the collection need, in addition to those of the definition. The rules must be the same on all nodes. */
  readonly ticketRules?: AllTicketRules | undefined;
  /**
   * Opens the collection only if it exists, and accepts its limits and version. For tools that run briefly and do not have its definition. This
   * node then neither votes nor leads, so that the others do not depend on it. Default false.
   */
  readonly mustExist?: boolean | undefined;
  /** Whether `open` waits for the state. If false, `version` is undefined until the state has been received. Default true. */
  readonly waitForState?: boolean | undefined;
}

const OPEN_OPTIONS: AllOptions<OpenCollectionOptions> = {
  role: true,
  key: true,
  storage: true,
  consensus: { founders: true, maxVoters: true },
  acceptIf: true,
  ticketRules: true,
  mustExist: true,
  waitForState: true,
  signal: true,
};

const ROLES: readonly string[] = ['writer', 'reader'];

/** Number of collections that begin to open in one turn of the event loop. Each takes up to half a millisecond. */
const OPENS_PER_TURN = 16;

/** What identifies the group of a collection, besides its key. */
interface Terms {
  readonly name: string;
  readonly kind: string;
  readonly rights: CollectionRights;
  readonly conversions: Conversions | undefined;
  /** Version of the definitions if they have a migration. Otherwise 1. */
  readonly dataVersion: number;
}

type AnyCollection = ReaderDefinition<object, unknown>;

/** The replicated collections of a node. */
export interface Collections extends AsyncDisposable {
  /**
   * Opens a collection, and creates it if it does not exist. Resolves when this node has received the state. If the collection is already
   * open, returns another handle to the same replica.
   *
   * Aborting `signal` cancels the opening, or later closes the handle. A signal of `AbortSignal.timeout()` only limits the opening.
   *
   * @throws {InvalidArgumentError} when other nodes have a higher version of the collection, or other limits under the same version, or when
   *   this node has it open with another `storage`, `consensus` or `acceptIf`.
   * @throws {ReadOnlyError} when the definition or the key permits only reading, and `role` is not `reader`.
   * @throws {AbortedError} when `signal` fires first. The message contains the reason for the delay.
   */
  open<Reads extends object, Change>(
    definition: ReaderDefinition<Reads, Change>,
    options: OpenCollectionOptions & { readonly role: 'reader' },
  ): Promise<Collection<Reads, Change> & Reads>;
  open<Reads extends object, Writes extends object, Change>(
    definition: CollectionDefinition<Reads, Writes, Change>,
    options?: OpenCollectionOptions & { readonly role?: 'writer' | undefined },
  ): Promise<Collection<Reads, Change> & Reads & Writes>;
  open<Parts extends SpaceParts>(
    definition: SpaceDefinition<Parts>,
    options: OpenCollectionOptions & { readonly role: 'reader' },
  ): Promise<ReaderSpace<Parts>>;
  open<Parts extends SpaceParts>(
    definition: SpaceDefinition<Parts>,
    options?: OpenCollectionOptions & { readonly role?: 'writer' | undefined },
  ): Promise<Space<Parts>>;
  /** Closes all handles and leaves their groups. If `signal` fires, leaves without transferring leadership. */
  close(options?: WaitOptions): Promise<void>;
}

/** Creates the collections of a node. */
export function createCollections(options: CollectionsOptions): Collections {
  return new CollectionsNode(options);
}

class CollectionsNode implements Collections {
  readonly #options: CollectionsOptions;
  /** The groups that this node has open, by the name of the collection and then by id. */
  readonly #open = new Map<string, Map<string, OpenGroup>>();
  /** The groups that this node is leaving, by id. */
  readonly #leaving = new Map<string, OpenGroup>();
  readonly #opens: TurnBudget;
  readonly #releases: TurnBudget;
  #handles = 0;
  /** Number of calls of `close`. */
  #closes = 0;

  constructor(options: CollectionsOptions) {
    this.#options = options;
    this.#opens = new TurnBudget(options.transport.runtime, OPENS_PER_TURN);
    this.#releases = new TurnBudget(options.transport.runtime, ITEMS_PER_TURN);
  }

  async open(
    definition: AnyCollection | SpaceDefinition<SpaceParts>,
    options: OpenCollectionOptions = {},
  ): Promise<never> {
    if (!isDefinition(definition))
      throw new InvalidArgumentError('definition', 'must be a collection, such as map("scores")', definition);
    if (this.#opens.spendItems() !== undefined) await this.#waitForTurn();
    const opened =
      'parts' in definition ? this.#openSpace(definition, options) : this.#openOne(definition, options);
    return opened as Promise<never>;
  }

  /** @throws {ClosedError} when the collections are closed in the meantime. */
  async #waitForTurn(): Promise<void> {
    const closes = this.#closes;
    await this.#opens.admit();
    if (closes !== this.#closes) throw new ClosedError('the collections of this node are closed');
  }

  async #openOne(definition: AnyCollection, options: OpenCollectionOptions): Promise<object> {
    const { name, kind } = definition;
    const parts = [{ in: '', definition }];
    const terms = { name, kind: kind.type, rights: definition.rights, ...migrationOf(parts) };
    const shared = await this.#openGroup(terms, parts, options);
    // A read-only definition also contains the write methods at run time. Only its type omits them.
    return createHandle({ name, kind: kind as Kind<object, object, unknown> }, { ...shared, in: '' });
  }

  async #openSpace(
    { name, parts, rights }: SpaceDefinition<SpaceParts>,
    options: OpenCollectionOptions,
  ): Promise<object> {
    const wanted = Object.values(parts).map((definition) => ({ in: definition.name, definition }));
    const terms = { name, kind: 'space', rights, ...migrationOf(wanted) };
    // An earlier process may have used transactions for the effects of jobs, or with `processOnce`.
    const hasTransactions =
      'cursor' in parts || wanted.some(({ definition }) => definition.kind.type === 'queue');
    const shared = await this.#openGroup({ ...terms, hasTransactions }, wanted, options);
    return createSpace(parts, shared);
  }

  /** Opens collections that share a group. */
  async #openGroup(
    { hasTransactions = false, ...terms }: Terms & { readonly hasTransactions?: boolean },
    parts: readonly { readonly in: string; readonly definition: AnyCollection }[],
    options: OpenCollectionOptions,
  ): Promise<Omit<CollectionHandleOptions, 'in'>> {
    const isWriter = checkedRole(options) === 'writer';
    const forReaders = parts.find(({ definition }) => definition.isForReaders);
    if (isWriter && forReaders !== undefined)
      throw new ReadOnlyError(
        `the definition of "${forReaders.definition.name}" is for readers: open it with role "reader"`,
      );
    const wanted = parts.map(({ in: name, definition: { kind, limits } }) => ({
      in: name,
      kind: kind.type,
      limits,
    }));
    const { transport, discovery } = this.#options;
    // Not derived from the network's secret, because replacing the secret would create a new collection. Only members can connect anyway.
    const key = groupKey(options.key ?? `mosaik collections of ${transport.local.network}`);
    if (isWriter && key.isReadOnly)
      throw new ReadOnlyError(`the key of "${terms.name}" permits only reading: open it with role "reader"`);
    const group = this.#groupOf(terms, key, options);
    group.replica.repetition.hasTransactions ||= hasTransactions;
    const release = await group.acquire({ ...options, key, isWriter });
    const process = [discovery.me.version.start, discovery.me.process, ++this.#handles] as const;
    group.replica.handles.opened(process);
    const closing = new AbortController();
    const workers = new Workers(this);
    let isClosed = false;
    const close = async (cause: unknown = HANDLE_CLOSED): Promise<void> => {
      const returnJobs = workers.prepareReturn();
      isClosed = true;
      closing.abort(cause);
      if (this.#releases.spendItems() !== undefined) await this.#releases.admit();
      await group.replica.handles.end(process);
      if (returnJobs !== undefined) await returnJobs();
      await release();
    };
    const report = reportIfSlow(transport.runtime, `opening "${terms.name}" waits`, () => group.why());
    try {
      if (options.waitForState !== false) await group.ready(wanted, { ...options, isWriter });
      else
        void group
          .ready(wanted, { isWriter, mustExist: options.mustExist })
          .catch((thrown) => close(versionErrorOr(thrown, terms.dataVersion)));
      throwIfAborted(options.signal, 'opening a collection');
    } catch (thrown) {
      const reason = group.why();
      await close();
      if (options.signal?.aborted !== true) throw versionErrorOr(thrown, terms.dataVersion);
      throw new AbortedError(`opening "${terms.name}" was aborted: ${reason.text}`, { cause: thrown });
    } finally {
      report.cancel();
    }
    const { replica } = group;
    if (options.signal !== undefined) closeWith(options.signal, close, [closing.signal, replica.closed]);
    return {
      replica,
      isWriter,
      process,
      commandLimits: group.commandLimits,
      workers,
      closed: closing.signal,
      isClosed: () => isClosed,
      why: () => whyClosed(closing.signal) ?? group.why(),
      recover: (writeKey) =>
        isClosed ? Promise.reject(closedError('the collection', closing.signal)) : group.recover(writeKey),
      async close(how) {
        requireSwitches({ forGood: how?.forGood });
        if (!isClosed) group.closesWith(how);
        await workers.closeBefore(close);
      },
    };
  }

  /** The member of this node in the group of a collection. */
  #groupOf(
    { name, kind, rights, conversions, dataVersion }: Terms,
    key: GroupKey,
    options: OpenCollectionOptions,
  ): OpenGroup {
    const ticketRules = [rights.readersNeed ?? [], options.ticketRules ?? []].flat();
    const writerTicketRules = [rights.writersNeed ?? []].flat();
    const rules = [ticketRules, writerTicketRules].map((all) =>
      all.map((one) => JSON.stringify([one.signature, one.class])).sort(),
    );
    const id = key.derive('collection', kind, name, JSON.stringify(rules));
    const sameName = this.#open.get(name) ?? new Map<string, OpenGroup>();
    const known = sameName.get(id);
    if (known !== undefined && known.dataVersion !== dataVersion)
      throw new InvalidArgumentError(
        'version',
        `must be ${known.dataVersion}, as in the open handles of this node`,
        dataVersion,
      );
    if (known !== undefined) return known;
    this.#requireOneKind({ name, kind }, key);
    const group: OpenGroup = new OpenGroup({
      ...this.#options,
      name,
      kind,
      key,
      conversions,
      dataVersion,
      ticketRules,
      writerTicketRules,
      isOpenToAll:
        this.#options.transport.local.isOpen && options.key === undefined && rules.flat().length === 0,
      previous: this.#leaving.get(id)?.close(),
      onClosing: () => {
        sameName.delete(id);
        if (sameName.size === 0) this.#open.delete(name);
        this.#leaving.set(id, group);
      },
      onClosed: () => {
        if (this.#leaving.get(id) === group) this.#leaving.delete(id);
      },
    });
    this.#open.set(name, sameName.set(id, group));
    return group;
  }

  /**
   * A lock may have the name of the data that it protects.
   *
   * @throws {InvalidArgumentError} when this node has opened another kind of collection with the same name and key.
   */
  #requireOneKind({ name, kind }: Pick<Terms, 'name' | 'kind'>, key: GroupKey): void {
    if (WITHOUT_VALUES.includes(kind)) return;
    const sameName = [...(this.#open.get(name)?.values() ?? [])];
    const other = sameName.find((group) => group.kind !== kind && group.hasKey(key));
    if (other === undefined || WITHOUT_VALUES.includes(other.kind)) return;
    throw new InvalidArgumentError('name', `must differ from that of the open ${other.kind}`, name, {
      remedy: `Rename the ${kind} or the ${other.kind}: they would be separate collections`,
    });
  }

  async close(options?: WaitOptions): Promise<void> {
    this.#closes++;
    const close = async (group: OpenGroup): Promise<void> => {
      if (options?.signal?.aborted !== true) await group.replica.endAllLeases();
      await group.close(options);
    };
    const groups = [...this.#open.values()].flatMap((sameName) => [...sameName.values()]);
    await inTurns(this.#options.transport.runtime, groups, close);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

/** Closes a handle when the signal of `open` fires. Stops listening when one of `ends` fires, because the signal may outlive the node. */
function closeWith(
  signal: AbortSignal,
  close: (cause: Error) => unknown,
  ends: readonly AbortSignal[],
): void {
  if (ends.some(({ aborted }) => aborted)) return;
  const listener = (): void => {
    const cause: unknown = signal.reason;
    const isTimeout = cause instanceof Error && cause.name === 'TimeoutError';
    if (!isTimeout) close(new AbortedError('the signal of open() was aborted', { cause }));
  };
  signal.addEventListener('abort', listener);
  const cancels = ends.map((end) =>
    onAbort(end, () => {
      signal.removeEventListener('abort', listener);
      for (const cancel of cancels) cancel();
    }),
  );
}

/** Whether a value is a definition. Programs without types may pass a name. */
function isDefinition(value: unknown): boolean {
  return typeof value === 'object' && value !== null && ('parts' in value || 'limits' in value);
}

/** Returns the error for a definition whose version is too old, if that is why the group has failed. Otherwise returns the given error. */
function versionErrorOr(thrown: unknown, version: number): unknown {
  const { cause } = thrown as Error;
  if (!(cause instanceof MosaikError) || cause.code !== 'ERR_MACHINE_VERSION') return thrown;
  return new InvalidArgumentError('version', 'must be that of the other nodes', version, {
    remedy: `Update the definition of the collection in this program: ${cause.message}`,
  });
}

/** Checks the options of `open`, and returns the role that they give. */
function checkedRole(options: OpenCollectionOptions): string {
  requireKnownOptions(options, OPEN_OPTIONS);
  const { role = 'writer', mustExist, waitForState } = options;
  requireSwitches({ mustExist, waitForState });
  if (!ROLES.includes(role)) throw new InvalidArgumentError('role', `must be ${ROLES.join(' or ')}`, role);
  return role;
}
