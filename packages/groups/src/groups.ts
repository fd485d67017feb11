import {
  type PeerEntry,
  type PeerInfo,
  peerInfo,
  TICKET_PENDING,
  type TicketCheck,
  type TicketRules,
} from '@mosaik/discovery';
import {
  ClosedError,
  createLog,
  createScope,
  type GroupId,
  InvalidArgumentError,
  ITEMS_PER_TURN,
  inTurns,
  type Runtime,
  requireKnownOptions,
  requirePositive,
  requireSwitches,
  requireWaitOptions,
  type Scope,
  Semaphore,
  shortId,
  TurnBudget,
  throwIfAborted,
  type WaitOptions,
} from '@mosaik/primitives';
import { memory, type Storage } from '@mosaik/raft-log';
import type { StateMachine } from '@mosaik/state-machine';
import { BondManager } from './bonds/bond-manager.ts';
import { type GroupKey, groupIdOf, groupKey } from './bonds/key.ts';
import { proofKeyOf } from './bonds/proof.ts';
import { OUTPUTS_PER_YIELD } from './driver/replica.ts';
import type { Group } from './group.ts';
import { GroupHandle } from './handle.ts';
import { HANDOVERS_MAX } from './member/leaving/handover-slots.ts';
import { Member } from './member/member.ts';
import { neverVotes } from './member/options.ts';
import {
  type ConsensusSettings,
  consensusSettings,
  DEFAULT_TICK_MS,
  type GroupsOptions,
  type GroupsTestOptions,
  JOIN_OPTIONS,
  type JoinOptions,
} from './options.ts';
import { Ticker, type Ticking } from './ticker.ts';
import { admission, memberRules, ticketTerms, writerRules } from './tickets.ts';

const log = createLog('groups');

/** Names the way in which members transfer state to each other. Part of every group's id. */
const SYNC_SIGNATURE = 'log-and-snapshots/1';

/** Number of groups that begin to join in one turn of the event loop. Each takes up to half a millisecond. */
const JOINS_PER_TURN = 16;

/** The groups that this node is a member of. */
export interface Groups extends AsyncDisposable {
  /**
   * Joins a group: opens the log and starts to connect to the other members. Resolves before a leader is known, unless `waitUntilCaughtUp`
   * is set. Use `when()` of the returned group to wait for a condition.
   *
   * If this throws, the log is released and the group can be joined again.
   *
   * @throws {InvalidArgumentError} when an option is missing, out of range or does not exist, or this node is already a member of the group.
   * @throws {StorageError} when the log cannot be opened. A damaged log is quarantined instead.
   * @throws {ClosedError} when the groups of this node are closed, or are closed while the log is being opened.
   * @throws {AbortedError} when `signal` is aborted while this waits for the member to catch up.
   */
  join<Command, Result, Query, Answer>(
    options: JoinOptions<Command, Result, Query, Answer>,
  ): Promise<Group<Command, Result, Query, Answer>>;
  /** The groups that this node has joined, by id. */
  readonly joined: ReadonlyMap<GroupId, Group<never, unknown, never, unknown>>;
  /** Leaves all groups as {@link Group.close} does. The transport and discovery stay open, as this object does not own them. */
  close(options?: WaitOptions): Promise<void>;
}

/**
 * Creates the object through which a node joins groups.
 *
 * @throws {InvalidArgumentError} when an option is out of range.
 */
export function createGroups(options: GroupsOptions): Groups {
  return new GroupsNode(options);
}

/** Like {@link createGroups}, with safety rules that tests can replace. */
export function createGroupsWith(options: GroupsOptions & GroupsTestOptions): Groups {
  return new GroupsNode(options);
}

/** Leaves the group when the signal is aborted, or at once if it already is. */
function leaveWith(signal: AbortSignal | undefined, group: { close(): Promise<void> }, scope: Scope): void {
  if (signal === undefined) return;
  const onAbort = (): void => void group.close();
  if (signal.aborted) onAbort();
  else signal.addEventListener('abort', onAbort, { once: true });
  scope.onClose(() => signal.removeEventListener('abort', onAbort));
}

