import {
  Closable,
  createEventStream,
  createLog,
  DONE,
  type EventSource,
  iteratorOf,
  readableOf,
  requireKnownOptions,
  requireWaitOptions,
  type TimeSlices,
  toError,
  traceParent,
  type WaitOptions,
} from '@mosaik/primitives';
import { type DatumDecoder, datumDecoder, type StreamDefinition } from '../definition.ts';
import type { BlockCursor } from '../wire/block-reader.ts';
import { NONE, type Take, WaitingReads } from './waiting-reads.ts';

const log = createLog('streams');

const BATCH_MAX = 256;
/** Number of datums and gaps between two readings of the clock. Each KiB counts as one more datum. */
const CLOCK_EVERY = 64;
/** The same number after a pause. It then doubles with each reading, because the application may take milliseconds for a datum. */
const CLOCK_EVERY_MIN = 8;

/** The received data, in the order in which it is read. */
interface ReadableQueue<Place, Gap, Mark> {
  readonly isClosed: boolean;
  /**
   * Moves to the next datum, gap or mark. For a datum it returns a cursor, which is valid until the next call, so that no object is created
   * for each datum. Returns undefined if nothing is available.
   */
  take(): BlockCursor | Gap | Mark | undefined;
  /** Origin and position of the datum that was taken last. */
  readonly place: Place;
  /** Returns the record of the datum that was taken last. Spreading `place` would take a fourth of the time of a record. */
  recordOf<Out>(datum: Out): DatumOf<Out, Place>;
  /** The gap in place of that datum if it cannot be decoded. */
  readonly gapHere: Gap;
  /** Called before the next datum is read: the data taken so far was processed. */
  acknowledge?(): void;
  /** Called when the datum that was taken last is invalid. */
  rejected?(): void;
  /** Called after `rejected` if no read returns a gap for the datum. */
  skipped?(): void;
  /** Set by the reader. Called when something may have arrived or the queue is closed. */
  onArrival: () => void;
}

interface ReaderOptions<Out, Place, Gap, Mark> {
  readonly definition: StreamDefinition<never, Out>;
  readonly queue: ReadableQueue<Place, Gap, Mark>;
  /** Shared by the readers of the node. */
  readonly budget: TimeSlices;
  readonly metrics?: { gap(): void; invalid(): void } | undefined;
  /** Ends the subscriptions. */
  readonly release: () => Promise<void>;
}

type DatumOf<Out, Place> = Place & {
  readonly type: 'datum';
  readonly datum: Out;
  readonly traceparent?: string;
};
type InvalidAt<Place> = Place & { readonly type: 'invalid'; readonly error: Error };

/**
 * Base class of consumers and replays. Decodes data when it is read, and reports gaps and invalid data. All iterators of a reader share its
 * data: each datum is returned once.
 */
