import { cborCodec, type PeerId } from '@mosaik/primitives';
import { collectGarbage } from '@mosaik/testing/memory';
import { describe, expect, it } from 'vitest';
import { ConsumerInbox, ProducerInbox } from '../src/consumer/inbox.ts';
import type { Block } from '../src/wire/block.ts';
import { BlockCursor, scanBlock } from '../src/wire/block-reader.ts';
import { BlockWriter } from '../src/wire/block-writer.ts';
import type { Epoch } from '../src/wire/messages.ts';

function writeBlock(writer: BlockWriter, bytes: number): Block {
  writer.append(writer.next, new Uint8Array(bytes).fill(7));
  return writer.seal();
}

describe('a block writer', () => {
  it('uses small slabs for small blocks, however much it has written', () => {
    const writer = new BlockWriter({ isLending: true });
    writeBlock(writer, 60_000);
    const blocks = Array.from({ length: 5_000 }, () => writeBlock(writer, 100));
    expect(blocks.at(-1)?.bytes.buffer.byteLength).toBe(1_024);
  });

  it('does not keep a large slab in memory between blocks, and continues after it was freed', async () => {
    const writer = new BlockWriter({ isLending: true });
    const slab = new WeakRef(writeBlock(writer, 60_000).bytes.buffer);
    await collectGarbage();
    expect(slab.deref()).toBeUndefined();
    const block = scanBlock(writeBlock(writer, 3).bytes);
    expect([block.first, ...new BlockCursor(block).take()]).toEqual([1, 7, 7, 7]);
  });

  it('copies small blocks out of the slab that it has prepared for another large datum', () => {
    const writer = new BlockWriter({ isLending: true });
    const [, ...small] = [1_000_000, 200, 200].map((bytes) => {
      writer.encode(writer.next, 'x'.repeat(bytes), cborCodec());
      return writer.seal();
    });
    for (const { bytes, lease } of small) {
      expect([bytes.buffer.byteLength, lease]).toEqual([bytes.length, undefined]);
      expect(cborCodec().decode(new BlockCursor(scanBlock(bytes)).take())).toBe('x'.repeat(200));
    }
  });

  it.each([
    ['a large datum with repeated keys', Array.from({ length: 3_000 }, (_, price) => ({ price }))],
    ['keys that occur once', { text: 'x'.repeat(2_000) }],
    ['keys of an earlier datum', [{ id: 2 }, { text: 'x'.repeat(2_000) }, { id: 3 }]],
  ])('writes the same bytes for %s in a new slab as in one that was not freed', (_, datum) => {
    const [busy, freed] = [new BlockWriter(), new BlockWriter()];
    writeBlock(busy, 60_000);
    const [expected, written] = [busy, freed].map((writer) => {
      writer.encode(1, { id: 1 }, cborCodec());
      writer.encode(2, datum, cborCodec());
      return writer.seal().bytes;
    });
    expect(written).toEqual(expected);
  });

  it('keeps the slab of an open block during a garbage collection', async () => {
    const writer = new BlockWriter({ isLending: true });
    writeBlock(writer, 60_000);
    writer.append(1, Uint8Array.of(1));
    await collectGarbage();
    writer.append(2, Uint8Array.of(2));
    const cursor = new BlockCursor(scanBlock(writer.seal().bytes));
    expect([...cursor.take(), ...cursor.take()]).toEqual([1, 2]);
  });
});

it('a consumer that has read all data does not keep its last block in memory', async () => {
  const inbox = new ConsumerInbox();
  const source = new ProducerInbox('producer' as PeerId, 100_000, inbox.onReady);
  const block = new WeakRef(writeBlock(new BlockWriter(), 60_000).bytes);
  void source.put({ block: scanBlock(block.deref() as Uint8Array), epoch: 'epoch' as Epoch }, {});
  expect(inbox.take()?.type).toBe('datum');
  await collectGarbage();
  expect(block.deref()).toBeUndefined();
  expect([inbox.place.sequence, inbox.take()]).toEqual([0, undefined]);
});
