import type { Connection as Libp2pConnection, Stream } from '@libp2p/interface';
import {
  ClosedError,
  createEventStream,
  createLog,
  createWatch,
  type EventSource,
  type PeerId,
  type Scope,
  type WatchSource,
} from '@mosaik/primitives';
import { limitMessages } from '#platform/encryption';
import { tcpKeepaliveOf } from '#platform/network';
import { FlowControl } from '../../adapter/flow-control.ts';
import { CloseCode } from '../../codes.ts';
import type { ChannelEnd } from '../../link/channel.ts';
import type { LinkEnd } from '../../link/close-reason.ts';
import { createLink } from '../../link/create-link.ts';
import type { Link } from '../../link/link.ts';
import type { Protocol } from '../../protocol.ts';
import type { Address, Connection, DisconnectReason, TransportEvent } from '../../transport.ts';
import type { BulkScheduler } from '../channels/bulk-scheduler.ts';
import { type StreamContext, streamChannel } from '../channels/channel.ts';
import { SendWindow } from '../channels/send-window.ts';
import { createTraffic, type Traffic } from '../channels/traffic.ts';
import { atMost, closeConnection, dropConnection, peerOf, socketOf } from '../connection.ts';
import { relayIn } from '../relay/address.ts';
import { sendPing } from '../yamux/muxer.ts';
import { watchLiveness } from './liveness.ts';
import { type LivenessMessage, livenessProtocol } from './liveness-protocol.ts';
import { smoothedRtt } from './smoothed-rtt.ts';

const log = createLog('transport');

/** Maximum time for closing a liveness link. A peer that is still connected answers within one round trip. */
const CLOSE_MESSAGE_MS = 500;
/** Interval at which a node checks whether it still needs a relayed connection. */
const CHECK_RELAYED_MS = 2_000;

/** A connection with an open liveness link. */
interface MemberConnection {
  readonly connection: Connection;
  readonly raw: Libp2pConnection;
  readonly link: Link<LivenessMessage>;
  readonly scope: Scope;
  /** Smoothed round-trip time. */
  rttMs: number | undefined;
  shortestRttMs: number | undefined;
  reason: DisconnectReason | undefined;
  /** Whether a much newer connection to the peer has opened, and no beat has arrived on this one since. */
  isSuspect?: boolean;
}

/** State that the streams of a connection share. */
type Shared = Pick<StreamContext, 'windows' | 'sendWindow' | 'traffic'>;

interface MembersOptions {
  readonly scope: Scope;
  readonly self: PeerId;
  readonly protocolId: string;
  readonly maxConnections: number;
  readonly silenceMs: number;
  readonly streamWindowBytes: number;
  readonly minSendWindowBytes: number;
  readonly maxHeartbeatRestMs: number;
  readonly scheduler: BulkScheduler;
  /** Called with the address at which a peer sees this node. */
  readonly onSeen: (raw: Libp2pConnection, address: Address) => void;
  readonly onError: (error: unknown) => void;
}

/**
 * The connections to peers of the network. A connection is listed from the time when its liveness link is open until that link or the
 * connection ends.
 */
export class Connections {
  readonly connections: WatchSource<ReadonlyMap<PeerId, Connection>> = createWatch<
    ReadonlyMap<PeerId, Connection>
  >(new Map());
  readonly events: EventSource<TransportEvent> = createEventStream<TransportEvent>();
  readonly #options: MembersOptions;
  readonly #members = new Map<string, MemberConnection>();
  readonly #byPeer = new Map<PeerId, readonly MemberConnection[]>();
  readonly #silent = new WeakSet<Libp2pConnection>();
  readonly #shared = new WeakMap<Libp2pConnection, Shared>();
  #isClosing = false;
  #isClosed = false;
  #wasFull = false;

  constructor(options: MembersOptions) {
    this.#options = options;
  }

  has(raw: Libp2pConnection): boolean {
    return this.#members.has(raw.id);
  }

