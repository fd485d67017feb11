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
