import { existsSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { sleep, systemRuntime } from 'mosaik/primitives';
import { ExitCode } from '../exit-code.ts';
import { Failure } from '../failure.ts';

const RETRY_MS = 20;

/**
 * Keeps other commands from changing a file, until disposed. Each of them reads and replaces the whole file, so their changes would get lost.
 * Returns undefined if the file does not exist.
 *
 * @throws {Failure} when another command does not finish in time.
 */
export async function lockFile(
  path: string,
  { timeoutMs, signal }: { readonly timeoutMs: number; readonly signal: AbortSignal },
): Promise<Disposable | undefined> {
  if (!existsSync(path)) return undefined;
  const lock = `${realpathSync(path)}.lock`;
  const untilMs = systemRuntime.now() + timeoutMs;
  while (!tryCreate(lock)) {
    if (systemRuntime.now() > untilMs)
      throw new Failure(ExitCode.TimedOut, `another command is changing ${path}`, {
        hint: `if that command was killed, delete ${lock}`,
      });
    await sleep(systemRuntime, RETRY_MS, { signal });
  }
  return { [Symbol.dispose]: () => rmSync(lock, { force: true }) };
}

function tryCreate(path: string): boolean {
  try {
    writeFileSync(path, '', { flag: 'wx' });
    return true;
  } catch (thrown) {
    if ((thrown as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw thrown;
  }
}
