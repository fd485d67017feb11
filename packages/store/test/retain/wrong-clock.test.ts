import { setLogSink } from '@mosaik/primitives';
import { stream } from '@mosaik/streams';
import { expect, it } from 'vitest';
import { memory } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const Texts = stream<string>('texts');
const DAY_MS = 86_400_000;
const retention = { maxAgeMs: 100_000 };

it('a log removes old data although a clock that was ahead has dated it, and an alert reports the times', () =>
  inWorld({ seed: 1 }, async (world) => {
    const alerts: string[] = [];
    setLogSink(({ message }) => void alerts.push(message));
    const { node } = await startNodes(world, 'node');
    const retained = await node.store.retain(Texts, { storage: memory(), retention });
    const producer = node.streams.producer(Texts);
    node.host.setClock(365 * DAY_MS);
    await producer.send('ahead');
    node.host.setClock(0);
    for (let second = 0; second < 300; second++) await Promise.all([producer.send('x'), world.sleep(1_000)]);
    const { first = 0, next = 0 } = retained.logs[0]?.extent ?? {};
    expect(next - first).toBeGreaterThanOrEqual(100);
    expect(next - first).toBeLessThanOrEqual(112);
    expect(alerts).toEqual([expect.stringContaining('a clock is or was wrong')]);
  }));

it('a log keeps data that was dated by a clock that is corrected within its first second', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    node.host.setClock(-DAY_MS);
    const retained = await node.store.retain(Texts, { storage: memory(), retention });
    await node.streams.producer(Texts).send('behind');
    node.host.setClock(0);
    await world.sleep(99_000);
    expect(retained.logs[0]?.extent).toMatchObject({ first: 0, next: 1 });
  }));
