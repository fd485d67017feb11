import type { PeerId } from '@mosaik/primitives';
import type { World } from '@mosaik/testing';
import { vi } from 'vitest';
import { StoreCode } from '../../src/index.ts';
import { logProtocol } from '../../src/wire/protocol.ts';
import { addressOf, type Node, startNode } from './cluster.ts';

/** Starts a node that has too many requests for the peers in `busyFor`. */
export function startBusyNode(world: World, known: Node, busyFor: ReadonlySet<PeerId>): Promise<Node> {
  const host = world.host('busy');
  const transport = host.transport();
  const accept = transport.accept.bind(transport);
  vi.spyOn(host, 'transport').mockReturnValue(transport);
  vi.spyOn(transport, 'accept').mockImplementation((protocol, handler, options) => {
    const guarded: typeof handler = (link, ...rest) =>
      protocol === logProtocol && busyFor.has(link.peer)
        ? link.close(StoreCode.TooMany)
        : handler(link, ...rest);
    return accept(protocol, guarded, options);
  });
  return startNode(host, { bootstrap: [addressOf(known.host)] });
}
