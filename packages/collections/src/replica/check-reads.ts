import type { MosaikError, WaitOptions } from '@mosaik/primitives';
import type { CommandCondition } from '../state/command.ts';
import type { CollectionsReplica } from './replica.ts';

/** Maximum number of reads that all members check. Reading them again on this node costs less. */
const CHECKED_MAX = 256;

/**
 * Returns whether reads are certainly current. Otherwise this node has the current state afterwards, and the caller reads again. The check is
 * a command, so it keeps its place among the other writes of this node.
 */
export async function areCurrent(
  replica: Pick<CollectionsReplica, 'execute'>,
  reads: readonly CommandCondition[],
  options: WaitOptions,
): Promise<boolean> {
  if (reads.length === 0) return true;
  try {
    if (reads.length <= CHECKED_MAX)
      return (await replica.execute({ if: reads, do: [] }, options)).failed === undefined;
  } catch (thrown) {
    if ((thrown as MosaikError).code !== 'ERR_COMMAND_TOO_LARGE') throw thrown;
  }
  await replica.execute({ if: [], do: [] }, options);
  return false;
}
