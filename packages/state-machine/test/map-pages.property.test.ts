import { ByteWriter, DecodeError, encodeCbor, freeMemory, spanOf, textCodec } from '@mosaik/primitives';
import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { keyValue } from '../src/builtin/map.ts';
import { MapPage } from '../src/builtin/map-page.ts';
import type { ApplyContext } from '../src/machine.ts';

interface Stored {
  readonly value: string;
  readonly version: number;
}
type Model = Map<string, Stored>;
type Chunks = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

const AT = { index: 0 as never };
const contextOf = (sequence: number): ApplyContext => ({
  ...AT,
  sequence,
  term: 1 as never,
  now: 0,
  random: () => 0,
});
const sorted = (model: Model) => [...model].sort(([a], [b]) => (a < b ? -1 : 1));

/** The bytes of a snapshot, as earlier releases wrote them. */
function snapshotOf(model: Model): Buffer {
  const writer = new ByteWriter();
  for (const [key, { value, version }] of sorted(model)) {
    writer.sized(textCodec.encode(key));
    writer.varint(version);
    writer.sized(encodeCbor(value));
  }
  return Buffer.from(writer.finish());
}

const read = (chunks: Chunks): Promise<Uint8Array[]> => Array.fromAsync(chunks);

/** The order of the last three differs between UTF-8 and UTF-16. */
const prefix = fc.constantFrom('', 'a', 'é', 'k'.repeat(200), '\ue000', '\uffff', '😀');
const keys = fc.record({ prefix, first: fc.nat(400), count: fc.nat(400), step: fc.constantFrom(1, -1, 7) });
const change = fc.oneof(
  { weight: 3, arbitrary: fc.record({ keys, length: fc.constantFrom(0, 1, 130, 700) }) },
  fc.record({ keys: keys.map((some) => ({ ...some, count: some.count % 4 })), length: fc.constant(70_000) }),
  { weight: 2, arbitrary: fc.record({ keys, length: fc.constant(undefined) }) },
);

interface Change {
  readonly keys: {
    readonly prefix: string;
    readonly first: number;
    readonly count: number;
    readonly step: number;
  };
  /** Length of the values. Undefined deletes the keys. */
  readonly length: number | undefined;
}
type Instance = ReturnType<ReturnType<typeof keyValue<string>>['create']>;

/** Writes or deletes keys in both maps. */
function applyTo(map: Instance, model: Model, { keys: some, length }: Change, version: number): void {
  for (let index = 0; index < some.count; index++) {
    const key = `${some.prefix}${some.first + index * some.step}`;
    const value = length === undefined ? undefined : `${(version + index) % 10}`.repeat(length);
    const { before } = map.apply(
      value === undefined ? { delete: key } : { put: key, value },
      contextOf(version),
    );
    if (before !== model.get(key)?.value) expect(before).toBe(model.get(key)?.value);
    if (value === undefined) model.delete(key);
    else model.set(key, { value, version });
  }
}

/** Captures a snapshot. Each step compares one of its chunks with the current model, and frees the chunk. */
function readerOf(map: Instance, model: Model): Generator<void, void, void> {
  const chunks = map.snapshot();
  let rest = snapshotOf(model);
  return (function* () {
    for (const chunk of chunks as Iterable<Uint8Array>) {
      expect(rest.subarray(0, chunk.length).equals(chunk)).toBe(true);
      rest = rest.subarray(chunk.length);
      chunks.freeChunk?.(chunk);
      yield;
    }
    expect(rest.length).toBe(0);
  })();
}

function expectRanges(map: Instance, model: Model): void {
  const all = sorted(model).map(([key]) => key);
  for (const from of [
    '',
    'a2',
    'b',
    'k'.repeat(200),
    '\ud83d',
    '\ud83d\uffff',
    '\ud83e',
    '\udc00',
    '\ue000',
    '\uffff5',
  ]) {
    const { entries } = map.query({ from, limit: 300 }, AT);
    expect(entries.map(({ key }) => key)).toEqual(all.filter((key) => key >= from).slice(0, 300));
  }
}

