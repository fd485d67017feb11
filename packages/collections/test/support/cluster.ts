import { createDiscovery, type Discovery } from '@mosaik/discovery';
import { createGroups, type Groups } from '@mosaik/groups';
import { createPausingGroups } from '@mosaik/groups/testing';
import { type Runtime, setLogSink } from '@mosaik/primitives';
import { createWorld, type Host, type World, type WorldOptions } from '@mosaik/testing';
import type { Transport } from '@mosaik/transport';
import { type Collections, createCollections } from '../../src/index.ts';
import { sliceRules } from '../../src/testing.ts';

/** A node that can open collections. */
export interface Node {
  readonly host: Host;
  readonly transport: Transport;
  readonly discovery: Discovery;
  readonly groups: Groups;
  readonly collections: Collections;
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
  await world.run(() => test(world), { maxVirtualMs: 24 * 3_600_000, maxEvents: 200_000_000 });
  if (world.errors.length > 0) throw world.errors[0]?.error ?? new Error('an error in the background');
}

/** Starts a node on a host of this name; the first one of a world is the others' address. */
export async function startNode(
  world: World,
  name: string,
  bootstrap?: readonly string[],
  secretKey?: string,
): Promise<Node> {
  const host = world.hosts.find((known) => known.name === name) ?? world.host(name);
  const others = world.hosts.filter((other) => other !== host).map((other) => `sim://${other.name}`);
  exposeToGuard(host.runtime);
  const transport = host.transport(secretKey === undefined ? {} : { secretKey });
  const discovery = await createDiscovery({ transport, bootstrap: bootstrap ?? others, isNewNetwork: true });
  const groups = (isPausing ? createPausingGroups : createGroups)({ transport, discovery });
  return {
    host,
    transport,
    discovery,
    groups,
    collections: createCollections({ transport, discovery, groups }),
  };
}

/** Lets the determinism guard notice when `apply` schedules work. It only sees globals, which a simulated runtime does not use. */
function exposeToGuard(runtime: Runtime): void {
  const [setTimer, yieldTo] = [runtime.setTimer.bind(runtime), runtime.yieldTo.bind(runtime)];
  runtime.setTimer = (...args) => {
    void performance.timeOrigin;
    return setTimer(...args);
  };
  runtime.yieldTo = (...args) => {
    void performance.timeOrigin;
    yieldTo(...args);
  };
}

/** Runs a test on one node, in a world of its own. */
export function onNode(test: (node: Node) => Promise<void>): Promise<void> {
  return inWorld({ seed: 7 }, async (world) => test(await startNode(world, 'node')));
}
