import { createScope } from '@mosaik/primitives';
import type { World } from '@mosaik/testing';
import type { Transport } from '@mosaik/transport';
import { describe, expect, it } from 'vitest';
import { Broadcast, createBroadcast, gossipProtocol } from '../../src/gossip/broadcast.ts';
import { inWorld } from '../sim/cluster.ts';

/** A node that only broadcasts. */
interface Station {
  readonly transport: Transport;
  readonly broadcast: Broadcast;
  /** The first bytes of the received messages. */
  readonly received: number[];
  /** Whether it forwards messages. */
  accepts: boolean;
}

function startStation(world: World, name: string): Station {
  const transport = world.host(name).transport();
  const { runtime } = transport;
  const onError = (error: Error): void => {
    throw error;
  };
  const station: Station = {
    transport,
    received: [],
    accepts: true,
    broadcast: new Broadcast({
      scope: createScope({ runtime, name, onError }),
      transport,
      onLink: () => {},
      usedPeers: () => new Set(),
      onMessage: ([first = 0]) => {
        station.received.push(first);
        return station.accepts;
      },
    }),
  };
  station.broadcast.start();
  return station;
}

/** Starts stations of which each is connected to the next one, and to some that are further away. */
async function startRing(world: World, count: number, strides: readonly number[]): Promise<Station[]> {
  const stations = Array.from({ length: count }, (_, index) => startStation(world, `s${index}`));
  for (const stride of strides)
    for (const [index, { transport }] of stations.entries())
      await transport.connect(`sim://s${(index + stride) % count}`);
  await world.sleep(2_000);
  return stations;
}

describe('a message to all nodes', () => {
  it('arrives once at each of them, over a few links for each', () =>
    inWorld({ seed: 1 }, async (world) => {
      const stations = await startRing(world, 60, [1, 3, 9, 27]);
      const { packets } = world.stats;
      for (let message = 0; message < 10; message++)
        stations[message * 6]?.broadcast.publish(Uint8Array.of(message));
      await world.sleep(100);
      for (const [index, { received }] of stations.entries())
        expect(received.toSorted()).toEqual(
          [0, 1, 2, 3, 4, 5, 6, 7, 8, 9].filter((message) => message * 6 !== index),
        );
      expect((world.stats.packets - packets) / 10 / 60).toBeLessThan(7);
    }).then(() => {}));

  it('arrives at all others after a third of the nodes has failed', () =>
    inWorld({ seed: 2 }, async (world) => {
      const stations = await startRing(world, 60, [1, 3, 9, 27]);
      for (const host of world.hosts) if (Number(host.name.slice(1)) % 3 === 1) host.crash();
      await world.sleep(10_000);
      const alive = stations.filter((_, index) => index % 3 !== 1);
      alive[0]?.broadcast.publish(Uint8Array.of(7));
      await world.sleep(100);
      expect(alive.slice(1).filter(({ received }) => !received.includes(7))).toEqual([]);
    }).then(() => {}));

  it('is not forwarded by a node that refuses it', () =>
    inWorld({ seed: 3 }, async (world) => {
      const [a, b, c] = ['a', 'b', 'c'].map((name) => startStation(world, name)) as [
        Station,
        Station,
        Station,
      ];
      await a.transport.connect('sim://b');
      await b.transport.connect('sim://c');
      await world.sleep(2_000);
      b.accepts = false;
      a.broadcast.publish(Uint8Array.of(1));
      await world.sleep(100);
      b.accepts = true;
      a.broadcast.publish(Uint8Array.of(2));
      await world.sleep(100);
      expect([b.received, c.received]).toEqual([[1, 2], [2]]);
    }).then(() => {}));
});

it('a neighbour that sends too many messages is read more slowly', () =>
  inWorld({ seed: 4 }, async (world) => {
    const station = startStation(world, 'station');
    const flooder = world.host('flooder').transport();
    await flooder.connect('sim://station');
    const link = await flooder.open(station.transport.local.peerId, gossipProtocol);
    for (let message = 0; message < 31_000; message++)
      await link.send(createBroadcast(world.runtime.randomBytes(8), Uint8Array.of(0)));
    await world.sleep(100);
    expect(station.received.length).toBeLessThan(30_500);
    await world.sleep(2_000);
    expect(station.received).toHaveLength(31_000);
  }).then(() => {}));

it('nodes do not forward a burst of messages to each other for ever', { tags: 'slow' }, () =>
  inWorld({ seed: 5 }, async (world) => {
    const stations = await startRing(world, 5, [1, 2]);
    const flooder = world.host('flooder').transport();
    await flooder.connect('sim://s0');
    const link = await flooder.open((stations[0] as Station).transport.local.peerId, gossipProtocol);
    for (let message = 0; message < 20_000; message++)
      await link.send(createBroadcast(world.runtime.randomBytes(8), Uint8Array.of(0)));
    await flooder.close();
    await world.sleep(1_000);
    for (const { received } of stations) expect(received.length).toBeLessThan(20_001);
  }).then(() => {}),
);

it('a node opens a link to a neighbour that connected just before it chose its links', () =>
  inWorld({ seed: 6 }, async (world) => {
    const station = startStation(world, 'station');
    // This neighbour opens no link, like one that has chosen other nodes.
    const neighbour = world.host('neighbour').transport();
    neighbour.accept(gossipProtocol, async (link) => void (await link.ended));
    await world.sleep(800);
    await neighbour.connect('sim://station');
    await world.until(() => station.transport.links().length === 1, { withinMs: 2_000 });
  }).then(() => {}));
