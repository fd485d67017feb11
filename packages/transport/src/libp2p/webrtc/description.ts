import { isAllowedFromRelay } from '../dialling/claimed-addresses.ts';

/** Maximum size of a description. Those of browsers have about 1 KB, and 100 bytes for each address. */
export const MAX_DESCRIPTION_BYTES: number = 8 * 1024;

const CANDIDATE = /^a=candidate:\S+ 1 udp \d+ (\S+) (\d+) typ /i;
const IPV4 = /^\d{1,3}(\.\d{1,3}){3}$/;
/** Browsers replace the addresses of a local network by such names, which only this network can resolve. */
const LOCAL_NAME = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}\.local$/i;

/**
 * Decodes the description of a peer. Removes the addresses that this node must not contact, because any member can send any description.
 *
 * @throws {Error} when it does not describe exactly one data channel.
 */
export function decodeDescription(bytes: Uint8Array): string {
  const lines = new TextDecoder().decode(bytes).split(/[\r\n]+/);
  const media = lines.filter((line) => line.startsWith('m='));
  if (media.length !== 1 || !media[0]?.startsWith('m=application '))
    throw new Error('the peer has sent an invalid description');
  return lines.filter((line) => !line.startsWith('a=candidate:') || isAllowed(line)).join('\r\n');
}

function isAllowed(candidate: string): boolean {
  const [, host = '', port] = CANDIDATE.exec(candidate) ?? [];
  // The same rules apply as to the addresses for hole punching.
  if (host.includes(':')) return isAllowedFromRelay(`/ip6/${host}/tcp/${port}`);
  return LOCAL_NAME.test(host) || (IPV4.test(host) && isAllowedFromRelay(`/ip4/${host}/tcp/${port}`));
}
