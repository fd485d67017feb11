import { describe, expect, it } from 'vitest';
import type { Block, Epoch, Journal } from '../../src/index.ts';
import { stream } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const Numbers = stream<number>('numbers');

/** Stores a block on request. */
function heldJournal(next = 0): Journal & { readonly blocks: Block[]; keep(): void; fail(): void } {
  const waiting: PromiseWithResolvers<void>[] = [];
  const blocks: Block[] = [];
  return {
    epoch: '00000000000000aa' as Epoch,
    next,
    blocks,
    append: (block) => {
      blocks.push(block);
      const pending = Promise.withResolvers<void>();
      waiting.push(pending);
      return pending.promise;
    },
    keep: () => waiting.shift()?.resolve(),
    fail: () => waiting.shift()?.reject(new Error('the disk is full')),
  };
}

describe('a producer with a journal', () => {
  it('is online without consumers, and send resolves when the datum is stored', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producerNode } = await startNodes(world, 'producerNode');
      const journal = heldJournal(40);
      producerNode.streams.journal(Numbers, journal);
      const producer = producerNode.streams.producer(Numbers);
      expect(producer.position).toEqual({ epoch: journal.epoch, next: 40 });
      let isSent = false;
      const sent = producer.send(1).then(() => {
        isSent = true;
      });
      await world.sleep(100);
      expect(isSent).toBe(false);
      journal.keep();
      await sent;
      expect(journal.blocks.map(({ first, next }) => [first, next])).toEqual([[40, 41]]);
    });
  });

  it('sends only stored data to consumers, and to each its own part', async () => {
    await inWorld({ seed: 2 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const journal = heldJournal();
      producerNode.streams.journal(Numbers, journal);
      const producer = producerNode.streams.producer(Numbers);
      const all = consumerNode.streams.consumer(Numbers);
      await producer.when().subscribed();
      const first = producer.send(1);
      await world.until(() => journal.blocks.length === 1);
      const late = consumerNode.streams.consumer(Numbers);
      await producer.when().subscribed().minimumOf(2);
      const second = producer.send(2);
      await world.until(() => journal.blocks.length === 2);
      expect(all.tryReceive()).toBeUndefined();
      journal.keep();
      journal.keep();
      await Promise.all([first, second]);
      expect([await all.receive(), await all.receive()]).toEqual([1, 2]);
      expect(await late.receive()).toBe(2);
      expect(late.stats.gaps).toBe(0);
    });
  });

  it('refuses everything once it has failed', async () => {
    await inWorld({ seed: 3 }, async (world) => {
      const { producerNode } = await startNodes(world, 'producerNode');
      const journal = heldJournal();
      producerNode.streams.journal(Numbers, journal);
      const producer = producerNode.streams.producer(Numbers);
      const sent = producer.send(1);
      await world.until(() => journal.blocks.length === 1);
      journal.fail();
      await expect(sent).rejects.toThrow('the disk is full');
      await expect(producer.send(2)).rejects.toMatchObject({ code: 'ERR_JOURNAL_FAILED', datum: 2 });
      expect(() => producer.trySend(3)).toThrow('cannot be stored');
    });
  });

  it('lets consumers that subscribed after a failure receive everything that follows', async () => {
    await inWorld({ seed: 8 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const full = heldJournal();
      const disposable = producerNode.streams.journal(Numbers, full);
      const producer = producerNode.streams.producer(Numbers);
      const lost = [1, 2, 3].map((datum) => producer.send(datum));
      await world.until(() => full.blocks.length === 1);
      const early = consumerNode.streams.consumer(Numbers);
      await world.sleep(100);
      full.fail();
      await Promise.allSettled(lost);
      const late = consumerNode.streams.consumer(Numbers);
      await world.sleep(100);
      // The disk has room again. The log contains none of the refused data.
      const journal = heldJournal();
      disposable[Symbol.dispose]();
      producerNode.streams.journal(Numbers, journal);
      await world.sleep(20_000);
      const sent = [4, 5].map((datum) => producer.send(datum));
      await world.until(() => journal.blocks.length === 1);
      journal.keep();
      await Promise.all(sent);
      for (const consumer of [early, late]) {
        expect([await consumer.receive(), await consumer.receive()]).toEqual([4, 5]);
        expect(consumer.stats.gaps).toBe(0);
      }
    });
  });

  it('lets a share that began during a failing write receive the data with the same numbers', async () => {
    await inWorld({ seed: 8 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const full = heldJournal();
      const disposable = producerNode.streams.journal(Numbers, full);
      const producer = producerNode.streams.producer(Numbers);
      const lost = [1, 2, 3].map((datum) => producer.send(datum));
      await world.until(() => full.blocks.length === 1);
      const member = consumerNode.streams.consumer(Numbers, { share: 'workers' });
      await producer.when().subscribed();
      await world.sleep(100);
      expect(member.when().subscribed().isMet).toBe(false);
      full.fail();
      await Promise.allSettled(lost);
      disposable[Symbol.dispose]();
      producerNode.streams.journal(Numbers, { ...heldJournal(), append: () => undefined });
      await member.when().subscribed();
      await producer.sendMany([4, 5]);
      expect([await member.receive(), await member.receive()]).toEqual([4, 5]);
      expect(member.stats.gaps).toBe(0);
    });
  });

  it('accepts the members of a share when the earlier data is stored', async () => {
    await inWorld({ seed: 8 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const journal = heldJournal();
      producerNode.streams.journal(Numbers, journal);
      const producer = producerNode.streams.producer(Numbers);
      producer.trySend(1);
      const members = [0, 1].map(() => consumerNode.streams.consumer(Numbers, { share: 'workers' }));
      await producer.when().subscribed().minimumOf(2);
      producer.trySend(2);
      producer.trySend(3);
      await world.until(() => journal.blocks.length === 2);
      journal.keep();
      journal.keep();
      expect((await Promise.all(members.map((member) => member.receive()))).sort()).toEqual([2, 3]);
    });
  });

  it('ends the previous sequence cleanly', async () => {
    await inWorld({ seed: 4 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const producer = producerNode.streams.producer(Numbers);
      const consumer = consumerNode.streams.consumer(Numbers);
      await producer.when().subscribed();
      await producer.send(1);
      const journal = heldJournal();
      producerNode.streams.journal(Numbers, journal);
      await producer.when().subscribed();
      const sent = producer.send(2);
      await world.until(() => journal.blocks.length === 1);
      journal.keep();
      await sent;
      expect([await consumer.receive(), await consumer.receive()]).toEqual([1, 2]);
      expect(consumer.stats.gaps).toBe(0);
    });
  });

  it('that is still writing when another one follows reaches no consumer of the next sequence', async () => {
    await inWorld({ seed: 5 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const first = heldJournal(500);
      const disposable = producerNode.streams.journal(Numbers, first);
      const producer = producerNode.streams.producer(Numbers);
      const consumer = consumerNode.streams.consumer(Numbers);
      await producer.when().subscribed();
      const sent = producer.send(1);
      await world.until(() => first.blocks.length === 1);
      disposable[Symbol.dispose]();
      const second = producer.send(2);
      first.keep();
      await Promise.all([sent, second]);
      const records = consumer.records();
      const seen = [(await records.next()).value, (await records.next()).value];
      expect(seen).toMatchObject([
        { type: 'datum', datum: 1, sequence: 500, epoch: first.epoch },
        { type: 'datum', datum: 2, sequence: 0, epoch: producer.position.epoch },
      ]);
      expect(consumer.producers[0]?.stats.lastError).toBeUndefined();
    });
  });

  it('is awaited when the producer closes', async () => {
    await inWorld({ seed: 6 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const journal = heldJournal();
      producerNode.streams.journal(Numbers, journal);
      const producer = producerNode.streams.producer(Numbers);
      const consumer = consumerNode.streams.consumer(Numbers);
      await producer.when().subscribed();
      const sent = producer.send(1);
      await world.until(() => journal.blocks.length === 1);
      const closing = producer.close();
      await world.sleep(500);
      expect(consumer.tryReceive()).toBeUndefined();
      journal.keep();
      await Promise.all([sent, closing]);
      expect(await consumer.receive()).toBe(1);
      expect(consumer.stats.gaps).toBe(0);
    });
  });

  it('that has failed sends nothing after the gap, and its consumers are notified', async () => {
    await inWorld({ seed: 7 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const journal = heldJournal();
      producerNode.streams.journal(Numbers, journal);
      const producer = producerNode.streams.producer(Numbers);
      const consumer = consumerNode.streams.consumer(Numbers);
      await producer.when().subscribed();
      const lost = producer.send(1).catch((error: Error) => error.message);
      await world.until(() => journal.blocks.length === 1);
      const after = producer.send(2);
      await world.until(() => journal.blocks.length === 2);
      journal.fail();
      journal.keep();
      expect(await lost).toBe('the disk is full');
      await after;
      await world.sleep(100);
      expect(consumer.tryReceive()).toBeUndefined();
      const { producers } = consumer;
      expect(producers).toHaveLength(1);
      await producer.close();
      await world.until(() => consumer.producers.length === 0);
    });
  });

  it('that does not answer delays neither an aborted send nor the end of the producer for long', async () => {
    await inWorld({ seed: 8 }, async (world) => {
      const { producerNode } = await startNodes(world, 'producerNode');
      producerNode.streams.journal(Numbers, Object.assign(heldJournal(), { obstacle: 'waits for a disk' }));
      const producer = producerNode.streams.producer(Numbers);
      const abort = new AbortController();
      const aborted = producer.send(1, { signal: abort.signal });
      const waiting = producer.send(2).catch((error: Error) => error);
      await world.sleep(100);
      expect(producer.why().text).toBe('online: 0 consumers subscribed; send waits for a disk');
      abort.abort();
      await expect(aborted).rejects.toMatchObject({ code: 'ERR_ABORTED' });
      const before = world.now;
      await producer.close();
      expect(world.now - before).toBeLessThan(6_000);
      expect(await waiting).toMatchObject({ code: 'ERR_CLOSED' });
    });
  });
});
