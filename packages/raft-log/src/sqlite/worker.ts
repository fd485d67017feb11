/**
 * The worker thread that writes logs. SQLite is synchronous, and an fsync takes milliseconds, which would delay
 * heartbeats on the main thread. All operations that arrived while the disk was busy are written in one transaction.
 * Reads run in small steps between the transactions.
 */
import { createLog, invariant, systemRuntime } from '@mosaik/primitives';
import {
  FileTurns,
  killAtFailpoint,
  type Reply,
  sendReplies,
  serve,
  type WorkerRequest,
} from '@mosaik/sqlite';
import { failureOf, type LogFailure } from './failure.ts';
import { LogDatabase } from './log-database.ts';
import type { LogWork, OpenWork, QuarantineWork, Value, WorkerWork } from './messages.ts';
import { quarantine } from './quarantine.ts';
import { WaitingReads } from './waiting-reads.ts';

type LogReply = Reply<Value, LogFailure>;
/** An operation on an open log, with the number of the log. */
type OwnWork = { readonly log: number } & LogWork;

/** A full disk is tried again after this time, in ms. */
const RETRY_MS = 1_000;
/** Fraction of the stalled logs that each retry covers. They take turns, because they may be on different disks. */
const RETRIED_SHARE = 1 / 5;
/** Smaller buffers are copied, because the time of a message grows with the square of the number of its transferred buffers. */
const TRANSFERRED_BYTES_MIN = 1_024;

const logs = new Map<number, LogDatabase>();
/** Requests that wait because the disk of their log is full. To the group, this is the same as a slow disk. */
const stalled = new Map<number, WorkerRequest<WorkerWork>[]>();
/** The reads of each log that has some. Invariant: none of these logs is stalled. */
const reading = new Map<number, WaitingReads>();
const messages = createLog('groups');
let isRetryScheduled = false;

const turns = new FileTurns<WorkerRequest<WorkerWork>>({
  fileOf: ({ work }) => work.log,
  isSlow: ({ work: { kind } }) => kind === 'open' || kind === 'close' || kind === 'quarantine',
  run(log, requests) {
    const waiting = stalled.get(log);
    waiting?.push(...requests);
    if (waiting === undefined) run(log, requests);
    // Otherwise the member would report that its disk does not respond.
    else if (requests.some(({ work }) => work.kind === 'close')) retry(log);
  },
  step: readSome,
});

serve<WorkerWork>((requests) => turns.take(requests));

function send(replies: readonly LogReply[]): void {
  sendReplies(replies, replies.flatMap(buffersOf));
}

function run(log: number, requests: readonly WorkerRequest<WorkerWork>[]): void {
  const reads = reading.get(log) ?? new WaitingReads();
  send(answer(log, reads.admit(requests)));
  // A read may need entries that the full disk has not taken yet.
  stalled.get(log)?.push(...reads.takeAll());
  if (reads.isEmpty) reading.delete(log);
  else reading.set(log, reads);
  scheduleRetry();
}

/** Tries a few stalled logs again, and all others if one of them has found room. */
function scheduleRetry(): void {
  if (isRetryScheduled || stalled.size === 0) return;
  isRetryScheduled = true;
  systemRuntime.setTimer(RETRY_MS, () => {
    isRetryScheduled = false;
    const others = [...stalled.keys()];
    const tried = others.splice(0, Math.ceil(RETRIED_SHARE * others.length));
    for (const log of tried) retry(log);
    if (tried.some((log) => !stalled.has(log))) for (const log of others) retry(log);
    turns.take([]);
  });
}

/** Runs the requests that wait for room on the disk. */
function retry(log: number): void {
  const waiting = stalled.get(log);
  stalled.delete(log);
  if (waiting !== undefined) run(log, waiting);
}

/** Runs one step of a read of each log. Returns whether more are left. */
function readSome(): boolean {
  const replies: LogReply[] = [];
  for (const [log, reads] of reading) {
    reads.advance(({ id, work }) => {
      const step = databaseOf(log).readSome(work);
      if ('rest' in step) return { id, work: { log, ...step.rest } };
      replies.push({ id, ...step });
      return undefined;
    });
    if (reads.isEmpty) reading.delete(log);
  }
  send(replies);
  return reading.size > 0;
}

function databaseOf(log: number): LogDatabase {
  const database = logs.get(log);
  invariant(database !== undefined, 'the log is not open');
  return database;
}

function answer(log: number, requests: readonly WorkerRequest<WorkerWork>[]): readonly LogReply[] {
  const replies: LogReply[] = [];
  let works: WorkerRequest<OwnWork>[] = [];
  for (const { id, work } of requests) {
    if (work.kind === 'open' || work.kind === 'quarantine') {
      replies.push(doAlone(log, { id, work }));
      continue;
    }
    works.push({ id, work });
    if (work.kind !== 'close') continue;
    replies.push(...doAll(log, works));
    works = [];
    logs.get(log)?.close();
    logs.delete(log);
  }
  if (works.length > 0) replies.push(...doAll(log, works));
  return replies;
}

function doAlone(log: number, { id, work }: WorkerRequest<OpenWork | QuarantineWork>): LogReply {
  try {
    if (work.kind === 'quarantine') return { id, value: quarantine(work, killAtFailpoint(work.killAt)) };
    const database = new LogDatabase(work);
    logs.set(log, database);
    return { id, value: database.opened };
  } catch (thrown) {
    return { id, failure: failureOf(thrown) };
  }
}

function doAll(log: number, requests: readonly WorkerRequest<OwnWork>[]): readonly LogReply[] {
  const database = databaseOf(log);
  const results = database.run(requests.map(({ work }) => work));
  if (results === undefined) {
    stalled.set(log, [...requests]);
    if (!database.isFull)
      messages.alert(
        'the disk is full, and this member of a group waits until it has room: %s',
        database.path,
      );
    database.isFull = true;
    return [];
  }
  database.isFull = false;
  return results.map((result, at) => ({ id: (requests[at] as WorkerRequest<OwnWork>).id, ...result }));
}

/** Buffers of a reply that can be transferred instead of copied. */
function buffersOf(reply: LogReply): ArrayBuffer[] {
  if (!('value' in reply) || !Array.isArray(reply.value)) return [];
  const chunks = reply.value as readonly Uint8Array<ArrayBuffer>[];
  return chunks
    .filter(
      ({ buffer, byteLength }) => buffer.byteLength === byteLength && byteLength >= TRANSFERRED_BYTES_MIN,
    )
    .map(({ buffer }) => buffer);
}
