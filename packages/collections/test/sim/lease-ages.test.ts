import { simulated } from '@mosaik/raft-log/simulated';
import { createDisk } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { lock, map, space } from '../../src/index.ts';
import { inWorld, type Node, startNode } from '../support/cluster.ts';

const MINUTE_MS = 60_000;
const Sessions = map<number>('sessions');

describe('an entry that lasts longer than each process', () => {
  it.each([1, 2])(
    'expires on time while nodes with wrong clocks replace each other (seed %d)',
    { tags: 'slow' },
    (seed) =>
      inWorld({ seed }, async (world) => {
        const nodes: { node: Node; sessions: Awaited<ReturnType<typeof open>> }[] = [];
        const open = ({ collections }: Node) => collections.open(Sessions, { consensus: { founders: 1 } });
        const add = async (): Promise<void> => {
          const bootstrap = nodes.map(({ node }) => `sim://${node.host.name}`);
          const node = await startNode(world, `node${world.hosts.length}`, bootstrap);
          node.host.setClock((node.host.runtime.random() - 0.5) * 24 * 60 * MINUTE_MS);
          nodes.push({ node, sessions: await open(node) });
        };
        for (let count = 0; count < 3; count++) await add();
        await nodes.at(-1)?.sessions.set('ada', 1, { forMs: 20 * MINUTE_MS });
        const startMs = world.now;
        for (let checks = 1; nodes.at(-1)?.sessions.has('ada') && checks < 300; checks++) {
          await world.sleep(10_000);
          if (checks % 12 !== 0) continue;
          await add();
          await nodes.shift()?.sessions.close();
        }
        expect(world.now - startMs).toBeGreaterThanOrEqual(20 * MINUTE_MS);
        expect(world.now - startMs).toBeLessThan(23 * MINUTE_MS);
      }),
  );

  it(
    'expires on time although its only node is killed again and again, whenever it was written',
    { tags: 'slow' },
    () =>
      inWorld({ seed: 1 }, async (world) => {
        const host = world.host('node');
        const disk = createDisk(host, { runtime: world.runtime });
        const Site = space('site', { sessions: Sessions });
        const writtenAtMs = new Map<string, number>();
        const lifetimesMs: number[] = [];
        const collectExpired = (sessions: { has(key: string): boolean }): void => {
          for (const [key, atMs] of writtenAtMs)
            if (!sessions.has(key) && writtenAtMs.delete(key)) lifetimesMs.push(world.now - atMs);
        };
        for (let start = 0; start < 12; start++) {
          const { collections } = await startNode(world, 'node');
          const { sessions } = await collections.open(Site, {
            storage: simulated(disk),
            consensus: { founders: 1 },
          });
          for (let minute = 0; minute < 20; minute++) {
            writtenAtMs.set(`${start} ${minute}`, world.now);
            await sessions.set(`${start} ${minute}`, 1, { forMs: 60 * MINUTE_MS });
            await world.sleep(MINUTE_MS);
            collectExpired(sessions);
          }
          host.crash();
          host.restart();
        }
        expect(lifetimesMs.length).toBeGreaterThan(160);
        expect(Math.min(...lifetimesMs)).toBeGreaterThanOrEqual(60 * MINUTE_MS);
        expect(Math.max(...lifetimesMs)).toBeLessThan(75 * MINUTE_MS);
      }),
  );
});

it('a map writes no checkpoints after its last long entry has expired', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { collections, groups } = await startNode(world, 'node');
    const sessions = await collections.open(Sessions, { consensus: { founders: 1 } });
    await sessions.set('ada', 1, { forMs: 5 * MINUTE_MS });
    await world.sleep(10 * MINUTE_MS);
    const [group] = groups.joined.values();
    const before = group?.stats.log;
    await world.sleep(10 * MINUTE_MS);
    expect([sessions.size, group?.stats.log]).toEqual([0, before]);
  }));

it('a map writes few checkpoints for a long entry after a shorter one has expired', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { collections, groups } = await startNode(world, 'node');
    const sessions = await collections.open(Sessions, { consensus: { founders: 1 } });
    await sessions.set('long', 1, { forMs: 24 * 60 * MINUTE_MS });
    await sessions.set('short', 1, { forMs: 2 * MINUTE_MS });
    await world.sleep(2 * 60 * MINUTE_MS);
    const [group] = groups.joined.values();
    expect(group?.stats.log.applied).toBeLessThan(70);
  }));

it('maps whose long entries were written at different times write their checkpoints together, every 10 s', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { collections, groups } = await startNode(world, 'node');
    for (let index = 0; index < 20; index++) {
      const sessions = await collections.open(map<number>(`map ${index}`), { consensus: { founders: 1 } });
      await sessions.set('ada', 1, { forMs: 3 * MINUTE_MS });
      await world.sleep(500);
    }
    const applied = (): number =>
      groups.joined.values().reduce((sum, { stats }) => sum + stats.log.applied, 0);
    const first = applied();
    let busySeconds = 0;
    for (let second = 0; second < 60; second++) {
      const before = applied();
      await world.sleep(1_000);
      if (applied() > before) busySeconds++;
    }
    expect({ busySeconds, checkpoints: applied() - first }).toEqual({ busySeconds: 12, checkpoints: 20 * 6 });
  }));

it('a long lock of a killed process is freed although later processes end sooner', () =>
  inWorld({ seed: 1 }, async (world) => {
    const host = world.host('node');
    const disk = createDisk(host, { runtime: world.runtime });
    const open = async () =>
      (await startNode(world, 'node')).collections.open(lock('door'), {
        storage: simulated(disk),
        consensus: { founders: 1 },
      });
    let door = await open();
    await door.acquire({ leaseMs: 15 * MINUTE_MS });
    const startMs = world.now;
    for (let starts = 0; door.holder !== undefined && starts < 10; starts++) {
      host.crash();
      host.restart();
      door = await open();
      await world.sleep(4 * MINUTE_MS);
    }
    expect(world.now - startMs).toBeGreaterThanOrEqual(15 * MINUTE_MS);
    expect(world.now - startMs).toBeLessThan(25 * MINUTE_MS);
  }));
