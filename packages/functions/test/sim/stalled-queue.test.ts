import { setLogSink } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { fn } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const Wait = fn<number, void>('wait');

it.each([
  ['alerts once if calls wait behind others that do not end', {}, 40_000, 1],
  ['does not alert if its queue advances', {}, 8_000, 0],
  ['does not alert if the program has chosen a low limit', { maxConcurrent: 500 }, 40_000, 0],
])('a handler %s', async (_, options, durationMs, alerts) => {
  const lines: string[] = [];
  using _sink = { [Symbol.dispose]: setLogSink(({ message }) => lines.push(message)) };
  await inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    node.functions.handler(Wait, (ms) => world.sleep(ms), options);
    const wait = node.functions.caller(Wait);
    await Promise.all(Array.from({ length: 1_000 }, () => wait(durationMs, { timeoutMs: 300_000 })));
  });
  expect(lines.filter((line) => line.includes('Raise maxConcurrent'))).toHaveLength(alerts);
});
