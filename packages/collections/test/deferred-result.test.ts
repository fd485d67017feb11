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
  { version: 1, size: undefined },
  { version: 1, size: 0 },
  { version: 2, size: 24 },
  { version: 1, size: 65_535 },
  { version: 1, size: 65_536 },
  { version: 3, size: 40_000 },
])('a deferred result of version $version with $size bytes equals an encoded one', ({ version, size }) => {
  const machine = machineOf(version);
  const before = size === undefined ? undefined : new Uint8Array(size).fill(7);
  for (const [at, lineage] of [
    [7, 'first'],
    [300, 'first'],
    [2 ** 40, 'é'.repeat(20)],
  ] as const) {
    const result = { at, lineage, results: [{ before }] };
    const encoded = machine.codecs.result.encode(result);
    const deferred = machine.deferResult?.(result);
    expect(deferred?.byteLength).toBe(encoded.length);
    expect(Buffer.compare(deferred?.encode() as Uint8Array, encoded)).toBe(0);
    expect(deferred?.value()).toStrictEqual(machine.codecs.result.decode(encoded));
  }
});

function keptValueOf(before: Uint8Array): Uint8Array | undefined {
  return machineOf(1)
    .deferResult?.(resultWith([{ before }]))
    ?.value().results[0]?.before;
}

it('a deferred result does not copy a large value that has its own page', () =>
  expect(keptValueOf(LARGE)).toBe(LARGE));

it.for([100, 1_000, 40_000])(
  'a deferred result with %i bytes of a shared page does not keep the page in memory',
  (size) => {
    const page = new Uint8Array(131_072);
    expect(keptValueOf(page.subarray(0, size))?.buffer.byteLength).toBeLessThan(page.length);
  },
);

it.for<{ what: string; results: OperationResult[] }>([
  { what: 'no operation', results: [] },
  { what: 'no field', results: [{}] },
  { what: 'values of further operations', results: [{ before: LARGE }, { before: SMALL }] },
  { what: 'evicted entries', results: [{ before: LARGE, taken: [['key', 1, SMALL]] }] },
])('a result with $what is encoded at once', ({ results }) => {
  expect(machineOf(1).deferResult?.(resultWith(results))).toBeUndefined();
});
