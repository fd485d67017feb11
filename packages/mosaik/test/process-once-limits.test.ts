import { setLogSink } from '@mosaik/primitives';
import { createWorld } from '@mosaik/testing';
import { expect, it, onTestFinished } from 'vitest';
import { type Cursor, cell, memory, Network, processOnce, space, stream } from '../src/index.ts';

const Texts = stream<string>('texts');
const Latest = space('latest', { text: cell<string>('text'), cursor: cell<Cursor>('cursor') });

/** Returns a cursor with the logs of producers that have left. */
function cursorOf(logs: number): Cursor {
  const positions = Array.from({ length: logs }, (_, index) => ({
    producer: index.toString(16).padStart(64, '0'),
    log: '00'.repeat(8),
    next: 5,
  }));
  return { version: 1, stream: Texts.id, positions } as unknown as Cursor;
}

it.each([
  { cause: 'the changes of a record', logs: 0, length: 300_000, remedy: 'Write less for each record' },
  { cause: 'its cursor', logs: 3_000, length: 1, remedy: 'The cursor lists 3001 logs' },
])(
  'processOnce explains what to do if a command is too small for $cause',
  async ({ logs, length, remedy }) => {
    onTestFinished(setLogSink(() => {}));
    const world = createWorld({ seed: 1, networkName: 'demo' });
    await world.run(async () => {
      const node = await Network.create('demo', { transport: world.host('node').transport() });
      await node.store.retain(Texts, { storage: memory() });
      await node.streams.producer(Texts).send('x');
      const latest = await node.collections.open(Latest, {
        consensus: { founders: 1, maxCommandBytes: 256 * 1024 },
      });
      const processing = processOnce(
        () => node.store.replay(Texts, { from: cursorOf(logs) }),
        latest,
        (_, { text }) => text.set('x'.repeat(length)),
      );
      await expect(processing).rejects.toMatchObject({
        code: 'ERR_COMMAND_TOO_LARGE',
        message: expect.stringContaining(remedy),
      });
    });
  },
);
