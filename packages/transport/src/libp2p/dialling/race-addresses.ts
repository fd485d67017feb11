import type { Connection as Libp2pConnection } from '@libp2p/interface';
import type { Runtime } from '@mosaik/primitives';
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr';
import type { NameResolver } from '#platform/names';
import { staggeredRace } from '../../adapter/staggered-race.ts';
import type { Address, AddressSource, DialStep } from '../../transport.ts';
import { dropConnection } from '../connection.ts';
import type { Libp2pNode } from '../node.ts';
import { isRelayed } from '../relay/address.ts';
import { isSecure } from '../websocket/address.ts';
import { ACCEPTED, ANSWERED } from './dial-options.ts';

interface RaceAddressesOptions {
  readonly node: Libp2pNode;
  readonly runtime: Runtime;
  readonly names: NameResolver;
  readonly signal: AbortSignal;
  /** The source of the addresses, unless the user provided them. */
  readonly claimedBy: AddressSource | undefined;
  /** Connects to a peer at an address at a relay. */
  readonly dialRelayed: (address: Address, signal: AbortSignal) => Promise<Libp2pConnection>;
  /** Whether an address may be dialled that a host name resolves to. */
  readonly mayDial: (resolved: Address) => boolean;
  readonly onStep: (step: DialStep) => void;
}

/**
 * Connects to the first of several addresses that completes the handshake. libp2p would try them one after the other, so an unresponsive
 * address could use up the whole timeout.
 */
export function raceAddresses(
  addresses: readonly Address[],
  { node, runtime, names, signal, claimedBy, dialRelayed, mayDial, onStep }: RaceAddressesOptions,
): Promise<Libp2pConnection> {
  const race = <Candidate>(
    candidates: readonly Candidate[],
    until: AbortSignal,
    attempt: (candidate: Candidate, signal: AbortSignal) => Promise<Libp2pConnection>,
  ): Promise<Libp2pConnection> =>
    staggeredRace({
      runtime,
      candidates,
      attempt,
      discard: (late) => dropConnection(late, 'another address was faster'),
      signal: until,
    });
  const onProgress = (step: { readonly type: string }): void => {
    if (step.type === ACCEPTED) onStep('accepted');
    if (step === ANSWERED) onStep('answered');
  };
  const dial = (address: Multiaddr, until: AbortSignal): Promise<Libp2pConnection> =>
    node.services.addresses.dial(address, until, { onProgress });
  return race(addresses, signal, async (text, until) => {
    if (isRelayed(text)) return dialRelayed(text, until);
    const address = multiaddr(text);
    const resolved = await names.resolve(address, { signal: until, claimedBy });
    if (resolved[0] === address) return dial(address, until);
    const allowed = resolved.filter((one) => mayDial(one.toString()));
    // The certificate of an encrypted WebSocket is for the host name.
    return race(isSecure(text) && allowed.length > 0 ? [address] : allowed, until, dial);
  });
}
