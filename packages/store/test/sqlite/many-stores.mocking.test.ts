import { type PeerId, randomId, streamId, systemRuntime } from '@mosaik/primitives';
import type { Epoch } from '@mosaik/streams';
import { expect, it } from 'vitest';
import { blockOf, fill } from '../compliance/kit.ts';
import { createPlace } from './place.ts';

// This file needs a process to itself, because it counts all threads.

const STORES = 12;

it('many stores share a few threads, and one with a full disk does not affect the others', {
  tags: 'slow',
}, async () => {
  await using stack = new AsyncDisposableStack();
  const producer = randomId(systemRuntime) as PeerId;
  const open = (options = {}) =>
    stack
      .use(createPlace())
      .open(options)
      .openOwn(streamId('numbers'), producer, () => '00000000000000ff' as Epoch);
  const full = await open({ maxPages: 50 });
  const logs = await Promise.all(Array.from({ length: STORES }, () => open()));

  await expect(fill(full, 1_000_000, 1_000)).rejects.toMatchObject({ reason: 'io' });
  await Promise.all(logs.map((log, index) => log.append(blockOf(0, index + 1))));
  const read = await Promise.all(logs.map((log) => log.read(0, 1_000)));
  expect(read.map(([block]) => block?.next)).toEqual(logs.map((_, index) => index + 1));
  expect((process.report.getReport() as { workers: unknown[] }).workers).toHaveLength(8);
});
