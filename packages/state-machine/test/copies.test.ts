import type { EncodeError } from '@mosaik/primitives';
import { describe, expect, it } from 'vitest';
import { MachineApplier } from '../src/applier/machine-applier.ts';
import { keyValue } from '../src/builtin/map.ts';
import { register } from '../src/builtin/register.ts';
import { machine } from '../src/define.ts';
import { StateNotRestorableError } from '../src/errors.ts';
import type { StateMachine } from '../src/machine.ts';
import { commandEntry, open, type ReportedOutcome, run } from './support.ts';

/** Returns its own list wherever possible. */
const Lists = machine({
  signature: 'test.lists/1',
  initial: () => ({ items: [] as unknown[] }),
  apply(state: { items: unknown[] }, item: unknown) {
    state.items.push(item);
    return state.items;
  },
  query: (state: { items: unknown[] }, _query: null) => state.items,
});

/** An applier with one open session, which records all outcomes. */
function started<Command, Result, Query, Answer>(made: StateMachine<Command, Result, Query, Answer>) {
  const reported: ReportedOutcome[] = [];
  const applier = new MachineApplier({
    machine: made,
    observer: {
      wants: () => true,
      outcome: (session, sequence, outcome) => reported.push({ session, sequence, outcome }),
    },
  });
  applier.apply([commandEntry(1, [open()])]);
  const results = (): unknown[] =>
    reported.map(({ outcome }) => (outcome.kind === 'applied' ? outcome.result : outcome));
  return { applier, reported, results };
}

describe('a state', () => {
  it('does not change when results and answers are changed', () => {
    const { applier, results } = started(Lists);
    applier.apply([commandEntry(2, [run(1, 1, [{ n: 1 }, { n: 2 }])])]);
    for (const given of [...results(), applier.query(null)] as { n: number }[][]) {
      for (const item of given) item.n = 9;
      given.push({ n: 9 });
    }
    expect(applier.query(null)).toEqual([{ n: 1 }, { n: 2 }]);
  });

  it('of the replicated map does not change when the bytes of an answer are changed', () => {
    const { applier } = started(keyValue<{ bytes: Uint8Array }>());
    const values = [3, 3_000].map((length) => ({ bytes: new Uint8Array(length) }));
    applier.apply([
      commandEntry(2, [
        run(
          1,
          1,
          values.map((value, key) => ({ put: `${key}`, value })),
        ),
      ]),
    ]);
    for (const { value } of applier.query({ from: '' }).entries) new Uint8Array(value.bytes.buffer).fill(9);
    expect(applier.query({ from: '' }).entries.map(({ value }) => value)).toEqual(values);
  });

  it('that apply cannot change in place is refused, with the remedy', () => {
    const Sum = machine({
      signature: 'test.primitive/1',
      initial: () => 0 as unknown as object,
      apply: (_state: object, _command: null) => null,
    });
    expect(() => Sum.create()).toThrow(/initial must return an object, got 0\. .*put the value into a field/);
  });
});

