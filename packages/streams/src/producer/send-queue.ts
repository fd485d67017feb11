import {
  abortable,
  activeTrace,
  EncodeError,
  type MosaikError,
  type Runtime,
  rejectPaced,
  requireWaitOptions,
  type TurnBudget,
  throwIfAborted,
  toError,
  validateSync,
  type WaitOptions,
  waitFor,
} from '@mosaik/primitives';
import type { StreamDefinition } from '../definition.ts';
import { FullError, UnsentError } from '../errors.ts';
import { checkDatumSize, encodeApart } from '../wire/block-writer.ts';
import { Batch, refused } from './batch.ts';

/** Returned for all data that was accepted immediately, so that a datum costs no promise of its own. */
const TAKEN: Promise<void> = Promise.resolve();

/** Maximum number of waiting sends. More indicate a caller that does not await them. */
const WAITING_MAX = 16_384;

/** Number of datums after which `sendMany` lets the other producers of the node take their share of the turn. */
const SLICE_DATUMS = 128;

/** Number of datums that can be accepted in the time that the error for a waiting call takes. */
const REJECTION_DATUMS = 16;

/** Receives the data that the queue lets through. */
export interface SendTarget<In> {
  /** Returns the error with which a datum is rejected, or undefined while data can be accepted. */
  readonly obstacle: <T>(datum: T) => (MosaikError & { readonly datum: T }) | undefined;
  /** Whether data can be accepted. Cheaper than `obstacle`. */
  readonly isOpen: () => boolean;
  /** Whether the obstacle is permanent. */
  readonly isOver: () => boolean;
  /** Whether the caller runs within `put`, `encode` or `taken`, as a getter of the datum does. No data may be added then. */
  readonly isReadingDatum: () => boolean;
  /** Whether the promises that `put` and `taken` return wait for a journal, which may take long. */
  readonly hasJournal: () => boolean;
  /** Pending while enough data was accepted in this turn of the event loop. */
  readonly nextTurn: () => Promise<void> | undefined;
  /** Pending while calls whose data was accepted should wait for the connections. */
  readonly congestion: () => Promise<void> | undefined;
  /** Adds an encoded datum, with the trace context in which it was sent. Callers that can wait should await the returned promise. */
  readonly put: (encoded: Uint8Array, datum: In, trace: Uint8Array | undefined) => Promise<void> | undefined;
  /** Encodes a datum directly into the current block and returns its length in bytes. Throws what the codec throws. */
  readonly encode: (datum: In) => number;
  /** Completes {@link SendTarget.encode}. Callers that can wait should await the returned promise. */
  readonly taken: (datum: In, bytes: number) => Promise<void> | undefined;
  /** Adds up to `count` further datums of a batch to the current block, if none of them needs individual work. */
  readonly fill: (batch: Batch<In>, count: number) => void;
  readonly setWanted: (isWanted: boolean) => void;
}

/** A datum that no longer waits for room. The promise is wrapped, as the wait for room would otherwise include it. */
interface AdmittedDatum {
  readonly taken: Promise<void> | undefined;
}

/** A wait for a pause or a signal. */
interface AbortablePause {
  readonly pause: Promise<void>;
  readonly signal: AbortSignal;
  readonly ended: Promise<void>;
}

/** Validates and encodes data. Sends that find no room wait in the order of the calls. */
export class SendQueue<In> {
  readonly #runtime: Runtime;
  readonly #definition: StreamDefinition<In, unknown>;
  readonly #target: SendTarget<In>;
  /** Functions that resume the waiting calls, with their batches. Each removes itself when later calls may continue. */
  readonly #waiting = new Map<() => void, Batch<In> | undefined>();
  #isOpen = false;
  #closing: Promise<void> | undefined;
  /** Set while a batch adds data, which may call user code. */
  #isInBatch = false;
  /** Size of the last datum that had to wait. Successive data often has about the same size. */
  #lastBytes = 0;
  /** The sends of a burst share it, because a wait takes several times as long as a send. */
  #lastWait: AbortablePause | undefined;

  constructor(runtime: Runtime, definition: StreamDefinition<In, unknown>, target: SendTarget<In>) {
    this.#runtime = runtime;
    this.#definition = definition;
    this.#target = target;
  }

