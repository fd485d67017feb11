import type { PeerId } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { ConsumerInbox, ProducerInbox } from '../../src/consumer/inbox.ts';
import { scanBlock } from '../../src/wire/block-reader.ts';
import { BlockWriter } from '../../src/wire/block-writer.ts';
import type { Epoch } from '../../src/wire/messages.ts';
import { range } from '../support/traffic.ts';

const DATUMS_PER_BLOCK = 50;

/** Queues three blocks for each of two producers, and reads them. Each block has a buffer with further bytes around it. */
function readBacklog(bytesBefore: number, bytesAfter: number) {
  const inbox = new ConsumerInbox();
  const buffers = ['first', 'second'].flatMap((producer) => {
    const source = new ProducerInbox(producer as PeerId, 10_000_000, inbox.onReady);
    const writer = new BlockWriter();
    return range(0, 3).map(() => {
      for (const _ of range(0, DATUMS_PER_BLOCK))
        writer.append(writer.next, new Uint8Array(1_000).fill(writer.next));
      const { bytes } = writer.seal();
      const received = new Uint8Array(bytesBefore + bytes.length + bytesAfter);
      received.set(bytes, bytesBefore);
      const block = scanBlock(received.subarray(bytesBefore, bytesBefore + bytes.length));
      void source.put({ block, epoch: 'epoch' as Epoch }, {});
      return received.buffer;
    });
  });
  const views: Uint8Array[] = [];
  for (let taken = inbox.take(); taken?.type === 'datum'; taken = inbox.take())
    if (inbox.place.producer === 'second') views.push(taken.encoded);
  // The views of earlier datums must still be valid.
  expect(views.map((view) => view.at(-1))).toEqual(range(0, 3 * DATUMS_PER_BLOCK));
  return buffers.map(({ detached }) => detached);
}

it('a consumer moves the blocks of a backlog to new buffers, which a scavenge can free', () => {
  expect(readBacklog(4, 0)).toEqual([true, true, false, true, true, false]);
});

it.each([
  ['before', 12, 0],
  ['after', 4, 8],
])('a consumer leaves a block in its buffer if another message may lie %s it', (_, before, after) => {
  expect(readBacklog(before, after)).not.toContain(true);
});
