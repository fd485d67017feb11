import type { Finder } from '@mosaik/discovery';
import { createLog, InvalidArgumentError, type PeerId } from '@mosaik/primitives';
import { type Address, isLoopback, type NetworkSecretLike } from '@mosaik/transport';
import type { Libp2pTransportOptions } from '@mosaik/transport/libp2p';
import { isInvite, parseInvite } from './invite.ts';
import type { NetworkOptions } from './network.ts';

const log = createLog('membership');

/** What a node needs to join a network, from the invite and the options. */
export interface Access {
  readonly name: string;
  readonly secrets: readonly NetworkSecretLike[];
  readonly authorities: readonly PeerId[];
  readonly bootstrap: readonly Address[];
}

/**
 * Combines a network name or an invite with the options.
 *
 * @throws {InvalidArgumentError} when the invite is damaged, the name is empty or looks like the path of an invite, or
 *   there is a pass but no authority.
 */
export function accessOf(nameOrInvite: string, options: NetworkOptions): Access {
  requireNameOrInvite(nameOrInvite);
  const invite = isInvite(nameOrInvite) ? parseInvite(nameOrInvite) : undefined;
  const name = invite?.name ?? nameOrInvite;
  const isIntroducing = options.requirePasses === false;
  const authorities = isIntroducing ? [] : (options.authorities ?? invite?.authorities ?? []);
  if (isIntroducing)
    log.alert(
      'this node accepts nodes without a membership pass. Restart it without that option when all nodes have one',
    );
  else if (options.pass !== undefined && authorities.length === 0)
    throw new InvalidArgumentError('authorities', 'must be given with a membership pass', 'none', {
      remedy:
        'Join with the invite that `mosaik authority init` has changed. Otherwise this node would accept nodes without a pass. To introduce passes in a running network, see the option `requirePasses`',
    });
  return {
    name,
    secrets: [options.secrets ?? invite?.secrets ?? []].flat(),
    authorities,
    bootstrap: [...new Set([...(invite?.addresses ?? []), ...(options.bootstrap ?? [])])],
  };
}

/** Characters of an invite, which are probably not those of a name. */
const PART_OF_INVITE = /invite1\w{20}|[02-9ac-hj-np-z]{80}/i;

/**
 * Rejects the path or a part of an invite. Otherwise the node would create a network with that name, which no other node joins and which is
 * not secret.
 */
function requireNameOrInvite(text: string): void {
  if (typeof text !== 'string')
    throw new InvalidArgumentError('name', 'must be the name of a network, or an invite', text ?? 'nothing');
  if (text === '') throw new InvalidArgumentError('name', 'must not be an empty string', '""');
  if (!isInvite(text) && PART_OF_INVITE.test(text))
    throw new InvalidArgumentError(
      'name',
      'must not contain parts of an invite',
      `${text.length} characters`,
      { remedy: 'Pass the complete invite without other text' },
    );
  if (/[/\\]|\.invite$/.test(text))
    throw new InvalidArgumentError('name', 'must not look like the path of an invite', text, {
      remedy: `Pass its content with Network.create(readFileSync('${text}', 'utf8')), or choose a name without /, \\ and .invite`,
    });
}

/** Transport options through which a node can reach other machines or be reached from them. */
interface ReachOptions extends Pick<Partial<Libp2pTransportOptions>, 'listen'> {
  readonly finders?: readonly Finder[];
  readonly announce?: readonly Address[] | undefined;
  /** Addresses to listen on by default in a network without a secret. */
  readonly loopback: readonly Address[];
}

/**
 * Returns the addresses to listen on. Anyone who reaches a port of a network without a secret can join it. Such a network therefore stays on
 * this machine unless `open` is set.
 *
 * @throws {InvalidArgumentError} when the options would let a network without a secret reach other machines, or when `open` is set for a
 *   network with a secret or an authority.
 */
export function listenAddresses(
  { name, secrets, authorities, bootstrap }: Access,
  { listen, announce = [], finders = [], loopback }: ReachOptions,
  open = false,
): readonly Address[] | undefined {
  const isClosed = secrets.length + authorities.length > 0;
  if (open && isClosed)
    throw new InvalidArgumentError(
      'open',
      'must not be set for a network with a secret or an authority',
      open,
      {
        remedy: 'Leave out `open`, or the secret',
      },
    );
  if (open || isClosed) return listen;
  const addresses = [...(listen ?? []), ...announce, ...bootstrap];
  const beyond = addresses.find((address) => !isLoopback(address)) ?? finders[0]?.name;
  if (beyond === undefined) return listen ?? loopback;
  const requirement =
    `must be given, because ${beyond} reaches beyond this machine and anyone could join` as const;
  throw new InvalidArgumentError('secrets', requirement, `none for network "${name}"`, {
    remedy: 'Join with an invite, which `mosaik bootstrap` creates, or let anyone join with `open: true`',
  });
}
