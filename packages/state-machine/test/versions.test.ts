import type { Entry, LogIndex, Term } from '@mosaik/raft';
import { expect, it } from 'vitest';
import { MachineApplier } from '../src/applier/machine-applier.ts';
import { type CommandRecord, encodeSwitch } from '../src/commands.ts';
import { machine } from '../src/define.ts';
import type { MachineInstance, StateMachine } from '../src/machine.ts';
import { commandEntry, open, run } from './support.ts';

const first = machine({
  signature: 'test.sum',
  initial: () => ({ sum: 0 }),
  apply: (state, command: number) => {
    state.sum += command;
  },
  query: ({ sum }) => sum,
});
const second = machine({
  signature: 'test.sum',
  version: 2,
  initial: () => ({ total: 0 }),
  apply: (state, command: number) => {
    state.total += command;
  },
  query: ({ total }) => total,
  upgrade: { from: first, migrate: ({ sum }: { sum: number }) => ({ total: sum }) },
});

function start(): MachineApplier<number, unknown, unknown, number> {
  return new MachineApplier({ machine: second as unknown as StateMachine<number, unknown, unknown, number> });
}

it('A member answers queries with its previous state while it restores the snapshot of a later version', async () => {
  const [ahead, behind] = [start(), start()];
  const entries = [commandEntry(1, [open()]), commandEntry(2, [run(1, 1, [5])])];
  const toSecond: Entry = {
    index: 3 as LogIndex,
    term: 1 as Term,
    kind: 'command',
    data: encodeSwitch(2),
  };
  behind.apply(entries);
  ahead.apply([...entries, toSecond]);
  const { position, chunks } = ahead.snapshot();
  const answers: number[] = [];
  async function* observed(): AsyncGenerator<Uint8Array, void, void> {
    for await (const chunk of chunks) {
      answers.push(behind.query(null));
      yield chunk;
      answers.push(behind.query(null));
    }
  }
  await behind.restore(position, observed());
  expect([...new Set(answers)]).toEqual([5]);
  expect([behind.version, behind.query(null)]).toEqual([2, 5]);
});

it('A member that restores a snapshot during a migration in slices discards that migration', async () => {
  const { upgrade } = second as unknown as Required<StateMachine>;
  const sliced = {
    ...second,
    upgrade: {
      ...upgrade,
      *migrateInSlices(earlier: MachineInstance) {
        const migrated = upgrade?.migrate(earlier);
        yield;
        return migrated;
      },
    },
  } as unknown as StateMachine<number, unknown, unknown, number>;
  const switchAt = (index: number): Entry => ({ ...commandEntry(index, []), data: encodeSwitch(2) });
  const [ahead, behind] = [start(), new MachineApplier({ machine: sliced })];
  const entries = [commandEntry(1, [open()]), commandEntry(2, [run(1, 1, [5])])];
  behind.apply(entries);
  expect([behind.prepareSwitch(switchAt(3)), behind.version, behind.query(null)]).toEqual([false, 1, 5]);
  ahead.apply([
    ...entries,
    switchAt(3),
    commandEntry(4, [{ ...run(1, 2, [2]), version: 2 } as CommandRecord]),
  ]);
  const { position, chunks } = ahead.snapshot();
  await behind.restore(position, chunks);
  behind.apply([switchAt(5)]);
  expect([behind.versionSince, behind.query(null)]).toEqual([3, 7]);
});
