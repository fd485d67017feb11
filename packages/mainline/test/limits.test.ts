import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { createWatch, type Runtime, systemRuntime, uniqueId } from '@mosaik/primitives';
import DHT from 'bittorrent-dht';
import { expect, it, onTestFinished, vi } from 'vitest';
import { mainline } from '../src/index.ts';

const RENDEZVOUS = uniqueId('rendezvous');
const CHAIN_LENGTH = 400;
const MINUTE_MS = 60_000;

/** Starts nodes that each answer with the next one, which is closer to the target. Records the nodes that receive a query of one kind. */
async function startChain(kind: string) {
  const sockets = Array.from({ length: CHAIN_LENGTH }, () => createSocket('udp4').bind(0, '127.0.0.1'));
  onTestFinished(() => {
    for (const socket of sockets) socket.close();
  });
  await Promise.all(sockets.map((socket) => once(socket, 'listening')));
  const portOf = (index: number): number => (sockets[index % CHAIN_LENGTH] as Socket).address().port;
  const asked = new Set<number>();
  for (const [index, socket] of sockets.entries())
    socket.on('message', (message, { port }) => {
      const query = new RegExp(`(?:info_hash|target)20:(.{20})e1:q9:${kind}1:t2:(..)`, 's');
      const [, target, transaction] = query.exec(message.toString('latin1')) ?? [];
      if (target === undefined) return;
      asked.add(index);
      const idOf = (position: number): string => {
        // The distance halves after four nodes, so that no bucket of the search is full.
        const distance = BigInt(7 - (position % 4)) << BigInt(150 - (position >> 2));
        const id = BigInt(`0x${Buffer.from(target, 'latin1').toString('hex')}`) ^ distance;
        return Buffer.from(id.toString(16).padStart(40, '0'), 'hex').toString('latin1');
      };
      const next = String.fromCharCode(127, 0, 0, 1, portOf(index + 1) >> 8, portOf(index + 1) & 255);
      const fields = `2:id20:${idOf(index)}5:nodes26:${idOf(index + 1)}${next}`;
      socket.send(Buffer.from(`d1:rd${fields}e1:t2:${transaction}1:y1:re`, 'latin1'), port, '127.0.0.1');
    });
  return { bootstrap: [`127.0.0.1:${portOf(0)}`], asked };
}

it('a search ends although each answer names a closer node', async () => {
  const { bootstrap, asked } = await startChain('get_peers');
  const options = { runtime: systemRuntime, signal: new AbortController().signal };
  await Array.fromAsync(mainline({ bootstrap }).find(RENDEZVOUS, options));
  expect(asked.size).toBeGreaterThan(100);
  expect(asked.size).toBeLessThan(CHAIN_LENGTH);
});

it('joining the DHT ends although each answer names a closer node', async () => {
  const { bootstrap, asked } = await startChain('find_node');
  using listen = vi.spyOn(DHT.prototype, 'listen');
  using _ = mainline({ bootstrap }).announce?.(RENDEZVOUS, createWatch([]), { runtime: systemRuntime });
  await once(listen.mock.contexts[0] as DHT, 'ready');
  expect(asked.size).toBeGreaterThan(100);
  expect(asked.size).toBeLessThan(CHAIN_LENGTH);
});

it.each([
  ['within a minute after the machine has slept for an hour', 60 * MINUTE_MS, 0, 1],
  ['after 15 minutes', 0, 14, 15],
  ['after 15 minutes although the clock was set back', -60 * MINUTE_MS, 14, 15],
])('renews the announcement %s', (_, jumpMs, earlyMinutes, dueMinutes) => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  using announce = vi.spyOn(DHT.prototype, 'announce').mockReturnValue();
  const runtime: Runtime = {
    ...systemRuntime,
    random: () => 0.5,
    setTimer: (delayMs, callback) => systemRuntime.setTimer(delayMs, callback, { isUrgent: true }),
  };
  const addresses = createWatch(['/ip4/8.8.8.8/tcp/4747']);
  using _announcement = mainline({ bootstrap: [] }).announce?.(RENDEZVOUS, addresses, { runtime });
  vi.setSystemTime(Date.now() + jumpMs);
  vi.advanceTimersByTime(earlyMinutes * MINUTE_MS);
  expect(announce).toHaveBeenCalledTimes(1);
  vi.advanceTimersByTime((dueMinutes - earlyMinutes) * MINUTE_MS);
  expect(announce).toHaveBeenCalledTimes(2);
});
