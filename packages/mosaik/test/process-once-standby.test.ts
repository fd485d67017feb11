/** @module-tag slow */

import type { ReplayFrom } from '@mosaik/store';
import { createWorld, type World } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { type Cursor, cell, memory, Network, processOnce, space, stream } from '../src/index.ts';

const Numbers = stream<number>('numbers');
const Totals = space('totals', { count: cell<number>('count'), cursor: cell<Cursor>('cursor') });

/** Starts a process that counts a datum every `everyMs`, and a second one that stands by. */
async function withStandby(world: World, everyMs = 200) {
  const node = await Network.create('demo', { transport: world.host('node').transport() });
  await node.store.retain(Numbers, { storage: memory() });
  const totals = await node.collections.open(Totals, { consensus: { founders: 1 } });
  const producer = node.streams.producer(Numbers);
  const start = () => {
    const process = { replays: 0, stop: new AbortController() };
    const replay = (from: ReplayFrom) => {
      process.replays++;
      return node.store.replay(Numbers, { from });
    };
    void processOnce(replay, totals, (_, { count }) => count.set((count.get() ?? 0) + 1), {
      signal: process.stop.signal,
    });
    return process;
  };
  const sendFor = async (durationMs: number): Promise<void> => {
    for (let sent = 0; sent < durationMs / everyMs; sent++) {
      await producer.send(1);
      await world.sleep(everyMs);
    }
  };
  const active = start();
  await sendFor(1_000);
  return { totals, active, standby: start(), sendFor };
}

it('a standby of processOnce opens a replay only every 15 s while another process advances the cursor', async () => {
  const world = createWorld({ seed: 1, networkName: 'demo' });
  await world.run(async () => {
    const { totals, active, standby, sendFor } = await withStandby(world, 50);
    await sendFor(40_000);
    expect(totals.count.get()).toBe(820);
    expect(active.replays + standby.replays).toBe(4);
  });
});

it('a standby of processOnce adapts to the pauses of a slow stream', async () => {
  const world = createWorld({ seed: 1, networkName: 'demo' });
  await world.run(async () => {
    const { totals, active, standby, sendFor } = await withStandby(world);
    await sendFor(40_000);
    expect(totals.count.get()).toBe(205);
    expect(active.replays + standby.replays).toBeLessThanOrEqual(10);
  });
});

it('processes of processOnce keep their replays while datums arrive every 2 s', async () => {
  const world = createWorld({ seed: 1, networkName: 'demo' });
  await world.run(async () => {
    const { totals, active, standby, sendFor } = await withStandby(world, 2_000);
    await world.sleep(1_000);
    await sendFor(60_000);
    expect([totals.count.get(), active.replays, standby.replays]).toEqual([31, 1, 1]);
    active.stop.abort();
    await sendFor(2_000);
    expect(totals.count.get()).toBe(32);
  });
});

it('a standby of processOnce takes over a busy stream within 0.3 s, also after an earlier pause', async () => {
  const world = createWorld({ seed: 1, networkName: 'demo' });
  await world.run(async () => {
    const { totals, active, standby, sendFor } = await withStandby(world, 50);
    await sendFor(1_000);
    await world.sleep(1_000);
    await sendFor(20_000);
    // The process that has opened fewer replays was never overtaken.
    (active.replays < standby.replays ? active : standby).stop.abort();
    await sendFor(300);
    expect(totals.count.get()).toBe(446);
  });
});

it('a standby of processOnce takes over within about a second', async () => {
  const world = createWorld({ seed: 1, networkName: 'demo' });
  await world.run(async () => {
    const { totals, active, sendFor } = await withStandby(world);
    await sendFor(5_000);
    active.stop.abort();
    await sendFor(1_200);
    expect(totals.count.get()).toBe(36);
  });
});
