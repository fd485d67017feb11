import { createDiscovery, type Discovery } from '@mosaik/discovery';
import type { PeerId } from '@mosaik/primitives';
import { createWorld, type World } from '@mosaik/testing';
import { withLongestEvent } from './longest-event.ts';

/** Interval at which nodes join, in virtual ms. */
const JOIN_EVERY_MS = 5;
const CHECK_EVERY_MS = 10;

/** How long simulated nodes need to form a network, and what it costs. */
export interface Measured {
  /** Time from the last join until all catalogs are equal, in virtual ms. */
  readonly joinMs: number;
  /** Real time for the joins, from the first one until all catalogs are equal. */
  readonly realSeconds: number;
  /** CPU time of this process for the joins. */
  readonly cpuSeconds: number;
  /** Real time of the longest event of any node, in ms. */
  readonly pauseMs: number;
  /** Average traffic of a node from the first join until all catalogs are equal. */
  readonly joining: { readonly messages: number; readonly bytes: number };
}

/** Lets `count` nodes join, each with one random address. */
export async function measureNetwork(count: number, seed: number): Promise<Measured> {
  const world = createWorld({ seed });
  const [beganAtMs, before] = [performance.now(), process.cpuUsage()];
  const joined = await withLongestEvent(world, (unmeasured) => join(world, count, unmeasured));
  const realSeconds = (performance.now() - beganAtMs) / 1_000;
  const { user, system } = process.cpuUsage(before);
  const cpuSeconds = (user + system) / 1_000_000;
  return { ...joined, realSeconds, cpuSeconds };
}

async function join(
  world: World,
  count: number,
  unmeasured: (check: () => boolean) => boolean,
): Promise<Pick<Measured, 'joinMs' | 'joining'>> {
  const nodes: Discovery[] = [];
  for (let index = 0; index < count; index++) {
    const known = Math.floor(world.runtime.random() * index);
    const bootstrap = index > 0 ? [`sim://n${known}`] : [];
    const transport = world.host(`n${index}`).transport();
    nodes.push(await createDiscovery({ transport, bootstrap }));
    if (index + 1 < count) await world.sleep(JOIN_EVERY_MS);
  }
  const lastAtMs = world.now;
  const options = { withinMs: 60_000, what: 'equal catalogs', everyMs: CHECK_EVERY_MS };
  const areEqual = equality(nodes);
  await world.until(() => unmeasured(areEqual), options);
  const { packets, bytes } = world.stats;
  return { joinMs: world.now - lastAtMs, joining: { messages: packets / count, bytes: bytes / count } };
}

/**
 * Returns a function that checks whether all nodes know the newest entries of all others. Nodes for which this was true are checked again
 * only when no other node is left, as comparing a million entries takes longer than the interval between two checks.
 */
function equality(nodes: readonly Discovery[]): () => boolean {
  let behind = [...nodes];
  return () => {
    const truth = new Map(nodes.map(({ me }) => [me.peer, me.version.update]));
    const isEqual = (node: Discovery): boolean => knowsAll(node, truth);
    while (behind.length > 0) {
      if (!isEqual(behind.at(-1) as Discovery)) return false;
      behind.pop();
    }
    behind = nodes.filter((node) => !isEqual(node));
    return behind.length === 0;
  };
}

function knowsAll({ catalog }: Discovery, truth: ReadonlyMap<PeerId, number>): boolean {
  if (catalog.size !== truth.size - 1) return false;
  for (const { peer, version } of catalog) if (truth.get(peer) !== version.update) return false;
  return true;
}
