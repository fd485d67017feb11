import { type PeerInfo, peerInfo } from '@mosaik/discovery';
import {
  Closable,
  ClosedError,
  closingOnError,
  createLog,
  createScope,
  deferredModule,
  InvalidArgumentError,
  inTurns,
  type Log,
  onAbort,
  type PeerId,
  requireObject,
  type Scope,
  Semaphore,
  type StoreId,
  type StreamId,
  shortId,
  TimeSlices,
  TurnBudget,
} from '@mosaik/primitives';
import { LinkPool, requireStream, type StreamDefinition } from '@mosaik/streams';
import { limitedAlerts } from './alerts.ts';
import type { StoreContext } from './context.ts';
import { busyAlerts } from './fetch/busy-alerts.ts';
import { CatalogWait } from './fetch/catalog-wait.ts';
import { Introductions } from './fetch/introductions.ts';
import { introduce, type Reach } from './fetch/requests.ts';
import type { LogIdentity, LogStore } from './log/log-storage.ts';
import { machineOf } from './machine.ts';
import { observeView, replayObserver, storeMetrics } from './metrics.ts';
import type { Replay, ReplayOptions } from './replay/replay.ts';
import { ReplayNode } from './replay/replay-node.ts';
import { replaySettings } from './replay/settings.ts';
import type { Retained, RetainOptions } from './retain/retained.ts';
import type { RetainedNode } from './retain/retained-node.ts';
import { retainSettings } from './retain/settings.ts';
import { RetainListeners } from './retain-listeners.ts';
import { ALL_LINKS_MAX, LogServer } from './serve/server.ts';
import { TailBudget } from './serve/tail.ts';
import type { Store, StoreOptions, StoreStats } from './store.ts';
import { requireOwnSlot, viewSettings } from './view/settings.ts';
import type { View, ViewOptions } from './view/view.ts';
import { ViewNode } from './view/view-node.ts';
import { logProtocol, storeIdOf, viewIdOf } from './wire/protocol.ts';

/** Number of views, replays or retained streams that close in one turn of the event loop. A view takes up to 3 ms. */
export const CLOSED_PER_TURN = 8;
/** Time after which an alert explains why `close` has not resolved. */
const SLOW_CLOSE_MS = 20_000;

/** Number of requests that begin in one turn. One to this node itself takes about a millisecond, with its answer and first data. */
const REQUESTS_PER_TURN = 16;
/** Size of the snapshots that a node downloads at once. With hundreds of downloads on a narrow link, the chunks of all would time out. */
const DOWNLOAD_BYTES_MAX = 8 * 1024 * 1024;

/** Number of retained streams that begin to open in one turn. Each takes up to half a millisecond. */
const OPENS_PER_TURN = 16;

const OWN_LINKS_PER_PEER = 16;

/** The code that writes, trims and mirrors logs. Most web pages only read them. */
const retention = deferredModule(() => import('./retain/retained-node.ts'));

/** What all replays of a stream share. Creating it takes twice as long as opening a replay. */
interface ReplayedStream {
  readonly store: StoreId;
  readonly observe: ReturnType<typeof replayObserver>;
}

/** The retained streams, replays and views of a node. Serves the requests of other nodes. */
export class StoreNode extends Closable implements Store {
  readonly #options: StoreOptions;
  readonly #scope: Scope;
  readonly #context: StoreContext;
  readonly #server: LogServer;
  readonly #reads: TimeSlices;
  readonly #opens: TurnBudget;
  readonly #closes: TurnBudget;
  readonly #catalogWait: CatalogWait;
  /** Undefined while the stream is being opened. */
  readonly #retained = new Map<StreamId, RetainedNode | undefined>();
  /** By the definition of the stream. */
  readonly #replayed = new WeakMap<object, ReplayedStream>();
  readonly #replays = new Set<ReplayNode<unknown>>();
  readonly #views = new Map<StoreId, ViewNode<unknown, never>>();
  /** Also contains the views that are closing, and store their last snapshot. */
  readonly #runningViews = new Set<Closable>();
  /** Number of retained streams and views that use each storage. */
  readonly #storages = new Map<LogStore, number>();

