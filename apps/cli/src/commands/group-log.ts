import { existsSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { inspectSurvivor, recoverGroup, type SurvivingLog } from 'mosaik/groups';
import { shortId, systemRuntime } from 'mosaik/primitives';
import { sqlite } from 'mosaik/sqlite';
import type { Context } from '../context.ts';
import { ExitCode } from '../exit-code.ts';
import { Failure, usage } from '../failure.ts';

/** Prints the last term and index in the log of a stopped member. */
export async function inspectGroupLog({ io, console }: Context, file: string): Promise<void> {
  const from = sqlite(requireFile(resolve(io.folder, file)));
  const log = await inspectSurvivor({ from, runtime: systemRuntime });
  const voters = log.voters.map(shortId).join(', ');
  await console.show(
    log,
    () => `${positionText(log)}, committed up to ${log.committed} or more\nvoters ${voters}`,
  );
}

/** Creates a log from which a group can restart after a majority of its disks is lost. */
export async function recoverGroupLog(
  { io, console }: Context,
  { file, into }: { readonly file: string; readonly into: string },
): Promise<void> {
  const source = requireFile(resolve(io.folder, file));
  const target = resolve(io.folder, into);
  if (target === source) throw usage('--into must name a new file, got the log itself');
  if (into === ':memory:') throw usage('--into must name a new file, got :memory:');
  const log = await recoverGroup({ from: sqlite(source), to: sqlite(target), runtime: systemRuntime });
  await console.show({ ...log, file: target }, () => `${positionText(log)}, in ${into}`);
}

function positionText({ epoch, last }: SurvivingLog): string {
  return `epoch ${epoch}, last entry ${last.index} in term ${last.term}`;
}

/** Checks that the file exists and is not empty, as a new log would be created in it. */
function requireFile(path: string): string {
  if (!existsSync(path)) throw new Failure(ExitCode.NotFound, `${path} does not exist`);
  if (statSync(path).size === 0) throw usage(`${path} is empty`);
  return path;
}
