/** @module-tag slow */

import { ITEMS_PER_TURN, yieldNow } from '@mosaik/primitives';
import { keyValue } from '@mosaik/state-machine';
import { expect, it, vi } from 'vitest';
import { GroupClosedError } from '../../src/errors.ts';
import { createGroups, type Groups } from '../../src/groups.ts';
import { Member } from '../../src/member/member.ts';
import { inWorld, startBase } from '../support/world.ts';

/** More than a catalog entry lists in full. */
const COUNT = 150;

it('two nodes form each of their groups, also those that their entries do not list in full', () =>
  inWorld({ seed: 'many groups' }, async (world) => {
    const start = async (name: string, bootstrap: string[]): Promise<Groups> =>
      createGroups(await startBase(world.host(name), bootstrap));
    const nodes = [await start('n0', []), await start('n1', ['sim://n0'])];
    const join = (groups: Groups, index: number) =>
      groups.join({ key: `tenant ${index}`, machine: keyValue<number>() });
    const indexes = Array.from({ length: COUNT }, (_, index) => index);
    const joined = await Promise.all(nodes.flatMap((groups) => indexes.map((index) => join(groups, index))));
    const haveFormed = (): boolean =>
      joined.every(({ stats }) => stats.isResting && stats.voters.length + stats.learners.length === 2);
    for (let seconds = 0; !haveFormed(); seconds++) {
      expect(seconds).toBeLessThan(60);
      await world.sleep(1_000);
    }
  }));

it('a node leaves many groups over several turns, and rejects calls of all groups once it closes', () =>
  inWorld({ seed: 1 }, async (world) => {
    const groups = createGroups(await startBase(world.host('n0'), []));
    const join = (_: unknown, index: number) =>
      groups.join({ key: `tenant ${index}`, machine: keyValue<number>() });
    const joined = await Promise.all(Array.from({ length: ITEMS_PER_TURN + 8 }, join));
    await Promise.all(joined.map((group) => group.when().isLeader().wait()));
    const closed = groups.close();
    const last = joined.at(-1);
    expect(last?.when().online().isMet).toBe(true);
    await expect(last?.execute({ put: 'late', value: 1 })).rejects.toThrow(GroupClosedError);
    await closed;
    expect(groups.joined.size).toBe(0);
  }));

it('many groups that are closed one by one leave over several turns, and reject calls at once', () =>
  inWorld({ seed: 1 }, async (world) => {
    const host = world.host('n0');
    const leaver = createGroups(await startBase(host, []));
    const stayer = createGroups(await startBase(world.host('n1'), ['sim://n0']));
    const keys = Array.from({ length: 3 * ITEMS_PER_TURN }, (_, index) => `tenant ${index}`);
    const options = { machine: keyValue<number>(), consensus: { founders: 2 }, waitUntilCaughtUp: true };
    const joinAll = (groups: Groups) => Promise.all(keys.map((key) => groups.join({ key, ...options })));
    const [leaving, staying] = await Promise.all([joinAll(leaver), joinAll(stayer)]);
    using leaves = vi.spyOn(Member.prototype, 'leave');
    const closed = Promise.all(leaving.map((group) => group.close()));
    const late = expect(leaving.at(-1)?.execute({ put: 'late', value: 1 })).rejects.toThrow(GroupClosedError);
    const begun = await new Promise<number>((resolve) =>
      host.runtime.yieldTo(() => resolve(leaves.mock.calls.length)),
    );
    expect(begun).toBeGreaterThan(0);
    expect(begun).toBeLessThanOrEqual(2 * ITEMS_PER_TURN);
    await Promise.all([closed, late]);
    expect(leaver.joined.size).toBe(0);
    await Promise.all(staying.map((group) => group.execute({ put: 'after', value: 1 })));
  }));

it('a node joins many groups over several turns, and joins no more once it closes', () =>
  inWorld({ seed: 1 }, async (world) => {
    const host = world.host('n0');
    const groups = createGroups(await startBase(host, []));
    const join = (_: unknown, index: number) =>
      groups.join({ key: `tenant ${index}`, machine: keyValue<number>() });
    const joins = Promise.allSettled(Array.from({ length: 10 * ITEMS_PER_TURN }, join));
    await yieldNow(host.runtime);
    await groups.close();
    const joined = (await joins).filter(({ status }) => status === 'fulfilled');
    expect(joined.length).toBeGreaterThan(0);
    expect(joined.length).toBeLessThanOrEqual(ITEMS_PER_TURN);
    expect(groups.joined.size).toBe(0);
  }));

it('a join that waits for its turn uses the options as they were at the call', () =>
  inWorld({ seed: 1 }, async (world) => {
    const groups = createGroups(await startBase(world.host('n0'), []));
    const options = { key: new Uint8Array(32), name: '', machine: keyValue<number>() };
    const names = Array.from({ length: ITEMS_PER_TURN }, (_, index) => `tenant ${index}`);
    const joins = names.map((name, index) => {
      options.key.fill(index + 1);
      options.name = name;
      return groups.join(options);
    });
    const joined = await Promise.all(joins);
    for (const [index, name] of names.entries()) {
      await joined[index]?.close();
      const again = await groups.join({ ...options, key: new Uint8Array(32).fill(index + 1), name });
      expect(again.id).toBe(joined[index]?.id);
    }
  }));

it('a join that waits for its turn validates the consensus options as they were at the call', () =>
  inWorld({ seed: 1 }, async (world) => {
    const groups = createGroups(await startBase(world.host('n0'), []));
    const consensus = { maxVoters: 3 };
    const join = (key: string) => groups.join({ key, machine: keyValue<number>(), consensus });
    const valid = Array.from({ length: ITEMS_PER_TURN }, (_, index) => join(`tenant ${index}`));
    consensus.maxVoters = 4;
    const invalid = join('invalid');
    consensus.maxVoters = 5;
    await expect(invalid).rejects.toThrow('maxVoters must be an odd number');
    await Promise.all(valid);
    expect(groups.joined.size).toBe(ITEMS_PER_TURN);
  }));
