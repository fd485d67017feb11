import { compareIds, type PeerId, type Runtime, sample, sleep } from '@mosaik/primitives';
import type { Transport } from '@mosaik/transport';
import { CatalogState } from '../../src/catalog/catalog-state.ts';
import { DiscoveryWiring } from '../../src/node/wiring.ts';
import { degreeFor } from '../../src/overlay/overlay.ts';

/** Time in which nodes open their links for gossip. */
const SETTLE_MS = 2_000;
/** Interval between the rounds in which each node dials one other. 10,000 nodes need nine rounds. */
const ROUND_MS = 5;

/**
 * Starts a node on each transport. All of them know each other, as if they had joined long ago, and share the memory of their catalogs: a node copies only what
 * changes for it. So thousands of nodes fit into one process. Apart from this, they run the same code as any other node.
 *
 * @returns for each node a function that checks whether its catalog contains a peer.
 */
export async function startAcquaintedNodes(
  transports: readonly Transport[],
  runtime: Runtime,
): Promise<((peer: PeerId) => boolean)[]> {
  const catalog = new CatalogState();
  const nodes: DiscoveryWiring[] = [];
  for (const transport of transports) {
    dialFrom(catalog, transport);
    const node = new DiscoveryWiring({ transport, mayArbitrate: false });
    await node.start();
    nodes.push(node);
  }
  // Records that are created together and in order are close in memory, as after a sync. Reading all of them is then several times as fast.
  const entries = nodes.map(({ announcer }) => announcer.current);
  for (const signed of entries.sort((a, b) => compareIds(a.entry.peer, b.entry.peer)))
    catalog.put(signed, transports[0]?.local.peerId);
  // The catalogs are equal, so the nodes need not compare them at each new connection. This would take minutes.
  for (const { state } of nodes) {
    state.share(catalog);
    state.items = () => [];
  }
  await connect(nodes, runtime);
  for (const { state } of nodes) delete (state as Partial<CatalogState>).items;
  return nodes.map(
    ({ state }) =>
      (peer: PeerId) =>
        state.get(peer) !== undefined,
  );
}

/**
 * Connects the nodes to a random graph in which each node has the number of connections that it maintains. They connect within 50 ms, before they begin to
 * dial peers by themselves. The rounds follow each other, because a handshake takes much more memory than a connection.
 */
async function connect(nodes: readonly DiscoveryWiring[], runtime: Runtime): Promise<void> {
  for (let round = 0; round < degreeFor(nodes.length - 1) / 2; round++) {
    const order = sample(runtime, nodes, nodes.length);
    for (const [index, { probes, scope, transport }] of nodes.entries()) {
      const { peerId } = (order[index] as DiscoveryWiring).transport.local;
      if (peerId !== transport.local.peerId)
        scope.spawn('connect', async (signal) => void (await probes.ping(peerId, signal)));
    }
    await sleep(runtime, ROUND_MS);
  }
  await sleep(runtime, SETTLE_MS);
}

/** Sets the addresses of a peer when it is dialled. Those of all peers would need as much memory as the catalogs. */
function dialFrom(catalog: CatalogState, transport: Transport): void {
  const open = transport.open.bind(transport);
  transport.open = (peer: PeerId, protocol, options) => {
    const entry = catalog.get(peer)?.entry;
    if (entry !== undefined && !transport.connections.value.has(peer))
      transport.setAddresses(peer, entry.addresses);
    return open(peer, protocol, options);
  };
}
