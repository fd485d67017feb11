import { type Protocol, protocol } from '@mosaik/transport';
import { syncCodec } from './codec.ts';
import { FRAME_BYTES_MAX } from './limits.ts';
import type { SyncMessage } from './message.ts';

export type { SyncMessage } from './message.ts';

/** The protocol that compares catalogs. The side that opens the link starts, see `syncWith` and `serveSync`. */
export const syncProtocol: Protocol<SyncMessage> = protocol({
  name: 'discovery/sync',
  version: 4,
  codec: syncCodec,
  isBackground: true,
  maxFrameBytes: FRAME_BYTES_MAX,
});
