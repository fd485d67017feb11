/**
 * `@mosaik/transport/link`: links over any ordered, reliable byte stream. Use it to adapt another transport. {@link createLink} turns a
 * {@link Channel} into a link with framing, coalescing, backpressure and close codes. {@link OpenLinks} serves links, and
 * {@link AcceptLimiter} limits what peers open.
 */
export { AcceptLimiter } from '../adapter/accept-limiter.ts';
export { FlowControl } from '../adapter/flow-control.ts';
export { networkKeys, rendezvousIds } from '../adapter/network-keys.ts';
export { type AcceptedProtocol, OpenLinks } from '../adapter/open-links.ts';
export { relayProtocol } from '../relay/protocol.ts';
export { DEFAULT_RELAY_LIMITS, Relay } from '../relay/relay.ts';
export { acceptRelayRequests } from '../relay/requests.ts';
export { Reservations } from '../relay/reservations.ts';
export { releaseBuffer } from './buffer-lease.ts';
export { ByteBudget } from './byte-budget.ts';
export {
  type Channel,
  type ChannelEnd,
  type ChannelEvents,
  type ChannelFactory,
  hasOwnBuffer,
  joinLastChunks,
  keptChunk,
  renewedMessage,
} from './channel.ts';
export { lengthOf, splitAt } from './chunks.ts';
export { type CreateLinkOptions, createLink } from './create-link.ts';
export { FRAME_BYTES } from './outbox.ts';
