import { type Log, type Scope, TokenBuckets } from '@mosaik/primitives';

/** Limits the printed stack traces. A failed database would otherwise cause megabytes of them in each second. */
const STACKS = { perSecond: 1, burst: 10 };
/** Limits all lines. If standard error is a pipe, Node keeps the lines that its reader has not taken in memory. */
const LINES = { perSecond: 100, burst: 1_000 };
/** Maximum length of an error that is printed without its stack trace. */
const SHORT_LENGTH_MAX = 1_000;

/** Prints the errors of a handler that has no `onError`. */
export class ErrorLog {
  readonly #name: string;
  readonly #log: Log;
  readonly #stacks: TokenBuckets<void>;
  readonly #lines: TokenBuckets<void>;
  /** Number of errors that were omitted since the last line. */
  #omitted = 0;

  constructor(name: string, { scope, log }: { readonly scope: Scope; readonly log: Log }) {
    this.#name = name;
    this.#log = log;
    this.#stacks = new TokenBuckets(scope.runtime, STACKS);
    this.#lines = new TokenBuckets(scope.runtime, LINES);
  }

  /** Returns false if the error is omitted. */
  print(error: Error, reference: string): boolean {
    if (!this.#lines.take()) {
      this.#omitted++;
      return false;
    }
    const shown = this.#stacks.take() ? error : `${error.name}: ${error.message}`.slice(0, SHORT_LENGTH_MAX);
    const omitted = this.#omitted === 0 ? '' : ` (earlier errors omitted: ${this.#omitted})`;
    this.#omitted = 0;
    // The message may contain a request. `%o` escapes its line breaks.
    this.#log.alert('the handler of %s failed, reference %s: %o%s', this.#name, reference, shown, omitted);
    return true;
  }
}
