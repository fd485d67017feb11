import {
  createLog,
  jitter,
  type PeerId,
  randomInt,
  type Scope,
  setNewest,
  type Timer,
  toError,
  withTimeout,
} from '@mosaik/primitives';
import { type Address, PeerUnreachableError, type Transport } from '@mosaik/transport';
import { type DialRetry, dialRetry } from '#platform/dial-retry';
import type { PeerEntry } from '../entry/peer-entry.ts';
import type { Finder } from '../finders/finder.ts';
import { BootstrapAnswers } from './bootstrap-answers.ts';
import { BootstrapDials } from './bootstrap-dials.ts';
import { backoffMsAfter, maxDelayMsAfter, RETRY_MS, retryMsAmong } from './bootstrap-interval.ts';
import { type FoundNodes, findNodes } from './find-nodes.ts';

const MAX_DIAL_MS = 3_000;
const MIN_DIAL_MS = 400;
/** Time limit of every second dial of a node that cannot join, because its connection or its processor may be slow. */
const SLOW_DIAL_MS = 10_000;
/** Time after connecting within which the catalogs are compared. */
const SETTLE_MS = 1_000;
/**
 * Interval at which host names are looked up again while a node behind them does not answer, or while no other node is known. Name servers
 * add the nodes of a service one after the other.
 */
const LOOKUP_MS = 1_000;
/** Maximum interval between the dials of a node that has reached only itself through a host name. */
const MAX_ALONE_MS = 30_000;
/** Maximum number of nodes behind one host name that are dialled. All nodes choose the same ones. */
const MAX_NODES_OF_NAME = 5;
/** Time limit of a dial as a multiple of the duration of the last successful one. */
const DIAL_SLACK = 5;

const log = createLog('discovery:bootstrap');

interface BootstrapOptions {
  readonly scope: Scope;
  readonly transport: Transport;
  readonly bootstrap: readonly Address[];
  /** Finders whose addresses are bootstrap addresses, too. */
  readonly finders?: readonly Finder[];
  /** Number of peers in the catalog. */
  readonly count: () => number;
  readonly isKnown: (peer: PeerId) => boolean;
  /** Whether this node has something that a restarted arbiter must not grant again, such as a group. */
  readonly isHolder: () => boolean;
  /** Whether any node has, or may have, such a thing. */
  readonly knowsHolders: () => boolean;
  /** Called when a node has answered at one of the addresses. */
  readonly onReached: (peer: PeerId) => void;
  /** Called when one of the addresses has turned out to lead to this node. */
  readonly onSelf: () => void;
  /** Default: the one of this platform. */
  readonly retry?: DialRetry;
}

/** Maximum number of addresses whose failures are kept. They outlive a lookup, because the next one may return the address again. */
const FAILED_MAX = 1_024;

/** Failed dials of an address since its last answer. */
interface Failures {
  readonly count: number;
  /** Time before which the address is not dialled again. */
  readonly untilMs: number;
}

/** Nodes behind a bootstrap address that contains a host name, or behind a finder. */
interface Lookup {
  readonly addresses: readonly Address[];
  /** Whether all hosts could be looked up. */
  readonly isComplete: boolean;
  readonly atMs: number;
}

/** Dials the bootstrap addresses until a node of the network answers at each, and again when that node is lost. */
export class Bootstrap {
  readonly #options: BootstrapOptions;
  /** The given addresses, and the names of finders. */
  readonly #given: readonly Address[];
  readonly #finders: ReadonlyMap<string, Finder>;
  /** The given addresses, with those of all nodes behind a host name or finder instead of its name. Sorted. */
  #addresses: readonly Address[];
  /** The last lookup of each finder, and of each given address that contains a host name. Undefined until the first one has succeeded. */
  readonly #lookups = new Map<Address, Lookup | undefined>();
  #looking: Promise<void> | undefined;
  readonly #startedAtMs: number;
  readonly #answers = new BootstrapAnswers();
  /** Addresses whose node is still connected or in the catalog. */
  readonly #current = new Set<Address>();
  readonly #own = new Set<Address>();
  /** Own addresses on which this node does not listen itself, so that they may belong to a load balancer. */
  readonly #reflecting = new Set<Address>();
  /** Reason why the last dial of an address failed. */
  readonly #problems = new Map<Address, string>();
  readonly #dialling = new Set<Address>();
  /** Addresses whose last dial had a short time limit and exceeded it. */
  readonly #slow = new Set<Address>();
  readonly #failures = new Map<Address, Failures>();
  /** In a large network or a long outage, the time before which a failed address is not dialled, although each change of the catalog calls `wake`. */
  readonly #pausedUntilMs = new Map<Address, number>();
  readonly #retry: DialRetry;
  readonly #dials: BootstrapDials;
  /** The timer of the next attempt. */
  #next: { readonly intervalMs: number; readonly timer: Timer } | undefined;
  /** The last time at which an address was new or lost its node. */
  #changedAtMs: number;

