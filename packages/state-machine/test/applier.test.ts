import { type Runtime, systemRuntime } from '@mosaik/primitives';
import type { Entry, LogIndex, Term } from '@mosaik/raft';
import { describe, expect, it, vi } from 'vitest';
import { type ApplierTestOptions, MachineApplier } from '../src/applier/machine-applier.ts';
import type { ApplyObserver } from '../src/applier.ts';
import { Counter } from '../src/builtin/counter.ts';
import { machine } from '../src/define.ts';
import { CommandRejectedError, SnapshotFormatError } from '../src/errors.ts';
import type { StateMachine } from '../src/machine.ts';
import { commandEntry, open, type ReportedOutcome, run } from './support.ts';

function counting(
  options: Partial<ApplierTestOptions> & { readonly hashEvery?: number; readonly runtime?: Runtime } = {},
) {
  const outcomes: ReportedOutcome[] = [];
  const opened: [string, number][] = [];
  const faults: Error[] = [];
  const hashes: [number, string][] = [];
  const observer: ApplyObserver<number> = {
    opened: (nonce, session) => opened.push([nonce, session]),
    wants: () => true,
    outcome: (session, sequence, outcome) => outcomes.push({ session, sequence, outcome }),
    fault: (_index, error) => faults.push(error),
    hashed: (index, hash) => hashes.push([index, Buffer.from(hash).toString('hex')]),
  };
  const applier = new MachineApplier({ machine: Counter, observer, guard: true, ...options });
  return { applier, outcomes, opened, faults, hashes };
}

/** Short form of the outcome of each command. */
function short(outcomes: readonly ReportedOutcome[]): unknown[] {
  return outcomes.map(({ sequence, outcome }) => {
    if (outcome.kind === 'applied') return [sequence, outcome.result];
    if (outcome.kind === 'failed') return [sequence, outcome.error.code];
    return [sequence, outcome.kind];
  });
}

const add = (n: number) => ({ add: n });

