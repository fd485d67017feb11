import { type Codec, DecodeError } from '@mosaik/primitives';
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr';
import { type Protocol, protocol } from '../../protocol.ts';

/** A heartbeat message. Times are in ms of the sender's monotonic clock, so the receiver can only echo them. */
export interface LivenessMessage {
  /** When this beat was sent. */
  readonly sentAtMs: number;
  /** `sentAtMs` of the last beat received from the other side; NaN before the first. */
  readonly echoMs: number;
  /** Time between receiving that beat and sending this one, in ms. */
  readonly heldMs: number;
  /** Time for which the sender wants no beats while the connection is not needed, in ms. Undefined if the beats must continue. */
  readonly restMs?: number | undefined;
  /** Address from which the connection comes. Only in the first beat of the side that has accepted it. */
  readonly seenAt?: Multiaddr | undefined;
}

const BEAT_BYTES = 28;

const heartbeatCodec: Codec<LivenessMessage> = {
  name: 'beat',
  encode(beat) {
    const address = beat.seenAt?.bytes ?? [];
    const bytes = new Uint8Array(BEAT_BYTES + address.length);
    const view = new DataView(bytes.buffer);
    view.setFloat64(0, beat.sentAtMs);
    view.setFloat64(8, beat.echoMs);
    view.setFloat64(16, beat.heldMs);
    view.setInt32(24, beat.restMs ?? -1);
    bytes.set(address, BEAT_BYTES);
    return bytes;
  },
  decode(bytes) {
    if (bytes.length < BEAT_BYTES)
      throw new DecodeError('malformed', `a beat has at least ${BEAT_BYTES} bytes, not ${bytes.length}`);
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    const seenAt = bytes.length === BEAT_BYTES ? undefined : decodeAddress(bytes.slice(BEAT_BYTES));
    const restMs = view.getInt32(24);
    return {
      sentAtMs: view.getFloat64(0),
      echoMs: view.getFloat64(8),
      heldMs: view.getFloat64(16),
      restMs: restMs < 0 ? undefined : restMs,
      seenAt,
    };
  },
};

function decodeAddress(bytes: Uint8Array): Multiaddr {
  try {
    return multiaddr(bytes);
  } catch (cause) {
    throw new DecodeError('malformed', 'the address in a beat is not a multiaddr', { cause });
  }
}

/**
 * Protocol of the liveness link. Each connection has one, opened by the side that dialled. It detects a silent peer, measures the
 * round-trip time, reports the address at which the dialler is seen, and announces when the connection is closed on purpose.
 */
export const livenessProtocol: Protocol<LivenessMessage> = protocol({
  name: 'transport/liveness',
  version: 3,
  codec: heartbeatCodec,
  priority: 'control',
  isBackground: true,
  maxFrameBytes: 1024,
});
