import { createWorld } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { type Cursor, cell, lock, memory, Network, processOnce, space, stream } from '../src/index.ts';

const Numbers = stream<number>('numbers');
const Totals = space('totals', {
  sum: cell<number>('sum'),
  other: cell<number>('other'),
  cursor: cell<Cursor>('cursor'),
});
const BY_SNAPSHOT = { consensus: { snapshotEvery: 100, retainEntries: 0, retainBytes: 100 } };
const HOUR_MS = 3_600_000;

it('a waiting lock and processOnce continue when their session has expired during a partition', {
  tags: 'slow',
}, async () => {
  const world = createWorld({ seed: 1, networkName: 'demo' });
  await world.run(
    async () => {
      const start = async (name: string) => {
        const host = world.host(name);
        const node = await Network.create('demo', {
          transport: host.transport(),
          bootstrap: ['sim://first'],
        });
        const totals = await node.collections.open(Totals, BY_SNAPSHOT);
        return { host, node, totals, door: await node.collections.open(lock('door'), BY_SNAPSHOT) };
      };
      const [first, second, away] = await Promise.all([start('first'), start('second'), start('away')]);
      await away.node.store.retain(Numbers, { storage: memory() });
      const numbers = away.node.streams.producer(Numbers);
      const processing = processOnce(
        (from) => away.node.store.replay(Numbers, { from }),
        away.totals,
        (record, { sum }) => {
          if (record.type === 'datum') sum.set((sum.get() ?? 0) + record.datum);
        },
      ).catch((error: unknown) => error);
      await numbers.send(1);
      await (await away.door.acquire()).release();
      await world.sleep(5_000);

      const cut = world.faults.isolate(away.host);
      await numbers.send(2);
      const acquiring = away.door.acquire();
      await world.sleep(10_000);
      for (const { host } of [first, second, away]) host.stall(2 * HOUR_MS);
      await world.sleep(2 * HOUR_MS + 10_000);
      for (let count = 0; count < 1_300; count++)
        await Promise.all([
          first.totals.other.set(count),
          count % 2 === 0 && first.door.acquire().then((held) => held.release()),
        ]);
      cut.heal();

      await (await acquiring).release();
      const summed = world.until(() => first.totals.sum.get() === 3, { withinMs: 60_000 });
      expect(await Promise.race([processing, summed.then(() => 'summed')])).toBe('summed');
      await Promise.all([first, second, away].map(({ node }) => node.close()));
    },
    { maxVirtualMs: 3 * HOUR_MS },
  );
});
