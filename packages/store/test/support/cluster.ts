import { createDiscovery, type Discovery, type DiscoveryOptions } from '@mosaik/discovery';
import { createStreams, type Streams } from '@mosaik/streams';
import { createWorld, type Host, type World, type WorldOptions } from '@mosaik/testing';
import type { Transport } from '@mosaik/transport';
import {
  createStore,
  type Replay,
  type ReplayRecord,
  type Store,
  type StoreOptions,
} from '../../src/index.ts';

/** Errors in the stores of the current simulation. */
let background: Error[] = [];

/** Returns the errors in the background so far, which then do not fail the test. */
export function takeErrors(): Error[] {
  return background.splice(0);
}

/** A simulated node with streams and a store. */
export interface Node {
  readonly host: Host;
  readonly transport: Transport;
  readonly discovery: Discovery;
  readonly streams: Streams;
  readonly store: Store;
}

/** Starts a node on a host. */
export async function startNode(
  host: Host,
  { ownLinksPerPeer, ...options }: Partial<DiscoveryOptions> & Pick<StoreOptions, 'ownLinksPerPeer'> = {},
): Promise<Node> {
  const transport = host.transport();
  const discovery = await createDiscovery({ ...options, transport });
  const streams = createStreams({ transport, discovery });
  const store = createStore({
    transport,
    discovery,
    streams,
    ownLinksPerPeer,
    onError: (error, where) =>
      background.push(new Error(`${host.name} ${where}: ${error.message}`, { cause: error })),
  });
  return { host, transport, discovery, streams, store };
}

/** The address of a simulated host. */
export function addressOf(host: Host): string {
  return `sim://${host.name}`;
}

/** Time after which neighbours certainly receive each other's announcements, so that they find what the others offer immediately. */
const GOSSIP_START_MS = 500;

/** Starts nodes with these names, each with the address of the first one. */
export async function startNodes<Name extends string>(
  world: World,
  ...names: readonly Name[]
): Promise<Record<Name, Node>> {
  const nodes: [string, Node][] = [];
  for (const name of names) {
    const first = nodes[0]?.[1];
    const bootstrap = first === undefined ? [] : [addressOf(first.host)];
    nodes.push([name, await startNode(world.host(name), { bootstrap })]);
  }
  await world.sleep(GOSSIP_START_MS);
  return Object.fromEntries(nodes) as Record<Name, Node>;
}

/** Starts the next process on a host, and a node on it. */
export async function restart(node: Node, ...others: readonly Node[]): Promise<Node> {
  if (node.host.isUp) node.host.crash();
  node.host.restart();
  return await startNode(node.host, { bootstrap: others.map(({ host }) => addressOf(host)) });
}

/** Runs a test in a separate simulation, and fails on errors in the background. */
export async function inWorld(options: WorldOptions, test: (world: World) => Promise<void>): Promise<World> {
  const world = createWorld(options);
  background = [];
  await world.run(() => test(world), { maxVirtualMs: 24 * 3_600_000, maxEvents: 200_000_000 });
  if (world.errors.length > 0) throw world.errors[0]?.error ?? new Error('an error in the background');
  if (background[0] !== undefined) throw background[0];
  return world;
}

/** The next records of a replay, up to and including the one that fulfils `isLast`. */
export async function takeUntil<T>(
  replay: Replay<T>,
  isLast: (record: ReplayRecord<T>) => boolean,
): Promise<ReplayRecord<T>[]> {
  const taken: ReplayRecord<T>[] = [];
  for await (const record of replay.records()) {
    taken.push(record);
    if (isLast(record)) break;
  }
  return taken;
}

/** All records until the replay has caught up. */
export function takeToMark<T>(replay: Replay<T>): Promise<ReplayRecord<T>[]> {
  return takeUntil(replay, ({ type }) => type === 'caughtUp');
}

/** The data among records. */
export function dataIn<T>(records: readonly ReplayRecord<T>[]): T[] {
  return records.flatMap((record) => (record.type === 'datum' ? [record.datum] : []));
}

/** The next `count` data. */
export async function takeData<T>(replay: Replay<T>, count: number): Promise<T[]> {
  const data: T[] = [];
  if (count === 0) return data;
  for await (const datum of replay) {
    data.push(datum);
    if (data.length === count) break;
  }
  return data;
}

/** The integers from `from` up to, but not including, `to`. */
export function range(from: number, to: number): number[] {
  return Array.from({ length: to - from }, (_, index) => from + index);
}
