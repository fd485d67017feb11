import {
  type Codec,
  DecodeError,
  decodeCbor,
  encodeCbor,
  ID_BYTES,
  idFromBytes,
  idToBytes,
  type PeerId,
  readInteger,
} from '@mosaik/primitives';
import { type Protocol, protocol } from '@mosaik/transport';

/**
 * Messages on a probe link. The side that opened the link sends `ask`, the other side sends `answer`, and both may send `prune`. `wallMs` is the wall
 * clock of the sender. Sequence numbers start at 1.
 */
export type ProbeMessage =
  /**
   * `[sequence, target or null, clock]`: asks whether the target runs. Without a target, asks the receiver itself. A fourth field `watched`
   * announces that the sender probes the receiver in each interval. It is the number of neighbours for which the sender does so. A fifth
   * field `requester` names the node on whose behalf the sender asks.
   */
  | {
      readonly kind: 'ask';
      readonly sequence: number;
      readonly target: PeerId | undefined;
      readonly wallMs: number;
      readonly watched: number;
      readonly requester?: PeerId | undefined;
    }
  /** `[sequence, true or false, clock]`: states whether the target has answered. A fourth field has the same meaning as in a question. */
  | {
      readonly kind: 'answer';
      readonly sequence: number;
      readonly isAlive: boolean;
      readonly wallMs: number;
      readonly watched: number;
    }
  /** `[0, null]`: announces that the sender closes this connection because it has too many. The sender still runs. */
  | { readonly kind: 'prune' };

const DECODE_OPTIONS = { maxBytes: 160, maxDepth: 2, maxItems: 8, int64: 'number' } as const;

export const probeCodec: Codec<ProbeMessage> = {
  name: 'probe',
  encode(message) {
    switch (message.kind) {
      case 'ask':
        return encodeCbor([
          message.sequence,
          message.target === undefined ? null : idToBytes(message.target),
          message.wallMs,
          ...(message.requester === undefined
            ? watchedField(message.watched)
            : [message.watched, idToBytes(message.requester)]),
        ]);
      case 'answer':
        return encodeCbor([
          message.sequence,
          message.isAlive,
          message.wallMs,
          ...watchedField(message.watched),
        ]);
      case 'prune':
        return encodeCbor([0, null]);
    }
  },
  decode(bytes) {
    const fields = decodeCbor(bytes, DECODE_OPTIONS);
    const [sequence, second, third, fourth, fifth] = Array.isArray(fields) ? fields : [];
    if (sequence === 0 && second === null) return { kind: 'prune' };
    const probe = readProbe(readInteger(sequence), second, readInteger(third), readInteger(fourth ?? 0));
    return probe.kind === 'ask' && fifth !== undefined ? { ...probe, requester: readPeer(fifth) } : probe;
  },
};

/** The field is omitted if the sender does not watch the receiver. */
function watchedField(watched: number): number[] {
  return watched > 0 ? [watched] : [];
}

function readProbe(sequence: number, second: unknown, wallMs: number, watched: number): ProbeMessage {
  if (second === null) return { kind: 'ask', sequence, target: undefined, wallMs, watched };
  if (typeof second === 'boolean') return { kind: 'answer', sequence, isAlive: second, wallMs, watched };
  return { kind: 'ask', sequence, target: readPeer(second), wallMs, watched };
}

function readPeer(field: unknown): PeerId {
  if (field instanceof Uint8Array && field.length === ID_BYTES) return idFromBytes<PeerId>(field);
  throw new DecodeError('schema', `a peer in a probe must be an id of ${ID_BYTES} bytes`);
}

export const probeProtocol: Protocol<ProbeMessage> = protocol({
  name: 'discovery/probe',
  version: 4,
  codec: probeCodec,
  priority: 'control',
  isBackground: true,
  maxFrameBytes: 256,
});