  constructor(options: BootstrapOptions) {
    this.#options = options;
    this.#dials = new BootstrapDials({
      ...options,
      onLateFailure: (address, thrown) => this.#failed(address, thrown),
      onConnected: (...answer) => this.#answered(...answer),
    });
    this.#startedAtMs = options.scope.runtime.now();
    this.#changedAtMs = this.#startedAtMs;
    this.#finders = new Map(options.finders?.map((finder) => [finder.name, finder]));
    this.#given = [...new Set([...options.bootstrap, ...this.#finders.keys()])].sort();
    this.#addresses = this.#given;
    this.#findOwn();
    void this.refresh();
    const { scope, retry = dialRetry } = options;
    this.#retry = retry;
    const onReturn = (): void => {
      this.#failures.clear();
      this.retryNow();
    };
    scope.onClose(retry.watchReturn(onReturn));
  }

  /** Whether host names or finders are among the addresses, so that the nodes behind them can change. */
  get hasNames(): boolean {
    return this.#lookups.size > 0;
  }

  /** The name of a finder of which not all hosts could be looked up. This node can then join, but does not know which node is the arbiter. */
  get incomplete(): string | undefined {
    return this.#finders.keys().find((name) => this.#lookups.get(name)?.isComplete !== true);
  }

  get problems(): ReadonlyMap<Address, string> {
    return this.#problems;
  }

  /** Addresses that lead to other nodes. They are sorted, so all nodes agree on their order. */
  get others(): readonly Address[] {
    return this.#addresses.filter((address) => !this.#own.has(address));
  }

  /** The first of the addresses that lead to this node, if any. */
  get own(): Address | undefined {
    return this.#addresses.find((address) => this.#own.has(address));
  }

  /**
   * Looks up the host names, unless this was done within the last second. The known nodes of a name remain if it cannot be looked up.
   */
  refresh(): Promise<void> {
    this.#looking ??= this.#lookUp().finally(() => {
      this.#looking = undefined;
    });
    return this.#looking;
  }

  async #lookUp(): Promise<void> {
    const { scope } = this.#options;
    const isDue = (address: Address): boolean =>
      scope.runtime.now() - (this.#lookups.get(address)?.atMs ?? Number.NEGATIVE_INFINITY) >= LOOKUP_MS;
    const lookups = this.#given.filter(isDue).map(async (address) => {
      const lookup = this.#nodesAt(address);
      if (lookup === undefined) return;
      this.#lookups.set(address, this.#lookups.get(address));
      try {
        const { nodes, isComplete = true } = await lookup;
        this.#lookups.set(address, { addresses: this.#choose(nodes), isComplete, atMs: scope.runtime.now() });
        if (!this.#addresses.includes(address)) this.#problems.delete(address);
      } catch (thrown) {
        if (!scope.isClosing) this.#problems.set(address, toError(thrown).message);
      }
    });
    await Promise.all(lookups);
    if (this.hasNames && !scope.isClosing) this.#expand();
  }

  /**
   * Chooses the nodes behind a name to dial. If none of the first ones has answered, such as after the failure of their machine, another one is added
   * each time.
   */
  #choose(nodes: readonly Address[]): readonly Address[] {
    const first = nodes.slice(0, MAX_NODES_OF_NAME);
    const others = nodes.slice(MAX_NODES_OF_NAME);
    const hasFailed = first.every((address) => this.#own.has(address) || this.#problems.has(address));
    if (others.length === 0 || !hasFailed || this.#options.count() > 0) return first;
    return [...first, others[randomInt(this.#options.scope.runtime, others.length)] as Address];
  }

  /** Looks up the nodes behind a host name or a finder. Returns undefined for other addresses. */
  #nodesAt(given: Address): Promise<FoundNodes> | undefined {
    const { scope, transport } = this.#options;
    const { signal } = scope;
    const finder = this.#finders.get(given);
    if (finder === undefined)
      return transport.resolve(given, { signal })?.then((found) => ({ nodes: found.toSorted() }));
    return findNodes(finder, { transport, signal });
  }

  /** Replaces the host names by the nodes behind them. */
  #expand(): void {
    const found = this.#given.flatMap((address) => this.#lookups.get(address)?.addresses ?? [address]);
    const addresses = [...new Set(found)].sort();
    if (addresses.join() === this.#addresses.join()) return;
    this.#addresses = addresses;
    this.#changedAtMs = this.#options.scope.runtime.now();
    for (const known of [this.#problems, this.#slow])
      for (const address of known.keys()) if (!addresses.includes(address)) known.delete(address);
    if (this.#findOwn()) this.#options.onSelf();
    this.wake();
  }

  /** Adds the addresses that this node listens on to its own ones. Returns whether there are new ones. */
  #findOwn(): boolean {
    const known = this.#own.size;
    const listening = this.#options.transport.local.addresses.value;
    for (const address of this.#addresses)
      if (listening.some((mine) => mine === address || mine.startsWith(`${address}/`)))
        this.#own.add(address);
    return this.#own.size > known;
  }

  /** Whether an address must not be dialled now, because the last dials have failed. */
  isBackingOff(address: Address): boolean {
    return this.#options.scope.runtime.now() < (this.#failures.get(address)?.untilMs ?? 0);
  }

  /** Returns the peer that answered last at an address. */
  peerAt(address: Address): PeerId | undefined {
    return this.#answers.get(address)?.peer;
  }

  /** Handles a lost connection to a peer. Another process may soon be at its address. */
  lost(peer: PeerId): void {
    for (const [address, answer] of this.#answers)
      if (answer.peer === peer && this.#current.delete(address))
        this.#changedAtMs = this.#options.scope.runtime.now();
    this.wake();
  }

  /** Handles an entry of a peer, which may show that it has restarted. */
  onEntry(entry: PeerEntry): void {
    this.#answers.onEntry(entry);
  }

  /** Dials the addresses at which no node is known, and repeats this until there are none. */
  wake(): void {
    const { scope, count } = this.#options;
    if (scope.isClosing) return;
    const silent = this.others.filter((address) => !this.#isAnswered(address));
    // A name that has led only to this node can lead to others later, or at the next dial if it belongs to a load balancer.
    const isAlone = this.hasNames && count() === 0;
    if (this.hasNames && (isAlone || silent.length > 0)) void this.refresh();
    for (const address of isAlone ? [...silent, ...this.#reflecting] : silent)
      if (!this.#dialling.has(address) && this.#isDue(address)) this.#dial(address);
    const ageMs = scope.runtime.now() - this.#startedAtMs;
    if (silent.length > 0) this.#wakeAfter(Math.max(retryMsAmong(count()), this.#backoffMs));
    else if (isAlone) this.#wakeAfter(Math.min(MAX_ALONE_MS, Math.max(LOOKUP_MS, ageMs / 4)));
  }

  /** Keeps a running timer, unless its interval is much longer. */
  #wakeAfter(intervalMs: number): void {
    const { scope } = this.#options;
    if (this.#next !== undefined && this.#next.intervalMs <= 2 * intervalMs) return;
    this.#next?.timer.cancel();
    const timer = scope.after(jitter(scope.runtime, intervalMs), () => this.retryNow());
    this.#next = { intervalMs, timer };
  }

  /** Like {@link wake}, but ends all pauses. A restarted node waits for this attempt only briefly. */
  retryNow(): void {
    this.#next?.timer.cancel();
    this.#next = undefined;
    this.#pausedUntilMs.clear();
    this.wake();
  }

  /** A node without peers does not back off, because it cannot work until it has joined. */
  get #backoffMs(): number {
    const { scope, count, knowsHolders } = this.#options;
    return count() === 0 || knowsHolders() ? 0 : backoffMsAfter(scope.runtime.now() - this.#changedAtMs);
  }

  #isAnswered(address: Address): boolean {
    const { scope, transport, isKnown } = this.#options;
    const answer = this.#answers.get(address);
    if (answer === undefined || !this.#current.has(address)) return false;
    // A node that has just answered takes a moment to appear in the catalog.
    const isNew = scope.runtime.now() - answer.atMs < SETTLE_MS;
    return transport.connections.value.size > 0 && (isNew || isKnown(answer.peer));
  }

  #isDue(address: Address): boolean {
    // A name must not be dialled before it is known whether it leads to several nodes.
    if (this.#lookups.has(address) && this.#lookups.get(address) === undefined) return false;
    if (this.isBackingOff(address) || this.#awaitsDial(address)) return false;
    const nowMs = this.#options.scope.runtime.now();
    return nowMs >= (this.#pausedUntilMs.get(address) ?? 0) && !this.#answers.isUnstable(address, nowMs);
  }

  /** Whether an earlier dial is enough. A proxy may have accepted it for a node that is down, and that node must learn of the network when it starts. */
  #awaitsDial(address: Address): boolean {
    const { transport, count, isHolder } = this.#options;
    const step = this.#dials.stepAt(address);
    if (step !== 'accepted') return step === 'answered';
    const peer = this.peerAt(address);
    return peer === undefined ? count() === 0 && !isHolder() : transport.connections.value.has(peer);
  }

  #failed(address: Address, thrown: unknown): void {
    const { scope, isHolder } = this.#options;
    const isSelf = thrown instanceof PeerUnreachableError && thrown.reason === 'self';
    if (isSelf) this.#isSelf(address);
    // Another dial may have succeeded meanwhile.
    if (isSelf || this.#isAnswered(address)) return;
    this.#problems.set(address, toError(thrown).message);
    // The pauses are spread evenly, so that a restarted node is reached at once, although all nodes have lost it together.
    const retryMs = retryMsAmong(this.#options.count());
    const pauseMs = Math.max(this.#backoffMs, retryMs > RETRY_MS ? scope.runtime.random() * retryMs : 0);
    if (pauseMs > 0) setNewest(this.#pausedUntilMs, address, scope.runtime.now() + pauseMs, FAILED_MAX);
    // A proxy refuses in the same way while its node is down. When that node is back, it depends on the holders, see `RETRY_MS`.
    const refusedMs = isHolder() ? 0 : maxDelayMsAfter(thrown);
    const count = (this.#failures.get(address)?.count ?? 0) + 1;
    const delayMs = Math.min(Math.max(this.#retry.maxDelayMs, refusedMs), RETRY_MS * 2 ** count);
    if (delayMs === 0) this.#failures.delete(address);
    else
      setNewest(
        this.#failures,
        address,
        { count, untilMs: scope.runtime.now() + jitter(scope.runtime, delayMs) },
        FAILED_MAX,
      );
  }

  #answered(address: Address, peer: PeerId, dialMs: number): void {
    const atMs = this.#options.scope.runtime.now();
    this.#answers.add(address, { peer, dialMs, atMs }, this.#addresses.length);
    this.#current.add(address);
    this.#failures.delete(address);
    this.#problems.delete(address);
    this.#options.onReached(peer);
    // The peer should be in the catalog by then.
    this.#options.scope.after(SETTLE_MS, () => this.wake());
  }

  #dial(address: Address): void {
    const { scope } = this.#options;
    this.#dialling.add(address);
    scope.spawn('bootstrap', async (signal) => {
      const options = { what: 'bootstrap', timeoutMs: this.#dialTimeoutMs(address), signal };
      this.#slow.delete(address);
      try {
        await withTimeout(scope.runtime, options, (until) => this.#dials.connect(address, until));
      } catch (thrown) {
        if (!signal.aborted) this.#failed(address, thrown);
        if (toError(thrown).name === 'TimeoutError' && options.timeoutMs < SLOW_DIAL_MS)
          this.#slow.add(address);
        log('%s: %s', address, toError(thrown).message);
      } finally {
        this.#dialling.delete(address);
      }
    });
  }

  #isSelf(address: Address): void {
    this.#problems.delete(address);
    if (this.hasNames) this.#reflecting.add(address);
    if (this.#own.has(address)) return;
    this.#own.add(address);
    this.#options.onSelf();
  }

  /** Time limit of a dial. It is short, because a dial that started while the machine was off does not succeed once it is on again. */
  #dialTimeoutMs(address: Address): number {
    if (this.#slow.has(address) && this.#answers.size === 0 && this.#options.count() === 0)
      return SLOW_DIAL_MS;
    const { dialMs = MAX_DIAL_MS } = this.#answers.get(address) ?? {};
    return Math.min(MAX_DIAL_MS, Math.max(MIN_DIAL_MS, DIAL_SLACK * dialMs));
  }
}
