import { IndexedQueue } from '@mosaik/primitives';
import type { Link } from '@mosaik/transport';
import { bulkProtocol } from './protocol.ts';

/** Frames are queued once the link has this many unsent bytes. */
const UNSENT_BYTES = 256 * 1024;
/** Size up to which a frame may overtake the waiting frames of other groups. */
const SMALL_FRAME_BYTES = 4 * 1024;
/** Total size of the frames that may overtake a turn. Otherwise many small frames would stop all large ones. */
const OVERTAKING_BYTES = 64 * 1024;
/**
 * Size up to which a backlog is short. Short backlogs of about this total size follow each turn. A round of 60 groups that write 300 kB
 * takes longer than a lease at 1 MB/s, and a renewal would wait for it behind any frame of its own group.
 */
const SHORT_BACKLOG_BYTES = 64 * 1024;
/** Size of the waiting frames from which the link counts as congested. */
const CONGESTED_BYTES = 4 * 1024 * 1024;

type BulkLink = Pick<Link<Uint8Array>, 'end' | 'trySendEncoded' | 'flushed'> & {
  readonly stats: { readonly unsentBytes: number };
};

/** The waiting frames of a group. */
interface Backlog {
  readonly frames: IndexedQueue<Uint8Array>;
  /** Size of all frames that were added, including those that were sent since. */
  addedBytes: number;
}

/**
 * Sends the frames of all groups on a bulk link. While the link is congested, the groups take turns, and small frames go first. Otherwise
 * a burst of one group would delay the commands of all others, such as the renewal of a lock. Each group keeps its order.
 */
export class BulkQueue {
  readonly #link: BulkLink;
  /** The waiting frames of each group that has some, in the order of their turns. */
  readonly #waiting = new Map<object, Backlog>();
  #bytes = 0;
  #overtakingBytes = 0;
  /** Resolves when the next deferred task may run. */
  #deferred: Promise<void> = Promise.resolve();

  constructor(link: BulkLink) {
    this.#link = link;
  }

  get isCongested(): boolean {
    return this.#bytes >= CONGESTED_BYTES;
  }

  /** Runs a task that sends a frame, after earlier tasks and once the link has room for it. The frame takes no memory until then. */
  defer(task: () => Promise<void>): Promise<void> {
    const done = this.#deferred.then(() => this.#untilRoom()).then(task);
    this.#deferred = done.catch(() => {});
    return done;
  }

  /** Returns false if the link has ended, or too many frames wait. */
  send(group: object, frame: Uint8Array): boolean {
    const link = this.#link;
    if (link.end !== undefined) return false;
    const isIdle = this.#waiting.size === 0;
    if (isIdle && this.#hasRoom) return link.trySendEncoded(frame);
    const own = this.#waiting.get(group);
    if (own === undefined && frame.length <= SMALL_FRAME_BYTES && this.#overtakingBytes < OVERTAKING_BYTES) {
      this.#overtakingBytes += frame.length;
      return link.trySendEncoded(frame);
    }
    // The last frame may exceed the limit. Otherwise smaller frames would always take the room that a large one needs.
    if (this.#bytes >= bulkProtocol.sendBufferBytes) return false;
    const backlog = own ?? { frames: new IndexedQueue(), addedBytes: 0 };
    backlog.frames.push(frame);
    backlog.addedBytes += frame.length;
    this.#waiting.set(group, backlog);
    this.#bytes += frame.length;
    if (isIdle) void this.#run();
    return true;
  }

  /** Passes all waiting frames to the link, which is about to be closed. */
  flush(): void {
    this.#takeTurns(() => true);
  }

  get #hasRoom(): boolean {
    return this.#link.stats.unsentBytes < UNSENT_BYTES;
  }

  /** Waits for one turn at least. Busy groups may never let the queue run empty. */
  async #untilRoom(): Promise<void> {
    do await this.#link.flushed().catch(() => {});
    while (this.#bytes >= bulkProtocol.sendBufferBytes);
  }

  async #run(): Promise<void> {
    while (this.#waiting.size > 0) {
      await this.#link.flushed().catch(() => {});
      this.#overtakingBytes = 0;
      this.#takeTurns(() => this.#hasRoom || this.#link.end !== undefined);
      this.#sendShortBacklogs();
    }
  }

  #sendShortBacklogs(): void {
    const untilBytes = this.#bytes - SHORT_BACKLOG_BYTES;
    for (const [group, { frames, addedBytes }] of this.#waiting) {
      if (this.#bytes <= untilBytes) return;
      if (addedBytes > SHORT_BACKLOG_BYTES) continue;
      while (frames.length > 0) this.#sendFirst(frames);
      this.#waiting.delete(group);
    }
  }

  /** Sends the frames of one group after the other. A group whose frames do not all fit moves to the end. */
  #takeTurns(maySend: () => boolean): void {
    for (const [group, backlog] of this.#waiting) {
      if (!maySend()) return;
      const { frames } = backlog;
      do this.#sendFirst(frames);
      while (frames.length > 0 && maySend());
      this.#waiting.delete(group);
      if (frames.length > 0) this.#waiting.set(group, backlog);
    }
  }

  #sendFirst(frames: IndexedQueue<Uint8Array>): void {
    const frame = frames.shift() as Uint8Array;
    this.#bytes -= frame.length;
    if (this.#link.end === undefined) this.#link.trySendEncoded(frame);
  }
}
