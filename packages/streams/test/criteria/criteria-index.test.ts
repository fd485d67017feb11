import { streamId } from '@mosaik/primitives';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { CriteriaIndex } from '../../src/criteria/criteria-index.ts';
import { type Selector, selectorOf } from '../../src/criteria/filter.ts';
import { createLookup } from '../../src/criteria/lookups.ts';
import { data, queries } from './arbitraries.ts';

const STREAM = streamId('prices');

/** An index whose subscribers are numbers, with a clock that the test advances. */
function createIndex() {
  const clock = { nowMs: 0 };
  const excessMs = new Map<number, number>();
  let matched: number[] = [];
  let sequence = 0;
  const index = new CriteriaIndex<number>({
    runtime: { now: () => clock.nowMs },
    onMatch: (_, subscribers) => matched.push(...subscribers),
    onSpent: () => {},
    onExcess: (subscribers, ms) => {
      for (const each of subscribers) excessMs.set(each, (excessMs.get(each) ?? 0) + ms);
    },
  });
  const select = (datum: unknown): number[] => {
    matched = [];
    index.select(sequence++, datum);
    return matched.sort((a, b) => a - b);
  };
  return { index, clock, excessMs, select };
}

describe('an index of criteria', () => {
  it('finds each matching subscriber once, while subscribers come and go', { tags: 'slow' }, async () => {
    const steps = fc.array(fc.tuple(fc.nat(7), data), { minLength: 20, maxLength: 40 });
    const property = fc.property(fc.array(queries, { minLength: 1, maxLength: 6 }), steps, (all, toggles) => {
      const { index, select } = createIndex();
      const present = new Map<number, Selector>();
      for (const [subscriber, datum] of toggles) {
        const selector = selectorOf(STREAM, all[subscriber % all.length]);
        if (present.delete(subscriber)) {
          index.remove(subscriber, selector);
        } else {
          present.set(subscriber, selector);
          index.add(subscriber, selector);
        }
        const wanted = [...present].filter(([, { isWanted }]) => isWanted(datum));
        expect(select(datum)).toEqual(wanted.map(([each]) => each).sort());
        expect(index.size).toBe(present.size);
      }
    });
    await fc.assert(property, { numRuns: 300 });
  });

  it.each<[string, (symbol: string) => object]>([
    ['a value', (symbol) => ({ symbol })],
    ['a list', (symbol) => ({ symbol: { $in: [symbol, `${symbol}!`] } })],
    ['$and', (symbol) => ({ $and: [{ price: { $gt: 0 } }, { symbol: { $eq: symbol } }] })],
    ['$or', (symbol) => ({ $or: [{ other: symbol }, { symbol }] })],
    ['a range', (symbol) => ({ symbol: { $gte: symbol, $lt: `${symbol}!` } })],
  ])('evaluates one of 500 criteria that select a symbol by %s', (name, criteriaOf) => {
    const { index, select } = createIndex();
    for (let each = 0; each < 500; each++) index.add(each, selectorOf(STREAM, criteriaOf(`S${each}`)));
    let reads = 0;
    const get = (): string => {
      reads++;
      return 'S77';
    };
    expect(select(Object.defineProperty({ price: 1 }, 'symbol', { get }))).toEqual([77]);
    // The lookup reads the field once, and so does each operator of the matching criteria.
    expect(reads).toBe(name === 'a range' ? 3 : 2);
  });

  it('finds the ranges that match a number or a list, among many that overlap', async () => {
    const end = fc.option(fc.oneof(fc.nat(30), fc.constantFrom(Number.NaN, -Infinity, Infinity)), {
      nil: undefined,
    });
    const ranges = fc.array(fc.tuple(end, end), { minLength: 10, maxLength: 60 });
    const price = fc.oneof(end, fc.array(end, { maxLength: 3 }), fc.array(end, { minLength: 7 }));
    const property = fc.property(ranges, fc.array(price, { minLength: 10 }), (all, prices) => {
      const { index, select } = createIndex();
      const selectors = all.map(([$gte = 0, $lt]) =>
        selectorOf(STREAM, { price: $lt === undefined ? { $gte } : $gte === 0 ? { $lt } : { $gte, $lt } }),
      );
      for (const [each, selector] of selectors.entries()) index.add(each, selector);
      for (const [gone, price] of prices.entries()) {
        const wanted = selectors.flatMap(({ isWanted }, each) =>
          each >= gone && isWanted({ price }) ? each : [],
        );
        expect(select({ price })).toEqual(wanted);
        if (gone < selectors.length) index.remove(gone, selectors[gone] as Selector);
      }
    });
    await fc.assert(property, { numRuns: 300 });
  });

  it('evaluates few of 500 criteria whose first field has the same value in all of them', () => {
    const { index, select } = createIndex();
    for (let each = 0; each < 500; each++)
      index.add(each, selectorOf(STREAM, { kind: 'trade', symbol: `S${each}` }));
    let reads = 0;
    const get = (): string => {
      reads++;
      return 'trade';
    };
    expect(select(Object.defineProperty({ symbol: 'S77' }, 'kind', { get }))).toEqual([77]);
    expect(reads).toBeLessThan(5);
  });

  it('finds the matching ones among many criteria that share values and ranges, and reads no field after they have left', async () => {
    const number = fc.nat(2);
    const condition = fc.oneof(
      number,
      fc.record({ $in: fc.array(fc.nat(12), { maxLength: 12 }) }),
      fc.record({ $gte: number, $lte: number }, { requiredKeys: ['$lte'] }),
      fc.record({ $ne: number }),
    );
    const fields = fc.record({ a: condition, b: condition, c: condition }, { requiredKeys: [] });
    const query = fc.oneof(
      fields,
      fc
        .tuple(fields, fc.array(fields, { minLength: 1, maxLength: 3 }))
        .map(([all, $or]) => ({ ...all, $or })),
    );
    const value = fc.oneof(number, fc.array(number, { maxLength: 3 }));
    const datums = fc.array(fc.record({ a: value, b: value, c: value }), { minLength: 5 });
    const property = fc.property(fc.array(query, { minLength: 40, maxLength: 80 }), datums, (all, sent) => {
      const { index, select } = createIndex();
      const present = new Map(all.map((one, each) => [each, selectorOf(STREAM, structuredClone(one))]));
      for (const [each, selector] of present) index.add(each, selector);
      for (const [gone, selector] of [...present].sort(([a], [b]) => (a % 7) - (b % 7))) {
        const datum = sent[gone % sent.length];
        const wanted = [...present].flatMap(([each, { isWanted }]) => (isWanted(datum) ? each : []));
        expect(select(datum)).toEqual(wanted);
        index.remove(gone, selector);
        present.delete(gone);
      }
      const read: PropertyKey[] = [];
      select(new Proxy({}, { get: (_, field) => read.push(field) }));
      expect(read).toEqual([]);
    });
    await fc.assert(property, { numRuns: 50 });
  });

  it.each<[string, (each: number) => object, object]>([
    ['a symbol', (each) => ({ symbol: 'BTC', price: { $gte: each } }), { symbol: 'BTC', price: 0 }],
    [
      'one of two symbols',
      (each) => ({
        kind: 'trade',
        symbol: each % 2 === 0 ? 'BTC' : 'ETH',
        price: { $gte: each % 2 ? -each : each },
      }),
      { kind: 'trade', symbol: 'BTC', price: 0 },
    ],
    [
      'a kind and a recipient',
      (each) => ({ kind: 'note', to: { $in: [each, 'all'] } }),
      { kind: 'note', to: 0 },
    ],
    [
      'a kind and an alternative',
      (each) => ({ kind: 'note', $or: [{ to: each }, { to: 'all' }] }),
      { kind: 'note', to: 0 },
    ],
    [
      'a short list beside a long one',
      (each) => ({
        kind: { $in: ['trade', 'quote'] },
        symbol: { $in: Array.from({ length: 100 }, (_, n) => 10 * each + n) },
      }),
      { kind: 'trade', symbol: 0 },
    ],
    [
      'five values',
      (each) => ({ a: 1, b: 1, c: 1, d: 1, e: 1, price: { $gte: each } }),
      { a: 1, b: 1, c: 1, d: 1, e: 1, price: 0 },
    ],
    [
      'the ranges of a grid',
      (each) => ({
        x: { $gte: each % 32, $lt: (each % 32) + 1 },
        y: { $gte: each >> 5, $lt: (each >> 5) + 1 },
      }),
      { x: 0.5, y: 0.5 },
    ],
  ])('evaluates few of 1,000 criteria that share %s', (_, criteriaOf, datum) => {
    const { index, select } = createIndex();
    let evaluated = 0;
    for (let each = 0; each < 1_000; each++) {
      const selector = selectorOf(STREAM, criteriaOf(each));
      index.add(each, { ...selector, isWanted: (one) => ++evaluated > 0 && selector.isWanted(one) });
    }
    expect(select(datum)).toEqual([0]);
    expect(evaluated).toBeLessThan(16);
  });

  it('creates no branch for each pair of values in two long lists', () => {
    const { index, select } = createIndex();
    const $in = Array.from({ length: 100 }, (_, value) => value);
    for (let each = 0; each < 10; each++)
      index.add(each, selectorOf(STREAM, { a: { $in }, b: { $in }, c: { $ne: each } }));
    let reads = 0;
    expect(select(Object.defineProperty({ a: $in, c: 0 }, 'b', { get: () => ++reads }))).toHaveLength(9);
    // Only the criteria themselves read the second field.
    expect(reads).toBe(10);
  });

  it('reads only the start of a long list in each branch, and charges no criteria for it', () => {
    const { index, clock, excessMs, select } = createIndex();
    const tags = Array.from({ length: 20 }, (_, tag) => tag);
    for (let each = 0; each < 60; each++)
      index.add(
        each,
        selectorOf(STREAM, { tags: each % 20, readers: { $in: ['all', 'staff'] }, id: { $ne: each } }),
      );
    let reads = 0;
    const get = (list: string[], key: string | symbol): unknown => {
      reads++;
      clock.nowMs += 0.000_01;
      return Reflect.get(list, key);
    };
    const readers = new Proxy(['all', ...Array<string>(500).fill('guest')], { get });
    expect(select({ tags, readers })).toHaveLength(60);
    expect(reads).toBeLessThan(500);
    expect(excessMs.size).toBe(0);
  });

  it('reads only the start of a long list in a branch, even if its items have no values', () => {
    const { index, select } = createIndex();
    for (let each = 0; each < 3; each++)
      index.add(
        each,
        selectorOf(STREAM, { id: { $exists: true, $ne: each }, kind: null, 'items.tags': 'new' }),
      );
    let reads = 0;
    const item = Object.defineProperty({}, 'tags', { get: () => ++reads && [] });
    expect(select({ items: Array<object>(1_000).fill(item) })).toEqual([]);
    expect(reads).toBe(4);
  });

  it('finds criteria by a value at the end of a long list, which their branch does not read', () => {
    const { index, select } = createIndex();
    for (let each = 0; each < 6; each++)
      index.add(each, selectorOf(STREAM, { kind: 'note', price: { $gte: each } }));
    expect(select({ kind: 'note', price: [...Array<string>(100).fill('none'), 4] })).toEqual([0, 1, 2, 3, 4]);
  });

  it('charges the current users of a field for a slow read', () => {
    const { index, clock, excessMs, select } = createIndex();
    const datum = Object.defineProperty({}, 'to', { get: () => (clock.nowMs += 1) });
    const selectors = [selectorOf(STREAM, { to: -1 }), selectorOf(STREAM, { to: -2 })] as const;
    const charged = (): number[] => {
      excessMs.clear();
      select(datum);
      return [...excessMs.keys()];
    };
    index.add(0, selectors[0]);
    index.add(9, selectorOf(STREAM, { from: 1 }));
    expect(charged()).toEqual([0]);
    index.add(1, selectors[1]);
    expect(charged()).toEqual([0, 1]);
    index.remove(0, selectors[0]);
    expect(charged()).toEqual([1]);
  });

  it('ignores alternatives of which one requires nothing', () => {
    expect(selectorOf(STREAM, { $or: [{ a: 1 }, {}] }).requirements).toEqual([]);
  });

  it('charges only slow criteria, even if ordinary ones take all the time of a producer', () => {
    const { index, clock, excessMs, select } = createIndex();
    const taking = (ms: number) => ({ get: () => (clock.nowMs += ms) });
    const datum = Object.defineProperties({ symbol: 'A' }, { price: taking(0.000_3), long: taking(0.01) });
    index.add(1, selectorOf(STREAM, { symbol: 'A', price: { $gt: 0 } }));
    index.add(2, selectorOf(STREAM, { price: { $lt: 0 } }));
    index.add(3, selectorOf(STREAM, { symbol: 'A', long: { $lt: 0 } }));
    for (let count = 0; count < 10_000; count++) select(datum);
    expect([...excessMs.keys()]).toEqual([3]);
    expect(excessMs.get(3)).toBeGreaterThan(80);
  });

  it('charges slow criteria although they list many values', () => {
    const { index, clock, excessMs, select } = createIndex();
    const datum = Object.defineProperty({}, 'long', { get: () => (clock.nowMs += 0.01) });
    index.add(1, selectorOf(STREAM, { long: { $nin: Array.from({ length: 256 }, (_, n) => -n) } }));
    for (let count = 0; count < 10_000; count++) select(datum);
    expect(excessMs.get(1)).toBeGreaterThan(60);
  });

  it.each([{ readings: { $gt: 0 } }, { readings: 1 }])(
    'does not charge %j for the rest of a long list whose first item matches',
    (criteria) => {
      const { index, clock, excessMs, select } = createIndex();
      const get = (list: number[], key: string | symbol): unknown => {
        clock.nowMs += 0.000_01;
        return Reflect.get(list, key);
      };
      const readings = new Proxy(Array<number>(1_000).fill(1), { get });
      index.add(1, selectorOf(STREAM, criteria));
      for (let count = 0; count < 100; count++) expect(select({ readings })).toEqual([1]);
      expect(excessMs.size).toBe(0);
    },
  );

  it('finds the criteria for a value once, however often a list repeats the value', () => {
    const key = { field: 'side', values: new Set(['buy', 'sell']) };
    const lookup = createLookup(key, () => ({ size: 1 }));
    const [buy] = lookup.branchesOf(key);
    for (let count = 0; count < 1_000; count++) lookup.visit('buy');
    const found: unknown[] = [];
    lookup.take((branch) => found.push(branch));
    expect(found).toHaveLength(1);
    expect(found[0]).toBe(buy);
  });
});
