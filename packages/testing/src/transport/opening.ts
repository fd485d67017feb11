import { shortId, type WaitOptions, waitFor } from '@mosaik/primitives';
import { type Link, PeerUnreachableError, type Protocol, ProtocolUnsupportedError } from '@mosaik/transport';
import { type ChannelEvents, createLink } from '@mosaik/transport/link';
import { SimChannel } from '../network/channel.ts';
import type { ConnectionSide } from '../network/connection.ts';

/** Size of the messages that negotiate a protocol: one in each direction. */
export const NEGOTIATION_BYTES: number = 120;

/** A link that is being opened. */
export interface Opening {
  readonly side: ConnectionSide;
  /** Fails the opening, because the connection has ended. */
  fail(): void;
}

const IGNORED: ChannelEvents = {
  data: () => false,
  drain: () => undefined,
  remoteEnd: () => undefined,
  closed: () => undefined,
};

/** Opens a link over a connection, which takes one round trip. `openings` contains it until then. */
export function openLink<M>(
  side: ConnectionSide,
  definition: { readonly protocol: Protocol<M>; readonly protocolId: string },
  openings: Set<Opening>,
  options: WaitOptions,
): Promise<Link<M>> {
  const { protocol, protocolId } = definition;
  const lane = protocol.priority;
  return waitFor<Link<M>>(`opening ${protocol.name}`, options.signal, (resolve, reject) => {
    let isOver = false;
    const opening: Opening = { side, fail: () => reject(lostMeanwhile(side)) };
    const accepted = (remote: SimChannel): void => {
      if (isOver) giveUp(side, definition, remote);
      else resolve(joinLink(side, definition, remote));
    };
    const unsupported = (): void => reject(new ProtocolUnsupportedError(side.peer, protocolId));
    openings.add(opening);
    side.onSent();
    const ask = (): void =>
      side.other.endpoint.asked(side.other, { protocolId, lane, accepted, unsupported });
    side.transmit(lane, NEGOTIATION_BYTES, ask, { protocolId, stalledUntilMs: 0 });
    return () => {
      isOver = true;
      openings.delete(opening);
    };
  });
}

function joinLink<M>(
  side: ConnectionSide,
  { protocol, protocolId }: { readonly protocol: Protocol<M>; readonly protocolId: string },
  remote: SimChannel,
): Link<M> {
  return createLink({
    peer: side.peer,
    protocol,
    protocolId,
    direction: 'outbound',
    runtime: side.process.runtime,
    channel: (events) => {
      const own = new SimChannel(side, protocol, events, { protocolId, stalledUntilMs: 0 });
      own.join(remote);
      return own;
    },
  });
}

function giveUp<M>(
  side: ConnectionSide,
  { protocol, protocolId }: { readonly protocol: Protocol<M>; readonly protocolId: string },
  remote: SimChannel,
): void {
  const own = new SimChannel(side, protocol, IGNORED, { protocolId, stalledUntilMs: 0 });
  own.join(remote);
  own.abort('the opening was given up');
}

function lostMeanwhile(side: ConnectionSide): PeerUnreachableError {
  const cause = new Error('the connection was lost while the link was opened');
  return new PeerUnreachableError(shortId(side.peer), [side.other.endpoint.address], { cause });
}
