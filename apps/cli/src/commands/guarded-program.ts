import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { finished } from 'node:stream/promises';
import { onAbort, sleep, systemRuntime, type Timer, throwIfAborted } from 'mosaik/primitives';
import type { ExitCode } from '../exit-code.ts';
import { Failure } from '../failure.ts';
import { type ProcessIo, writeInBackground } from '../io.ts';

/** Exit codes of a shell for programs that it cannot start. */
const NOT_FOUND = 127;
const NOT_EXECUTABLE = 126;

/** Time between SIGTERM and SIGKILL, in ms. A lock counts as lost only a little earlier than another process can acquire it. */
const KILL_AFTER_MS = 500;
/** Time for which the processes of an interrupted program may clean up after the program itself has ended, in ms. */
const CLEANUP_MS = 10_000;
/** Interval at which the processes of a stopped program are counted, in ms. */
const CHECK_MS = 100;

interface GuardOptions {
  readonly io: ProcessIo;
  readonly env: ProcessIo['env'];
  /** Ends the program within a second. `io.interrupted` only asks it to end. */
  readonly lost: AbortSignal;
}

/**
 * Runs a program, and returns its exit code. It ends if this process is killed. On Linux, stopping it includes the processes that it has started,
 * such as the commands of a shell script.
 *
 * These are recognised by a variable that they inherit. A process group of its own would take the terminal from the program, and some programs
 * leave it, such as `timeout`.
 *
 * @throws {Failure} when the program cannot be started.
 */
export async function runGuarded(
  [command = '', ...args]: readonly string[],
  { io, env, lost }: GuardOptions,
): Promise<ExitCode> {
  const stopped = AbortSignal.any([lost, io.interrupted]);
  throwIfAborted(stopped, `starting ${command}`);
  const marker = `MOSAIK_RUN_${randomBytes(8).toString('hex')}`;
  const child = await start(command, args, { cwd: io.folder, env: { ...env, [marker]: '1' } });
  for (const output of [io.stdout, io.stderr]) writeInBackground(output);
  child.stdout.pipe(io.stdout, { end: false });
  // A failed output ends the pipe. The program must not block then, because it may print while it cleans up.
  const discard = (): void => void child.stdout.resume();
  io.stdout.once('error', discard);
  using _discard = { [Symbol.dispose]: () => void io.stdout.off('error', discard) };
  // A program that has to stop must not wait for a slow reader, and its last lines must not stay in the pipe.
  const drain = (): void => {
    child.stdout.unpipe(io.stdout);
    child.stdout.on('data', (bytes) => void (io.stdout.writable && io.stdout.write(bytes))).resume();
  };
  using _drain = { [Symbol.dispose]: onAbort(stopped, drain) };
  let killing: Timer | undefined;
  const killAfter = (delayMs: number): void => {
    killing?.cancel();
    killing = systemRuntime.setTimer(delayMs, () => {
      signalAll(child, marker, 'SIGKILL');
      killAfter(CHECK_MS);
    });
  };
  using _watchdog = { [Symbol.dispose]: startWatchdog(child, marker) };
  using _stop = { [Symbol.dispose]: onAbort(stopped, () => signalAll(child, marker, 'SIGTERM')) };
  using _kill = { [Symbol.dispose]: onAbort(lost, () => killAfter(KILL_AFTER_MS)) };
  using _timer = { [Symbol.dispose]: () => killing?.cancel() };
  const exitCode = await exitOf(child);
  await finished(child.stdout, { signal: stopped }).catch(() => {});
  if (!stopped.aborted) return exitCode;
  // A shell ends at once, while its commands may still clean up.
  if (!lost.aborted) killAfter(CLEANUP_MS);
  do await sleep(systemRuntime, CHECK_MS);
  while (processesWith(marker).length > 0);
  child.stdout.destroy();
  return exitCode;
}

/** Starts a program. `spawn` throws some errors and emits the others. */
async function start(command: string, args: readonly string[], options: Pick<SpawnOptions, 'cwd' | 'env'>) {
  try {
    const child = spawn(command, args, { ...options, stdio: ['inherit', 'pipe', 'inherit'] });
    if (child.pid === undefined) await once(child, 'spawn');
    // A signal cannot be sent to a program that runs as another user.
    return child.on('error', () => {});
  } catch (thrown) {
    const { code, message } = thrown as NodeJS.ErrnoException;
    const exitCode = code === 'ENOENT' ? NOT_FOUND : NOT_EXECUTABLE;
    throw new Failure(exitCode, `${command} cannot be started: ${message}`, { cause: thrown });
  }
}

/** Node reports the end by a real-time signal exactly like the exit code 0. */
function exitOf(child: ChildProcess): Promise<ExitCode> {
  return new Promise((resolve) => {
    child.once('exit', (own, signal) =>
      resolve(signal === null ? (own ?? 0) : 128 + constants.signals[signal]),
    );
  });
}

function signalAll(child: ChildProcess, marker: string, signal: NodeJS.Signals): void {
  // Commands that the program starts in response are its cleanup.
  const pids = processesWith(marker);
  // The parent comes first. Otherwise a shell would continue with its next command.
  child.kill(signal);
  for (const pid of pids) if (pid !== child.pid) attempt(() => process.kill(pid, signal));
}

/** Returns the ids of the running processes that have a variable. Empty on systems without `/proc`. */
function processesWith(variable: string): readonly number[] {
  const pids = (attempt(() => readdirSync('/proc')) ?? []).map(Number).filter(Number.isInteger);
  return pids.filter((pid) => attempt(() => readFileSync(`/proc/${pid}/environ`).includes(variable)));
}

/** Ignores errors, because a process may have ended, or belong to another user. */
function attempt<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}

/** Starts a shell that kills the processes of a program when this process ends. Returns a function that ends the shell without this effect. */
function startWatchdog({ pid }: ChildProcess, marker: string): () => void {
  const marked = `$(grep -ls ${marker} /proc/[0-9]*/environ | cut -d/ -f3)`;
  // The processes may start further ones during a search.
  const script = `read line && exit; kill -s KILL ${pid}; for round in 1 2 3 4 5 6 7 8; do kill -s KILL ${marked}; done`;
  // Windows and some containers have no such shell. The program already runs, so no failure may release its lock.
  const shell = attempt(() =>
    spawn('/bin/sh', ['-c', script], { stdio: ['pipe', 'ignore', 'ignore'], detached: true }),
  );
  for (const emitter of [shell, shell?.stdin]) emitter?.on('error', () => {});
  return () => void shell?.stdin?.end('\n');
}
