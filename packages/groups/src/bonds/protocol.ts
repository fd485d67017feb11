import { bytesCodec } from '@mosaik/primitives';
import { type Protocol, protocol } from '@mosaik/transport';

const KIB = 1024;

/**
 * Control messages of all groups that two nodes share: handshakes, catalog entries and small urgent messages. The bond decodes them.
 */
export const bondProtocol: Protocol<Uint8Array> = protocol({
  name: 'groups/bond',
  version: 6,
  codec: bytesCodec,
  priority: 'control',
  maxFrameBytes: 256 * KIB,
  sendBufferBytes: 4 * KIB * KIB,
  receiveBufferBytes: KIB * KIB,
});

/** Large messages: log entries, forwarded commands and catch-up. A bulk link belongs to one connection and ends with it. */
export const bulkProtocol: Protocol<Uint8Array> = protocol({
  name: 'groups/bulk',
  version: 1,
  codec: bytesCodec,
  priority: 'bulk',
  maxFrameBytes: 16 * KIB * KIB,
  sendBufferBytes: 32 * KIB * KIB,
  receiveBufferBytes: 4 * KIB * KIB,
});