describe('results', () => {
  it('contain the state after their command, not after the last one of the entry', () => {
    const { applier, results } = started(Lists);
    applier.apply([commandEntry(2, [run(1, 1, [1, 2, 3])])]);
    expect(results()).toEqual([[1], [1, 2], [1, 2, 3]]);
  });

  it('of a register are copies', () => {
    const { applier, results } = started(register<{ n: number }>());
    applier.apply([commandEntry(2, [run(1, 1, [{ set: { n: 1 } }, { set: { n: 2 } }])])]);
    const answer = applier.query(null);
    if (answer !== null) answer.n = 9;
    (results()[1] as { n: number }).n = 9;
    expect(applier.query(null)).toEqual({ n: 2 });
    expect(applier.outcomeOf(1, 2)).toMatchObject({ result: { n: 1 } });
  });

  it('of the map are copies', () => {
    const { applier, results } = started(keyValue<number[]>());
    applier.apply([
      commandEntry(2, [
        run(1, 1, [
          { put: 'a', value: [1] },
          { put: 'a', value: [2] },
        ]),
      ]),
    ]);
    applier.query({ get: 'a' }).entries[0]?.value.push(9);
    (results()[1] as { before: number[] }).before.push(9);
    expect(applier.query({ get: 'a' }).entries[0]?.value).toEqual([2]);
    expect(applier.outcomeOf(1, 2)).toMatchObject({ result: { before: [1] } });
  });

  it('that would lose data fail the command, with the reason for its caller', () => {
    const Functions = machine({
      signature: 'test.functions/1',
      initial: () => ({}),
      apply: (_state: object, _command: null) => ({ undo: () => 1 }),
      query: (_state: object, _query: null) => () => 1,
    });
    const { applier, reported } = started(Functions);
    applier.apply([commandEntry(2, [run(1, 1, [null])])]);
    const [first] = reported;
    expect(first?.outcome).toMatchObject({
      kind: 'failed',
      error: { code: 'ERR_COMMAND_FAILED', message: expect.stringMatching(/a function .* \(at undo\)/) },
    });
    expect(() => applier.query(null)).toThrow(/a function/);
  });
});

class Account {
  balance = 0;
}

describe('a state that a snapshot could not restore', () => {
  const made = (initial: () => object, change: (state: Record<string, unknown>, n: number) => void) =>
    machine({
      signature: 'test.bank/1',
      initial,
      apply(state, n: number) {
        change(state as Record<string, unknown>, n);
        return n;
      },
    });

  it('is refused at the first command if it was the initial one', () => {
    const { applier, reported } = started(
      made(
        () => ({ ann: new Account() }),
        () => {},
      ),
    );
    expect(() => applier.apply([commandEntry(2, [run(1, 1, [1])])])).toThrow(
      /test\.bank\/1 .* an instance of Account .* \(at ann\)/,
    );
    expect(reported).toEqual([]);
  });

  it('is refused at the command that created it', () => {
    const { applier, results } = started(
      made(
        () => ({ all: new Map<number, object>() }),
        ({ all }, n) => (all as Map<number, object>).set(n, n === 100 ? new Account() : { balance: 0 }),
      ),
    );
    for (let n = 1; n < 100; n++) applier.apply([commandEntry(n + 1, [run(1, n, [n])])]);
    let error: unknown;
    try {
      applier.apply([commandEntry(101, [run(1, 100, [100])])]);
    } catch (thrown) {
      error = thrown;
    }
    expect(error).toBeInstanceOf(StateNotRestorableError);
    expect((error as StateNotRestorableError).path).toEqual(['all', '100']);
    expect(((error as Error).cause as EncodeError).code).toBe('ERR_ENCODE');
    expect(results()).toHaveLength(99);
  });

  it('is refused before its snapshot is created, however large it is', () => {
    const { applier } = started(
      made(
        () => ({ all: Array.from({ length: 150_000 }, (_, n) => n as unknown) }),
        ({ all }, n) => (all as unknown[]).push(n === 2 ? new Account() : n),
      ),
    );
    // The first check uses the whole time budget, so the second command is checked later.
    applier.apply([commandEntry(2, [run(1, 1, [1])])]);
    applier.apply([commandEntry(3, [run(1, 2, [2])])]);
    expect(() => applier.snapshot()).toThrow(StateNotRestorableError);
  });

  it('is accepted if the machine writes its own snapshots', () => {
    const Own = machine({
      signature: 'test.own/1',
      initial: () => new Account(),
      apply: (state, add: number) => {
        state.balance += add;
        return state.balance;
      },
      snapshot: ({ balance }) => [Uint8Array.of(balance)],
      restore: async () => new Account(),
    });
    const { applier, results } = started(Own);
    applier.apply([commandEntry(2, [run(1, 1, [5])])]);
    expect(results()).toEqual([5]);
  });
});
