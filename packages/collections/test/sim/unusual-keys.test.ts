import { describe, expect, it } from 'vitest';
import { map, set, space } from '../../src/index.ts';
import { onNode } from '../support/cluster.ts';

describe('a key that its caller changes later', () => {
  const Counts = space('counts', { byKey: map<number, number[]>('byKey'), seen: set<Uint8Array>('seen') });

  it('does not change the earlier writes of a transaction', () =>
    onNode(async ({ collections }) => {
      const counts = await collections.open(Counts);
      const [key, bytes] = [[0], new Uint8Array(1)];
      await counts.transact((tx) => {
        for (const number of [1, 2]) {
          tx.byKey.set(key.fill(number), number);
          tx.seen.add(bytes.fill(number));
        }
      });
      expect([...counts.byKey].flat(2)).toEqual([1, 1, 2, 2]);
      expect([...counts.seen]).toEqual([Uint8Array.of(1), Uint8Array.of(2)]);
    }));

  it('does not redirect the retry of an update', () =>
    onNode(async ({ collections }) => {
      const { byKey } = await collections.open(Counts);
      const key = [0];
      await Promise.all(
        [1, 1, 2, 2].map((number) => byKey.update(key.fill(number), (count = 0) => count + 1)),
      );
      expect([byKey.get([1]), byKey.get([2])]).toEqual([2, 2]);
    }));
});

it.for([
  ['a bigint beyond 2^53', 2n ** 53n + 1n],
  ['such a bigint in an object', { id: 2n ** 60n }],
  ['a Map', new Map([['key', 1]])],
] as const)('a set refuses %s, which it could not read back', ([, value]) =>
  onNode(async ({ collections }) => {
    const values = await collections.open(set<unknown>('values'));
    await expect(values.add(value)).rejects.toMatchObject({ name: 'ValueRefusedError' });
    expect([...values]).toEqual([]);
  }),
);

it('a map refuses a key with a hole before it sends the write', () =>
  onNode(async ({ collections }) => {
    const counts = await collections.open(map<number, number[]>('counts'));
    const key = Object.assign([1], { 2: 2 });
    await expect(counts.set(key, 1)).rejects.toMatchObject({ code: 'ERR_INVALID_ARGUMENT' });
  }));
