import { ClosedError, type DeferredModule } from '@mosaik/primitives';
import { createWorld } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { createReplication } from '../src/deferred-replication.ts';
import { createDiscovery } from '../src/discovery.ts';
import { Counter, map, queue } from '../src/index.ts';
import * as replication from '../src/replication.ts';

const ALONE = { consensus: { founders: 1 } } as const;

/** A module that takes 10 ms to load. */
interface SlowModule extends DeferredModule<typeof replication> {
  loads: number;
  isOffline: boolean;
}

function withParts(
  test: (parts: replication.ReplicationParts, module: SlowModule) => Promise<void>,
): Promise<void> {
  const world = createWorld({ seed: 1 });
  const module: SlowModule = {
    loaded: undefined,
    loads: 0,
    isOffline: false,
    async load() {
      module.loads++;
      await world.sleep(10);
      if (module.isOffline) throw new Error('offline');
      return replication;
    },
  };
  return world.run(async () => {
    await using transport = world.host('node').transport();
    await using discovery = await createDiscovery({ transport });
    const parts = createReplication({ transport, discovery }, module);
    await using _ = parts.groups;
    await test(parts, module);
  });
}

it('a node that uses no groups closes without loading their code', () =>
  withParts(async ({ groups, collections, queues }, module) => {
    expect(groups.joined.size).toBe(0);
    await Promise.all([queues.close(), collections.close(), groups.close()]);
    await expect(groups.join({ key: 'late', machine: Counter })).rejects.toThrow(ClosedError);
    expect(module.loads).toBe(0);
  }));

it('concurrent first calls load the code of groups once', () =>
  withParts(async ({ groups, collections, queues }, module) => {
    await Promise.all([
      groups.join({ key: 'first', machine: Counter, ...ALONE }),
      collections.open(map('scores'), ALONE),
      queues.open(queue('jobs'), ALONE),
    ]);
    expect([module.loads, groups.joined.size]).toEqual([1, 3]);
  }));

it('the caller may erase its key while the code of groups loads', () =>
  withParts(async ({ groups }) => {
    const key = new Uint8Array(32).fill(7);
    const joining = groups.join({ key, machine: Counter });
    key.fill(0);
    await joining;
    await expect(groups.join({ key: key.fill(7), machine: Counter })).rejects.toThrow('has not joined yet');
  }));

it('closing the groups while their code loads rejects the waiting join', () =>
  withParts(async ({ groups }) => {
    const rejected = expect(groups.join({ key: 'first', machine: Counter })).rejects.toThrow(ClosedError);
    await groups.close();
    await rejected;
    expect(groups.joined.size).toBe(0);
  }));

it('a collection can be opened after the queues and collections were closed', () =>
  withParts(async ({ groups, collections, queues }) => {
    await Promise.all([queues.close(), collections.close()]);
    await collections.open(map('scores'), ALONE);
    expect(groups.joined.size).toBe(1);
  }));

it('the next call loads the code of groups again if loading has failed', () =>
  withParts(async ({ groups }, module) => {
    module.isOffline = true;
    await expect(groups.join({ key: 'first', machine: Counter })).rejects.toThrow('offline');
    module.isOffline = false;
    await groups.join({ key: 'first', machine: Counter });
    expect(groups.joined.size).toBe(1);
  }));
