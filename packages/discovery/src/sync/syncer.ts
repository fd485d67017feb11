import { abortable, jitter, type PeerId, type Scope, sample, type WaitOptions } from '@mosaik/primitives';
import type { Direction, Link, Transport } from '@mosaik/transport';
import { InitialFetch } from './initial-fetch.ts';
import { NEWS_GOSSIPED_MAX } from './limits.ts';
import { type SyncMessage, syncProtocol } from './protocol.ts';
import { type SyncResult, serveSync, syncWith } from './session.ts';
import type { SyncSource } from './source.ts';

/** Number of neighbours to sync with after a sync that brought many new entries. */
const SPREAD_TO = 3;
/** Number of peers with which a node syncs after it had no connections, even if it knows these peers. */
const INITIAL_SYNCS = 3;
/** The side that dialled starts the first sync. The other side starts one if this has not happened after this time. */
const FIRST_SYNC_AFTER_MS = 500;
/** Delay before new entries are spread, so that entries from several syncs are spread together. */
const SPREAD_AFTER_MS = 100;

interface SyncerOptions {
  readonly scope: Scope;
  readonly transport: Transport;
  readonly source: SyncSource;
  readonly intervalMs: number;
  /** Chooses the neighbour for a regular comparison. */
  readonly chooseNeighbour: () => PeerId | undefined;
  /** Whether a connected peer is missing in the catalog. Such peers are preferred for the next sync. */
  readonly isUnknown: (peer: PeerId) => boolean;
  /** Called with the new entries of a sync, unless there are many. No other node may know a peer that has joined through this node. */
  readonly onNews: (entries: readonly Uint8Array[], from: PeerId) => void;
  /** Called after each successful sync. */
  readonly onResult: (peer: PeerId, result: SyncResult) => void;
}

/**
 * Compares catalogs with other nodes: on first contact, and regularly with a random neighbour. After a sync that brought many new entries,
 * it also syncs with some neighbours, so that the entries reach all nodes in a logarithmic number of steps. A few new entries are gossiped
 * instead.
 */
export class Syncer {
  readonly #options: SyncerOptions;
  readonly #running = new Map<PeerId, Promise<SyncResult>>();
  /** Peers with which this node syncs again after the running sync. */
  readonly #repeated = new Set<PeerId>();
  /** Peers whose running sync has no link yet, and has therefore compared nothing. */
  readonly #opening = new Set<PeerId>();
  /** The links of the syncs that peers have started. */
  readonly #served = new Set<Link<SyncMessage>>();
  readonly #fetch: InitialFetch;
  #isSpreading = false;
  #initialSyncs = 0;

