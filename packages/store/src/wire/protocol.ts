import { bytesCodec, deriveId, type StoreId, type StreamId } from '@mosaik/primitives';
import { type Protocol, protocol } from '@mosaik/transport';

const MIB = 1024 * 1024;

/** Maximum size of a message, as in streams. A block that is larger than usual contains a single datum of almost this size. */
const MESSAGE_BYTES_MAX = 16 * MIB;

/** Maximum size of a request, which consists mostly of a catalog entry of up to 64 KiB. */
const REQUEST_BYTES_MAX = 128 * 1024;

/** Protocol for reading from a store. The reader opens the link and sends requests. */
export const logProtocol: Protocol<Uint8Array> = protocol({
  name: 'store/log',
  version: 7,
  codec: bytesCodec,
  maxFrameBytes: MESSAGE_BYTES_MAX,
  maxRequestBytes: REQUEST_BYTES_MAX,
  // Room for several blocks, so that neither the disk nor the network has to wait for the other.
  sendBufferBytes: 512 * 1024,
  receiveBufferBytes: MIB,
});

/** Id under which the replicas of a stream are advertised in the catalog. */
export function storeIdOf(stream: StreamId): StoreId {
  return deriveId(stream, 'store');
}

/** Id under which the nodes with a view are advertised in the catalog. Another version is another view. */
export function viewIdOf(stream: StreamId, name: string, version: string): StoreId {
  return deriveId(stream, 'view', name, version);
}
