import { createMdns } from '#platform/mdns';
import type { Finder } from './finder.ts';
import type { OpenSocket } from './multicast.ts';

/**
 * Finds nodes on the local network by multicast DNS.
 *
 * The number of messages does not grow with the network: nodes that search at the same time share one query, and only about
 * three nodes answer it. The catalog then contains the others.
 */
export function mdns(options: { readonly open?: OpenSocket } = {}): Finder {
  return createMdns(options.open);
}
