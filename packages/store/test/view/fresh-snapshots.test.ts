import { stream } from '@mosaik/streams';
import { expect, it, vi } from 'vitest';
import { memory } from '../../src/index.ts';
import { REQUESTS_MAX, ReaderAccounts } from '../../src/serve/reader-account.ts';
import { ViewNode } from '../../src/view/view-node.ts';
import { inWorld, range, startNodes } from '../support/cluster.ts';

const Numbers = stream<number>('numbers');
const count = { name: 'count', version: 1, initial: () => 0, apply: (state: number) => state + 1 };

it('a new view is complete although the other one has made a snapshot just before the data', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { first, second } = await startNodes(world, 'first', 'second');
    await first.store.retain(Numbers, { storage: memory(), retention: { maxItems: 1 } });
    await first.store.view(Numbers, count).when().caughtUp();
    const numbers = first.streams.producer(Numbers);
    for (const n of range(0, 3)) await Promise.all([numbers.send(n), world.sleep(1_000)]);
    const view = second.store.view(Numbers, count);
    await view.when().caughtUp();
    expect(view.state).toBe(3);
  }));

it(
  'all views restore a snapshot if more open together than a replica answers at once',
  { tags: 'slow' },
  () =>
    inWorld({ seed: 1 }, async (world) => {
      const { first, second } = await startNodes(world, 'first', 'second');
      await first.store.retain(Numbers, { storage: memory() });
      await first.streams.producer(Numbers).send(1);
      const open = async ({ store }: typeof first) => {
        const views = range(0, REQUESTS_MAX + 50).map((n) => store.view(Numbers, { ...count, name: `${n}` }));
        await Promise.all(views.map((view) => view.when().caughtUp()));
        return views;
      };
      await open(first);
      await world.sleep(2_000);
      using _slow = vi
        .spyOn(ViewNode.prototype, 'refreshSnapshot')
        .mockImplementation(() => world.sleep(1_000));
      const views = await open(second);
      expect(views.filter(({ stats }) => stats.restored === 0).length).toBe(0);
    }),
);

it('a new view replays the log if another node refuses its requests for half a minute', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { replica, busy, late } = await startNodes(world, 'replica', 'busy', 'late');
    await replica.store.retain(Numbers, { storage: memory() });
    await replica.streams.producer(Numbers).send(1);
    const { add } = ReaderAccounts.prototype;
    using accounts = vi.spyOn(ReaderAccounts.prototype, 'add');
    await busy.store.view(Numbers, count).when().caughtUp();
    await world.sleep(2_000);
    const [ofReplica] = accounts.mock.contexts;
    accounts.mockImplementation(function (this: ReaderAccounts, peer) {
      return Object.assign(add.call(this, peer), this === ofReplica ? {} : { requests: REQUESTS_MAX });
    });
    const view = late.store.view(Numbers, count);
    await world.sleep(25_000);
    expect(view.state).toBe(0);
    await world.until(() => view.state === 1, { withinMs: 10_000 });
  }));

it('a new view refuses a snapshot whose hash does not match those of its chunks', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { first, second } = await startNodes(world, 'first', 'second');
    await first.store.retain(Numbers, { storage: memory() });
    await first.streams.producer(Numbers).send(1);
    const lying = first.store.view(Numbers, count) as ViewNode<number, number>;
    await lying.when().caughtUp();
    await world.sleep(2_000);
    const { head, data } = lying.servedSnapshot() ?? expect.unreachable();
    vi.spyOn(lying, 'servedSnapshot').mockReturnValue({ head: { ...head, hash: new Uint8Array(32) }, data });
    const view = second.store.view(Numbers, count);
    await view.when().caughtUp();
    expect([view.state, view.stats.restored]).toEqual([1, 0]);
  }));
