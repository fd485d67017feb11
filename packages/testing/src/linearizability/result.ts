import type { Operation } from './history.ts';

/** The history is linearizable: its operations have an order that matches their times and results. */
export interface Linearizable<Input, Output> {
  readonly type: 'linearizable';
  /** A valid order for each key. Operations without a result may be missing, as they need not have taken effect. */
  readonly orders: ReadonlyMap<string, readonly Operation<Input, Output>[]>;
  /** Number of steps: applications of the model, and comparisons of states. */
  readonly steps: number;
}

/** The history is not linearizable. */
export interface Violation<State, Input, Output> {
  readonly type: 'violation';
  readonly key: string;
  /** The operation that cannot be explained. Everything that returned before it has a valid order. */
  readonly culprit: Operation<Input, Output>;
  /**
   * A valid order of the operations that returned before the culprit, possibly with some that were still running. It is the longest part of
   * the history that can be explained.
   */
  readonly prefix: readonly Operation<Input, Output>[];
  /** State after the prefix. */
  readonly state: State;
  /** Other operations that were running when the culprit returned, and are not in the prefix. */
  readonly concurrent: readonly Operation<Input, Output>[];
  readonly steps: number;
}

/** The check was ended by `maxSteps` for the listed keys. All other keys are linearizable. */
export interface Undecided {
  readonly type: 'unknown';
  readonly keys: readonly string[];
  readonly steps: number;
}

/** Result of {@link checkLinearizable}. */
export type CheckResult<State, Input, Output> =
  Linearizable<Input, Output> | Violation<State, Input, Output> | Undecided;
