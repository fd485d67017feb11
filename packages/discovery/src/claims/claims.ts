import type { PeerId, UniqueId } from '@mosaik/primitives';
import type { Address } from '@mosaik/transport';

/** State of a claim: the latest answer of the network's arbiter. */
export type ClaimState =
  /** The arbiter has not answered yet. */
  | { readonly kind: 'asking' }
  /** This node has the exclusive right to create what the key stands for. */
  | { readonly kind: 'granted' }
  /** No node has it, and this node has not requested the right to create it. */
  | { readonly kind: 'free' }
  /**
   * No known node has it, but the arbiter may have lost its records. A node could still have it on its disk while it is not running, or in
   * memory on the other side of a partition. The request has to state that it is new.
   */
  | { readonly kind: 'unconfirmed' }
  /** The peers in `by` have it. */
  | { readonly kind: 'held'; readonly by: readonly PeerId[] }
  /** The peers in `by` have it, or may have it, but they cannot be reached. `by` is empty if all of them have restarted without their disks. */
  | { readonly kind: 'away'; readonly by: readonly PeerId[] }
  /** The arbiter cannot be reached at `address`. */
  | { readonly kind: 'unreachable'; readonly address: Address }
  /**
   * The arbiter has just started and grants nothing yet. It waits `waitMs` for running nodes to contact it, and for an answer from
   * `missing` more of its bootstrap addresses.
   */
  | { readonly kind: 'starting'; readonly missing: number; readonly waitMs: number }
  /** The arbiter, the only peer in `by`, grants nothing, because it cannot write its state file. */
  | { readonly kind: 'unrecorded'; readonly by: readonly PeerId[] }
  /** There is no arbiter: no node has bootstrap addresses, and none may decide without them, see `DiscoveryOptions.mayArbitrate`. */
  | { readonly kind: 'undecided' };

/** A claim of this node to something that must exist only once in the network. */
export interface Claim extends Disposable {
  /** The latest answer of the arbiter. */
  readonly state: ClaimState;
  /**
   * States that this node does not have it, and asks the arbiter which peers do. With `isReady`, also requests the right to create it.
   * A granted right is valid until {@link Claim.keep} or {@link Claim.giveUp} is called.
   *
   * With `isNew`, also states that no unknown node can have it. An arbiter that may have lost its records requires this.
   */
  seek(isReady: boolean, isNew?: boolean): void;
  /** States that this node has it now, because it has created it or received it from another peer. */
  keep(): void;
  /** Ends the requests of this node and returns a granted right. */
  giveUp(): void;
}

/** Options of a claim. */
export interface ClaimOptions {
  /** Identifies what is claimed. */
  readonly key: UniqueId;
  /** Whether what this node has of it survives the process, for example on disk. */
  readonly isDurable: boolean;
  /**
   * Whether to disregard peers that have it but cannot be reached. Set it when the operator has decided that their data is lost.
   * Default false.
   */
  readonly ignoresAway?: boolean | undefined;
  /** Called when the state of the claim has changed. */
  readonly onChange: () => void;
  /** Called when discovery has closed, so that the claim gets no further answer. It must not throw. */
  readonly onClose?: (() => void) | undefined;
}

/** One thing that a peer states to have, as listed in its entry. */
export interface Holding {
  /** Identifies the thing. */
  readonly key: UniqueId;
  /** Whether it survives the peer's process, for example on disk. */
  readonly isDurable: boolean;
}
