import { type Liveness, type PeerInfo, TICKET_PENDING } from '@mosaik/discovery';
import { DecodeError, type GroupId, type PeerId, type Timer, TurnBudget, toError } from '@mosaik/primitives';
import type { Link } from '@mosaik/transport';
import { GroupCode } from '../codes.ts';
import type { BondEnd, BondedGroup } from './bond.ts';
import { BulkQueue } from './bulk-queue.ts';
import { type BondMessage, decodeBondMessage, encodeBondMessage } from './codec.ts';
import type { ConnectionHost } from './connection-host.ts';
import { Reassembly } from './fragments.ts';
import type { GroupSession } from './group-session.ts';
import { GroupSessions } from './group-sessions.ts';
import { Handshake } from './handshake.ts';
import type { BondRole } from './proof.ts';
import { bulkProtocol } from './protocol.ts';
import { RateLimit } from './rate-limit.ts';

/** Maximum number of attempts per {@link REFUSALS_WITHIN_MS} to join groups of which this node is not a member. */
const REFUSALS_MAX = 64;
const REFUSALS_WITHIN_MS = 60_000;

/**
 * The connection to a peer, shared by all groups of which both nodes are members. Both sides first exchange hellos with nonces. Then each
 * group is joined separately, with a proof from each side.
 *
 *     opened ─ hello both ways ─▶ greeted ─ bulk link attached ─▶ up ─▶ ended
 *
 * Invariant: a group has a bond only while this side has sent its proof, has verified the other side's proof, and the bulk link is
 * attached.
 */
export class BondConnection {
  readonly peer: PeerId;
  readonly role: BondRole;
  readonly link: Link<Uint8Array>;
  readonly sessions: GroupSessions;
  readonly reassembly: Reassembly = new Reassembly();
  /** See `Bond.suspectedAtMs`. */
  suspectedAtMs: number | undefined;
  /** The peer's last catalog entry. It stays when the catalog drops the peer, so that its tickets still expire. */
  info: PeerInfo | undefined;
  readonly #host: ConnectionHost<BondConnection>;
  readonly #handshake: Handshake;
  /** Revision of the entry of this node that was last sent to the peer. */
  #reportedRevision: number | undefined;
  #bulkLink: Link<Uint8Array> | undefined;
  #bulkQueue: BulkQueue | undefined;
  readonly #bulkLinkAttached = Promise.withResolvers<void>();
  #isEnded = false;
  #hasBonded = false;
  #bonds = 0;
  /** Closes the connection unless it gets a bond, or unless the peer closes the control link after the bulk link. */
  #deadline: Timer | undefined;
  readonly #refusals: RateLimit;

  constructor(host: ConnectionHost<BondConnection>, link: Link<Uint8Array>) {
    const { runtime } = host.scope;
    this.#host = host;
    this.link = link;
    this.peer = link.peer;
    this.role = link.direction === 'outbound' ? 'dialler' : 'acceptor';
    const own = { self: host.self, instance: host.instance };
    this.#handshake = new Handshake({ ...own, runtime, peer: this.peer, role: this.role });
    this.#refusals = new RateLimit({ max: REFUSALS_MAX, withinMs: REFUSALS_WITHIN_MS, nowMs: runtime.now() });
    this.sessions = new GroupSessions({
      connection: this,
      runtime,
      onBonds: (change) => this.#onBonds(change),
      send: (frame) => this.#send(frame),
    });
  }

  get isGreeted(): boolean {
    return this.#handshake.isGreeted;
  }

  get isEnded(): boolean {
    return this.#isEnded;
  }

  get bulkQueue(): BulkQueue | undefined {
    return this.#bulkQueue;
  }

  get bulkLink(): Link<Uint8Array> | undefined {
    return this.#bulkLink;
  }

  /** The token with which the other side expects its bulk link. Set once it has sent its hello. */
  get bulkToken(): Uint8Array | undefined {
    return this.#handshake.bulkToken;
  }

