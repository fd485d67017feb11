import type { Address } from '../../transport.ts';
import { isLocal } from './claimed-addresses.ts';

/** Splits an address with a host name into its kind, the name, and the rest. */
export const NAMED: RegExp = /^\/(dns|dns4|dns6)\/([^/]+)(\/.*)$/;

/** Whether an address contains a host name that could lead to other machines. `localhost` does not. */
export function hasHostName(address: Address): boolean {
  const [, , host] = NAMED.exec(address) ?? [];
  return host !== undefined && !isLocal(address);
}
