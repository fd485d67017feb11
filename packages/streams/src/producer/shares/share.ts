import {
  DecodeError,
  onAbort,
  randomInt,
  type Scope,
  type Sliced,
  type Timer,
  type TimeSlices,
  type WaitOptions,
} from '@mosaik/primitives';
import { type Link, type LinkEnd, LinkEndedError } from '@mosaik/transport';
import { StreamCode } from '../../codes.ts';
import { BlockCursor, scanBlock } from '../../wire/block-reader.ts';
import { BlockWriter } from '../../wire/block-writer.ts';
import {
  decodeFinished,
  decodeProcessed,
  type Epoch,
  encodeAccepted,
  encodeCheck,
  encodeLost,
  Kind,
  kindOf,
  type Sequence,
} from '../../wire/messages.ts';
import { BATCH_MAX } from './batch-size.ts';
import { RejectedData } from './rejected-data.ts';
import { ShareFlushes, type ShareProgress } from './share-flushes.ts';
import { blockOf, type ShareEntry, type ShareMember } from './share-member.ts';

/** Time for which the data of a share waits for a member if there is none. */
const KEEP_MS = 10_000;
/** Time that the members have for processing the last data of an epoch. */
const FINISH_MS = 5_000;

/** Size of the waiting data from which a share takes no further block. */
const WAITING_BYTES = 64 * 1024;

/** Time after which a member with one block counts as hung. The producer waits twice as long for a share that takes no data. */
const HUNG_MS = 30_000;

/** The state in which a share has ended. */
export interface ShareEnd {
  /** Data from this sequence number on may not have been processed. */
  readonly lostFrom: Sequence;
  /** Whether the members have processed all data that was sent while the share existed. */
  readonly isComplete: boolean;
}

interface ShareOptions {
  readonly scope: Scope;
  readonly epoch: Epoch;
  /** Shared by all shares of the node. */
  readonly slices: TimeSlices;
  /** Sequence number at which the share begins. */
  readonly first: Sequence;
  /** First sequence number of the data that an earlier share of the same name has lost. */
  readonly lostFrom: Sequence | undefined;
  /** Receives the data of the share like a single consumer. */
  readonly source: Link<Uint8Array>;
  /** Number of messages that were sent to `source`. */
  readonly sentMessages: () => number;
  /** Called when a member has joined or left. */
  readonly onChange: () => void;
  /** Called when data is dropped that only hung members have not rejected. */
  readonly onDropped: () => void;
  /** Called for a datum that was lost with two members. */
  readonly onAbandoned: (sequence: Sequence) => void;
  readonly onEnd: (end: ShareEnd) => void;
}

/**
 * Consumers that share the data of a producer. The producer treats them as one consumer, and this class distributes its data: each datum goes to one
 * idle member. Unprocessed data of a lost member goes to another one.
 */
export class Share {
  /** Resolves when the share has ended. */
  readonly ended: Promise<void>;
  readonly members: Set<ShareMember> = new Set();
  readonly #options: ShareOptions;
  readonly #writer = new BlockWriter();
  /** The members without data. The one that has waited longest comes first. */
  readonly #idle: ShareMember[] = [];
  /** The members that were sent a check since a member was last removed. If one of them is idle, it has answered and did not fail as well. */
  readonly #checked = new Set<ShareMember>();
  /** Data that no member has, in ascending order. */
  #waiting: ShareEntry[] = [];
  readonly #rejected = new RejectedData();
  /** Sequence number after the last datum that the share has received. */
  #next: Sequence;
  /** Data that no further member gets. The members have not received a gap for it yet. */
  readonly #abandoned: Sequence[] = [];
  readonly #flushes: ShareFlushes;
  readonly #time = { ms: 0 };
  #takenMessages = 0;
  #lostFrom: Sequence | undefined;
  #sentAtMs: number;
  /** Whether the producer has accepted the share. It does so when the data before `first` is persisted, see `Subscriber.begin`. */
  #hasBegun = false;
  #isOver = false;
  #timer: Timer | undefined;
  #wake: (() => void) | undefined;

