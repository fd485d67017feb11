import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  appendListModel,
  checkLinearizable,
  counterModel,
  kvMapModel,
  type Model,
  type Operation,
  registerModel,
} from '../../src/linearizability/index.ts';
import { isExplained, isInTime, isLinearizableByBruteForce } from './support/brute-force.ts';

/** Outcome of an operation: that of the model, a random output, or none. */
type Fate = 'right' | 'random' | 'open' | 'failed';

interface Drawn<Input, Output> {
  readonly input: Input;
  readonly fate: Fate;
  readonly output: Output;
  readonly times: readonly [number, number];
  /** Position between call and return at which it takes effect in the execution that determines the correct outputs. */
  readonly at: number;
}

interface Subject<State, Input, Output> {
  readonly model: Model<State, Input, Output>;
  readonly input: fc.Arbitrary<Input>;
  /** All possible outputs, so that the correct one can be found by trying. */
  readonly outputs: readonly Output[];
}

const OPERATIONS_MAX = 6;
const values = fc.constantFrom(1, 2);
const fates = fc.constantFrom<Fate>(
  'right',
  'right',
  'right',
  'right',
  'right',
  'right',
  'random',
  'open',
  'failed',
);

function historyArbitrary<State, Input, Output>(
  subject: Subject<State, Input, Output>,
): fc.Arbitrary<Operation<Input, Output>[]> {
  const operation = fc.record({
    input: subject.input,
    fate: fates,
    output: fc.constantFrom(...subject.outputs),
    times: fc.tuple(fc.integer({ min: 0, max: 14 }), fc.integer({ min: 0, max: 6 })),
    at: fc.double({ min: 0, max: 1, noNaN: true }),
  });
  return fc
    .array(operation, { minLength: 1, maxLength: OPERATIONS_MAX })
    .map((drawn) => execute(subject, drawn));
}

/** Runs the operations in the order of their effects, and replaces some outputs by wrong ones. */
function execute<State, Input, Output>(
  { model, outputs }: Subject<State, Input, Output>,
  drawn: readonly Drawn<Input, Output>[],
): Operation<Input, Output>[] {
  const states = new Map<string, State>();
  return drawn
    .toSorted((a, b) => effectOf(a) - effectOf(b))
    .map(({ input, fate, output, times: [calledAt, lasts], at }, index) => {
      const client = `c${index}`;
      if (fate === 'failed') return { client, input, calledAt, outcome: { type: 'failed' as const } };
      const key = model.key?.(input) ?? '';
      const state = states.has(key) ? (states.get(key) as State) : model.init();
      const right = outputs.find((candidate) => model.step(state, input, candidate).ok) as Output;
      const step = model.step(state, input, right);
      // Some operations without an answer took effect.
      if (step.ok && (fate !== 'open' || at < 0.5)) states.set(key, step.state);
      if (fate === 'open') return { client, input, calledAt, outcome: { type: 'unknown' as const } };
      const reported = fate === 'right' ? right : output;
      return {
        client,
        input,
        calledAt,
        outcome: { type: 'ok', output: reported, returnedAt: calledAt + lasts },
      };
    });
}

function effectOf({ times: [calledAt, lasts], at }: Drawn<unknown, unknown>): number {
  return calledAt + lasts * at;
}

function register(): Subject<number, never, never> {
  const read = fc.constant({ type: 'read' });
  const write = fc.record({ type: fc.constant('write'), value: values });
  const cas = fc.record({ type: fc.constant('cas'), from: fc.constantFrom(0, 1, 2), to: values });
  return {
    model: registerModel(0),
    input: fc.oneof(read, write, cas),
    outputs: [0, 1, 2, true, false, undefined],
  } as unknown as Subject<number, never, never>;
}

function counter(): Subject<number, never, never> {
  const add = fc.record({ type: fc.constant('add'), by: values });
  return {
    model: counterModel(),
    input: fc.oneof(add, fc.constant({ type: 'get' })),
    outputs: Array.from({ length: 2 * OPERATIONS_MAX + 1 }, (_, value) => value),
  } as unknown as Subject<number, never, never>;
}

