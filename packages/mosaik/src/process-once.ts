import type { CellDefinition, Space, SpaceParts, Transaction } from '@mosaik/collections';
import { spaceRuntimes } from '@mosaik/collections/definitions';
import {
  ClosedError,
  InvalidArgumentError,
  jitter,
  MosaikError,
  type Runtime,
  requireFinished,
  requireInteger,
  sleep,
  systemRuntime,
  type WaitOptions,
} from '@mosaik/primitives';
import type { Cursor, LogReplacedError, Replay, ReplayedDatum, ReplayFrom, ReplayGap } from '@mosaik/store';

const DEFAULT_MAX_RECORDS = 64;
/** Number of successful transactions after which batches that had to shrink are doubled again. */
const TRANSACTIONS_BEFORE_GROWTH = 64;
/** Range of the average interval at which a standby checks whether another process still advances the cursor, in ms. */
const CHECK_MIN_MS = 100;
const CHECK_MAX_MS = 500;
/** Shortest interval for each log, in ms. A check decodes the cursor, and a needless takeover opens all logs. */
const CHECK_MS_PER_LOG = 5;
/** Time after which a standby opens a replay anyway. It may reach logs that the other process cannot read. */
const STANDBY_MAX_MS = 15_000;
/**
 * On a quiet stream, a process keeps its replay if another one has applied the same records first. It stands by if that happens more often than at
 * this interval on average, in ms, or more than {@link RACES_MAX} times in quick succession.
 */
const RACE_EVERY_MS = 400;
const RACES_MAX = 5;
/** Number of logs from which the cursor is a considerable part of a command. */
const MANY_LOGS = 500;

/** Options of {@link processOnce}. */
export interface ProcessOnceOptions extends WaitOptions {
  /**
   * Maximum number of records in a transaction. Fewer if their changes exceed the size of a command. Each transaction waits for the previous one, so a
   * larger value increases the rate. It also blocks the event loop for longer. Default 64.
   */
  readonly maxRecords?: number | undefined;
}

/** A space that contains the position of {@link processOnce} in a cell with the name `cursor`. */
export type ProgressParts = SpaceParts & { readonly cursor: CellDefinition<Cursor> };

/** The part of the space that this file uses. The types of a generic space cannot be resolved here. */
type ProgressSpace = Space<{ readonly cursor: CellDefinition<Cursor> }>;
type Apply<Out> = (record: ReplayedDatum<Out> | ReplayGap, transaction: unknown) => void;

/**
 * Applies each datum of a retained stream exactly once to a space, even if processes crash. The position in the stream is stored in the same
 * transactions as the changes. Several nodes may run this at the same time for the same space: each datum still counts once. One of them
 * does the work, and another one takes over within about a second if it stops.
 *
 * If a log has been replaced and no node retains it, `apply` receives a gap without an end, and the other logs continue.
 *
 * Runs until `signal` is aborted, and then resolves. Rejects when `apply` throws, the replay fails or the space is closed; a further call then continues with the same record.
 *
 * @param replay starts a replay, such as `(from) => node.store.replay(Payments, { from })`.
 * @param apply changes the collections of the transaction. It must be synchronous. It can run several times for a record, so it must have no other
 * effects.
 */
export async function processOnce<Out, Parts extends ProgressParts>(
  replay: (from: ReplayFrom) => Replay<Out>,
  space: Space<Parts>,
  apply: (record: ReplayedDatum<Out> | ReplayGap, transaction: Transaction<Parts>) => void,
  options: ProcessOnceOptions = {},
): Promise<void> {
  const { signal } = options;
  const limit = requireInteger('maxRecords', 1, options.maxRecords ?? DEFAULT_MAX_RECORDS);
  const progress = space as unknown as ProgressSpace;
  const processing = { replay, progress, apply: apply as Apply<Out>, signal, limit, maxRecords: limit };
  const runtime = spaceRuntimes.get(space) ?? systemRuntime;
  try {
    let checkMs = CHECK_MIN_MS;
    while (signal?.aborted !== true) {
      const end = await applyReplay(runtime, processing);
      if (end === 'overtaken') checkMs = await standBy(runtime, processing, checkMs);
    }
  } catch (thrown) {
    // An aborted transaction may still take effect. Its position is then stored, too.
    const code = (thrown as MosaikError | undefined)?.code;
    if (!signal?.aborted || (code !== 'ERR_ABORTED' && code !== 'ERR_COMMAND_ABORTED')) throw thrown;
  }
}

