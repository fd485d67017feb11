import { createHash } from 'node:crypto';
import { runInNewContext } from 'node:vm';
import { cborEncoder, requireRestorable, StateWriter, systemRuntime } from '@mosaik/primitives';
import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { MachineApplier } from '../src/applier/machine-applier.ts';
import { decodeState } from '../src/decode-state.ts';
import { machine } from '../src/index.ts';
import { StateCheck } from '../src/state-check.ts';
import { capturePieces, STATE_LIMITS } from '../src/state-pieces.ts';
import { PIECE_VALUES, ValueCounter } from '../src/value-counter.ts';
import { commandEntry, open, run } from './support.ts';

const listOf = <Item>(length: number, create: (index: number) => Item): Item[] =>
  Array.from({ length }, (_, index) => create(index));
const nested = (depth: number, ...items: unknown[]): unknown[] =>
  depth === 1 ? items : [nested(depth - 1, ...items)];
const numbers = (): number[] => listOf(30_000, Number);

function isAccepted(check: () => unknown): boolean {
  try {
    check();
    return true;
  } catch (thrown) {
    expect(thrown).toMatchObject({ name: 'EncodeError' });
    return false;
  }
}

/** Expects the writer to accept, count and encode a value as the separate check, counter and encoder do. */
function compareWriter(value: unknown): boolean {
  const counter = new ValueCounter();
  const writer = new StateWriter(counter, PIECE_VALUES);
  let values: number | undefined;
  const isWritten = isAccepted(() => {
    values = writer.add(value, 2);
    return [...writer.requireDistinct()];
  });
  expect(isWritten).toBe(isAccepted(() => requireRestorable([[value]])));
  if (!isWritten) return false;
  expect(values).toBe(PIECE_VALUES - counter.budgetAfter(value, PIECE_VALUES));
  expect(writer.take(new Uint8Array(0), false)()).toEqual(cborEncoder(STATE_LIMITS).encode([value]));
  return true;
}

describe('the writer of a large state', () => {
  it('accepts, counts and encodes any value as the check, the counter and the encoder do', async () => {
    const value = fc.anything({
      withBigInt: true,
      withDate: true,
      withMap: true,
      withSet: true,
      withTypedArray: true,
      withNullPrototype: true,
      withSparseArray: true,
      withBoxedValues: true,
      stringUnit: fc.oneof(fc.constantFrom('a', 'é', '😀', '\ud800', 'long '.repeat(30))),
    });
    let accepted = 0;
    await fc.assert(
      fc.property(value, (any) => {
        if (compareWriter(any)) accepted++;
      }),
      { numRuns: 1_500 },
    );
    expect(accepted).toBeGreaterThan(400);
  });

  const [shared, frozen, frozenMap] = [{ n: 1 }, Object.freeze({ n: 1 }), Object.freeze(new Map())];
  it.each<[string, boolean, unknown]>([
    ['a frozen object in two places', true, [frozen, frozen]],
    ['plain data of another realm', true, runInNewContext('({ list: [{ n: 1 }] })')],
    ['arrays of the maximum depth', true, nested(510)],
    ['deeper arrays', false, nested(511)],
    ['an object in two places', false, { first: shared, second: new Map([[shared, 1]]) }],
    ['a frozen Map in two places', false, [frozenMap, frozenMap]],
    ['a getter', false, Object.defineProperty({}, 'n', { get: () => 1, enumerable: true })],
    ['a hidden property', false, Object.defineProperty({}, 'n', { value: 1 })],
    ['a symbol as a key', false, { [Symbol('key')]: 1 }],
    ['the key __proto__', false, JSON.parse('{"__proto__":1}')],
    ['a named property of an array', false, 'text'.match(/x/)],
    ['a Date with a property', false, Object.assign(new Date(), { zone: 'UTC' })],
    ['a Map with a property', false, Object.assign(new Map(), { total: 1 })],
    ['a subclass of Array', false, new (class extends Array {})()],
    ['a subclass of Map', false, new (class extends Map {})()],
    ['a Buffer', false, [Buffer.from('x')]],
    ['a DataView', false, [new DataView(new ArrayBuffer(1))]],
    ['a function', false, { run: () => 1 }],
    ['a huge bigint', false, [2n ** 2_048n]],
  ])('treats %s as the check of a small state does', (_, isValid, value) => {
    expect(compareWriter(value)).toBe(isValid);
  });

  it('encodes long strings only after the state was read', () => {
    const records = listOf(1_000, (id) => ({ id, text: `${id}`.padEnd(4_000) }));
    const copy = vi.spyOn(Uint8Array.prototype, 'slice');
    const pieces = [...capturePieces(records).pieces];
    const copiedBytes = copy.mock.results.reduce((sum, { value }) => sum + value.length, 0);
    copy.mockRestore();
    expect(copiedBytes).toBeLessThan(20 * records.length);
    expect(Buffer.concat(pieces.flatMap(({ chunks }) => [...chunks])).length).toBeGreaterThan(4_000_000);
  });
});

