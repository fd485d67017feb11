import weald from 'weald';
import { format } from 'weald/format';
import { toError } from './errors.ts';
import { onRejection } from './thenable.ts';

const ROOT = 'mosaik';

/** Level of a log line. `trace` lines are written only if their namespace is enabled with the suffix `:trace`. */
export type LogLevel = 'info' | 'error' | 'trace';

/** A formatted log line. */
export interface LogEntry {
  /** The namespace without the level, such as `mosaik:groups:raft`. */
  readonly namespace: string;
  readonly level: LogLevel;
  readonly message: string;
}

/** Receives log lines instead of standard error. If it throws or rejects, the line is written to standard error. */
export type LogSink = (entry: LogEntry) => void;

/**
 * Writes log lines for namespaces that are enabled by the environment variable `DEBUG`. `DEBUG=mosaik:*` enables all except trace lines,
 * and `DEBUG=mosaik:*,*:trace` enables all.
 *
 * The format supports `%s`, `%d`, `%j` and `%o`. A call takes 7 ns while the log is disabled, but its arguments are still evaluated. Check
 * `enabled` first if they are expensive.
 */
export interface Log {
  (format: unknown, ...args: readonly unknown[]): void;
  /** Writes an error line, in the namespace with the suffix `:error`. */
  error(format: unknown, ...args: readonly unknown[]): void;
  /**
   * Writes an error line even if `DEBUG` does not enable it. Use it for problems that an operator must know about, and once per problem,
   * not each time it is detected.
   */
  alert(format: unknown, ...args: readonly unknown[]): void;
  /** Writes a trace line, in the namespace with the suffix `:trace`. */
  trace(format: unknown, ...args: readonly unknown[]): void;
  /** The namespace, such as `mosaik:groups:raft`. */
  readonly namespace: string;
  readonly enabled: boolean;
  /** Creates a log whose namespace is extended by `name`. */
  child(name: string): Log;
}

let sink: LogSink | undefined;

/**
 * Sends all log lines of this process to `newSink` instead of standard error, or back to standard error if it is undefined.
 * {@link enableLog} and `DEBUG` still decide which lines are written. Returns a function that restores the previous sink.
 */
export function setLogSink(newSink: LogSink | undefined): () => void {
  const previous = sink;
  sink = newSink;
  return () => {
    sink = previous;
  };
}

/**
 * Enables log namespaces, and replaces those of `DEBUG`. Separate namespaces by commas, use `*` as a wildcard, and exclude a namespace with
 * a leading `-`. Returns a function that restores the previous namespaces.
 */
export function enableLog(namespaces: string): () => void {
  // `disable` also returns the previous namespaces, but gets patterns with a `*` in the middle wrong.
  const { namespaces: previous = '' } = weald as { namespaces?: string };
  weald.enable(namespaces);
  return () => weald.enable(previous);
}

/** Creates a log for the namespace `mosaik:<namespace>`. It uses `weald`, like libp2p. */
export function createLog(namespace: string): Log {
  const full = `${ROOT}:${namespace}`;
  const info = createWriter(full, 'info', full);
  const error = createWriter(full, 'error', `${full}:error`);
  const trace = createWriter(full, 'trace', `${full}:trace`);
  const log = Object.assign((text: unknown, ...args: readonly unknown[]) => info.write(text, args), {
    error: (text: unknown, ...args: readonly unknown[]) => error.write(text, args),
    trace: (text: unknown, ...args: readonly unknown[]) => trace.write(text, args),
    alert: (text: unknown, ...args: readonly unknown[]) => alert(full, formatLine(text, args)),
    namespace: full,
    child: (name: string) => createLog(`${namespace}:${name}`),
  });
  return Object.defineProperty(log, 'enabled', { get: () => info.isEnabled() }) as Log & typeof log;
}

function alert(namespace: string, message: string): void {
  const entry = { namespace, level: 'error', message } as const;
  if (sink === undefined) print(entry);
  else pass(sink, entry);
}

function print({ namespace, message }: LogEntry): void {
  // biome-ignore lint/suspicious/noConsole: standard error, on every platform
  console.error(`${namespace}: ${message}`);
}

/** Calls the sink and contains its errors. Otherwise they would interrupt the code that logs the line. */
function pass(target: LogSink, entry: LogEntry): void {
  const report = (thrown: unknown): void =>
    print({ ...entry, message: `${entry.message} (the log sink has failed: ${toError(thrown).message})` });
  try {
    onRejection(target(entry), report);
  } catch (thrown) {
    report(thrown);
  }
}

interface LineOutput {
  isEnabled(): boolean;
  write(text: unknown, args: readonly unknown[]): void;
}

function createWriter(namespace: string, level: LogLevel, channel: string): LineOutput {
  const debug = weald(channel);
  const isEnabled = (): boolean => debug.enabled && (level !== 'trace' || isTraceAsked());
  return {
    isEnabled,
    write(text, args) {
      if (!isEnabled()) return;
      if (sink === undefined) debug(text, ...args.map(printable));
      else pass(sink, { namespace, level, message: formatLine(text, args) });
    },
  };
}

/** Whether a pattern names traces explicitly. As in libp2p, a plain `*` does not include them. */
function isTraceAsked(): boolean {
  return weald.names.some((name) => name.source.includes(':trace'));
}

function formatLine(text: unknown, args: readonly unknown[]): string {
  const [pattern, values] = typeof text === 'string' ? [text, args] : ['%s', [text, ...args]];
  try {
    return format(pattern, ...values.map(printable));
  } catch {
    // The value cannot be converted to JSON, because it contains a bigint or a cycle.
    return format(pattern, ...values.map((value) => plainText(printable(value))));
  }
}

function printable(value: unknown): unknown {
  if (typeof value === 'bigint') return String(value);
  if (!(value instanceof Error)) return value;
  const { stack = '', message } = value;
  // Only V8 begins the stack with the message.
  return stack !== '' && stack.includes(message) ? stack : `${value}\n${stack}`.trimEnd();
}

function plainText(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  const seen = new Set<unknown>();
  return JSON.stringify(value, (_, field: unknown) => {
    if (typeof field === 'bigint') return String(field);
    if (typeof field !== 'object' || field === null) return field;
    if (seen.has(field)) return '[seen]';
    seen.add(field);
    return field;
  });
}
