import type { Connection, StreamMuxer } from '@libp2p/interface';
import { tcp } from '@libp2p/tcp';
import { yamux } from '@libp2p/yamux';
import { createWatch, idFromBytes, networkId, type PeerId } from '@mosaik/primitives';
import { type Membership, type MembershipPass, protocolId } from '@mosaik/transport';
import { admissionSettings } from '@mosaik/transport/admission';
import type { Encryption } from '@mosaik/transport/libp2p';
import { multiaddr } from '@multiformats/multiaddr';
import { createLibp2p } from 'libp2p';
import { NETWORK } from './nodes.ts';
import { Echo } from './protocols.ts';

/** An attacker that was a member of the network. */
export interface FormerMember {
  readonly secret: string;
  readonly encryption: Encryption;
  /** Address of the member that is attacked. */
  readonly address: string;
  /** Returns the pass that the attacker presents, given its own peer id. */
  readonly passOf: (peer: PeerId) => Promise<MembershipPass | undefined>;
}

/** Starts libp2p as a node that knows the secret and accepts every peer. */
export async function startBareMember({ secret, encryption, passOf }: Omit<FormerMember, 'address'>) {
  const own = createWatch<MembershipPass | undefined>(undefined);
  const membership = { own, admit: async () => undefined } as unknown as Membership;
  const member = await createLibp2p({
    transports: [tcp()],
    ...admissionSettings({ network: NETWORK, secrets: [secret], encryption: [encryption], membership }),
    streamMuxers: [yamux()],
  });
  own.set(await passOf(idFromBytes<PeerId>(member.peerId.publicKey?.raw ?? new Uint8Array())));
  return member;
}

/** Lists the protocols of a peer with the command `ls` of multistream-select. */
export async function protocolsOf(connection: Connection): Promise<string[]> {
  const stream = await (connection as Connection & { muxer: StreamMuxer }).muxer.createStream();
  stream.send(Buffer.from('\x13/multistream/1.0.0\n\x03ls\n'));
  let answer = '';
  for await (const bytes of stream) {
    answer += Buffer.from(bytes.subarray()).toString('latin1');
    // A length precedes each name. The first name is that of multistream-select itself.
    if (answer.endsWith('\n\n')) return answer.match(/\/[a-z][\w./-]+(?=\n)/g)?.slice(1) ?? [];
  }
  throw new Error('the peer has not listed its protocols');
}

/**
 * Counts the answers of a member to a libp2p node that knows the secret, accepts every peer, and sends requests as soon as its own half of
 * the handshake is done.
 */
export async function countAnswers({ address, ...options }: FormerMember): Promise<number> {
  const attacker = await startBareMember(options);
  try {
    const connection = await attacker.dial(multiaddr(address));
    const answers = await Promise.allSettled([
      protocolsOf(connection),
      connection.newStream(protocolId(networkId(NETWORK), Echo)),
    ]);
    return answers.filter(({ status }) => status === 'fulfilled').length;
  } catch {
    return 0;
  } finally {
    await attacker.stop();
  }
}
