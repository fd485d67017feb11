import {
  createEventStream,
  createLog,
  createScope,
  createWatch,
  type EventSource,
  type PeerId,
  type Scope,
  type WatchSource,
} from '@mosaik/primitives';
import type { Transport } from '@mosaik/transport';
import { Announcer } from '../announce/announcer.ts';
import { CatalogState } from '../catalog/catalog-state.ts';
import { Clocks } from '../catalog/clocks.ts';
import { EntryValidation } from '../catalog/entry-validation.ts';
import { ClaimRegistry } from '../claims/registry.ts';
import type { Detector, DetectorOptions } from '../detector/contract.ts';
import { createDetector } from '../detector/create-detector.ts';
import { nackAfterMs, resolveDetectorOptions } from '../detector/options.ts';
import { Probes } from '../detector/probes.ts';
import type { LivenessReport } from '../discovery.ts';
import { createProcessNumber, OwnEntry } from '../entry/own-entry.ts';
import { haveSameContent, type PeerEntry, type SignedEntry } from '../entry/peer-entry.ts';
import type { Verify } from '../entry/signed-entry.ts';
import type { DiscoveryEvent } from '../events.ts';
import { Searches } from '../finders/searches.ts';
import { Gossip } from '../gossip/gossip.ts';
import { RevocationSpreader } from '../membership/revocation-spreader.ts';
import { type DiscoveryOptions, findersOf, type Settings, settingsOf } from '../options.ts';
import { Bootstrap } from '../overlay/bootstrap.ts';
import { busyPeers } from '../overlay/busy-peers.ts';
import { Overlay } from '../overlay/overlay.ts';
import { countSync } from '../sync/metrics.ts';
import { Syncer } from '../sync/syncer.ts';
import { CatalogUpdates } from './catalog-updates.ts';
import { watchConnections } from './connections.ts';
import { detectorHost } from './detector-host.ts';
import { FirstSync } from './first-sync.ts';
import { IdentityGuard } from './identity-guard.ts';
import { PlannedDisconnects } from './planned-disconnects.ts';
import { watchReturns } from './returns.ts';
import { syncSource } from './sync-source.ts';

/** Time after which the unused connection to a failed peer is closed. A peer that only stood still for a few seconds keeps it. */
const DEAD_CONNECTION_MS = 5_000;

const log = createLog('discovery');

export function createDiscoveryScope({ transport }: DiscoveryOptions): Scope {
  return createScope({
    runtime: transport.runtime,
    name: 'discovery',
    onError: (error, where) => log.error('%s: %s', where, error),
  });
}

/** Creates the parts of discovery and connects them with each other. */
export class DiscoveryWiring {
  readonly transport: Transport;
  readonly settings: Settings;
  readonly scope: Scope;
  readonly state: CatalogState;
  readonly events: EventSource<DiscoveryEvent> = createEventStream<DiscoveryEvent>();
  readonly livenessListeners: Set<(report: LivenessReport) => void> = new Set();
  readonly own: OwnEntry;
  readonly announcer: Announcer;
  readonly guard: IdentityGuard;
  readonly updates: CatalogUpdates;
  readonly validation: EntryValidation;
  readonly gossip: Gossip;
  readonly probes: Probes;
  readonly detector: Detector;
  readonly overlay: Overlay;
  readonly syncer: Syncer;
  readonly releases: PlannedDisconnects;
  readonly bootstrap: Bootstrap;
  readonly firstSync: FirstSync;
  readonly mayBeFirst: () => boolean;
  readonly searches: Searches;
  readonly claims: ClaimRegistry;
  readonly revocations: RevocationSpreader;
  readonly clocks: Clocks;
  /** The entry of this node. Its version is the one at which the content has changed. */
  readonly me: WatchSource<PeerEntry>;

