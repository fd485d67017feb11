import { type TicketCheck, ticketRules } from '@mosaik/discovery';
import { uniqueId } from '@mosaik/primitives';
import { type World, workPerTurn } from '@mosaik/testing';
import { isLongSimulation } from '@mosaik/testing/seeds';
import { describe, expect, it, vi } from 'vitest';
import { type ConsumerOptions, stream } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';
import { Items } from '../support/traffic.ts';

/** Starts a consumer that has been refused for five minutes, and has just tried again. */
async function refused(
  world: World,
  options: Pick<ConsumerOptions<unknown>, 'backoff' | 'maxProducers'> = {},
) {
  const nodes = await startNodes(world, 'producerNode', 'consumerNode');
  const verdict = { isAccepted: false };
  const producer = nodes.producerNode.streams.producer(Items, { acceptIf: () => verdict.isAccepted });
  nodes.consumerNode.streams.consumer(Items, options);
  await world.sleep(300_000);
  const before = producer.stats.refused;
  await world.until(() => producer.stats.refused > before, { everyMs: 100 });
  await world.sleep(100);
  const isAcceptedWithin = async (withinMs: number): Promise<boolean> => {
    verdict.isAccepted = true;
    await world.sleep(withinMs);
    return producer.consumers.length === 1;
  };
  return { ...nodes, producer, isAcceptedWithin };
}

it('a consumer whose tag returns while its refusal is in transit subscribes again at once', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
    const producer = producerNode.streams.producer(Items, { acceptIf: (peer) => peer.hasTag('trusted') });
    consumerNode.streams.consumer(Items);
    await world.sleep(1_000);
    for (let round = 0; round < 6; round++) {
      const sinceMs = world.now;
      consumerNode.discovery.addTags('trusted');
      await producer.when().subscribed();
      expect(world.now - sinceMs).toBeLessThan(50);
      consumerNode.discovery.removeTags('trusted');
      await producer.when().unsubscribed();
    }
  }));

describe('a consumer that stays refused', () => {
  it('tries again about once a minute, without its catalog entry', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { producerNode, producer, isAcceptedWithin } = await refused(world);
      using feed = vi.spyOn(producerNode.discovery, 'feed');
      const before = producer.stats.refused;
      await world.sleep(180_000);
      expect(producer.stats.refused - before).toBe(3);
      expect(feed).not.toHaveBeenCalled();
      expect(await isAcceptedWithin(60_000)).toBe(true);
    }));

  it.each(['producerNode', 'consumerNode'] as const)(
    'tries again at once when the entry of %s changes',
    async (name) => {
      await inWorld({ seed: 1 }, async (world) => {
        const scene = await refused(world);
        scene[name].discovery.addTags('changed');
        expect(await scene.isAcceptedWithin(1_000)).toBe(true);
      });
    },
  );

  it('makes one attempt for a change of its own entry', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { consumerNode, producer } = await refused(world);
      const before = producer.stats.refused;
      consumerNode.discovery.addTags('changed');
      await world.sleep(30_000);
      expect(producer.stats.refused - before).toBe(1);
    }));

  it('tries often again after its node has received a new ticket', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { consumerNode, isAcceptedWithin } = await refused(world);
      consumerNode.discovery.addTicket({ class: uniqueId('test.pass'), data: Uint8Array.of(1) });
      await world.sleep(1_000);
      expect(await isAcceptedWithin(6_000)).toBe(true);
    }));

  it.each([{ backoff: { baseMs: 100, maxMs: 5_000 } }, { maxProducers: 1 }])(
    'keeps its backoff with %j',
    async (options) => {
      await inWorld({ seed: 1 }, async (world) => {
        const { isAcceptedWithin } = await refused(world, options);
        expect(await isAcceptedWithin(5_000)).toBe(true);
      });
    },
  );

  it('sends its entry again if the producer lacks it', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { producerNode, isAcceptedWithin } = await refused(world);
      const { discovery } = producerNode;
      const lookUp = vi.spyOn(discovery.catalog, 'get').mockReturnValue(undefined);
      using feed = vi.spyOn(discovery, 'feed').mockImplementation(async () => lookUp.mockRestore() as never);
      expect(await isAcceptedWithin(70_000)).toBe(true);
      expect(feed).toHaveBeenCalledOnce();
    }));
});

