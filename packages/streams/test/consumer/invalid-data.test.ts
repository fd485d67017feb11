import { setLogSink } from '@mosaik/primitives';
import { type World, workPerTurn } from '@mosaik/testing';
import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { type Consumer, stream } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';
import { range } from '../support/traffic.ts';

const Unchecked = stream<number>('numbers');

function checkedBy(isValid: (datum: number) => boolean) {
  return stream('numbers', { schema: v.pipe(v.number(), v.check(isValid)) });
}

const readers: Record<string, (consumer: Consumer<number>, into: number[]) => Promise<void>> = {
  async 'a loop'(consumer, into) {
    for await (const datum of consumer) into.push(datum);
  },
  async batches(consumer, into) {
    for await (const batch of consumer.batches()) into.push(...batch);
  },
  async 'a Web Stream'(consumer, into) {
    for await (const datum of consumer.readable) into.push(datum);
  },
};

describe.each(Object.entries(readers))('a consumer that reads with %s', (_, read) => {
  it('receives the valid data of a share that also has invalid data', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { sender, worker } = await startNodes(world, 'sender', 'worker');
      const isValid = (datum: number): boolean => datum % 5 > 1;
      const consumer = worker.streams.consumer(checkedBy(isValid), { share: 'workers' });
      using _invalid = consumer.invalid.subscribe();
      const received: number[] = [];
      void read(consumer, received);
      const producer = sender.streams.producer(Unchecked);
      await producer.when().subscribed();
      for (const datum of range(0, 22)) {
        await producer.send(datum);
        await world.sleep(datum < 10 ? 50 : 0);
      }
      await producer.close();
      expect(received).toEqual(range(0, 22).filter(isValid));
      expect(consumer.stats.invalid).toBe(10);
    }));

  it('lets other events run while it skips a run of invalid data', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { sender, reader } = await startNodes(world, 'sender', 'reader');
      const work = workPerTurn(reader.host.runtime, 1);
      const consumer = reader.streams.consumer(
        checkedBy((datum) => {
          work.count();
          return datum % 500 === 499;
        }),
      );
      using _invalid = consumer.invalid.subscribe();
      const producer = sender.streams.producer(Unchecked);
      await producer.when().subscribed();
      await producer.sendMany(range(0, 1_000));
      await world.sleep(100);
      const received: number[] = [];
      void read(consumer, received);
      await world.until(() => received.length === 2, { withinMs: 10_000 });
      expect(received).toEqual([499, 999]);
      expect(work.max).toBeLessThan(30);
    }));
});

it('an invalid datum of a share does not acknowledge the batch that is being processed', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { sender, first, second } = await startNodes(world, 'sender', 'first', 'second');
    const Checked = checkedBy((datum) => datum !== 102);
    const consumer = first.streams.consumer(Checked, { share: 'workers' });
    const producer = sender.streams.producer(Unchecked);
    await producer.when().subscribed();
    await producer.sendMany(range(0, 100));
    for await (const batch of consumer.batches()) {
      if (batch.includes(99)) await producer.sendMany(range(100, 103));
      if (batch.includes(101)) break;
    }
    await world.sleep(100);
    const other = second.streams.consumer(Unchecked, { share: 'workers' });
    await other.when().subscribed();
    first.host.crash();
    expect([await other.receive(), await other.receive()]).toEqual([100, 101]);
  }));

describe.each(['send', 'sendMany'] as const)(
  'a loop that ignores the errors of %s lets other events run',
  (method) => {
    it.each(['invalid data', 'a closed producer'])('with %s', (cause) =>
      inWorld({ seed: 1 }, async (world) => {
        const { sender } = await startNodes(world, 'sender');
        const work = workPerTurn(sender.host.runtime, 0.03);
        const producer = sender.streams.producer(checkedBy(() => cause !== 'invalid data'));
        await sender.streams.consumer(Unchecked).when().subscribed();
        if (cause === 'a closed producer') await producer.close();
        for (const datum of range(0, 2_000)) {
          const sent = method === 'send' ? producer.send(datum) : producer.sendMany([datum]);
          await sent.then(() => expect.unreachable(), work.count);
        }
        expect(work.max).toBeLessThan(600);
      }).then(() => {}),
    );
  },
);

describe('a share with consumers that cannot read all data', () => {
  async function start(world: World, ...checks: readonly ((datum: number) => boolean)[]) {
    const { sender, worker } = await startNodes(world, 'sender', 'worker');
    const consumers = checks.map((check) => worker.streams.consumer(checkedBy(check), { share: 'workers' }));
    for (const consumer of consumers) consumer.invalid.subscribe();
    const producer = sender.streams.producer(Unchecked);
    await producer.when().subscribed().minimumOf(checks.length);
    return { producer, consumers };
  }

  it.each([0, 2, 120_000])(
    'gives each datum once to a consumer that can, and that takes %i ms for it',
    (ms) =>
      inWorld({ seed: 1 }, async (world) => {
        const count = ms > 1_000 ? 20 : 3_000;
        const checks = [() => false, (datum: number) => datum % 3 === 0, (datum: number) => datum !== 7];
        const { producer, consumers } = await start(world, ...checks);
        const received: number[] = [];
        for (const consumer of consumers) {
          void (async () => {
            for await (const datum of consumer) {
              if (ms > 0) await world.sleep(ms);
              received.push(datum);
            }
          })();
        }
        await producer.sendMany(range(0, count));
        await world.until(() => received.length >= count - 1, { everyMs: 1_000, withinMs: 3_600_000 });
        await producer.close();
        expect(received.sort((a, b) => a - b)).toEqual(range(0, count).filter((datum) => datum !== 7));
        expect(consumers[2]?.stats.invalid).toBe(1);
      }).then(() => {}),
  );

  it('drops invalid data with an alert if too much of it waits for a consumer that hangs', () =>
    inWorld({ seed: 1 }, async (world) => {
      const alerts: string[] = [];
      using _ = { [Symbol.dispose]: setLogSink(({ message }) => void alerts.push(message)) };
      const isValid = (datum: number): boolean => datum % 2 === 0;
      const { producer, consumers } = await start(world, isValid, isValid);
      const received: number[] = [];
      void readers['a loop']?.(consumers[0] as Consumer<number>, received);
      for (const part of range(0, 10)) {
        await producer.sendMany(range(1_000 * part, 1_000 * (part + 1)));
        await world.sleep(100);
      }
      await world.until(() => received.length >= 4_999, { withinMs: 40_000 });
      expect(alerts).toEqual([expect.stringContaining('drops data that its free consumers cannot read')]);
    }));

  it('continues with valid data while invalid data waits for a consumer that hangs', () =>
    inWorld({ seed: 1 }, async (world) => {
      const isValid = (datum: number): boolean => datum % 10 !== 5;
      const { producer, consumers } = await start(world, isValid, isValid);
      const received: number[] = [];
      void readers['a loop']?.(consumers[0] as Consumer<number>, received);
      await producer.sendMany(range(0, 1_000));
      await world.until(() => received.length >= 899, { withinMs: 5_000 });
      await consumers[1]?.close();
      await producer.close();
      expect(received).toHaveLength(900);
    }));
});
