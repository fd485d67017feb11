import { equalBytes, keepListening, type TurnBudget } from '@mosaik/primitives';
import type { Sequence } from '@mosaik/streams';
import type { Link } from '@mosaik/transport';
import { type DamagedRange, LogStorageError } from '../log/errors.ts';
import type { RetainedBlock } from '../log/log-storage.ts';
import {
  encodeOpened,
  encodeReached,
  encodeSkipped,
  encodeTime,
  hashOfBlock,
  type ReadLogRequest,
} from '../wire/messages.ts';
import { BUFFERING_LINKS_MAX, type ReaderAccount } from './reader-account.ts';
import type { ServedLog } from './served-log.ts';

/** Number of bytes to read from storage at once for one reader. */
const READ_BYTES = 256 * 1024;
/** The same for a peer with many links. It is less than a full block. */
const UNBUFFERED_READ_BYTES = 32 * 1024;
/** Number of bytes whose transfer takes about as long as waking a reader. */
const BYTES_PER_ITEM = 32 * 1024;
/** The same for small blocks. A log to which single data were sent has over 10,000 of them in one read. */
const BLOCKS_PER_ITEM = 64;

/** A request to read a log over a link. */
export interface Reading {
  readonly log: ServedLog;
  readonly link: Link<Uint8Array>;
  readonly from: Sequence;
  readonly account: ReaderAccount;
  /** Shared by all readers of the node. A new block may wake thousands of them. */
  readonly budget: TurnBudget;
  readonly onSent: (block: RetainedBlock) => void;
  readonly onDamaged: (range: DamagedRange) => void;
  /** Called with a function that returns the offset below which everything was sent. */
  readonly onStart: (position: () => Sequence) => void;
}

/**
 * Sends the blocks of a log from an offset on, at the rate of the reader. Old blocks are read from storage and recent ones from memory.
 * At the end of the log, blocks are sent as they become durable.
 *
 * @throws {LinkEndedError} when the reader has disconnected.
 * @throws {LogStorageError} when the log cannot be read.
 */
export async function serveReading(reading: Reading, signal: AbortSignal): Promise<void> {
  const { log, link, from } = reading;
  const { first, next } = log.extent;
  const confirmed = log.replication?.confirmed;
  await link.sendEncoded(encodeOpened({ first, next, confirmed }), { signal });
  const pass = new Pass(reading, from);
  reading.onStart(() => pass.position);
  using _listening = keepListening(signal);
  while (!signal.aborted) if (await sendNext(reading, pass, signal)) await pass.wait(signal);
}

/** Sends the next blocks, and returns whether the log has no further ones. A variable of the caller would keep them in memory while it waits. */
async function sendNext(reading: Reading, pass: Pass, signal: AbortSignal): Promise<boolean> {
  const { log, link, account, budget } = reading;
  const mayBuffer = account.links <= BUFFERING_LINKS_MAX;
  if (!mayBuffer) await link.flushed({ signal });
  await budget.admit();
  if (signal.aborted) return false;
  // Retention may pass all blocks of a slow read. Without them, a reader at the start of a busy log would never receive data.
  const { first } = log.extent;
  const found = await readBlocks(log, pass.position, mayBuffer ? READ_BYTES : UNBUFFERED_READ_BYTES);
  if ('first' in found) {
    await pass.skip(found, reading.onDamaged, signal);
    return false;
  }
  await pass.send(found, first, signal);
  return found.length === 0 || pass.position >= log.extent.next;
}

/** Returns the blocks from `position` on, or the damaged range if it begins there and a second read fails, too. */
export async function readBlocks(
  log: ServedLog,
  position: Sequence,
  bytes: number = READ_BYTES,
): Promise<readonly RetainedBlock[] | DamagedRange> {
  for (const maxBytes of [bytes, 1]) {
    try {
      return await log.read(position, maxBytes);
    } catch (error) {
      const damaged = error instanceof LogStorageError ? error.damaged : undefined;
      if (damaged === undefined || damaged.next <= position) throw error;
      if (damaged.first <= position && maxBytes === 1) return damaged;
    }
  }
  throw new LogStorageError('damaged', `nothing can be read from ${position} on`);
}