describe('the replicated map with many pages', () => {
  it('behaves like a sorted Map, and each snapshot keeps the state of its moment', async () => {
    await fc.assert(
      fc.property(fc.array(change, { maxLength: 10, size: 'max' }), async (changes) => {
        const [map, restored] = [keyValue<string>().create(), keyValue<string>().create()];
        const model: Model = new Map();
        const snapshots: [Chunks, Buffer][] = [];
        for (const [index, each] of changes.entries()) {
          // The versions take one to five bytes.
          applyTo(map, model, each, 9 ** index);
          if (each.keys.first % 2 === 0) snapshots.push([map.snapshot(), snapshotOf(model)]);
        }
        snapshots.push([map.snapshot(), snapshotOf(model)]);
        for (const [chunks, expected] of snapshots)
          expect(Buffer.concat(await read(chunks)).equals(expected)).toBe(true);

        const chunks = await read(map.snapshot());
        await restored.restore(
          Object.assign(ReadableStream.from(structuredClone(chunks)), { free: freeMemory }),
        );
        const again = await read(restored.snapshot());
        expect(again.map(({ length }) => length)).toEqual(chunks.map(({ length }) => length));
        for (const each of changes.toReversed()) applyTo(restored, model, each, 1);
        expectRanges(restored, model);
      }),
      { numRuns: 30 },
    );
  });

  it('keeps the state of each snapshot while commands run between its chunks, and other snapshots are abandoned', {
    tags: 'slow',
  }, async () => {
    const few = fc.record({
      keys: keys.map((some) => ({ ...some, prefix: '', count: some.count % 8 })),
      length: fc.constantFrom(undefined, 1, 700, 900),
    });
    const action = fc.oneof({ weight: 8, arbitrary: few }, change, {
      weight: 6,
      arbitrary: fc.tuple(fc.constantFrom('begin', 'read', 'read', 'abandon'), fc.nat()),
    });
    await fc.assert(
      fc.property(fc.array(action, { maxLength: 60, size: 'max' }), (actions) => {
        const map = keyValue<string>().create();
        const model: Model = new Map();
        applyTo(map, model, { keys: { prefix: '', first: 0, count: 400, step: 1 }, length: 700 }, 1);
        const readers = [readerOf(map, model)];
        const reading = {
          begin: () => readers.push(readerOf(map, model)),
          read: (place: number) => readers[place % readers.length]?.next(),
          abandon: (place: number) => readers[place % readers.length]?.return(),
        };
        for (const [index, each] of actions.entries()) {
          if (Array.isArray(each)) reading[each[0]](each[1]);
          else applyTo(map, model, each, 2 + index);
        }
        for (const reader of [...readers, readerOf(map, model)]) reader.toArray();
      }),
      { numRuns: 100 },
    );
  });

  it('copies a page that a snapshot has not read only after many changes', () => {
    const map = keyValue<string>().create();
    const model: Model = new Map();
    const write = (count: number, step: number): void =>
      applyTo(map, model, { keys: { prefix: '', first: 0, count, step }, length: 1_000 }, 1);
    write(2_000, 1);
    map.snapshot();
    using copies = vi.spyOn(MapPage.prototype, 'slice');
    write(50, 40);
    expect(copies).not.toHaveBeenCalled();
    // The same key, again and again.
    write(1_000, 0);
    expect(copies).toHaveBeenCalledOnce();
  });

  it.for([[['b', 'a']], [['a', 'a']], [['k'.repeat(20_000)]]])(
    'rejects a snapshot with unordered or oversized keys (%#)',
    async ([keys = []]) => {
      const chunks = keys.map((key) => snapshotOf(new Map([[key, { value: '', version: 1 }]])));
      await expect(keyValue().create().restore(ReadableStream.from(chunks))).rejects.toThrow(DecodeError);
    },
  );

  it('keeps the previous value in a result while later commands overwrite it', () => {
    const { codecs, create } = keyValue<string>();
    const map = create();
    const results = [
      { put: 'key', value: 'one' },
      { put: 'key', value: 'two' },
      { compareAndSet: 'key', expected: 'one', value: 'six' },
      { put: 'key', value: 'ten' },
      { delete: 'key' },
      { put: 'key', value: 'end' },
    ].map((command, index) =>
      map.applyEncoded?.(spanOf(codecs.command.encode(command)), contextOf(index + 1)),
    );
    expect(results.map((result) => result?.value().before)).toEqual([
      undefined,
      'one',
      'two',
      'two',
      'ten',
      undefined,
    ]);
  });
});
