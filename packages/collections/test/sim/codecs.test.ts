import { bytesCodec } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { map } from '../../src/index.ts';
import { onNode } from '../support/cluster.ts';

it.for([
  ['bytesCodec', bytesCodec],
  ['a codec that returns its input', { ...bytesCodec, encode: (value: Uint8Array) => value }],
] as const)('a map with %s refuses a string, and writes the other values', ([, codec]) =>
  onNode(async ({ collections }) => {
    const files = await collections.open(map<Uint8Array>('files', { codec }));
    const values = [Uint8Array.of(1), 'text' as never, Uint8Array.of(2)];
    const outcomes = await Promise.allSettled(values.map((value, key) => files.set(`${key}`, value)));
    expect(outcomes[1]).toMatchObject({
      reason: { code: 'ERR_VALUE_REFUSED', cause: { code: 'ERR_ENCODE' } },
    });
    expect([...files.values()]).toEqual([values[0], values[2]]);
  }),
);
