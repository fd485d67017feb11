import { setLogSink } from '@mosaik/primitives';
import { stream } from '@mosaik/streams';
import { eachSeed } from '@mosaik/testing/seeds';
import { expect, it } from 'vitest';
import { memory } from '../../src/index.ts';
import { inWorld, range, startNodes } from '../support/cluster.ts';
import { gapsOf } from '../support/view-gaps.ts';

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

it('a running view keeps what it has applied if the other one lacks a part of it', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { p, q, own, other } = await startNodes(world, 'p', 'q', 'own', 'other');
    for (const { store } of [p, q])
      await store.retain(Numbers, { storage: memory(), retention: { maxItems: 100 } });
    const [ones, thousands] = [p.streams.producer(Numbers), q.streams.producer(Numbers)];
    const sum = { ...count, apply: (state: number, n: number) => state + n };
    const [view, otherView] = [own.store.view(Numbers, sum), other.store.view(Numbers, sum)];
    for (const each of [view, otherView]) each.events.subscribe();
    await Promise.all([ones.send(1), thousands.send(1_000)]);
    await world.sleep(15_000);
    const cut = world.faults.partition([own.host], [q.host]);
    world.faults.partition([other.host], [p.host]);
    await world.sleep(10_000);
    for (const _ of range(0, 20)) {
      await Promise.all([ones.sendMany(Array(15).fill(1)), thousands.sendMany(Array(50).fill(1_000))]);
      await world.sleep(200);
    }
    await world.sleep(5_000);
    cut.heal();
    await world.until(() => view.offset === 1_302, { withinMs: 60_000, everyMs: 100 });
    expect(view.state % 1_000).toBe(301);
  }));

it(
  'a view on a narrow link continues after an outage if a download would take longer than the retention',
  { tags: 'slow' },
  () =>
    inWorld({ seed: 1 }, async (world) => {
      const { producer, slow } = await startNodes(world, 'producer', 'slow');
      await producer.store.retain(Numbers, { storage: memory(), retention: { maxItems: 50 } });
      const numbers = producer.streams.producer(Numbers);
      const large = {
        ...count,
        snapshotEvery: 100,
        initial: () => ({ count: 0, padding: new Uint8Array(2_000_000) }),
        apply: (state: { count: number; padding: Uint8Array }) => ({ ...state, count: state.count + 1 }),
      };
      const view = slow.store.view(Numbers, large);
      view.events.subscribe();
      await view.when().caughtUp();
      await producer.store.view(Numbers, large).when().caughtUp();
      world.faults.slow(producer.host, slow.host, { bytesPerSecond: 100_000 });
      slow.host.stall(15_000);
      for (const n of range(0, 900)) {
        await numbers.send(n);
        await world.sleep(100);
      }
      expect([view.offset, view.stats.restored]).toEqual([900, 0]);
    }),
);

it('a view that has fallen behind the retention without an outage takes the state of another one', () =>
  eachSeed({ count: 2, long: 50 }, async (seed) => {
    await inWorld({ seed }, async (world) => {
      const { producer, slow } = await startNodes(world, 'producer', 'slow');
      const Pages = stream<Uint8Array>('pages');
      await producer.store.retain(Pages, { storage: memory(), retention: { maxItems: 20 } });
      const pages = producer.streams.producer(Pages);
      const view = slow.store.view(Pages, count);
      await Promise.all([view, producer.store.view(Pages, count)].map((one) => one.when().caughtUp()));
      const send = async (datums: number, bytes: number): Promise<void> => {
        for (const _ of range(0, datums)) {
          await pages.send(new Uint8Array(bytes));
          await world.sleep(25);
        }
      };
      await send(600, 1);
      world.faults.slow(producer.host, slow.host, { bytesPerSecond: 1_000_000 });
      await send(100, 100_000);
      await world.until(() => view.offset === 700, { withinMs: 60_000, everyMs: 100 });
      expect([view.state, view.stats.missing]).toEqual([700, 0]);
      expect(view.stats.restored).toBeGreaterThan(600);
    });
  }));

it.each(['an event', 'an alert'])(
  'a running view that takes a state that lacks data reports it by %s',
  async (means) => {
    await inWorld({ seed: 1 }, async (world) => {
      const lines: string[] = [];
      using _ = { [Symbol.dispose]: setLogSink(({ message }) => void lines.push(message)) };
      const { producer, early, late } = await startNodes(world, 'producer', 'early', 'late');
      await producer.store.retain(Numbers, { storage: memory(), retention: { maxItems: 100 } });
      const numbers = producer.streams.producer(Numbers);
      const [other, view] = [early.store.view(Numbers, count), late.store.view(Numbers, count)];
      const otherGaps = gapsOf(other);
      const gaps = means === 'an event' ? gapsOf(view) : undefined;
      await Promise.all([other, view].map((each) => each.when().caughtUp()));
      const send = async (): Promise<void> => {
        for (const _ of range(0, 20)) await Promise.all([numbers.sendMany(range(0, 50)), world.sleep(200)]);
        await world.sleep(15_000);
      };
      const [first, second] = [world.faults.isolate(early.host), world.faults.isolate(late.host)];
      await world.sleep(15_000);
      await send();
      first.heal();
      await world.until(() => other.offset === 1_000, { withinMs: 60_000, everyMs: 100 });
      await send();
      second.heal();
      await world.until(() => view.offset === 2_000, { withinMs: 60_000, everyMs: 100 });
      expect([view.state, view.stats.missing]).toEqual([other.state, other.stats.missing]);
      const alerts = lines.filter((line) => line.includes('has restored a snapshot of another node'));
      expect(otherGaps).toHaveLength(1);
      expect([gaps, alerts.length]).toEqual(means === 'an event' ? [otherGaps, 0] : [undefined, 1]);
    });
  },
);
