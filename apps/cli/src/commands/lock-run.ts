import { lock } from 'mosaik';
import { shortId } from 'mosaik/primitives';
import type { Context } from '../context.ts';
import type { ExitCode } from '../exit-code.ts';
import { interruptedCode } from '../failure.ts';
import { isOutputClosed } from '../output/console.ts';
import { type CollectionFlags, withCollection } from './collections.ts';
import { runGuarded } from './guarded-program.ts';

/** Runs a program while this process holds a lock, and returns its exit code. Stops the program if the lock is lost. */
export async function lockRun(
  context: Context,
  {
    name,
    program,
    ...flags
  }: CollectionFlags & { readonly name: string; readonly program: readonly string[] },
): Promise<ExitCode | undefined> {
  const { io, console } = context;
  const use = { ...flags, mayCreate: true };
  const code = await withCollection(context, lock(name), use, async (opened) => {
    if (opened.holder !== undefined)
      console.note(`waiting for the lock ${name}, which ${shortId(opened.holder.peer)} holds`);
    await using held = await opened.acquire({ signal: io.interrupted });
    console.note(`holding the lock ${name}, with token ${held.token}`);
    const env = { ...io.env, MOSAIK_LOCK_TOKEN: String(held.token) };
    const exitCode = await runGuarded(program, { io, env, lost: held.signal });
    if (held.signal.aborted) console.warn(`the lock ${name} was lost, so ${program[0]} was stopped`);
    return exitCode;
  });
  // The program does not notice if its output cannot be written, for example to a full disk.
  if (io.interrupted.aborted && !isOutputClosed(io)) interruptedCode(io);
  return code ?? undefined;
}
