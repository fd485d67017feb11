import { MosaikError, type Runtime } from '@mosaik/primitives';

/**
 * The outcome of an operation, as its client knows it.
 *
 * - `ok`: it returned a result. It took effect at some moment between its call and its return.
 * - `failed`: it certainly had no effect, and never will. A timeout does not prove this.
 * - `unknown`: it returned no result. It took effect at some moment after its call, or never.
 */
export type OperationOutcome<Output> =
  | { readonly type: 'ok'; readonly output: Output; readonly returnedAt: number }
  | { readonly type: 'failed' }
  | { readonly type: 'unknown' };

/**
 * An operation that a client has called. `calledAt` and `returnedAt` use the same scale, of which only the order matters. An operation
 * precedes another if it returned at a smaller number than the other was called.
 */
export interface Operation<Input, Output> {
  readonly client: string;
  readonly input: Input;
  readonly calledAt: number;
  readonly outcome: OperationOutcome<Output>;
  /** Time of the call by the recorder's clock, in ms. Shown in reports, and ignored by the check. */
  readonly calledAtMs?: number;
}

/** A running operation. It can be ended once. Until then, its outcome is `unknown`. */
export interface PendingOperation<Output> {
  /** Records the result. @throws {OperationEndedError} when the operation has already ended. */
  ok(output: Output): void;
  /** Records that the operation certainly had no effect. @throws {OperationEndedError} when it has already ended. */
  fail(): void;
  /** Records that the outcome will stay unknown. @throws {OperationEndedError} when the operation has already ended. */
  unknown(): void;
}

/** Records the operations of clients and their outcomes. */
export interface History<Input, Output> {
  /** All operations so far, in the order of their calls. */
  readonly operations: readonly Operation<Input, Output>[];
  /**
   * Records the start of an operation. Call it just before the request is sent. A client may have several running operations, and may
   * continue after one with an unknown outcome.
   */
  invoke(client: string, input: Input): PendingOperation<Output>;
  /**
   * Records an operation that is performed by `work`. If `work` resolves, its value is the result. If it rejects, the outcome is `failed`
   * if `isFailure` returns true for the error, and otherwise `unknown`. Resolves or rejects like `work`.
   */
  record(client: string, input: Input, work: RecordedWork<Output>): Promise<Output>;
}

/** Argument of {@link History.record}. */
export interface RecordedWork<Output> {
  run(): Promise<Output>;
  /** Returns whether the error proves that the operation had no effect and never will. Without this function, no error does. */
  isFailure?(error: unknown): boolean;
}

/** The operation has already ended. */
export class OperationEndedError extends MosaikError {
  override readonly name = 'OperationEndedError';

  constructor(client: string, before: string) {
    super('ERR_OPERATION_ENDED', `the operation of ${client} has already ended as "${before}"`);
  }
}

/**
 * Creates a recorder for all clients of a process, simulated or real. Events are ordered by the calls to the recorder, so that events at
 * the same time of a virtual clock have an order too. The recorder does not copy inputs and outputs, so pass copies of values that change later.
 */
export function createHistory<Input, Output>(runtime?: Pick<Runtime, 'now'>): History<Input, Output> {
  const operations: Recorded<Input, Output>[] = [];
  let position = 0;
  const invoke = (client: string, input: Input): PendingOperation<Output> => {
    const operation: Recorded<Input, Output> = {
      client,
      input,
      calledAt: position++,
      outcome: { type: 'unknown' },
      ...(runtime === undefined ? {} : { calledAtMs: runtime.now() }),
    };
    operations.push(operation);
    return pending(operation, () => position++);
  };
  return {
    operations,
    invoke,
    async record(client, input, { run, isFailure }) {
      const operation = invoke(client, input);
      try {
        const output = await run();
        operation.ok(output);
        return output;
      } catch (error) {
        if (isFailure?.(error)) operation.fail();
        else operation.unknown();
        throw error;
      }
    },
  };
}

interface Recorded<Input, Output> extends Operation<Input, Output> {
  outcome: OperationOutcome<Output>;
}

function pending<Input, Output>(
  operation: Recorded<Input, Output>,
  nextPosition: () => number,
): PendingOperation<Output> {
  let hasEnded = false;
  const end = (outcome: OperationOutcome<Output>): void => {
    if (hasEnded) throw new OperationEndedError(operation.client, operation.outcome.type);
    hasEnded = true;
    operation.outcome = outcome;
  };
  return {
    ok: (output) => end({ type: 'ok', output, returnedAt: nextPosition() }),
    fail: () => end({ type: 'failed' }),
    unknown: () => end({ type: 'unknown' }),
  };
}
