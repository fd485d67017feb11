import { ClosedError } from '@mosaik/primitives';
import { expect, it, vi } from 'vitest';
import { type Consumer, stream } from '../src/index.ts';
import { inWorld, type Node, startNodes } from './support/cluster.ts';

const Numbers = stream<number>('numbers');

async function withNode(test: (node: Node) => Promise<void>): Promise<void> {
  await inWorld({ seed: 1 }, async (world) => test((await startNodes(world, 'node')).node));
}

it('a producer draws its epoch when it is first read, and its consumers receive the same one', () =>
  withNode(async ({ streams, transport }) => {
    const randomBytes = vi.spyOn(transport.runtime, 'randomBytes');
    const producer = streams.producer(Numbers);
    expect(randomBytes).not.toHaveBeenCalled();
    const { epoch, next } = producer.position;
    expect([epoch, next]).toEqual([expect.stringMatching(/^[0-9a-f]{16}$/), 0]);
    const records = streams.consumer(Numbers, { share: 'workers' }).records();
    await producer.send(7);
    expect((await records.next()).value).toMatchObject({ datum: 7, epoch, sequence: 0 });
  }));

it('a producer accepts data in the first listener of its online condition', () =>
  withNode(async ({ streams }) => {
    const producer = streams.producer(Numbers);
    producer
      .when()
      .online()
      .subscribe(() => producer.trySend(7));
    expect(await streams.consumer(Numbers).receive()).toBe(7);
  }));

it('conditions that are first requested after the subscription are met', () =>
  withNode(async ({ streams }) => {
    const [producer, consumer] = [streams.producer(Numbers), streams.consumer(Numbers)];
    await producer.send(7);
    await consumer.receive();
    for (const subject of [producer, consumer])
      expect([subject.why().isOnline, subject.when().online().isMet]).toEqual([true, true]);
  }));

it('conditions that are first requested after the close reject their waits', () =>
  withNode(async ({ streams }) => {
    for (const create of [() => streams.producer(Numbers), () => streams.consumer(Numbers)]) {
      const subject = create();
      await subject.close();
      await expect(subject.when().online().wait()).rejects.toThrow(ClosedError);
    }
  }));

it.each(['producer', 'consumer'] as const)('the creation of a %s throws the error of onlineWhen', (kind) =>
  withNode(async ({ streams }) => {
    const onlineWhen = (): never => {
      throw new Error('no condition');
    };
    expect(() => streams[kind](Numbers, { onlineWhen })).toThrow('no condition');
  }),
);

it('consumers that are created together share their wait for the next turn', () =>
  withNode(async ({ streams, transport }) => {
    const yieldTo = vi.spyOn(transport.runtime, 'yieldTo');
    Array.from({ length: 100 }, () => streams.consumer(Numbers));
    expect(yieldTo).toHaveBeenCalledOnce();
  }));

it('why() of a consumer does not run the predicates of onlineWhen, which may call it', () =>
  withNode(async ({ streams }) => {
    const isSuitable = vi.fn(() => consumer.why() !== undefined);
    const consumer: Consumer<number> = streams.consumer(Numbers, {
      onlineWhen: (subscribed) => subscribed.where(isSuitable),
    });
    await streams.producer(Numbers).send(7);
    await consumer.when().online().wait();
    isSuitable.mockClear();
    expect(consumer.why().isOnline).toBe(true);
    expect(isSuitable).not.toHaveBeenCalled();
  }));
