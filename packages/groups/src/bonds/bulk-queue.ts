import { IndexedQueue } from '@mosaik/primitives';
import type { Link } from '@mosaik/transport';
import { encodeFragment, FRAGMENT_BYTES_MIN, INCOMPLETE_BYTES_MAX } from './fragments.ts';
import { bulkProtocol } from './protocol.ts';

/** Frames are queued once the link has this many unsent bytes, however fast its connection is. */
const UNSENT_BYTES = 256 * 1024;
/** A turn ends with the frame that reaches this size. The shortest backlogs may exceed their share by as much. */
const TURN_BYTES = 256 * 1024;
/** Share of the bytes with which the shortest backlogs overtake the others. A member that catches up beside busy groups loses as much. */
const SHORTEST_SHARE = 1 / 4;
/** Leaves room for the head of a fragment in a frame of the link. */
const FRAGMENT_BYTES_MAX = bulkProtocol.maxFrameBytes / 2;
/** Size of the frames that each group may add to a full queue. */
const RESERVED_BYTES = 4 * 1024;
/** Size of the waiting frames from which the link counts as congested. */
const CONGESTED_BYTES = 4 * 1024 * 1024;

type BulkLink = Pick<Link<Uint8Array>, 'end' | 'trySendEncoded' | 'flushed' | 'roomBytes'> & {
  readonly stats: { readonly unsentBytes: number };
};

/** The waiting frames of a group. */
interface Backlog {
  readonly group: object;
  /** The id in its fragments. */
  readonly id: number;
  readonly frames: IndexedQueue<Uint8Array>;
  /** Number of unsent bytes. */
  bytes: number;
  /** Number of sent bytes of the first frame. */
  offset: number;
}

/**
 * Sends the frames of all groups on a bulk link, each group in its order. The link only gets what its connection can send soon, if necessary
 * as a fragment. Otherwise a large write of one group would delay the commands of all others, such as the renewal of a lock.
 *
 * The shortest backlogs go first. They get up to a quarter of the bytes, and all groups take turns for the rest, so that none starves.
 */
export class BulkQueue {
  readonly #link: BulkLink;
  /** The waiting frames of each group that has some, in the order of their turns. */
  readonly #waiting = new Map<object, Backlog>();
  /** Size of the frames that were not sent completely. */
  #bytes = 0;
  #lastId = 0;
  #turns = 0;
  /** Number of bytes that the first waiting group has sent in its turn. */
  #turnBytes = 0;
  /** Number of bytes by which the shortest backlogs have exceeded their share. */
  #excessBytes = 0;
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
    // The link throws for a frame that is too large.
    const fits = isIdle && this.#hasRoom && frame.length <= link.roomBytes;
    if (fits || frame.length > bulkProtocol.maxFrameBytes) return link.trySendEncoded(frame);
    const backlog = this.#waiting.get(group) ?? {
      group,
      id: ++this.#lastId,
      frames: new IndexedQueue(),
      bytes: 0,
      offset: 0,
    };
    const isReserved = backlog.bytes + frame.length <= RESERVED_BYTES;
    // The last frame may exceed the limit. Otherwise smaller frames would always take the room that a large one needs.
    if (this.#bytes >= (isReserved ? INCOMPLETE_BYTES_MAX : bulkProtocol.sendBufferBytes)) return false;
    backlog.frames.push(frame);
    backlog.bytes += frame.length;
    this.#waiting.set(group, backlog);
    this.#bytes += frame.length;
    if (isIdle) void this.#run();
    return true;
  }

  /** Passes all waiting frames to the link, which is about to be closed. */
  flush(): void {
    for (const backlog of this.#waiting.values())
      while (backlog.bytes > 0) this.#sendFirst(backlog, backlog.bytes);
  }

  get #hasRoom(): boolean {
    return this.#link.roomBytes > 0 && this.#link.stats.unsentBytes < UNSENT_BYTES;
  }

  /** Waits for the end of the congestion, or of a turn. Busy groups may never let the queue run empty. */
  async #untilRoom(): Promise<void> {
    const turns = this.#turns;
    do await this.#link.flushed().catch(() => {});
    while (this.#bytes >= (this.#turns === turns ? CONGESTED_BYTES : bulkProtocol.sendBufferBytes));
  }

  async #run(): Promise<void> {
    while (this.#waiting.size > 0) {
      await this.#link.flushed().catch(() => {});
      if (this.#link.end === undefined) this.#fill();
      else this.flush();
    }
  }

  /** Sends until the link has no room. */
  #fill(): void {
    const byLength = [...this.#waiting.values()].sort((a, b) => a.bytes - b.bytes).reverse();
    for (const inTurn of this.#waiting.values()) {
      do {
        if (!this.#hasRoom) return;
        while (byLength.at(-1)?.bytes === 0) byLength.pop();
      } while (!this.#sendEither(byLength.at(-1) ?? inTurn, inTurn));
      this.#turns++;
      this.#turnBytes = 0;
      if (this.#waiting.delete(inTurn.group)) this.#waiting.set(inTurn.group, inTurn);
    }
  }

  /** Sends a frame or a fragment of one of the backlogs. Returns whether that has ended the turn. */
  #sendEither(shortest: Backlog, inTurn: Backlog): boolean {
    const isShortestNext = this.#excessBytes + shortest.bytes <= TURN_BYTES;
    const backlog = isShortestNext ? shortest : inTurn;
    const bytes = this.#sendFirst(
      backlog,
      Math.min(Math.max(FRAGMENT_BYTES_MIN, this.#link.roomBytes), FRAGMENT_BYTES_MAX),
    );
    this.#excessBytes = Math.max(
      0,
      this.#excessBytes + (backlog === inTurn ? 0 : bytes) - SHORTEST_SHARE * bytes,
    );
    if (backlog === inTurn) this.#turnBytes += bytes;
    return inTurn.bytes === 0 || (inTurn.offset === 0 && this.#turnBytes >= TURN_BYTES);
  }

  /** Sends the first frame of a backlog, or its next fragment. Returns the number of bytes. */
  #sendFirst(backlog: Backlog, bytesMax: number): number {
    const { group, id, frames, offset } = backlog;
    const frame = frames.at(0) as Uint8Array;
    const { length } = frame;
    const bytes = Math.min(length - offset, bytesMax);
    backlog.bytes -= bytes;
    backlog.offset = (offset + bytes) % length;
    if (backlog.offset === 0) {
      frames.shift();
      this.#bytes -= length;
    }
    if (frames.length === 0) this.#waiting.delete(group);
    if (this.#link.end === undefined)
      this.#link.trySendEncoded(bytes === length ? frame : encodeFragment(id, frame, offset, offset + bytes));
    return bytes;
  }
}