  constructor(options: ShareOptions) {
    this.#options = options;
    this.#flushes = new ShareFlushes(options.scope, HUNG_MS / 10, () => this.#progress());
    this.#next = options.first;
    this.#sentAtMs = options.scope.runtime.now();
    this.#lostFrom = options.lostFrom;
    this.ended = new Promise((resolve) => {
      options.scope.spawn('share', (closing) => this.#run(closing).finally(resolve));
    });
    void options.source.ended.then((end) => this.#onSourceEnded(end));
  }

  add(member: ShareMember): void {
    this.#timer?.cancel();
    if (this.#hasBegun) this.#accept(member);
    this.members.add(member);
    // All producers would otherwise have the same order, and those that send together would choose the same member.
    this.#idle.splice(randomInt(this.#options.scope.runtime, this.#idle.length + 1), 0, member);
    void this.#follow(member);
    this.#options.onChange();
    this.#reportAbandoned();
    this.#distribute();
  }

  #accept({ link }: ShareMember): void {
    const { epoch, first } = this.#options;
    // A new link has room for this message.
    link.trySendEncoded(encodeAccepted({ epoch, next: first, lostFrom: this.#lostFrom }));
    // Later members get no gap, but learn that the producer has not forgotten the earlier share.
    if (this.#lostFrom !== undefined) this.#lostFrom = first;
  }

  /** Time in ms since a member was last given data. */
  stalledMs(nowMs: number): number {
    return nowMs - this.#sentAtMs;
  }

  /** Resolves when the data that was sent to the share so far was given to members, or the share has ended. */
  flushed(options?: WaitOptions): Promise<void> {
    return this.#flushes.wait(this.#options.sentMessages(), options);
  }

  #progress(): ShareProgress {
    const all = Number.POSITIVE_INFINITY;
    if (this.#isOver) return { messages: all, next: this.#next, firstLeft: all };
    const rejected = this.#rejected.first;
    // Rejected data may be invalid for all members, and wait only for one that hangs.
    const hasHung = rejected !== undefined && this.members.values().some(({ busyMs }) => busyMs >= HUNG_MS);
    const firstLeft = Math.min(
      this.#waiting[0]?.sequence ?? all,
      hasHung ? all : (rejected?.sequence ?? all),
    );
    return { messages: this.#takenMessages, next: this.#next, firstLeft };
  }

  /** Ends the share although its members have not processed all data. */
  abandon(): void {
    this.#end(StreamCode.TooSlow);
  }

  /** Ends a share that has no members. */
  expire(): void {
    this.#end(0);
  }

  /** Receives the data of the share, and waits until the members have processed it. */
  async #run(closing: AbortSignal): Promise<void> {
    const { source, scope } = this.#options;
    const stopListening = onAbort(closing, () => this.#end(0));
    try {
      for await (const batch of source.batches()) {
        // The variable of the loop would keep the messages in memory while the stream is idle.
        await this.#takeAll(batch.splice(0));
        this.#distribute();
      }
      await this.#until(() => this.#waiting.length === 0);
      const late = scope.after(FINISH_MS, () => this.abandon());
      await this.#until(() => this.members.size === 0 || this.#firstUnread === undefined);
      late.cancel();
    } catch (thrown) {
      if (!(thrown instanceof LinkEndedError)) throw thrown;
    }
    if (!this.#isOver) for (const member of this.members) member.finish(this.#next);
    this.#end(0);
    stopListening();
  }

  async #takeAll(messages: readonly Uint8Array[]): Promise<void> {
    for (const message of messages) {
      const pause = this.#pause();
      if (pause !== undefined) await pause;
      for (const _ of this.#take(message)) await this.#untilDistributed();
      this.#takenMessages++;
      // A flush ends with this message, and must not wait for the next one.
      this.#reportProgress();
      if (this.#isFull) await this.#untilRoom();
    }
  }

  /** Lets other events run when the shares have used up their slice. The last data does not wait, because it has a time limit. */
  #pause(): Promise<void> | undefined {
    const { source, slices } = this.#options;
    return source.end === undefined ? slices.check(this.#time) : undefined;
  }

  /** Yields whenever enough data waits for all members. Hundreds of shares would otherwise unpack the same large block in one turn. */
  *#take(message: Uint8Array): Sliced<void> {
    if (!this.#hasBegun) for (const member of this.members) this.#accept(member);
    this.#hasBegun = true;
    if (kindOf(message) === Kind.Finished) this.#next = decodeFinished(message).next;
    if (kindOf(message) !== Kind.Block) return;
    const block = scanBlock(message);
    const cursor = new BlockCursor(block);
    while (!cursor.isDone) {
      cursor.advance();
      const { sequence, encoded, definitions, trace } = cursor;
      this.#waiting.push({ sequence, encoded, definitions, trace, isSuspect: false });
      this.#next = sequence + 1;
      if (this.#waiting.length > BATCH_MAX * (this.members.size + 1) && !this.#isOver) yield;
    }
    this.#next = block.next;
  }

  /** Data that is sent one by one arrives in small blocks. The share collects them, as a member receives only one block in each round trip. */
  get #isFull(): boolean {
    if (this.#waiting.length >= BATCH_MAX || this.#rejected.isFull) return true;
    return this.#waiting.reduce((bytes, { encoded }) => bytes + encoded.length, 0) >= WAITING_BYTES;
  }

  async #untilDistributed(): Promise<void> {
    this.#distribute();
    await this.#until(() => this.#waiting.length < BATCH_MAX);
  }

  /** Further data waits in the queue of the producer, where it is counted. */
  async #untilRoom(): Promise<void> {
    this.#distribute();
    while (this.#isFull && !this.#isOver) {
      if (this.#rejected.isFull) await this.#makeRoom();
      else await this.#until(() => this.#rejected.isFull || !this.#isFull);
    }
  }

  /** Waits until members take rejected data. One that hangs must not stop the valid data for ever. */
  async #makeRoom(): Promise<void> {
    const { scope, onDropped } = this.#options;
    if (this.#rejected.dropRejectedBy([...this.members].filter(({ busyMs }) => busyMs < HUNG_MS)))
      onDropped();
    let isDue = false;
    const timer = scope.after(HUNG_MS / 10, () => {
      isDue = true;
      this.#wake?.();
    });
    await this.#until(() => isDue || !this.#rejected.isFull);
    timer.cancel();
  }

  /** Gives the waiting data to idle members, in equal parts if there is little. */
  #distribute(): void {
    for (let index = 0; index < this.#idle.length;) {
      if ((this.#waiting.length === 0 && this.#rejected.first === undefined) || this.#isOver) break;
      if (this.#serve(this.#idle[index] as ShareMember)) this.#idle.splice(index, 1);
      else index++;
    }
    this.#reportProgress();
  }

  /** Sends data or a check to an idle member. Returns false if there is nothing for it. */
  #serve(member: ShareMember): boolean {
    // After a pause, the member is removed. Its loss would count against the data.
    if (member.link.end !== undefined) return false;
    const rejected = this.#rejected.for(member);
    const part = Math.ceil(this.#waiting.length / this.#idle.length);
    if (rejected.length > 0) this.#rejected.remove(this.#give(member, rejected, member.batch));
    else if (part > 0) this.#give(member, this.#waiting, Math.min(member.batch, part));
    else return false;
    return true;
  }

  #reportProgress(): void {
    this.#flushes.check();
    this.#wake?.();
  }

  /** Moves up to `count` datums from the start of a list to an idle member, and returns them. */
  #give(member: ShareMember, entries: ShareEntry[], count: number): readonly ShareEntry[] {
    if (entries[0]?.isSuspect && !this.#checked.has(member)) {
      // The loss of a member that has already failed would count against the datum. The answer makes the member idle again.
      this.#checked.add(member);
      member.link.sendEncoded(encodeCheck()).catch(() => {});
      return [];
    }
    const block = blockOf(this.#writer, entries, count);
    this.#sentAtMs = this.#options.scope.runtime.now();
    member.send(entries.splice(0, block.count), block);
    return member.unread;
  }

  /** Receives the reports of a member until its link ends. */
  async #follow(member: ShareMember): Promise<void> {
    try {
      for await (const batch of member.link.batches()) {
        for (const message of batch) this.#onProcessed(member, message);
        const pause = this.#pause();
        if (pause !== undefined) await pause;
        this.#distribute();
      }
    } catch (thrown) {
      if (thrown instanceof DecodeError) member.close(StreamCode.Malformed, thrown.message);
      else if (!(thrown instanceof LinkEndedError)) throw thrown;
    }
    this.#remove(member);
  }

  #onProcessed(member: ShareMember, message: Uint8Array): void {
    const { count, invalid, readsBatches } = decodeProcessed(message);
    if (count > member.unread.length) throw new DecodeError('malformed', 'more data processed than sent');
    if (invalid.length > 0) {
      const rejected = member.unread.filter((_, place) => place < count && invalid.includes(place));
      this.#rejected.add(rejected, member, [...this.members]);
    }
    member.processed(count, readsBatches);
    if (member.unread.length === 0 && !this.#idle.includes(member)) this.#idle.push(member);
  }

  #remove(member: ShareMember): void {
    if (!this.members.delete(member)) return;
    if (this.#idle.includes(member)) this.#idle.splice(this.#idle.indexOf(member), 1);
    this.#checked.clear();
    if (this.#rejected.first !== undefined) this.#rejected.dropRejectedBy([...this.members]);
    this.#waiting = [...this.#returnedBy(member), ...this.#waiting].sort((a, b) => a.sequence - b.sequence);
    if (this.members.size === 0 && !this.#isOver)
      this.#timer = this.#options.scope.after(KEEP_MS, () => this.expire());
    this.#options.onChange();
    this.#reportAbandoned();
    this.#distribute();
  }

  /** Returns the data that other members get. A datum that was lost with two members may make each consumer crash, and is abandoned. */
  #returnedBy({ unread, link }: ShareMember): readonly ShareEntry[] {
    if (link.end?.kind === 'closed') return unread;
    for (const { sequence } of unread.filter(({ isSuspect }) => isSuspect)) {
      this.#abandoned.push(sequence);
      this.#options.onAbandoned(sequence);
    }
    return unread.filter(({ isSuspect }) => !isSuspect).map((entry) => ({ ...entry, isSuspect: true }));
  }

  /** Reports abandoned data to all members, because any of them may be lost before it reads the gap. */
  #reportAbandoned(): void {
    if (this.members.size === 0) return;
    for (const sequence of this.#abandoned.splice(0))
      for (const { link } of this.members) link.sendEncoded(encodeLost(sequence)).catch(() => {});
  }

  get #firstUnread(): Sequence | undefined {
    const sequences = [...this.members].flatMap(({ unread }) => unread[0]?.sequence ?? []);
    for (const first of [this.#waiting[0], this.#rejected.first]) if (first) sequences.push(first.sequence);
    sequences.push(...this.#abandoned);
    return sequences.length === 0 ? undefined : Math.min(...sequences);
  }

  /** If the producer has disconnected the share, its members have to subscribe again. */
  #onSourceEnded(end: LinkEnd): void {
    if (!('code' in end && end.code === 0)) this.#end(StreamCode.TooSlow);
  }

  #end(code: StreamCode | 0): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#timer?.cancel();
    const { source, first, onEnd } = this.#options;
    // If no member was accepted, the gap of the earlier share is still due.
    const unread = (this.#lostFrom ?? first) < first ? this.#lostFrom : this.#firstUnread;
    // A consumer that returns from now on begins another share.
    onEnd({ lostFrom: unread ?? this.#next, isComplete: code === 0 && unread === undefined });
    void source.close();
    for (const member of this.members) member.close(code);
    this.#reportProgress();
  }

  /** Resolves when a condition holds or the share is over. */
  async #until(condition: () => boolean): Promise<void> {
    while (!this.#isOver && !condition()) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }
}
