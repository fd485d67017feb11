import type { Entry } from '@mosaik/raft';
import { isSkip, isSwitch } from '@mosaik/state-machine/applier';

/**
 * Maximum bytes of entries that are applied before other events are processed. An entry with some hundred commands
 * takes a state machine about half a millisecond. The results of one entry are sent before the next one is applied. If
 * everything were applied at once, the resulting hundreds of commands would end up in one entry again, and the members
 * would work in turns instead of in parallel.
 */
export const BYTES_PER_TURN: number = 16 * 1024;
const ENTRIES_PER_TURN = 512;

/**
 * Size with which a change of the members counts towards the next snapshot. Without a snapshot, each new member fetches all earlier changes, so
 * the cost of joining a rarely written group would grow with the number of earlier members.
 */
const CONFIGURATION_BYTES = 64 * 1024;
/** Size with which a request for a snapshot counts. It makes that of a small state due at once. */
const REQUEST_BYTES = 16 * 1024 ** 2;

/** Whether an entry is a request for a snapshot, see `LongLog`. It is a skip of zero commands, which has no effect on older members. */
export function isSnapshotRequest({ kind, data }: Entry): boolean {
  return kind === 'command' && isSkip(data) && data[1] === 0;
}

/** Returns the size with which an entry counts towards the next snapshot, in bytes. */
export function weightOf(entry: Entry): number {
  const { kind, data } = entry;
  if (kind === 'configuration') return Math.max(CONFIGURATION_BYTES, data.length);
  return isSnapshotRequest(entry) ? REQUEST_BYTES : data.length;
}

interface RunLimits {
  readonly maxEntries: number;
  /** Size after which the run ends because a snapshot is due. Has no effect unless it is above 0. */
  readonly bytesLeft: number;
}

/** Returns the first entries of a backlog that are applied in one run. */
export function nextRun(backlog: readonly Entry[], { maxEntries, bytesLeft }: RunLimits): readonly Entry[] {
  const most = Math.min(backlog.length, ENTRIES_PER_TURN, maxEntries);
  let weightLeft = bytesLeft > 0 ? bytesLeft : Number.POSITIVE_INFINITY;
  let count = 0;
  for (let bytes = 0; count < most && bytes < BYTES_PER_TURN && weightLeft > 0; count++) {
    const entry = backlog[count] as Entry;
    // A version switch is a run of its own, because it is prepared in slices, and a snapshot is taken after it.
    if (count > 0 && isSwitch(entry.data)) break;
    bytes += isSwitch(entry.data) ? BYTES_PER_TURN : entry.data.length;
    weightLeft -= weightOf(entry);
  }
  return backlog.slice(0, count);
}