describe('a command', () => {
  it('is applied in the order of the log, and its result is reported', () => {
    const { applier, outcomes, opened } = counting();
    applier.apply([
      commandEntry(1, [open(7)]),
      commandEntry(2, [run(1, 1, [add(5), add(6)]), run(1, 3, [add(1)])]),
    ]);
    expect(opened).toEqual([['07'.repeat(16), 1]]);
    expect(short(outcomes)).toEqual([
      [1, 5],
      [2, 11],
      [3, 12],
    ]);
    expect(applier.applied).toEqual({ index: 2, term: 1 });
    expect(applier.query(null)).toBe(12);
  });

  it('that arrives again is not applied again, and its result is reported again', () => {
    const { applier, outcomes } = counting();
    applier.apply([commandEntry(1, [open()]), commandEntry(2, [run(1, 1, [add(5), add(6)])])]);
    outcomes.length = 0;
    applier.apply([commandEntry(3, [run(1, 2, [add(6), add(7)]), run(1, 1, [add(5)])])]);
    expect(short(outcomes)).toEqual([
      [2, 11],
      [3, 18],
      [1, 5],
    ]);
    expect(outcomes.map(({ outcome }) => outcome.kind === 'applied' && outcome.index)).toEqual([2, 3, 2]);
    expect(applier.query(null)).toBe(18);
  });

  it('that arrives too early is not applied, and the missing one is reported', () => {
    const { applier, outcomes } = counting();
    applier.apply([commandEntry(1, [open()]), commandEntry(2, [run(1, 3, [add(1), add(1)])])]);
    expect(outcomes.map(({ outcome }) => outcome)).toEqual([
      { kind: 'gap', expected: 1 },
      { kind: 'gap', expected: 1 },
    ]);
    expect(applier.query(null)).toBe(0);
    applier.apply([commandEntry(3, [run(1, 1, [add(1), add(1), add(1)])])]);
    expect(applier.query(null)).toBe(3);
  });

  it('of a session that was never opened or is closed is refused', () => {
    const { applier, outcomes } = counting();
    applier.apply([
      commandEntry(1, [run(1, 1, [add(1)]), open(), { kind: 'close', session: 1 }, run(1, 1, [add(1)])]),
    ]);
    expect(short(outcomes)).toEqual([
      [1, 'expired'],
      [1, 'expired'],
    ]);
    expect(applier.outcomeOf(1, 1)).toEqual({ kind: 'expired' });
    expect(applier.query(null)).toBe(0);
  });

  it('is rejected by the error of another copy of the package, too', () => {
    const ofCopy = Object.assign(new Error('not like this'), {
      code: 'ERR_COMMAND_REJECTED',
      reason: 'no-way',
    });
    const apply = (): never => {
      throw ofCopy;
    };
    const applier = new MachineApplier({
      machine: machine({ signature: 'copy/1', initial: () => ({}), apply }),
    });
    applier.apply([commandEntry(1, [open()]), commandEntry(2, [run(1, 1, ['any'])])]);
    expect(applier.outcomeOf(1, 1)).toMatchObject({
      error: { code: 'ERR_COMMAND_REJECTED', reason: 'no-way' },
    });
  });

  it('that is rejected, fails, or cannot be decoded reports that to its caller, now and later, and the machine continues', () => {
    const faulty: StateMachine<string, null, never, never> = machine({
      signature: 'faulty/1',
      initial: () => ({}),
      apply(_state: object, command: string) {
        if (command === 'reject') throw new CommandRejectedError('no-way', 'not like this');
        if (command === 'bug') throw new TypeError('differs from one engine to the next');
        return null;
      },
    });
    const outcomes: ReportedOutcome[] = [];
    const faults: string[] = [];
    const applier = new MachineApplier({
      machine: faulty,
      observer: {
        wants: () => true,
        outcome: (session, sequence, outcome) => outcomes.push({ session, sequence, outcome }),
        fault: (_index, error) => faults.push(error.message),
      },
    });
    const bad = {
      kind: 'run',
      session: 1,
      sequence: 4,
      settled: 0,
      commands: [Uint8Array.of(0xff)],
    } as const;
    const records = [run(1, 1, ['reject', 'bug', 'fine']), bad];
    applier.apply([commandEntry(1, [open()]), commandEntry(2, records), commandEntry(3, records)]);
    const codes = [
      [1, 'ERR_COMMAND_REJECTED'],
      [2, 'ERR_COMMAND_FAILED'],
      [3, null],
      [4, 'ERR_COMMAND_MALFORMED'],
    ];
    expect(short(outcomes)).toEqual([...codes, ...codes]);
    expect(outcomes[0]?.outcome).toMatchObject({ error: { reason: 'no-way', message: 'not like this' } });
    expect(outcomes[4]?.outcome).toMatchObject({
      error: { reason: 'no-way', message: 'not like this' },
      index: 2,
    });
    expect(JSON.stringify(outcomes[1])).not.toContain('engine');
    expect(faults).toEqual(['differs from one engine to the next', expect.any(String)]);
  });

  it('whose result cannot be encoded has failed', () => {
    const odd = machine({
      signature: 'odd/1',
      initial: () => ({}),
      apply:
        (_state: object, _command: null): unknown =>
        () => {},
    });
    const outcomes: ReportedOutcome[] = [];
    const applier = new MachineApplier({
      machine: odd,
      observer: {
        wants: () => true,
        outcome: (session, sequence, outcome) => outcomes.push({ session, sequence, outcome }),
      },
    });
    applier.apply([commandEntry(1, [open(), run(1, 1, [null])])]);
    expect(short(outcomes)).toEqual([[1, 'ERR_COMMAND_FAILED']]);
  });

  it('in an entry that cannot be decoded is ignored, and the log continues', () => {
    const { applier, faults } = counting();
    const entry: Entry = {
      index: 1 as LogIndex,
      term: 1 as Term,
      kind: 'command',
      data: Uint8Array.of(1, 5, 9),
    };
    applier.apply([entry, { ...entry, index: 2 as LogIndex, kind: 'noop' }, commandEntry(3, [open()])]);
    expect(faults).toHaveLength(1);
    expect(applier.applied.index).toBe(3);
  });
});

