import { InvalidArgumentError, systemRuntime } from '@mosaik/primitives';
import { ignoreClosedErrors } from './closed-errors.ts';

/** Signals that close the nodes, each with the exit code of a process that was killed by it. */
const EXIT_CODES = { SIGINT: 130, SIGTERM: 143 } as const;
type Name = keyof typeof EXIT_CODES;

/**
 * A terminal, a shell and npm can each forward the same Ctrl-C. A signal within this time after the first one is therefore ignored, in ms.
 */
const SAME_SIGNAL_MS = 500;
/** Time that other work of the program has to end after all nodes have closed, in ms. */
const EXIT_AFTER_MS = 2_000;

/** Number of nodes with `handleSignals` that have not closed yet. */
let nodes = 0;
const termination = new AbortController();
let terminatedAtMs = 0;

/** Registration of one node for the signals of the process, see the option `handleSignals`. */
export interface SignalHandler extends Disposable {
  /** Aborted by the first signal. */
  readonly signal: AbortSignal;
  /** Call this when the node has closed. */
  [Symbol.dispose](): void;
}

/**
 * Registers one more node for SIGTERM and SIGINT. Has no effect on platforms without signals, such as browsers.
 *
 * @throws {InvalidArgumentError} in a worker thread.
 */
export function handleSignals(): SignalHandler {
  if (typeof process === 'undefined') return { signal: termination.signal, [Symbol.dispose]: () => {} };
  if (process.getBuiltinModule?.('node:worker_threads').isMainThread === false)
    throw new InvalidArgumentError('handleSignals', 'must not be set in a worker thread', true, {
      remedy:
        'Only the main thread receives signals. Handle them there, and tell the worker to close the node',
    });
  if (nodes++ === 0 && !termination.signal.aborted) for (const name of names()) process.on(name, onSignal);
  let isOpen = true;
  return {
    signal: termination.signal,
    [Symbol.dispose]: () => {
      if (!isOpen) return;
      isOpen = false;
      if (--nodes === 0) onLastClosed();
    },
  };
}

function names(): readonly Name[] {
  return Object.keys(EXIT_CODES) as Name[];
}

function onSignal(name: Name): void {
  if (termination.signal.aborted) {
    if (performance.now() - terminatedAtMs > SAME_SIGNAL_MS) process.exit(EXIT_CODES[name]);
    return;
  }
  terminatedAtMs = performance.now();
  ignoreClosedErrors(systemRuntime, Promise.resolve());
  termination.abort();
}

function onLastClosed(): void {
  if (!termination.signal.aborted) {
    for (const name of names()) process.off(name, onSignal);
    return;
  }
  const exit = (): never => process.exit();
  // Otherwise Node exits with code 13 if the program awaits, at its top level, a promise that never settles.
  process.once('beforeExit', exit);
  setTimeout(exit, EXIT_AFTER_MS).unref();
}