function requireJoinOptions<Command, Result, Query, Answer>(
  options: JoinOptions<Command, Result, Query, Answer>,
): void {
  requireKnownOptions(options, JOIN_OPTIONS);
  const { machine, storage, found = 'auto', waitUntilCaughtUp } = options;
  requireSwitches({ waitUntilCaughtUp });
  if (!['auto', 'never', 'anew'].includes(found))
    throw new InvalidArgumentError('found', 'must be auto, never or anew', found);
  if (typeof machine?.signature !== 'string')
    throw new InvalidArgumentError('machine', 'must be a state machine', machine ?? 'nothing', {
      remedy: 'Create one with machine()',
    });
  if (storage !== undefined && typeof storage?.open !== 'function')
    throw new InvalidArgumentError('storage', 'must be a storage for groups', storage, {
      remedy: 'Pass memory() or sqlite(path)',
    });
}

/**
 * The caller may change the options, or erase the bytes of the key, while its call waits. Slower work, such as hashing a string, is left
 * for later, because a program may join thousands of groups in one loop.
 */
function copyJoinOptions<Command, Result, Query, Answer>(
  given: JoinOptions<Command, Result, Query, Answer>,
): JoinOptions<Command, Result, Query, Answer> {
  const { key, consensus } = given;
  const isPlain = consensus?.constructor === Object;
  return {
    ...given,
    key: typeof key === 'string' ? key : groupKey(key),
    consensus: isPlain ? { ...consensus } : consensus,
  };
}

/** Waits until the member has caught up. Leaves the group if the wait fails. */
async function untilCaughtUp(
  group: Pick<Group<never, unknown, never, unknown>, 'when' | 'close'>,
  signal: AbortSignal | undefined,
): Promise<void> {
  try {
    await group.when().caughtUp().wait({ signal });
  } catch (thrown) {
    await group.close();
    throw thrown;
  }
}

/** Options of a group that is being joined. */
type JoiningGroup<Command, Result, Query, Answer> = JoinOptions<Command, Result, Query, Answer> & {
  readonly id: GroupId;
  readonly key: GroupKey;
  readonly settings: ConsensusSettings;
};

/** A group whose member has started. */
type Joined<Command, Result, Query, Answer> = JoiningGroup<Command, Result, Query, Answer> & {
  readonly storage: Storage;
  readonly member: Member;
  readonly ticking: Ticking;
};

class GroupsNode implements Groups {
  readonly joined: Map<GroupId, Group<never, unknown, never, unknown>> = new Map();
  readonly #options: GroupsOptions & GroupsTestOptions;
  readonly #scope: Scope;
  readonly #manager: BondManager;
  readonly #ticker: Ticker;
  readonly #joins: TurnBudget;
  readonly #leaves: TurnBudget;
  readonly #handovers = new Semaphore(HANDOVERS_MAX);
  readonly #applying: TurnBudget;
  readonly #querying: TurnBudget;
  #firstJoinAtMs: number | undefined;
  readonly #lastChunk = { atMs: Number.NEGATIVE_INFINITY };
  /** Each promise resolves when the group is joined, or when joining has failed and its resources are released. */
  readonly #joining = new Map<GroupId, Promise<void>>();
  #closing: Promise<void> | undefined;

