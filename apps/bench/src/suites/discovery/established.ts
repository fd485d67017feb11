import { createDiscovery } from '@mosaik/discovery';
import { startAcquaintedNodes } from '@mosaik/discovery/simulated';
import type { Metrics, PeerId } from '@mosaik/primitives';
import { createWorld, type Host, type World } from '@mosaik/testing';
import type { Transport } from '@mosaik/transport';
import { withLongestEvent } from './longest-event.ts';

/** Time after which the traffic of the start has ended. */
const SETTLE_MS = 2_000;
/** Each node compares its catalog once in this time. */
const IDLE_MS = 10_000;
/** Number of nodes that join, one after the other. */
const NEWCOMERS = 3;
/** Time after which a node that has joined has compared its catalog with those of its other neighbours, too. */
const JOINED_MS = 1_000;

/** Costs of a network whose nodes know each other. */
export interface Established {
  /** Messages that an idle node receives per second. */
  readonly messages: number;
  /** Bytes that an idle node receives per second. */
  readonly bytes: number;
  /** CPU time of the simulation per node, in % of a core. */
  readonly cpuPercent: number;
  /** Time until a node that joins knows all others, in virtual ms. */
  readonly joinMs: number;
  /** Bytes that a node receives while it joins. */
  readonly joinBytes: number;
  /** Size of the signed entries of all other nodes. */
  readonly catalogBytes: number;
  /** Time from the loss of power of a node until no catalog contains it, in virtual ms. */
  readonly crashMs: number;
  /** Real time of the longest event while nodes join, without garbage collections, in ms. */
  readonly pauseMs: number;
  /** Real time for the whole simulation. */
  readonly realSeconds: number;
  /** Peak memory of the process so far, in MiB. Smaller networks run first. */
  readonly peakMib: number;
}

/** Measures a network of `count` simulated nodes while it is idle, while further nodes join, and when one crashes. */
export async function measureEstablished(count: number, seed: number): Promise<Established> {
  const beganAtMs = performance.now();
  const world = createWorld({ seed });
  const options = { maxEvents: Number.POSITIVE_INFINITY };
  const hosts = Array.from({ length: count }, (_, index) => world.host(`n${index}`));
  const transports = hosts.map((host) => host.transport());
  const catalogs = await world.run(async () => {
    const started = await startAcquaintedNodes(transports, world.runtime);
    await world.sleep(SETTLE_MS);
    return started;
  }, options);
  const { packets, bytes } = world.stats;
  const before = process.cpuUsage();
  await world.run(() => world.sleep(IDLE_MS), options);
  const { user, system } = process.cpuUsage(before);
  const nodeSeconds = (count * IDLE_MS) / 1_000;
  const idle = {
    messages: (world.stats.packets - packets) / nodeSeconds,
    bytes: (world.stats.bytes - bytes) / nodeSeconds,
    cpuPercent: (100 * (user + system)) / 1_000_000 / nodeSeconds,
  };
  const joined = await withLongestEvent(world, () => join(world, count));
  const victim = { host: hosts[0] as Host, peer: (transports[0] as Transport).local.peerId };
  const crashMs = await world.run(() => crash(world, victim, catalogs.slice(1)), options);
  const realSeconds = (performance.now() - beganAtMs) / 1_000;
  return { ...idle, ...joined, crashMs, realSeconds, peakMib: process.resourceUsage().maxRSS / 1_024 };
}

/** Cuts the power of a host. Returns the time until the catalogs of the other nodes no longer contain its node. */
async function crash(
  world: World,
  { host, peer }: { readonly host: Host; readonly peer: PeerId },
  catalogs: readonly ((peer: PeerId) => boolean)[],
): Promise<number> {
  const sinceMs = world.now;
  host.crash({ mode: 'powerLoss' });
  const isRemoved = (): boolean => catalogs.every((contains) => !contains(peer));
  await world.until(isRemoved, { what: 'the removal of a crashed node', everyMs: 10 });
  return world.now - sinceMs;
}

/** Lets nodes join, and returns the averages. */
async function join(
  world: World,
  count: number,
): Promise<Pick<Established, 'joinMs' | 'joinBytes' | 'catalogBytes'>> {
  const sum = { joinMs: 0, joinBytes: 0, catalogBytes: 0 };
  for (let index = 0; index < NEWCOMERS; index++) {
    const known = Math.floor(world.runtime.random() * count);
    const transport = world.host(`newcomer${index}`).transport();
    const sinceMs = world.now;
    const node = await createDiscovery({ transport, bootstrap: [`sim://n${known}`] });
    await world.until(() => node.catalog.size === count + index, { what: 'a full catalog', everyMs: 1 });
    sum.joinMs += world.now - sinceMs;
    await world.sleep(JOINED_MS);
    sum.joinBytes += receivedBytes(transport.metrics);
    sum.catalogBytes += (count + index) * node.signedMe.length;
  }
  const { joinMs, joinBytes, catalogBytes } = sum;
  return {
    joinMs: joinMs / NEWCOMERS,
    joinBytes: joinBytes / NEWCOMERS,
    catalogBytes: catalogBytes / NEWCOMERS,
  };
}

function receivedBytes(metrics: Metrics): number {
  return metrics
    .points('mosaik.link.bytes')
    .filter(({ labels }) => labels['direction'] === 'in')
    .reduce((bytes, { value }) => bytes + Number(value), 0);
}
