import type { JobStore, Writer } from '@mosaik/collections/extension';
import type { Sender } from './ordered-sender.ts';

/** Number of jobs that one command changes in a near group. */
const BATCH = 1_000;

interface ChangeAllOptions {
  readonly writer: Writer;
  readonly sender: Sender;
  readonly signal: AbortSignal | undefined;
}

/** Changes all jobs in certain states, with as many commands as needed. Returns their number. */
export type ChangeAll = (options: ChangeAllOptions) => Promise<number>;

/** Starts the failed jobs again. */
export async function retryAll({ writer, sender, signal }: ChangeAllOptions): Promise<number> {
  const retry = async (max: number) =>
    (await sender.run([{ type: 'retryJobs', id: null, max }], { signal })).results[0];
  const max = batchOf(writer);
  const first = await retry(max);
  let count = first?.changed ?? 0;
  let sum = count;
  // Jobs that fail again are placed behind those that are left. Without this limit, the call could retry them forever.
  const limit = sum + (first?.left ?? Number.POSITIVE_INFINITY);
  while (count === max && sum < limit) {
    count = (await retry(Math.min(max, limit - sum)))?.changed ?? 0;
    sum += count;
  }
  return sum;
}

/** Deletes the jobs that wait. Ends with a command after which there are none. */
export async function drainAll({ writer, sender, signal }: ChangeAllOptions): Promise<number> {
  let expected: number | undefined;
  let max = batchOf(writer);
  let sum = 0;
  let left = Number.POSITIVE_INFINITY;
  while (true) {
    const count = (await sender.run([{ type: 'drainJobs', max }], { signal })).results[0]?.changed ?? 0;
    sum += count;
    if (count < max) return sum;
    const before = left;
    left = (writer.store as JobStore).table.drainable;
    expected ??= sum + left;
    // Other nodes may add jobs almost as fast as these commands delete them. Larger ones end the call, but delay other commands for longer.
    if (sum > expected && before - left < max / 2) max *= 2;
  }
}

/** A transaction is over before a second operation could follow. */
function batchOf({ live }: Writer): number {
  return live === undefined ? Number.MAX_SAFE_INTEGER : BATCH * live.batchesPerRoundTrip;
}