/** The state of one call of {@link processOnce}. */
interface Processing<Out> {
  readonly replay: (from: ReplayFrom) => Replay<Out>;
  readonly progress: ProgressSpace;
  readonly apply: Apply<Out>;
  readonly signal: AbortSignal | undefined;
  /** Upper limit of `maxRecords`. */
  readonly limit: number;
  maxRecords: number;
}

/** Applies records from the stored cursor on, until another process has applied them first, or a new replay is needed. */
async function applyReplay<Out>(
  runtime: Runtime,
  processing: Processing<Out>,
): Promise<'overtaken' | 'ended'> {
  const { replay, progress, apply, signal, limit, maxRecords } = processing;
  const saved = await savedCursorOf(progress, signal);
  await using records = replay(saved?.value ?? 'start');
  if (saved?.value !== undefined) requireSameStart(records.cursor, saved.value);
  using _watch = closeWithSpace(records, progress);
  let position = saved?.version;
  let transactions = 0;
  const mayRace = limitRaces(runtime);
  for await (const { news, cursor } of batchesOf(records, { signal, maxRecords })) {
    const applied = await progress
      .transact(
        (transaction) => {
          if (transaction.cursor.entry()?.version !== position) return false;
          for (const record of news) requireFinished('apply', apply(record, transaction));
          transaction.cursor.set(cursor);
          return true;
        },
        { signal },
      )
      .catch((thrown: MosaikError | undefined) => {
        // The stored cursor shows whether the transaction was applied.
        if (thrown?.code === 'ERR_SESSION_EXPIRED' || thrown?.code === 'ERR_RESULT_FORGOTTEN')
          return undefined;
        if (thrown?.code !== 'ERR_COMMAND_TOO_LARGE') throw thrown;
        if (news.length === 1) throw tooLargeError(cursor, thrown);
        processing.maxRecords = Math.ceil(news.length / 2);
        return undefined;
      });
    if (applied === undefined) break;
    if (!applied.value) {
      const stored = progress.cursor.entry();
      if (!mayRace() || !isSamePlace(stored?.value, cursor)) return 'overtaken';
      position = stored?.version;
      continue;
    }
    position = applied.version;
    // A few large records must not limit the rate for ever.
    if (maxRecords === limit || ++transactions < TRANSACTIONS_BEFORE_GROWTH) continue;
    processing.maxRecords = Math.min(limit, 2 * maxRecords);
    break;
  }
  return 'ended';
}

/** Returns a function that counts a lost race for a batch, and returns whether they are still rare. See {@link RACE_EVERY_MS}. */
function limitRaces(runtime: Runtime): () => boolean {
  let paidUntilMs = runtime.now();
  return () => {
    const nowMs = runtime.now();
    paidUntilMs = Math.max(paidUntilMs, nowMs - RACES_MAX * RACE_EVERY_MS) + RACE_EVERY_MS;
    return paidUntilMs <= nowMs;
  };
}

/** Whether two replays continue with the same records. They may list their logs in different orders. */
function isSamePlace(stored: Cursor | undefined, own: Cursor): boolean {
  const textOf = ({ positions }: Cursor): string =>
    positions
      .map(({ producer, log, next, isOver = false }) => `${producer}/${log}/${next}/${isOver}`)
      .sort()
      .join();
  return stored !== undefined && textOf(stored) === textOf(own);
}

/**
 * Waits while another process advances the cursor. Each new replay opens all logs, and may fetch megabytes.
 *
 * Returns the interval of the checks for the next call. It grows after a takeover, because a further call shows that the other process had only paused.
 */
