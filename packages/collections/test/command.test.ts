import { expect, it } from 'vitest';
import { type Command, commandCodec } from '../src/state/command.ts';

const decoded = (condition: unknown): Command =>
  commandCodec.decode(commandCodec.encode({ by: 'node', if: [condition], do: [] } as Command));

it.for([{ in: '' }, { in: 'a', key: ['b', 1], at: -1 }, { in: 'a', key: 'b', value: Uint8Array.of(1) }])(
  'a command may have the condition %j',
  (condition) => expect(decoded(condition).if).toEqual([condition]),
);

it.for([
  null,
  'in',
  {},
  { in: 1 },
  { in: 'a', key: true },
  { in: 'a', at: 0.5 },
  { in: 'a', value: 'b' },
  { in: 'a', other: Uint8Array.of(1) },
])('a command with the condition %j is rejected', (condition) =>
  expect(() => decoded(condition)).toThrow('not conditions'),
);
