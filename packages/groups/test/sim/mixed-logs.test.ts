import { simulated } from '@mosaik/raft-log/simulated';
import { keyValue } from '@mosaik/state-machine';
import { createDisk, type World } from '@mosaik/testing';
import { eachSeed } from '@mosaik/testing/seeds';
import { expect, it } from 'vitest';
import { inWorld } from '../support/world.ts';
import { isFormed, type Node, type NodeOptions, startNode } from './cluster.ts';

const SEEDS = { count: 2, long: 100 };

/** Starts one voter on disk and others in memory. `restart` starts the voter on disk again, after all nodes have closed. */
async function startGroup(world: World, count: number, leaderLog: 'on disk' | 'in memory') {
  const disk = createDisk(world.host('disk'), { runtime: world.runtime });
  const names = ['disk', 'memory1', 'memory2'].slice(0, count);
  if (leaderLog === 'in memory') names.reverse();
  const start = (name: string, known = names[0]): Promise<Node> => {
    const options: NodeOptions = name === 'disk' ? { storage: simulated(disk) } : {};
    return startNode(world, name, { ...options, bootstrap: [`sim://${known}`] });
  };
  const nodes: Node[] = [];
  for (const name of names) {
    nodes.push(await start(name));
    await nodes.at(-1)?.group.execute({ put: name, value: 1 });
  }
  if (count === 2 && leaderLog === 'on disk') {
    // A voter on disk promotes a member in memory only together with another one.
    const third = await start('third');
    await world.until(() => isFormed([...nodes, third], 3), { withinMs: 10_000 });
    await third.close();
  }
  // Two voters are only a transition: the one in memory is about to be demoted.
  await world.until(() => isFormed(nodes, count), { withinMs: 10_000 });
  const [onDisk, ...inMemory] = (leaderLog === 'on disk' ? nodes : nodes.toReversed()) as [Node, ...Node[]];
  return { onDisk, inMemory, restart: (known?: string) => start('disk', known) };
}

async function expectState(world: World, { group }: Node, keys: number): Promise<void> {
  await world.until(() => group.why().code === 'ok', { withinMs: 5_000 });
  expect((await group.query({ from: '' }, 'strong')).result.entries).toHaveLength(keys);
}

it.each(['on disk', 'in memory'] as const)(
  'a voter on disk that closes before the only other voter, which is in memory, continues alone (leader %s)',
  (leaderLog) =>
    eachSeed(SEEDS, (seed) =>
      inWorld({ seed }, async (world) => {
        const { onDisk, inMemory, restart } = await startGroup(world, 2, leaderLog);
        const sinceMs = world.now;
        for (const node of [onDisk, ...inMemory]) await node.close();
        expect(world.now - sinceMs).toBeLessThan(2_000);
        await expectState(world, await restart(), 2);
      }),
    ),
);

it.each([
  [1, 'on disk'],
  [1, 'in memory'],
  [2, 'on disk'],
  [2, 'in memory'],
] as const)(
  'a voter on disk that closes together with %i in memory continues alone (leader %s)',
  (others, leaderLog) =>
    eachSeed(SEEDS, (seed) =>
      inWorld({ seed }, async (world) => {
        const { onDisk, inMemory, restart } = await startGroup(world, 1 + others, leaderLog);
        const sinceMs = world.now;
        await Promise.all([onDisk, ...inMemory].map((node) => node.close()));
        expect(world.now - sinceMs).toBeLessThan(2_000);
        await expectState(world, await restart(), 1 + others);
      }),
    ),
);

it('a leader in memory that has begun to demote itself closes only when the leaving voter on disk has that entry', () =>
  eachSeed(SEEDS, (seed) =>
    inWorld({ seed }, async (world) => {
      const { onDisk, inMemory, restart } = await startGroup(world, 2, 'in memory');
      const leader = inMemory[0] as Node;
      const cut = world.faults.oneWay(leader.host, onDisk.host);
      await world.until(() => leader.group.stats.voters.length === 1, { everyMs: 1, withinMs: 1_000 });
      expect(onDisk.group.stats.voters).toHaveLength(2);
      const closing = [leader.group.close(), onDisk.close()] as const;
      // If the process of the leader ended now, the voter on disk could never elect a leader again.
      expect(
        await Promise.race([closing[0].then(() => 'closed'), world.sleep(300).then(() => 'waits')]),
      ).toBe('waits');
      cut.heal();
      await Promise.all(closing);
      await expectState(world, await restart(), 2);
    }),
  ));

it('a member in memory continues as a learner when the voter on disk has restarted', () =>
  eachSeed(SEEDS, (seed) =>
    inWorld({ seed }, async (world) => {
      const { onDisk, inMemory, restart } = await startGroup(world, 2, 'on disk');
      await onDisk.close();
      const waiting = inMemory[0]?.group.execute({ put: 'later', value: 1 });
      const restarted = await restart();
      await waiting;
      await world.until(() => isFormed([restarted, ...inMemory], 1), { withinMs: 5_000 });
      await expectState(world, restarted, 3);
    }),
  ));

