import { countPerTurn, type World } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { inWorld } from '../support/world.ts';
import { isFormed, leaderOf, type Node, startCluster } from './cluster.ts';

const VALUE = 'x'.repeat(2_000) as never;

/** Starts a group of three. Returns the leader first. */
async function startGroup(world: World): Promise<[Node, Node, Node]> {
  const nodes = await startCluster(world, 3, { consensus: { compareStateEvery: 0 } });
  await world.until(() => isFormed(nodes, 3), { withinMs: 20_000 });
  const leader = leaderOf(nodes) as Node;
  return [leader, ...nodes.filter((node) => node !== leader)] as [Node, Node, Node];
}

/** Executes five commands every 10 ms, each of which is aborted after a second. */
async function overload(world: World, { group }: Node, forMs: number): Promise<void> {
  for (const endMs = world.now + forMs; world.now < endMs; await world.sleep(10)) {
    const deadline = new AbortController();
    void world.sleep(1_000).then(() => deadline.abort());
    for (let count = 0; count < 5; count++)
      group.execute({ put: 'x', value: VALUE }, { signal: deadline.signal }).catch(() => {});
  }
}

async function durationOf(world: World, run: () => Promise<unknown>): Promise<number> {
  const startMs = world.now;
  await run();
  return world.now - startMs;
}

it.each([
  ['the leader', 0],
  ['a follower', 1],
] as const)(
  'a group recovers within seconds after %s has sent five times what its links carry',
  { tags: 'slow' },
  (_, index) =>
    inWorld({ seed: 1, network: { bytesPerSecond: 200_000 } }, async (world) => {
      const nodes = await startGroup(world);
      const put = ({ group }: Node): Promise<number> =>
        durationOf(world, () => group.execute({ put: 'y', value: 1 }));
      // The first command also opens a session, so it would pass the queue twice.
      await put(nodes[2]);
      const load = overload(world, nodes[index], 20_000);
      await world.sleep(15_000);
      expect(await put(nodes[2])).toBeLessThan(3_000);
      await load;
      expect(await put(nodes[index])).toBeLessThan(5_000);
    }),
);

it('a member sends large batches again after an overload', { tags: 'slow' }, () =>
  inWorld({ seed: 1, network: { bytesPerSecond: 200_000, latencyMs: 20 } }, async (world) => {
    const [leader, ...followers] = await startGroup(world);
    await overload(world, leader, 10_000);
    for (const { host } of followers) world.faults.slow(leader.host, host, { bytesPerSecond: 1e9 });
    await world.sleep(3_000);
    const commands = Array.from({ length: 10_000 }, (_, value) => ({ put: 'x', value }));
    // With the smallest window, they would take more than 150 round trips.
    expect(await durationOf(world, () => leader.group.executeMany(commands))).toBeLessThan(1_500);
  }),
);

it('a member far from the leader sends many commands in each round trip', () =>
  inWorld({ seed: 1, network: { latencyMs: 150 } }, async (world) => {
    const [, { group }] = await startGroup(world);
    const commands = Array.from({ length: 10_000 }, (_, value) => ({ put: 'x', value }));
    for (let round = 0; round < 3; round++)
      expect(await durationOf(world, () => group.executeMany(commands))).toBeLessThan(3_000);
  }));

it('closing rejects thousands of pending commands over several turns of the event loop, before it resolves', () =>
  inWorld({ seed: 1 }, async (world) => {
    const [, { group, host }] = await startGroup(world);
    world.faults.isolate(host);
    const rejections = countPerTurn(host.runtime);
    const codes: string[] = [];
    for (let value = 0; value < 3_000; value++)
      group.execute({ put: 'x', value }).catch(({ code }) => {
        rejections.count();
        codes.push(code);
      });
    await group.close();
    expect(codes).toEqual(Array(3_000).fill('ERR_GROUP_CLOSED'));
    expect(rejections.max).toBeLessThan(1_100);
  }));

it('one signal rejects thousands of pending commands in order, over several turns of the event loop, before closing resolves', () =>
  inWorld({ seed: 1 }, async (world) => {
    const [, { group, host }] = await startGroup(world);
    world.faults.isolate(host);
    const rejections = countPerTurn(host.runtime);
    const stop = new AbortController();
    const values = Array.from({ length: 3_000 }, (_, value) => value);
    const rejected: number[] = [];
    for (const value of values)
      group.execute({ put: 'x', value }, { signal: stop.signal }).catch(() => {
        rejections.count();
        rejected.push(value);
      });
    stop.abort();
    await group.close();
    expect(rejected).toEqual(values);
    expect(rejections.max).toBeLessThan(1_100);
  }));

it('an error of executeMany has the outcomes of all commands, although the caller has emptied its array', () =>
  inWorld({ seed: 1 }, async (world) => {
    const [{ group }] = await startGroup(world);
    const commands = [{ put: 'x', value: 1 }];
    const stop = new AbortController();
    const executed = group.executeMany(commands, { signal: stop.signal });
    commands.length = 0;
    stop.abort();
    await expect(executed).rejects.toMatchObject({ outcomes: [{ command: { put: 'x' } }] });
  }));
