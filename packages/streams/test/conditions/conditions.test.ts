import { AbortedError, createScope, InvalidArgumentError, type Scope } from '@mosaik/primitives';
import { describe, expect, it, vi } from 'vitest';
import { inWorld, startNodes } from '../support/cluster.ts';
import { Items } from '../support/traffic.ts';

describe('the conditions of a producer', () => {
  it('count subscriptions', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producerNode, firstConsumerNode, secondConsumerNode } = await startNodes(
        world,
        'producerNode',
        'firstConsumerNode',
        'secondConsumerNode',
      );
      const producer = producerNode.streams.producer(Items);
      const { subscribed, unsubscribed, online, offline } = producer.when();
      expect([subscribed(), online()].map(({ isMet }) => isMet)).toEqual([false, false]);
      expect([unsubscribed(), offline()].map(({ isMet }) => isMet)).toEqual([true, true]);
      expect(subscribed().minimumOf(0).isMet).toBe(true);
      const both = subscribed().minimumOf(2);
      const first = firstConsumerNode.streams.consumer(Items);
      await subscribed();
      expect(both.isMet).toBe(false);
      secondConsumerNode.streams.consumer(Items);
      await both;
      expect(both.description).toBe('at least 2 consumers');
      await first.close();
      await both.unmet();
      expect(subscribed().isMet).toBe(true);
      expect(() => subscribed().minimumOf(-1)).toThrow(InvalidArgumentError);
      expect(() => subscribed().minimumOf(1.5)).toThrow(InvalidArgumentError);
    });
  });

  it.each([undefined, 'workers'])('examine no consumer while far too few exist (share: %s)', (share) =>
    inWorld({ seed: 1 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const producer = producerNode.streams.producer(Items);
      const examined = vi.fn(() => true);
      const enough = producer.when().subscribed().where(examined).minimumOf(20).wait();
      const subscribe = () => consumerNode.streams.consumer(Items, share === undefined ? {} : { share });
      Array.from({ length: 15 }, subscribe);
      await producer.when().subscribed().minimumOf(15);
      expect(examined).not.toHaveBeenCalled();
      Array.from({ length: 5 }, subscribe);
      await enough;
      expect(producer.consumers).toHaveLength(20);
    }).then(() => {}),
  );

  it('reject waits when it is closed', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producerNode } = await startNodes(world, 'producerNode');
      const [producer, consumer] = [
        producerNode.streams.producer(Items),
        producerNode.streams.consumer(Items),
      ];
      const waiting = [producer.when().subscribed().minimumOf(2), consumer.when().online()].map((condition) =>
        condition.wait(),
      );
      const outcomes = Promise.allSettled(waiting);
      await Promise.all([producer.close(), consumer.close()]);
      expect(await outcomes).toMatchObject([
        { reason: { code: 'ERR_CLOSED', message: 'the producer of items is closed' } },
        { reason: { code: 'ERR_CLOSED', message: 'the consumer of items is closed' } },
      ]);
      await producer.when().unsubscribed();
      await expect(consumer.when().subscribed().wait()).rejects.toMatchObject({ code: 'ERR_CLOSED' });
    });
  });

  it('reject the waits of a closed handle, while another handle keeps the producer open', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { streams } = (await startNodes(world, 'node')).node;
      const [closed, open] = [streams.producer(Items), streams.producer(Items)];
      const when = closed.when();
      const narrowed = when.subscribed().minimumOf(2).withTags('a');
      const conditions = [when.online(), when.offline().unmet(), narrowed.where(() => true)];
      const outcomes = Promise.allSettled(conditions);
      const subscribed = open.when().subscribed().wait();
      await closed.close();
      const reason = { code: 'ERR_CLOSED', message: 'the producer of items is closed' };
      expect(await outcomes).toMatchObject(conditions.map(() => ({ reason })));
      await expect(closed.when().online().wait()).rejects.toMatchObject(reason);
      streams.consumer(Items);
      await subscribed;
    }));

  it('follow the tags of connected peers', async () => {
    await inWorld({ seed: 2 }, async (world) => {
      const { producerNode, firstConsumerNode, secondConsumerNode } = await startNodes(
        world,
        'producerNode',
        'firstConsumerNode',
        'secondConsumerNode',
      );
      const producer = producerNode.streams.producer(Items, {
        onlineWhen: (subscribed) => subscribed.minimumOf(2).withTags('validator'),
      });
      for (const { streams } of [firstConsumerNode, secondConsumerNode]) streams.consumer(Items);
      await producer.when().subscribed().minimumOf(2);
      expect(producer.when().online().isMet).toBe(false);
      expect(producer.why().text).toBe(
        'offline: needs at least 2 consumers with tag validator, 2 subscribed',
      );
      firstConsumerNode.discovery.addTags('validator');
      secondConsumerNode.discovery.addTags('validator', 'eu');
      await producer.when().online();
      const european = producer.when().subscribed().withTags('validator').withTags('eu');
      expect(european.isMet).toBe(true);
      expect(european.minimumOf(2).isMet).toBe(false);
      expect(european.description).toBe('at least 1 consumer with tags validator, eu');
      firstConsumerNode.discovery.removeTags('validator');
      await producer.when().offline();
      expect(producer.consumers).toHaveLength(2);
    });
  });

  it('accept predicates; one that throws is not fulfilled, and has no effect on others', async () => {
    await inWorld({ seed: 3 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const producer = producerNode.streams.producer(Items);
      const { peerId } = consumerNode.transport.local;
      const isBob = producer
        .when()
        .subscribed()
        .where(({ peer }) => peer === peerId);
      const never = isBob.where(() => false);
      const broken = producer
        .when()
        .subscribed()
        .where(() => {
          throw new Error('a bug of the user');
        });
      let changes = 0;
      broken.subscribe(() => changes++);
      consumerNode.streams.consumer(Items);
      await isBob;
      expect([isBob.isMet, never.isMet, broken.isMet, changes]).toEqual([true, false, false, 0]);
      expect(never.description).toBe('at least 1 consumer that satisfy the predicate');
    });
  });

  it('can be fulfilled repeatedly, and report each change', async () => {
    await inWorld({ seed: 4 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const producer = producerNode.streams.producer(Items);
      const subscribed = producer.when().subscribed();
      const seen: boolean[] = [];
      const controller = new AbortController();
      const watching = (async () => {
        for await (const isMet of subscribed.transitions({ signal: controller.signal })) seen.push(isMet);
      })();
      for (let round = 0; round < 3; round++) {
        const consumer = consumerNode.streams.consumer(Items);
        await subscribed;
        await consumer.close();
        await producer.when().unsubscribed();
      }
      await world.sleep(1);
      expect(seen).toEqual([false, true, false, true, false, true, false]);
      controller.abort();
      await watching;
      const waiting = subscribed.wait({ signal: AbortSignal.abort() });
      await expect(waiting).rejects.toThrow(AbortedError);
      expect(subscribed.unmet().isMet).toBe(true);
      expect(subscribed.unmet().unmet().isMet).toBe(false);
    });
  });
});

