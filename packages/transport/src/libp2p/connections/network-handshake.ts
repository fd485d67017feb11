import type { Connection as Libp2pConnection, Stream } from '@libp2p/interface';
import { AbortedError, type PeerId, type Scope, shortId, withTimeout } from '@mosaik/primitives';
import { NotAdmittedError, PeerUnreachableError, ProtocolUnsupportedError } from '../../errors.ts';
import type { Membership } from '../../membership/membership.ts';
import { dropConnection, peerOf } from '../connection.ts';
import type { Libp2pNode } from '../node.ts';
import type { Connections } from './connections.ts';

/**
 * Maximum number of connections to one peer. Two are usual if both sides have dialled, and some that are lost may not have been noticed yet.
 * Without a limit, one member could use all `maxConnections`.
 */
const CONNECTIONS_PER_PEER_MAX = 4;

interface JoinsOptions {
  readonly node: Libp2pNode;
  readonly members: Connections;
  readonly membership: Membership;
  readonly scope: Scope;
  /** Protocol id of the liveness link. */
  readonly protocolId: string;
  readonly timeoutMs: number;
}

/**
 * Opens the liveness link of each connection. The side that dialled opens it at once, and the other side waits for it. A connection without
 * one is dropped. The encrypted handshake has already proved that the peer belongs to the network.
 */
export class NetworkHandshake {
  readonly #options: JoinsOptions;
  readonly #joins = new WeakMap<Libp2pConnection, Promise<PeerId>>();

  constructor(options: JoinsOptions) {
    this.#options = options;
  }

  async start(): Promise<void> {
    const { node, members, protocolId } = this.#options;
    node.addEventListener('connection:open', (event) => this.#onOpen(event.detail));
    node.addEventListener('connection:close', (event) => members.onClose(event.detail));
    await node.handle(protocolId, (stream, raw) => this.#onInbound(stream, raw), {
      maxInboundStreams: 1,
      runOnLimitedConnection: true,
    });
  }

  /**
   * Resolves when the liveness link of a connection is open.
   *
   * @throws {ProtocolUnsupportedError} when the peer does not support the version of the liveness protocol.
   * @throws {NotAdmittedError} when the peer closes the connection at once, because it does not accept the pass of this node.
   * @throws {PeerUnreachableError} when the link is not open in time.
   */
  async joined(raw: Libp2pConnection): Promise<PeerId> {
    if (this.#options.members.has(raw)) return peerOf(raw);
    return raw.direction === 'outbound' ? this.#join(raw) : this.#awaitJoin(raw);
  }

  #onOpen(raw: Libp2pConnection): void {
    const { members, scope, timeoutMs } = this.#options;
    this.#dropExcess(raw);
    if (raw.direction === 'outbound') {
      // `joined` reports the error to the caller that dialled. Here the connection only has to be dropped.
      this.#join(raw).catch(() => dropConnection(raw, 'there is no liveness link'));
    } else {
      const timer = scope.after(timeoutMs, () => {
        if (!members.has(raw)) dropConnection(raw, 'there is no liveness link');
      });
      // The timer would keep a closed connection and its buffers in memory.
      raw.addEventListener('close', () => timer.cancel());
    }
  }

  /** Drops the oldest connection to a peer that has just opened one too many. */
  #dropExcess(opened: Libp2pConnection): void {
    const others = this.#options.node.getConnections(opened.remotePeer).filter((raw) => raw !== opened);
    const [oldest] = others.sort((a, b) => a.timeline.open - b.timeline.open);
    if (oldest !== undefined && others.length >= CONNECTIONS_PER_PEER_MAX)
      dropConnection(oldest, `there are more than ${CONNECTIONS_PER_PEER_MAX} connections to this peer`);
  }

  #join(raw: Libp2pConnection): Promise<PeerId> {
    const running = this.#joins.get(raw);
    if (running !== undefined) return running;
    const joining = this.#openLiveness(raw);
    this.#joins.set(raw, joining);
    return joining;
  }

  async #openLiveness(raw: Libp2pConnection): Promise<PeerId> {
    const { members, membership, protocolId, scope, timeoutMs } = this.#options;
    const peer = peerOf(raw);
    const options = { what: 'joining', timeoutMs, signal: scope.signal };
    try {
      return await withTimeout(scope.runtime, options, async (signal) =>
        members.add(raw, await raw.newStream(protocolId, { signal, runOnLimitedConnection: true })),
      );
    } catch (cause) {
      if (cause instanceof AbortedError) throw cause;
      if ((cause as Error).name === 'UnsupportedProtocolError')
        throw new ProtocolUnsupportedError(peer, protocolId, { cause });
      // The dialling side completes the handshake first. If the other side then refuses it, the connection closes here.
      if (raw.status !== 'open')
        throw new NotAdmittedError(raw.remoteAddr.toString(), {
          cause,
          problem: membership.ownProblem?.text,
        });
      throw new PeerUnreachableError(shortId(peer), [raw.remoteAddr.toString()], { cause });
    }
  }

  /** Waits for the liveness link of a connection that the other side has dialled. Fails if the connection closes first. */
  async #awaitJoin(raw: Libp2pConnection): Promise<PeerId> {
    const { members, scope, timeoutMs } = this.#options;
    const peer = peerOf(raw);
    const gone = new AbortController();
    const onGone = (): void => gone.abort();
    raw.addEventListener('close', onGone, { once: true });
    if (raw.status !== 'open') onGone();
    const signal = AbortSignal.any([scope.signal, gone.signal]);
    try {
      const options = { what: 'being joined', timeoutMs, signal };
      await withTimeout(scope.runtime, options, (until) =>
        members.connections.until((live) => live.has(peer), { signal: until }),
      );
      return peer;
    } catch (cause) {
      if (scope.signal.aborted) throw cause;
      throw new PeerUnreachableError(shortId(peer), [raw.remoteAddr.toString()], { cause });
    } finally {
      raw.removeEventListener('close', onGone);
    }
  }

  /** Accepts one liveness link per connection, and only from the side that dialled. */
  #onInbound(stream: Stream, raw: Libp2pConnection): void {
    try {
      if (raw.direction !== 'inbound' || this.#options.members.has(raw))
        throw new Error('a second liveness link');
      this.#options.members.add(raw, stream);
    } catch (error) {
      stream.abort(error as Error);
    }
  }
}
