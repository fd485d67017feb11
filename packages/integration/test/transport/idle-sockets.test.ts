import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { Socket } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { addressOf, startNode } from '../support/nodes.ts';
import { until } from '../support/wait.ts';

/** Returns a list that receives the sockets that this process opens or accepts during the test. */
function recordSockets(): Socket[] {
  const sockets: Socket[] = [];
  const add = (message: unknown): void => void sockets.push((message as { socket: Socket }).socket);
  for (const channel of ['net.client.socket', 'net.server.socket']) {
    subscribe(channel, add);
    onTestFinished(() => void unsubscribe(channel, add));
  }
  return sockets;
}

it('the sockets between members have no inactivity timeout, which could expire between two beats', async () => {
  await using a = await startNode({ secretKey: 'idle a' });
  await using b = await startNode({ secretKey: 'idle b' });
  const sockets = recordSockets();
  await a.connect(addressOf(b));
  await b.connections.until(({ size }) => size === 1);
  expect(sockets.map(({ timeout }) => timeout)).toEqual([0, 0]);
});

it('both ends of the 65th connection of a node enable TCP keepalive', {
  tags: 'slow',
  timeout: 60_000,
}, async () => {
  using setKeepAlive = vi.spyOn(Socket.prototype, 'setKeepAlive');
  Object.defineProperty(setKeepAlive, 'length', { value: 4 });
  await using nodes = new AsyncDisposableStack();
  const hub = nodes.use(await startNode({ secretKey: 'idle hub', silenceMs: 500 }));
  const sockets = recordSockets();
  for (let index = 0; index < 65; index++)
    await nodes.use(await startNode({ secretKey: `idle ${index}` })).connect(addressOf(hub));
  const { calls, contexts } = setKeepAlive.mock;
  const isProbed = (socket: Socket): boolean =>
    calls.some((call, index) => contexts[index] === socket && /^true,(1500|15000),\1,3$/.test(`${call}`));
  await until('keepalive is enabled', 25_000, () => sockets.slice(-2).every(isProbed));
});