describe('the conditions of a consumer', () => {
  it('follow its producers', async () => {
    await inWorld({ seed: 5 }, async (world) => {
      const { firstProducerNode, secondProducerNode, consumerNode } = await startNodes(
        world,
        'firstProducerNode',
        'secondProducerNode',
        'consumerNode',
      );
      const consumer = consumerNode.streams.consumer(Items, {
        onlineWhen: (subscribed) => subscribed.minimumOf(2),
      });
      const first = firstProducerNode.streams.producer(Items);
      await consumer.when().subscribed();
      expect(consumer.why().text).toBe('offline: needs at least 2 producers; 1 producer known, 1 subscribed');
      secondProducerNode.streams.producer(Items);
      await consumer.when().online();
      expect(consumer.why()).toMatchObject({
        isOnline: true,
        text: 'online; 2 producers known, 2 subscribed',
      });
      secondProducerNode.discovery.addTags('primary');
      await consumer.when().subscribed().withTags('primary');
      await first.close();
      await consumer.when().offline();
      secondProducerNode.host.crash();
      await consumer.when().unsubscribed();
    });
  });
});

describe('an onlineWhen callback that throws', () => {
  const onlineWhen = (): never => {
    throw new Error('no condition');
  };

  it.each(['producer', 'consumer'] as const)('leaves no open scope of its %s', async (role) => {
    await inWorld({ seed: 1 }, async (world) => {
      const { streams, host } = (await startNodes(world, 'node')).node;
      const root = createScope({ runtime: host.runtime, name: 'test', onError: () => {} });
      using child = vi.spyOn(Object.getPrototypeOf(root) as Scope, 'child');
      expect(() => streams[role](Items, { onlineWhen })).toThrow('no condition');
      expect(child.mock.results.map(({ value }) => value.isClosing)).toEqual([true]);
    });
  });

  it('leaves no ticket check of its producer', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { streams, discovery } = (await startNodes(world, 'node')).node;
      const dispose = vi.fn();
      vi.spyOn(discovery, 'checkTickets').mockReturnValueOnce({ [Symbol.dispose]: dispose } as never);
      expect(() => streams.producer(Items, { onlineWhen })).toThrow('no condition');
      await streams.close();
      expect(dispose).toHaveBeenCalledOnce();
    });
  });
});
