import { setLogSink } from '@mosaik/primitives';
import { stream } from '@mosaik/streams';
import { expect, it, onTestFinished } from 'vitest';
import { type Cursor, memory } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const Numbers = stream<number>('numbers');

it('a replay reports that it ignores a log because it follows too many', () =>
  inWorld({ seed: 1 }, async (world) => {
    const alerts: string[] = [];
    setLogSink(({ message }) => void alerts.push(message));
    onTestFinished(() => void setLogSink(undefined));
    const { node } = await startNodes(world, 'node');
    await node.store.retain(Numbers, { storage: memory() });
    await node.streams.producer(Numbers).send(1);
    const positions = Array.from({ length: 4_096 }, (_, index) => ({
      producer: 'ab'.repeat(32),
      log: index.toString(16).padStart(16, '0'),
      next: 1,
    }));
    const from = { version: 1, stream: Numbers.id, positions } as unknown as Cursor;
    const replay = node.store.replay(Numbers, { from });
    await world.until(() => alerts.length > 0, { withinMs: 1_000 });
    expect(alerts).toEqual([expect.stringContaining('limit of 4096 logs')]);
    expect(replay.why().text).toContain('limit of 4096 logs');
  }));
