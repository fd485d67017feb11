import {
  Closable,
  closingOnError,
  createLog,
  type EventStream,
  isUniqueId,
  type PeerId,
  safeListener,
  type UniqueId,
  type WaitOptions,
  type Watch,
} from '@mosaik/primitives';
import type { Address } from '@mosaik/transport';
import type { Catalog } from '../catalog/catalog.ts';
import { type PeerInfo, peerInfo } from '../catalog/peer-info.ts';
import { PeerWatchers } from '../catalog/peer-watchers.ts';
import type { Claim, ClaimOptions } from '../claims/claims.ts';
import type { Discovery, DiscoveryStats, LivenessReport } from '../discovery.ts';
import type { Offer } from '../entry/own-entry.ts';
import type { PeerEntry, Ticket } from '../entry/peer-entry.ts';
import { readSignedEntry } from '../entry/signed-entry.ts';
import { EntryRefusedError } from '../errors.ts';
import type { DiscoveryEvent } from '../events.ts';
import type { DiscoveryOptions } from '../options.ts';
import type { SyncResult } from '../sync/session.ts';
import type { TicketCheck } from '../tickets/check.ts';
import { type GetTicket, type KeepTicketOptions, KeptTicket } from '../tickets/kept-ticket.ts';
import type { TicketRules } from '../tickets/rules.ts';
import { TicketChecks } from '../tickets/ticket-checks.ts';
import { createDiscoveryScope, DiscoveryWiring } from './wiring.ts';

const log = createLog('discovery');

/** Implements the public interface on top of {@link DiscoveryWiring}. */
export class DiscoveryNode extends Closable implements Discovery {
  readonly #parts: DiscoveryWiring;
  readonly #ticketChecks: TicketChecks;
  readonly #watchers: PeerWatchers;
  readonly #keptTickets = new Set<KeptTicket>();

