import { bytesCodec } from '@mosaik/primitives';
import { type Protocol, protocol } from '@mosaik/transport';
import { SUBSCRIBE_BYTES_MAX } from './messages.ts';

const MIB = 1024 * 1024;

/** Maximum size of a message. A block that is larger than usual contains a single datum of almost this size. */
const MESSAGE_BYTES_MAX: number = 16 * MIB;

/** Maximum encoded size of a datum. The rest of a message is for smaller data in the same block, and for the definitions of the block. */
export const DATUM_BYTES_MAX: number = MESSAGE_BYTES_MAX - 128 * 1024;

/** Protocol of subscriptions. The consumer opens one link for each. */
export const streamProtocol: Protocol<Uint8Array> = protocol({
  name: 'stream',
  version: 5,
  codec: bytesCodec,
  maxFrameBytes: MESSAGE_BYTES_MAX,
  // Consumers send only the request.
  maxRequestBytes: SUBSCRIBE_BYTES_MAX,
  // Further data waits in the queue of the subscriber, where it is counted and shared with other subscribers.
  sendBufferBytes: 256 * 1024,
  receiveBufferBytes: 512 * 1024,
});