it('voters in memory do not wait for a voter whose node has joined again without its log and closes with them', () =>
  eachSeed(SEEDS, (seed) =>
    inWorld({ seed }, async (world) => {
      const { onDisk, inMemory } = await startGroup(world, 3, 'in memory');
      await onDisk.group.close();
      const replaced = await onDisk.groups.join({ key: 'sim', machine: keyValue<number>() });
      await replaced.query({ from: '' }, 'strong');
      expect(replaced.stats.voters).toHaveLength(3);
      const sinceMs = world.now;
      await Promise.all([onDisk, ...inMemory].map((node) => node.close()));
      expect(world.now - sinceMs).toBeLessThan(2_000);
    }),
  ));

it('voters in memory wait for a voter that has crashed, although its node has joined without its log and closes with them', () =>
  eachSeed(SEEDS, (seed) =>
    inWorld({ seed }, async (world) => {
      const { onDisk, inMemory, restart } = await startGroup(world, 3, 'on disk');
      await world.sleep(2_000);
      onDisk.host.crash({ mode: 'kill' });
      onDisk.host.restart();
      const withoutLog = await startNode(world, 'disk', { bootstrap: ['sim://memory1'] });
      await world.sleep(100);
      const closed = Promise.all([withoutLog, ...inMemory].map((node) => node.close()));
      await world.sleep(1_000);
      const restarted = await restart('memory1');
      await closed;
      await expectState(world, restarted, 3);
    }),
  ));

it('a voter on disk explains how to recover if two voters in memory have continued without it and ended', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { onDisk, inMemory, restart } = await startGroup(world, 3, 'on disk');
    await onDisk.close();
    await inMemory[0]?.group.execute({ put: 'only in memory', value: 1 });
    await Promise.all(inMemory.map((node) => node.close()));
    const { group } = await restart();
    await world.until(() => group.why().code === 'noQuorum', { everyMs: 100 });
    expect(group.why().remedy).toMatch(/in memory.*mosaik group recover/);
  }));

it('a voter on disk explains how to recover if the voters in memory have left during an outage', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { onDisk, inMemory } = await startGroup(world, 3, 'on disk');
    world.faults.isolate(onDisk.host);
    await Promise.all(inMemory.map((node) => node.close()));
    await world.until(() => onDisk.group.why().code === 'noQuorum', { everyMs: 100 });
    expect(onDisk.group.why().remedy).toMatch(/in memory.*mosaik group recover/);
  }));

it('the only voter on disk continues after a crash of its only other member, which is in memory', () =>
  inWorld({ seed: 1 }, async (world) => {
    const storage = simulated(createDisk(world.host('disk'), { runtime: world.runtime }));
    const { group } = await startNode(world, 'disk', { storage, bootstrap: ['sim://disk'] });
    const client = await startNode(world, 'client', { bootstrap: ['sim://disk'] });
    await client.group.execute({ put: 'x', value: 1 });
    await world.sleep(5_000);
    expect(group.stats.isResting).toBe(true);
    client.host.crash({ mode: 'kill' });
    const written = group.execute({ put: 'x', value: 2 });
    expect(await Promise.race([written, world.sleep(100)])).toMatchObject({ result: { before: 1 } });
  }));

it.each([0, 20, 40, 60, 80])(
  'the only voter in memory survives a script that starts after %d ms and ends without closing',
  (delayMs) =>
    inWorld({ seed: 1 }, async (world) => {
      const { group } = await startNode(world, 'first', { bootstrap: ['sim://first'] });
      await group.execute({ put: 'x', value: 0 });
      await world.sleep(delayMs);
      const script = await startNode(world, 'script', { bootstrap: ['sim://first'] });
      await script.group.execute({ put: 'x', value: 1 });
      await world.sleep(60);
      script.host.crash({ mode: 'kill' });
      const written = group.execute({ put: 'x', value: 2 });
      expect(await Promise.race([written, world.sleep(100)])).toMatchObject({ result: { before: 1 } });
    }),
);

it.each(['on disk', 'in memory'] as const)(
  'a voter on disk survives the crash of a member in memory after the third voter has left (leader %s)',
  (leaderLog) =>
    inWorld({ seed: 1 }, async (world) => {
      const { onDisk, inMemory } = await startGroup(world, 3, leaderLog);
      await inMemory[0]?.close();
      await world.sleep(1_000);
      inMemory[1]?.host.crash({ mode: 'kill' });
      const written = onDisk.group.execute({ put: 'x', value: 1 });
      expect(await Promise.race([written, world.sleep(100)])).toMatchObject({ result: { done: true } });
    }),
);

it('a leader removes a voter in memory that has crashed before the leader started', () =>
  inWorld({ seed: 1 }, async (world) => {
    const options = { bootstrap: ['sim://a', 'sim://b'], consensus: { forgetAfterMs: 5_000 } };
    const disks = ['a', 'b'].map(
      (name) => [name, createDisk(world.host(name), { runtime: world.runtime })] as const,
    );
    const startOnDisks = (): Promise<Node[]> =>
      Promise.all(
        disks.map(([name, disk]) => startNode(world, name, { ...options, storage: simulated(disk) })),
      );
    const nodes = [...(await startOnDisks()), await startNode(world, 'memory', options)];
    await world.until(() => isFormed(nodes, 3), { withinMs: 10_000 });
    await nodes[0]?.group.execute({ put: 'x', value: 1 });
    for (const { host } of nodes) host.crash({ mode: 'kill' });
    for (const { host } of nodes) host.restart();
    const restarted = await startOnDisks();
    await world.until(() => isFormed(restarted, 2), { withinMs: 15_000 });
  }));
