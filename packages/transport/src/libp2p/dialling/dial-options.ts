/** Options of libp2p's TCP transport and upgrader. */
export interface DialOptions {
  readonly localPort?: number | undefined;
  /** Whether this side starts the handshake. Default true. */
  readonly initiator?: boolean;
  /** Whether no greeting is sent. */
  readonly skipProtection?: boolean;
  /** Called when the next step begins, such as the handshake. */
  readonly onProgress?: (step: { readonly type: string }) => void;
}

/** The type of libp2p's step at which the socket is connected. */
export const ACCEPTED = 'upgrader:encrypt-outbound-connection';

/** The step of a dial at which the other node has answered the greeting. */
export const ANSWERED = { type: 'mosaik:answered' };
