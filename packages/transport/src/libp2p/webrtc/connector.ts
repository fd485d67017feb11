import type { Connection as Libp2pConnection } from '@libp2p/interface';
import { bytesCodec, type PeerId, type Scope, toError, withTimeout } from '@mosaik/primitives';
import { multiaddr } from '@multiformats/multiaddr';
import { isCleanEnd } from '../../link/close-reason.ts';
import type { Link } from '../../link/link.ts';
import { type Protocol, protocol } from '../../protocol.ts';
import type { DirectObstacle, Transport } from '../../transport.ts';
import type { Links } from '../connections/links.ts';
import { toLibp2pPeerId } from '../keys.ts';
import type { Libp2pNode } from '../node.ts';
import type { IceServer } from '../options.ts';
import type { DirectAttempts } from '../relay/direct-attempts.ts';
import { type CreatePeerConnection, WebRtcConnection } from './connection.ts';
import { MAX_DESCRIPTION_BYTES } from './description.ts';

const NONE = new Uint8Array();

/** The dialler sends an offer, and the peer its answer. Both are descriptions for one data channel. */
const webRtcProtocol: Protocol<Uint8Array> = protocol({
  name: 'transport/webrtc',
  codec: bytesCodec,
  maxFrameBytes: MAX_DESCRIPTION_BYTES,
  isBackground: true,
});

interface WebRtcOptions {
  readonly transport: Pick<Transport, 'accept' | 'local'>;
  readonly links: Pick<Links, 'open'>;
  readonly node: Libp2pNode;
  readonly scope: Scope;
  readonly attempts: DirectAttempts;
  readonly iceServers: readonly IceServer[];
  readonly dialTimeoutMs: number;
}

/**
 * Connects browser tabs directly by WebRTC. They exchange their descriptions over a relayed connection, and then perform the usual handshake over a
 * data channel.
 */
export class WebRtcConnector {
  readonly #options: WebRtcOptions;
  /** Undefined on platforms without WebRTC, such as Node. */
  readonly #PeerConnection: CreatePeerConnection | undefined;
  readonly #offered = new WeakSet<Libp2pConnection>();

  constructor(options: WebRtcOptions) {
    this.#options = options;
    const platform = globalThis as unknown as { readonly RTCPeerConnection?: CreatePeerConnection };
    this.#PeerConnection = platform.RTCPeerConnection;
  }

  /** Starts to accept offers. */
  start(): void {
    const { transport } = this.#options;
    if (this.#PeerConnection !== undefined)
      transport.accept(webRtcProtocol, (link) => this.#accept(link), { maxLinks: 1, maxOpensPerSecond: 1 });
  }

  /** Offers a direct connection to a peer, once for each relayed one. */
  offer(relayed: Libp2pConnection, peer: PeerId): void {
    const { links, attempts } = this.#options;
    if (this.#PeerConnection === undefined || this.#offered.has(relayed)) return;
    this.#offered.add(relayed);
    attempts.start(peer, async (signal) =>
      this.#connect(await links.open(relayed, webRtcProtocol, signal), signal),
    );
  }

  async #accept(link: Link<Uint8Array>): Promise<void> {
    const { transport, attempts } = this.#options;
    // If both sides have sent an offer, only the one of the smaller id is answered.
    const replaces = link.peer < transport.local.peerId;
    if (!attempts.start(link.peer, (signal) => this.#connect(link, signal), { replaces })) await link.close();
  }

  async #connect(link: Link<Uint8Array>, signal: AbortSignal): Promise<DirectObstacle | undefined> {
    const { node, scope, dialTimeoutMs } = this.#options;
    const { upgrader } = node.services.addresses;
    const isDialler = link.direction === 'outbound';
    // The rest of the time is left for the handshake.
    const limit = { what: 'connecting by WebRTC', timeoutMs: dialTimeoutMs / 3, signal };
    let connection: WebRtcConnection | undefined;
    try {
      const created = this.#create(link);
      connection = created;
      await withTimeout(scope.runtime, limit, async (until) => {
        if (isDialler) await link.send(await created.describe());
        const description = (await link.receive({ signal: until })) ?? NONE;
        if (isDialler) await created.accept(description);
        else await link.send(await created.describe(description));
        await created.opened;
      });
      const options = { signal, skipProtection: true };
      await (isDialler
        ? upgrader.upgradeOutbound(created, options)
        : upgrader.upgradeInbound(created, options));
      return undefined;
    } catch (thrown) {
      const error = toError(thrown);
      connection?.abort(error);
      // Nothing is known if the peer has disconnected.
      if (error.name === 'TimeoutError' && (link.end === undefined || isCleanEnd(link.end))) return 'webRtc';
      throw error;
    } finally {
      void link.close();
    }
  }

  #create({ peer, direction }: Link<Uint8Array>): WebRtcConnection {
    const { node, scope, iceServers, dialTimeoutMs } = this.#options;
    if (this.#PeerConnection === undefined) throw new Error('this platform has no WebRTC');
    return new WebRtcConnection({
      peerConnection: new this.#PeerConnection({ iceServers }),
      gatherMs: dialTimeoutMs / 10,
      direction,
      remoteAddr: multiaddr(`/webrtc/p2p/${toLibp2pPeerId(peer)}`),
      runtime: scope.runtime,
      log: node.logger.forComponent('libp2p:webrtc'),
    });
  }
}
