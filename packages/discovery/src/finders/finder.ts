import type { Runtime, UniqueId, Watch } from '@mosaik/primitives';
import type { Address } from '@mosaik/transport';

/** Options of one search. */
export interface FindOptions {
  readonly runtime: Runtime;
  /** Aborted when the search should end. */
  readonly signal: AbortSignal;
}

/**
 * Finds nodes of the network when no address of one is known. {@link dns} and {@link mdns} are finders, and `@mosaik/mainline` contains another one.
 *
 * The rendezvous id is derived from the name of the network and its secret, which it does not reveal. All members of a network use the same one.
 */
export interface Finder {
  /** Name of the finder in `why()` and logs. */
  readonly name: string;
  /**
   * Whether all nodes that use this finder get the same addresses, because an operator maintains them. The addresses are then treated like those
   * in `bootstrap`: the node at the smallest one decides which member founds a group. Default false: the addresses come from unknown hosts, and
   * only a limited number of them is dialled.
   */
  readonly isAuthoritative?: boolean;
  /** Searches once, and yields addresses at which nodes of the network may be. */
  find(rendezvous: UniqueId, options: FindOptions): AsyncIterable<Address>;
  /** Publishes the addresses of this node until disposed. An authoritative finder must not have this method. */
  announce?(
    rendezvous: UniqueId,
    addresses: Watch<readonly Address[]>,
    options: Pick<FindOptions, 'runtime'>,
  ): Disposable;
}
