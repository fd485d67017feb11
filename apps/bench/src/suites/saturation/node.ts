import { Network } from 'mosaik';

/** Creates a node that listens at `address` and announces only `proxy`. Without a proxy, the node does not listen, and connects to `address`. */
export function createNode(secretKey: string, address: string, proxy?: string): Promise<Network> {
  return Network.create('bench', {
    secretKey,
    ...(proxy === undefined
      ? { listen: [], bootstrap: [address] }
      : { listen: [address], transport: { announce: [proxy] } }),
  });
}
