import type { PeerId } from '@mosaik/primitives';
import { describe, expect, it } from 'vitest';
import { ConsumerInbox, type DatumOrigin, ProducerInbox } from '../../src/consumer/inbox.ts';
import { BlockWriter } from '../../src/wire/block-writer.ts';
import type { Epoch } from '../../src/wire/messages.ts';
import { range } from '../support/traffic.ts';

function sourceOf(inbox: ConsumerInbox, name: string, bufferBytes = 10_000_000) {
  const source = new ProducerInbox(name as PeerId, bufferBytes, inbox.onReady);
  const writer = new BlockWriter();
  const put = (bytes: number, epoch = 'epoch'): Promise<void> | undefined => {
    writer.append(writer.next, new Uint8Array(bytes).fill(writer.next));
    return source.put({ block: writer.seal(), epoch: epoch as Epoch }, {});
  };
  return { source, put };
}

function readAll(inbox: ConsumerInbox) {
  const datums: (DatumOrigin & { bytes: number; lastByte: number | undefined })[] = [];
  for (let taken = inbox.take(); taken?.type === 'datum'; taken = inbox.take())
    datums.push({ ...inbox.place, bytes: taken.end - taken.start, lastByte: taken.bytes[taken.end - 1] });
  return datums;
}

describe('a backlog of single datums at a consumer', () => {
  it('fills the buffer with few items', () => {
    const { source, put } = sourceOf(new ConsumerInbox(), 'a', 200_000);
    while (put(1) === undefined);
    expect(source.queuedDatums).toBeGreaterThan(20_000);
    expect(source.queuedBytes).toBeLessThanOrEqual(200_000);
    let items = 0;
    while (source.take() !== undefined) items++;
    expect(items).toBeLessThan(1_300);
    expect(source.queuedBytes).toBe(0);
  });

  it('keeps the order, content and epoch of datums with different sizes', () => {
    const inbox = new ConsumerInbox();
    const { put } = sourceOf(inbox, 'a');
    const sent = range(0, 3_000).map((sequence) => ({
      producer: 'a',
      epoch: `epoch ${Math.floor(sequence / 310)}`,
      sequence,
      bytes: 1 + (sequence % 300),
      lastByte: sequence % 256,
    }));
    for (const { bytes, epoch } of sent) void put(bytes, epoch);
    expect(readAll(inbox)).toEqual(sent);
  });

  it('takes turns with the backlog of another producer', () => {
    const inbox = new ConsumerInbox();
    for (const { put } of [sourceOf(inbox, 'a'), sourceOf(inbox, 'b')])
      for (const _ of range(0, 3_200)) void put(1);
    const turns = range(0, 100).flatMap((turn) =>
      ['a', 'b'].flatMap((name) => range(0, 32).map((place) => `${name}${32 * turn + place}`)),
    );
    expect(readAll(inbox).map(({ producer, sequence }) => `${producer}${sequence}`)).toEqual(turns);
  });

  it('reports a gap between the datums before and after it', () => {
    const inbox = new ConsumerInbox();
    const { source, put } = sourceOf(inbox, 'a');
    for (const _ of range(0, 2_000)) void put(1);
    const gap = { type: 'gap', producer: source.producer, epoch: 'epoch' as Epoch, from: 0, to: 1 } as const;
    void source.put({ gaps: [gap] }, {});
    for (const _ of range(0, 10)) void put(1);
    expect([readAll(inbox).length, readAll(inbox).length]).toEqual([2_000, 10]);
  });
});
