import { invariant } from '@mosaik/primitives';
import { numbersOf, type Placed, SearchConfiguration } from './configuration.ts';
import { isEqual } from './equal.ts';
import type { Operation } from './history.ts';
import { type Model, type Step, unanswered } from './model.ts';
import type { Violation } from './result.ts';
import { NONE, Timeline } from './timeline.ts';

/** Result of the search for one key. */
export type Found<State, Input, Output> =
  | { readonly type: 'order'; readonly order: readonly Operation<Input, Output>[] }
  | { readonly type: 'none'; readonly why: DeadEnd<State, Input, Output> }
  | { readonly type: 'givenUp' };

type DeadEnd<State, Input, Output> = Pick<
  Violation<State, Input, Output>,
  'culprit' | 'prefix' | 'state' | 'concurrent'
>;

/** The latest return that the search has reached but not passed, and the configuration at that point. */
interface Furthest<State> {
  readonly culprit: number;
  readonly returnedAt: number;
  readonly last: Placed<State> | undefined;
  readonly state: State;
}

/**
 * Searches for a linearization with the algorithm of Wing and Gong, "Testing and verifying concurrent objects" (1993), and the cache of
 * configurations of Lowe, "Testing for linearizability" (2017). It places operations one by one, chosen from those that were called before
 * the first remaining return. When it reaches that return, it backtracks. It uses a loop instead of recursion, because a history may be
 * long.
 *
 * The search ends when all operations with a result are placed, as the others need not have taken effect. Two rules limit the work for
 * those: an operation that would not change the state is not placed, and of several with equal inputs, the one called first is placed
 * first, because it can take the position of any later one. They are tried last, because most of them had no effect, and a list shows a
 * wrong guess only much later.
 */
export class LinearizationSearch<State, Input, Output> {
  readonly #model: Model<State, Input, Output>;
  readonly #timeline: Timeline<Input, Output>;
  readonly #configuration: SearchConfiguration<State>;
  readonly #equal: (a: State, b: State) => boolean;
  /** For each operation without a result: the number of the previous one with an equal input. */
  readonly #twins: readonly number[];
  #furthest: Furthest<State> | undefined;
  #steps = 0;

  constructor(model: Model<State, Input, Output>, history: readonly Operation<Input, Output>[]) {
    this.#model = model;
    this.#equal = model.equal ?? isEqual;
    this.#timeline = new Timeline(history);
    this.#configuration = new SearchConfiguration(model, this.#timeline);
    this.#twins = twinsOf(this.#timeline);
  }

  /** Number of steps so far: applications of the model, and comparisons of states. */
  get steps(): number {
    return this.#steps + this.#configuration.comparisons;
  }

  /** Searches until the result is certain, or until `maxSteps` are used. */
  run(maxSteps: number): Found<State, Input, Output> {
    let event = this.#timeline.first();
    // Each configuration has two passes: first over the calls with a result, and then over those without one.
    let wantsAnswered = true;
    while (!this.#configuration.isComplete) {
      invariant(event !== NONE, 'what is left of a history ends with a return');
      const isCall = !this.#timeline.isReturn(event);
      if (isCall && this.steps >= maxSteps) return { type: 'givenUp' };
      if (isCall && this.#timeline.isAnswered(event) === wantsAnswered && this.#tryPlace(event))
        [event, wantsAnswered] = [this.#timeline.first(), true];
      else if (isCall) event = this.#timeline.next(event);
      else if (wantsAnswered) [event, wantsAnswered] = [this.#timeline.first(), false];
      else {
        this.#onReturn(event);
        const undone = this.#configuration.undo();
        if (undone === undefined) return { type: 'none', why: this.#deadEnd() };
        this.#timeline.putBack(undone);
        [event, wantsAnswered] = [this.#timeline.next(undone), this.#timeline.isAnswered(undone)];
      }
    }
    return { type: 'order', order: this.#orderOf(this.#configuration.last) };
  }

  /**
   * Places an operation if the model allows it and the resulting configuration is new. The number of a call equals that of its operation.
   */
  #tryPlace(number: number): boolean {
    const isOpen = !this.#timeline.isAnswered(number);
    if (isOpen && this.#hasTwinLeft(number)) return false;
    const { state } = this.#configuration;
    const step = this.#step(state, this.#timeline.operation(number));
    if (!step.ok || (isOpen && this.#equal(step.state, state))) return false;
    if (!this.#configuration.tryPlace(number, step.state)) return false;
    this.#timeline.lift(number);
    return true;
  }

  #step(state: State, { input, outcome }: Operation<Input, Output>): Step<State> {
    this.#steps++;
    return this.#model.step(state, input, outcome.type === 'ok' ? outcome.output : unanswered);
  }

  #hasTwinLeft(number: number): boolean {
    const twin = this.#twins[number - this.#timeline.answered] ?? NONE;
    return twin !== NONE && !this.#configuration.has(twin);
  }

  #onReturn(returnEvent: number): void {
    const culprit = this.#timeline.numberOf(returnEvent);
    const returnedAt = this.#timeline.returnedAt(culprit);
    if (this.#furthest !== undefined && this.#furthest.returnedAt >= returnedAt) return;
    const { last, state } = this.#configuration;
    this.#furthest = { culprit, returnedAt, last, state };
  }

  #deadEnd(): DeadEnd<State, Input, Output> {
    invariant(this.#furthest, 'a search fails at a return');
    const { culprit, returnedAt, last, state } = this.#furthest;
    const accounted = new Set([culprit, ...numbersOf(last)]);
    const concurrent = this.#timeline.operations.filter(
      ({ calledAt }, number) => calledAt <= returnedAt && !accounted.has(number),
    );
    return { culprit: this.#timeline.operation(culprit), prefix: this.#orderOf(last), state, concurrent };
  }

  #orderOf(last: Placed<State> | undefined): Operation<Input, Output>[] {
    return numbersOf(last).map((number) => this.#timeline.operation(number));
  }
}

function twinsOf({ operations, answered }: Timeline<unknown, unknown>): number[] {
  const open = operations.slice(answered);
  return open.map(({ input }, index) => {
    const twin = open.slice(0, index).findLastIndex((earlier) => isEqual(earlier.input, input));
    return twin === -1 ? NONE : answered + twin;
  });
}
