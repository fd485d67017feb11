/** @module-tag slow */

import { encodeCanonical, systemRuntime } from '@mosaik/primitives';
import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { MachineApplier } from '../src/applier/machine-applier.ts';
import { decodeState } from '../src/decode-state.ts';
import { machine } from '../src/index.ts';
import { StateCheck } from '../src/state-check.ts';
import { capturePieces, encodeWhole, LiveChunks } from '../src/state-pieces.ts';
import { ValueCounter } from '../src/value-counter.ts';
import { commandEntry, open, run } from './support.ts';

async function* streamOf(chunks: Iterable<Uint8Array>): AsyncGenerator<Uint8Array, void, void> {
  yield* chunks;
}

/** Repeats a value in containers of every kind until the state is large. */
function largeStateOf(value: unknown): object {
  const items = Array.from({ length: 8_000 }, (_, index) => ({ index, value: structuredClone(value) }));
  return {
    list: items.map((item) => structuredClone(item)),
    byKey: new Map(items.map((item) => [item.index, structuredClone(item)])),
    nested: {
      deep: new Map([['all', new Set(items)]]),
      bytes: new Uint8Array(3_000_000),
      text: 'é'.repeat(2_000_000),
    },
    after: value,
  };
}

const Journal = machine({
  signature: 'test.large',
  initial: () => ({ values: new Map<number, object>() }),
  apply: ({ values }, command: { readonly add: number } | { readonly bad: true }) => {
    if ('bad' in command) values.set(-1, new URL('http://localhost'));
    else
      for (let left = command.add; left > 0; left--)
        values.set(values.size, { text: `value ${values.size}` });
    return values.size;
  },
  query: ({ values }) => values.size,
});

