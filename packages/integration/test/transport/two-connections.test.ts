import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { sleep, systemRuntime } from '@mosaik/primitives';
import type { Transport } from '@mosaik/transport';
import { expect, it } from 'vitest';
import { addressOf, startNode } from '../support/nodes.ts';
import { Echo, echo, roundTrip } from '../support/protocols.ts';
import { until, within } from '../support/wait.ts';

const SILENCE_MS = 1_000;
const Probe = { ...Echo, name: 'integration/probe', priority: 'control', isBackground: true } as const;

/** A TCP proxy in front of a node. It forwards data until `cut`. */
async function startProxy(node: Transport) {
  const port = Number(/tcp\/(\d+)/.exec(addressOf(node))?.[1]);
  const sockets: Socket[] = [];
  const server = createServer((inner) => {
    const outer = connect(port, '127.0.0.1');
    for (const socket of [inner, outer]) sockets.push(socket.on('error', () => {}));
    inner.pipe(outer).pipe(inner);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    address: `/ip4/127.0.0.1/tcp/${(server.address() as AddressInfo).port}`,
    cut() {
      for (const socket of sockets) socket.unpipe();
    },
    [Symbol.dispose]() {
      for (const socket of sockets) socket.destroy();
      server.close();
    },
  };
}

it('an unanswered probe on one connection ends the idle links on another connection to that peer', async () => {
  const start = (name: string) => startNode({ secretKey: `two connections, ${name}`, silenceMs: SILENCE_MS });
  await using one = await start('one');
  await using other = await start('other');
  // Nodes prefer the connection that the one with the smaller id has dialled.
  const [smaller, larger] = one.local.peerId < other.local.peerId ? [one, other] : [other, one];
  // Two connections arise when both nodes dial at the same moment. A second node with the same key avoids that race.
  await using twin = await start(smaller === one ? 'one' : 'other');
  const peer = smaller.local.peerId;
  using _echo = smaller.accept(Echo, echo);
  using _probes = twin.accept(Probe, echo);
  using first = await startProxy(smaller);
  using second = await startProxy(larger);
  await larger.connect(first.address);
  const idle = await larger.open(peer, Echo);
  idle.setIdle(true);
  await twin.connect(second.address);
  await until('the second is used', 5_000, () => larger.connections.value.get(peer)?.direction === 'inbound');
  const probe = await larger.open(peer, Probe);
  await roundTrip(probe, 1);
  // The check that the second connection has started is over by then.
  await sleep(systemRuntime, SILENCE_MS);

  first.cut();
  second.cut();
  await probe.send({ n: 2 });
  expect((await within('the idle link ends', 4 * SILENCE_MS, idle.ended)).kind).toBe('silent');
});
