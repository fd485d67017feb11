import type { Connection as Libp2pConnection } from '@libp2p/interface';
import type { Runtime } from '@mosaik/primitives';
import { AcceptLimiter } from '../../adapter/accept-limiter.ts';
import { peerOf } from '../connection.ts';
import { MAX_STREAMS_PER_PROTOCOL } from '../node.ts';

/** A peer may open the streams of this many seconds at once. With ten seconds, 120 KB of empty streams would stop the node for two. */
const BURST_SECONDS = 2;

/** The member of a Yamux 8.0.16 muxer that {@link StreamLimiter} replaces. Yamux calls it for each stream that the peer opens. */
interface YamuxMuxer {
  incomingStream(id: number): void;
}

/**
 * Closes the connections of peers that open streams too fast. A stream costs the peer 12 bytes and this node up to a millisecond, even if
 * no protocol is negotiated on it.
 */
export class StreamLimiter {
  readonly #limiter: AcceptLimiter;
  readonly #perSecond: number;

  constructor(runtime: Runtime, perSecond: number) {
    this.#perSecond = perSecond;
    const limits = { maxLinks: MAX_STREAMS_PER_PROTOCOL, maxOpensPerSecond: perSecond };
    this.#limiter = new AcceptLimiter(runtime, limits, BURST_SECONDS);
  }

  /** Limits the streams of a new connection. Has no effect if the muxer lacks the expected method. */
  watch(connection: Libp2pConnection): void {
    const { muxer } = connection as { muxer?: Partial<YamuxMuxer> };
    const open = muxer?.incomingStream;
    if (muxer === undefined || open === undefined) return;
    const peer = peerOf(connection);
    muxer.incomingStream = (id) => {
      const leave = this.#limiter.enter(peer);
      // An error thrown here ends the connection.
      if (leave === undefined) throw new Error(`more than ${this.#perSecond} streams a second`);
      leave();
      open.call(muxer, id);
    };
  }
}
