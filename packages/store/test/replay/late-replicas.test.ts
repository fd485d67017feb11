import { stream } from '@mosaik/streams';
import type { World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { LogDisk } from '../simulated-disk.ts';
import { dataIn, inWorld, type Node, range, startNodes, takeData, takeToMark } from '../support/cluster.ts';

const Numbers = stream<number>('numbers');

/** A producer has 200 datums. `lagging` has copied the first 100, and `recent` the last 150. None of them serves the stream any more. */
async function startReplicas(world: World) {
  const { reader, ...nodes } = await startNodes(world, 'reader', 'producing', 'lagging', 'recent');
  const opener = ({ store, host }: Node, options: object) => {
    const disk = new LogDisk();
    return () => store.retain(Numbers, { storage: disk.mount(host.runtime), ...options });
  };
  const open = {
    producing: opener(nodes.producing, {}),
    lagging: opener(nodes.lagging, { mirror: true, own: false }),
    recent: opener(nodes.recent, { mirror: true, own: false, retention: { maxItems: 150 } }),
  };
  const [own, lagging, recent] = [await open.producing(), await open.lagging(), await open.recent()];
  const producer = nodes.producing.streams.producer(Numbers);
  for (const n of range(0, 200)) {
    await producer.send(n);
    if (n === 99) await world.sleep(1_000).then(() => lagging.close());
  }
  await world.sleep(5_000);
  expect(recent.logs[0]?.extent).toMatchObject({ first: 50, next: 200 });
  await Promise.all([own.close(), recent.close()]);
  return { reader, open, producer, nodes };
}

describe('a replay that has read all data of a lagging mirror', () => {
  it('does not catch up with the answer of the second required replica, but with its data', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { reader, open } = await startReplicas(world);
      await open.lagging();
      const records = takeToMark(reader.store.replay(Numbers, { from: { offset: 10 }, minReplicas: 2 }));
      await world.sleep(3_000);
      await open.producing();
      expect(dataIn(await records)).toEqual(range(10, 200));
    }));

  it('catches up with that data although its reader is slower than the producer', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { reader, open, producer } = await startReplicas(world);
      await open.lagging();
      const replay = reader.store.replay(Numbers, { from: { offset: 10 }, minReplicas: 2 });
      await takeData(replay, 90);
      await open.producing();
      let count = 0;
      for await (const { type } of replay.records()) {
        if (type === 'caughtUp' || ++count === 1_000) break;
        await producer.sendMany([0, 0]);
      }
      expect(count).toBeGreaterThanOrEqual(100);
      expect(count).toBeLessThan(1_000);
    }));

  it.each(['has left', 'does not retain the stream'])(
    'catches up with a mirror that has only later data, if the producer %s',
    async (state) => {
      await inWorld({ seed: 1 }, async (world) => {
        const { reader, open, nodes } = await startReplicas(world);
        if (state === 'has left') nodes.producing.host.crash();
        world.faults.partition([nodes.lagging.host], [nodes.recent.host]);
        await Promise.all([open.lagging(), open.recent(), world.sleep(10_000)]);
        const sinceMs = world.now;
        expect(dataIn(await takeToMark(reader.store.replay(Numbers)))).toEqual(range(0, 200));
        expect(world.now - sinceMs).toBeLessThan(1_000);
      });
    },
  );
});