  constructor(options: DiscoveryOptions) {
    super();
    const scope = createDiscoveryScope(options);
    this.#parts = closingOnError(scope, () => new DiscoveryWiring(options, scope));
    const { transport, state, me } = this.#parts;
    this.#watchers = new PeerWatchers(scope, state.watch, me);
    this.#ticketChecks = new TicketChecks({
      scope,
      transport,
      wallNow: () => this.wallNow(),
      lookUp: (peer) =>
        peer === transport.local.peerId ? peerInfo(this.me, undefined) : this.catalog.get(peer),
    });
  }

  start(): Promise<void> {
    return this.#parts.start();
  }

  get me(): PeerEntry {
    const { entry } = this.#parts.announcer.current;
    const isCertified = entry.pass === undefined || this.#parts.transport.membership.isRequired;
    return isCertified ? entry : { ...entry, pass: undefined };
  }

  get signedMe(): Uint8Array {
    return this.#parts.announcer.current.bytes;
  }

  get pendingCatalog(): Promise<void> | undefined {
    return this.#parts.firstSync.pending;
  }

  get pendingAnnouncement(): Promise<void> | undefined {
    return this.#parts.announcer.pending;
  }

  get catalog(): Catalog {
    return this.#parts.state.snapshot();
  }

  get stats(): DiscoveryStats {
    return {
      known: this.#parts.state.size,
      connected: this.#parts.transport.connections.value.size,
      suspects: this.#parts.detector.suspects,
      mayBeFirst: this.#parts.mayBeFirst(),
      bootstrapProblems: this.#parts.overlay.bootstrapProblems,
      finderProblems: this.#parts.searches.problems,
      health: this.#parts.detector.health,
      clockAheadMs: this.#parts.clocks.aheadMs,
      wrongClocks: this.#parts.clocks.wrong(),
      identityConflict: this.#parts.guard.conflict,
      ticketProblems: [...this.#keptTickets].flatMap(({ problem }) => problem ?? []),
    };
  }

  wallNow(): number {
    return this.#parts.clocks.nowMs;
  }

  watchMe(): Watch<PeerEntry> {
    return this.#parts.me;
  }

  watch(): Watch<Catalog> {
    return this.#parts.state.watch;
  }

  watchPeers(id: UniqueId, listener: () => void): () => void {
    return this.#watchers.watch(id, listener);
  }

  events(): EventStream<DiscoveryEvent> {
    return this.#parts.events;
  }

  onLiveness(listener: (report: LivenessReport) => void): () => void {
    const own = safeListener(listener);
    this.#parts.livenessListeners.add(own);
    return () => void this.#parts.livenessListeners.delete(own);
  }

  async dial(target: Address | PeerId, options: WaitOptions = {}): Promise<PeerId> {
    const peer = await this.#connect(target, options);
    await this.#parts.syncer.syncWith(peer, options);
    return peer;
  }

  async #connect(target: Address | PeerId, options: WaitOptions): Promise<PeerId> {
    if (!isUniqueId(target)) return this.#parts.transport.connect(target, options);
    const peer = target as PeerId;
    await this.#parts.probes.ping(peer, options.signal ?? this.#parts.scope.signal);
    return peer;
  }

  syncWith(peer: PeerId, options?: WaitOptions): Promise<SyncResult> {
    return this.#parts.syncer.syncWith(peer, options);
  }

  addTags(...tags: string[]): void {
    if (this.#parts.own.addTags(tags)) this.#parts.announcer.announce();
  }

  removeTags(...tags: string[]): void {
    if (this.#parts.own.removeTags(tags)) this.#parts.announcer.announce();
  }

  addTicket(ticket: Ticket): void {
    this.#parts.own.addTicket(ticket, this.wallNow());
    this.#parts.announcer.announce();
  }

  replaceTicket(
    ticket: Ticket,
    isReplaced: (former: Ticket) => boolean = (former) => former.class === ticket.class,
  ): void {
    this.#parts.own.addTicket(ticket, this.wallNow(), isReplaced);
    this.#parts.announcer.announce();
  }

  keepTicket(get: GetTicket, options: KeepTicketOptions = {}): Disposable {
    const kept = new KeptTicket({
      scope: this.#parts.scope,
      wallNow: () => this.wallNow(),
      get,
      options,
      replace: (ticket, former) => {
        if (ticket === undefined) this.removeTickets((held) => held === former);
        else this.replaceTicket(ticket, (held) => held === former);
      },
    });
    this.#keptTickets.add(kept);
    return {
      [Symbol.dispose]: () => {
        kept[Symbol.dispose]();
        this.#keptTickets.delete(kept);
      },
    };
  }

  checkTickets(rules: readonly TicketRules[], onChange: () => void): TicketCheck {
    return this.#ticketChecks.create(rules, onChange);
  }

  removeTickets(isRemoved: (ticket: Ticket) => boolean): void {
    if (this.#parts.own.removeTickets(isRemoved)) this.#parts.announcer.announce();
  }

  revoke(revocation: Uint8Array): Promise<number> {
    return this.#parts.revocations.revoke(revocation);
  }

  advertise(given: Offer): Disposable {
    const offer = { ...given };
    // A hint cannot state that this node is an observer.
    const hinted = 'isObserver' in offer && offer.isObserver ? undefined : offer.id;
    if (this.#parts.own.offer(offer)) this.#parts.announcer.announceOffers(hinted);
    let isHeld = true;
    return {
      [Symbol.dispose]: () => {
        if (!isHeld) return;
        isHeld = false;
        if (this.#parts.own.withdraw(offer.id)) this.#parts.announcer.announceWithdrawal(offer.id);
      },
    };
  }

  claim(options: ClaimOptions): Claim {
    return this.#parts.claims.claim(options);
  }

  pin(peer: PeerId): Disposable {
    return this.#parts.overlay.pin(peer);
  }

  async feed(signed: Uint8Array, from: PeerId = this.#parts.transport.local.peerId): Promise<PeerInfo> {
    // The caller may overwrite its bytes while the signature is checked.
    const bytes = new Uint8Array(signed);
    this.#parts.gossip.receivedElsewhere(bytes);
    const outcome = await this.#parts.validation.take(bytes, from);
    if (outcome !== 'insert' && outcome !== 'update')
      throw new EntryRefusedError(outcome === 'depart' ? 'departed' : outcome);
    this.#parts.overlay.wake();
    const read = readSignedEntry(bytes).entry;
    // The entry in the catalog has been verified, including its pass.
    const { entry = { ...read, pass: undefined }, rttMs } = this.#parts.state.get(read.peer) ?? {};
    return peerInfo(entry, rttMs);
  }

  protected override async onClose(): Promise<void> {
    await this.#parts.announcer.depart().catch((error: Error) => log.error('departing: %s', error.message));
    await this.#parts.scope.close();
    this.#parts.events.close();
    this.#parts.state.close();
    this.#parts.me.close();
  }
}