describe('a session', () => {
  it('ends when it was silent for long enough, by the time and by the entries of the log', () => {
    const { applier } = counting({ limits: { idleMs: 1_000, idleEntries: 3 } });
    applier.apply([commandEntry(1, [open(1), open(2)], 10_000)]);
    const touch = (index: number, nowMs: number) =>
      applier.apply([commandEntry(index, [run(2, 1, [])], nowMs)]);
    // Time alone ends no session, because clocks can jump.
    touch(2, 99_000);
    touch(3, 99_000);
    touch(4, 99_000);
    expect(applier.sessions).toBe(2);
    touch(5, 99_001);
    expect(applier.sessions).toBe(1);
    expect(applier.outcomeOf(1, 1)).toEqual({ kind: 'expired' });
    expect(applier.outcomeOf(2, 1)).toBeUndefined();
  });

  it('survives any number of entries within the time', () => {
    const { applier } = counting({ limits: { idleMs: 1_000, idleEntries: 3 } });
    applier.apply([commandEntry(1, [open(1), open(2)], 10_000)]);
    for (let at = 2; at < 50; at++) applier.apply([commandEntry(at, [run(2, 1, [])], 11_000)]);
    expect(applier.sessions).toBe(2);
    applier.apply([commandEntry(50, [run(2, 1, [])], 11_001)]);
    expect(applier.sessions).toBe(1);
  });

  it('that was silent for the longest time ends when there are too many', () => {
    const { applier, opened } = counting({ limits: { maxSessions: 2 } });
    applier.apply([commandEntry(1, [open(1), open(2), run(1, 1, [add(1)]), open(3)])]);
    expect(opened.map(([, session]) => session)).toEqual([1, 2, 3]);
    expect([1, 2, 3].map((session) => applier.outcomeOf(session, 9)?.kind)).toEqual([
      undefined,
      'expired',
      undefined,
    ]);
  });

  it('keeps no more results than its limit, and reports a removed one', () => {
    const { applier, outcomes } = counting({ limits: { maxResults: 2 } });
    applier.apply([commandEntry(1, [open(), run(1, 1, [add(1), add(1), add(1)])])]);
    expect(short(outcomes)).toEqual([
      [1, 1],
      [2, 2],
      [3, 3],
    ]);
    outcomes.length = 0;
    applier.apply([commandEntry(2, [run(1, 1, [add(1), add(1), add(1)])])]);
    expect(short(outcomes)).toEqual([
      [1, 'forgotten'],
      [2, 2],
      [3, 3],
    ]);
    expect(applier.query(null)).toBe(3);
  });

  it('keeps no results that its client has confirmed', () => {
    const { applier } = counting();
    const commands = Array.from({ length: 100 }, () => add(1));
    applier.apply([commandEntry(1, [open(), run(1, 1, commands)]), commandEntry(2, [run(1, 101, [], 99)])]);
    expect(applier.outcomeOf(1, 99)).toEqual({ kind: 'forgotten' });
    expect(applier.outcomeOf(1, 100)).toMatchObject({ kind: 'applied', result: 100 });
    expect(applier.outcomeOf(1, 101)).toBeUndefined();
  });
});

describe('the context of a command', () => {
  it('is the same on all members: the time of the leader, and random numbers by position', () => {
    const seen: unknown[][] = [];
    const recording = () =>
      machine({
        signature: 'recording/1',
        initial: () => ({}),
        apply(_state: object, _command: null, { index, term, now, random }) {
          return [index, term, now, random(), random()];
        },
      });
    for (let member = 0; member < 2; member++) {
      const results: unknown[] = [];
      const applier = new MachineApplier({
        machine: recording(),
        guard: true,
        observer: {
          wants: () => true,
          outcome: (_session, _sequence, outcome) =>
            outcome.kind === 'applied' && results.push(outcome.result),
        },
      });
      applier.apply([
        commandEntry(1, [open(), run(1, 1, [null, null])], 5_000),
        commandEntry(2, [run(1, 3, [null])], 4_000),
        commandEntry(3, [run(1, 4, [null])], 6_000),
        // One leader has a clock that is an hour ahead, and another one has the right time.
        commandEntry(4, [run(1, 5, [null])], 3_600_000),
        commandEntry(5, [run(1, 6, [null])], 7_000),
      ]);
      seen.push(results);
    }
    expect(seen[0]).toEqual(seen[1]);
    const all = seen[0] as number[][];
    expect(all.map((one) => one[2])).toEqual([5_000, 5_000, 5_000, 6_000, 3_600_000, 7_000]);
    const drawn = all.flatMap((one) => one.slice(3));
    expect(new Set(drawn).size).toBe(12);
    for (const number of drawn) expect(number >= 0 && number < 1).toBe(true);
  });

  it('has a separate random sequence, also if commands share an entry or follow a snapshot', async () => {
    const results: unknown[] = [];
    const create = () =>
      new MachineApplier({
        machine: machine({
          signature: 'sequence/1',
          initial: () => ({}),
          apply: (_state: object, _command: null, { sequence }) => sequence,
        }),
        observer: {
          wants: () => true,
          outcome: (_session, _sequence, outcome) =>
            outcome.kind === 'applied' && results.push(outcome.result),
        },
      });
    const first = create();
    first.apply([commandEntry(1, [open(), run(1, 1, [null, null]), run(1, 3, [null])])]);
    const { position, chunks } = first.snapshot();
    const second = create();
    await second.restore(position, from(await Array.fromAsync(chunks)));
    second.apply([commandEntry(2, [run(1, 4, [null, null])])]);
    expect(results).toEqual([1, 2, 3, 4, 5]);
  });
});

