/** The server or client of a slow path: `member.ts LOAD ROLE ADDRESS [PROXY]`. With a proxy, it listens at the address. Otherwise it connects to it. */
import { fn, lock, map, stream } from 'mosaik';
import { reportReady } from '../../child.ts';
import { atRate } from '../../in-flight.ts';
import { watchPauses } from '../../pauses.ts';
import { percentile } from '../../result.ts';
import { type FlowName, flows, type Tally } from './flows.ts';
import { loads } from './loads.ts';
import { createNode } from './node.ts';
import type { Figures } from './suite.ts';

const CALLS_PER_SECOND = 10;
const Echo = fn<number, number>('echo');
/** The server repeats each request as a tick. */
const Requests = stream<number>('requests');
const Ticks = stream<number>('ticks');

const [load = '', role = '', address = '', proxy] = process.argv.slice(2);
const isServer = role === 'server';
const node = await createNode(role, address, proxy);
if (isServer) {
  const ticks = node.streams.producer(Ticks);
  node.functions.handler(Echo, (value) => value);
  node.streams
    .consumer(Requests)
    .readable.pipeTo(ticks.writable)
    .catch(() => {});
}
const shared = await node.collections.open(lock('shared'));
const small = await node.collections.open(map<number>('small'));
const tally: Tally = { receivedBytes: 0, failures: 0 };
let prepared: (() => Promise<void>)[] = [];
let tick = async (_: number): Promise<unknown> => undefined;

/** Prepares this node's ends of the flows that a node sends. */
function prepareFlowsOf(sender: 'server' | 'client') {
  return Object.entries(loads[load]?.[sender] ?? {}).flatMap(([kind, length]) => {
    const prepare = flows[kind as FlowName][sender === role ? 'sender' : 'receiver'];
    return Array.from({ length }, (_, index) => prepare({ node, tally, name: `${sender} ${kind} ${index}` }));
  });
}

watchPauses();
reportReady('', {
  async prepare() {
    prepared = await Promise.all([...prepareFlowsOf('server'), ...prepareFlowsOf('client')]);
  },
  /** Runs after `prepare`, so that the ticks share a link with the busy streams if there are many. */
  async prepareProbes() {
    const [requests, ticks] = [node.streams.producer(Requests), node.streams.consumer(Ticks)];
    tick = (value) => Promise.all([requests.send(value), ticks.receive()]);
    await tick(0);
    (await shared.acquire()).signal.addEventListener('abort', () => tally.failures++);
    await node.functions.caller(Echo)(0);
  },
  async run() {
    for (const run of prepared) void run();
  },
  failures: async () => tally.failures,
  async measure(seconds = 0): Promise<Omit<Figures, 'failures'>> {
    const echo = node.functions.caller(Echo);
    const startedAt = performance.now();
    const [calls, writes, datums] = await Promise.all([
      atRate(CALLS_PER_SECOND, seconds, (index) => echo(index)),
      atRate(CALLS_PER_SECOND, seconds, (index) => small.set('key', index)),
      atRate(CALLS_PER_SECOND, seconds, tick),
    ]);
    const rate = tally.receivedBytes / (performance.now() - startedAt);
    return {
      rate,
      'call-p99': percentile(calls, 0.99),
      'write-p99': percentile(writes, 0.99),
      'datum-p99': percentile(datums, 0.99),
    };
  },
});
