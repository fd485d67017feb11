import { type PeerId, uniqueId } from '@mosaik/primitives';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Link } from '../../src/link/link.ts';
import {
  decodeEndpoint,
  decodeRequest,
  encodeRequest,
  NOT_REACHED,
  RESERVED,
  type RelayRequest,
  relayProtocol,
} from '../../src/relay/protocol.ts';
import { DEFAULT_RELAY_LIMITS, Relay, type RelayLimits } from '../../src/relay/relay.ts';
import { acceptRelayRequests } from '../../src/relay/requests.ts';
import type { LinkHandler } from '../../src/transport.ts';
import { linkPair } from '../kit/links.ts';
import { type ManualRuntime, manualRuntime } from '../kit/manual-runtime.ts';

const peer: PeerId = uniqueId('peer');
const KIB = 1024;

interface Setup {
  readonly runtime: ManualRuntime;
  /** Sends a request to the relay. Returns the link. */
  request(request: RelayRequest): Promise<Link<Uint8Array>>;
  /** The other ends of the links that the relay has opened. */
  readonly forwarded: readonly Link<Uint8Array>[];
}

function startRelay(
  limits: Partial<RelayLimits> | undefined,
  isReachable: boolean | (() => boolean) = true,
  opening: Promise<void> = Promise.resolve(),
): Setup {
  const runtime = manualRuntime();
  const forwarded: Link<Uint8Array>[] = [];
  let serve: LinkHandler<Uint8Array> = () => {};
  const accept = (_: unknown, handler: LinkHandler<never>): Disposable => {
    serve = handler as LinkHandler<Uint8Array>;
    return { [Symbol.dispose]: () => {} };
  };
  const open = async (): Promise<Link<Uint8Array>> => {
    await opening;
    const { a, b } = linkPair(relayProtocol, relayProtocol, { runtime });
    forwarded.push(b);
    return a;
  };
  const relay = new Relay({
    transport: { runtime },
    open,
    limits: limits && { ...DEFAULT_RELAY_LIMITS, ...limits },
    isReachable: typeof isReachable === 'function' ? isReachable : () => isReachable,
    dialBack: async () => false,
    seenAt: (each) => `/ip4/192.0.2.${each === peer ? 1 : 2}/tcp/4747`,
  });
  acceptRelayRequests({ transport: { runtime, accept }, relay });
  return {
    runtime,
    forwarded,
    async request(request) {
      const { a, b } = linkPair(relayProtocol, relayProtocol, { runtime });
      // The transport ignores errors that only report the end of a link.
      Promise.resolve(serve(b)).catch(() => {});
      await a.send(encodeRequest(request));
      await runtime.advance(0);
      return a;
    },
  };
}

