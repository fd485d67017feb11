import { streamId, type UniqueId } from '@mosaik/primitives';
import type { World } from '@mosaik/testing';
import { describe, expect, it, vi } from 'vitest';
import type { Discovery } from '../../src/index.ts';
import { inWorld, type Node, startCluster } from '../sim/cluster.ts';

const WATCHED = streamId('watched');

async function start(world: World) {
  const [own, producer, other] = (await startCluster(world, 3)) as [Node, Node, Node];
  await world.sleep(30_000);
  /** Returns whether a change calls a listener for an id. */
  const calls = async (id: UniqueId, change: () => unknown): Promise<boolean> => {
    const listener = vi.fn();
    const unwatch = own.discovery.watchPeers(id, listener);
    await change();
    await world.sleep(1_000);
    unwatch();
    return listener.mock.calls.length > 0;
  };
  return { own: own.discovery, producer: producer.discovery, other: other.discovery, calls };
}

function advertise(discovery: Discovery, name: string): Disposable {
  return discovery.advertise({ kind: 'stream', id: streamId(name), name });
}

describe('watchPeers', () => {
  it.each([0, 300])('reports only the peers that offer an id, if each offers %d others', async (count) => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producer, other, calls } = await start(world);
      for (const node of [producer, other])
        for (let index = 0; index < count; index++) advertise(node, `${index}`);
      await world.sleep(1_000);
      const offers = new DisposableStack();
      expect(await calls(WATCHED, () => offers.use(advertise(producer, 'watched')))).toBe(true);
      expect(await calls(WATCHED, () => producer.addTags('changed'))).toBe(true);
      expect(await calls(WATCHED, () => other.addTags('changed'))).toBe(false);
      expect(await calls(WATCHED, () => offers.dispose())).toBe(true);
      expect(await calls(WATCHED, () => producer.addTags('again'))).toBe(false);
    });
  });

  it.each([0, 1_000])(
    'combines the calls of thousands of listeners for other offers, but not those for a new offer or a tag, with %d offers before',
    async (count) => {
      await inWorld({ seed: 1 }, async (world) => {
        const { own, producer } = await start(world);
        for (let index = 0; index < count; index++) advertise(producer, `${index}`);
        advertise(producer, 'watched');
        await world.sleep(5_000);
        const listeners = Array.from({ length: 4_000 }, () => vi.fn());
        for (const listener of listeners) own.watchPeers(WATCHED, listener);
        const callsOfEach = (): number[] => [...new Set(listeners.map(({ mock }) => mock.calls.length))];
        const sinceMs = world.now;
        for (let index = 0; index < 10; index++) {
          const isOffered = Promise.withResolvers<void>();
          own.watchPeers(streamId(`new ${index}`), isOffered.resolve);
          advertise(producer, `new ${index}`);
          await isOffered.promise;
        }
        await world.sleep(100);
        expect(world.now - sinceMs).toBeLessThan(500);
        expect(callsOfEach()).toEqual([1]);
        producer.addTags('changed');
        await world.sleep(100);
        expect(callsOfEach()).toEqual([2]);
        await world.sleep(1_000);
        expect(callsOfEach()).toEqual([3]);
      });
    },
  );

  it('reports the changes and the departure of a peer', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { producer, other, calls } = await start(world);
      const { peer } = producer.me;
      expect(await calls(peer, () => other.addTags('changed'))).toBe(false);
      expect(await calls(peer, () => producer.addTags('changed'))).toBe(true);
      expect(await calls(peer, () => producer.close())).toBe(true);
    }));

  it('includes this node', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { own, calls } = await start(world);
      expect(await calls(own.me.peer, () => own.addTags('changed'))).toBe(true);
      expect(await calls(WATCHED, () => advertise(own, 'watched'))).toBe(true);
    }));

  it('calls a listener once for each change, until all of its registrations have ended', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { own, producer } = await start(world);
      const listener = vi.fn();
      const [first, second] = [1, 2].map(() => own.watchPeers(producer.me.peer, listener));
      for (const [tag, unwatch] of [undefined, first, first, second].entries()) {
        unwatch?.();
        producer.addTags(`tag ${tag}`);
        await world.sleep(1_000);
      }
      expect(listener).toHaveBeenCalledTimes(3);
    }));
});
