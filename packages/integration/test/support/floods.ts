import { randomBytes } from 'node:crypto';
import { setImmediate } from 'node:timers/promises';
import type { Libp2p, Stream } from '@libp2p/interface';
import { encodeCbor, idToBytes, networkId, type PeerId } from '@mosaik/primitives';
import { multiaddr } from '@multiformats/multiaddr';
import { fn, stream } from 'mosaik';
import { NETWORK } from './nodes.ts';
import { Echo } from './protocols.ts';

export const Ticks = stream<number>('ticks');
export const Double = fn<number, number>('double');

/** Options of `test/programs/flooded.ts`. */
export interface FloodedOptions {
  readonly secrets: readonly string[];
  readonly secretKey: string;
  readonly authorities: readonly PeerId[];
  readonly pass: string;
}

const LINKS = 16;
/** After this number of messages, an attacker opens the link again. */
const MESSAGES_PER_LINK = 1_000;

const ID = new Uint8Array(32);
const EMPTY = new Uint8Array();

const PREFIX = `/mosaik/${networkId(NETWORK)}/`;

function message(kind: number, body: Uint8Array): Uint8Array {
  return Uint8Array.of(kind, ...body);
}

/**
 * The protocols of a node, each with messages that cause work. `n` is the number of the message on its link. docs/wire.md specifies them.
 */
export const FLOODS: Readonly<Record<string, (n: number) => Uint8Array>> = {
  'discovery/claims/2': () => encodeCbor([0, 1, Date.now(), false, Array(1_000).fill([ID, 1]), []]),
  'discovery/gossip/1': () => randomBytes(20),
  'discovery/probe/4': (n) => encodeCbor([n + 1, null, Date.now()]),
  'discovery/revocations/1': () => encodeCbor([0, ID]),
  'discovery/sync/4': () => encodeCbor([0, ID.subarray(0, 8), [EMPTY, EMPTY, 9, ID.subarray(0, 16)]]),
  // The last byte is the request, the number 7.
  'function/4': (n) =>
    message(0x22, Uint8Array.of(0, 0, n >> 8, n, ...idToBytes(Double.id), 0, 0, 255, 255, 0, 7)),
  'groups/bond/6': (n) => message(Math.min(n, 1), new Uint8Array(64)),
  'groups/bulk/1': () => new Uint8Array(60_000),
  'mosaik/inspection/1': () => ID,
  'store/log/7': () => message(1, encodeCbor([idToBytes(Ticks.id), EMPTY, null])),
  'store/log/shared/7': (n) => message(1, Uint8Array.of(1 + (n % 100), ...new Uint8Array(1_000))),
  'stream/5': () => message(1, encodeCbor([idToBytes(Ticks.id), null, EMPTY])),
  'stream/shared/5': (n) => message(1, Uint8Array.of(1 + (n % 100), ...new Uint8Array(1_000))),
  'transport/liveness/3': () => new Uint8Array(28),
  'transport/relay/3': () => message(1, Uint8Array.of(...ID, 0, 0)),
};

function idOf(protocol: string): string {
  return `${PREFIX}${protocol}`;
}

/** Returns the protocols among these that no flood covers. */
export function notFlooded(protocols: readonly string[]): readonly string[] {
  const covered = [`${PREFIX}${Echo.name}/${Echo.version}`, ...Object.keys(FLOODS).map(idOf)];
  return protocols.filter((id) => !covered.includes(id));
}

interface Flood {
  readonly address: string;
  readonly protocol: string;
  readonly signal: AbortSignal;
}

/** Opens links of a protocol and sends messages as fast as possible. Returns their numbers. */
export async function flood(
  attacker: Libp2p,
  { address, protocol, signal }: Flood,
): Promise<{ links: number; messages: number }> {
  const sent = { links: 0, messages: 0 };
  const work = async (): Promise<void> => {
    while (!signal.aborted) {
      try {
        const link = await attacker.dialProtocol(multiaddr(address), idOf(protocol), { signal });
        sent.links++;
        sent.messages += await sendAll(link, protocol, signal);
        link.abort(new Error('the flood continues on another link'));
      } catch {
        // The node has refused the link or closed the connection.
      }
      await setImmediate();
    }
  };
  await Promise.all(Array.from({ length: LINKS }, work));
  return sent;
}

async function sendAll(link: Stream, protocol: string, signal: AbortSignal): Promise<number> {
  let n = 0;
  for (; n < MESSAGES_PER_LINK && link.status === 'open' && !signal.aborted; n++) {
    const payload = FLOODS[protocol]?.(n) ?? EMPTY;
    if (!link.send(withHeader(payload))) await writable(link, signal);
  }
  return n;
}

/** Returns a record with a message, as specified in docs/wire.md. */
function withHeader(payload: Uint8Array): Uint8Array {
  const record = new Uint8Array(4 + payload.length);
  new DataView(record.buffer).setUint32(0, payload.length);
  record.set(payload, 4);
  return record;
}

function writable(link: Stream, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    for (const event of ['drain', 'close'] as const)
      link.addEventListener(event, () => resolve(), { once: true });
    signal.addEventListener('abort', () => resolve(), { once: true });
  });
}
