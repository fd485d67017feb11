import { type Multiaddr, multiaddr } from '@multiformats/multiaddr';
import type { Address } from '../../../transport.ts';
import type * as Node from '../node/names.ts';

/** Returns all addresses unchanged. Browsers find the IP addresses themselves when they connect, and do not report them. */
export class NameResolver implements Pick<Node.NameResolver, keyof Node.NameResolver> {
  trust(): void {}

  async resolve(address: Multiaddr): Promise<readonly Multiaddr[]> {
    return [address];
  }

  /** Rejects if the address is invalid. */
  async nodesAt(address: Address): Promise<readonly Address[]> {
    multiaddr(address);
    return [address];
  }
}
