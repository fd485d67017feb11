import { bytesCodec, type Codec } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { MachineApplier } from '../src/applier/machine-applier.ts';
import { machine } from '../src/define.ts';
import { encodeFor } from '../src/versions.ts';
import { commandEntry, open } from './support.ts';

/** Keeps its first command, adds the later ones to it, and returns its own state. */
const Sum = machine({
  signature: 'test.sum',
  initial: (): { sum?: Uint8Array } => ({}),
  apply(state, command: Uint8Array) {
    if (state.sum === undefined) state.sum = command;
    else state.sum[0] = (state.sum[0] as number) + (command[0] as number);
    return state.sum;
  },
  query: (state, _query: null) => state.sum as Uint8Array,
  codecs: { command: bytesCodec, result: bytesCodec, answer: bytesCodec },
});

function appliedSum() {
  const applier = new MachineApplier({ machine: Sum });
  const commands = [Uint8Array.of(1), Uint8Array.of(2)];
  const entry = commandEntry(2, [{ kind: 'run', session: 1, sequence: 1, settled: 0, commands }]);
  const data = entry.data.slice();
  applier.apply([commandEntry(1, [open()]), entry]);
  const resultOf = (sequence: number): Uint8Array =>
    (applier.outcomeOf(1, sequence) as { result: Uint8Array }).result;
  return { applier, entry, data, resultOf };
}

it('keeps a log entry unchanged when apply changes a command that its codec did not copy', () => {
  const { entry, data } = appliedSum();
  expect(entry.data).toEqual(data);
});

it('keeps a result unchanged by later commands and by its caller, although its codec does not copy', () => {
  const { resultOf } = appliedSum();
  resultOf(2).fill(9);
  expect([...resultOf(1), ...resultOf(2)]).toEqual([1, 3]);
});

it('keeps the state unchanged when a caller changes an answer that its codec did not copy', () => {
  const { applier } = appliedSum();
  applier.query(null).fill(9);
  expect([...applier.query(null)]).toEqual([3]);
});

it('keeps the commands for an earlier version apart, although its codec reuses its memory', () => {
  const memory = new Uint8Array(1);
  const command: Codec<number> = { name: 'byte', encode: (n) => memory.fill(n), decode: ([n = 0]) => n };
  const first = { signature: 'test.bytes', initial: () => ({}), apply: (_: object, n: number) => n };
  const from = machine({ ...first, codecs: { command } });
  const upgrade = { from, migrate: (state: object) => state, command: (n: number) => n };
  const Second = machine({ ...first, codecs: { command }, version: 2, upgrade });
  const encoded = [1, 2].map((n) => encodeFor(Second, 1, Uint8Array.of(n)));
  expect(encoded).toEqual([Uint8Array.of(1), Uint8Array.of(2)]);
});
