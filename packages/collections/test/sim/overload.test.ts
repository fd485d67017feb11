import type { World } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { lock, map } from '../../src/index.ts';
import { inWorld, startNode } from '../support/cluster.ts';

const NETWORK = { latencyMs: 5 };

function startNodes(world: World) {
  return Promise.all([0, 1, 2].map((index) => startNode(world, `n${index}`)));
}

it('many processes that poll a lock with tryAcquire keep it in use, one at a time', { tags: 'slow' }, () =>
  inWorld({ seed: 1, network: NETWORK }, async (world) => {
    const nodes = await startNodes(world);
    const doors = await Promise.all(nodes.map(({ collections }) => collections.open(lock('door'))));
    const endMs = world.now + 5_000;
    const holds: number[] = [];
    let holders = 0;
    const poll = async (door: (typeof doors)[number], everyMs: number): Promise<void> => {
      for (; world.now < endMs; await world.sleep(everyMs)) {
        await using held = await door.tryAcquire();
        if (held === undefined) continue;
        holds.push(++holders);
        await world.sleep(20);
        holders--;
      }
    };
    await Promise.all(doors.flatMap((door) => Array.from({ length: 14 }, (_, at) => poll(door, 40 + at))));
    expect(holds.length).toBeGreaterThan(60);
    expect(new Set(holds)).toEqual(new Set([1]));
  }),
);

it('tryAcquire gets a lock whose release this node has not received yet', () =>
  inWorld({ seed: 1, network: NETWORK }, async (world) => {
    const [near, far] = [await startNode(world, 'near'), await startNode(world, 'far')];
    const nearDoor = await near.collections.open(lock('door'));
    const farDoor = await far.collections.open(lock('door'), { consensus: { mayVote: false } });
    const held = await nearDoor.acquire();
    expect(await farDoor.tryAcquire()).toBeUndefined();
    await held.release();
    expect(farDoor.holder).toBeDefined();
    expect(await farDoor.tryAcquire()).toBeDefined();
  }));

it('a distant node gets a lock with tryAcquire that a near one often holds for a moment', () =>
  inWorld({ seed: 1, network: { latencyMs: 50 } }, async (world) => {
    const [near, far] = [await startNode(world, 'near'), await startNode(world, 'far')];
    const nearDoor = await near.collections.open(lock('door'));
    const farDoor = await far.collections.open(lock('door'), { consensus: { mayVote: false } });
    const startMs = world.now;
    const tried = farDoor.tryAcquire().then((held) => held && world.now - startMs);
    for (let count = 0; count < 50; count++) {
      await (await nearDoor.tryAcquire())?.release();
      await world.sleep(20);
    }
    expect(await tried).toBeLessThan(500);
  }));

it('an aborted update does not change the order of the others', () =>
  inWorld({ seed: 1, network: NETWORK }, async (world) => {
    const nodes = await startNodes(world);
    const [lists] = await Promise.all(
      nodes.map(({ collections }) => collections.open(map<number[]>('lists'))),
    );
    await world.sleep(5_000);
    const aborted = new AbortController();
    const append = (item: number): Promise<unknown> | undefined => {
      const change = (list: number[] = []): number[] => {
        if (item === 2 && list.length === 2) aborted.abort();
        return [...list, item];
      };
      return lists?.update('key', change, item === 2 ? { signal: aborted.signal } : {});
    };
    await Promise.allSettled([0, 1, 2, 3, 4, 5].map(append));
    expect(lists?.get('key')).toEqual([0, 1, 3, 4, 5]);
  }));

it('updates of one key with deadlines still succeed under lasting overload', { tags: 'slow' }, () =>
  inWorld({ seed: 1, network: NETWORK }, async (world) => {
    const nodes = await startNodes(world);
    const Counters = map<number>('counters');
    const handles = await Promise.all(nodes.map(({ collections }) => collections.open(Counters)));
    await world.sleep(5_000);
    const follower = handles.find(({ stats }) => stats.group.role !== 'leader');
    let succeeded = 0;
    const onSuccess = (): void => void succeeded++;
    // The key has a capacity of about 50 updates per second.
    for (let count = 0; count < 2_500; count++) {
      if (count === 1_250) succeeded = 0;
      const deadline = new AbortController();
      void world.sleep(1_000).then(() => deadline.abort());
      follower
        ?.update('key', (value = 0) => value + 1, { signal: deadline.signal })
        .then(onSuccess, () => {});
      await world.sleep(4);
    }
    expect(succeeded).toBeGreaterThan(180);
  }),
);