it.runIf(isLongSimulation)(
  'many refused consumers send a new entry of their node a few times, and are all accepted at once',
  () =>
    inWorld({ seed: 1 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const definitions = Array.from({ length: 200 }, (_, index) => stream<number>(`stream ${index}`));
      const producers = definitions.map((definition) =>
        producerNode.streams.producer(definition, { acceptIf: (peer) => peer.hasTag('paid') }),
      );
      for (const definition of definitions) consumerNode.streams.consumer(definition);
      await world.sleep(300_000);
      using feed = vi.spyOn(producerNode.discovery, 'feed');
      consumerNode.discovery.addTags('paid');
      await world.sleep(1_000);
      expect(producers.filter(({ consumers }) => consumers.length === 1)).toHaveLength(200);
      expect(feed.mock.calls.length).toBeLessThanOrEqual(5);
    }),
);

it('a change of a node without the stream does not make a consumer choose its producers again', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { first, second, other } = await startNodes(world, 'first', 'second', 'other');
    const subscribeIf = vi.fn(() => true);
    const producer = first.streams.producer(Items);
    second.streams.consumer(Items, { subscribeIf });
    await world.sleep(60_000);
    expect(producer.consumers).toHaveLength(1);
    subscribeIf.mockClear();
    other.discovery.addTags('changed');
    await world.sleep(1_000);
    expect(subscribeIf).not.toHaveBeenCalled();
    first.discovery.addTags('changed');
    await world.sleep(1_000);
    expect(subscribeIf).toHaveBeenCalled();
  }));

it.for(['missing', 'expired'])('a consumer whose ticket is %s waits for a new one', async (problem) => {
  await inWorld({ seed: 1 }, async (world) => {
    const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
    const rules = ticketRules({ signature: 'pass/1', class: uniqueId('test.pass'), isValid: () => true });
    const producer = producerNode.streams.producer(Items, { ticketRules: rules });
    const { discovery, streams } = consumerNode;
    const ticket = { class: rules.class, data: Uint8Array.of(1) };
    if (problem === 'expired') discovery.addTicket({ ...ticket, expiresAtMs: discovery.wallNow() + 3_000 });
    streams.consumer(Items);
    await world.sleep(20_000);
    producerNode.discovery.addTags('changed');
    await world.sleep(20_000);
    expect(producer.consumers).toHaveLength(0);
    expect(producer.stats.refused).toBeLessThanOrEqual(4);
    discovery.addTicket({ ...ticket, data: Uint8Array.of(2) });
    await world.until(() => producer.consumers.length === 1, { withinMs: 500 });
  });
});

it('a consumer whose own clock is ahead keeps trying with a ticket that has not expired', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
    const fromMs = world.runtime.wallNow() + 3_000;
    const untilMs = fromMs + 60_000;
    const rules = ticketRules({
      signature: 'pass/1',
      class: uniqueId('test.pass'),
      isValid: () => ({ fromMs, untilMs }),
    });
    const producer = producerNode.streams.producer(Items, { ticketRules: rules });
    const { discovery, streams, host } = consumerNode;
    using _corrected = vi.spyOn(discovery, 'wallNow').mockImplementation(() => world.runtime.wallNow());
    discovery.addTicket({ class: rules.class, data: Uint8Array.of(1), expiresAtMs: untilMs });
    await world.sleep(500);
    using _wrong = vi.spyOn(host.runtime, 'wallNow').mockReturnValue(untilMs + 1);
    streams.consumer(Items);
    await world.until(() => producer.consumers.length === 1, { withinMs: 10_000 });
  }));

describe('a producer that checks the tickets of many consumers again', () => {
  /** Revokes the tickets of 300 consumers. Returns the most checks in one turn. */
  async function revokeAll(world: World, checkMs: number): Promise<number> {
    const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
    const rules = ticketRules({ signature: 'pass/1', class: uniqueId('test.pass'), isValid: () => true });
    const checkTickets = vi.spyOn(producerNode.discovery, 'checkTickets');
    const producer = producerNode.streams.producer(Items, { ticketRules: rules });
    consumerNode.discovery.addTicket({ class: rules.class, data: Uint8Array.of(1) });
    for (let count = 0; count < 300; count++) consumerNode.streams.consumer(Items);
    await producer.when().subscribed().minimumOf(300);
    const work = workPerTurn(producerNode.host.runtime, checkMs);
    // Each consumer counts as a peer with its own signature.
    vi.spyOn(checkTickets.mock.results[0]?.value as TicketCheck, 'refusalOf').mockImplementation(() => {
      work.count();
      return 'revoked';
    });
    rules.recheck();
    await world.until(() => producer.consumers.length === 0, { withinMs: 100 });
    return work.max;
  }

  it('lets other events run', () =>
    inWorld({ seed: 1 }, async (world) => expect(await revokeAll(world, 0.2)).toBeLessThan(100)));

  it('stops pausing when the revoked ones have kept their access for 250 ms', () =>
    inWorld({ seed: 1 }, async (world) => expect(await revokeAll(world, 3)).toBeGreaterThan(200)));
});