describe('a relay', () => {
  it.each([
    ['a node that nothing can connect to', {}, false],
    ['a node on which relaying is turned off', undefined, true],
  ] as const)('is not %s', async (_, limits, isReachable) => {
    const { request } = startRelay(limits, isReachable);
    expect((await request({ kind: 'reserve', localPort: 0, dialBack: undefined })).end).toMatchObject({
      code: 403,
    });
    expect((await request({ kind: 'connect', peer, localPort: 0 })).end).toMatchObject({ code: 403 });
  });

  it('ends its reservations when it has to refuse a connection because it uses relays itself', async () => {
    let isReachable = true;
    const { request } = startRelay({}, () => isReachable);
    const reservation = await request({ kind: 'reserve', localPort: 0, dialBack: undefined });
    expect(await reservation.receive()).toEqual(RESERVED);
    isReachable = false;
    await request({ kind: 'connect', peer, localPort: 0 });
    expect(reservation.end).toMatchObject({ kind: 'closed' });
  });

  it('forwards data in both directions until one side closes', async () => {
    const { request, forwarded, runtime } = startRelay({});
    const near = await request({ kind: 'connect', peer, localPort: 0 });
    const [far] = forwarded as [Link<Uint8Array>];
    expect(decodeRequest((await far.receive()) as Uint8Array)).toEqual({
      kind: 'forward',
      peer: uniqueId('a'),
      endpoint: undefined,
    });
    await Promise.all([near.send(Uint8Array.of(1)), far.send(Uint8Array.of(2))]);
    const received = Promise.all([far.receive(), near.receive()]);
    expect(await runtime.run(received)).toEqual([Uint8Array.of(1), Uint8Array.of(2)]);
    void far.close();
    await runtime.advance(0);
    expect(near.end).toMatchObject({ kind: 'closed', code: 0 });
  });

  it('reports to two nodes that want to connect directly where the other one is, and whose NAT replaces ports', async () => {
    const { request, forwarded, runtime } = startRelay({});
    const near = await request({ kind: 'connect', peer, localPort: 40_123 });
    const [far] = forwarded as [Link<Uint8Array>];
    const [forNear, forFar] = await runtime.run(Promise.all([near.receive(), far.receive()]));
    expect(decodeEndpoint(forNear as Uint8Array)).toEqual({
      seenAt: '/ip4/192.0.2.1/tcp/4747',
      newPorts: { own: true, peer: false },
    });
    expect(decodeRequest(forFar as Uint8Array)).toMatchObject({
      endpoint: { seenAt: '/ip4/192.0.2.2/tcp/4747', newPorts: { own: false, peer: true } },
    });
  });

  it('reports to a node that it cannot connect to it', async () => {
    const { request, runtime } = startRelay({});
    const dialBack = { port: 4747, nonce: new Uint8Array(16) };
    const link = await request({ kind: 'reserve', localPort: 0, dialBack });
    expect(await runtime.run(link.receive())).toEqual(RESERVED);
    expect(await runtime.run(link.receive())).toEqual(NOT_REACHED);
  });

  it('closes the link to a peer if the other node has disconnected while it was opened', async () => {
    const opening = Promise.withResolvers<void>();
    const { request, forwarded, runtime } = startRelay({}, true, opening.promise);
    (await request({ kind: 'connect', peer, localPort: 40_123 })).abort();
    opening.resolve();
    await runtime.advance(0);
    const [far] = forwarded as [Link<Uint8Array>];
    expect(far.end).toMatchObject({ kind: 'closed' });
  });

  it('refuses connections beyond its limit', async () => {
    const { request } = startRelay({ maxConnections: 1 });
    expect((await request({ kind: 'connect', peer, localPort: 0 })).end).toBeUndefined();
    expect((await request({ kind: 'connect', peer, localPort: 0 })).end).toMatchObject({ code: 429 });
  });

  it('delays bulk data beyond its rate, but no heartbeats', async () => {
    const { request, forwarded, runtime } = startRelay({ maxBytesPerSecond: 10 * KIB });
    const [bulk, urgent] = [
      await request({ kind: 'connect', peer, localPort: 0 }),
      await request({ kind: 'connect', peer, localPort: 0 }),
    ];
    const [farBulk, farUrgent] = forwarded as [Link<Uint8Array>, Link<Uint8Array>];
    await Promise.all([farBulk.receive(), farUrgent.receive()]);
    for (let piece = 0; piece < 3; piece++) await bulk.send(new Uint8Array(10 * KIB));
    await runtime.advance(0);
    await urgent.send(new Uint8Array(24));
    await runtime.advance(0);
    expect(farUrgent.stats.unreadBytes).toBeGreaterThan(0);
    expect(farBulk.stats.unreadBytes).toBeLessThan(11 * KIB);
    await runtime.advance(5_000);
    expect(farBulk.stats.unreadBytes).toBeGreaterThan(30 * KIB);
  });

  it('delays small data as well if a peer sends much of it', async () => {
    const { request, forwarded, runtime } = startRelay({ maxBytesPerSecond: 10 * KIB });
    const near = await request({ kind: 'connect', peer, localPort: 0 });
    const [far] = forwarded as [Link<Uint8Array>];
    await far.receive();
    for (let piece = 0; piece < 200; piece++) await near.send(new Uint8Array(KIB));
    await runtime.advance(0);
    expect(far.stats.unreadBytes).toBeLessThan(70 * KIB);
    await runtime.advance(60_000);
    expect(far.stats.unreadBytes).toBeGreaterThan(190 * KIB);
  });

  it('gives each peer one place among the nodes that are reachable through it', async () => {
    const { request } = startRelay({ maxNodes: 1 });
    const [first, second] = [
      await request({ kind: 'reserve', localPort: 0, dialBack: undefined }),
      await request({ kind: 'reserve', localPort: 0, dialBack: undefined }),
    ];
    expect([first.end, second.end]).toEqual([undefined, undefined]);
  });
});

it('requests to a relay are decoded as they were encoded, and malformed ones are refused', async () => {
  const requests: readonly RelayRequest[] = [
    { kind: 'reserve', localPort: 0, dialBack: undefined },
    { kind: 'reserve', localPort: 40_123, dialBack: { port: 4747, nonce: new Uint8Array(16).fill(7) } },
    { kind: 'connect', peer, localPort: 0 },
    { kind: 'connect', peer, localPort: 40_123 },
    { kind: 'forward', peer, endpoint: undefined },
    {
      kind: 'forward',
      peer,
      endpoint: { seenAt: '/ip4/192.0.2.1/tcp/4747', newPorts: { own: true, peer: false } },
    },
  ];
  for (const request of requests) expect(decodeRequest(encodeRequest(request))).toEqual(request);
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 40 }), (bytes) => {
      const request = decodeRequest(bytes);
      if (request !== undefined) expect(encodeRequest(request)).toEqual(bytes);
    }),
  );
});
