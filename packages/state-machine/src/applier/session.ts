import { type ByteReader, type ByteWriter, IndexedQueue, invariant } from '@mosaik/primitives';
import type { LogIndex } from '@mosaik/raft';
import { bytesOf, StoredError, type StoredResult, sizeOf } from './stored-result.ts';

/** The outcomes of commands of one session that were applied one after the other. */
export interface SettledRun {
  /** Index of the log entry with which the commands were applied. */
  readonly index: LogIndex;
  /** The number that the first command had as `ApplyContext.sequence`. */
  readonly sequence: number;
  readonly results: readonly StoredResult[];
}

interface KeptRun {
  /** Has its own array, from which dropped results are removed. */
  readonly run: SettledRun & { readonly results: StoredResult[] };
  /** Sequence number of the first command in its session. */
  readonly first: number;
  /** Size of the outcomes that were not dropped. */
  bytes: number;
}

/** Encoded kinds of outcomes. 0 and 1 were those without a sequence number. */
const APPLIED = 2;
const FAILED = 3;

/** Limits for the stored results of one session. Beyond them, the oldest results are dropped. */
export interface ResultLimits {
  readonly maxResults: number;
  readonly maxResultBytes: number;
}

/** Number of bytes that are added to the size of each outcome. */
const OVERHEAD_BYTES = 16;

/** The replicated data of one session. */
export class Session {
  /** Index of the last entry with a record of this session. */
  lastIndex: LogIndex;
  /** Timestamp of that entry, in ms. */
  lastMs: number;
  /** Sequence number of the first command whose outcome is stored. Earlier ones are settled or dropped. */
  #first: number;
  /** Sequence number of the command that must be applied next. */
  #next: number;
  /** Invariant: the runs with the commands from `#first` up to `#next`, in order. Only the first run can have earlier commands. */
  readonly #kept = new IndexedQueue<KeptRun>();
  #bytes = 0;

  constructor(index: LogIndex, nowMs: number, next = 1) {
    this.lastIndex = index;
    this.lastMs = nowMs;
    this.#first = next;
    this.#next = next;
  }

  get next(): number {
    return this.#next;
  }

  /** Size of the stored outcomes. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Returns the run of a command before `next` and its position in it, or undefined if its outcome is no longer stored. */
  find(sequence: number): { readonly run: SettledRun; readonly place: number } | undefined {
    invariant(sequence < this.#next, 'the command has not been applied yet');
    if (sequence < this.#first) return undefined;
    let [low, high] = [0, this.#kept.length - 1];
    while (low < high) {
      const middle = (low + high + 1) >>> 1;
      if (this.#keptAt(middle).first <= sequence) low = middle;
      else high = middle - 1;
    }
    const { run, first } = this.#keptAt(low);
    return { run, place: sequence - first };
  }

  /** Stores the outcomes of the next commands. */
  settle(run: SettledRun, { maxResults, maxResultBytes }: ResultLimits): void {
    this.#keep(run);
    this.forgetUpTo(this.#next - 1 - maxResults);
    while (this.#bytes > maxResultBytes) this.forgetUpTo(this.#first);
  }

  /** Drops the outcomes up to a sequence number, as they will not be requested again. */
  forgetUpTo(sequence: number): void {
    const upTo = Math.min(sequence, this.#next - 1);
    while (this.#first <= upTo) {
      const kept = this.#keptAt(0);
      const { results } = kept.run;
      const isLast = upTo >= kept.first + results.length - 1;
      const bytes = isLast ? kept.bytes : dropAt(results, this.#first - kept.first);
      kept.bytes -= bytes;
      this.#bytes -= bytes;
      this.#first = isLast ? kept.first + results.length : this.#first + 1;
      if (isLast) this.#kept.shift();
    }
  }

  #keep({ index, sequence, results }: SettledRun): void {
    let bytes = 0;
    for (const result of results) bytes += sizeOf(result) + OVERHEAD_BYTES;
    this.#kept.push({ run: { index, sequence, results: results.slice() }, first: this.#next, bytes });
    this.#next += results.length;
    this.#bytes += bytes;
  }

  #keptAt(place: number): KeptRun {
    return this.#kept.at(place) as KeptRun;
  }

  write(writer: ByteWriter): void {
    writer.varint(this.lastIndex);
    writer.varint(this.lastMs);
    writer.varint(this.#next);
    writer.varint(this.#next - this.#first);
    for (let at = 0; at < this.#kept.length; at++) {
      const { run, first } = this.#keptAt(at);
      for (let place = Math.max(0, this.#first - first); place < run.results.length; place++) {
        const result = run.results[place];
        writer.byte(result instanceof StoredError ? FAILED : APPLIED);
        writer.varint(run.index);
        writer.varint(run.sequence + place);
        writer.sized(bytesOf(result));
      }
    }
  }

  /** @throws {DecodeError} */
  static read(reader: ByteReader): Session {
    const [lastIndex, lastMs, next] = [reader.varint(), reader.varint(), reader.varint()];
    const runs: KeptRun['run'][] = [];
    let count = 0;
    for (let left = reader.count(3); left > 0; left--) {
      const kind = reader.byte();
      const index = reader.varint() as LogIndex;
      const sequence = kind === APPLIED || kind === FAILED ? reader.varint() : undefined;
      const bytes = reader.sized().slice();
      // Without its number, a result counts as dropped. Later results always have one.
      if (sequence === undefined) continue;
      const result = kind === FAILED ? new StoredError(bytes) : bytes;
      const last = runs.at(-1);
      if (last?.index === index && last.sequence + last.results.length === sequence)
        last.results.push(result);
      else runs.push({ index, sequence, results: [result] });
      count++;
    }
    const session = new Session(lastIndex as LogIndex, lastMs, next - count);
    for (const run of runs) session.#keep(run);
    return session;
  }
}

/** Releases one result of a run that is kept, which may be large. Returns its size. */
function dropAt(results: StoredResult[], place: number): number {
  const bytes = sizeOf(results[place]) + OVERHEAD_BYTES;
  results[place] = undefined;
  return bytes;
}
