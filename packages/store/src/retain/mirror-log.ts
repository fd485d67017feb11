import { type PeerId, type Scope, toError } from '@mosaik/primitives';
import type { Sequence } from '@mosaik/streams';
import { LogSource } from '../fetch/log-source.ts';
import type { Replicas } from '../fetch/replicas.ts';
import type { Reach } from '../fetch/requests.ts';
import type { Sink } from '../fetch/sink.ts';
import type { RetainedBlock } from '../log/log-storage.ts';
import type { ServedLog } from '../serve/served-log.ts';
import type { Trimmer } from '../serve/trimmer.ts';
import { hashOfBlock } from '../wire/messages.ts';
import { acknowledge } from './acknowledge.ts';

/** Maximum number of bytes that may be pending in the storage before the source has to wait. */
const PENDING_BYTES_MAX = 8 * 1024 * 1024;
const BACKOFF = { baseMs: 100, maxMs: 5_000 } as const;

export interface MirrorLogOptions {
  readonly scope: Scope;
  readonly reach: Reach;
  readonly replicas: Replicas;
  readonly log: ServedLog;
  readonly trimmer: Trimmer;
  readonly start: Sequence;
  /** {@link MirrorLog.failures} of the copy that this one replaces. */
  readonly failures: number;
  readonly onRetained: (block: RetainedBlock) => void;
  readonly onGap: () => void;
  /** `isPlanned` is true if the storage works, and the copy only has to be opened again. */
  readonly onFailed: (error: Error, isPlanned: boolean) => void;
  readonly onMisbehaviour: (peer: PeerId, error: Error) => void;
}

/** A continuous copy of another producer's log, with the same blocks, offsets and times. */
export class MirrorLog implements Sink {
  readonly log: ServedLog;
  readonly trimmer: Trimmer;
  readonly #options: MirrorLogOptions;
  readonly #source: LogSource;
  readonly #nextAtOpen: Sequence;
  #failure: Error | undefined;
  #lastWrite: Promise<void> | undefined;

  constructor(options: MirrorLogOptions) {
    const { scope, reach, replicas, log, start } = options;
    this.#options = options;
    this.log = log;
    this.#nextAtOpen = log.extent.next;
    this.trimmer = options.trimmer;
    const isDurable = log.storage.durability === 'fsync';
    // The producer may wait for this mirror to confirm its data, and a hole is never filled.
    const mayLackStart = isDurable && replicas.isBusy(log.identity.producer);
    this.#source = new LogSource({
      scope: scope.child('copy'),
      reach,
      replicas,
      identity: log.identity,
      start: mayLackStart ? log.extent.next : start,
      lastMs: log.extent.newestMs || undefined,
      hashBefore: (offset) => this.#hashBefore(offset),
      isResumed: false,
      waitsForProducer: isDurable,
      sink: this,
      backoff: BACKOFF,
      onFollowing: ({ link, opened: { first, confirmed } }) => {
        if (confirmed === undefined || !isDurable) return;
        // The producer waits for data that the source has skipped. No block follows the gap yet, so the reopened copy can fetch that data.
        if (this.#source.position > Math.max(start, log.takenNext, confirmed, first))
          this.fail(new Error('it has skipped data that the producer still has'), { isPlanned: true });
        else
          scope.spawn('acknowledge', () =>
            // The copy is opened again after a read error. Otherwise the producer would wait for reports without end.
            acknowledge({ log, link, from: confirmed, runtime: reach.runtime }).catch((thrown) =>
              this.fail(toError(thrown)),
            ),
          );
      },
      onMisbehaviour: options.onMisbehaviour,
    });
    this.#source.start();
  }

  /** Whether a replica is sending the log. */
  get isFetching(): boolean {
    return this.#source.from !== undefined;
  }

  /** The error after which nothing more is copied. */
  get failure(): Error | undefined {
    return this.#failure;
  }

  /** Number of consecutive failures without new data. Valid after this copy has failed. */
  get failures(): number {
    return this.log.extent.next > this.#nextAtOpen ? 1 : this.#options.failures + 1;
  }

  get state(): string {
    return this.#failure?.message ?? this.#source.why;
  }

  /** Stops copying and closes the log. */
  close(): Promise<void> {
    return this.#options.scope.close();
  }

  deliver(block: RetainedBlock, from: Sequence): Promise<void> | undefined {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    const isFirst = this.log.takenNext === 0 && block.first < from;
    const pending = this.log.append(block);
    this.#options.onRetained(block);
    // The source has retained only a part of its first block.
    const stored = isFirst ? Promise.resolve(pending).then(() => this.log.storage.trim(from)) : pending;
    // A write error fails the copy. Otherwise the source would count it against its replica, and skip the block.
    this.#lastWrite = stored?.catch((thrown) => this.fail(toError(thrown)));
    return isFirst || this.log.pendingBytes >= PENDING_BYTES_MAX ? stored : undefined;
  }

  gap(): undefined {
    this.#options.onGap();
  }

  caughtUp(): undefined {}

  fail(error: Error, { isPlanned = false }: { readonly isPlanned?: boolean } = {}): void {
    if (this.#failure !== undefined) return;
    this.#failure = error;
    // Otherwise the source would fetch and discard each further block.
    void this.#source.close();
    this.#options.onFailed(error, isPlanned);
  }

  /** Hashes the block that ends at an offset. Without a readable block, the replica compares only the times. */
  async #hashBefore(offset: Sequence): Promise<Uint8Array | undefined> {
    // A log returns only blocks that are on the disk.
    await this.#lastWrite;
    const [block] = await Promise.resolve(this.log.read(offset - 1, 1)).catch(() => []);
    return block?.next === offset ? hashOfBlock(block) : undefined;
  }
}
