/**
 * `@mosaik/transport`: network access for all other packages. A {@link Transport} connects to peers, opens typed {@link Link}s for a
 * {@link Protocol}. This entry point contains the interfaces and runs on any platform.
 * `@mosaik/transport/libp2p` implements them over TCP, and `@mosaik/testing` in a simulated network.
 */

export type { NetworkSecretLike } from './adapter/network-keys.ts';
export { hostOf, isAtRelay, isLoopback, withoutPeerId } from './address.ts';
export { CloseCode, describeCloseCode } from './codes.ts';
export { describeReachability } from './describe-reachability.ts';
export {
  FrameTooLargeError,
  LinkEndedError,
  ListenError,
  NotAdmittedError,
  PeerUnreachableError,
  ProtocolUnsupportedError,
  TooManyWaitingError,
  type UnreachableReason,
  WrongPeerError,
} from './errors.ts';
export { type BufferLease, freeWhenSent, leaseBuffer } from './link/buffer-lease.ts';
export { describeLinkEnd, isCleanEnd, type LinkEnd } from './link/close-reason.ts';
export type { Direction, FlushOptions, Link, LinkStats } from './link/link.ts';
export {
  type MemberEndedListener,
  Membership,
  type MembershipOptions,
  type RevocationOutcome,
} from './membership/membership.ts';
export {
  formatPass,
  isPass,
  issuePass,
  type MembershipPass,
  type PassClaims,
  parsePass,
  readPass,
} from './membership/pass.ts';
export { persistRevocations, type RevocationFile } from './membership/persistence.ts';
export type { MembershipProblem, MembershipProblemCode } from './membership/problem.ts';
export { issueRevocation, type Revocation, type RevocationClaims } from './membership/revocation.ts';
export type { Signer, VerifySignature } from './membership/statement.ts';
export { NetworkSecret, networkSecret, randomNetworkSecret } from './network-secret.ts';
export type { PortForwarder, PortForwarderOptions } from './port-forwarder.ts';
export { type Priority, type Protocol, protocol, protocolId } from './protocol.ts';
export { randomSecretKey, SecretKey, secretKey } from './secret-key.ts';
export type {
  AcceptLimits,
  Address,
  AddressSource,
  Connection,
  ConnectOptions,
  DialStep,
  DirectObstacle,
  DisconnectReason,
  LinkHandler,
  LocalPeer,
  Reachability,
  Transport,
  TransportEvent,
} from './transport.ts';
