import { sleep, TimeSlices } from '@mosaik/primitives';
import type { World } from '@mosaik/testing';
import { describe, expect, it, vi } from 'vitest';
import type { Gap } from '../../src/index.ts';
import { inWorld, type Node, startNodes } from '../support/cluster.ts';
import { Items, range, sendItems } from '../support/traffic.ts';

const join = ({ streams }: Node) => streams.consumer(Items, { share: 'workers' });

/** Joins the share, and returns the gaps before a datum. */
async function gapsUntil(n: number, node: Node): Promise<Gap[]> {
  const gaps: Gap[] = [];
  for await (const record of join(node).records()) {
    if (record.type === 'gap') gaps.push(record);
    else if (record.datum.n === n) break;
  }
  return gaps;
}

describe('the gap for a datum that was lost with two members of a share', () => {
  /** The first datum makes two members crash. `third` joins during the second crash, before the producer notices it. */
  async function abandonFirst(world: World) {
    const nodes = await startNodes(world, 'producer', 'first', 'second', 'third', 'fourth');
    const items = nodes.producer.streams.producer(Items);
    const first = join(nodes.first);
    await items.when().subscribed();
    await items.send({ n: 0 });
    await first.receive();
    nodes.first.host.crash({ mode: 'kill' });
    await join(nodes.second).receive();
    const third = join(nodes.third);
    await items.when().subscribed().minimumOf(2);
    nodes.second.host.crash({ mode: 'powerLoss' });
    return { nodes, items, third };
  }

  it('reaches a later member if the members that were notified are lost', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { nodes, items } = await abandonFirst(world);
      await world.sleep(2_000);
      world.faults.isolate(nodes.third.host);
      await world.until(() => items.consumers.length === 0, { withinMs: 60_000 });
      void items.send({ n: 1 });
      expect(await gapsUntil(1, nodes.fourth)).toMatchObject([{ from: 0, to: 1 }]);
    }));

  it('reaches a later member if the notified member leaves without reading it', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { nodes, items, third } = await abandonFirst(world);
      await world.sleep(20_000);
      await third.close();
      await world.sleep(100);
      void items.send({ n: 1 });
      expect(await gapsUntil(1, nodes.fourth)).toMatchObject([{ from: 0, to: 1 }]);
    }));

  it('reaches a member that joins while the notified one has not read it', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { nodes } = await abandonFirst(world);
      await world.sleep(20_000);
      const fourth = join(nodes.fourth);
      void Array.fromAsync(fourth.records()).catch(() => {});
      await world.until(() => fourth.stats.gaps === 1, { withinMs: 5_000 });
    }));

  it('is not repeated after a member has processed later data', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { nodes, items, third } = await abandonFirst(world);
      const records = third.records();
      expect((await records.next()).value).toMatchObject({ type: 'gap', from: 0 });
      await items.send({ n: 1 });
      await records.next();
      void records.next().catch(() => {});
      await world.sleep(100);
      nodes.third.host.crash({ mode: 'kill' });
      await world.until(() => items.consumers.length === 0, { withinMs: 60_000 });
      void items.send({ n: 2 });
      expect(await gapsUntil(2, nodes.fourth)).toEqual([]);
    }));
});

it('the gap of an expired share reaches a later member if the first one crashes before it has read it', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producer, first, second, third } = await startNodes(
      world,
      'producer',
      'first',
      'second',
      'third',
    );
    const items = producer.streams.producer(Items);
    void items.send({ n: 0 });
    await join(first).receive();
    first.host.crash({ mode: 'kill' });
    await world.sleep(20_000);
    join(second);
    await items.when().subscribed();
    await world.sleep(500);
    second.host.crash({ mode: 'kill' });
    await world.sleep(500);
    void items.send({ n: 1 });
    expect(await gapsUntil(1, third)).toMatchObject([{ from: 0, to: 1 }]);
  }));

describe('while the shares of a node wait for their time slice', () => {
  /** Makes each share of a node wait for `ms` whenever it checks its slice. */
  function delayShares({ host }: Node, ms: number): Disposable {
    const { check } = TimeSlices.prototype;
    return vi.spyOn(TimeSlices.prototype, 'check').mockImplementation(function (this: TimeSlices, loop) {
      const isShare = new Error('finds the caller').stack?.includes('shares/share.ts') === true;
      return isShare ? sleep(host.runtime, ms) : check.call(this, loop);
    });
  }

  it('the last data of a producer that closes reaches the members', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { producer, worker } = await startNodes(world, 'producer', 'worker');
      const items = producer.streams.producer(Items);
      const consumer = join(worker);
      await items.when().subscribed();
      using _ = delayShares(producer, 3_000);
      const received: number[] = [];
      void (async () => {
        for await (const { n } of consumer) received.push(n);
      })();
      await sendItems(items, 60);
      await items.close();
      await world.sleep(30_000);
      expect(received).toEqual(range(0, 60));
    }));

  it('a member that has crashed meanwhile gets no datum, so that its loss does not count against one', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { producer, early, late, healthy } = await startNodes(
        world,
        'producer',
        'early',
        'late',
        'healthy',
      );
      const items = producer.streams.producer(Items);
      const consumer = join(early);
      await items.when().subscribed();
      await sendItems(items, 2);
      await consumer.receive();
      using _ = delayShares(producer, 1_000);
      void consumer.receive().catch(() => {});
      await world.sleep(100);
      early.host.crash({ mode: 'kill' });
      await world.sleep(2_000);
      expect(await join(late).receive()).toMatchObject({ n: 1 });
      late.host.crash({ mode: 'kill' });
      expect((await join(healthy).records().next()).value).toMatchObject({ datum: { n: 1 } });
    }));
});
