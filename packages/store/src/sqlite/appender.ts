/** Sends appended blocks to the thread that writes, in batches. */
import { IndexedQueue, InFlightMap } from '@mosaik/primitives';
import type { RetainedBlock } from '../log/log-storage.ts';
import { type AppendBlocks, HEAD_NUMBERS } from './messages.ts';

/** Maximum number of batches in transit. While the disk is busy with one, the next one is already available. */
const BATCHES_IN_FLIGHT_MAX = 4;
const BATCH_BYTES_MAX = 2 * 1024 * 1024;
/** Size from which the turn of a log ends. With shorter turns, more transactions would write the last page of each log. */
const TURN_BYTES = 128 * 1024;
/** A smaller block counts with this size, because its row takes as long to write. */
const BLOCK_BYTES_MIN = 512;

/** The log that a block is appended to. */
export interface AppendOrigin {
  /** Number of the log. */
  readonly log: number;
  /** The error after which no more blocks are appended. */
  readonly failure: Error | undefined;
  /** Reports that the oldest pending block is durable. */
  settle(block: RetainedBlock): void;
  fail(error: Error): void;
}

interface PendingAppend {
  readonly origin: AppendOrigin;
  readonly block: RetainedBlock;
  readonly position: number;
  resolve(): void;
  reject(error: Error): void;
}

/** A block with its position: the size of all earlier blocks of the log. */
export interface PlacedBlock {
  readonly block: RetainedBlock;
  readonly position: number;
}

/** The blocks of each log keep their order. Logs take turns, so that a quiet one does not wait for the backlogs of the others. */
export class Appender {
  readonly #write: (work: AppendBlocks) => Promise<unknown>;
  /** The waiting blocks of each log that has any. */
  readonly #queues = new InFlightMap<AppendOrigin, IndexedQueue<PendingAppend>>();
  /** Logs with waiting blocks, in the order of their turns. */
  readonly #turns = new IndexedQueue<AppendOrigin>();
  #inFlight = 0;
  #isScheduled = false;

  constructor(write: (work: AppendBlocks) => Promise<unknown>) {
    this.#write = write;
  }

  /** Appends a block. Resolves when it is durable. Blocks that are appended in one turn of the event loop are sent together. */
  append(origin: AppendOrigin, { block, position }: PlacedBlock): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    this.#queueOf(origin).push({ origin, block, position, resolve, reject });
    if (!this.#isScheduled && this.#inFlight < BATCHES_IN_FLIGHT_MAX) {
      this.#isScheduled = true;
      queueMicrotask(() => {
        this.#isScheduled = false;
        this.#flush();
      });
    }
    return promise;
  }

  #queueOf(origin: AppendOrigin): IndexedQueue<PendingAppend> {
    const known = this.#queues.get(origin);
    if (known !== undefined) return known;
    const queue = new IndexedQueue<PendingAppend>();
    this.#queues.set(origin, queue);
    this.#turns.push(origin);
    return queue;
  }

  #flush(): void {
    while (this.#inFlight < BATCHES_IN_FLIGHT_MAX && this.#queues.size > 0) {
      const batch = this.#take();
      if (batch.length > 0) this.#send(batch);
    }
  }

  /** Returns the next batch. Omits blocks of logs that have failed. */
  #take(): PendingAppend[] {
    const batch: PendingAppend[] = [];
    let bytes = 0;
    for (let origin = this.#turns.at(0); origin !== undefined; origin = this.#turns.at(0)) {
      const queue = this.#queueOf(origin);
      const turn = turnOf(queue);
      if (bytes > 0 && bytes + turn.bytes > BATCH_BYTES_MAX) break;
      bytes += turn.bytes;
      const { failure } = origin;
      for (let left = turn.blocks; left > 0; left--) {
        const pending = queue.shift() as PendingAppend;
        if (failure === undefined) batch.push(pending);
        else pending.reject(failure);
      }
      this.#turns.shift();
      if (queue.length > 0) this.#turns.push(origin);
      else this.#queues.delete(origin);
    }
    return batch;
  }

  #send(batch: readonly PendingAppend[]): void {
    this.#inFlight++;
    this.#write(encode(batch)).then(
      () => {
        for (const { origin, block, resolve } of batch) {
          origin.settle(block);
          resolve();
        }
        this.#appended();
      },
      (error: Error) => {
        for (const { origin, reject } of batch) {
          origin.fail(error);
          reject(error);
        }
        this.#appended();
      },
    );
  }

  #appended(): void {
    this.#inFlight--;
    this.#flush();
  }
}

/** Returns the number and the size of the blocks that a log writes in its next turn. */
function turnOf(queue: IndexedQueue<PendingAppend>): { readonly blocks: number; readonly bytes: number } {
  let [blocks, bytes] = [0, 0];
  while (blocks < queue.length && bytes < TURN_BYTES)
    bytes += Math.max((queue.at(blocks++) as PendingAppend).block.bytes.length, BLOCK_BYTES_MIN);
  return { blocks, bytes };
}

/**
 * Copies the blocks of a batch into one buffer, which can be transferred. This is the only copy of a block: its bytes may be a view of a
 * shared buffer and cannot be transferred themselves.
 */
function encode(batch: readonly PendingAppend[]): AppendBlocks {
  const heads = new Float64Array(batch.length * HEAD_NUMBERS);
  const bytes = new Uint8Array(batch.reduce((sum, { block }) => sum + block.bytes.length, 0));
  let offset = 0;
  for (const [index, { origin, block, position }] of batch.entries()) {
    const { first, next, timeMs, bytes: data } = block;
    heads.set([origin.log, first, next, timeMs, position, data.length], index * HEAD_NUMBERS);
    bytes.set(data, offset);
    offset += data.length;
  }
  return { kind: 'append', heads, bytes };
}
