import { MosaikError, type PeerId, shortId } from '@mosaik/primitives';
import { describeLinkEnd, type LinkEnd } from './link/close-reason.ts';

/** The link has ended; `end` describes how. Messages that the link had not accepted are not delivered. */
export class LinkEndedError extends MosaikError {
  override readonly name = 'LinkEndedError';
  readonly end: LinkEnd;

  constructor(end: LinkEnd, options?: ErrorOptions) {
    super('ERR_LINK_ENDED', describeLinkEnd(end), options);
    this.end = end;
  }
}

/** The encoded message is larger than the protocol's `maxFrameBytes`. It was not sent, and the link stays open. */
export class FrameTooLargeError extends MosaikError {
  override readonly name = 'FrameTooLargeError';

  constructor(bytes: number, maxFrameBytes: number) {
    super(
      'ERR_FRAME_TOO_LARGE',
      `a message of ${bytes} bytes is over the limit of ${maxFrameBytes}. Send smaller ones, or raise maxFrameBytes of the protocol`,
    );
  }
}

/** More than 1,000 sends already wait for room on the link. The message was not sent. Await each `send`. */
export class TooManyWaitingError extends MosaikError {
  override readonly name = 'TooManyWaitingError';

  constructor(waiting: number) {
    super('ERR_TOO_MANY_WAITING', `${waiting} sends already wait for room on this link: await each of them`);
  }
}

/**
 * Why a peer could not be dialled, if the cause is certain. `refused`: no process listens at any of the addresses. `self`: the address
 * leads to this node. `local`: another peer announced a loopback or link-local address, which was therefore not dialled.
 */
export type UnreachableReason = 'refused' | 'self' | 'local';

/** The peer did not answer at any address, or no address is known. */
export class PeerUnreachableError extends MosaikError {
  override readonly name = 'PeerUnreachableError';
  readonly addresses: readonly string[];
  /** The certain cause, if there is one. Otherwise the peer may be alive behind a network partition. */
  readonly reason: UnreachableReason | undefined;
  /** Whether the address was not dialled, because its source has named too many at which no member answers. */
  readonly isLimited: boolean;

  constructor(
    who: string,
    addresses: readonly string[],
    options?: ErrorOptions & {
      readonly reason?: UnreachableReason | undefined;
      readonly isLimited?: boolean;
    },
  ) {
    const isLimited = options?.isLimited === true;
    const why = isLimited ? ': too many unknown addresses were dialled recently' : triedAt(who, addresses);
    super('ERR_PEER_UNREACHABLE', `cannot reach ${who}${why}${causeOf(options)}`, options);
    this.isLimited = isLimited;
    this.addresses = addresses;
    this.reason = options?.reason;
  }
}

/** The node cannot listen on one of its addresses, for example because another program uses the port. */
export class ListenError extends MosaikError {
  override readonly name = 'ListenError';
  readonly address: string;

  constructor(address: string, reason: string, options?: ErrorOptions) {
    super('ERR_LISTEN', `cannot listen on ${address}: ${reason}`, options);
    this.address = address;
  }
}

/** The node that answers at the address has another peer id than expected. */
export class WrongPeerError extends MosaikError {
  override readonly name = 'WrongPeerError';

  constructor(address: string, options?: ErrorOptions) {
    super(
      'ERR_WRONG_PEER',
      `the node at ${address} has another peer id than the address names. Correct the address, or leave out its part /p2p/…`,
      options,
    );
  }
}

/** The node at the address does not accept this node as a member of its network, or has not proved that it is a member itself. */
export class NotAdmittedError extends MosaikError {
  override readonly name = 'NotAdmittedError';
  /** What is wrong with the membership pass of one of the two nodes, if that is the cause. */
  readonly problem: string | undefined;

  constructor(address: string, options: ErrorOptions & { readonly problem?: string | undefined } = {}) {
    const remedy =
      'Both nodes need the same network name and secret, and a valid pass if the network has an authority';
    super(
      'ERR_NOT_ADMITTED',
      options.problem === undefined
        ? `${address} does not accept this node as a member of its network. ${remedy}. An overloaded node and other programs answer in the same way`
        : `${address} is not connected, because ${options.problem}`,
      options,
    );
    this.problem = options.problem;
  }
}

/** The peer does not support the protocol: it runs another version, or does not accept such links. */
export class ProtocolUnsupportedError extends MosaikError {
  override readonly name = 'ProtocolUnsupportedError';
  readonly peer: PeerId;

  constructor(peer: PeerId, protocolId: string, options?: ErrorOptions) {
    super(
      'ERR_PROTOCOL_UNSUPPORTED',
      `node ${shortId(peer)} does not support ${protocolId}. Run the same version of the program on both nodes`,
      options,
    );
    this.peer = peer;
  }
}

function triedAt(who: string, addresses: readonly string[]): string {
  if (addresses.length === 0) return ': no address is known';
  return addresses.length === 1 && addresses[0] === who ? '' : `: tried ${addresses.join(', ')}`;
}

function causeOf(options: ErrorOptions | undefined): string {
  return options?.cause instanceof Error ? ` (${options.cause.message})` : '';
}
