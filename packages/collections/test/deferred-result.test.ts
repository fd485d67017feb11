import { expect, it } from 'vitest';
import type { CommandResult, OperationResult } from '../src/state/command.ts';
import { collectionsMachine } from '../src/state/machine.ts';

const LARGE = new Uint8Array(40_000);
const SMALL = new Uint8Array(100);

function machineOf(version: number) {
  return collectionsMachine({ kind: 'map', isObserver: false, onCreated: () => {}, version });
}

function resultWith(results: readonly OperationResult[]): CommandResult {
  return { at: 7, lineage: 'first', results };
}

it.for([
  { version: 1, size: 65_535 },
  { version: 1, size: 65_536 },
  { version: 3, size: 40_000 },
])('a deferred result of version $version with $size bytes equals an encoded one', ({ version, size }) => {
  const machine = machineOf(version);
  const before = new Uint8Array(size).fill(7);
  const encoded = machine.codecs.result.encode(resultWith([{ before }]));
  const deferred = machine.deferResult?.(resultWith([{ before }]));
  expect(deferred?.byteLength).toBe(encoded.length);
  expect(Buffer.compare(deferred?.encode() as Uint8Array, encoded)).toBe(0);
  expect(deferred?.value()).toStrictEqual(machine.codecs.result.decode(encoded));
  expect(deferred?.value().results[0]?.before).toBe(before);
});

it.for<{ what: string; results: OperationResult[] }>([
  { what: 'a small value', results: [{ before: SMALL }] },
  { what: 'a value in a shared page', results: [{ before: new Uint8Array(131_072).subarray(0, 40_000) }] },
  { what: 'values of further operations', results: [{ before: LARGE }, { before: SMALL }] },
  { what: 'evicted entries', results: [{ before: LARGE, taken: [['key', 1, SMALL]] }] },
])('a result with $what is encoded at once, so that it keeps no other values in memory', ({ results }) => {
  expect(machineOf(1).deferResult?.(resultWith(results))).toBeUndefined();
});