  /** Returns the connection to use for a peer. */
  connectionTo(peer: PeerId): Libp2pConnection | undefined {
    return this.#preferred(peer)?.raw;
  }

  /** Returns the connection to a peer if it leads through no relay. */
  directConnectionTo(peer: PeerId): Libp2pConnection | undefined {
    const member = this.#preferred(peer);
    return member?.connection.relay === undefined ? member?.raw : undefined;
  }

  rtt(peer: PeerId, kind?: 'shortest'): number | undefined {
    const member = this.#preferred(peer);
    return kind === 'shortest' ? member?.shortestRttMs : member?.rttMs;
  }

  /** Returns the state of a connection that its streams need. */
  contextOf(
    raw: Libp2pConnection,
    { priority, isBackground }: Pick<Protocol<never>, 'priority' | 'isBackground'>,
  ): StreamContext {
    const { onError, scheduler } = this.#options;
    return {
      priority,
      isBackground,
      scheduler,
      onError,
      connectionEnd: () => this.#endOf(raw),
      ...this.#sharedOf(raw),
    };
  }

  #sharedOf(raw: Libp2pConnection): Shared {
    const known = this.#shared.get(raw);
    if (known !== undefined) return known;
    const { scope, streamWindowBytes, minSendWindowBytes: minBytes } = this.#options;
    const rttMs = (): number | undefined => this.#members.get(raw.id)?.shortestRttMs;
    const recentRttMs = (): number | undefined => this.#members.get(raw.id)?.rttMs;
    const windows = new FlowControl({ runtime: scope.runtime, streamWindowBytes, rttMs, recentRttMs });
    const ping = (): void => {
      limitMessages(raw, sendWindow.pieceBytes);
      sendPing(raw, (atMs) => sendWindow.answered(atMs));
    };
    const turnMs = (): number => this.#options.scheduler.othersMs;
    const sendWindow = new SendWindow({ runtime: scope.runtime, rttMs, turnMs, ping, minBytes });
    const shared: Shared = { windows, sendWindow, traffic: createTraffic() };
    this.#shared.set(raw, shared);
    return shared;
  }

  #endOf(raw: Libp2pConnection): Extract<ChannelEnd, { reason: string }> {
    return this.#silent.has(raw)
      ? { kind: 'silent', reason: `nothing was received for ${this.#options.silenceMs} ms` }
      : { kind: 'lost', reason: 'the connection ended unexpectedly' };
  }

  /** Adds a connection. `stream` is the stream of its liveness link, opened by either side. */
  add(raw: Libp2pConnection, stream: Stream): PeerId {
    if (this.#isClosing) throw new ClosedError('the transport is closing');
    const { scope, silenceMs } = this.#options;
    const peer = peerOf(raw);
    const member: MemberConnection = {
      scope: scope.child('member'),
      connection: {
        peer,
        direction: raw.direction,
        address: raw.remoteAddr.toString(),
        relay: relayIn(raw.remoteAddr.toString()),
        openedAtMs: scope.runtime.now(),
      },
      raw,
      link: this.#livenessLink(raw, peer, stream),
      rttMs: undefined,
      shortestRttMs: undefined,
      reason: undefined,
    };
    // The peer may have dialled again because it has lost the other connection, which this side has not noticed.
    this.check(peer);
    // Connections of about the same age come from simultaneous dials.
    for (const other of this.#membersOf(peer))
      other.isSuspect = member.connection.openedAtMs - other.connection.openedAtMs > silenceMs;
    this.#members.set(raw.id, member);
    this.#setMembersOf(peer, [...this.#membersOf(peer), member]);
    const { traffic } = this.#sharedOf(raw);
    const diallerAddress = raw.direction === 'inbound' ? raw.remoteAddr : undefined;
    // libp2p ends a socket after two minutes without data, and beats can be rarer.
    socketOf(raw)?.setTimeout?.(0);
    const keepalive = tcpKeepaliveOf(raw, this.#options.maxHeartbeatRestMs, () => this.#members.size);
    watchLiveness(
      { scope: member.scope, link: member.link, silenceMs, traffic, diallerAddress, keepalive },
      {
        rtt: (rttMs) => {
          member.shortestRttMs = Math.min(rttMs, member.shortestRttMs ?? rttMs);
          member.rttMs = smoothedRtt(member.rttMs, rttMs);
          member.isSuspect = false;
          this.#publish(peer);
        },
        seen: (address) => this.#options.onSeen(raw, `${address}`),
        silent: () => this.#declareSilent(member),
        ended: (end) => this.#onClosing(member, end),
      },
    );
    if (member.connection.relay !== undefined)
      member.scope.every(CHECK_RELAYED_MS, () => this.#closeReplaced(member));
    this.#publish(peer);
    this.#reportLimit();
    return peer;
  }

  /** Applies the short timeout to the connections to a peer until they receive data. */
  check(peer: PeerId): void {
    for (const traffic of this.#trafficWith(peer)) traffic.onActive();
  }

  /** libp2p refuses further connections without an event, and the other nodes do not learn why. */
  #reportLimit(): void {
    const { maxConnections } = this.#options;
    if (this.#wasFull || this.#members.size < maxConnections) return;
    this.#wasFull = true;
    log.alert(
      'this node has %d connections and refuses incoming ones. Remedy: raise transport.maxConnections',
      maxConnections,
    );
  }

  /** Returns the traffic of each connection to a peer. */
  #trafficWith(peer: PeerId): Traffic[] {
    return this.#membersOf(peer).map(({ raw }) => this.#sharedOf(raw).traffic);
  }

  #membersOf(peer: PeerId): readonly MemberConnection[] {
    return this.#byPeer.get(peer) ?? [];
  }

  /** Lists those of the connections to a peer that are still open. */
  #setMembersOf(peer: PeerId, members: readonly MemberConnection[]): void {
    const open = members.filter((member) => this.#members.get(member.raw.id) === member);
    if (open.length === 0) this.#byPeer.delete(peer);
    else this.#byPeer.set(peer, open);
    const all = this.#trafficWith(peer);
    for (const traffic of all) traffic.others = all.filter((other) => other !== traffic);
  }

  #livenessLink(raw: Libp2pConnection, peer: PeerId, stream: Stream): Link<LivenessMessage> {
    return createLink({
      peer,
      protocol: livenessProtocol,
      protocolId: this.#options.protocolId,
      direction: raw.direction,
      runtime: this.#options.scope.runtime,
      // Its frames are not counted as traffic. A beat is skipped only if other links have sent something.
      channel: streamChannel(stream, { ...this.contextOf(raw, livenessProtocol), traffic: createTraffic() }),
    });
  }

  /** Handles libp2p's event for a closed connection. */
  onClose(raw: Libp2pConnection): void {
    const member = this.#members.get(raw.id);
    // Waits one turn of the event loop, so that a close message that arrived in the same read is processed first.
    if (member) this.#options.scope.runtime.yieldTo(() => this.#leave(member, 'lost'));
  }

  /** Announces the end on all connections to a peer, and closes them. */
  async disconnect(peer: PeerId): Promise<void> {
    await Promise.all(this.#membersOf(peer).map((member) => this.#part(member)));
  }

  /** Lets links write their remaining data at once, to one peer or to all. */
  liftSendWindows(peer: PeerId | undefined): void {
    for (const { raw } of peer ? this.#membersOf(peer) : this.#members.values())
      this.#sharedOf(raw).sendWindow.lift();
  }

  /** Disconnects all peers, and stops reporting connections. Relayed connections close before those to their relays. */
  async close(): Promise<void> {
    this.#isClosing = true;
    const members = [...this.#members.values()];
    const isRelayed = ({ connection }: MemberConnection): boolean => connection.relay !== undefined;
    await Promise.all(members.filter(isRelayed).map((member) => this.#part(member)));
    await Promise.all([...this.#members.values()].map((member) => this.#part(member)));
    this.#isClosed = true;
    this.connections.close();
    this.events.close();
  }

  /** Closes a relayed connection if there is a direct one to the same peer, and no link uses the relayed one any more. */
  #closeReplaced(member: MemberConnection): void {
    const isReplaced = this.directConnectionTo(member.connection.peer) !== undefined;
    if (isReplaced && this.#sharedOf(member.raw).traffic.linksInUse === 0) void this.#part(member);
  }

  async #part(member: MemberConnection): Promise<void> {
    member.reason ??= 'closed';
    await atMost(this.#options.scope.runtime, CLOSE_MESSAGE_MS, member.link.close(CloseCode.Done, 'closing'));
    await closeConnection(member.raw);
    this.#leave(member, 'closed');
  }

  #declareSilent(member: MemberConnection): void {
    this.#silent.add(member.raw);
    member.reason ??= 'silent';
    dropConnection(member.raw, 'the peer is silent');
  }

  /** Handles the end of the liveness link while the connection is still open. */
  #onClosing(member: MemberConnection, end: LinkEnd): void {
    // After a local close, `#part` closes the connection, so that the close message is sent first.
    if (end.kind === 'closed' && end.by === 'local') return;
    member.reason ??= reasonOf(end);
    if (!member.scope.isClosing) member.scope.spawn('close', () => closeConnection(member.raw));
  }

  #leave(member: MemberConnection, reason: DisconnectReason): void {
    if (this.#isClosed || !this.#members.delete(member.raw.id)) return;
    member.reason ??= reasonOf(member.link.end) ?? reason;
    const { peer } = member.connection;
    this.#setMembersOf(peer, this.#membersOf(peer));
    this.#publish(peer, member.reason);
    const { scope } = this.#options;
    if (!scope.isClosing) scope.spawn('leave', () => member.scope.close());
  }

  /**
   * Prefers direct connections to relayed ones. If both sides have dialled each other, both use the connection that the node with the smaller
   * id has dialled. A suspect connection is used only if there is no other.
   */
  #preferred(peer: PeerId): MemberConnection | undefined {
    const dialler = this.#options.self < peer ? 'outbound' : 'inbound';
    let preferred: MemberConnection | undefined;
    for (const member of this.#membersOf(peer)) {
      const { connection } = member;
      const isDirect = connection.relay === undefined;
      const isPreferredDirect = preferred !== undefined && preferred.connection.relay === undefined;
      const isBetter = isDirect === isPreferredDirect ? connection.direction === dialler : isDirect;
      if (preferred === undefined || preferred.isSuspect || (isBetter && !member.isSuspect))
        preferred = member;
    }
    return preferred;
  }

  /** Updates `connections` for a peer, and emits an event if it has connected or disconnected. */
  #publish(peer: PeerId, reason: DisconnectReason = 'lost'): void {
    const connection = this.#preferred(peer)?.connection;
    const known = this.connections.value.get(peer);
    if (known === connection) return;
    const next = new Map(this.connections.value);
    if (connection) next.set(peer, connection);
    else next.delete(peer);
    this.connections.set(next);
    if (connection === undefined) this.events.emit({ type: 'disconnected', peer, reason });
    else if (known === undefined) {
      const { direction, address } = connection;
      this.events.emit({ type: 'connected', peer, direction, address });
    }
  }
}

/** Derives why a connection has ended from the end of its liveness link. After a violation, this node closes the connection. */
function reasonOf(end: LinkEnd | undefined): DisconnectReason | undefined {
  if (end?.kind === 'closed' || end?.kind === 'violation') return 'closed';
  return end?.kind === 'silent' ? 'silent' : undefined;
}
