import { AbortedError, ClosedError, toError } from './errors.ts';
import { createLog } from './log.ts';
import type { Runtime, Timer } from './runtime/runtime.ts';

const log = createLog('scope');

/** Called with errors of tasks and timers. `where` is the path of names from the root scope to the failed part. */
export type ErrorHandler = (error: Error, where: string) => void;

/** A task that a scope owns. It should end soon after `signal` is aborted. */
export type Task = (signal: AbortSignal) => Promise<void>;

/**
 * A node in the tree of running work (network → subsystem → connection). It owns tasks, timers and child scopes.
 *
 * Closing a scope first closes its children and waits for them. It then cancels its own timers and tasks, waits for the tasks, and finally
 * calls the `onClose` functions in reverse order. Nothing that a scope owns continues after it has closed. All errors are reported to the
 * nearest `onError` up the tree.
 */
export interface Scope extends AsyncDisposable {
  /** Names from the root to this scope, joined by `/`. */
  readonly path: string;
  readonly runtime: Runtime;
  /** Aborted when this scope closes, after its children have closed. */
  readonly signal: AbortSignal;
  /** True after the first call of {@link Scope.close}. */
  readonly isClosing: boolean;
  /** Names of the tasks that are still running, for diagnosing a slow close. */
  readonly running: readonly string[];
  /**
   * Creates a child scope.
   *
   * @throws {ClosedError} when this scope is closing.
   */
  child(name: string, options?: { readonly onError?: ErrorHandler }): Scope;
  /**
   * Starts a task that belongs to this scope.
   *
   * @throws {ClosedError} when this scope is closing.
   */
  spawn(name: string, task: Task): void;
  /** Starts a timer that belongs to this scope. It does not fire once the scope is closing. */
  after(delayMs: number, callback: () => void): Timer;
  /** Calls `callback` repeatedly until cancelled. If `periodMs` is a function, it is called for each period, for example to add jitter. */
  every(periodMs: number | (() => number), callback: () => void): Timer;
  /** Registers a function that releases a resource. These functions run last when the scope closes, in reverse order. */
  onClose(release: () => void | Promise<void>): void;
  /**
   * Closes this scope and its children. Resolves when all their work has ended, and never rejects. Further calls return the same promise. A
   * task must not await the close of its own scope, because it would wait for itself.
   */
  close(reason?: string): Promise<void>;
}

/** Creates the root of a scope tree. `onError` receives all errors that no child scope handles. */
export function createScope(options: {
  readonly runtime: Runtime;
  readonly name: string;
  readonly onError: ErrorHandler;
}): Scope {
  return new ScopeNode(options.runtime, options.name, options.onError, undefined);
}

/** Whether an error is the normal result of cancelling a task. */
function isCancellation(error: Error): boolean {
  return error instanceof AbortedError || error instanceof ClosedError || error.name === 'AbortError';
}

class ScopeNode implements Scope {
  readonly path: string;
  readonly runtime: Runtime;
  readonly #onError: ErrorHandler;
  readonly #parent: ScopeNode | undefined;
  readonly #abort = new AbortController();
  readonly #children = new Set<ScopeNode>();
  readonly #tasks = new Map<Promise<void>, string>();
  readonly #timers = new Set<Timer>();
  readonly #releases: (() => void | Promise<void>)[] = [];
  #closing: Promise<void> | undefined;

  constructor(runtime: Runtime, path: string, onError: ErrorHandler, parent: ScopeNode | undefined) {
    this.runtime = runtime;
    this.path = path;
    this.#onError = onError;
    this.#parent = parent;
  }

  get signal(): AbortSignal {
    return this.#abort.signal;
  }

  get isClosing(): boolean {
    return this.#closing !== undefined;
  }

  get running(): readonly string[] {
    const own = [...this.#tasks.values()].map((name) => `${this.path}/${name}`);
    return own.concat(...[...this.#children].map((child) => child.running));
  }

  child(name: string, options: { readonly onError?: ErrorHandler } = {}): Scope {
    this.#requireOpen(`scope ${name}`);
    const child = new ScopeNode(this.runtime, `${this.path}/${name}`, options.onError ?? this.#onError, this);
    this.#children.add(child);
    return child;
  }

  spawn(name: string, task: Task): void {
    this.#requireOpen(`task ${name}`);
    const running = this.#run(name, task).finally(() => this.#tasks.delete(running));
    this.#tasks.set(running, name);
  }

  async #run(name: string, task: Task): Promise<void> {
    try {
      await task(this.signal);
    } catch (thrown) {
      const error = toError(thrown);
      if (!(this.isClosing && isCancellation(error))) this.#report(error, name);
    }
  }

  after(delayMs: number, callback: () => void): Timer {
    if (this.isClosing) return { cancel: () => {} };
    const timer = this.runtime.setTimer(delayMs, () => {
      this.#timers.delete(timer);
      this.#guard('timer', callback);
    });
    this.#timers.add(timer);
    return {
      cancel: () => {
        this.#timers.delete(timer);
        timer.cancel();
      },
    };
  }

  every(periodMs: number | (() => number), callback: () => void): Timer {
    const nextMs = typeof periodMs === 'function' ? periodMs : () => periodMs;
    let cancelled = false;
    let timer: Timer;
    const arm = (): void => {
      timer = this.after(nextMs(), () => {
        this.#guard('timer', callback);
        if (!cancelled) arm();
      });
    };
    arm();
    return {
      cancel: () => {
        cancelled = true;
        timer.cancel();
      },
    };
  }

  onClose(release: () => void | Promise<void>): void {
    this.#requireOpen('a release');
    this.#releases.push(release);
  }

  close(reason = 'closed'): Promise<void> {
    this.#closing ??= this.#close(reason);
    return this.#closing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(reason: string): Promise<void> {
    // `isClosing` must be true before any code that runs during the close can read it.
    await Promise.resolve();
    await Promise.all([...this.#children].map((child) => child.close(reason)));
    for (const timer of this.#timers) timer.cancel();
    this.#timers.clear();
    this.#abort.abort(new ClosedError(`${this.path}: ${reason}`));
    await Promise.all(this.#tasks.keys());
    await this.#release();
    if (this.#parent) this.#parent.#children.delete(this);
  }

  async #release(): Promise<void> {
    for (const release of this.#releases.reverse()) {
      try {
        await release();
      } catch (thrown) {
        this.#report(toError(thrown), 'release');
      }
    }
    this.#releases.length = 0;
  }

  #guard(name: string, callback: () => void): void {
    if (this.isClosing) return;
    try {
      callback();
    } catch (thrown) {
      this.#report(toError(thrown), name);
    }
  }

  /** Calls the error handler. If it throws, closing the scope still succeeds. */
  #report(error: Error, name: string): void {
    const where = `${this.path}/${name}`;
    try {
      this.#onError(error, where);
    } catch (thrown) {
      log.alert('the handler for errors has failed: %o, on an error of %s: %o', thrown, where, error);
    }
  }

  #requireOpen(what: string): void {
    if (this.isClosing) throw new ClosedError(`${this.path} is closed: ${what} cannot start`);
  }
}

/** Creates the owner of a new scope. If that throws, the scope is closed. Otherwise its timers and resources would stay without an owner. */
export function closingOnError<T>(scope: Scope, create: () => T): T {
  try {
    return create();
  } catch (thrown) {
    void scope.close();
    throw thrown;
  }
}