describe('a snapshot', () => {
  async function taken(options: Partial<ApplierTestOptions> = {}) {
    const { applier } = counting(options);
    applier.apply([commandEntry(1, [open(), run(1, 1, [add(5), add(6)])])]);
    const { position, chunks } = applier.snapshot();
    return { applier, position, chunks: await Array.fromAsync(chunks) };
  }

  it('contains state, sessions and time; a retry after it is not applied again', async () => {
    const { applier, position, chunks } = await taken();
    const other = counting();
    await other.applier.restore(position, from(chunks));
    expect(other.applier.applied).toEqual(position);
    expect(other.applier.nowMs).toBe(applier.nowMs);
    other.applier.apply([commandEntry(2, [run(1, 2, [add(6), add(1)])])]);
    expect(short(other.outcomes)).toEqual([
      [2, 11],
      [3, 12],
    ]);
    applier.apply([commandEntry(2, [run(1, 2, [add(6), add(1)])])]);
    expect(await other.applier.hash()).toEqual(await applier.hash());
  });

  it('without the session table ends pending commands, because unknown sessions are refused', async () => {
    const { position, chunks } = await taken({ rules: { snapshotHoldsSessions: false } });
    const other = counting();
    await other.applier.restore(position, from(chunks));
    other.applier.apply([commandEntry(2, [run(1, 2, [add(6)])])]);
    expect(short(other.outcomes)).toEqual([[2, 'expired']]);
    expect(other.applier.query(null)).toBe(11);
  });

  it('without the table applies a retry twice if unknown sessions are accepted: the planted bug for the simulator', async () => {
    const { position, chunks } = await taken({ rules: { snapshotHoldsSessions: false } });
    const other = counting({ rules: { refusesUnknownSessions: false } });
    await other.applier.restore(position, from(chunks));
    other.applier.apply([commandEntry(2, [run(1, 2, [add(6)])])]);
    expect(short(other.outcomes)).toEqual([[2, 17]]);
    expect(other.applier.query(null)).toBe(17);
  });

  it('contains the state of the moment when it was taken, whatever is applied while it is read', async () => {
    const { applier } = counting();
    applier.apply([commandEntry(1, [open(), run(1, 1, [add(5)])])]);
    const { position, chunks } = applier.snapshot();
    applier.apply([commandEntry(2, [run(1, 2, [add(6)])])]);
    const other = counting();
    await other.applier.restore(position, chunks);
    expect(other.applier.query(null)).toBe(5);
    expect(other.applier.outcomeOf(1, 2)).toBeUndefined();
  });

  it('that is cut off, changed, or from another position or machine is refused', async () => {
    const { position, chunks } = await taken();
    const whole = Buffer.concat(chunks);
    for (let length = 0; length < whole.length; length++) {
      const restoring = counting().applier.restore(position, from([whole.subarray(0, length)]));
      await expect(restoring).rejects.toThrow(SnapshotFormatError);
    }
    const longer = counting().applier.restore(position, from([whole, Uint8Array.of(0)]));
    await expect(longer).rejects.toThrow(SnapshotFormatError);
    const elsewhere = counting().applier.restore({ ...position, index: 2 as LogIndex }, from(chunks));
    await expect(elsewhere).rejects.toThrow(/at 1 of term 1, not at 2/);
    const other = new MachineApplier({ machine: { ...Counter, signature: 'other/1' } });
    await expect(other.restore(position, from(chunks))).rejects.toThrow(
      /of machine mosaik.counter\/1, not other\/1/,
    );
  });

  it('can be read in pieces of any size', async () => {
    const { position, chunks } = await taken();
    const bytes = [...Buffer.concat(chunks)].map((byte) => Uint8Array.of(byte));
    const other = counting();
    await other.applier.restore(position, from(bytes));
    expect(other.applier.query(null)).toBe(11);
  });

  it('is hashed while other work continues', async () => {
    let turns = 0;
    const yieldTo = (callback: () => void) => {
      turns++;
      callback();
    };
    const applier = new MachineApplier({
      machine: Counter,
      runtime: { ...systemRuntime, yieldTo },
      chunkBytes: 10,
    });
    applier.apply([commandEntry(1, [open(), run(1, 1, [add(1)])])]);
    const count = (await Array.fromAsync(applier.snapshot().chunks)).length;
    const plain = new MachineApplier({ machine: Counter, chunkBytes: 10 });
    plain.apply([commandEntry(1, [open(), run(1, 1, [add(1)])])]);
    expect(await applier.hash()).toEqual(await plain.hash());
    expect(count).toBeGreaterThan(3);
    expect(turns).toBe(count);
  });

  it('is hashed at two agreed indices at once, and skipped at those that follow meanwhile', async () => {
    const waiting: (() => void)[] = [];
    const runtime = { ...systemRuntime, yieldTo: (callback: () => void) => void waiting.push(callback) };
    const { applier, hashes } = counting({ hashEvery: 2, runtime });
    const apply = (...indices: number[]): void =>
      applier.apply(indices.map((index) => commandEntry(index, [])));
    const hashed = async (...indices: number[]): Promise<void> => {
      await vi.waitFor(() => expect(waiting).toHaveLength(indices.length), { interval: 1 });
      for (const resume of waiting.splice(0)) resume();
      await vi.waitFor(() => expect(hashes.splice(0).map(([index]) => index)).toEqual(indices), {
        interval: 1,
      });
    };
    apply(1, 2, 3, 4, 5, 6, 7, 8);
    await hashed(2, 4);
    apply(9, 10);
    await hashed(10);
  });

  it('has hashes at agreed indices, which are equal on members with equal states', async () => {
    const members = [counting({ hashEvery: 2 }), counting({ hashEvery: 2 })];
    for (const [at, { applier }] of members.entries()) {
      applier.apply([commandEntry(1, [open()]), commandEntry(2, [run(1, 1, [add(1)])])]);
      applier.apply([commandEntry(3, [run(1, 2, [add(at)])]), commandEntry(4, [])]);
      await applier.hash();
    }
    const [one, two] = members.map(({ hashes }) => hashes);
    expect(one?.map(([index]) => index)).toEqual([2, 4]);
    expect(one?.[0]).toEqual(two?.[0]);
    expect(one?.[1]).not.toEqual(two?.[1]);
  });
});

