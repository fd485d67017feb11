import { toError } from '@mosaik/primitives';
import { ListenError } from '../errors.ts';

/** Causes and remedies by the error code of the system. */
const REASONS: Readonly<Record<string, string>> = {
  EADDRINUSE: 'another program uses this port. Choose another port, or end that program',
  EADDRNOTAVAIL: 'this machine does not have this address. Choose one that it has, or 0.0.0.0 for all',
  EACCES: 'this user may not use this port. Choose a port above 1023',
  ENOTFOUND: 'this host name does not exist. Correct it, or use an IP address',
  EAI_AGAIN: 'this host name cannot be resolved now. Try again, or use an IP address',
};

/** Converts an error of libp2p, which only has a text with one line for each address that failed. */
export function listenErrorOf(thrown: unknown): ListenError {
  const cause = toError(thrown);
  const [, address = 'the given addresses', detail = cause.message] =
    /^\s*(\/\S+): (?:Error: )?(.*)$/m.exec(cause.message) ?? [];
  const code = /\bE[A-Z]+(?:_[A-Z]+)?\b/.exec(detail)?.[0] ?? '';
  // A browser tab has no ports, so its bundle omits the texts.
  const reason = typeof process === 'undefined' ? undefined : REASONS[code];
  return new ListenError(address, reason ?? detail, { cause });
}
