/** One of two nodes on a slow path: `member.ts ROLE PROXY PORT`. The server is reachable only through the proxy, and the client does not listen. */
import { fn, lock, Network, stream } from 'mosaik';
import { reportReady } from '../../child.ts';
import { atRate } from '../../in-flight.ts';
import { watchPauses } from '../../pauses.ts';
import { percentile } from '../../result.ts';
import type { Figures } from './suite.ts';

const DATUM = new Uint8Array(10_000);
const CALLS_PER_SECOND = 10;
const Echo = fn<number, number>('echo');

const [role = '', proxy = '', port = ''] = process.argv.slice(2);
const isServer = role === 'server';
const node = await Network.create('bench', {
  secretKey: role,
  ...(isServer
    ? { listen: [`127.0.0.1:${port}`], transport: { announce: [proxy] } }
    : { listen: [], bootstrap: [proxy] }),
});
if (isServer) node.functions.handler(Echo, (value) => value);
const shared = await node.collections.open(lock('shared'));
const streamsOf = (producer: string, count: number) =>
  Array.from({ length: count }, (_, index) => stream<Uint8Array>(`${producer} ${index}`));
let sendAll = (): void => {};
let dropped = (): number => 0;
let receivedBytes = 0;
let lostLocks = 0;

watchPauses();
reportReady('', {
  async produce(count = 0) {
    const producers = streamsOf(role, count).map((one) =>
      node.streams.producer(one, { bufferBytes: 256 * 1024 }),
    );
    await Promise.all(producers.map((producer) => producer.when().subscribed()));
    dropped = () => producers.reduce((sum, { stats }) => sum + stats.droppedTooSlow, 0);
    sendAll = () =>
      void producers.map(async (producer) => {
        while (true) await producer.send(DATUM);
      });
  },
  async consume(count = 0) {
    void streamsOf(isServer ? 'client' : 'server', count).map(async (one) => {
      for await (const record of node.streams.consumer(one).records())
        if (record.type === 'datum') receivedBytes += record.datum.length;
    });
  },
  async lock() {
    (await shared.acquire()).signal.addEventListener('abort', () => lostLocks++);
    await node.functions.caller(Echo)(0);
  },
  send: async () => sendAll(),
  failures: async () => dropped() + lostLocks,
  async measure(seconds = 0): Promise<Omit<Figures, 'failures'>> {
    const echo = node.functions.caller(Echo);
    const startedAt = performance.now();
    const latencies = await atRate(CALLS_PER_SECOND, seconds, (index) => echo(index));
    const rate = receivedBytes / (performance.now() - startedAt);
    return { rate, p50: percentile(latencies, 0.5), p99: percentile(latencies, 0.99) };
  },
});
