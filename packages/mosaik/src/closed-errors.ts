import { createLog, type MosaikError, type Runtime } from '@mosaik/primitives';

/** Codes of errors that only report that a node was closed, or that the program has aborted a call. */
const ENDED: ReadonlySet<unknown> = new Set([
  'ERR_CLOSED',
  'ERR_ABORTED',
  'ERR_GROUP_CLOSED',
  'ERR_COMMAND_ABORTED',
  'ERR_CALL_ABORTED',
]);

/** Codes of errors whose cause decides. Node's functions wrap the reason of a signal, such as `node.closed`. */
const WRAPPERS: ReadonlySet<unknown> = new Set(['ERR_SEND_MANY', 'ABORT_ERR']);

/** Time in ms after a node has closed in which such errors are ignored. Later ones are faults of a program that continues. */
const IGNORE_FOR_MS = 30_000;
/** An ignored error is reported if the process still runs after this time, in ms. */
const REPORT_AFTER_MS = 10_000;

const log = createLog('network');

let isListening = false;
/** Number of calls of `close()` that have not ended. */
let closing = 0;
/** Whether the time in which errors are ignored has passed. */
let isOver = (): boolean => true;

/**
 * Until half a minute after `closed`, uncaught errors that only report a closed node do not end the process. Call this when the program closes a node: calls that
 * wait then reject, and a program that does not catch this would end with an error before the node has left the network.
 *
 * Has no effect on platforms without processes, or if the program handles uncaught exceptions itself.
 */
export function ignoreClosedErrors(runtime: Pick<Runtime, 'now'>, closed: Promise<unknown>): void {
  if (typeof process === 'undefined') return;
  const onClosed = (): void => {
    closing--;
    const untilMs = runtime.now() + IGNORE_FOR_MS;
    isOver = () => runtime.now() >= untilMs;
  };
  closing++;
  closed.then(onClosed, onClosed);
  if (isListening) return;
  isListening = true;
  process.prependListener('uncaughtException', onUncaught);
  if (process.versions['bun'] !== undefined) process.on('unhandledRejection', throwLikeNode);
}

/** Bun does not report unhandled rejections as uncaught exceptions. */
function throwLikeNode(error: unknown): void {
  if (process.listenerCount('unhandledRejection') > 1) return;
  setImmediate(() => {
    throw error;
  });
}

/** Handles uncaught exceptions and unhandled rejections. Rethrows all errors that it does not ignore, unless the program handles them. */
function onUncaught(error: unknown): void {
  // Importing `node:domain` adds a listener that handles nothing.
  const handlers = process.listeners('uncaughtException');
  const isAlone = handlers.filter(({ name }) => name !== 'domainUncaughtExceptionClear').length === 1;
  const { code, message, cause } = (error ?? {}) as Partial<MosaikError>;
  const reason = WRAPPERS.has(code) ? (cause as MosaikError | undefined)?.code : code;
  if (ENDED.has(reason) && (closing > 0 || !isOver()) && !isTimeout(error)) {
    const report = (): void =>
      log.alert(
        'this part of the program has ended, because a node was closed and it did not catch the error: %s',
        message,
      );
    if (isAlone) setTimeout(report, REPORT_AFTER_MS).unref();
    return;
  }
  // Error reporters such as Sentry end the process only if their listener is the last one.
  if (!isAlone) stopListening();
  // An error that is thrown within this handler would change the exit code, so it is thrown later.
  else
    setImmediate(() => {
      stopListening();
      throw error;
    });
}

/** Whether the signal of a time limit has aborted a call. With `await using`, that error closes the node, and must still end the process. */
function isTimeout(error: unknown, depth = 4): boolean {
  const { name, cause } = (error ?? {}) as Partial<Error>;
  return name === 'TimeoutError' || (depth > 0 && isTimeout(cause, depth - 1));
}

function stopListening(): void {
  process.off('uncaughtException', onUncaught);
  process.off('unhandledRejection', throwLikeNode);
  isListening = false;
}
