import type { DatumRecord, Epoch, Gap } from '@mosaik/streams';
import type { Cursor, ReplayRecord } from '../../src/index.ts';
import type { Tally } from './members.ts';

/** Data of the swarm. Each datum is unique. */
export interface Parcel {
  readonly from: string;
  readonly index: number;
}

/** The expected content of one log, by its producer. */
export class LogBook {
  readonly log: Epoch;
  /** The data that was last written at each offset. Durable data is never written again. */
  readonly given: Parcel[] = [];
  /** All lower offsets were acknowledged. */
  acknowledged = 0;
  /** Number of the newest data that all nodes keep. */
  readonly maxItems: number;
  /** Its producer has begun another log. */
  isDead = false;

  constructor(log: Epoch, maxItems: number) {
    this.log = log;
    this.maxItems = maxItems;
  }

  /** A new process continues the log. Data that was not durable may be gone, but no acknowledged data. */
  resume(next: number): void {
    if (next < this.acknowledged)
      throw new Error(`${this.acknowledged} data were acknowledged, and ${next} are left`);
    this.given.length = next;
  }

  /** Everything can still be read, because no lower offset was removed yet. */
  get removableBelow(): number {
    return Math.max(0, this.given.length - this.maxItems);
  }
}

/** The data that one life of a consumer received, and its start. */
export interface Life {
  readonly cursor: Cursor | undefined;
  /** It began at the start of all logs. */
  readonly isFromStart: boolean;
  readonly records: ReplayRecord<Parcel>[];
  /** What a consumer of the stream received in the same life. */
  readonly live: (DatumRecord<Parcel> | Gap)[];
  /** The cursor that was saved last, after this number of records. */
  saved?: { readonly cursor: Cursor; readonly after: number };
}

/** Progress of a life with one log. */
interface Seen {
  next: number | undefined;
  isOver: boolean;
}

/**
 * Compares the data that a consumer received in one life with the written data: each log in order, each datum once and unchanged, and missing data
 * only where a gap was reported and retention allows it. Returns the progress in each log.
 */
export function checkLife(life: Life, books: ReadonlyMap<Epoch, LogBook>): Map<Epoch, Seen> {
  const seen = new Map<Epoch, Seen>();
  for (const { log, next, isOver } of life.cursor?.positions ?? [])
    seen.set(log, { next, isOver: isOver === true });
  let marks = 0;
  for (const [index, record] of life.records.entries()) {
    if (index === life.saved?.after) checkCursor(life.saved.cursor, seen);
    if (record.type === 'caughtUp') {
      marks++;
      continue;
    }
    const book = books.get(record.log);
    if (book === undefined) throw new Error(`a log that nobody wrote: ${record.log}`);
    const known = seen.get(record.log) ?? { next: undefined, isOver: false };
    seen.set(record.log, known);
    follow(record, known, book, life);
  }
  if (marks > 1) throw new Error('caught up twice');
  return seen;
}

/**
 * Compares the data that a consumer of the stream received in one life with the written data: everything from the first datum on, once, unchanged and
 * in order, or a gap in its place. Returns the end of the data from each log.
 */
export function checkLive({ live }: Life, books: ReadonlyMap<Epoch, LogBook>): ReadonlyMap<Epoch, number> {
  const ends = new Map<Epoch, number>();
  for (const record of live) {
    const { epoch } = record;
    const book = books.get(epoch);
    if (book === undefined) throw new Error(`live data of a log that nobody wrote: ${epoch}`);
    const at = record.type === 'gap' ? record.from : record.sequence;
    const expected = ends.get(epoch) ?? at;
    if (at !== expected) throw new Error(`a live ${record.type} at ${at} of ${epoch}, not at ${expected}`);
    ends.set(epoch, endOf(record, book));
  }
  return ends;
}

/** The end of live data or of a gap, which must be right. */
function endOf(record: DatumRecord<Parcel> | Gap, { given, isDead }: LogBook): number {
  if (record.type === 'gap') {
    if (record.to === undefined && !isDead)
      throw new Error(`the epoch ${record.epoch} is claimed to be over, and is not`);
    return record.to ?? record.from;
  }
  const { epoch, sequence, datum } = record;
  if (JSON.stringify(given[sequence]) !== JSON.stringify(datum))
    throw new Error(`at ${sequence} of ${epoch} came ${JSON.stringify(datum)}, which was not kept`);
  return sequence + 1;
}

/** A cursor has to cover exactly the received data. */
function checkCursor({ positions }: Cursor, seen: ReadonlyMap<Epoch, Seen>): void {
  for (const [log, { next }] of seen) {
    const claimed = positions.find((position) => position.log === log)?.next;
    if (claimed !== next)
      throw new Error(`a cursor says ${claimed} of ${log} after everything below ${next} was seen`);
  }
}

function follow(
  record: Exclude<ReplayRecord<Parcel>, { readonly type: 'caughtUp' }>,
  known: Seen,
  book: LogBook,
  { isFromStart }: Life,
): void {
  const at = record.type === 'gap' ? record.from : record.offset;
  const latest = known.next ?? (isFromStart ? book.removableBelow : Number.POSITIVE_INFINITY);
  // An ended log continues if a mirror with more of it becomes reachable, but it does not end twice in a row.
  if (known.isOver && record.type === 'gap' && record.to === undefined)
    throw new Error(`the log ${record.log} has ended twice at ${at}`);
  known.isOver = false;
  if (at > latest || at < (known.next ?? 0))
    throw new Error(`${record.type} at ${at} of ${record.log}, not at ${latest}`);
  if (record.type === 'gap') {
    followGap(record, known, book);
    return;
  }
  const parcel = book.given[record.offset];
  if (JSON.stringify(parcel) !== JSON.stringify(record.datum))
    throw new Error(`at ${at} ${JSON.stringify(parcel)} was kept, ${JSON.stringify(record.datum)} came`);
  known.next = record.offset + 1;
}

function followGap({ from, to }: { from: number; to: number | undefined }, known: Seen, book: LogBook): void {
  if (to === undefined) {
    if (!book.isDead) throw new Error(`the log ${book.log} is claimed to be over, and is not`);
    known.isOver = true;
    known.next = from;
    return;
  }
  if (to <= from) throw new Error(`a gap from ${from} to ${to}`);
  if (to > book.removableBelow)
    throw new Error(`a gap up to ${to}, though everything from ${book.removableBelow} on is kept`);
  known.next = to;
}

/** Checks the data of a log in a view: everything once, and all of it if nothing was removed. */
export function checkTally(tally: Tally, { log, given, maxItems }: LogBook): void {
  if (tally.misplaced > 0) throw new Error(`${tally.misplaced} of ${log} were applied again`);
  const seen = given.slice(0, tally.next);
  const sum = seen.reduce((total, { index }) => total + index, 0);
  if (tally.count > seen.length) throw new Error(`${tally.count} of ${log} were applied, of ${seen.length}`);
  if (Number.isFinite(maxItems)) return;
  if (tally.count !== tally.next || tally.sum !== sum)
    throw new Error(`of ${log} ${tally.count} were applied up to ${tally.next}, ${tally.sum} and not ${sum}`);
}
