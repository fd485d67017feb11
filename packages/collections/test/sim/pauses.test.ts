import { textCodec } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { map, once } from '../../src/index.ts';
import { inWorld, onNode, startNode, withPauses } from '../support/cluster.ts';

it('during a pause within a log entry, reads show whole writes, and subscribers have received them', () =>
  withPauses(() =>
    inWorld({ seed: 1 }, async (world) => {
      const numbers = await (await startNode(world, 'node')).collections.open(map<number>('numbers'));
      let received = 0;
      const following = (async () => {
        for await (const _ of numbers.changes()) if (++received === 30) return;
      })();
      const writes = ['a', 'b', 'c'].map((prefix) =>
        numbers.setAll(Array.from({ length: 10 }, (_, index) => [`${prefix}${index}`, index] as const)),
      );
      const observed = new Map<number, number>();
      for (; numbers.size < 30; await world.sleep(1)) observed.set(numbers.size, received);
      await Promise.all([...writes, following]);
      expect(Object.fromEntries(observed)).toEqual({ 0: 0, 10: 10, 20: 20 });
    }),
  ));

it('concurrent calls that each decode a large value do so in separate tasks', () =>
  onNode(async ({ collections, host }) => {
    const large = 'x'.repeat(20_000);
    const config = await collections.open(once<string>('config'));
    const texts = await collections.open(map('texts', { codec: textCodec }));
    await Promise.all([config.set(large), texts.set('key', large)]);
    const yieldTo = host.runtime.yieldTo.bind(host.runtime);
    let task = 0;
    host.runtime.yieldTo = (callback, options) =>
      yieldTo(() => {
        task++;
        callback();
      }, options);
    for (const call of [
      () => config.value(),
      () => config.set('late'),
      () => texts.compareAndSet('key', 'a', 'b'),
    ]) {
      const tasks = await Promise.all(Array.from({ length: 10 }, () => call().then(() => task)));
      expect(new Set(tasks).size).toBe(10);
    }
  }));
