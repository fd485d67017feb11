import { setLogSink } from '@mosaik/primitives';
import { simulated } from '@mosaik/raft-log/simulated';
import type { World } from '@mosaik/testing';
import { eachSeed } from '@mosaik/testing/seeds';
import { describe, expect, it } from 'vitest';
import { recoverGroup } from '../../src/recovery.ts';
import { inWorld } from '../support/world.ts';
import { KEYS, type Machine, startMachines } from './machines.ts';

const ELECTION_TIMEOUT_MS = 600;

/** Founds all groups, and ends all processes. */
async function foundAndKill(world: World, machines: readonly Machine[]): Promise<void> {
  await Promise.all(machines.map((machine) => machine.joinInOrder()));
  await world.sleep(2_000);
  for (const { host } of machines) host.crash({ mode: 'kill' });
}

/** Returns the longest time for a group after the first two, which wait for other nodes to start. */
async function slowestLaterGroupMs(machines: readonly Machine[]): Promise<number> {
  const results = await Promise.all(machines.map((machine) => machine.joinInOrder()));
  return Math.max(...results.flatMap(({ timesMs }) => timesMs.slice(2)));
}

describe('groups that are joined one after the other need no election timeout', { tags: 'slow' }, () => {
  it.each([2, 3, 5])('when %d members found them', (count) =>
    eachSeed({ count: 3 }, (seed) =>
      inWorld({ seed }, async (world) => {
        const machines = await startMachines(world, count);
        expect(await slowestLaterGroupMs(machines)).toBeLessThan(ELECTION_TIMEOUT_MS / 2);
      }),
    ),
  );

  it.each([1, 3, 5])('when all %d members have restarted', (count) =>
    eachSeed({ count: 3 }, (seed) =>
      inWorld({ seed }, async (world) => {
        const machines = await startMachines(world, count);
        await foundAndKill(world, machines);
        for (const machine of machines) await machine.start();
        expect(await slowestLaterGroupMs(machines)).toBeLessThan(ELECTION_TIMEOUT_MS / 2);
      }),
    ),
  );
});

it(
  'members that connect during the first election do not wait for the next review of the leader',
  { tags: 'slow' },
  () =>
    eachSeed({ count: 3 }, (seed) =>
      inWorld({ seed }, async (world) => {
        // Reviews are 100 ms apart.
        expect(await slowestLaterGroupMs(await startMachines(world, 5, 3))).toBeLessThan(70);
      }),
    ),
);

it('groups whose members have restarted get their leaders at once when the last voter returns', () =>
  inWorld({ seed: 1 }, async (world) => {
    const machines = await startMachines(world, 2);
    await foundAndKill(world, machines);
    for (const machine of machines) await machine.start();
    const [early, late] = machines as [Machine, Machine];
    const groups = await Promise.all(KEYS.map((key) => early.join(key)));
    // The first group of a node waits for other nodes to start.
    await late.join(KEYS[0]!);
    await world.sleep(5_000);
    const { timesMs } = await late.joinInOrder(KEYS.slice(1));
    expect(Math.max(...timesMs)).toBeLessThan(ELECTION_TIMEOUT_MS / 2);
    expect(new Set(groups.map(({ stats }) => stats.leader)).size).toBe(2);
  }));

it('an old majority loses no writes if the recovered member joins 100 ms after it', () =>
  eachSeed({ count: 3 }, (seed) =>
    inWorld({ seed }, async (world) => {
      setLogSink(() => {});
      const machines = await startMachines(world, 3);
      await foundAndKill(world, machines);
      const [first, key] = KEYS as [string, string];
      for (const machine of machines) await machine.start();
      await Promise.all(machines.map((machine) => machine.join(first)));
      await world.sleep(3_000);
      const [survivor, ...others] = machines;
      const disk = survivor.disks.get(key)!;
      const to = simulated(disk, { name: 'recovered' });
      await recoverGroup({ from: simulated(disk), to, runtime: world.runtime });
      const [old] = await Promise.all(others.map((machine) => machine.join(key)));
      const isAcknowledged = old!.execute({ put: 'late', value: 1 }).then(
        () => true,
        () => false,
      );
      await world.sleep(100);
      const recovered = await survivor.join(key, to);
      await world.sleep(10_000);
      const { result } = await recovered.query({ get: 'late' }, 'strong');
      expect(await isAcknowledged).toBe(result.entries.length === 1);
    }),
  ));
