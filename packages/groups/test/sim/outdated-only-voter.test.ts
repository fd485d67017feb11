import { setLogSink } from '@mosaik/primitives';
import { memory } from '@mosaik/raft-log';
import type { World } from '@mosaik/testing';
import { eachSeed } from '@mosaik/testing/seeds';
import { expect, it } from 'vitest';
import { inWorld } from '../support/world.ts';
import type { Values } from './cluster.ts';
import { KEYS, type Machine, startMachines } from './machines.ts';

const [KEY, OTHER_KEY] = KEYS as [string, string];

interface Scene {
  readonly world: World;
  /** Has stopped. Its disk is a copy from the time when it was the only voter. */
  readonly founder: Machine;
  readonly others: readonly Machine[];
  /** The group on one of the other machines. */
  readonly running: Values;
}

async function keysOf(group: Values): Promise<string[]> {
  const { result } = await group.query({ from: '' }, 'strong');
  return result.entries.map(({ key }) => key);
}

async function joinAll(machines: readonly Machine[], key = KEY): Promise<Values> {
  return (await Promise.all(machines.map((machine) => machine.join(key))))[0]!;
}

async function restart(machines: readonly Machine[]): Promise<void> {
  for (const { host } of machines) host.crash({ mode: 'kill' });
  for (const machine of machines) await machine.start();
}

function withOldCopy(run: (scene: Scene) => Promise<void>): Promise<void> {
  return eachSeed({ count: 6 }, (seed) =>
    inWorld({ seed }, async (world) => {
      setLogSink(() => {});
      const machines = await startMachines(world, 3, 1);
      // The first machine is the bootstrap node, which the others need after a restart.
      const founder = machines[1]!;
      const others = machines.filter((machine) => machine !== founder);
      await (await founder.join(KEY)).execute({ put: 'old', value: 1 });
      await (await founder.join(OTHER_KEY)).execute({ put: 'old', value: 1 });
      await world.sleep(1_000);
      const copy = founder.disks.get(KEY)!.copy();
      const [running, other] = await Promise.all([joinAll(others), joinAll(others, OTHER_KEY)]);
      await world.until(() => [running, other].every(({ stats }) => stats.voters.length === 3));
      await running.execute({ put: 'newer', value: 2 });
      await world.sleep(1_000);
      founder.host.crash({ mode: 'kill' });
      founder.disks.get(KEY)!.restore(copy);
      await run({ world, founder, others, running });
    }),
  );
}

it.each([0, 5_000])(
  'an old copy of the only voter that is opened %d ms after the start acknowledges nothing while the newer group runs',
  (afterMs) =>
    withOldCopy(async ({ world, founder, others, running }) => {
      await world.sleep(1_000);
      for (const { host } of others) world.faults.slow(founder.host, host, { latencyMs: 10 });
      await founder.start();
      await world.sleep(afterMs);
      await (await founder.join(KEY)).execute({ put: 'latest', value: 3 });
      expect(await keysOf(running)).toEqual(['latest', 'newer', 'old']);
    }),
);

it('an old copy of the only voter does not replace a group whose members have restarted since', () =>
  withOldCopy(async ({ world, founder, others }) => {
    await restart(others);
    const running = await joinAll(others);
    await founder.start();
    await founder.join(OTHER_KEY);
    await world.sleep(3_000);
    await (await founder.join(KEY)).execute({ put: 'latest', value: 3 });
    expect(await keysOf(running)).toEqual(['latest', 'newer', 'old']);
  }));

it.each([
  { place: 'first', earlierKeys: [] },
  { place: 'second', earlierKeys: [OTHER_KEY] },
])(
  'an old copy of the only voter loses nothing if all members open it as their $place group',
  ({ earlierKeys }) =>
    withOldCopy(async ({ world, founder, others }) => {
      await restart(others);
      await founder.start();
      for (const key of earlierKeys) await joinAll([founder, ...others], key);
      await world.sleep(3_000);
      const group = await joinAll([founder, ...others]);
      await group.execute({ put: 'latest', value: 3 });
      await world.sleep(5_000);
      expect(await keysOf(group)).toEqual(['latest', 'newer', 'old']);
    }),
);

it('an old copy of the only voter waits for an election timeout while nodes without the group run', () =>
  withOldCopy(async ({ world, founder, others }) => {
    await restart(others);
    await founder.start();
    await founder.join(OTHER_KEY);
    await world.sleep(3_000);
    const written = (await founder.join(KEY)).execute({ put: 'latest', value: 3 });
    await world.sleep(100);
    const running = await joinAll(others);
    await written;
    expect(await keysOf(running)).toEqual(['latest', 'newer', 'old']);
  }));

it('the only voter does not wait for a learner in memory that has entries which it lost with its power', () =>
  eachSeed({ count: 6 }, (seed) =>
    inWorld({ seed }, async (world) => {
      const [voter, learner] = (await startMachines(world, 2, 1)) as [Machine, Machine];
      const group = await voter.join(KEY);
      await learner.join(KEY, memory());
      await world.sleep(2_000);
      const write = async (): Promise<void> => {
        for (;;) await group.execute({ put: 'load', value: 1 });
      };
      for (let writers = 0; writers < 4; writers++) write().catch(() => {});
      await world.sleep(100 + 10 * world.runtime.random());
      voter.host.crash({ mode: 'powerLoss' });
      await voter.start();
      const sinceMs = world.now;
      await (await voter.join(KEY)).execute({ put: 'next', value: 2 });
      expect(world.now - sinceMs).toBeLessThan(2_000);
    }),
  ));

it('a founder that lost power before its first term does not replace the group that was founded since', () =>
  inWorld({ seed: 1 }, async (world) => {
    setLogSink(() => {});
    const [bootstrap, founder, successor] = (await startMachines(world, 3, 1)) as [Machine, Machine, Machine];
    await world.sleep(5_000);
    const founding = await founder.join(KEY);
    await world.until(() => founding.stats.voters.length === 1, { everyMs: 0.05 });
    founder.host.crash({ mode: 'powerLoss' });
    // The arbiter forgets the claim of the founder.
    await restart([bootstrap, successor]);
    await world.sleep(5_000);
    const running = await successor.join(KEY);
    await running.execute({ put: 'acknowledged', value: 1 });
    await founder.start();
    await world.sleep(3_000);
    const returned = await founder.join(KEY);
    expect(returned.stats).toMatchObject({ term: 0, voters: [expect.anything()] });
    await world.sleep(20_000);
    expect(await keysOf(running)).toEqual(['acknowledged']);
  }));
