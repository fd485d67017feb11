import { bytesCodec } from '@mosaik/primitives';
import { type Protocol, protocol } from '@mosaik/transport';
import { FRAME_BYTES_MAX } from './frame.ts';

/** Protocol of calls. A node that calls functions of another one opens one link to it, which carries any number of calls. */
export const callProtocol: Protocol<Uint8Array> = protocol({
  name: 'function',
  version: 4,
  codec: bytesCodec,
  maxFrameBytes: FRAME_BYTES_MAX,
  // Small, because small messages wait behind what the link has accepted. Further parts of large messages wait in the multiplexer.
  sendBufferBytes: 64 * 1024,
  receiveBufferBytes: 512 * 1024,
});
