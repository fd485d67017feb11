import type { PeerId as Libp2pPeerId } from '@libp2p/interface';
import { peerIdFromString } from '@libp2p/peer-id';
import type { PeerId } from '@mosaik/primitives';
import { NotAdmittedError, PeerUnreachableError, type UnreachableReason, WrongPeerError } from '../errors.ts';
import type { Address } from '../transport.ts';
import { NO_PASS, NOT_ADMITTED } from './admission/credentials.ts';
import { fromLibp2pPeerId, toLibp2pPeerId } from './keys.ts';

/** The peer id at the end of an address. A relay's peer id further in front does not match. */
const LAST_NAME = /\/p2p\/([^/]+)$/;

/** Appends the peer id, so that a dial reaches this peer or fails. Returns undefined if the address names another peer. */
export function nameAddress(address: Address, peer: PeerId): Address | undefined {
  const name = toLibp2pPeerId(peer).toString();
  const last = LAST_NAME.exec(address)?.[1];
  if (last === undefined) return `${address}/p2p/${name}`;
  return last === name ? address : undefined;
}

/** Returns the peer id in a valid address, or undefined if it has none. */
export function peerNamedIn(address: Address): PeerId | undefined {
  const last = LAST_NAME.exec(address)?.[1];
  return last === undefined ? undefined : fromLibp2pPeerId(peerIdFromString(last) as Libp2pPeerId);
}

/** Errors of Noise and TLS when another peer than expected has answered. */
const WRONG_PEER = /does not match expected remote identity key|Unexpected Peer/;
/**
 * Errors of a handshake in which the other side has closed the connection, as it does without an answer when it refuses a peer. libp2p
 * reports `Encryption failed` for an error without a message.
 */
const REFUSED = /ECONNRESET|EPIPE|EOF|closed|reset|^Encryption failed$/i;

/** libp2p's error for an address that leads to the dialling node itself. */
const SELF = /dial self/;
/** The operating system's error when no process listens. */
const NOT_LISTENING = /ECONNREFUSED/;

/** Converts the error of a failed dial. It has to inspect messages, because libp2p keeps nothing else of errors in a handshake. */
export function dialError(who: string, addresses: readonly Address[], cause: Error): Error {
  const messages = handshakeErrorsOf(cause).map(({ message }) => message);
  if (messages.some((message) => WRONG_PEER.test(message))) return new WrongPeerError(who, { cause });
  const refused = messages.find((message) => message.includes(NO_PASS));
  if (refused !== undefined)
    return new NotAdmittedError(who, {
      cause,
      problem: refused.slice(refused.indexOf(NO_PASS) + NO_PASS.length),
    });
  if (messages.some((message) => message === NOT_ADMITTED || REFUSED.test(message)))
    return new NotAdmittedError(who, { cause });
  return new PeerUnreachableError(who, addresses, { cause, reason: reasonOf(cause) });
}

function handshakeErrorsOf(error: Error): Error[] {
  const inner = error instanceof AggregateError ? error.errors.filter((one) => one instanceof Error) : [];
  return [...(error.name === 'EncryptionFailedError' ? [error] : []), ...inner.flatMap(handshakeErrorsOf)];
}

function reasonOf(cause: Error): UnreachableReason | undefined {
  const messages = messagesOf(cause);
  if (messages.some((message) => SELF.test(message))) return 'self';
  // Without a message, no address was dialled.
  return messages.length > 0 && messages.every((message) => NOT_LISTENING.test(message))
    ? 'refused'
    : undefined;
}

/** Returns the message of an error, or those of all errors in an aggregate. */
function messagesOf(error: Error): string[] {
  if (!(error instanceof AggregateError)) return [error.message];
  return error.errors.flatMap((one) => (one instanceof Error ? messagesOf(one) : [`${one}`]));
}