async function standBy(
  runtime: Runtime,
  { progress, signal }: Pick<Processing<unknown>, 'progress' | 'signal'>,
  checkMs: number,
): Promise<number> {
  const endMs = runtime.now() + STANDBY_MAX_MS;
  let seen: { readonly version: unknown; readonly value: Cursor | undefined } | undefined;
  while (runtime.now() < endMs) {
    const byLogsMs = Math.min(CHECK_MAX_MS, (seen?.value?.positions.length ?? 0) * CHECK_MS_PER_LOG);
    await sleep(runtime, jitter(runtime, Math.max(checkMs, byLogsMs)), { signal });
    if (progress.why().code === 'closed') break;
    const entry = progress.cursor.entry();
    if (entry?.version === seen?.version) return Math.min(CHECK_MAX_MS, 2 * checkMs);
    seen = entry;
  }
  return Math.max(CHECK_MIN_MS, checkMs / 2);
}

function tooLargeError({ positions }: Cursor, cause: MosaikError): MosaikError {
  const remedy =
    positions.length < MANY_LOGS
      ? 'Write less for each record, or raise consensus.maxCommandBytes on all members'
      : `The cursor lists ${positions.length} logs of about 130 bytes each. Raise consensus.maxCommandBytes on all members, and give producers permanent keys and logs on disk`;
  return new MosaikError(
    cause.code,
    `processOnce cannot store the changes of one record together with its cursor. ${remedy}. Cause: ${cause.message}`,
    { cause },
  );
}

async function savedCursorOf(progress: ProgressSpace, signal: AbortSignal | undefined) {
  if (progress.why().code === 'closed') throw new ClosedError('the space is closed');
  await progress.fresh({ signal });
  return progress.cursor.entry();
}

/** @throws {InvalidArgumentError} when a replay would deliver data before the saved cursor. */
function requireSameStart(start: Cursor, saved: Cursor): void {
  const nextOf = new Map(start.positions.map(({ producer, log, next }) => [`${producer}/${log}`, next]));
  const isIgnored = saved.positions.length > 0 && nextOf.size === 0;
  if (
    !isIgnored &&
    saved.positions.every(({ producer, log, next }) => (nextOf.get(`${producer}/${log}`) ?? next) >= next)
  )
    return;
  throw new InvalidArgumentError(
    'replay',
    'must begin at the cursor that it receives',
    'a replay that begins earlier',
    {
      remedy:
        'Pass it on: (from) => node.store.replay(stream, { from }). To begin elsewhere, change the cell "cursor" of the space',
    },
  );
}

/** Records that are applied in one transaction. */
interface Batch<Out> {
  readonly news: readonly (ReplayedDatum<Out> | ReplayGap)[];
  /** Position after the records. */
  readonly cursor: Cursor;
}

async function* batchesOf<Out>(
  records: Replay<Out>,
  options: WaitOptions & { readonly maxRecords: number },
): AsyncGenerator<Batch<Out>, void, void> {
  try {
    for await (const batch of records.recordBatches(options)) {
      const news = batch.filter((record) => record.type !== 'caughtUp');
      if (news.length > 0) yield { news, cursor: records.cursor };
    }
  } catch (thrown) {
    if ((thrown as MosaikError).code !== 'ERR_LOG_REPLACED') throw thrown;
    yield endOfLog(records.cursor, thrown as LogReplacedError);
  }
}

/** Reports the rest of a replaced log as a gap, and ends the log in the cursor. Otherwise each further replay would fail, too. */
function endOfLog(cursor: Cursor, error: LogReplacedError): Batch<never> {
  const { producer, log } = error.identity;
  const ended = cursor.positions.find((position) => position.producer === producer && position.log === log);
  if (ended === undefined) throw error;
  // A cursor lists ended logs from the oldest to the newest.
  const positions = [
    ...cursor.positions.filter((position) => position !== ended),
    { ...ended, isOver: true },
  ];
  return {
    news: [{ type: 'gap', producer, log, from: ended.next, to: undefined }],
    cursor: { ...cursor, positions },
  };
}

/** Closes a replay when the space is closed or reverted, or its member has failed. Otherwise only the next record would reveal that. */
function closeWithSpace(records: AsyncDisposable, { cursor }: ProgressSpace): Disposable {
  const changes = cursor.changes();
  const follow = async (): Promise<void> => {
    try {
      for (let next = await changes.next(); next.done !== true; next = await changes.next())
        if (next.value.type === 'reverted') return;
    } finally {
      await records[Symbol.asyncDispose]();
    }
  };
  // The caller also closes the replay, and receives its error.
  follow().catch(() => {});
  return { [Symbol.dispose]: () => void changes.return?.() };
}
