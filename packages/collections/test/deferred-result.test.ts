import { expect, it } from 'vitest';
import type { CommandResult } from '../src/state/command.ts';
import { collectionsMachine } from '../src/state/machine.ts';

function machineOf(version: number) {
  return collectionsMachine({ kind: 'map', isObserver: false, onCreated: () => {}, version });
}

function resultWith(...values: Uint8Array[]): CommandResult {
  return { at: 7, lineage: 'first', results: [{ changed: 2 }, ...values.map((before) => ({ before })), {}] };
}

it.for([
  { version: 1, sizes: [4_000] },
  { version: 1, sizes: [65_535, 3, 65_536] },
  { version: 3, sizes: [70_000] },
])(
  'a deferred result of version $version with values of $sizes bytes equals an encoded one',
  ({ version, sizes }) => {
    const machine = machineOf(version);
    const result = resultWith(...sizes.map((size, place) => new Uint8Array(size).fill(place + 1)));
    const encoded = machine.codecs.result.encode(result);
    const deferred = machine.deferResult?.(result);
    expect(deferred?.byteLength).toBe(encoded.length);
    expect(Buffer.compare(deferred?.encode() as Uint8Array, encoded)).toBe(0);
    expect(deferred?.value()).toStrictEqual(machine.codecs.result.decode(encoded));
    expect(deferred?.value().results[1]?.before).toBe(result.results[1]?.before);
  },
);

it.for([
  { what: 'is small', value: new Uint8Array(100) },
  { what: 'would keep a whole page in memory', value: new Uint8Array(131_072).subarray(0, 8_000) },
])('a result is encoded at once if its value $what', ({ value }) => {
  expect(machineOf(1).deferResult?.(resultWith(value))).toBeUndefined();
});
