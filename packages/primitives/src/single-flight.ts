import { AbortedError } from './errors.ts';
import { abortable, type WaitOptions } from './runtime/index.ts';

/** Created only once, because `abort()` without a reason captures a stack trace for each call. */
const UNWANTED = new AbortedError('no caller waits for the result any more');

interface SharedCall<T> {
  readonly result: Promise<T>;
  readonly ending: AbortController;
  waiting: number;
}

/** Combines simultaneous calls for the same key into one. The call is aborted when no caller waits for it any more. */
export class SingleFlight<T> {
  readonly #calls = new Map<string, SharedCall<T>>();
  readonly #describe: (key: string) => string;

  /** @param describe names the work for a key, in the error of an aborted caller. */
  constructor(describe = (key: string): string => `connecting to ${key}`) {
    this.#describe = describe;
  }

  async run(key: string, { signal }: WaitOptions, start: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const call = this.#calls.get(key) ?? this.#start(key, start);
    call.waiting++;
    try {
      return await abortable(call.result, this.#describe(key), { signal });
    } finally {
      call.waiting--;
      if (call.waiting === 0) this.#end(key, call);
    }
  }

  #start(key: string, start: (signal: AbortSignal) => Promise<T>): SharedCall<T> {
    const ending = new AbortController();
    const call = { result: start(ending.signal), ending, waiting: 0 };
    // Avoids an unhandled rejection when all callers have stopped waiting.
    call.result.catch(() => {});
    this.#calls.set(key, call);
    return call;
  }

  #end(key: string, call: SharedCall<T>): void {
    call.ending.abort(UNWANTED);
    if (this.#calls.get(key) === call) this.#calls.delete(key);
  }
}
