import type { CellDefinition, Space, SpaceParts, Transaction } from '@mosaik/collections';
import { ClosedError, type MosaikError, type WaitOptions } from '@mosaik/primitives';
import type { Cursor, Replay, ReplayedDatum, ReplayFrom, ReplayGap } from '@mosaik/store';

/** Maximum number of records in a transaction. Fewer if their changes exceed the size of a command. */
const BATCH_RECORDS = 64;

/** A space that contains the position of {@link processOnce} in a cell with the name `cursor`. */
export type ProgressParts = SpaceParts & { readonly cursor: CellDefinition<Cursor> };

/** The part of the space that this file uses. The types of a generic space cannot be resolved here. */
type ProgressSpace = Space<{ readonly cursor: CellDefinition<Cursor> }>;

/**
 * Applies each datum of a retained stream exactly once to a space, even if processes crash. The position in the stream is stored in the same
 * transactions as the changes. Several nodes may run this at the same time for the same space: each datum still counts once.
 *
 * Runs until `signal` is aborted. Rejects when `apply` throws, the replay fails or the space is closed; a further call then continues with the same record.
 *
 * @param replay starts a replay, such as `(from) => node.store.replay(Payments, { from })`.
 * @param apply changes the collections of the transaction. It can run several times for a record, so it must have no other effects.
 */
export async function processOnce<Out, Parts extends ProgressParts>(
  replay: (from: ReplayFrom) => Replay<Out>,
  space: Space<Parts>,
  apply: (record: ReplayedDatum<Out> | ReplayGap, transaction: Transaction<Parts>) => void,
  { signal }: WaitOptions = {},
): Promise<void> {
  const progress = space as unknown as ProgressSpace;
  let maxRecords = BATCH_RECORDS;
  while (signal?.aborted !== true) {
    if (progress.why().code === 'closed') throw new ClosedError('the space is closed');
    await progress.fresh({ signal });
    const saved = progress.cursor.entry();
    await using records = replay(saved?.value ?? 'start');
    using _watch = closeWithSpace(records, progress);
    let position = saved?.version;
    for await (const batch of records.recordBatches({ signal, maxRecords })) {
      const news = batch.filter((record) => record.type !== 'caughtUp');
      if (news.length === 0) continue;
      const { cursor } = records;
      const applied = await progress
        .transact(
          (transaction) => {
            if (transaction.cursor.entry()?.version !== position) return false;
            for (const record of news) apply(record, transaction as unknown as Transaction<Parts>);
            transaction.cursor.set(cursor);
            return true;
          },
          { signal },
        )
        .catch((thrown: MosaikError) => {
          if (thrown.code !== 'ERR_COMMAND_TOO_LARGE' || news.length === 1) throw thrown;
          maxRecords = Math.ceil(news.length / 2);
          return undefined;
        });
      // Continue with smaller transactions, or after the data that another process has applied.
      if (applied?.value !== true) break;
      position = applied.version;
    }
  }
}

/** Closes a replay when the space is closed. Otherwise only the next record would reveal that. */
function closeWithSpace(records: AsyncDisposable, { cursor }: ProgressSpace): Disposable {
  const changes = cursor.changes();
  const follow = async (): Promise<void> => {
    while ((await changes.next()).done !== true);
    await records[Symbol.asyncDispose]();
  };
  // The caller also closes the replay, and receives its error.
  follow().catch(() => {});
  return { [Symbol.dispose]: () => void changes.return?.() };
}
