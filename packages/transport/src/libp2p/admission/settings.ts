import type { ConnectionEncrypter } from '@libp2p/interface';
import {
  InvalidArgumentError,
  type NetworkId,
  networkId,
  type Runtime,
  systemRuntime,
} from '@mosaik/primitives';
import type { Libp2pOptions } from 'libp2p';
import { DEFAULT_ENCRYPTION, tlsWithCredentials } from '#platform/encryption';
import { type NetworkSecretLike, networkKeys } from '../../adapter/network-keys.ts';
import type { Membership } from '../../membership/membership.ts';
import { ANSWERED, type DialOptions } from '../dialling/dial-options.ts';
import type { Encryption } from '../options.ts';
import { Credentials } from './credentials.ts';
import { endAnswerLimit, greetingProtector } from './greeting.ts';
import { admissionKeys } from './keys.ts';

/** Options of {@link admissionSettings}. */
export interface AdmissionOptions {
  /** The network's name or id. */
  readonly network: NetworkId | string;
  /** Accepted network secrets, the preferred one first. Without any, the network is open. */
  readonly secrets?: readonly NetworkSecretLike[] | undefined;
  /** Supported encryptions, the preferred one first. Default `['tls', 'noise']`, and in Bun before 1.5 `['noise']`. */
  readonly encryption?: readonly Encryption[] | undefined;
  readonly runtime?: Runtime | undefined;
  /** Checks the passes of peers and provides the pass of this node. Without it, the secret is sufficient. */
  readonly membership?: Membership | undefined;
  /** Called when a connection is refused because the peer has not proved that it belongs to the network. */
  readonly onStranger?: (() => void) | undefined;
  /** Called when another node has proved that it has the private key of this node. */
  readonly onIdentityConflict?: (() => void) | undefined;
  /** Called with the nonce of each greeting of a node that knows the secret. */
  readonly onGreeting?: ((nonce: Uint8Array) => void) | undefined;
}

/**
 * Returns libp2p settings with which a node connects only to members of a network.
 *
 * @throws {InvalidArgumentError} when an option is invalid.
 */
export function admissionSettings({
  network,
  secrets,
  encryption = DEFAULT_ENCRYPTION,
  runtime = systemRuntime,
  membership,
  onStranger,
  onIdentityConflict,
  onGreeting,
}: AdmissionOptions): Required<Pick<Libp2pOptions, 'connectionProtector' | 'connectionEncrypters'>> {
  requireKnown(encryption);
  const shared = {
    keys: networkKeys(networkId(network), secrets).map(admissionKeys),
    runtime,
    membership,
    onStranger,
    onIdentityConflict,
  };
  return {
    connectionProtector: () => greetingProtector({ ...shared, onGreeting }),
    connectionEncrypters: encryption.map((name) => (components) => {
      const credentials = new Credentials({ ...shared, privateKey: components.privateKey });
      return reportingAnswers(encrypters[name](components, { credentials, runtime }));
    }),
  };
}

type AdmissionComponents = Parameters<NonNullable<Libp2pOptions['connectionEncrypters']>[number]>[0];
type CreateEncrypter = (
  components: AdmissionComponents,
  options: { readonly credentials: Credentials; readonly runtime: Runtime },
) => ConnectionEncrypter;

const encrypters: Readonly<Record<Encryption, CreateEncrypter>> = {
  tls: tlsWithCredentials,
  noise: (components, options) =>
    onDemand('/noise', options.credentials, async () =>
      (await import('./noise.ts')).noiseWithCredentials(components, options),
    ),
};

/** libp2p calls the encrypter when the other side has answered for the first time. This reports that step to the dial. */
function reportingAnswers(encrypter: ConnectionEncrypter): ConnectionEncrypter {
  return {
    protocol: encrypter.protocol,
    secureInbound(connection, options) {
      endAnswerLimit(connection);
      return encrypter.secureInbound(connection, options);
    },
    secureOutbound(connection, options) {
      (options as DialOptions | undefined)?.onProgress?.(ANSWERED);
      return encrypter.secureOutbound(connection, options);
    },
  };
}

/** Creates an encrypter when the first connection needs it, and again after the pass has been renewed. */
function onDemand(
  protocol: string,
  credentials: Credentials,
  load: () => Promise<ConnectionEncrypter>,
): ConnectionEncrypter {
  let loading: Promise<ConnectionEncrypter> | undefined;
  let { pass } = credentials;
  const loaded = (): Promise<ConnectionEncrypter> => {
    if (loading === undefined || pass !== credentials.pass) {
      loading = load();
      // A browser may fail to fetch the code, and the next connection then tries again.
      loading.catch(() => {
        loading = undefined;
      });
    }
    pass = credentials.pass;
    return loading;
  };
  return {
    protocol,
    secureInbound: async (connection, options) => (await loaded()).secureInbound(connection, options),
    secureOutbound: async (connection, options) => (await loaded()).secureOutbound(connection, options),
  };
}

/** @throws {InvalidArgumentError} when `names` is not a list of one or both encryptions. */
function requireKnown(names: readonly Encryption[]): void {
  const areKnown = names.every((name) => Object.hasOwn(encrypters, name));
  const areOnce = new Set(names).size === names.length;
  if (names.length > 0 && areKnown && areOnce) return;
  throw new InvalidArgumentError('encryption', "must be one or both of 'noise' and 'tls', each once", names);
}