/**
 * Whether the last block that a reader has received differs from the one in this log. False if that block is removed or permanently damaged.
 *
 * @throws {LogStorageError} when a read error may still pass. The reader then tries again.
 */
export async function hasOtherData(
  log: ServedLog,
  { from, lastMs, lastHash }: ReadLogRequest,
): Promise<boolean> {
  if (lastMs === undefined || from <= log.extent.first) return false;
  const found = await Promise.resolve(log.read(from - 1, 1)).catch((error) => {
    if (error instanceof LogStorageError && error.damaged !== undefined) return error.damaged;
    throw error;
  });
  if ('first' in found) {
    if (found.first >= from || log.failedReads.add(found)) return false;
    throw new LogStorageError('io', `the data before ${from} cannot be read`);
  }
  const [block] = found;
  if (block === undefined || block.first >= from) return false;
  log.failedReads.succeeded(block);
  return block.timeMs !== lastMs || (lastHash !== undefined && !equalBytes(lastHash, hashOfBlock(block)));
}

/** The state of one reader. */
class Pass {
  readonly #reading: Reading;
  #position: Sequence;
  #timeMs = -1;
  #isEndReported = false;

  constructor(reading: Reading, from: Sequence) {
    this.#reading = reading;
    this.#position = from;
  }

  /** Everything below this offset was sent or is not retained. */
  get position(): Sequence {
    return this.#position;
  }

  /** @param retainedFrom the first offset of the log when the blocks were requested. A block may begin earlier. */
  async send(blocks: readonly RetainedBlock[], retainedFrom: Sequence, signal: AbortSignal): Promise<void> {
    const { log, link, onSent, budget } = this.#reading;
    let count = 0;
    for (const block of blocks) {
      if (++count % BLOCKS_PER_ITEM === 0) await budget.admit();
      const begin = Math.max(block.first, retainedFrom);
      if (begin >= block.next) continue;
      log.failedReads.succeeded(block);
      void budget.spendItems(block.bytes.length / BYTES_PER_ITEM);
      if (begin > this.#position) await link.sendEncoded(encodeSkipped(begin), { signal });
      const time = block.timeMs === this.#timeMs ? undefined : encodeTime(block.timeMs);
      // After an `await`, the link would already have sent the time in a frame of its own.
      if (time !== undefined && !link.trySendEncoded(time)) await link.sendEncoded(time, { signal });
      this.#timeMs = block.timeMs;
      await link.sendEncoded(block.bytes, { signal });
      onSent(block);
      this.#position = block.next;
    }
  }

  /**
   * Reports a damaged range as missing here. The reader may get it from another replica.
   *
   * @throws {LogStorageError} when the error may still pass. The reader then tries again, because it never returns to a gap.
   */
  async skip({ next }: DamagedRange, onDamaged: Reading['onDamaged'], signal: AbortSignal): Promise<void> {
    const range = { first: this.#position, next };
    onDamaged(range);
    if (!this.#reading.log.failedReads.add(range))
      throw new LogStorageError('io', `nothing can be read from ${this.#position} on`);
    this.#position = next;
    await this.#reading.link.sendEncoded(encodeSkipped(next), { signal });
  }

  /** Waits for more data at the end of the log. Reports once that the end was reached. */
  async wait(signal: AbortSignal): Promise<void> {
    const { log, link } = this.#reading;
    const { first } = log.extent;
    if (first > this.#position) {
      // All data was removed before it was sent.
      await link.sendEncoded(encodeSkipped(first), { signal });
      this.#position = first;
    }
    const position = this.#position;
    if (!this.#isEndReported) {
      this.#isEndReported = true;
      await link.sendEncoded(encodeReached(position), { signal });
    }
    await log.reaches(position, { signal });
  }
}