  constructor(options: DiscoveryOptions, scope: Scope = createDiscoveryScope(options)) {
    const { authoritative, strangers, isSearching } = findersOf(options);
    const { transport, bootstrap = [], mayArbitrate = !isSearching } = options;
    this.transport = transport;
    this.releases = new PlannedDisconnects(transport.connections);
    this.settings = settingsOf(options);
    this.scope = scope;
    this.state = new CatalogState(this.settings);
    this.clocks = new Clocks(transport.runtime, this.settings.maxTimeDriftMs);
    transport.membership.useClock({
      wallNow: () => this.clocks.nowMsForPasses(transport.membership.own.value?.expiresAtMs),
    });
    const onReached = (peer: PeerId): void => this.syncer.reached(peer);
    this.bootstrap = new Bootstrap({
      bootstrap: bootstrap.map((text) => transport.parseAddress(text)),
      finders: authoritative,
      scope: this.scope,
      transport,
      count: () => this.state.size,
      isKnown: (peer) => this.state.get(peer) !== undefined,
      isHolder: () => this.own.isHolder,
      knowsHolders: () => this.own.isHolder || this.claims.knowsHolders,
      onReached,
      onSelf: () => this.announcer.announce(),
    });
    this.firstSync = new FirstSync(this.scope, this.bootstrap);
    this.searches = new Searches(strangers, { scope: this.scope, transport, state: this.state, onReached });
    this.mayBeFirst = () => mayArbitrate && this.bootstrap.others.length === 0;
    this.own = new OwnEntry({
      network: transport.local.network,
      peer: transport.local.peerId,
      process: createProcessNumber(transport.runtime),
      isOrigin: this.mayBeFirst,
    });
    this.own.addTags(options.tags ?? []);
    this.me = createWatch(this.own.buildDeparture({ start: 0, update: 0 }), { equals: haveSameContent });
    this.announcer = this.#createAnnouncer();
    this.claims = this.#createClaims({ ...options, mayArbitrate });
    this.guard = this.#createGuard();
    this.updates = this.#createUpdates();
    this.validation = this.#createValidation();
    this.gossip = this.#createGossip();
    const timings = resolveDetectorOptions(options.detector);
    this.probes = new Probes({
      transport,
      scope: this.scope,
      clocks: this.clocks,
      timeoutMs: nackAfterMs(timings),
      onPrune: (peer) => this.#release(peer),
      detector: () => this.detector,
      onUnneeded: (peer) => this.overlay.spare(peer),
    });
    this.detector = this.#createDetector(timings);
    this.overlay = this.#createOverlay();
    this.syncer = this.#createSyncer();
    this.revocations = this.#createRevocations();
  }