  constructor(options: GroupsOptions & GroupsTestOptions) {
    const { transport, discovery, tickMs = DEFAULT_TICK_MS } = options;
    requirePositive('tickMs', tickMs);
    this.#options = options;
    this.#scope = createScope({
      runtime: transport.runtime,
      name: 'groups',
      onError: (error, where) => log.error('%s: %s', where, error),
    });
    this.#manager = new BondManager({ scope: this.#scope, transport, discovery, options: options.bonds });
    this.#manager.start();
    this.#ticker = new Ticker(this.#scope, tickMs);
    this.#joins = new TurnBudget(transport.runtime, JOINS_PER_TURN);
    this.#applying = new TurnBudget(transport.runtime, OUTPUTS_PER_YIELD);
    this.#querying = new TurnBudget(transport.runtime);
    this.#leaves = new TurnBudget(transport.runtime, ITEMS_PER_TURN);
  }

  async join<Command, Result, Query, Answer>(
    given: JoinOptions<Command, Result, Query, Answer>,
  ): Promise<Group<Command, Result, Query, Answer>> {
    requireJoinOptions(given);
    const options = copyJoinOptions(given);
    if (this.#joins.spendItems() !== undefined) await this.#joins.admit();
    const settings = consensusSettings(options.consensus, this.#options);
    throwIfAborted(options.signal, 'joining a group');
    const key = groupKey(options.key);
    const id = groupIdOf(key, {
      name: options.name ?? '',
      machineSignature: options.machine.signature,
      syncSignature: SYNC_SIGNATURE,
      ticketRules: ticketTerms(options),
    });
    if (this.joined.has(id) || this.#joining.has(id))
      throw new InvalidArgumentError(
        'key',
        'must belong to a group that this node has not joined yet',
        `the key of group ${shortId(id)}`,
        {
          remedy: 'Use the group that the first join() returned, or await its close() before you join again',
        },
      );
    if (this.#closing !== undefined) throw new ClosedError('the groups of this node are closed');
    const scope = this.#scope.child(shortId(id));
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#joining.set(id, promise);
    try {
      const group = await this.#joinIn(scope, { ...options, id, key, settings });
      if (options.waitUntilCaughtUp === true) await untilCaughtUp(group, options.signal);
      return group;
    } finally {
      this.#joining.delete(id);
      resolve();
    }
  }

  async #joinIn<Command, Result, Query, Answer>(
    scope: Scope,
    options: JoiningGroup<Command, Result, Query, Answer>,
  ): Promise<Group<Command, Result, Query, Answer>> {
    const { id, key, storage = memory() } = options;
    const { transport, discovery } = this.#options;
    const tickets = await this.#checkTickets(scope, memberRules(options));
    const writerTickets = await this.#checkTickets(scope, writerRules(options));
    const hasTicket = writerTickets.isNeeded
      ? (peer: PeerInfo) => writerTickets.refusalOf(peer) === undefined
      : undefined;
    const isAllowed = (check: TicketCheck): boolean =>
      !check.isNeeded || check.refusalOf(peerInfo(discovery.me, undefined)) === undefined;
    this.#firstJoinAtMs ??= transport.runtime.now();
    let ticking: Ticking | undefined;
    const member = new Member({
      id,
      name: options.name || undefined,
      proofKey: proofKeyOf(key),
      writers: { keys: key.writers, hasTicket },
      mayHaveWriterTicket: (peer) => [undefined, TICKET_PENDING].includes(writerTickets.refusalOf(peer)),
      mayWrite: () => !key.isReadOnly && isAllowed(writerTickets),
      self: transport.local.peerId,
      scope,
      metrics: transport.metrics,
      settings: options.settings,
      hasChosenFounders: options.consensus?.founders !== undefined,
      machine: options.machine as StateMachine,
      storage,
      refusalOf: admission(tickets, options.acceptIf),
      rules: this.#options.rules,
      watchCore: this.#options.watchCore,
      bond: (group) => this.#manager.join(group, options.acceptIf !== undefined),
      ticking: () => ticking,
      leaves: this.#leaves,
      handovers: this.#handovers,
      firstJoinAtMs: this.#firstJoinAtMs,
      lastChunk: this.#lastChunk,
      applying: this.#applying,
      querying: this.#querying,
      identityConflictSinceMs: () => discovery.stats.identityConflict?.sinceMs,
      discovery,
      connect: (address, until) => transport.connect(address, until),
      rttMs: (peer) => transport.rtt(peer),
      regionOf: (peer) =>
        regionTag(peer === transport.local.peerId ? discovery.me : discovery.catalog.get(peer)),
      claim: (onChange) =>
        discovery.claim({
          key: id,
          isDurable: storage.durability !== 'memory',
          ignoresAway: options.found === 'anew',
          onChange,
        }),
      isBarred: () => options.found === 'never' || !(isAllowed(tickets) && isAllowed(writerTickets)),
      isNodeClosing: () => this.#closing !== undefined,
    });
    try {
      await member.start();
      if (this.#closing !== undefined) throw new ClosedError('the groups of this node are closed');
      ticking = this.#ticker.add(member);
      return this.#handle(scope, { ...options, storage, member, ticking });
    } catch (thrown) {
      ticking?.[Symbol.dispose]();
      try {
        await member.release();
      } finally {
        await scope.close();
      }
      throw thrown;
    }
  }

  /** Starts to check tickets. Waits for an asynchronous check of this node's own ticket, so that a new member can write at once. */
  async #checkTickets(scope: Scope, rules: readonly TicketRules[]): Promise<TicketCheck> {
    const { transport, discovery } = this.#options;
    const check = discovery.checkTickets(rules, () => this.#manager.ticketsChanged());
    scope.onClose(() => check[Symbol.dispose]());
    // The first write after a renewal would otherwise start the check of the new ticket, and fail.
    if (check.isNeeded)
      scope.onClose(discovery.watchMe().subscribe((me) => check.refusalOf(peerInfo(me, undefined))));
    await check.settled(transport.local.peerId);
    return check;
  }

  /** Advertises a started member in the catalog and creates its public handle. */
  #handle<Command, Result, Query, Answer>(
    scope: Scope,
    options: Joined<Command, Result, Query, Answer>,
  ): Group<Command, Result, Query, Answer> {
    const { id, name, storage, member, ticking } = options;
    const { discovery } = this.#options;
    const isObserver = neverVotes(member.options);
    const advertised = discovery.advertise({ kind: 'group', id, isObserver, ...(name ? { name } : {}) });
    const withdraw = (): void => {
      ticking[Symbol.dispose]();
      advertised[Symbol.dispose]();
    };
    // The other members would dial this node for as long as it advertises the group.
    member.afterEnd = withdraw;
    const handle = new GroupHandle<Command, Result, Query, Answer>({
      member,
      durability: storage.durability,
      onClosed: () => {
        withdraw();
        this.joined.delete(id);
        void scope.close();
      },
    });
    this.joined.set(id, handle as unknown as Group<never, unknown, never, unknown>);
    leaveWith(options.signal, handle, scope);
    log('joined %s (%s), %s', name ?? shortId(id), storage.durability, storage.description);
    return handle;
  }

  async close(options: WaitOptions = {}): Promise<void> {
    // Otherwise all later calls would reject with the error of this one.
    requireWaitOptions(options);
    // `options.signal` also applies to groups that are already being closed.
    const left = closeAll(this.#scope.runtime, this.joined.values(), options);
    this.#closing ??= this.#close(left);
    await Promise.all([left, this.#closing]);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(left: Promise<unknown>): Promise<void> {
    try {
      await left;
    } finally {
      this.#manager.close('closing');
      await this.#scope.close();
      await Promise.all(this.#joining.values());
    }
  }
}

/** Closes groups. If one of them fails, it rejects only after the others have left, because they need their bonds until then. */
async function closeAll(
  runtime: Runtime,
  groups: Iterable<Pick<Group<never, unknown, never, unknown>, 'close'>>,
  options: WaitOptions,
): Promise<void> {
  const errors: unknown[] = [];
  await inTurns(runtime, groups, (group) => group.close(options).catch((thrown) => errors.push(thrown)));
  if (errors.length > 0) throw errors[0];
}

/** Nodes state their region with such a tag. */
function regionTag(entry: PeerEntry | undefined): string | undefined {
  return entry?.tags.map((id) => entry.names[id]).find((name) => name?.startsWith('region:'));
}
