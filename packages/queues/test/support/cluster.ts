import { type Collections, createCollections } from '@mosaik/collections';
import { sliceRules } from '@mosaik/collections/testing';
import { createDiscovery, type Discovery } from '@mosaik/discovery';
import { createGroups } from '@mosaik/groups';
import { createPausingGroups } from '@mosaik/groups/testing';
import { setLogSink } from '@mosaik/primitives';
import { createWorld, type Host, type World, type WorldOptions } from '@mosaik/testing';
import type { Transport } from '@mosaik/transport';
import { createQueues, type Queues } from '../../src/index.ts';

/** A node that can open queues. */
export interface Node {
  readonly host: Host;
  readonly transport: Transport;
  readonly discovery: Discovery;
  readonly collections: Collections;
  readonly queues: Queues;
}

let isPausing = false;

/** Runs a test in which all nodes pause within each command. */
export async function withPauses<T>(test: () => Promise<T>): Promise<T> {
  const rules = { ...sliceRules };
  Object.assign(sliceRules, { minItems: 0, itemsPerSlice: 1 });
  isPausing = true;
  try {
    return await test();
  } finally {
    Object.assign(sliceRules, rules);
    isPausing = false;
  }
}

/** Runs a test in a world of its own, and fails on errors in the background. */
export async function inWorld(options: WorldOptions, test: (world: World) => Promise<void>): Promise<void> {
  const world = createWorld(options);
  setLogSink(({ namespace, message }) => console.log(`${world.now.toFixed(1)} ${namespace} ${message}`));
  await world.run(() => test(world), { maxVirtualMs: 60 * 24 * 3_600_000, maxEvents: 200_000_000 });
  if (world.errors.length > 0) throw world.errors[0]?.error ?? new Error('an error in the background');
}

/** Starts a node on a host with this name. */
export async function startNode(world: World, name: string): Promise<Node> {
  const host = world.hosts.find((known) => known.name === name) ?? world.host(name);
  const others = world.hosts.filter((other) => other !== host).map((other) => `sim://${other.name}`);
  const transport: Transport = host.transport();
  const discovery = await createDiscovery({ transport, bootstrap: others });
  const groups = (isPausing ? createPausingGroups : createGroups)({ transport, discovery });
  const collections = createCollections({ transport, discovery, groups });
  return { host, transport, discovery, collections, queues: createQueues({ collections }) };
}

/** Runs a test on one node, in a world of its own. */
export function onNode(test: (node: Node, world: World) => Promise<void>): Promise<void> {
  return inWorld({ seed: 7 }, async (world) => test(await startNode(world, 'node'), world));
}