  send(datum: In, options?: WaitOptions): Promise<void> {
    try {
      requireWaitOptions(options);
      if (!this.#isOpen || this.#waiting.size > 0 || options?.signal?.aborted === true) {
        return this.#wait(this.#encode(datum), datum, options);
      }
      return this.#persisted(this.#take(datum), options);
    } catch (error) {
      return rejectPaced(this.#runtime, error);
    }
  }

  /** Rejects a call that the queue has not received. */
  reject(error: Error): Promise<never> {
    return rejectPaced(this.#runtime, error);
  }

  async sendMany(datums: readonly In[], options: WaitOptions): Promise<void> {
    const batch = new Batch(datums, options.signal);
    // Only earlier data counts. Otherwise a loop that sends an array to each of many streams would use one of them at a time.
    const congestion = this.#target.congestion();
    await this.#takeAll(batch).catch((thrown) => {
      batch.failure ??= toError(thrown);
    });
    try {
      await batch.end();
    } catch (error) {
      // `close` rejects the waiting calls in slices itself.
      if (this.#closing !== undefined) throw error;
      await rejectPaced(this.#runtime, error);
    }
    // The last datum may have used up the turn.
    for (const pause of [this.#target.nextTurn(), congestion])
      if (pause !== undefined) await this.#untilAborted(pause, options.signal);
  }

  trySend(datum: In): void {
    // The datum must not overtake a call of `sendMany` that lets other events run.
    const obstacle =
      this.#target.obstacle(datum) ?? (this.#waiting.size > 0 ? new FullError(datum) : undefined);
    if (obstacle === undefined) {
      void this.#take(datum);
      return;
    }
    // An invalid datum is reported as such, even if the producer is offline or full.
    this.#encode(datum);
    if (!this.#target.isOver()) this.#target.setWanted(true);
    throw obstacle;
  }

  /** Checks whether data can be accepted now, and resumes waiting sends. */
  update(): void {
    this.#isOpen = this.#target.isOpen();
    if (this.#closing !== undefined) return;
    for (const wake of this.#waiting.keys()) {
      if (!this.#isOpen && !this.#target.isOver()) break;
      wake();
      if (this.#waiting.has(wake)) break;
    }
    if (this.#waiting.size > 0) this.#target.setWanted(true);
    else if (this.#isOpen) this.#target.setWanted(false);
  }

  /** Rejects the waiting calls of a closed producer in slices. Resolves after the last one. */
  close(budget: TurnBudget): Promise<void> {
    this.#isOpen = false;
    this.#closing ??= budget.forEach([...this.#waiting.keys()], (wake) => {
      wake();
      void budget.spendItems(REJECTION_DATUMS);
    });
    return this.#closing;
  }

  /** Accepts the data of all running calls at once, as far as there is room. A producer calls it before it closes. */
  drain(): void {
    for (const [wake, batch] of this.#waiting) {
      if (!this.#isOpen || this.#isInBatch || this.#target.isReadingDatum()) return;
      if (batch !== undefined && !this.#takeRest(batch)) return;
      this.#waiting.delete(wake);
      wake();
    }
  }

  /** Adds all data of a batch for which there is room. Returns whether the batch has ended. */
  #takeRest(batch: Batch<In>): boolean {
    try {
      while (this.#isOpen && !batch.isAccepted && batch.signal?.aborted !== true) void this.#takeSome(batch);
    } catch (thrown) {
      batch.failure = toError(thrown);
    }
    return batch.isAccepted || batch.failure !== undefined;
  }

  /** Adds the data of a batch. It keeps its place among the waiting calls until the end, also while it lets other events run. */
  async #takeAll(batch: Batch<In>): Promise<void> {
    if (this.#waiting.size >= WAITING_MAX) throw tooManyWaiting(batch.next);
    const wake = (): void => batch.resume();
    this.#waiting.set(wake, batch);
    const hadJournal = this.#target.hasJournal();
    try {
      while (!batch.isAccepted) {
        throwIfAborted(batch.signal, 'sending to a stream');
        if (this.#target.isOver()) throw this.#target.obstacle(batch.next);
        if (hadJournal && !this.#target.hasJournal()) throw noLongerRetained(batch.next);
        const isFirst = this.#waiting.keys().next().value === wake;
        const pause = this.#isOpen && isFirst ? this.#takeSome(batch) : this.#room(batch);
        if (pause !== undefined) await pause;
      }
    } finally {
      this.#waiting.delete(wake);
      this.update();
    }
  }

  /** Adds a slice of data, as far as there is room. Returns a promise if the rest has to wait. */
  #takeSome(batch: Batch<In>): Promise<void> | undefined {
    const { hasJournal, nextTurn, fill } = this.#target;
    const end = batch.accepted + SLICE_DATUMS;
    const continues = (): boolean => this.#isOpen && batch.accepted < end && nextTurn() === undefined;
    this.#isInBatch = true;
    try {
      do {
        const taken = this.#take(batch.next);
        batch.advance(hasJournal() ? taken : undefined);
        if (this.#definition.schema === undefined && continues()) fill(batch, end - batch.accepted);
        if (batch.failure !== undefined) throw batch.failure;
        if (batch.isAccepted) return undefined;
      } while (continues());
    } finally {
      this.#isInBatch = false;
    }
    const pause = nextTurn();
    return pause === undefined ? TAKEN : this.#untilAborted(pause, batch.signal);
  }

  #room(batch: Batch<In>): Promise<void> {
    return waitFor<void>('sending to a stream', batch.signal, (resolve) => {
      batch.resume = resolve;
      this.#target.setWanted(true);
      return () => {};
    });
  }

  #wait(encoded: Uint8Array, datum: In, { signal }: WaitOptions = {}): Promise<void> {
    const { isOver, obstacle, setWanted, put } = this.#target;
    if (isOver()) throw obstacle(datum);
    if (this.#waiting.size >= WAITING_MAX) throw tooManyWaiting(datum);
    const trace = activeTrace();
    const hadJournal = this.#target.hasJournal();
    const accepted = waitFor<AdmittedDatum>('sending to a stream', signal, (resolve, reject) => {
      const wake = (): void => {
        this.#waiting.delete(wake);
        if (this.#target.isOver()) {
          reject(obstacle(datum) as Error);
          return;
        }
        if (hadJournal && !this.#target.hasJournal()) reject(noLongerRetained(datum));
        else resolve({ taken: put(encoded, datum, trace) });
      };
      this.#waiting.set(wake, undefined);
      return () => void this.#waiting.delete(wake);
    });
    setWanted(true);
    return accepted.then(({ taken }) => this.#persisted(taken, { signal }));
  }

  /** Waits for the journal until the signal is aborted. Without a journal, an accepted datum was sent, and no abort is reported. */
  #persisted(taken: Promise<void> | undefined, options: WaitOptions | undefined): Promise<void> {
    if (taken === undefined) return TAKEN;
    if (!this.#target.hasJournal()) return this.#untilAborted(taken, options?.signal);
    const stored = abortable(taken, 'waiting until a datum is stored, which may still happen,', options);
    // A journal in memory stores data within the same turn. A loop of sends would then never let other events run.
    const pause = this.#target.congestion() ?? this.#target.nextTurn();
    return pause === undefined ? stored : stored.then(() => this.#untilAborted(pause, options?.signal));
  }

  /** Waits for the end of a pause. An abort only shortens it, because the data was accepted. */
  #untilAborted(pause: Promise<void>, signal: AbortSignal | undefined): Promise<void> {
    if (signal === undefined) return pause;
    const last = this.#lastWait;
    if (last?.pause === pause && last.signal === signal) return last.ended;
    const ended = abortable(pause, 'sending to a stream', { signal }).catch(() => {});
    this.#lastWait = { pause, signal, ended };
    return ended;
  }

  /** Validates, encodes and adds a datum. Only call it while data can be accepted. */
  #take(datum: In): Promise<void> | undefined {
    this.#validate(datum);
    // The schema may have closed the producer.
    if (!this.#isOpen && this.#target.isOver()) throw this.#target.obstacle(datum);
    let bytes: number;
    try {
      bytes = this.#target.encode(datum);
    } catch (thrown) {
      throw refused(datum, thrown);
    }
    return this.#target.taken(datum, bytes);
  }

  #validate(datum: In): void {
    try {
      if (this.#target.isReadingDatum())
        throw new EncodeError(
          'it is sent while another datum of this stream is read, such as by a getter; send it afterwards',
        );
      const { schema } = this.#definition;
      if (schema !== undefined) validateSync(schema, datum);
    } catch (thrown) {
      throw refused(datum, thrown);
    }
  }

  /** Encodes a datum that has to wait. */
  #encode(datum: In): Uint8Array {
    this.#validate(datum);
    try {
      const encoded = encodeApart(datum, this.#definition.codec, this.#lastBytes);
      this.#lastBytes = encoded.length;
      checkDatumSize(encoded.length);
      return encoded;
    } catch (thrown) {
      throw refused(datum, thrown);
    }
  }
}

function tooManyWaiting<T>(datum: T): UnsentError<T> {
  return new UnsentError(
    'ERR_TOO_MANY_WAITING',
    `${WAITING_MAX} sends already wait for room in this stream: await each of them`,
    datum,
  );
}

/** The caller expects that its datum is stored when the call resolves. */
function noLongerRetained<In>(datum: In): UnsentError<In> {
  return new UnsentError('ERR_CLOSED', 'the stream is no longer retained', datum);
}