function map(): Subject<number, never, never> {
  const key = fc.constantFrom('x', 'y');
  const get = fc.record({ type: fc.constant('get'), key });
  const put = fc.record({ type: fc.constant('put'), key, value: values });
  const del = fc.record({ type: fc.constant('delete'), key });
  return {
    model: kvMapModel<number>(),
    input: fc.oneof(get, put, del),
    outputs: [undefined, 1, 2, true, false],
  } as unknown as Subject<number, never, never>;
}

function list(): Subject<readonly number[], never, never> {
  const append = fc.record({ type: fc.constant('append'), value: values });
  const lists = (length: number): number[][] =>
    length === 0 ? [[]] : lists(length - 1).flatMap((rest) => [rest, [...rest, 1], [...rest, 2]]);
  return {
    model: appendListModel<number>(),
    input: fc.oneof(append, fc.constant({ type: 'read' })),
    outputs: [undefined, ...lists(OPERATIONS_MAX)],
  } as unknown as Subject<readonly number[], never, never>;
}

const subjects: readonly (readonly [string, Subject<unknown, never, never>])[] = [
  ['a register', register() as Subject<unknown, never, never>],
  ['a counter', counter() as Subject<unknown, never, never>],
  ['a map', map() as Subject<unknown, never, never>],
  ['a list', list() as Subject<unknown, never, never>],
];

const CASES = 5_000;

describe.each(subjects)('random histories of %s', (_name, subject) => {
  const { model } = subject;

  it('get the result that the definition requires, and witnesses that are valid', {
    tags: 'slow',
  }, async () => {
    const counts = { linearizable: 0, violation: 0, unknown: 0 };
    await fc.assert(
      fc.property(historyArbitrary(subject), (history) => {
        const result = checkLinearizable(model, history);
        counts[result.type]++;
        expect(result.type === 'linearizable').toBe(isLinearizableByBruteForce(model, history));
        if (result.type === 'linearizable') {
          for (const order of result.orders.values()) expectWitness(model, order);
          const placed = new Set([...result.orders.values()].flat());
          expect(history.filter(({ outcome }) => outcome.type === 'ok').every((one) => placed.has(one))).toBe(
            true,
          );
        }
        if (result.type === 'violation') expectWitness(model, result.prefix);
      }),
      { numRuns: CASES },
    );
    // Both results must be frequent for a meaningful comparison.
    expect(counts.linearizable).toBeGreaterThan(CASES / 10);
    expect(counts.violation).toBeGreaterThan(CASES / 10);
    expect(counts.unknown).toBe(0);
  });

  it('report the first answer that cannot be explained', async () => {
    await fc.assert(
      fc.property(historyArbitrary(subject), (history) => {
        const result = checkLinearizable(model, history);
        if (result.type !== 'violation') return;
        const { culprit, key } = result;
        const ofKey = history.filter(({ input }) => (model.key?.(input) ?? '') === key);
        expect(isLinearizableByBruteForce(model, startedUpTo(ofKey, culprit))).toBe(false);
        expect(isLinearizableByBruteForce(model, demandsBefore(result.prefix, ofKey, culprit))).toBe(true);
      }),
      { numRuns: CASES / 4 },
    );
  });
});

type Any = Operation<never, never>;

function expectWitness(model: Model<unknown, never, never>, order: readonly Any[]): void {
  expect(isExplained(model, order)).toBe(true);
  expect(isInTime(order)).toBe(true);
}

/** The operations that were called before the culprit returned. */
function startedUpTo(history: readonly Any[], culprit: Any): readonly Any[] {
  return history.filter(({ calledAt }) => calledAt <= returnOf(culprit));
}

/** The operations that were answered before the culprit, and the other ones in the explanation of the prefix. */
function demandsBefore(prefix: readonly Any[], history: readonly Any[], culprit: Any): readonly Any[] {
  const before = history.filter((one) => returnOf(one) < returnOf(culprit));
  return [...new Set([...before, ...prefix])];
}

function returnOf({ outcome }: Any): number {
  return outcome.type === 'ok' ? outcome.returnedAt : Number.POSITIVE_INFINITY;
}
