import { survey, type Topology, topologyOf } from '@mosaik/dashboard';
import type { Network } from 'mosaik';
import { sleep } from 'mosaik/primitives';
import type { Context } from '../context.ts';
import { joinToInspect } from '../node/join.ts';
import { type CountedTopology, frameLines } from '../top/frame.ts';
import { Screen } from '../top/screen.ts';
import { unlessAborted } from '../waiting.ts';

export interface TopOptions {
  /** Refresh interval. */
  readonly intervalMs: number;
  /** Whether to print once and exit. */
  readonly once?: boolean;
}

/** Shows peers, streams and groups live, until Ctrl-C. Prints them once if standard output is not a terminal. */
export async function top(context: Context, options: TopOptions): Promise<void> {
  const { io, console } = context;
  await using network = await joinToInspect(context);
  const isLive = options.once !== true && (console.isJson || console.stdout.isTTY === true);
  const work = isLive ? drawAll(context, network, options) : drawOne(context, network, options);
  await unlessAborted(io.interrupted, work);
}

async function drawOne(context: Context, network: Network, options: TopOptions): Promise<void> {
  // Rates are computed from two surveys.
  const first = await look(context, network);
  await sleep(network.runtime, options.intervalMs, { signal: context.io.interrupted });
  await show(context, await look(context, network, first));
}

async function drawAll(context: Context, network: Network, { intervalMs }: TopOptions): Promise<void> {
  const { io, console, settings } = context;
  using screen = console.isJson ? undefined : new Screen(console.stdout);
  let topology: CountedTopology | undefined;
  while (!io.interrupted.aborted) {
    topology = await look(context, network, topology);
    if (screen === undefined) await show(context, topology);
    else screen.draw(frameLines(settings.network, topology, (text) => console.style('bold', text)));
    await sleep(network.runtime, intervalMs, { signal: io.interrupted });
  }
}

async function look({ io }: Context, network: Network, before?: Topology): Promise<CountedTopology> {
  const topology = topologyOf(await survey(network, io.interrupted, before?.nodes));
  return { ...topology, peerCount: network.discovery.catalog.size };
}

function show({ console, settings }: Context, topology: CountedTopology): Promise<void> {
  const { nodes, streams, groups } = topology;
  const peers = nodes.map(({ peer, inspection, problem }) => ({ peer, inspection, problem }));
  return console.show({ network: settings.network, peers, streams, groups }, () =>
    frameLines(settings.network, topology, (text) => console.style('bold', text)).join('\n'),
  );
}
