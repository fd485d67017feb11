import { AbortedError, type Runtime, sleep } from '@mosaik/primitives';
import type { Sequence } from '@mosaik/streams';
import { type Link, LinkEndedError } from '@mosaik/transport';
import { LogStorageError } from '../log/errors.ts';
import { readBlocks } from '../serve/reading.ts';
import type { ServedLog } from '../serve/served-log.ts';
import { encodeStored, type StoredRun } from '../wire/messages.ts';

const READ_AGAIN_MS = 500;

export interface Acknowledging {
  /** This mirror's copy of the log. */
  readonly log: ServedLog;
  /** The link over which the mirror follows the producer. */
  readonly link: Link<Uint8Array>;
  /** The producer needs no confirmation of earlier data. */
  readonly from: Sequence;
  readonly runtime: Runtime;
}

/**
 * Reports to a producer which data this mirror has on disk, until the link ends. Each report covers everything since the previous one.
 *
 * The data is read back, mostly from memory, because a copy may have holes, and because it may have been stored by an earlier process.
 */
export async function acknowledge({ log, link, from, runtime }: Acknowledging): Promise<void> {
  const ended = new AbortController();
  void link.ended.then(() => ended.abort());
  const { signal } = ended;
  let run = { from, next: from };
  try {
    while (!signal.aborted) {
      const longer = await extended(run, log);
      if (longer === undefined) {
        await sleep(runtime, READ_AGAIN_MS, { signal });
        continue;
      }
      run = longer;
      await link.sendEncoded(encodeStored(run), { signal });
      await log.reaches(run.next, { signal });
      // One disk sync may store many blocks.
      await new Promise<void>((resolve) => runtime.yieldTo(resolve));
    }
  } catch (error) {
    if (!isEnd(error)) throw error;
  }
}

/** Adds the next blocks to a run, or begins another one after a hole. Returns undefined after a read error that may still pass. */
async function extended(before: StoredRun, log: ServedLog): Promise<StoredRun | undefined> {
  const { first: kept } = log.extent;
  // Retention may have removed data that was not reported yet.
  let run = kept > before.next ? { from: kept, next: kept } : before;
  const found = await readBlocks(log, run.next);
  if ('first' in found)
    return log.failedReads.add(found) ? { from: found.next, next: found.next } : undefined;
  for (const { first, next } of found) run = { from: first > run.next ? first : run.from, next };
  return run;
}

/** Whether an error only means that the link or the copy was closed. */
function isEnd(error: unknown): boolean {
  if (error instanceof LogStorageError) return error.reason === 'closed';
  return error instanceof LinkEndedError || error instanceof AbortedError;
}