describe('a large state', () => {
  it.each([Uint8Array, Float64Array, BigInt64Array])(
    'with a large %o is captured in small steps, and restored',
    async (type) => {
      const bytes = new Uint8Array(25_000_000);
      for (let at = 0; at < bytes.length; at += 1_001) bytes[at] = at % 63;
      const array = new type(bytes.buffer, 8);
      const isSame = (restored: unknown): boolean =>
        restored instanceof type && Buffer.compare(new Uint8Array(restored.buffer), bytes.subarray(8)) === 0;
      const pieces = [
        ...capturePieces(
          new Map<unknown, unknown>([
            ['before', 1],
            ['array', array],
            ['after', 2],
          ]),
        ).pieces,
      ].map(({ chunks }) => [...chunks]);
      expect(Math.max(...pieces.map(({ length }) => length))).toBeLessThanOrEqual(5);
      const state = (await decodeState(streamOf(pieces.flat()))) as Map<unknown, unknown>;
      expect([...state.keys()]).toEqual(['before', 'array', 'after']);
      expect(isSame(state.get('array'))).toBe(true);
      expect(isSame(await decodeState(streamOf(capturePieces(array))))).toBe(true);
    },
  );

  it('is rejected if it contains a large typed array twice, or a large Buffer', () => {
    const array = new Uint8Array(25_000_000);
    expect(() => [...capturePieces([array, array])]).toThrow('does not survive encoding');
    expect(() => [...capturePieces([Buffer.from(array.buffer)])]).toThrow('does not survive encoding');
  });

  it('is rejected if one of its many records occurs twice', () => {
    const records = Array.from({ length: 30_000 }, (_, id) => ({ id }));
    for (const at of [0, 20_000])
      expect(() => [...capturePieces([...records, records[at]])]).toThrow('does not survive encoding');
  });

  it('reuses the memory of its encoder for all pieces, because each allocation can take long beside a large heap', () => {
    const records = Array.from({ length: 200_000 }, (_, id) => ({ id, name: `customer ${id}` }));
    let allocations = 0;
    const construct: ProxyHandler<Uint8ArrayConstructor>['construct'] = (type, given) => {
      if (typeof given[0] === 'number') allocations++;
      return Reflect.construct(type, given);
    };
    vi.stubGlobal('Uint8Array', new Proxy(Uint8Array, { construct }));
    const pieces = [...capturePieces(records)];
    vi.unstubAllGlobals();
    expect(pieces.length).toBeGreaterThan(30);
    expect(allocations).toBeLessThan(1.5 * pieces.length);
  });

  it('has as many pieces if its strings are the keys of a Map as if they are its values', () => {
    const texts = Array.from({ length: 2_000 }, (_, index) => `${index}`.padEnd(4_000));
    const piecesOf = (state: object): number => [...capturePieces(state).pieces].length;
    expect(piecesOf(new Map(texts.map((text, index) => [text, index])))).toBe(
      piecesOf(new Map(texts.entries())),
    );
  });

  it('is restored from its pieces exactly', async () => {
    const value = fc.anything({
      withMap: true,
      withSet: true,
      withDate: true,
      withTypedArray: true,
      withSparseArray: false,
    });
    const restorable = value.filter((any) => {
      try {
        return encodeCanonical([any]).length > 0;
      } catch {
        return false;
      }
    });
    await fc.assert(
      fc.property(restorable, async (any) => {
        let pieces: Uint8Array[];
        const state = largeStateOf(any);
        expect(new ValueCounter().isLarge(state)).toBe(true);
        try {
          pieces = [...capturePieces(state)];
        } catch {
          fc.pre(false);
          return;
        }
        expect(pieces.length).toBeGreaterThan(5);
        const whole = await decodeState(streamOf(encodeWhole(state)));
        const again = await decodeState(streamOf(pieces));
        expect(Buffer.concat(encodeWhole(again)).equals(Buffer.concat(encodeWhole(whole)))).toBe(true);
      }),
      { numRuns: 2 },
    );
  });

  it('is captured in steps, between which commands wait and queries are answered', async () => {
    const applier = new MachineApplier({ machine: Journal, runtime: systemRuntime });
    applier.apply([commandEntry(1, [open(1), run(1, 1, [{ add: 50_000 }])])]);
    const { position, chunks } = applier.snapshot();
    let queries = 0;
    while (applier.isCapturing) {
      expect(applier.query(undefined as never)).toBe(50_000);
      queries++;
      await new Promise((resolve) => setImmediate(resolve));
    }
    expect(queries).toBeGreaterThan(5);
    expect(applier.captureSteps).toBeGreaterThan(5);
    applier.apply([commandEntry(2, [run(1, 2, [{ add: 1 }])])]);
    const copy = new MachineApplier({ machine: Journal, runtime: systemRuntime });
    await copy.restore(position, chunks);
    expect(copy.query(undefined as never)).toBe(50_000);
    copy.apply([commandEntry(2, [run(1, 2, [{ add: 1 }])])]);
    expect(await copy.hash()).toEqual(await applier.hash());
  });

  it('of long strings lets commands continue before it is encoded', async () => {
    const Texts = machine({
      signature: 'test.texts',
      initial: () => new Map(Array.from({ length: 30_000 }, (_, key) => [key, 'x'.repeat(1_000)])),
      apply: (texts, key: number) => void texts.set(key, 'changed'),
      query: (texts, key: number) => texts.get(key)?.length,
    });
    const applier = new MachineApplier({ machine: Texts, runtime: systemRuntime });
    applier.apply([commandEntry(1, [open(1)])]);
    const { position, chunks } = applier.snapshot();
    let turns = 0;
    for (; applier.isCapturing; turns++) await new Promise((resolve) => setImmediate(resolve));
    expect(turns).toBeLessThan(5);
    applier.apply([commandEntry(2, [run(1, 1, [29_999])])]);
    const copy = new MachineApplier({ machine: Texts, runtime: systemRuntime });
    await copy.restore(position, chunks);
    expect([copy.query(29_999), applier.query(29_999)]).toEqual([1_000, 7]);
  });

  it('is not affected by changes after its last piece was captured', async () => {
    const numbers = Array.from({ length: 30_000 }, (_, index) => index);
    const [key, value, bytes, date] = [{ n: 1 }, { n: 1 }, new Uint8Array(1), new Date(1)];
    const mapWith = (entry: [unknown, unknown]) => new Map<unknown, unknown>([...numbers.entries(), entry]);
    const state = {
      list: [...numbers],
      keys: mapWith([key, 1]),
      values: mapWith(['last', value]),
      bytes: [...numbers, bytes],
      dates: new Set([...numbers, date]),
    };
    const before = Buffer.concat(encodeWhole(state));
    const pieces = [...capturePieces(state).pieces];
    state.list.fill(0);
    state.keys.clear();
    [key.n, value.n, bytes[0]] = [2, 2, 2];
    date.setTime(2);
    const restored = await decodeState(streamOf(new LiveChunks(pieces)));
    expect(Buffer.concat(encodeWhole(restored)).equals(before)).toBe(true);
  });

  it('is read in steps for a hash at an agreed index', async () => {
    const hashes: number[] = [];
    const observer = { hashed: (index: number) => hashes.push(index) };
    const applier = new MachineApplier({ machine: Journal, runtime: systemRuntime, hashEvery: 2, observer });
    applier.apply([commandEntry(1, [open(1), run(1, 1, [{ add: 50_000 }])])]);
    applier.apply([commandEntry(2, [run(1, 2, [{ add: 1 }])])]);
    expect(applier.isCapturing).toBe(true);
    await vi.waitUntil(() => hashes.length > 0, { timeout: 30_000 });
    expect(applier.isCapturing).toBe(false);
  });

  it('that a snapshot could not restore is refused with the path', async () => {
    const applier = new MachineApplier({ machine: Journal, runtime: systemRuntime });
    applier.apply([commandEntry(1, [open(1), run(1, 1, [{ add: 50_000 }, { bad: true }])])]);
    const { chunks } = applier.snapshot();
    await expect(Array.fromAsync(chunks)).rejects.toMatchObject({
      code: 'ERR_STATE_NOT_RESTORABLE',
      path: ['values', '-1'],
      message: expect.stringContaining('an instance of URL'),
    });
  });
});