  constructor(options: StoreOptions) {
    super();
    const { transport, discovery, streams } = options;
    const { runtime } = transport;
    const log = createLog('store');
    const metrics = storeMetrics(transport.metrics);
    this.#options = options;
    this.#reads = new TimeSlices(runtime);
    this.#opens = new TurnBudget(runtime, OPENS_PER_TURN);
    this.#closes = new TurnBudget(runtime, CLOSED_PER_TURN);
    this.#scope = createScope({
      runtime,
      name: 'store',
      onError: (error, where) => {
        log.error('%s: %o', where, error);
        options.onError?.(error, where);
      },
    });
    this.#catalogWait = new CatalogWait(this.#scope, discovery);
    const links = new LinkPool({
      transport,
      scope: this.#scope,
      protocol: logProtocol,
      serve: (link) => this.#server.serve(link),
      ownLinksMax: options.ownLinksPerPeer ?? OWN_LINKS_PER_PEER,
      channelsMax: ALL_LINKS_MAX,
    });
    this.#context = {
      reach: this.#reachOver(links, log),
      retains: new RetainListeners(),
      tails: new TailBudget(),
      discovery,
      streams,
      metrics,
      log,
      alert: limitedAlerts(this.#scope, log),
      machineOf: (peer) => machineOf(peer, transport),
      onMisbehaviour: (peer, error) => {
        metrics.misbehaved();
        log.error('%s violated the protocol: %s', shortId(peer), error.message);
      },
    };
    this.#server = new LogServer({
      scope: this.#scope,
      discovery,
      find: (stream) => this.#retained.get(stream),
      findView: (view) => this.#views.get(view),
      lookUp: (peer) => this.#lookUp(peer),
      onSent: ({ count, bytes }) => metrics.served(count, bytes.length),
      onUnreadable: (identity, reason) => this.#reportUnreadable(identity, reason),
      onContradicted: ({ stream }, text) =>
        this.#context.alert(`copy ${stream}`, 'the log of "%s" on this node %s', this.#nameOf(stream), text),
      onRefused: (code) => metrics.refused(code),
    });
  }

  get failedViews(): readonly View<unknown>[] {
    return [...this.#views.values()].filter((view) => view.failure !== undefined);
  }

  get stats(): StoreStats {
    return {
      retained: this.#retained.size,
      replays: this.#replays.size,
      views: this.#views.size,
      readers: this.#server.admitted.size,
    };
  }

  async retain<In, Out>(definition: StreamDefinition<In, Out>, options: RetainOptions): Promise<Retained> {
    this.#requireOpen();
    requireStream(definition);
    requireObject('options', options);
    const settings = retainSettings(definition, options);
    const { id, name } = definition;
    const { RetainedNode } = retention.loaded ?? (await retention.load());
    this.#requireOpen();
    if (this.#retained.has(id))
      throw new InvalidArgumentError(
        'definition',
        'must belong to a stream that this node does not retain yet',
        `"${name}" again`,
        {
          remedy: 'Use the object that the first retain() returned, or close it first',
        },
      );
    this.#retained.set(id, undefined);
    const scope = this.#scope.child(`retain ${shortId(id)}`);
    scope.onClose(this.#useStorage(settings.storage));
    const retained = new RetainedNode({
      definition: definition as unknown as StreamDefinition<never, unknown>,
      settings,
      scope,
      context: this.#context,
      onClosing: () => {
        this.#retained.delete(id);
        this.#context.retains.notify(id);
        this.#server.admitted.withdraw(retained);
      },
    });
    try {
      if (this.#opens.spendItems() !== undefined) await this.#opens.admit();
      this.#requireOpen();
      await retained.open();
      this.#requireOpen();
    } catch (error) {
      await retained.close();
      throw error;
    }
    this.#retained.set(id, retained);
    this.#context.retains.notify(id);
    return retained;
  }

  replay<In, Out>(definition: StreamDefinition<In, Out>, options: ReplayOptions = {}): Replay<Out> {
    this.#requireOpen();
    requireStream(definition);
    return this.#replay(definition, options);
  }

  #replay<In, Out>(
    definition: StreamDefinition<In, Out>,
    options: ReplayOptions,
    unofferedWaitMs = Number.POSITIVE_INFINITY,
  ): Replay<Out> {
    const { id } = definition;
    const settings = replaySettings(id, options);
    const scope = this.#scope.child(`replay ${shortId(id)}`);
    const { store, observe } = this.#replayedStream(definition);
    const replay = new ReplayNode<Out>({
      definition: definition as unknown as StreamDefinition<never, Out>,
      store,
      settings,
      unofferedWaitMs,
      scope,
      discovery: this.#options.discovery,
      reach: this.#context.reach,
      log: this.#context.log,
      budget: this.#reads,
      closes: this.#closes,
      includesSelf: () => this.#retained.get(id) !== undefined,
      pendingCatalog: () => this.#pendingCatalog(id),
      onMisbehaviour: this.#context.onMisbehaviour,
      onClosing: () => {
        stopListening();
        this.#replays.delete(replay as ReplayNode<unknown>);
      },
    });
    scope.onClose(observe((field) => replay.stat(field)));
    scope.onClose(this.#context.retains.add(id, () => replay.replicas.evaluate()));
    const stopListening = onAbort(options.signal, () => void replay.close());
    this.#replays.add(replay as ReplayNode<unknown>);
    if (options.signal?.aborted === true) void replay.close();
    return replay;
  }

  #pendingCatalog(stream: StreamId): Promise<void> | undefined {
    return this.#catalogWait.pending(this.#retained.get(stream)?.own !== undefined);
  }

  #reportUnreadable({ stream, producer, log }: LogIdentity, reason: string): void {
    this.#context.alert(
      `read ${stream}`,
      'this node cannot read the log %s of %s in the stream "%s": %s. Readers need another replica for this data',
      log,
      shortId(producer),
      this.#nameOf(stream),
      reason,
    );
  }

  #nameOf(stream: StreamId): string {
    return this.#retained.get(stream)?.name ?? shortId(stream);
  }

  #replayedStream<In, Out>(definition: StreamDefinition<In, Out>): ReplayedStream {
    const replayed = this.#replayed.get(definition) ?? {
      store: storeIdOf(definition.id),
      observe: replayObserver(this.#options.transport.metrics, definition.name),
    };
    this.#replayed.set(definition, replayed);
    return replayed;
  }

  view<In, Out, State>(definition: StreamDefinition<In, Out>, options: ViewOptions<State, Out>): View<State> {
    this.#requireOpen();
    requireStream(definition);
    const settings = viewSettings(definition, options);
    const id = viewIdOf(definition.id, settings.name, settings.version);
    if (this.#views.has(id))
      throw new InvalidArgumentError(
        'name',
        'must be new on this node',
        `"${settings.name}", the name of another view`,
        {
          remedy: 'Choose another name, or close the other view first',
        },
      );
    requireOwnSlot(this.#views.values(), definition.id, settings);
    const scope = this.#scope.child(`view ${settings.name}`);
    scope.onClose(this.#useStorage(settings.storage));
    const view: ViewNode<State, Out> = closingOnError(
      scope,
      () =>
        new ViewNode<State, Out>({
          definition: definition as unknown as StreamDefinition<never, Out>,
          settings,
          scope,
          context: this.#context,
          // A view may begin while the store closes earlier views.
          replay: (from, unofferedWaitMs) =>
            this.#replay(definition, { from, maxBusyMs: settings.maxBusyMs }, unofferedWaitMs),
          isRetainedHere: () => this.#retained.get(definition.id) !== undefined,
          pendingCatalog: () => this.#pendingCatalog(definition.id),
          onClosing: () => {
            stopListening();
            this.#views.delete(id);
            this.#server.admitted.withdraw(view);
          },
        }),
    );
    const { metrics } = this.#options.transport;
    scope.onClose(observeView(metrics, settings.name, () => view.stats));
    const stopListening = onAbort(options.signal, () => void view.close());
    this.#views.set(id, view as unknown as ViewNode<unknown, never>);
    this.#runningViews.add(view);
    scope.onClose(() => void this.#runningViews.delete(view));
    if (options.signal?.aborted === true) void view.close();
    return view;
  }

  /** Has no time limit, because a slow disk would then lose the last snapshot of a view. */
  protected override async onClose(): Promise<void> {
    const report = (): void => this.#context.log.alert('closing the store still waits for its disk');
    const timer = this.#scope.runtime.setTimer(SLOW_CLOSE_MS, report);
    await this.#closeParts().finally(() => timer.cancel());
  }

  async #closeParts(): Promise<void> {
    const closeAll = (parts: Iterable<{ close(): unknown } | undefined>): Promise<void> =>
      inTurns(this.#scope.runtime, parts, (part) => part?.close(), { perTurn: CLOSED_PER_TURN });
    await closeAll(this.#runningViews);
    await closeAll(this.#replays);
    // Replays that the application has closed may still wait for their turn.
    await this.#closes.admit();
    if (!(await this.#server.memoryLogReaders.drain(this.#scope.runtime)))
      this.#context.log.alert(
        'the store closes before a mirror or replay has read all data of a log in memory. Remedy: keep the log on disk',
      );
    await closeAll(this.#retained.values());
    await this.#scope.close();
    await closeAll(this.#storages.keys());
  }

  #reachOver(links: LinkPool, log: Log): Reach {
    const { transport, discovery } = this.#options;
    const { runtime, local } = transport;
    const reach: Reach = {
      runtime,
      self: local.peerId,
      open: (peer, wait) => links.open(peer, wait),
      isConnected: (peer) => transport.connections.value.has(peer),
      introductions: new Introductions({
        runtime,
        self: local.peerId,
        introduce: (peer, entry) => introduce(reach, { peer, signal: this.#scope.signal }, entry),
        sharedLinkOf: (link) => links.sharedLinkOf(link),
        signedMe: () => discovery.signedMe,
      }),
      budget: new TurnBudget(runtime, REQUESTS_PER_TURN),
      downloads: new Semaphore(DOWNLOAD_BYTES_MAX),
      onStillBusy: busyAlerts(this.#scope, log),
    };
    return reach;
  }

  /** Counts a user of a storage. Returns a function that ends the use. After the last one, other programs can open the storage. */
  #useStorage(storage: LogStore | undefined): () => Promise<void> {
    if (storage === undefined) return async () => {};
    this.#storages.set(storage, (this.#storages.get(storage) ?? 0) + 1);
    return async () => {
      const users = (this.#storages.get(storage) ?? 1) - 1;
      // A storage that is released needs no closing, and one in memory could not be collected.
      if (users === 0 && storage.release !== undefined && !this.isClosing) this.#storages.delete(storage);
      else this.#storages.set(storage, users);
      if (users === 0) await storage.release?.();
    };
  }

  #lookUp(peer: PeerId): PeerInfo | undefined {
    const { transport, discovery } = this.#options;
    return peer === transport.local.peerId ? peerInfo(discovery.me, 0) : discovery.catalog.get(peer);
  }

  #requireOpen(): void {
    if (this.isClosing) throw new ClosedError('the store of this node is closed');
  }
}
