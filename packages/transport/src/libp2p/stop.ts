import type { Libp2pNode } from './node.ts';

/** Internals of libp2p 3.6 that have to be stopped. All members are optional, in case another version lacks them. */
interface Internals {
  readonly components?: {
    readonly addressManager?: { readonly _updatePeerStoreAddresses?: { stop?(): void } };
    readonly connectionManager?: {
      readonly inboundConnectionRateLimiter?: {
        readonly memoryStorage?: { readonly storage?: ReadonlyMap<string, { readonly timeoutId?: Timeout }> };
      };
    };
  };
}

type Timeout = ReturnType<typeof setTimeout>;

/**
 * Stops a node, and the timers that libp2p's `stop()` leaves running: the delayed update of the node's own
 * addresses, and the counters of connections per second. No code of libp2p runs afterwards.
 */
export async function stopNode(node: Libp2pNode): Promise<void> {
  await node.stop();
  const { addressManager, connectionManager } = (node as Internals).components ?? {};
  addressManager?._updatePeerStoreAddresses?.stop?.();
  const counts = connectionManager?.inboundConnectionRateLimiter?.memoryStorage?.storage?.values() ?? [];
  for (const { timeoutId } of counts) clearTimeout(timeoutId);
}
