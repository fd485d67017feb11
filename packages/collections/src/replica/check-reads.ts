import type { MosaikError, WaitOptions } from '@mosaik/primitives';
import type { CommandCondition } from '../state/command.ts';
import type { CollectionsReplica } from './replica.ts';

/** Maximum number of reads that all members check one by one. */
const CHECKED_MAX = 256;

/**
 * Returns whether reads are certainly current. Otherwise this node has the current state afterwards, and the caller reads again. The check is
 * a command, so it keeps its place among the other writes of this node.
 */
export async function areCurrent(
  replica: Pick<CollectionsReplica, 'execute' | 'fresh'>,
  reads: readonly CommandCondition[],
  options: WaitOptions,
): Promise<boolean> {
  if (reads.length === 0) return true;
  try {
    return (await replica.execute({ if: reads, do: [] }, options)).failed === undefined;
  } catch (thrown) {
    const { code } = thrown as MosaikError;
    if (code !== 'ERR_COMMAND_TOO_LARGE' && code !== 'ERR_READ_ONLY') throw thrown;
  }
  await replica.fresh(options);
  return false;
}

/** Replaces many reads of entries by reads of their whole collections, at the log position of the state that was read. */
export function limitReads(reads: readonly CommandCondition[], at: number): readonly CommandCondition[] {
  if (reads.length <= CHECKED_MAX) return reads;
  const names = new Set(reads.map((read) => read.in));
  return [
    ...reads.filter(({ key }) => key === undefined),
    ...names.values().map((name) => ({ in: name, at })),
  ];
}
