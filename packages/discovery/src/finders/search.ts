import {
  createLog,
  jitter,
  type PeerId,
  requireSynchronous,
  type Scope,
  safeText,
  type Timer,
  toError,
  type UniqueId,
  withTimeout,
} from '@mosaik/primitives';
import type { Address, Transport } from '@mosaik/transport';
import type { CatalogState } from '../catalog/catalog-state.ts';
import { FailedAddresses } from './failed-addresses.ts';
import type { Finder } from './finder.ts';

/** Delays between searches while no peer is connected. The last one is repeated. */
const ALONE_MS = [2_000, 3_000, 5_000, 10_000, 20_000, 20_000, 60_000];
/**
 * Delays between searches while peers are connected. Nodes that started together may first have formed several networks. Later searches find
 * the other part of a partitioned network.
 */
const CONNECTED_MS = [5_000, 60_000, 15 * 60_000];
const MAX_SEARCH_MS = 60_000;
/** Maximum number of addresses that are dialled in one search, and at the same time. */
const MAX_ADDRESSES = 100;
const MAX_DIALS = 8;
const DIAL_TIMEOUT_MS = 3_000;
/** Number of peers after which a search ends. Their catalogs contain the others. */
const ENOUGH_PEERS = 3;
/** Number of nodes that announce themselves. In a larger network, each node decides at random whether it does. */
const ANNOUNCING_NODES = 20;
const ALL_ANNOUNCE_BELOW = 50;
const ANNOUNCERS_CHANGE_MS = 15 * 60_000;

const log = createLog('discovery:find');

export interface SearchOptions {
  readonly scope: Scope;
  readonly transport: Transport;
  readonly finder: Finder;
  readonly rendezvous: UniqueId;
  readonly state: Pick<CatalogState, 'size' | 'peers' | 'get'>;
  /** Called when a node of the network has answered at an address. */
  readonly onReached: (peer: PeerId) => void;
}

/** Searches for nodes with one finder, dials what it finds, and announces this node. */
export class Search {
  readonly #options: SearchOptions;
  /** Number of searches since the first or the last peer was connected. */
  #rounds = 0;
  #isAlone = true;
  /** Whether the current search has run out of time while it was dialling. */
  #ranOutOfTime = false;
  readonly #failed = new FailedAddresses();
  #next: Timer | undefined;
  #announcement: Disposable | undefined;
  #problem: string | undefined;

  constructor(options: SearchOptions) {
    this.#options = options;
  }

  get name(): string {
    return this.#options.finder.name;
  }

  /** Why the last search has failed or has found no node. */
  get problem(): string | undefined {
    return this.#problem;
  }

  start(): void {
    const { scope, transport } = this.#options;
    scope.onClose(transport.connections.subscribe(({ size }) => this.#connected(size > 0)));
    scope.onClose(() => this.#announcement?.[Symbol.dispose]());
    this.#isAlone = transport.connections.value.size === 0;
    this.#announce();
    scope.every(
      () => jitter(scope.runtime, ANNOUNCERS_CHANGE_MS),
      () => this.#announce(),
    );
    this.#search();
  }

  #announce(): void {
    const { finder, rendezvous, transport, state } = this.#options;
    const { runtime, local } = transport;
    const isAnnounced = state.size < ALL_ANNOUNCE_BELOW || runtime.random() < ANNOUNCING_NODES / state.size;
    if (isAnnounced)
      this.#announcement ??= requireSynchronous(
        'announce',
        finder.announce?.(rendezvous, local.addresses, { runtime }),
      );
    else {
      this.#announcement?.[Symbol.dispose]();
      this.#announcement = undefined;
    }
  }

  /** Restarts the schedule when the first peer is connected, or the last one is lost. */
  #connected(isConnected: boolean): void {
    if (this.#isAlone !== isConnected) return;
    this.#isAlone = !isConnected;
    this.#rounds = 0;
    if (this.#next !== undefined) this.#schedule();
  }

  #schedule(): void {
    const { scope } = this.#options;
    const delaysMs = this.#isAlone ? ALONE_MS : CONNECTED_MS;
    const delayMs = delaysMs[Math.min(this.#rounds, delaysMs.length - 1)] as number;
    this.#next?.cancel();
    this.#next = scope.after(jitter(scope.runtime, delayMs, 0.3), () => this.#search());
  }

  #search(): void {
    const { scope, finder } = this.#options;
    this.#next = undefined;
    scope.spawn(finder.name, async (ending) => {
      const limit = { what: 'the search', timeoutMs: MAX_SEARCH_MS, signal: ending };
      try {
        this.#problem = await withTimeout(scope.runtime, limit, (signal) => this.#dialFound(signal));
      } catch (thrown) {
        this.#problem = toError(thrown).message;
        this.#failed.endSearch(this.#ranOutOfTime);
      }
      if (this.#problem !== undefined) log('%s: %s', finder.name, this.#problem);
      if (scope.isClosing) return;
      this.#schedule();
      this.#rounds++;
    });
  }

  /** Dials the addresses that the finder returns. Returns why no node was reached. */
  async #dialFound(signal: AbortSignal): Promise<string | undefined> {
    const { transport, finder, rendezvous, state } = this.#options;
    const { runtime, local } = transport;
    const known = state.peers().flatMap((peer) => state.get(peer)?.entry.addresses ?? []);
    const skipped = new Set([...local.addresses.value, ...known, ...this.#failed.skipped]);
    const dialled = new Set<Address>();
    const dials = new Set<Promise<void>>();
    const reached = new Set<PeerId>();
    let failure: string | undefined;
    this.#ranOutOfTime = false;
    signal.addEventListener('abort', () => {
      this.#ranOutOfTime = dials.size > 0;
    });
    for await (const address of finder.find(rendezvous, { runtime, signal })) {
      signal.throwIfAborted();
      if (dialled.has(address) || skipped.has(address)) continue;
      dialled.add(address);
      const dial = this.#dial(address, signal).then(
        (peer) => void reached.add(peer),
        (error: Error) => {
          this.#failed.add(address, error);
          // The address can come from any host.
          failure = safeText(`${address}: ${error.message}`);
        },
      );
      dials.add(dial);
      void dial.then(() => dials.delete(dial));
      if (dials.size >= MAX_DIALS) await Promise.race(dials);
      if (reached.size >= ENOUGH_PEERS || dialled.size >= MAX_ADDRESSES) break;
    }
    await Promise.all(dials);
    signal.throwIfAborted();
    this.#failed.endSearch(dialled.size >= MAX_ADDRESSES);
    return reached.size > 0 || !this.#isAlone ? undefined : (failure ?? 'no node was found');
  }

  async #dial(address: Address, signal: AbortSignal): Promise<PeerId> {
    const { transport, onReached } = this.#options;
    const limit = { what: 'connecting', timeoutMs: DIAL_TIMEOUT_MS, signal };
    const peer = await withTimeout(transport.runtime, limit, (until) =>
      transport.connect(address, { signal: until, claimedBy: 'stranger' }),
    );
    onReached(peer);
    return peer;
  }
}