  constructor(options: SyncerOptions) {
    this.#options = options;
    this.#fetch = new InitialFetch(options.scope, (peer) => {
      if (options.transport.connections.value.has(peer)) this.syncSoon(peer);
    });
  }

  start(): void {
    const { scope, transport, intervalMs } = this.#options;
    const accepted = transport.accept(syncProtocol, (link) => this.#serve(link), {
      maxLinks: 8,
      maxOpensPerSecond: 20,
    });
    scope.onClose(() => accepted[Symbol.dispose]());
    scope.every(
      () => jitter(scope.runtime, intervalMs),
      () => this.#syncWithPeer(),
    );
  }

  /**
   * Syncs with a peer. If a sync with it is already running, waits for that one. The signal ends only the wait of its caller, because others
   * may wait for the same sync.
   */
  syncWith(peer: PeerId, options: WaitOptions = {}): Promise<SyncResult> {
    const syncing = this.#running.get(peer) ?? this.#start(peer);
    return abortable(syncing, 'syncing with a peer', options);
  }

  #start(peer: PeerId): Promise<SyncResult> {
    const syncing = this.#sync(peer).finally(() => this.#running.delete(peer));
    // The callers may all have stopped waiting when it fails.
    syncing.catch(() => {});
    this.#running.set(peer, syncing);
    return syncing;
  }

  /** Lets the next sync fetch the catalog while other syncs wait, because this node lacks much of it. */
  expectFetch(): void {
    this.#fetch.expect();
  }

  /** Handles a new connection, whether the overlay, multicast DNS or the user has made it. Syncs if the peer is unknown. */
  onConnected(peer: PeerId, direction: Direction): void {
    const { scope, isUnknown } = this.#options;
    if (!isUnknown(peer) || scope.isClosing) return;
    if (direction === 'outbound') this.syncSoon(peer);
    else this.#expectSync(peer);
  }

  /** Syncs with a peer that has dialled, unless its own sync makes it known. That one takes long when many nodes join through this one. */
  #expectSync(peer: PeerId): void {
    const { scope, transport, isUnknown } = this.#options;
    scope.after(jitter(scope.runtime, FIRST_SYNC_AFTER_MS), () => {
      if (!isUnknown(peer) || !transport.connections.value.has(peer)) return;
      if ([...this.#served].some((link) => link.peer === peer)) this.#expectSync(peer);
      else this.syncSoon(peer);
    });
  }

  /** Handles a connection that the overlay has made. After a few syncs, gossip keeps the catalogs equal. */
  reached(peer: PeerId): void {
    const { transport, isUnknown } = this.#options;
    if (transport.connections.value.size <= 1) this.#initialSyncs = 0;
    if (isUnknown(peer) || this.#initialSyncs++ < INITIAL_SYNCS) this.syncSoon(peer);
  }

  /**
   * Handles a new link for gossip. Announcements that one side made between the first sync and this moment were lost, so the catalogs are
   * compared again. A sync that has not sent anything yet serves this purpose, too.
   */
  linked(peer: PeerId): void {
    const running = this.#running.get(peer);
    if (running === undefined) {
      this.syncSoon(peer);
      return;
    }
    if (this.#opening.has(peer)) {
      running.catch(() => this.syncSoon(peer));
      return;
    }
    if (this.#repeated.has(peer)) return;
    this.#repeated.add(peer);
    const repeat = (): void => {
      this.#repeated.delete(peer);
      this.syncSoon(peer);
    };
    void running.then(repeat, repeat);
  }

  /** Syncs with a peer in the background. Errors are ignored, because the next sync makes up for them. */
  syncSoon(peer: PeerId): void {
    const { scope } = this.#options;
    if (scope.isClosing) return;
    if (this.#fetch.isRunning) {
      this.#fetch.postpone(peer);
      return;
    }
    scope.spawn('sync', async (signal) => {
      await this.syncWith(peer, { signal }).catch(() => {});
    });
  }

  async #sync(peer: PeerId): Promise<SyncResult> {
    const { transport, source, scope } = this.#options;
    const { signal } = scope;
    const resumesFetch = this.#fetch.isInterrupted;
    if (resumesFetch) this.#fetch.onProgress(peer);
    // The other nodes have the rest of the catalog. Gossip about it would delay the probes on a slow link.
    const onNews = (entries: readonly Uint8Array[]): void => {
      if (!resumesFetch) this.#options.onNews(entries, peer);
    };
    let isFetching = resumesFetch;
    let link: Link<SyncMessage> | undefined;
    try {
      this.#opening.add(peer);
      link = await transport.open(peer, syncProtocol, { signal }).finally(() => this.#opening.delete(peer));
      const isJoining = source.items().length <= 1;
      const onProgress = (): void => {
        isFetching ||= isJoining;
        if (isFetching) this.#fetch.onProgress(peer);
      };
      const result = await syncWith(link, source, { runtime: scope.runtime, signal, onNews, onProgress });
      if (isFetching) this.#fetch.end();
      this.#finished(peer, result);
      return result;
    } catch (error) {
      if (isFetching) this.#fetch.onFailed(peer);
      throw error;
    } finally {
      void link?.close();
    }
  }

  async #serve(link: Link<SyncMessage>): Promise<void> {
    const { source, scope } = this.#options;
    const onNews = (entries: readonly Uint8Array[]): void => this.#options.onNews(entries, link.peer);
    const admit = (count: number): Promise<boolean> => this.#admit(link.peer, count);
    const options = { runtime: scope.runtime, signal: scope.signal, onNews, admit };
    this.#served.add(link);
    const result = await serveSync(link, source, options).catch(() => undefined);
    this.#served.delete(link);
    if (result !== undefined) this.#finished(link.peer, result);
  }

  /**
   * During a fetch, a peer with a larger catalog has to wait, because it would send the same entries. Others are served at once. They may be
   * fetching, too, and after an outage of the whole network all nodes would wait for each other.
   */
  async #admit(peer: PeerId, count: number): Promise<boolean> {
    if (!this.#fetch.isUnfinished || count <= this.#options.source.items().length) return true;
    if (this.#fetch.isInterrupted) this.syncSoon(peer);
    if (this.#fetch.isRunning) await this.#fetch.waitBriefly();
    if (this.#fetch.isRunning) this.#fetch.postpone(peer);
    return !this.#fetch.isRunning;
  }

  #finished(peer: PeerId, result: SyncResult): void {
    this.#options.onResult(peer, result);
    // A node that sent only its own entry has just joined. Other nodes need not fetch what it has just received from them.
    if (result.changed > NEWS_GOSSIPED_MAX && result.sent > 1) this.#spread(peer);
  }

  #spread(from: PeerId): void {
    const { scope, transport } = this.#options;
    if (this.#isSpreading || scope.isClosing) return;
    this.#isSpreading = true;
    scope.after(jitter(scope.runtime, SPREAD_AFTER_MS, 0.5), () => {
      this.#isSpreading = false;
      const others = [...transport.connections.value.keys()].filter((peer) => peer !== from).sort();
      for (const peer of sample(scope.runtime, others, SPREAD_TO)) this.syncSoon(peer);
    });
  }

  #syncWithPeer(): void {
    const { scope, transport, isUnknown } = this.#options;
    const connected = [...transport.connections.value.keys()].sort();
    const [peer] = sample(scope.runtime, connected.filter(isUnknown), 1);
    const chosen = peer ?? this.#options.chooseNeighbour();
    if (chosen !== undefined) this.syncSoon(chosen);
  }
}