describe('a state with a large plain object', () => {
  const numbers = () => Object.fromEntries(Array.from({ length: 50_000 }, (_, at) => [`key ${at}`, at]));

  it('lists the keys of the object once, and examines its properties in slices', () => {
    const counts = { listed: 0, examined: 0 };
    const entries = new Proxy(numbers(), {
      ownKeys: (target) => {
        counts.listed++;
        return Reflect.ownKeys(target);
      },
      getOwnPropertyDescriptor: (target, key) => {
        counts.examined++;
        return Reflect.getOwnPropertyDescriptor(target, key);
      },
    });
    const { pieces } = new StateCheck('test').encode({ deep: { entries } }) as LiveChunks;
    const examined = Array.from(pieces, () => counts.examined);
    // The search for symbols also lists the keys of a proxy. It takes little time for other objects.
    expect(counts.listed).toBe(2);
    expect([...new Set(examined)]).toEqual([0, 10_000, 20_000, 30_000, 40_000, 50_000]);
  });

  it.each<[string, PropertyKey, PropertyDescriptor]>([
    ['a getter', 'odd', { get: () => 1, enumerable: true }],
    ['a property that is not enumerable', 'odd', { value: 1 }],
    ['a symbol as a key', Symbol('odd'), { value: 1, enumerable: true }],
    ['the key __proto__', '__proto__', { value: 1, enumerable: true }],
  ])('is refused if the object has %s', (_, key, property) => {
    const entries = Object.defineProperty(numbers(), key, property);
    const encode = (state: object) => () => [...new StateCheck('test').encode(state)];
    const code = 'ERR_STATE_NOT_RESTORABLE';
    expect(encode({ entries })).toThrow(expect.objectContaining({ code, path: ['entries', String(key)] }));
    const before = Array.from({ length: 20_000 }, () => ({}));
    expect(encode({ before, entries })).toThrow(expect.objectContaining({ code }));
  });
});