async function* from(chunks: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
  yield* chunks;
}

it('a snapshot that cannot be read is not restored, even if the state machine catches the error', async () => {
  const ignoresErrors = machine({
    signature: 'ignores-errors/1',
    initial: () => ({ bytes: 0 }),
    apply: () => null,
    snapshot: () => Array.from({ length: 4 }, () => new Uint8Array(300_000)),
    async restore(chunks) {
      const state = { bytes: 0 };
      try {
        for await (const chunk of chunks) state.bytes += chunk.length;
      } catch {
        // The program continues with what it has read.
      }
      return state;
    },
  });
  const create = () =>
    new MachineApplier({ machine: ignoresErrors, observer: { wants: () => false, outcome: () => {} } });
  const { position, chunks } = create().snapshot();
  const intact = await Array.fromAsync(chunks);
  async function* damaged(): AsyncGenerator<Uint8Array> {
    yield* from(intact.slice(0, -1));
    throw new Error('a chunk is damaged');
  }
  await expect(create().restore(position, damaged())).rejects.toThrow('a chunk is damaged');
});

it('a state machine may return its state as one chunk of more than 16 MiB', async () => {
  const large = machine({
    signature: 'large/1',
    initial: () => ({ bytes: 17 * 1024 * 1024 }),
    apply: () => null,
    query: ({ bytes }, _query: null) => bytes,
    snapshot: ({ bytes }) => [new Uint8Array(bytes + 1)],
    restore: async (chunks) => ({ bytes: (await Array.fromAsync(chunks))[0]?.length ?? 0 }),
  });
  const create = () =>
    new MachineApplier({ machine: large, observer: { wants: () => false, outcome: () => {} } });
  const { position, chunks } = create().snapshot();
  const restored = create();
  await restored.restore(position, chunks);
  expect(restored.query(null)).toBe(17 * 1024 * 1024 + 1);
});
