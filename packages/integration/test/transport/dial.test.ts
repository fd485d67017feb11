import { once } from 'node:events';
import { type AddressInfo, connect, createServer, Server, Socket } from 'node:net';
import { AbortedError, ClosedError } from '@mosaik/primitives';
import { PeerUnreachableError } from '@mosaik/transport';
import { describe, expect, it, vi } from 'vitest';
import { addressOf, startNode } from '../support/nodes.ts';
import { Echo, echo, roundTrip } from '../support/protocols.ts';
import { until, within } from '../support/wait.ts';

/** Accepts connections without an answer, like a host behind a firewall that drops packets. */
async function startSilent() {
  const sockets = new Set<Socket>();
  const server: Server = createServer((socket) => {
    sockets.add(socket);
    // Continues to read, so that it notices the end.
    socket.resume();
    socket.on('error', () => {});
    socket.on('close', () => sockets.delete(socket));
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    address: `/ip4/127.0.0.1/tcp/${(server.address() as AddressInfo).port}`,
    server,
    sockets,
    async [Symbol.asyncDispose]() {
      for (const socket of sockets) socket.destroy();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

describe('simultaneous dials of one peer', () => {
  it.each(['does not answer', 'refuses'])('reach its second address if the first one %s', async (fault) => {
    await using silent = await startSilent();
    await using node = await startNode({ secretKey: 'dial' });
    await using other = await startNode({ secretKey: 'other' });
    if (fault === 'refuses') silent.server.close();
    const good = addressOf(other);
    node.connect(`${silent.address}${good.slice(good.indexOf('/p2p/'))}`).catch(() => {});
    expect(await within('the dial succeeds', 3_000, node.connect(good))).toBe(other.local.peerId);
  });
});

it('a listener lets no more dials wait than it accepts within their time limit, with turns of 50 ms', async () => {
  using listen = vi.spyOn(Server.prototype, 'listen');
  await using _node = await startNode({ secretKey: 'listen' });
  expect(listen.mock.calls[0]?.[0].backlog * 50).toBeLessThan(10_000);
});

describe('a dial', () => {
  it('without an answer is given up after its timeout', async () => {
    await using silent = await startSilent();
    await using node = await startNode({ secretKey: 'dial', dialTimeoutMs: 300 });
    const connecting = within('the dial fails', 3_000, node.connect(silent.address));
    await expect(connecting).rejects.toBeInstanceOf(PeerUnreachableError);
    expect(node.connections.value.size).toBe(0);
    await until('the socket is closed', 3_000, () => silent.sockets.size === 0);
  });

  it('reports its steps, and then shares no attempt with another dial', async () => {
    await using silent = await startSilent();
    await using node = await startNode({ secretKey: 'dial' });
    await using other = await startNode({ secretKey: 'other' });
    const steps: string[] = [];
    const dial = (address: string) => node.connect(address, { onStep: (step) => steps.push(step) });
    await dial(addressOf(other));
    for (const address of [silent.address, silent.address]) dial(address).catch(() => {});
    await until('both dials are accepted', 3_000, () => silent.sockets.size === 2 && steps.length >= 4);
    expect(steps).toEqual(['accepted', 'answered', 'accepted', 'accepted']);
  });

  it('writes its greeting together with its first proposal', async () => {
    await using silent = await startSilent();
    await using node = await startNode({ secretKey: 'dial' });
    using writev = vi.spyOn(Socket.prototype as Required<Socket>, '_writev').mockImplementation(() => {});
    node.connect(silent.address).catch(() => {});
    await until('the dial has written', 3_000, () => writev.mock.calls.length > 0);
    const written = Buffer.concat(writev.mock.calls[0]?.[0].map(({ chunk }) => chunk) ?? []);
    // The greeting has 80 bytes, and the length of the proposal one.
    expect(written.indexOf('/multistream')).toBe(81);
  });

  it('can be aborted, and leaves nothing behind', async () => {
    await using silent = await startSilent();
    await using node = await startNode({ secretKey: 'dial' });
    const abort = new AbortController();
    const connecting = node.connect(silent.address, { signal: abort.signal });
    await until('it is under way', 3_000, () => silent.sockets.size === 1);
    abort.abort();
    await expect(within('the dial fails', 1_000, connecting)).rejects.toBeInstanceOf(AbortedError);
    await until('the socket is closed', 3_000, () => silent.sockets.size === 0);
    await expect(node.connect(silent.address, { signal: AbortSignal.abort() })).rejects.toBeInstanceOf(
      AbortedError,
    );
    expect(silent.sockets.size).toBe(0);
  });

  it('that is aborted after the other node has answered still connects', async () => {
    await using node = await startNode({ secretKey: 'dial' });
    await using other = await startNode({ secretKey: 'dialled' });
    await using proxy = await startSilent();
    const abort = new AbortController();
    proxy.server.once('connection', (inner) => {
      const outer = connect(Number(/tcp\/(\d+)/.exec(addressOf(other))?.[1]), '127.0.0.1');
      // The next data after the first answer belongs to the handshake.
      outer.on('error', () => {}).once('data', () => inner.once('data', () => abort.abort()));
      inner.pipe(outer).pipe(inner);
    });
    await expect(node.connect(proxy.address, { signal: abort.signal })).rejects.toBeInstanceOf(AbortedError);
    await until('they are connected', 3_000, () => node.connections.value.has(other.local.peerId));
  });

  it('tries the next address when one accepts data without an answer', async () => {
    await using silent = await startSilent();
    await using node = await startNode({ secretKey: 'dial', dialTimeoutMs: 1_500 });
    await using other = await startNode({ secretKey: 'dialled' });
    other.accept(Echo, echo);
    node.setAddresses(other.local.peerId, [silent.address, addressOf(other)]);
    await roundTrip(await node.open(other.local.peerId, Echo), 1);
  });

  it('reaches a peer that announces four silent addresses before the one that works', async () => {
    const silent = await Promise.all([1, 2, 3, 4].map(startSilent));
    // One after the other, each silent address would get a third of this time.
    await using node = await startNode({ secretKey: 'dial', dialTimeoutMs: 5_000 });
    await using other = await startNode({ secretKey: 'dialled' });
    other.accept(Echo, echo);
    node.setAddresses(other.local.peerId, [...silent.map(({ address }) => address), addressOf(other)]);
    await roundTrip(await node.open(other.local.peerId, Echo), 1);
    await until('the silent ones are let go', 3_000, () => silent.every(({ sockets }) => sockets.size === 0));
    await node.disconnect(other.local.peerId);
    await roundTrip(await node.open(other.local.peerId, Echo), 2);
    expect(node.connections.value.get(other.local.peerId)?.address).toBe(addressOf(other));
    await Promise.all(silent.map((server) => server[Symbol.asyncDispose]()));
  });

  it('accepts host:port and a host name as well as a multiaddr', async () => {
    await using node = await startNode({ secretKey: 'dial' });
    await using other = await startNode({ secretKey: 'dialled', listen: ['127.0.0.1:0'] });
    const [, port] = /\/tcp\/(\d+)/.exec(addressOf(other)) ?? [];
    for (const address of [`127.0.0.1:${port}`, `localhost:${port}`]) {
      expect(await node.connect(address)).toBe(other.local.peerId);
      await node.disconnect(other.local.peerId);
    }
    await expect(node.connect('nowhere.invalid:4747')).rejects.toBeInstanceOf(PeerUnreachableError);
  });

  it('fails when the node closes, without delaying it', async () => {
    await using silent = await startSilent();
    const node = await startNode({ secretKey: 'dial' });
    const connecting = expect(node.connect(silent.address)).rejects.toThrow();
    await until('it is under way', 3_000, () => silent.sockets.size === 1);
    await within('the close', 3_000, node.close());
    await within('the dial fails', 3_000, connecting);
    await expect(node.connect(silent.address)).rejects.toBeInstanceOf(ClosedError);
  });

  it('that two callers share continues for one when the other aborts it', async () => {
    await using node = await startNode({ secretKey: 'dial' });
    await using other = await startNode({ secretKey: 'dialled' });
    const abort = new AbortController();
    const impatient = node.connect(addressOf(other), { signal: abort.signal });
    const patient = node.connect(addressOf(other));
    abort.abort();
    await expect(impatient).rejects.toBeInstanceOf(AbortedError);
    expect(await patient).toBe(other.local.peerId);
  });
});

describe('a node', () => {
  it('that cannot listen does not start, and reports the reason', async () => {
    await using node = await startNode({ secretKey: 'first' });
    const [, port] = /\/tcp\/(\d+)/.exec(addressOf(node)) ?? [];
    const second = startNode({ secretKey: 'second', listen: [`/ip4/127.0.0.1/tcp/${port}`] });
    await expect(second).rejects.toThrow(/listen|EADDRINUSE/i);
  });

  it('starts again with the same key and port when it has closed', async () => {
    const first = await startNode({ secretKey: 'again' });
    const [, port] = /\/tcp\/(\d+)/.exec(addressOf(first)) ?? [];
    await first.close();
    await using second = await startNode({ secretKey: 'again', listen: [`/ip4/127.0.0.1/tcp/${port}`] });
    expect(addressOf(second)).toBe(`/ip4/127.0.0.1/tcp/${port}/p2p/${addressOf(second).split('/p2p/')[1]}`);
  });
});
