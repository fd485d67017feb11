import type { PeerInfo } from '@mosaik/discovery';
import { DecodeError, type GroupId, type PeerId, TurnBudget, toError } from '@mosaik/primitives';
import type { Link } from '@mosaik/transport';
import { GroupCode } from '../codes.ts';
import type { BondEnd, BondedGroup } from './bond.ts';
import { BulkQueue } from './bulk-queue.ts';
import { type BondMessage, decodeBondMessage, encodeBondMessage } from './codec.ts';
import type { ConnectionHost } from './connection-host.ts';
import { DetectorChoice } from './detector-choice.ts';
import type { GroupSession } from './group-session.ts';
import { GroupSessions } from './group-sessions.ts';
import { Handshake } from './handshake.ts';
import { Heartbeat } from './heartbeat.ts';
import type { BondRole } from './proof.ts';
import { RateLimit } from './rate-limit.ts';

/** Maximum number of attempts per {@link REFUSALS_WITHIN_MS} to join groups of which this node is not a member. */
const REFUSALS_MAX = 64;
const REFUSALS_WITHIN_MS = 60_000;

const BEAT = encodeBondMessage({ kind: 'beat' });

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
  readonly openedAtMs: number;
  readonly link: Link<Uint8Array>;
  readonly sessions: GroupSessions;
  readonly heartbeat: Heartbeat;
  /** The peer's last catalog entry. It stays when the catalog drops the peer, so that its tickets still expire. */
  info: PeerInfo | undefined;
  readonly #host: ConnectionHost<BondConnection>;
  readonly #handshake: Handshake;
  /** The entry of this node that was last sent to the peer. */
  #reportedEntry: Uint8Array | undefined;
  #bulkLink: Link<Uint8Array> | undefined;
  #bulkQueue: BulkQueue | undefined;
  #isEnded = false;
  #hasBonded = false;
  readonly #detector: DetectorChoice;
  /** Monotonic time at which the last bond ended, or at which the connection was opened. */
  #idleSinceMs: number;
  readonly #refusals: RateLimit;

  constructor(host: ConnectionHost<BondConnection>, link: Link<Uint8Array>) {
    const { runtime } = host.scope;
    this.#host = host;
    this.link = link;
    this.peer = link.peer;
    this.role = link.direction === 'outbound' ? 'dialler' : 'acceptor';
    const own = { self: host.self, instance: host.instance, beatIntervalMs: host.settings.beatIntervalMs };
    this.#handshake = new Handshake({ ...own, runtime, peer: this.peer, role: this.role });
    this.openedAtMs = runtime.now();
    const beat = (): void => void this.#send(BEAT);
    this.heartbeat = new Heartbeat({ runtime, settings: host.settings, beat });
    this.#detector = new DetectorChoice({
      heartbeat: this.heartbeat,
      isListed: () => host.isListed(this.peer),
      setIdle: (isIdle) => {
        link.setIdle(isIdle);
        this.#bulkLink?.setIdle(isIdle);
      },
      reportWatch: (isWatching) => this.#report({ kind: 'watch', isWatching }),
    });
    this.#idleSinceMs = this.openedAtMs;
    this.#refusals = new RateLimit({
      max: REFUSALS_MAX,
      withinMs: REFUSALS_WITHIN_MS,
      nowMs: this.openedAtMs,
    });
    this.sessions = new GroupSessions({
      connection: this,
      runtime,
      onDetector: (before, now) => {
        this.#hasBonded = true;
        this.#idleSinceMs = runtime.now();
        this.#detector.replace(before, now);
        this.reviewDetector();
      },
      send: (frame) => this.#sendControl(frame),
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
    this.#host.scope.spawn('bulk link', () => this.#read(bulkLink, (bytes) => this.#onBulkFrame(bytes)));
    for (const session of this.sessions.all) session.establish();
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
    const { entry } = this.#host;
    if (entry === this.#reportedEntry || this.#isEnded || !this.sessions.areOffered) return;
    this.#reportedEntry = entry;
    this.#report({ kind: 'entry', signed: entry });
  }

  /** Handles everything that depends on time: heartbeats, silence and stalled handshakes. */
  tick(nowMs: number): void {
    const { handshakeTimeoutMs } = this.#host.settings;
    if (this.#isEnded) return;
    if (this.heartbeat.takeSilence(nowMs)) this.#reportOfSilence();
    if (this.#bulkLink === undefined && nowMs - this.openedAtMs > handshakeTimeoutMs) {
      this.fail(GroupCode.Timeout, 'the handshake stalled');
    } else if (this.#detector.needed === undefined && nowMs - this.#idleSinceMs > handshakeTimeoutMs) {
      this.#endIdle();
    } else if (this.#detector.hasPeerFailed) {
      this.#abort('discovery has dropped the peer, and it does not respond');
    } else {
      this.#detector.apply();
      this.heartbeat.tick();
    }
  }

  /** Monotonic time at which the next tick is needed. Only a connection with bonds and a responding peer can do without regular ticks. */
  get tickDueAtMs(): number {
    const { heartbeat } = this;
    const isSteady =
      this.#bulkLink !== undefined && this.#detector.needed !== undefined && !heartbeat.isSilent;
    return isSteady ? heartbeat.tickDueAtMs : Math.min(heartbeat.tickDueAtMs, this.#host.regularTickAtMs);
  }

  /** Call this when the catalog may have added or dropped the peer. */
  reviewDetector(): void {
    if (this.#isEnded) return;
    this.#detector.apply();
    this.#host.ticks.runBy(this.tickDueAtMs);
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

  #abort(reason: string): void {
    this.link.abort(reason);
    this.#bulkLink?.abort(reason);
    this.#finish({ kind: 'lost', code: 0, reason });
  }

  /** Closes a connection on which no group has had a bond for `handshakeTimeoutMs`. If there never was one, the handshake has failed. */
  #endIdle(): void {
    if (this.#hasBonded) this.close(0, 'no group in common');
    else this.fail(GroupCode.Timeout, 'no group was joined');
  }

  #reportOfSilence(): void {
    for (const { bond, group } of this.sessions.all) if (bond !== undefined) group.onSilent(bond);
  }

  async #read(link: Link<Uint8Array>, onFrame: (bytes: Uint8Array) => void): Promise<void> {
    const budget = new TurnBudget(this.#host.scope.runtime);
    const handle = (bytes: Uint8Array): unknown => this.#isEnded || onFrame(bytes);
    try {
      for await (const batch of link.batches()) {
        this.heartbeat.received();
        // The last messages of a peer do not wait. Otherwise a failed send could end a bond before its `leave` is read.
        await budget.forEach(batch, handle, () => this.link.end === undefined);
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

  #onLinkEnded(link: Link<Uint8Array>): void {
    if (this.#isEnded) return;
    const { end } = link;
    if (link !== this.link && end?.kind === 'closed' && end.code === 0) {
      // A peer that closes the connection closes both links. The control link may still deliver its last messages, such as that the member
      // leaves. If that link stays open, `tick` closes the connection, because it has no bulk link.
      this.#bulkLink = undefined;
      this.reviewDetector();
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
    this.sessions.endAll(end);
    this.#host.onEnded(this);
  }

  #onBulkFrame(bytes: Uint8Array): void {
    const message = decodeBondMessage(bytes);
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
      case 'beat':
        if (this.heartbeat.mayBeat) this.#host.ticks.runNow();
        break;
      case 'watch':
        this.heartbeat.watched(message.isWatching);
        this.heartbeat.tick();
        this.reviewDetector();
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
    this.heartbeat.expect(hello);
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
    if (admission === 'unknown') return;
    if (typeof admission === 'object') {
      this.refuse(session.group.id, GroupCode.NotAllowed, admission.refusal);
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
    if (!this.#sendControl(encodeBondMessage(message)) && this.link.end === undefined)
      this.fail(GroupCode.TooMany, 'the peer does not read');
  }

  #sendControl(frame: Uint8Array): boolean {
    this.heartbeat.sent();
    return this.#send(frame);
  }

  #send(frame: Uint8Array): boolean {
    return this.link.end === undefined && !this.#isEnded && this.link.trySendEncoded(frame);
  }
}
