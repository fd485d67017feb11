import { type ChildProcess, fork, type StdioOptions } from 'node:child_process';
import { once } from 'node:events';
import { longerOf, NO_PAUSES, type Pauses, stopWatchingPauses, takePauses, watchPauses } from './pauses.ts';

/** A child process of the benchmark. It ends when this process ends, even after a crash. */
export interface Child extends AsyncDisposable {
  /** The text with which the child reported that it is ready. */
  readonly ready: string;
  /** Sends a request and resolves to its result. Only one request may run at a time. */
  request(what: string, ...numbers: readonly number[]): Promise<unknown>;
  /** CPU time of all its threads since it started, in seconds. */
  cpuSeconds(): Promise<number>;
  /** Returns the longest pause of the child's event loop until its last reply, and since the last call, in ms. */
  takePause(): number;
  /** Sends a signal. `SIGSTOP`, for example, suspends the process until `SIGCONT`. */
  signal(signal: NodeJS.Signals): void;
  /** Kills the process with SIGKILL. */
  kill(): Promise<void>;
}

/** Loader that makes children use the packages as they are published. */
const PUBLISHED = new URL('./published/hooks.ts', import.meta.url).href;

/** Requests that a child can handle, by name. */
export type Requests = Readonly<Record<string, (...numbers: number[]) => Promise<unknown>>>;

interface Reply {
  /** Longest pause of the child's event loop since its last reply, in ms. */
  readonly pauseMs: number;
  /** See {@link Pauses.workMs}. Go programs omit it. */
  readonly workMs?: number;
  readonly result?: unknown;
  readonly error?: string;
}

/** Requests that every child can handle. */
const CPU_SECONDS = 'cpuSeconds';
const common: Requests = {
  async [CPU_SECONDS]() {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1_000_000;
  },
};

/** The highest values that any child has reported since {@link takeLongestPauseOfAll}. */
let longest = NO_PAUSES;

function recordPause({ pauseMs, workMs = 0 }: Reply): void {
  longest = longerOf(longest, { pauseMs, workMs });
}

/** Counts the pauses of this process during `work` like those of a child. */
export async function withOwnPauses<T>(work: () => Promise<T>): Promise<T> {
  watchPauses();
  takePauses();
  try {
    return await work();
  } finally {
    recordPause(takePauses());
    stopWatchingPauses();
  }
}

/** Ignores the pauses that children report during `work`, such as the preparation of a load. */
export async function withoutPauses(work: () => Promise<unknown>): Promise<void> {
  const before = longest;
  await work();
  longest = before;
}

/** Returns the longest pause and the longest work that any child with a mosaik node has reported since the last call, in ms. */
export function takeLongestPauseOfAll(): Pauses {
  const taken = longest;
  longest = NO_PAUSES;
  return taken;
}

/**
 * Starts a child process: a module, or another program by its path. Resolves when a module calls {@link reportReady}, or a Go program calls
 * `worker.Serve`.
 */
export async function startChild(program: URL | string, args: readonly string[] = []): Promise<Child> {
  const child = typeof program === 'string' ? launchProgram(program, args) : launchModule(program, args);
  const name = typeof program === 'string' ? program : program.pathname;
  const exited = once(child, 'exit');
  const first = await Promise.race([once(child, 'message'), exited]);
  if (typeof first[0] !== 'string')
    throw new Error(`${name} ended with code ${String(first[0])} before it was ready`);
  let pauseMs = 0;
  const request: Child['request'] = async (what, ...numbers) => {
    child.send({ what, numbers });
    const [reply] = (await Promise.race([once(child, 'message'), exited])) as [Reply | number | null];
    if (typeof reply !== 'object' || reply === null)
      throw new Error(`${name} ended with code ${String(reply)} while it was to ${what}`);
    pauseMs = Math.max(pauseMs, reply.pauseMs);
    recordPause(reply);
    if (reply.error !== undefined) throw new Error(reply.error);
    return reply.result;
  };
  return {
    ready: first[0],
    request,
    cpuSeconds: () => request(CPU_SECONDS) as Promise<number>,
    takePause() {
      const longestMs = pauseMs;
      pauseMs = 0;
      return longestMs;
    },
    signal: (signal) => void child.kill(signal),
    async kill() {
      child.kill('SIGKILL');
      await exited;
    },
    async [Symbol.asyncDispose]() {
      if (child.connected) child.disconnect();
      await exited;
    },
  };
}

const stdio: StdioOptions = ['ignore', 'inherit', 'inherit', 'ipc'];

function launchModule(module: URL, args: readonly string[]): ChildProcess {
  const execArgv = [...process.execArgv, '--import', PUBLISHED];
  return fork(module, [...args], { stdio, serialization: 'advanced', execArgv });
}

/** Node calls the first argument the module. Other programs read and write lines of JSON. */
function launchProgram(execPath: string, [first = '', ...others]: readonly string[]): ChildProcess {
  return fork(first, others, { stdio, serialization: 'json', execPath, execArgv: [] });
}

/** Called in the child: reports that it is ready, handles requests, and ends the process when the parent ends. */
export function reportReady(text: string, requests: Requests = {}): void {
  process.on('disconnect', () => process.exit(0));
  process.on('message', ({ what, numbers }: { what: string; numbers: number[] }) => {
    const answer = (reply: Omit<Reply, 'pauseMs'>): unknown =>
      process.connected && process.send?.({ ...reply, ...takePauses() } satisfies Reply);
    const work =
      (requests[what] ?? common[what])?.(...numbers) ?? Promise.reject(new Error(`no child does "${what}"`));
    work.then(
      (result) => answer({ result }),
      (error: Error) => answer({ error: error.stack ?? error.message }),
    );
  });
  // Pauses while the program was loaded do not count.
  takePauses();
  // The parent may have ended before this process was ready.
  process.send?.(text, undefined, undefined, (error) => {
    if (error !== null) process.exit(0);
  });
}
