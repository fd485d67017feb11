import type { Connection as Libp2pConnection, Stream } from '@libp2p/interface';
import {
  AbortedError,
  InvalidArgumentError,
  type Metrics,
  type NetworkId,
  type PeerId,
  type Runtime,
  shortId,
  withTimeout,
} from '@mosaik/primitives';
import { type AcceptedProtocol, OpenLinks } from '../../adapter/open-links.ts';
import { PeerUnreachableError, ProtocolUnsupportedError } from '../../errors.ts';
import { ByteBudget } from '../../link/byte-budget.ts';
import { createLink } from '../../link/create-link.ts';
import type { Link } from '../../link/link.ts';
import { type Protocol, protocolId } from '../../protocol.ts';
import { streamChannel } from '../channels/channel.ts';
import { reportSent } from '../channels/traffic.ts';
import { peerOf } from '../connection.ts';
import { type Libp2pNode, MAX_STREAMS_PER_PROTOCOL } from '../node.ts';
import type { Connections } from './connections.ts';

interface LinksOptions {
  readonly node: Libp2pNode;
  readonly members: Connections;
  readonly network: NetworkId;
  readonly openTimeoutMs: number;
  /** Maximum size of the incomplete frames on all links that one peer has opened. */
  readonly maxUnfinishedBytes: number;
  readonly runtime: Runtime;
  readonly metrics: Metrics;
  readonly onError: (thrown: unknown, where: string) => void;
}

/** Creates links over libp2p streams, and tracks the open ones. */
export class Links {
  readonly #options: LinksOptions;
  readonly #links: OpenLinks;
  readonly #accepted = new Set<string>();
  readonly #unfinished = new WeakMap<Libp2pConnection, ByteBudget>();

  constructor(options: LinksOptions) {
    this.#options = options;
    const { members, metrics, onError } = options;
    this.#links = new OpenLinks({ metrics, onError, emit: (event) => members.events.emit(event) });
  }

  get all(): readonly Link<unknown>[] {
    return [...this.#links];
  }

  /**
   * Opens a link on a connection.
   *
   * @throws {ProtocolUnsupportedError} when the peer does not support the protocol.
   * @throws {PeerUnreachableError} when the peer does not answer.
   */
  async open<M>(raw: Libp2pConnection, protocol: Protocol<M>, signal?: AbortSignal): Promise<Link<M>> {
    const { runtime, network, openTimeoutMs } = this.#options;
    const id = protocolId(network, protocol);
    const limits = { what: `opening ${protocol.name}`, timeoutMs: openTimeoutMs, signal };
    const { traffic } = this.#options.members.contextOf(raw, protocol);
    // The link counts as active while it opens. Otherwise a dead connection would keep its long timeout, and each attempt would use it.
    if (!protocol.isBackground && ++traffic.linksActive === 1) traffic.onActive();
    // The first probe of a peer opens a link, and is never written if the peer has failed.
    reportSent(traffic);
    return withTimeout(runtime, limits, (until) => this.#negotiate(raw, protocol, until))
      .finally(() => {
        if (!protocol.isBackground) traffic.linksActive--;
      })
      .catch((cause: Error) => {
        if (cause instanceof AbortedError) throw cause;
        if (cause.name === 'UnsupportedProtocolError')
          throw new ProtocolUnsupportedError(peerOf(raw), id, { cause });
        throw new PeerUnreachableError(shortId(peerOf(raw)), [raw.remoteAddr.toString()], { cause });
      });
  }

  /** Creates the link in the same turn in which libp2p returns the stream. Aborts it if the caller has stopped waiting. */
  async #negotiate<M>(raw: Libp2pConnection, protocol: Protocol<M>, signal: AbortSignal): Promise<Link<M>> {
    const stream = await raw.newStream(protocolId(this.#options.network, protocol), {
      runOnLimitedConnection: true,
      maxOutboundStreams: MAX_STREAMS_PER_PROTOCOL,
      signal,
    });
    const link = this.#wrap(protocol, stream, raw);
    if (signal.aborted) link.abort('no longer wanted');
    return link;
  }

  /** Accepts links of a protocol until disposed. */
  accept<M>(accepted: AcceptedProtocol<M>): Disposable {
    const { node, network, onError } = this.#options;
    const { protocol } = accepted;
    const id = protocolId(network, protocol);
    if (this.#accepted.has(id))
      throw new InvalidArgumentError(
        'protocol',
        'must be accepted once per node',
        `"${protocol.name}" again`,
        {
          remedy: 'Dispose the existing one first',
        },
      );
    this.#accepted.add(id);
    const report = (error: unknown): void => onError(error, 'accept');
    const streamOptions = {
      maxInboundStreams: MAX_STREAMS_PER_PROTOCOL,
      maxOutboundStreams: MAX_STREAMS_PER_PROTOCOL,
      runOnLimitedConnection: true,
    };
    const serve = (stream: Stream, raw: Libp2pConnection): void =>
      this.#links.serve(this.#wrap(protocol, stream, raw), accepted);
    node.handle(id, serve, streamOptions).catch(report);
    let isActive = true;
    return {
      [Symbol.dispose]: () => {
        if (isActive && this.#accepted.delete(id)) node.unhandle(id).catch(report);
        isActive = false;
      },
    };
  }

  /** Creates a link over a stream that either side has opened. */
  #wrap<M>(protocol: Protocol<M>, stream: Stream, raw: Libp2pConnection): Link<M> {
    const { members, runtime } = this.#options;
    const link = createLink({
      peer: peerOf(raw),
      protocol,
      protocolId: stream.protocol,
      direction: stream.direction,
      runtime,
      channel: streamChannel(stream, members.contextOf(raw, protocol)),
      unfinished: stream.direction === 'inbound' ? this.#unfinishedOf(raw) : undefined,
    });
    this.#links.add(link, protocol);
    return link;
  }

  #unfinishedOf(raw: Libp2pConnection): ByteBudget {
    const budget = this.#unfinished.get(raw) ?? new ByteBudget(this.#options.maxUnfinishedBytes);
    this.#unfinished.set(raw, budget);
    return budget;
  }

  /** Closes the links of one peer, or of all peers, and waits until the other sides have finished. */
  close(peer: PeerId | undefined, reason: string): Promise<void> {
    this.#options.members.liftSendWindows(peer);
    return this.#links.close(peer, reason);
  }
}
