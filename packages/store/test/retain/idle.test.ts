import { stream } from '@mosaik/streams';
import { expect, it, vi } from 'vitest';
import { memory } from '../../src/index.ts';
import type { StoreLog } from '../../src/log/log-storage.ts';
import type { RetainedNode } from '../../src/retain/retained-node.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const Texts = stream<string>('texts');

it('an idle log searches its storage once a minute, and still removes expired data within two seconds', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    const retained = await node.store.retain(Texts, {
      storage: memory(),
      retention: { maxAgeMs: 3_600_000 },
    });
    const storage = (retained as RetainedNode).servedLogs[0]?.storage as StoreLog;
    await node.streams.producer(Texts).send('x');
    const sentMs = world.now;
    await world.sleep(10_000);
    const searches = vi.spyOn(storage, 'offsetAt');
    await world.sleep(600_000);
    // One search for expired data, and one for data that expires before the next search.
    expect(searches).toHaveBeenCalledTimes(20);
    await world.sleep(sentMs + 3_599_000 - world.now);
    expect(storage.extent.first).toBe(0);
    await world.sleep(3_000);
    expect(storage.extent.first).toBe(1);
  }));

it('a log that was idle applies its size limit a second after it has grown', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    const retained = await node.store.retain(Texts, { storage: memory(), retention: { maxBytes: 1_500 } });
    const producer = node.streams.producer(Texts);
    await world.sleep(100_000);
    for (let count = 0; count < 3; count++) await producer.send('x'.repeat(1_000));
    await world.sleep(1_100);
    expect(retained.logs[0]?.extent).toMatchObject({ first: 2, next: 3 });
  }));

it('a log is trimmed again after its storage has thrown an unexpected error', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    const retained = await node.store.retain(Texts, { storage: memory(), retention: { maxItems: 1 } });
    const storage = (retained as RetainedNode).servedLogs[0]?.storage as StoreLog;
    vi.spyOn(storage, 'trim').mockRejectedValueOnce(new Error('the driver has failed'));
    await node.streams.producer(Texts).sendMany(['first', 'second']);
    await world.sleep(2_100);
    expect(storage.extent.first).toBe(1);
  }));

it('a log with a datum every 30 s reads its storage a few times for each, and removes it on time', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    const retention = { maxAgeMs: 615_000 };
    const retained = await node.store.retain(Texts, { storage: memory(), retention });
    const storage = (retained as RetainedNode).servedLogs[0]?.storage as StoreLog;
    const producer = node.streams.producer(Texts);
    for (let count = 0; count < 20; count++) await Promise.all([producer.send('x'), world.sleep(30_000)]);
    const [searches, reads] = [vi.spyOn(storage, 'offsetAt'), vi.spyOn(storage, 'read')];
    for (let count = 0; count < 10; count++) {
      await Promise.all([producer.send('x'), world.sleep(14_900)]);
      expect(storage.extent.first).toBe(count);
      await world.sleep(1_200);
      expect(storage.extent.first).toBe(count + 1);
      await world.sleep(13_900);
    }
    expect(searches.mock.calls.length + reads.mock.calls.length).toBeLessThanOrEqual(30);
  }));

it('a log whose oldest block cannot be read still removes it on time', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    const retained = await node.store.retain(Texts, { storage: memory(), retention: { maxAgeMs: 90_000 } });
    const storage = (retained as RetainedNode).servedLogs[0]?.storage as StoreLog;
    vi.spyOn(storage, 'read').mockRejectedValue(new Error('the block is damaged'));
    await node.streams.producer(Texts).send('x');
    await world.sleep(89_000);
    expect(storage.extent.first).toBe(0);
    await world.sleep(2_100);
    expect(storage.extent.first).toBe(1);
  }));

it('a log whose trims keep failing tries again every 30 s, and a second after new data', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    const retained = await node.store.retain(Texts, { storage: memory(), retention: { maxItems: 1 } });
    const storage = (retained as RetainedNode).servedLogs[0]?.storage as StoreLog;
    const trims = vi.spyOn(storage, 'trim').mockRejectedValue(new Error('no space is left'));
    await node.streams.producer(Texts).sendMany(['first', 'second']);
    await world.sleep(70_000);
    trims.mockClear();
    await world.sleep(300_000);
    expect(trims).toHaveBeenCalledTimes(10);
    trims.mockRestore();
    await node.streams.producer(Texts).send('third');
    await world.sleep(1_000);
    expect(storage.extent.first).toBe(2);
  }));