  /** Whether both connections are to the same process of the peer, not to one before and one after a restart. */
  isSameInstance(other: BondConnection): boolean {
    return this.#handshake.isSameInstance(other.#handshake);
  }

  start(): void {
    this.#setDeadline();
    this.#report(this.#handshake.hello);
    this.#host.scope.spawn('bond', () => this.#read(this.link, (bytes) => this.#onFrame(bytes)));
  }

  /** Whether a bulk link with this token belongs to this connection. */
  ownsBulkLink(token: Uint8Array): boolean {
    return this.role === 'acceptor' && this.#bulkLink === undefined && this.#handshake.isOwnToken(token);
  }

  attachBulkLink(bulkLink: Link<Uint8Array>): void {
    if (this.#isEnded || this.#bulkLink !== undefined) {
      void bulkLink.close();
      return;
    }
    this.#bulkLink = bulkLink;
    this.#bulkQueue = new BulkQueue(bulkLink);
    this.link.setIdle(true);
    bulkLink.setIdle(true);
    this.#host.scope.spawn('bulk link', () => this.#read(bulkLink, (bytes) => this.#onBulkFrame(bytes)));
    for (const session of this.sessions.all) session.establish();
    this.#bulkLinkAttached.resolve();
  }

  /** Sends the proof for a group, unless it was already sent. */
  join(group: BondedGroup): void {
    if (!this.isGreeted || this.#isEnded) return;
    const session = this.sessions.of(group);
    if (session.isOffered) return;
    session.isOffered = true;
    const channel = this.#host.channelOf(group);
    const proof = this.#handshake.proofFor(group);
    this.#report({ kind: 'join', channel, group: group.id, ...proof, status: group.status() });
    this.reportEntry();
    session.establish();
  }

  /** Ends the session of a group that this node leaves. */
  leave(group: GroupId, reason: string): void {
    if (this.sessions.get(group) === undefined) return;
    this.#report({ kind: 'leave', group });
    this.sessions.end(group, { kind: 'closed', code: 0, reason });
  }

  /** Ends the session of a group because this node does not accept the peer as a member. */
  refuse(group: GroupId, code: number, reason: string): void {
    this.#host.count(code);
    this.#report({ kind: 'refuse', group, code, reason });
    this.sessions.end(group, { kind: 'refused', code, reason });
    this.#host.onRefused(this, group, { by: 'self', code, reason });
  }

  reportStatus(group: BondedGroup): void {
    const session = this.sessions.get(group.id);
    if (session?.isOffered !== true) return;
    this.#report({ kind: 'status', channel: this.#host.channelOf(group), status: group.status() });
  }

  /** Sends this node's catalog entry if it has changed. Requires that this side has sent a proof for at least one group. */
  reportEntry(): void {
    const { own, revision } = this.#host.entries;
    if (revision === this.#reportedRevision || this.#isEnded || !this.sessions.areOffered) return;
    this.#reportedRevision = revision;
    this.#report({ kind: 'entry', signed: own });
  }

  /**
   * Handles a finding of discovery about the peer. Only the transport ends the connection. Otherwise voters in memory could close without
   * handing over to a member that stalls for less than `silenceMs`.
   */
  onLiveness(liveness: Liveness): void {
    if (liveness === 'alive') {
      this.suspectedAtMs = undefined;
    } else if (this.suspectedAtMs === undefined) {
      this.suspectedAtMs = this.#host.scope.runtime.now();
      this.reportSuspicion();
    }
  }

  reportSuspicion(): void {
    for (const { bond, group } of this.sessions.all) if (bond !== undefined) group.onSuspected(bond);
  }

  /** Closes the connection because the peer misbehaved or did not respond in time. The code is counted. */
  fail(code: number, reason: string): void {
    if (this.#isEnded) return;
    this.#host.count(code);
    this.close(code, reason);
  }

  /** Closes the connection and ends all its bonds. */
  close(code: number, reason: string): void {
    if (this.#isEnded) return;
    void this.link.close(code, reason);
    this.#bulkQueue?.flush();
    void this.#bulkLink?.close(code, reason);
    this.#finish({ kind: code === 0 ? 'closed' : 'refused', code, reason });
  }

  #onBonds(change: 1 | -1): void {
    this.#hasBonded = true;
    this.#bonds += change;
    if (this.#bonds === 0) this.#setDeadline();
    else if (this.#bulkLink !== undefined) this.#deadline?.cancel();
  }

  #setDeadline(): void {
    const { scope, settings } = this.#host;
    this.#deadline?.cancel();
    if (this.#isEnded || scope.isClosing) return;
    this.#deadline = scope.after(settings.handshakeTimeoutMs, () => {
      if (this.#bulkLink === undefined) this.fail(GroupCode.Timeout, 'the handshake stalled');
      else if (this.#hasBonded) this.close(0, 'no group in common');
      else this.fail(GroupCode.Timeout, 'no group was joined');
    });
  }

  async #read(link: Link<Uint8Array>, onFrame: (bytes: Uint8Array) => void): Promise<void> {
    const budget = new TurnBudget(this.#host.scope.runtime);
    const handle = (bytes: Uint8Array): unknown => this.#isEnded || onFrame(bytes);
    // The last messages of a peer do not wait. Otherwise a failed send could end a bond before its `leave` is read.
    const handleAll = (frames: Uint8Array[]): Promise<void> =>
      budget.forEach(frames, handle, () => this.link.end === undefined);
    try {
      for await (const batch of link.batches()) {
        this.suspectedAtMs = undefined;
        await (this.#bulkQueue === undefined
          ? this.#handleBeforeBulkLink(batch, handleAll)
          : handleAll(batch));
        if (this.#isEnded) return;
      }
    } catch (thrown) {
      if (this.#isEnded) return;
      if (thrown instanceof DecodeError) {
        this.fail(GroupCode.Malformed, thrown.message);
        return;
      }
      if (link.end === undefined) throw toError(thrown);
    }
    this.#onLinkEnded(link);
  }

  /** The dialler's bonds begin when it has sent the token of the bulk link, so their first messages can overtake it. They wait for it here. */
  async #handleBeforeBulkLink(
    batch: Uint8Array[],
    handleAll: (frames: Uint8Array[]) => Promise<void>,
  ): Promise<void> {
    const first = batch.findIndex((frame) => decodeBondMessage(frame).kind === 'message');
    if (first >= 0) {
      await handleAll(batch.splice(0, first));
      if (this.sessions.areProven) await Promise.race([this.#bulkLinkAttached.promise, this.link.ended]);
    }
    await handleAll(batch);
  }

  #onLinkEnded(link: Link<Uint8Array>): void {
    if (this.#isEnded) return;
    const { end } = link;
    if (link !== this.link && end?.kind === 'closed' && end.code === 0) {
      // A peer that closes the connection closes both links. The control link may still deliver its last messages, such as that the member
      // leaves. If that link stays open, the connection is closed after the deadline.
      this.#bulkLink = undefined;
      this.#setDeadline();
      return;
    }
    const other = link === this.link ? this.#bulkLink : this.link;
    void other?.close();
    if (end?.kind === 'closed') this.#finish({ kind: 'refused', code: end.code, reason: end.reason });
    else this.#finish({ kind: 'lost', code: 0, reason: end?.reason ?? 'the link has ended' });
  }

  #finish(end: BondEnd): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#deadline?.cancel();
    this.reassembly.clear();
    this.sessions.endAll(end);
    this.#host.onEnded(this);
  }

  #onBulkFrame(bytes: Uint8Array): void {
    // The first fragments can overtake the proof of their group.
    const frame = this.reassembly.take(bytes, this.#hasBonded ? undefined : bulkProtocol.maxFrameBytes);
    if (frame === undefined) return;
    const message = decodeBondMessage(frame);
    if (message.kind !== 'message') throw new DecodeError('schema', `a ${message.kind} on a bulk link`);
    this.sessions.onChannel(message.channel)?.receive(message.payload);
  }

  #onFrame(bytes: Uint8Array): void {
    const message = decodeBondMessage(bytes);
    if (message.kind === 'hello') this.#onHello(message);
    else if (!this.isGreeted) throw new DecodeError('schema', `a ${message.kind} before the hello`);
    else this.#onMessage(message);
  }

  #onMessage(message: Exclude<BondMessage, { kind: 'hello' }>): void {
    switch (message.kind) {
      case 'message':
        this.sessions.onChannel(message.channel)?.receive(message.payload);
        break;
      case 'join':
        this.#onJoin(message);
        break;
      case 'status':
        this.sessions.onChannel(message.channel)?.reported(message.status);
        break;
      case 'entry':
        this.#onEntry(message.signed);
        break;
      case 'leave':
        this.sessions.end(message.group, { kind: 'left', code: 0, reason: 'the member has left' });
        break;
      case 'refuse':
        this.#onRefuse(message);
        break;
    }
  }

  #onHello(hello: BondMessage & { kind: 'hello' }): void {
    this.#handshake.greeted(hello);
    this.#host.onGreeted(this);
  }

  /** Ignores entries of a peer that currently has no proven group. */
  #onEntry(signed: Uint8Array): void {
    if (this.sessions.areProven) this.#host.onEntry(this, signed);
  }

  #onJoin(join: BondMessage & { kind: 'join' }): void {
    const { channel, group: id, signature, status } = join;
    const group = this.#host.group(id);
    if (group === undefined) {
      this.#refuseUnknown(id);
      return;
    }
    if (!this.#handshake.isProven(group, join)) {
      this.fail(GroupCode.WrongProof, 'the proof of the group key is wrong');
      return;
    }
    const session = this.sessions.proven(group, channel);
    session.isSigned = group.writers?.keys === undefined || signature !== undefined;
    session.reported(status);
    this.review(session);
  }

  /** Continues to join a group for which the other side has sent a valid proof, if the peer may be a member. */
  review(session: GroupSession): void {
    if (session.theirChannel === undefined) return;
    const admission = this.#host.admission(session.group, this);
    // Only a new member may wait. An accepted one could otherwise stay after its ticket has expired, by keeping a check pending.
    if (admission === 'unknown' && !session.isOffered) return;
    if (admission === 'unknown' || typeof admission === 'object') {
      const reason = admission === 'unknown' ? TICKET_PENDING : admission.refusal;
      this.refuse(session.group.id, GroupCode.NotAllowed, reason);
      return;
    }
    session.admitted(admission === 'writer');
    this.join(session.group);
    session.establish();
  }

  #refuseUnknown(group: GroupId): void {
    if (this.#host.left.has(group) || this.#refusals.take(this.#host.scope.runtime.now()))
      this.refuse(group, GroupCode.GroupNotFound, 'this node is not in the group');
    else this.fail(GroupCode.TooMany, 'too many requests for unknown groups');
  }

  #onRefuse({ group, code, reason }: BondMessage & { kind: 'refuse' }): void {
    this.sessions.end(group, { kind: 'refused', code, reason });
    this.#host.onRefused(this, group, { by: 'peer', code, reason });
  }

  #report(message: BondMessage): void {
    if (!this.#send(encodeBondMessage(message)) && this.link.end === undefined)
      this.fail(GroupCode.TooMany, 'the peer does not read');
  }

  #send(frame: Uint8Array): boolean {
    return this.link.end === undefined && !this.#isEnded && this.link.trySendEncoded(frame);
  }
}