describe('the snapshot of a large state', () => {
  it('has the same chunks as in earlier releases', () => {
    const state = {
      orders: new Map(
        listOf(4_000, (id) => [
          id % 3 === 0 ? { id, parts: listOf(id % 12, String) } : `order ${id}`.padEnd(id % 700),
          { at: new Date(id), note: 'é'.repeat(id % 300), bytes: new Uint8Array(id % 50), sum: BigInt(id) },
        ]),
      ),
      mixed: [1, { inner: new Set(listOf(30_000, (id) => id / 2)) }, '\ud800', 'x'.repeat(1_400_000), null],
      wide: Object.fromEntries(listOf(12_000, (id) => [`key ${id}`, [id % 2 === 0]])),
    };
    const hash = createHash('sha256');
    for (const chunk of new StateCheck('test').encode(state)) hash.update(`${chunk.length}`).update(chunk);
    expect(hash.digest('hex').slice(0, 32)).toBe('8aa7e48b8f59adfe568ca350cf17bcce');
  });

  it.each<[string, (index: number) => object]>([
    ['records with an id', (id) => ({ kind: 'order', id })],
    ['records with a name', (index) => ({ name: `customer ${index}` })],
    ['lists of records', (id) => [{ id }]],
    ['dates', (index) => new Date(1_800_000_000_000 + 1_000 * index)],
  ])('searches %s for second references with many small sets', (_, create) => {
    const { pieces, finalCheck } = capturePieces(listOf(30_000, create));
    Array.from(pieces);
    const add = vi.spyOn(Set.prototype, 'add');
    Array.from(finalCheck);
    const sets = add.mock.contexts as Set<object>[];
    add.mockRestore();
    expect(sets.length).toBeGreaterThanOrEqual(30_000);
    expect(sets.reduce((largest, { size }) => Math.max(largest, size), 0)).toBeLessThan(3_000);
  });

  it('is refused with the path if one of its last records has a hidden property', () => {
    const records = [...listOf(30_000, (id) => ({ id })), Object.defineProperty({}, 'id', { value: 1 })];
    expect(() => [...new StateCheck('test').encode(records)]).toThrow(
      expect.objectContaining({ code: 'ERR_STATE_NOT_RESTORABLE', path: [30_000, 'id'] }),
    );
  });

  it('is only written if its pieces are not too deep for the decoder', async () => {
    const stateWith = (depth: number) => [...numbers(), nested(depth)];
    const chunks = [...capturePieces(stateWith(510))];
    expect(await decodeState(ReadableStream.from(chunks))).toHaveLength(30_001);
    expect(() => [...capturePieces(stateWith(511))]).toThrow('nesting this deep');
  });

  it.each<[string, () => object]>([
    ['a Date', () => ({ before: numbers(), deep: nested(510, new Date(0)) })],
    ['a large array', () => ({ before: listOf(90_000, Number), deep: nested(510, numbers()) })],
    ['the key of a large value', () => new Map([[nested(511, 1), numbers()]])],
  ])('can contain %s at the maximum depth', { tags: 'slow' }, async (_, create) => {
    const restored = await decodeState(ReadableStream.from(capturePieces(create())));
    expect(Object.getPrototypeOf(restored)).toBe(Object.getPrototypeOf(create()));
  });

  it('is refused before it has encoded many references to a large list', () => {
    const settings = numbers().slice(0, 5_000);
    const { pieces } = capturePieces([{ id: -1 }, ...listOf(3_000, (id) => ({ id, settings }))]);
    let count = 0;
    expect(() => {
      for (const _ of pieces) count++;
    }).toThrow('a second reference');
    expect(count).toBe(1);
  });

  it('is refused without expanding a key whose parts occur twice', () => {
    const key = listOf(60, Number).reduce<unknown[]>((part) => [part, part], []);
    expect(() => [...capturePieces(new Map([[key, 1]]))]).toThrow('a second reference');
  });

  it('does not encode a large list once for each container around it', () => {
    const lists = listOf(5, () =>
      nested(
        5,
        listOf(10_000, (id) => [id > 0]),
      ),
    );
    const examine = vi.spyOn(Object, 'getPrototypeOf');
    Array.from(capturePieces(lists).pieces);
    const examined = examine.mock.calls.length;
    examine.mockRestore();
    expect(examined).toBeLessThan(1.5 * 5 * 10_000);
  });

  it.each([
    ['still has', [], ['records', 30_000], 'a second reference'],
    ['no longer has', ['unshare'], [], 'a second reference to the same object (with the keys ["id"])'],
  ])('fails for a second reference that the state %s at its end', async (_, later, path, text) => {
    const Records = machine({
      signature: 'test.records',
      initial: () => ({ records: listOf(30_000, (id) => ({ id })) }),
      apply({ records }, command: string) {
        if (command === 'share') records.push(records[1] as { id: number });
        else Object.freeze(records.pop());
      },
    });
    const applier = new MachineApplier({ machine: Records, runtime: systemRuntime });
    applier.apply([commandEntry(1, [open(1), run(1, 1, ['share'])])]);
    const { chunks } = applier.snapshot();
    await vi.waitUntil(() => !applier.isCapturing, { timeout: 30_000 });
    applier.apply([commandEntry(2, [run(1, 2, later)])]);
    await expect(Array.fromAsync(chunks)).rejects.toMatchObject({
      code: 'ERR_STATE_NOT_RESTORABLE',
      message: expect.stringContaining(text),
      path,
    });
  });
});
