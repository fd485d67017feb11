import { runAtOnce, type Sliced } from '@mosaik/primitives';
import { expect, it, vi } from 'vitest';
import { MachineApplier } from '../src/applier/machine-applier.ts';
import { machine } from '../src/define.ts';
import { CommandRejectedError, NondeterminismError } from '../src/errors.ts';
import type { ApplyContext } from '../src/machine.ts';
import { commandEntry, open, run } from './support.ts';

function* slicesOf(command: string, context: ApplyContext): Sliced<string> {
  yield;
  if (command === 'rejected') throw new CommandRejectedError('no-way');
  return `${command} ${command === 'random' ? Math.random() : context.sequence}`;
}

const Sequences = machine({
  signature: 'test.slices/1',
  initial: () => ({}),
  apply: (_state: object, command: string, context) => runAtOnce(slicesOf(command, context)),
});

/** Applies commands in one entry, and pauses wherever that is possible. */
function applyWithPauses(commands: readonly string[], onPause = (): void => {}): unknown[] {
  const results: unknown[] = [];
  const applyInSlices = (command: string, context: ApplyContext) =>
    command === 'small' ? undefined : slicesOf(command, context);
  const applier = new MachineApplier({
    machine: { ...Sequences, create: () => Object.assign(Sequences.create(), { applyInSlices, onPause }) },
    guard: true,
    observer: {
      wants: () => true,
      outcome: (_session, _sequence, outcome) =>
        results.push(outcome.kind === 'applied' ? outcome.result : outcome.kind),
    },
  });
  applier.apply([commandEntry(1, [open()])]);
  const entry = commandEntry(2, [run(1, 1, commands)]);
  while (applier.applied.index < entry.index) {
    expect(results).toEqual([]);
    applier.apply([entry], () => true);
  }
  return results;
}

it('commands in slices keep their order, numbers and errors among other commands', () => {
  const results = applyWithPauses(['small', 'large', 'small', 'large', 'rejected', 'small', 'large']);
  expect(results).toEqual(['small 1', 'large 2', 'small 3', 'large 4', 'failed', 'small 6', 'large 7']);
});

it('the determinism guard covers the later slices of a command', () => {
  expect(() => applyWithPauses(['random'])).toThrow(NondeterminismError);
});

it('a member can pause while it decodes the results of an entry', () => {
  using decode = vi.spyOn(Sequences.codecs.result, 'decode');
  const decoded = new Set<number>();
  applyWithPauses(new Array<string>(10).fill('small'), () => void decoded.add(decode.mock.calls.length));
  expect([...decoded]).toEqual([0, 4, 8]);
});
