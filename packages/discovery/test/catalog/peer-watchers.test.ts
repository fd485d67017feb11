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
