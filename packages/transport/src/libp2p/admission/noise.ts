import { generateKeyPairFromSeed } from '@libp2p/crypto/keys';
import type {
  ConnectionEncrypter,
  MessageStream,
  SecureConnectionOptions,
  SecuredConnection,
} from '@libp2p/interface';
import { noise, pureJsCrypto } from '@libp2p/noise';
import type { Runtime } from '@mosaik/primitives';
import { freeNoiseBuffers, hasNoiseCipher } from '#platform/encryption';
import type { Credentials } from './credentials.ts';

const SEED_BYTES = 32;

type NoiseComponents = Parameters<ReturnType<typeof noise>>[0];

/**
 * Creates Noise encryption with credentials. Noise itself presents a handshake key that is created for this process, and the credential
 * binds this key to the node. The credential is sent in `webtransportCerthashes`, the only field for bytes in the handshake's payload.
 */
export async function noiseWithCredentials(
  { peerId, logger, upgrader }: NoiseComponents,
  {
    credentials,
    runtime,
  }: { readonly credentials: Credentials; readonly runtime: Pick<Runtime, 'randomBytes'> },
): Promise<ConnectionEncrypter> {
  const privateKey = await generateKeyPairFromSeed('Ed25519', runtime.randomBytes(SEED_BYTES));
  const credential = await credentials.issue(privateKey.publicKey.raw);
  const create = noise({
    extensions: { webtransportCerthashes: [credential] },
    ...(hasNoiseCipher() ? {} : { crypto: pureJsCrypto }),
  });
  const inner = create({ peerId, logger, upgrader, privateKey });
  const secure =
    (side: 'secureInbound' | 'secureOutbound') =>
    async (
      connection: MessageStream,
      { remotePeer: expected, ...options }: SecureConnectionOptions = {},
    ): Promise<SecuredConnection> => {
      const secured = await inner[side](connection, options);
      const handshakeKey = secured.remotePeer.publicKey?.raw;
      const credential = secured.remoteExtensions?.webtransportCerthashes[0];
      const shown = handshakeKey && { handshakeKey, credential };
      const remotePeer = await credentials.check(shown, expected);
      freeNoiseBuffers(secured.connection);
      return { ...secured, remotePeer };
    };
  return {
    protocol: inner.protocol,
    secureInbound: secure('secureInbound'),
    secureOutbound: secure('secureOutbound'),
  };
}
