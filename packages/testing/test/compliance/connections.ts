import { ClosedError, sleep } from '@mosaik/primitives';
import type { Transport, TransportEvent } from '@mosaik/transport';
import { expect } from 'vitest';
import {
  addressOf,
  connect,
  linked,
  Numbers,
  next,
  openLink,
  type Suite,
  twoPeers,
  until,
  untilConnected,
} from './kit.ts';

const DEFAULT_IDLE_MS = 2_000;

/** Records all future events of a transport. */
function record(transport: Transport): TransportEvent[] {
  const events: TransportEvent[] = [];
  const subscription = transport.events.subscribe();
  void (async () => {
    for await (const event of subscription) if (event.type !== 'lagged') events.push(event);
  })();
  return events;
}

function ofType(events: readonly TransportEvent[], type: TransportEvent['type']): TransportEvent[] {
  return events.filter((event) => event.type === type);
}

/** Tests of connections. */
export function connectionTests(suite: Suite): void {
  connectTests(suite);
  lifeTests(suite);
}

/** Tests of connecting, and of the resulting events. */
function connectTests({ test }: Suite): void {
  test('connects to an address, and returns the peer id of the node there', async (environment) => {
    const [a, b] = [await environment.create(), await environment.create()];
    expect(await a.connect(addressOf(b))).toBe(b.local.peerId);
    await untilConnected(environment, b, a.local.peerId);
    expect(a.connections.value.get(b.local.peerId)).toMatchObject({
      peer: b.local.peerId,
      direction: 'outbound',
    });
    expect(b.connections.value.get(a.local.peerId)).toMatchObject({
      peer: a.local.peerId,
      direction: 'inbound',
    });
  });

  test('reports connections and disconnections at both ends', async (environment) => {
    const [a, b] = [await environment.create(), await environment.create()];
    const [atA, atB] = [record(a), record(b)];
    await connect(environment, a, b);
    await a.disconnect(b.local.peerId);
    await until(environment, 'both are told', () =>
      [atA, atB].every((events) => ofType(events, 'disconnected').length > 0),
    );
    expect(atA).toMatchObject([
      { type: 'connected', peer: b.local.peerId, direction: 'outbound' },
      { type: 'disconnected', peer: b.local.peerId, reason: 'closed' },
    ]);
    expect(atB).toMatchObject([
      { type: 'connected', peer: a.local.peerId, direction: 'inbound' },
      { type: 'disconnected', peer: a.local.peerId, reason: 'closed' },
    ]);
    expect([a.connections.value.size, b.connections.value.size]).toEqual([0, 0]);
  });

  test('keeps one connection for each peer', async (environment) => {
    const { a, b } = await twoPeers(environment);
    expect(await a.connect(addressOf(b))).toBe(b.local.peerId);
    expect(await b.connect(addressOf(a))).toBe(a.local.peerId);
    expect([a.connections.value.size, b.connections.value.size]).toEqual([1, 1]);
  });

  test('keeps one connection if both nodes dial at the same time', async (environment) => {
    const [a, b] = [await environment.create(), await environment.create()];
    await Promise.all([a.connect(addressOf(b)), b.connect(addressOf(a))]);
    await untilConnected(environment, a, b.local.peerId);
    await untilConnected(environment, b, a.local.peerId);
    const { near, far } = await openLink({ a, b }, Numbers);
    await near.send({ n: 1 });
    expect(await next(far)).toEqual({ n: 1 });
    expect([a.connections.value.size, b.connections.value.size]).toEqual([1, 1]);
  });
}

/** Tests of reconnecting, idle time, measuring and closing. */
function lifeTests({ test, setup }: Suite): void {
  test('connects again after a disconnect', async (environment) => {
    const { a, b } = await twoPeers(environment);
    await a.disconnect(b.local.peerId);
    await untilConnected(environment, b, a.local.peerId, false);
    await connect(environment, a, b);
    const { near, far } = await openLink({ a, b }, Numbers);
    await near.send({ n: 1 });
    expect(await next(far)).toEqual({ n: 1 });
  });

  test('accepts a disconnect from a peer without a connection', async (environment) => {
    const [a, b] = [await environment.create(), await environment.create()];
    await a.disconnect(b.local.peerId);
    expect(a.connections.value.size).toBe(0);
  });

  test('keeps idle links open', async (environment) => {
    const { near, far } = await linked(environment);
    await sleep(environment.runtime, setup.idleMs ?? DEFAULT_IDLE_MS);
    await near.send({ n: 1 });
    expect(await next(far)).toEqual({ n: 1 });
  });

  test('measures the round trip', async (environment) => {
    const { a, b } = await twoPeers(environment);
    await until(environment, 'measured', () => a.rtt(b.local.peerId) !== undefined);
    expect(a.rtt(b.local.peerId)).toBeGreaterThanOrEqual(0);
    expect(a.rtt(b.local.peerId, 'shortest')).toBeLessThanOrEqual(a.rtt(b.local.peerId) as number);
    expect(a.rtt(a.local.peerId)).toBeUndefined();
  });

  test('closes its connections when it is closed', async (environment) => {
    const { a, b } = await twoPeers(environment);
    const events = record(a);
    await b.close();
    await untilConnected(environment, a, b.local.peerId, false);
    expect(events).toMatchObject([{ type: 'disconnected', peer: b.local.peerId, reason: 'closed' }]);
    await b.close();
    await expect(b.connect(addressOf(a))).rejects.toBeInstanceOf(ClosedError);
    await expect(b.open(a.local.peerId, Numbers)).rejects.toBeInstanceOf(ClosedError);
    expect(() => b.accept(Numbers, () => undefined)).toThrow(ClosedError);
  });
}