export abstract class Reader<
    Out,
    Place extends object,
    Gap extends { readonly type: 'gap' },
    Mark extends { readonly type: 'caughtUp' } = never,
  >
  extends Closable
  implements AsyncIterable<Out>
{
  readonly gaps: EventSource<Gap> = createEventStream<Gap>();
  readonly invalid: EventSource<InvalidAt<Place>> = createEventStream<InvalidAt<Place>>();
  /** What was read so far. `datums` and `bytes` do not include invalid data. */
  protected readonly counts: { datums: number; bytes: number; gaps: number; invalid: number } = {
    datums: 0,
    bytes: 0,
    gaps: 0,
    invalid: 0,
  };
  /** Whether a cancellation of `readable` has closed this reader. The destination of the last datum may have failed. */
  protected isReadableCancelled = false;
  readonly #options: ReaderOptions<Out, Place, Gap, Mark>;
  readonly #decodeDatum: DatumDecoder<Out>;
  #readable: ReadableStream<Out> | undefined;
  #hasAlerted = false;
  readonly #waiting: WaitingReads;
  /** Pending while waiting reads are being answered. */
  #answering: Promise<void> | undefined;
  /** Pending while other events and readers have their turn. */
  #pause: Promise<void> | undefined;
  readonly #time = { ms: 0 };
  #readsClockAt = CLOCK_EVERY_MIN;
  #clockEvery = CLOCK_EVERY_MIN;
  /** Whether the application reads several datums at once. */
  protected readsBatches = false;

  constructor(options: ReaderOptions<Out, Place, Gap, Mark>) {
    super();
    this.#options = options;
    this.#waiting = new WaitingReads(options.queue);
    options.queue.onArrival = () => this.#answerSoon();
    this.#decodeDatum = datumDecoder(options.definition as unknown as StreamDefinition<unknown, Out>);
  }

  get readable(): ReadableStream<Out> {
    const iterate = (): AsyncIterator<Out, void> => this[Symbol.asyncIterator]();
    this.#readable ??= readableOf(iterate, () => {
      this.isReadableCancelled = !this.isClosing;
      return this.close();
    });
    return this.#readable;
  }

  [Symbol.asyncIterator](): AsyncIterableIterator<Out, void, void> {
    return this.iterate((own) => this.next(own), {});
  }

  batches(
    options: WaitOptions & { readonly maxDatums?: number } = {},
  ): AsyncIterableIterator<Out[], void, void> {
    const { maxDatums = BATCH_MAX } = options;
    requireKnownOptions(options, { maxDatums, signal: true });
    this.readsBatches = maxDatums > 1;
    return this.iterate<Out[]>(async (own) => {
      const first = await this.next(own);
      if (first.done === true) return DONE;
      const batch = [first.value];
      try {
        for (let datum = NONE as Out | typeof NONE; batch.length < maxDatums; batch.push(datum)) {
          datum = this.#take();
          if (datum === NONE) break;
        }
      } catch {
        // The batch would be lost. The next call throws the error again.
      }
      return { done: false, value: batch };
    }, options);
  }

  records(options: WaitOptions = {}): AsyncIterableIterator<DatumOf<Out, Place> | Gap | Mark, void, void> {
    requireWaitOptions(options);
    return this.iterate((own) => this.available(() => this.record(), own), options);
  }

  /**
   * Creates an iterator whose `return` ends its waiting reads. Otherwise they would take data that no caller processes.
   *
   * @param next must pass its argument to the read, because this object identifies the iterator.
   */
  protected iterate<T>(
    next: (own: WaitOptions) => Promise<IteratorResult<T, void>>,
    { signal }: WaitOptions,
  ): AsyncIterableIterator<T, void, void> {
    const own = { signal, onReturn: () => this.#waiting.cancel(own) };
    return iteratorOf(() => next(own), own);
  }

  /** Returns the next datum, or waits for it. */
  protected next(options: WaitOptions): Promise<IteratorResult<Out, void>> {
    return this.#read(this.#take, options);
  }

  /** Returns the next datum if it is available. */
  protected tryNext(): Out | undefined {
    this.#options.queue.acknowledge?.();
    const datum = this.#take(false);
    return datum === NONE ? undefined : datum;
  }

  /** Returns the next record if it is available. */
  protected record(): DatumOf<Out, Place> | Gap | Mark | undefined {
    const { queue } = this.#options;
    const taken = queue.take();
    if (taken?.type !== 'datum') return taken?.type === 'gap' ? this.#reportGap(taken) : taken;
    const datum = this.#decode(taken);
    if (datum === NONE) return this.#reportGap(queue.gapHere);
    const record = queue.recordOf(datum);
    return taken.trace === undefined ? record : { ...record, traceparent: traceParent(taken.trace) };
  }

  /** Waits until `take` returns a result. */
  protected available<T>(take: () => T | undefined, options: WaitOptions): Promise<IteratorResult<T, void>> {
    return this.#read(() => take() ?? NONE, options);
  }

  protected override async onClose(): Promise<void> {
    await this.#options.release();
    await this.#answering;
    this.gaps.close();
    this.invalid.close();
  }

  #read<T>(take: Take<T>, options: WaitOptions): Promise<IteratorResult<T, void>> {
    this.#options.queue.acknowledge?.();
    if (this.#waiting.size === 0 && !this.#isPaused()) {
      try {
        const result = this.#waiting.resultOf(take);
        if (result !== undefined) return Promise.resolve(result);
        if (this.#pause === undefined) return this.#waiting.add(take, options);
      } catch (thrown) {
        return Promise.reject(toError(thrown));
      }
    }
    const waiting = this.#waiting.add(take, options);
    this.#answerSoon();
    return waiting;
  }

  #answerSoon(): void {
    if (this.#waiting.size > 0) this.#answering ??= this.#answerWaiting();
  }

  /** Answers the waiting reads in order, as far as data is available. */
  async #answerWaiting(): Promise<void> {
    // Without a pause this waits for a microtask, in which the previous caller processes its result.
    do await (this.#isPaused() ? this.#pause : undefined);
    while ((this.#waiting.answerFirst() || this.#pause !== undefined) && this.#waiting.size > 0);
    this.#answering = undefined;
  }

  /** Begins a pause when the turn is over. Otherwise a loop over data that is always available would block the event loop. */
  #isPaused(): boolean {
    const { datums, gaps, bytes } = this.counts;
    // Reads without data count like datums, because their errors take time.
    const read = datums + gaps + bytes / 1024 + this.#waiting.withoutData;
    if (read >= this.#readsClockAt) {
      this.#pause ??= this.#options.budget.check(this.#time)?.then(() => {
        this.#pause = undefined;
      });
      this.#clockEvery =
        this.#pause === undefined ? Math.min(2 * this.#clockEvery, CLOCK_EVERY) : CLOCK_EVERY_MIN;
      this.#readsClockAt = read + this.#clockEvery;
    }
    return this.#pause !== undefined;
  }

  /** Returns the next available datum, and reports the gaps before it. Stops early if a pause begins after invalid data. */
  readonly #take = (mayPause = true): Out | typeof NONE => {
    const { queue } = this.#options;
    for (let taken = queue.take(); taken !== undefined; taken = queue.take()) {
      if (taken.type === 'gap') this.#skip(taken);
      if (taken.type !== 'datum') continue;
      const datum = this.#decode(taken);
      if (datum !== NONE) return datum;
      this.#skip(queue.gapHere);
      queue.skipped?.();
      if (mayPause && this.#isPaused()) break;
    }
    return NONE;
  };

  #decode(cursor: BlockCursor): Out | typeof NONE {
    try {
      const datum = this.#decodeDatum(cursor);
      this.counts.datums++;
      this.counts.bytes += cursor.end - cursor.start;
      return datum;
    } catch (thrown) {
      this.counts.invalid++;
      this.#options.queue.rejected?.();
      this.#options.metrics?.invalid();
      this.invalid.emit({ type: 'invalid', ...this.#options.queue.place, error: toError(thrown) });
      return NONE;
    }
  }

  /** Reports a gap that the caller does not receive. If there is no subscriber either, an operator has to know about it. */
  #skip(gap: Gap): void {
    if (!this.#hasAlerted && this.gaps.subscribers + this.invalid.subscribers === 0) {
      this.#hasAlerted = true;
      const { name } = this.#options.definition;
      log.alert(
        'a reader of the stream "%s" has skipped missing or invalid data. Read records(), or subscribe to gaps, to handle it; stats.gaps counts it',
        name,
      );
    }
    this.#reportGap(gap);
  }

  #reportGap(gap: Gap): Gap {
    this.counts.gaps++;
    this.#options.metrics?.gap();
    this.gaps.emit(gap);
    return gap;
  }
}