  #createRevocations(): RevocationSpreader {
    return new RevocationSpreader({
      scope: this.scope,
      transport: this.transport,
      intervalMs: this.settings.syncIntervalMs,
      chooseNeighbour: () => this.overlay.chooseNeighbour(),
      peers: () => this.state.peers(),
      publish: (bytes, source) => this.gossip.publish({ kind: 'revocation', bytes }, source),
      onExpelled: (peer, { code }) => {
        const entry = this.state.get(peer)?.entry;
        this.updates.expel(peer);
        // If all passes expire together, the nodes need these addresses to find each other after the renewal.
        if (code === 'expired' && entry !== undefined) this.overlay.lost(entry);
      },
    });
  }

  /** Signs the first entry, then accepts links and connects to other nodes. */
  async start(): Promise<void> {
    const { local } = this.transport;
    await this.claims.load();
    this.scope.onClose(local.addresses.subscribe(() => this.announcer.announce()));
    this.scope.onClose(this.transport.membership.own.subscribe(() => this.announcer.announce()));
    await this.announcer.begin();
    this.gossip.start();
    this.probes.start();
    this.syncer.start();
    watchReturns(this);
    this.revocations.start();
    this.claims.serve();
    watchConnections({
      scope: this.scope,
      transport: this.transport,
      isMember: (peer) => this.state.get(peer) !== undefined,
      wasReleased: (peer) => this.releases.delete(peer),
      onConnected: (peer, direction) => {
        this.syncer.onConnected(peer, direction);
        if (direction === 'outbound') {
          this.revocations.compareWith(peer);
          // Reads the clock at once. Otherwise a group could elect a leader whose wrong clock is not corrected yet.
          this.probes.compareClocks(peer);
        }
        this.overlay.wake();
      },
      onLost: (peer) => {
        this.detector.onConnectionLost(peer);
        this.bootstrap.lost(peer);
      },
      onDisconnected: (peer) => {
        this.clocks.forget(peer);
        this.overlay.wake();
      },
      onIdentityConflict: () => this.guard.notice(),
      pingThrough: (helper, target, signal) => this.probes.pingThrough(helper, target, signal),
    });
    this.detector.start();
    this.overlay.start();
    this.searches.start();
  }

  #createAnnouncer(): Announcer {
    const { local, membership } = this.transport;
    return new Announcer({
      scope: this.scope,
      sign: (data) => local.sign(data),
      verificationsPerSecond: this.settings.verificationsPerSecond,
      build: (version, isDeparted) =>
        isDeparted
          ? this.own.buildDeparture(version)
          : {
              ...this.own.build(version, local.addresses.value),
              pass: membership.own.value,
              rival: this.guard.rival,
            },
      publish: (signed) => this.#publish(signed),
      hint: (offers) => this.gossip.hint(this.announcer.current.entry.version, offers),
    });
  }

  #createGuard(): IdentityGuard {
    return new IdentityGuard({
      self: this.transport.local.peerId,
      process: this.own.process,
      runtime: this.transport.runtime,
      events: this.events,
      version: () => this.announcer.current.entry.version,
      exceed: (version) => this.announcer.exceed(version),
    });
  }

  #createUpdates(): CatalogUpdates {
    return new CatalogUpdates({
      state: this.state,
      events: this.events,
      transport: this.transport,
      runtime: this.transport.runtime,
      onEntry: (entry, hasChanged) => {
        this.bootstrap.onEntry(entry);
        this.detector.onEntry(entry.peer, entry.version);
        this.overlay.found(entry.peer, hasChanged);
        this.overlay.wake();
      },
      onGone: (last, reason) => {
        this.detector.onGone(last.peer);
        if (reason === 'dead') this.#onDead(last);
        this.overlay.wake();
      },
    });
  }

  /** Closes the connection to a failed peer, unless it returns or a link uses the connection. The transport checks unused connections rarely. */
  #onDead(last: PeerEntry): void {
    const { peer } = last;
    this.overlay.lost(last);
    this.scope.after(DEAD_CONNECTION_MS, () => {
      if (this.state.get(peer) !== undefined || !this.transport.connections.value.has(peer)) return;
      if (busyPeers(this.transport).has(peer)) return;
      this.scope.spawn('disconnect', () => this.transport.disconnect(peer));
    });
  }

  #createValidation(): EntryValidation {
    const { local, runtime, metrics } = this.transport;
    return new EntryValidation({
      state: this.state,
      runtime,
      metrics,
      network: local.network,
      self: local.peerId,
      process: this.own.process,
      settings: this.settings,
      membership: this.transport.membership,
      verify: this.#verify,
      onAccepted: (signed, result, introducer) => {
        this.claims.announced(signed.entry);
        if (result === 'update') this.announcer.otherChanged(signed);
        this.updates.accept(signed, result, introducer);
      },
      onSelf: ({ entry }) => this.guard.onOwnEntry(entry),
    });
  }

  readonly #verify: Verify = (peer, data, signature) => this.transport.verify(peer, data, signature);

  #createGossip(): Gossip {
    return new Gossip({
      scope: this.scope,
      transport: this.transport,
      verificationsPerSecond: this.settings.verificationsPerSecond,
      onLink: (peer) => this.syncer.linked(peer),
      recordOf: (peer) => this.state.recordOf(peer),
      onEntry: (bytes, from) => this.validation.take(bytes, from),
      onHint: (peer, offers) => this.updates.setHint(peer, offers),
      usedPeers: () => busyPeers(this.transport),
      onRumour: (rumour) => this.detector.receive(rumour),
      onRevocation: (revocation) => this.revocations.receive(revocation),
    });
  }

  #createDetector(timings: DetectorOptions): Detector {
    const host = detectorHost({
      scope: this.scope,
      transport: this.transport,
      state: this.state,
      probes: this.probes,
      releases: this.releases,
      ownVersion: () => this.announcer.current.entry.version,
      spread: (rumour) => this.gossip.publish({ kind: 'rumour', rumour }),
      declareDead: (peer, version) => this.updates.addTombstone(peer, version),
      refute: () => this.announcer.announce(),
      spare: (peer) => this.overlay.spare(peer),
      beforeSleep: () => this.updates.tidy(this.settings.tombstoneMs),
      report: (peer, liveness) => {
        for (const listener of this.livenessListeners) listener({ peer, liveness });
      },
    });
    return createDetector(host, timings);
  }

  #createClaims(options: DiscoveryOptions & { readonly mayArbitrate: boolean }): ClaimRegistry {
    return new ClaimRegistry({
      ...options,
      scope: this.scope,
      transport: this.transport,
      state: this.state,
      bootstrap: this.bootstrap,
      own: this.own,
      announcer: this.announcer,
      settleMs: this.settings.settleMs,
      ownStart: () => this.announcer.current.entry.version.start,
    });
  }

  #createOverlay(): Overlay {
    return new Overlay({
      scope: this.scope,
      transport: this.transport,
      bootstrap: this.bootstrap,
      degree: this.settings.degree,
      count: () => this.state.size,
      peers: () => this.state.peers(),
      isKnown: (peer) => this.state.get(peer) !== undefined,
      addressesOf: (peer) => this.state.get(peer)?.entry.addresses ?? [],
      needsClocks: () => this.clocks.wrong().length > 0,
      isWatched: (peer) => this.detector.watchedWith(peer) > 0,
      isOverloaded: () => this.detector.isOverloaded,
      reach: (peer, signal) => this.probes.ping(peer, signal),
      reachThrough: (helper, peer, signal) => this.probes.pingThrough(helper, peer, signal),
      onReached: (peer) => this.syncer.reached(peer),
      used: () => busyPeers(this.transport),
      prune: (peer) => this.#prune(peer),
      onUnreachable: (peer) => this.detector.onUnreachable(peer),
    });
  }

  /** Prepares for the end of a connection that this node or the peer closes because it has too many. */
  #release(peer: PeerId): void {
    this.releases.add(peer);
    this.detector.onReleased(peer);
    this.overlay.released(peer);
  }

  async #prune(peer: PeerId): Promise<void> {
    this.#release(peer);
    await this.probes.prune(peer);
  }

  #createSyncer(): Syncer {
    return new Syncer({
      scope: this.scope,
      transport: this.transport,
      source: syncSource(this),
      intervalMs: this.settings.syncIntervalMs,
      chooseNeighbour: () => this.overlay.chooseNeighbour(),
      isUnknown: (peer) => this.state.get(peer) === undefined,
      onNews: (entries, from) => {
        for (const bytes of entries) this.gossip.publish({ kind: 'entry', bytes }, from);
      },
      onResult: (_, result) => {
        this.firstSync.end();
        this.claims.compared();
        countSync(this.transport.metrics, result);
      },
    });
  }

  async #publish(signed: SignedEntry): Promise<void> {
    this.gossip.announce(signed);
    this.state.setOwn(signed);
    this.claims.announced(signed.entry);
    this.me.set(signed.entry);
  }
}
