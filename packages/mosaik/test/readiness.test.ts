import { createWorld, workPerTurn } from '@mosaik/testing';
import { expect, it, vi } from 'vitest';
import { Counter, lock, memory, Network, stream } from '../src/index.ts';
import { problemsOf } from '../src/prometheus/readiness.ts';

/** Runs a test with a node that is alone. */
async function withNode(test: (node: Network) => Promise<void>): Promise<void> {
  const world = createWorld({ seed: 1, networkName: 'demo' });
  await world.run(async () => {
    await using node = await Network.create('demo', { transport: world.host('node').transport() });
    await test(node);
  });
}

it.each([
  ['version', ['group NAME: the reason']],
  ['migration', []],
  ['reverted', []],
] as const)('a group with a leader that reports "%s" causes the problems %j', (code, expected) =>
  withNode(async (node) => {
    const group = await node.groups.join({ key: 'k', machine: Counter });
    await group.execute({ add: 1 });
    vi.spyOn(group, 'why').mockReturnValue({ code, text: 'the reason', remedy: '', sinceMs: 0 });
    expect(await problemsOf(node)).toEqual(
      expected.map((text) => text.replace('NAME', group.id.slice(0, 10))),
    );
  }),
);

it('a node is not ready while the report of a reversion hides that its group has no leader', () =>
  withNode(async (node) => {
    const group = await node.groups.join({ key: 'k', machine: Counter, consensus: { founders: 3 } });
    vi.spyOn(group, 'why').mockReturnValue({ code: 'reverted', text: '', remedy: '', sinceMs: 0 });
    expect(await problemsOf(node)).toEqual([expect.stringContaining('it has no leader')]);
  }));

it('the problems of a node contain the name of a collection instead of its id', () =>
  withNode(async (node) => {
    await node.collections.open(lock('stock'));
    for (const group of node.groups.joined.values())
      vi.spyOn(group, 'why').mockReturnValue({ code: 'noQuorum', text: '', remedy: '', sinceMs: 0 });
    expect(await problemsOf(node)).toEqual([expect.stringMatching(/^group [^:]*stock: /)]);
  }));

it('other events run while many groups are examined, and a group that is closed meanwhile is no problem', () =>
  withNode(async (node) => {
    const join = (index: number) => node.groups.join({ key: `key ${index}`, machine: Counter });
    const groups = await Promise.all(Array.from({ length: 200 }, (_, index) => join(index)));
    await Promise.all(groups.map((group) => group.execute({ add: 1 })));
    const work = workPerTurn(node.runtime, 0.2);
    for (const group of groups) {
      const reason = group.why();
      vi.spyOn(group, 'why').mockImplementation(() => {
        work.count();
        return reason;
      });
    }
    const last = [...node.groups.joined.values()].at(-1) as (typeof groups)[number];
    vi.mocked(last.why).mockRestore();
    const problems = problemsOf(node);
    await last.close();
    expect(await problems).toEqual([]);
    expect(work.max).toBeLessThan(100);
  }));

it('a node is not ready from the failure of a view until that view is closed', () =>
  withNode(async (node) => {
    const events = stream<string>('events');
    await node.store.retain(events, { storage: memory() });
    const apply = (): never => {
      throw new Error('a bug');
    };
    const view = node.store.view(events, { name: 'count', version: 1, initial: () => 0, apply });
    expect(await problemsOf(node)).toEqual([]);
    await node.streams.producer(events).send('first');
    await expect(view.when().reaches(1).wait()).rejects.toThrow('a bug');
    expect(await problemsOf(node)).toEqual(['view count: it has failed']);
    await view.close();
    expect(await problemsOf(node)).toEqual([]);
  }));
