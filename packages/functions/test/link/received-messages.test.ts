import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { systemRuntime, TimeSlices, yieldNow } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { ReceivedMessages } from '../../src/link/received-messages.ts';

it('a stream does not keep the messages that a slow reader has read', async () => {
  const messages = new ReceivedMessages(new TimeSlices(systemRuntime));
  const read: WeakRef<object>[] = [];
  messages.add(new Uint8Array(1), false);
  for (let count = 0; count < 100; count++) {
    messages.add(new Uint8Array(1), false);
    read.push(new WeakRef((await messages.take()) as object));
  }
  // A weak reference keeps its object until the current task has ended.
  await yieldNow(systemRuntime);
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
  expect(read.filter((message) => message.deref() !== undefined).length).toBeLessThan(5);
  expect(await messages.take()).toHaveLength(1);
});

it('small messages that wait do not keep their received chunks in memory', async () => {
  const messages = new ReceivedMessages(new TimeSlices(systemRuntime));
  for (const value of [1, 2]) messages.add(new Uint8Array(65_536).fill(value).subarray(0, 1), false);
  await messages.take();
  expect(new Uint8Array((await messages.take())?.buffer as ArrayBuffer)).toEqual(Uint8Array.of(2));
});

it('waiting messages are not copied once their stream has an eighth of a received chunk', async () => {
  const messages = new ReceivedMessages(new TimeSlices(systemRuntime));
  const chunks = [new Uint8Array(1_600), new Uint8Array(1_600)];
  messages.add(new Uint8Array(1), false);
  for (const chunk of chunks)
    for (const start of [0, 100, 200]) messages.add(chunk.subarray(start, start + 100), false);

  await messages.take();
  const sizes: unknown[] = [];
  while (sizes.length < 6) sizes.push((await messages.take())?.buffer.byteLength);

  expect(sizes).toEqual([100, 1_600, 1_600, 100, 1_600, 1_600]);
});
