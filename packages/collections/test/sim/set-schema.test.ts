import * as v from 'valibot';
import { expect, it } from 'vitest';
import { set, ValueRefusedError } from '../../src/index.ts';
import { onNode } from '../support/cluster.ts';

it('a set refuses a value that its schema would reject when it is read', () =>
  onNode(async ({ collections }) => {
    const ids = await collections.open(set('ids', { value: v.bigint() }));
    await expect(ids.add(5n)).rejects.toThrow(ValueRefusedError);
    await expect(ids.addAll([5n])).rejects.toThrow(ValueRefusedError);
    expect([...ids]).toEqual([]);
  }));
