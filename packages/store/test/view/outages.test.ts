import { stream } from '@mosaik/streams';
import { eachSeed } from '@mosaik/testing/seeds';
import { expect, it } from 'vitest';
import { memory } from '../../src/index.ts';
import { inWorld, range, startNodes } from '../support/cluster.ts';

const Numbers = stream<number>('numbers');
const count = { name: 'count', version: 1, initial: () => 0, apply: (state: number) => state + 1 };

it.each(['suspended', 'isolated'] as const)(
  'a running view takes the state of another one each time that it was %s for longer than the retention',
  (outage) =>
    eachSeed({ count: 3, long: 100 }, async (seed) => {
      await inWorld({ seed }, async (world) => {
        const { producer, healthy, away } = await startNodes(world, 'producer', 'healthy', 'away');
        await producer.store.retain(Numbers, { storage: memory(), retention: { maxItems: 100 } });
        const numbers = producer.streams.producer(Numbers);
        const views = [healthy, away].map(({ store }) => store.view(Numbers, count));
        await Promise.all(views.map((view) => view.when().caughtUp()));
        for (const total of [1_000, 2_000]) {
          if (outage === 'suspended') away.host.stall(20_000);
          else world.faults.isolate(away.host);
          await world.sleep(15_000);
          for (const _ of range(0, 20)) {
            await numbers.sendMany(range(0, 50));
            await world.sleep(200);
          }
          world.faults.clear();
          await world.until(() => views.every(({ offset }) => offset === total), {
            withinMs: 60_000,
            everyMs: 100,
          });
          expect(views.map(({ state, stats }) => [state, stats.missing])).toEqual([
            [total, 0],
            [total, 0],
          ]);
        }
      });
    }),
);
