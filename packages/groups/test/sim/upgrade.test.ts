import type { PeerId } from '@mosaik/primitives';
import { memory } from '@mosaik/raft-log';
import { simulated } from '@mosaik/raft-log/simulated';
import { createDisk, type Disk, type Host, type World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import type { ConsensusOptions, GroupsTestOptions } from '../../src/options.ts';
import { inWorld } from '../support/world.ts';
import { adding, type List, type Program, type Running, startProgram } from './upgrade/versions.ts';

interface Site {
  readonly host: Host;
  readonly disk: Disk;
  running: Running;
}

/** Hosts with disks, each of which runs one program at a time. */
class Sites {
  readonly #world: World;
  readonly #consensus: ConsensusOptions;
  readonly #sites: Site[] = [];
  /** Applies to the programs that start from now on. */
  rules: GroupsTestOptions['rules'];

  constructor(world: World, consensus: ConsensusOptions = {}) {
    this.#world = world;
    this.#consensus = consensus;
  }

  static async formed(
    world: World,
    programs: readonly Program[],
    consensus?: ConsensusOptions,
  ): Promise<Sites> {
    const sites = new Sites(world, consensus);
    for (const program of programs) await sites.add(program);
    const { length } = programs;
    const isFormed = (): boolean => sites.groups.every(({ stats }) => stats.voters.length === length);
    await world.until(isFormed, { withinMs: 20_000 });
    return sites;
  }

  get groups(): readonly List[] {
    return this.#sites.map(({ running }) => running.group);
  }

  group(index: number): List {
    return this.groups[index] as List;
  }

  peer(index: number): PeerId {
    return (this.#sites[index] as Site).running.peer;
  }

  async add(program: Program): Promise<void> {
    const host = this.#world.host(`n${this.#sites.length}`);
    const disk = createDisk(host, { runtime: this.#world.runtime });
    this.#sites.push({ host, disk, running: await this.#start(host, disk, program) });
  }

  /** Ends the program of a host and starts another one. */
  async restart(index: number, program: Program): Promise<void> {
    const site = this.#sites[index] as Site;
    site.host.crash({ mode: 'kill' });
    site.host.restart();
    site.running = await this.#start(site.host, site.disk, program);
  }

  #start(host: Host, disk: Disk, program: Program): Promise<Running> {
    const bootstrap = ['n0', 'n1', 'n2'].filter((name) => name !== host.name).map((name) => `sim://${name}`);
    const { rules } = this;
    return startProgram(host, {
      program,
      bootstrap,
      storage: simulated(disk),
      consensus: this.#consensus,
      rules,
    });
  }
}

async function itemsOf(group: List): Promise<readonly string[]> {
  return (await group.query(null, 'strong')).result;
}

const V1_EVERYWHERE = [1, 1, 1] as const;

describe('an upgrade of a state machine', () => {
  it('takes effect once the last member has the new version', () =>
    inWorld({ seed: 1 }, async (world) => {
      const sites = await Sites.formed(world, V1_EVERYWHERE);
      await sites.group(0).execute(1);
      await sites.restart(0, 2);
      await sites.restart(1, 2);
      await sites.group(0).execute(adding(2, 2));
      await expect(sites.group(1).execute({ mark: 3 })).rejects.toMatchObject({
        code: 'ERR_VERSION_NOT_ACTIVE',
        effect: 'notApplied',
        active: 1,
      });
      const awaited = [sites.peer(2)];
      // A restarted member tries the migration when it has caught up.
      await world.until(() => sites.group(0).stats.version.awaited.length === 1, { withinMs: 1_000 });
      expect(sites.group(0).stats.version).toEqual({ active: 1, own: 2, awaited });
      await sites.restart(2, 2);
      await Promise.all(sites.groups.map((group) => group.when().upgraded()));
      await sites.group(1).execute({ mark: 3 });
      for (const group of sites.groups) expect(await itemsOf(group)).toEqual(['1:1', '1:2', '2:3!']);
    }));

  it('does not wait for a learner with the earlier version that was removed when it closed (seed 2566521747)', () =>
    inWorld({ seed: 1 }, async (world) => {
      const sites = await Sites.formed(world, [1, 1, 1], { maxVoters: 3 });
      await sites.group(0).execute(adding(1, 1));
      await sites.add(1);
      await world.until(() => sites.group(0).stats.learners.length === 1);
      for (const index of [0, 1, 2]) await sites.restart(index, 2).then(() => world.sleep(2_000));
      expect(sites.group(0).stats.version.awaited).toEqual([sites.peer(3)]);
      // The leader reviews its members while the learner waits for an answer.
      world.faults.slow(world.hosts, world.hosts, { latencyMs: 100 });
      await sites.group(3).close();
      await world.until(() => sites.group(0).when().upgraded().isMet, { withinMs: 5_000 });
    }));

  it('takes effect in a group that has never had a command', () =>
    inWorld({ seed: 2 }, async (world) => {
      const sites = await Sites.formed(world, [1, 2, 2]);
      await world.sleep(2_000);
      const leader = sites.groups.findIndex(({ stats }) => stats.role === 'leader');
      if (leader === 0) await sites.group(0).transferLeadership(sites.peer(1));
      await world.sleep(2_000);
      await sites.restart(0, 2);
      await world.until(() => sites.groups.every((group) => group.when().upgraded().isMet), {
        withinMs: 30_000,
      });
    }));

  it('takes effect in an idle group', () =>
    inWorld({ seed: 2 }, async (world) => {
      const sites = await Sites.formed(world, V1_EVERYWHERE);
      await sites.group(0).execute(1);
      for (const index of [0, 1, 2]) {
        await world.until(() => sites.groups.every(({ stats }) => stats.isResting), { withinMs: 60_000 });
        await sites.restart(index, 2);
      }
      await world.until(() => sites.groups.every((group) => group.when().upgraded().isMet), {
        withinMs: 30_000,
      });
      expect(await itemsOf(sites.group(0))).toEqual(['1:1']);
    }));

  it.each([1, 2, 3])('needs no earlier version once upgraded() is met on all members (seed %i)', (seed) =>
    inWorld({ seed }, async (world) => {
      const sites = await Sites.formed(world, V1_EVERYWHERE);
      await sites.group(0).execute(1);
      for (const index of [0, 1, 2]) await sites.restart(index, 2);
      await Promise.all(sites.groups.map((group) => group.when().upgraded()));
      await Promise.all([0, 1, 2].map((index) => sites.restart(index, '2 alone')));
      for (const group of sites.groups) expect(await itemsOf(group)).toEqual(['1:1']);
    }),
  );

  it('is not needed by a new group, which begins with the version of its members', () =>
    inWorld({ seed: 3 }, async (world) => {
      const sites = await Sites.formed(world, ['2 alone', '2 alone', '2 alone']);
      await sites.group(0).execute({ mark: 1 });
      expect(await itemsOf(sites.group(1))).toEqual(['2:1!']);
    }));
});

const ACTIVE_2 = {
  code: 'ERR_MACHINE_VERSION',
  message: expect.stringContaining(
    'the group applies version 2 of test.list, and this program has version 1',
  ),
};

describe('a member with an older program than its group', () => {
  it.each([
    { what: 'log', consensus: {} },
    { what: 'snapshot', consensus: { snapshotEvery: 10, retainEntries: 2 } },
  ])('is not started, keeps its $what, and works again with the new program', ({ consensus }) =>
    inWorld({ seed: 4 }, async (world) => {
      const sites = await Sites.formed(world, [2, 2, 2], consensus);
      for (let id = 1; id <= 30; id++) await sites.group(0).execute({ add: id });
      await expect(sites.restart(2, 1)).rejects.toMatchObject(ACTIVE_2);
      await sites.group(0).execute({ add: 31 });
      await sites.restart(2, 2);
      expect(await itemsOf(sites.group(2))).toHaveLength(31);
    }),
  );

  it('does not participate if it is new, and why() names the version', () =>
    inWorld({ seed: 5 }, async (world) => {
      const sites = await Sites.formed(world, [2, 2, 2]);
      await sites.group(0).execute({ add: 1 });
      await sites.add(1);
      await sites.group(3).when().failed();
      expect(sites.group(3).why()).toMatchObject({ code: 'version', text: ACTIVE_2.message });
      await expect(sites.group(3).execute(2)).rejects.toMatchObject({
        code: 'ERR_GROUP_FAILED',
        cause: ACTIVE_2,
      });
      await sites.restart(3, 2);
      expect(await itemsOf(sites.group(3))).toEqual(['2:1']);
    }));

  it('loses no data when all members return to the older program', () =>
    inWorld({ seed: 6 }, async (world) => {
      const sites = await Sites.formed(world, [2, 2, 2]);
      await sites.group(0).execute({ mark: 1 });
      // Without the snapshot after the switch, a member joins first, and fails when it applies the switch.
      await world.until(() => sites.groups.every(({ stats }) => stats.snapshotsTaken > 0));
      for (const index of [0, 1, 2]) await expect(sites.restart(index, 1)).rejects.toMatchObject(ACTIVE_2);
      for (const index of [0, 1, 2]) await sites.restart(index, 2);
      expect(await itemsOf(sites.group(0))).toEqual(['2:1!']);
    }));
});

/** Upgrades a group while a client keeps adding and resolving the cause of an error in `migrate`. Returns whether a member has failed. */
async function failsWithRareError(seed: number, program: Program): Promise<boolean> {
  let hasFailed = false;
  await inWorld({ seed }, async (world) => {
    const sites = await Sites.formed(world, V1_EVERYWHERE);
    await sites.group(0).execute(1);
    // Trials then take some time.
    sites.rules = { sliceMs: 0 };
    for (const index of [0, 1, 2]) await sites.restart(index, program);
    const isOver = (): boolean => {
      hasFailed = sites.groups.some((group) => group.when().failed().isMet);
      return hasFailed || sites.groups.every((group) => group.when().upgraded().isMet);
    };
    for (let count = 1; !isOver(); count++) {
      expect(count).toBeLessThan(20_000);
      const add = world.runtime.random() < 0.3 ? -count : count;
      sites
        .group(0)
        .execute({ add })
        .catch(() => {});
      await world.sleep(1);
    }
  });
  return hasFailed;
}

describe('a faulty upgrade', () => {
  const seeds = [1, 2, 3, 4, 5, 6];

  it.each(seeds)(
    'stops no member if a command makes migrate throw just before the switch (seed %i)',
    async (seed) => {
      expect(await failsWithRareError(seed, '2 with a rare error')).toBe(false);
    },
  );

  it('stops members in that case if the leader accepts commands during its last trial (planted bug)', async () => {
    for (const seed of seeds)
      if (await failsWithRareError(seed, '2 with a rare error that does not wait')) return;
    expect.unreachable('no member has failed');
  });

  it('stops no member if a tool sends a command that makes migrate throw, and leaves during the last trial', () =>
    inWorld({ seed: 1 }, async (world) => {
      const host = world.host('n0');
      const options = { bootstrap: [], storage: simulated(createDisk(host, { runtime: world.runtime })) };
      await (await startProgram(host, { ...options, program: 1 })).group.execute(1);
      host.crash({ mode: 'kill' });
      host.restart();
      const trials: (() => void)[] = [];
      const { group: leader } = await startProgram(host, {
        ...options,
        program: '2 with a rare error that does not wait',
        onTrial: () => new Promise((resolve) => void trials.push(resolve)),
      });
      const tool = await startProgram(world.host('tool'), {
        program: 'tool',
        bootstrap: ['sim://n0'],
        storage: memory(),
      });
      await tool.group.execute({ add: 2 });
      trials[0]?.();
      await world.until(() => trials.length === 2, { withinMs: 5_000 });

      tool.group.execute({ add: -3 }).catch(() => {});
      await world.sleep(100);
      await tool.group.close({ signal: AbortSignal.abort() });
      await world.sleep(1_000);
      expect(leader.stats).toMatchObject({ bonds: 0, version: { active: 1 } });
      trials[1]?.();

      await world.until(() => leader.when().upgraded().isMet || leader.when().failed().isMet, {
        withinMs: 5_000,
      });
      expect(leader.why().code).toBe('ok');
      await leader.execute({ add: 4 });
      expect(await itemsOf(leader)).toEqual(['1:1', '1:2', '2:4']);
    }));

  it('is reported by members whose own trial has succeeded earlier, so that the switch waits for their correction', () =>
    inWorld({ seed: 8 }, async (world) => {
      const sites = await Sites.formed(world, V1_EVERYWHERE);
      await sites.group(0).execute(1);
      await sites.restart(0, '2 with a rare error');
      await world.until(() => sites.group(0).stats.isResting, { withinMs: 30_000 });
      await sites.group(2).execute(-2);
      await sites.restart(1, '2 with a rare error');
      await world.until(() => sites.group(0).why().code === 'migration', { withinMs: 10_000 });
      for (const index of [1, 2]) await sites.restart(index, 2);
      await world.sleep(5_000);
      expect(sites.groups.map((group) => group.why().code)).toEqual(['migration', 'ok', 'ok']);
      await sites.restart(0, 2);
      await Promise.all(sites.groups.map((group) => group.when().upgraded()));
    }));

  it('leaves the group with the earlier version when migrate throws', () =>
    inWorld({ seed: 6 }, async (world) => {
      const sites = await Sites.formed(world, V1_EVERYWHERE);
      await sites.group(0).execute(1);
      for (const index of [0, 1, 2]) await sites.restart(index, '2 with an error');
      const reasons = (): readonly string[] => sites.groups.map((group) => group.why().code);
      await world.until(() => reasons().every((code) => code === 'migration'), { withinMs: 30_000 });
      await sites.group(0).execute({ add: 2 });
      expect(await itemsOf(sites.group(1))).toEqual(['1:1', '1:2']);
      // Even if a member with the corrected program leads, it does not switch those that would fail.
      await sites.restart(0, 2);
      await sites.group(0).when().caughtUp();
      await world.until(() => sites.group(1).stats.leader !== undefined, { withinMs: 10_000 });
      if (!sites.group(0).when().isLeader().isMet)
        await sites.groups.find((group) => group.when().isLeader().isMet)?.transferLeadership(sites.peer(0));
      await world.sleep(5_000);
      expect(reasons()).toEqual(['ok', 'migration', 'migration']);
      expect(sites.group(0).stats.version.awaited).toHaveLength(2);
      for (const index of [1, 2]) await sites.restart(index, 2);
      await Promise.all(sites.groups.map((group) => group.when().upgraded()));
      expect(await itemsOf(sites.group(1))).toEqual(['1:1', '1:2']);
    }));

  it('is refused when the program lacks the version that the group applies', () =>
    inWorld({ seed: 7 }, async (world) => {
      const sites = await Sites.formed(world, V1_EVERYWHERE);
      await sites.group(0).execute(1);
      await expect(sites.restart(2, '2 alone')).rejects.toMatchObject({
        code: 'ERR_MACHINE_VERSION',
        message: expect.stringContaining(
          'the group applies version 1 of test.list, and this program has version 2',
        ),
      });
      await sites.restart(2, 2);
      expect(await itemsOf(sites.group(2))).toEqual(['1:1']);
    }));
});
