import { EventEmitter } from 'node:events';
import type { ConnectionGater, MultiaddrConnection } from '@libp2p/interface';
import { multiaddr } from '@multiformats/multiaddr';
import { describe, expect, it } from 'vitest';
import { HandshakeLimiter } from '../../src/libp2p/admission/handshake-limits.ts';

/** Limit for all hosts together. One host may have 3. */
const MAX = 6;

/** The parts of a connection that the limiter uses. */
class FakeConnection extends EventTarget {
  readonly remoteAddr;
  readonly socket = Object.assign(new EventEmitter(), { bytesRead: 0 });
  isDropped = false;

  constructor(address: string) {
    super();
    this.remoteAddr = multiaddr(address);
  }

  abort(): void {
    this.isDropped = true;
    this.dispatchEvent(new Event('close'));
  }
}

class Listener {
  readonly limiter = new HandshakeLimiter(MAX);
  readonly #gater: Pick<ConnectionGater, 'denyInboundConnection' | 'denyInboundUpgradedConnection'> =
    this.limiter.gater;

  accept(address: string): FakeConnection {
    const connection = new FakeConnection(address);
    void this.#gater.denyInboundConnection?.(connection as never as MultiaddrConnection);
    return connection;
  }

  finish(connection: FakeConnection): void {
    this.#gater.denyInboundUpgradedConnection?.(
      undefined as never,
      connection as never as MultiaddrConnection,
    );
  }
}

const from = (host: number, port: number): string => `/ip4/10.0.0.${host}/tcp/${port}`;

it.each([
  { event: 'close', isDenied: true },
  { event: 'data', isDenied: false },
])('the first event of a silent socket ends its wait at once ($event)', async ({ event, isDenied }) => {
  const connection = new FakeConnection(from(1, 1));
  const { gater } = new HandshakeLimiter(MAX);
  const denied = gater.denyInboundConnection?.(connection as never as MultiaddrConnection);
  connection.socket.emit(event);
  expect(await denied).toBe(isDenied);
});

describe('a host with too many connections in their handshake', () => {
  it('loses the oldest silent one for each new one', () => {
    const listener = new Listener();
    const [spoken, silent, young] = [1, 2, 3].map((port) => listener.accept(from(1, port))) as [
      FakeConnection,
      FakeConnection,
      FakeConnection,
    ];
    spoken.socket.bytesRead = 20;
    listener.accept(from(1, 4));
    expect([spoken, silent, young].map(({ isDropped }) => isDropped)).toEqual([false, true, false]);
    expect(listener.limiter.size).toBe(3);
  });

  it('loses the oldest one if all have sent something', () => {
    const listener = new Listener();
    const connections = [1, 2, 3].map((port) => listener.accept(from(1, port)));
    for (const { socket } of connections) socket.bytesRead = 1;
    listener.accept(from(1, 4));
    expect(connections.map(({ isDropped }) => isDropped)).toEqual([true, false, false]);
  });

  it('is identified by its network, not by its address, as it may have many', () => {
    const listener = new Listener();
    const first = listener.accept('/ip6/2001:db8::1/tcp/1');
    for (const host of ['2', 'a:b', '1:2:3:4']) listener.accept(`/ip6/2001:db8::${host}/tcp/1`);
    expect(first.isDropped).toBe(true);
    const other = listener.accept('/ip6/2001:db8:0:1::1/tcp/1');
    expect([other.isDropped, listener.limiter.size]).toEqual([false, 4]);
  });
});

it('distinguishes IPv4 hosts that connect to an IPv6 address', () => {
  const listener = new Listener();
  const hosts = [1, 2, 3, 4].map((host) => listener.accept(`/ip6/::ffff:192.0.2.${host}/tcp/1`));
  expect(hosts.some(({ isDropped }) => isDropped)).toBe(false);
});

describe('a node with too many connections in their handshake', () => {
  it('drops one of the host that has most, and none of a new host', () => {
    const listener = new Listener();
    const many = [1, 2, 3].map((port) => listener.accept(from(1, port)));
    const others = [2, 3, 4].map((host) => listener.accept(from(host, 1)));
    const newcomer = listener.accept(from(5, 1));
    expect(many.map(({ isDropped }) => isDropped)).toEqual([true, false, false]);
    expect([...others, newcomer].some(({ isDropped }) => isDropped)).toBe(false);
  });

  it('counts neither members nor connections that have closed', () => {
    const listener = new Listener();
    for (let port = 1; port <= 20; port++) listener.finish(listener.accept(from(1, port)));
    for (let port = 1; port <= 20; port++) listener.accept(from(1, port)).abort();
    expect(listener.limiter.size).toBe(0);
  });
});
