import { type ChildProcess, spawn } from 'node:child_process';
import { constants } from 'node:os';
import { onAbort, systemRuntime, throwIfAborted } from 'mosaik/primitives';
import type { ExitCode } from '../exit-code.ts';
import { Failure } from '../failure.ts';
import type { ProcessIo } from '../io.ts';

/** Exit codes of a shell for programs that it cannot start. */
const NOT_FOUND = 127;
const NOT_EXECUTABLE = 126;

/** Time between SIGTERM and SIGKILL, in ms. A lock counts as lost only a little earlier than another process can acquire it. */
const KILL_AFTER_MS = 500;

const hasProcessGroups = process.platform !== 'win32';

interface GuardOptions {
  readonly io: ProcessIo;
  readonly env: ProcessIo['env'];
  /** Ends the program within a second. `io.interrupted` only asks it to end. */
  readonly lost: AbortSignal;
}

/**
 * Runs a program, and returns its exit code. Stopping it includes the processes that it has started, such as the commands of a shell script. They
 * also end if this process is killed.
 *
 * @throws {Failure} when the program cannot be started.
 */
export async function runGuarded(
  [command = '', ...args]: readonly string[],
  { io, env, lost }: GuardOptions,
): Promise<ExitCode> {
  const stopped = AbortSignal.any([lost, io.interrupted]);
  throwIfAborted(stopped, `starting ${command}`);
  const child = spawn(command, args, {
    cwd: io.folder,
    env,
    stdio: ['inherit', 'pipe', 'inherit'],
    detached: hasProcessGroups,
  });
  child.stdout.on('data', (bytes: Uint8Array) => void io.stdout.write(bytes));
  using cleanup = new DisposableStack();
  cleanup.defer(startWatchdog(child));
  cleanup.defer(onAbort(stopped, () => signalAll(child, 'SIGTERM')));
  let killing: { cancel(): void } | undefined;
  cleanup.defer(() => killing?.cancel());
  cleanup.defer(
    onAbort(lost, () => {
      killing = systemRuntime.setTimer(KILL_AFTER_MS, () => signalAll(child, 'SIGKILL'));
    }),
  );
  const exitCode = await new Promise<ExitCode>((resolve, reject) => {
    child.once('close', (own, signal) =>
      resolve(signal === null ? (own ?? 0) : 128 + constants.signals[signal]),
    );
    child.on('error', (error: NodeJS.ErrnoException) => {
      if (child.pid !== undefined) return;
      const code = error.code === 'ENOENT' ? NOT_FOUND : NOT_EXECUTABLE;
      reject(new Failure(code, `${command} cannot be started: ${error.message}`, { cause: error }));
    });
  });
  if (stopped.aborted) signalAll(child, 'SIGKILL');
  return exitCode;
}

function signalAll(child: ChildProcess, signal: NodeJS.Signals): void {
  try {
    if (hasProcessGroups && child.pid !== undefined) process.kill(-child.pid, signal);
    else child.kill(signal);
  } catch {
    // All processes of the group have ended.
  }
}

/** Starts a shell that kills the processes of a program when this process ends. Returns a function that ends the shell without this effect. */
function startWatchdog({ pid }: ChildProcess): () => void {
  if (!hasProcessGroups || pid === undefined) return () => {};
  const shell = spawn('/bin/sh', ['-c', `read line || kill -s KILL -- -${pid}`], {
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
  });
  // A container may have no shell. Its processes end together anyway.
  for (const emitter of [shell, shell.stdin]) emitter.on('error', () => {});
  return () => void shell.stdin.end('\n');
}
