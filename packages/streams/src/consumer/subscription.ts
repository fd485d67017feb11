import type { Discovery, PeerInfo } from '@mosaik/discovery';
import {
  type Backoff,
  type BackoffOptions,
  createBackoff,
  DecodeError,
  type PeerId,
  type Scope,
  type StreamId,
  throwIfAborted,
  toError,
  type WaitOptions,
  waitFor,
  withTimeout,
} from '@mosaik/primitives';
import { type Link, LinkEndedError } from '@mosaik/transport';
import { describeEnd, StreamCode } from '../codes.ts';
import type { ConsumerMetrics } from '../metrics.ts';
import { type ChannelState, type ChannelView, channelStats } from '../stats.ts';
import type { Block } from '../wire/block.ts';
import { scanBlock } from '../wire/block-reader.ts';
import {
  decodeAccepted,
  decodeFinished,
  decodeLost,
  type Epoch,
  encodeProcessed,
  encodeReading,
  encodeSubscribe,
  Kind,
  kindOf,
  type SubscriptionStart,
} from '../wire/messages.ts';
import type { BlockReport, ProducerInbox } from './inbox.ts';
import type { Introductions } from './introductions.ts';
import type { Position } from './position.ts';
import { isUnknownThere, Refusals } from './refusals.ts';

/** Time that a producer has for answering, including the time to connect. It doubles after each of the first three failures. */
const ANSWER_MS = 10_000;

/** A subscription that is interrupted sooner counts as a failed attempt, so that a consumer that is disconnected repeatedly comes back more slowly. */
const STEADY_MS = 5_000;

/** Interval at which a consumer with a full inbox reports that it still reads. */
const READING_EVERY_MS = 1_000;

export interface SubscriptionOptions {
  readonly scope: Scope;
  readonly info: PeerInfo;
  readonly stream: StreamId;
  readonly criteria: unknown;
  readonly share: string | undefined;
  readonly backoff: BackoffOptions;
  readonly slowsWhenRefused: boolean;
  readonly source: ProducerInbox;
  readonly position: Position;
  readonly metrics: ConsumerMetrics;
  readonly open: (peer: PeerId, options: WaitOptions) => Promise<Link<Uint8Array>>;
  readonly introductions: Introductions;
  readonly discovery: Discovery;
  /** Returns the number of records that the application has read, from all producers. */
  readonly readCount: () => number;
  readonly readsBatches: () => boolean;
  /** See `Downstream.stagesToReader`. */
  readonly stagesToReader: () => number | undefined;
  /** Called when `state` has changed. */
  readonly onChange: (subscription: Subscription) => void;
}

/** Keeps a consumer subscribed to one producer. Connects, receives, and starts again with backoff when the subscription ends. */
export class Subscription {
  readonly #options: SubscriptionOptions;
  readonly #backoff: Backoff;
  readonly #refusals: Refusals;
  info: PeerInfo;
  #state: ChannelState = 'connecting';
  #liveSinceMs = 0;
  #failures = 0;
  #lastError: string | undefined;
  #lastCode: number | undefined;
  #datums = 0;
  #bytes = 0;
  /** Number of datums of the last block, and of those that were processed, if the data is shared. */
  #shared = sharedBlock(0);
  #link: Link<Uint8Array> | undefined;
  /** Ends the delay before the next attempt. */
  #endPause: (() => void) | undefined;
  /** The catalog entry in the last request. */
  #sentEntry: Uint8Array = new Uint8Array();
  /** Whether the entry of this node has changed since the last attempt began. */
  #isRetryDue = false;
  #isInboxFull = false;
  #isReporting = false;

  constructor(options: SubscriptionOptions) {
    this.#options = options;
    this.info = options.info;
    this.#backoff = createBackoff(options.scope.runtime, options.backoff);
    this.#refusals = new Refusals(options.scope.runtime);
    options.scope.spawn('subscribe', (signal) => this.#run(signal));
  }

  get state(): ChannelState {
    return this.#state;
  }

  /** Whether data may still arrive: a link is open, so the producer may have accepted the subscription. */
  get mayReceive(): boolean {
    return this.#link !== undefined;
  }

  /** Number of failed attempts since the subscription was last live. */
  get failures(): number {
    return this.#failures;
  }

  /** Code with which the last attempt was refused. */
  get lastCode(): number | undefined {
    return this.#lastCode;
  }

  get #isRefused(): boolean {
    return this.#lastCode === StreamCode.NotAllowed;
  }

  get datums(): number {
    return this.#datums;
  }

  get bytes(): number {
    return this.#bytes;
  }

  view(): ChannelView {
    const { source } = this.#options;
    const stats = channelStats({
      datums: this.#datums,
      bytes: this.#bytes,
      uptimeMs: this.#state === 'live' ? this.#liveMs : 0,
      lagDatums: source.queuedDatums,
      lagBytes: source.queuedBytes,
      lastError: this.#lastError,
    });
    return { peer: this.info, state: this.#state, stats };
  }

  /** Makes one attempt at once after a refusal, also after one that is still in transit. Call this when the entry of this node has changed. */
  retryIfRefused(): void {
    this.#isRetryDue = true;
    if (this.#isRefused) this.#endPause?.();
  }

  /** Updates the catalog information of the producer. A restarted producer is tried again at once. */
  update(info: PeerInfo): void {
    const hasRestarted = info.process !== this.info.process;
    this.info = info;
    if (this.#refusals.update(info)) this.#endPause?.();
    if (!hasRestarted) return;
    this.#backoff.reset();
    this.#refusals.reset();
    this.#endPause?.();
  }

  /** Ends the subscription permanently and sends the code to the producer. */
  async close(code = 0, reason = ''): Promise<void> {
    this.#sendProcessed();
    void this.#link?.close(code, reason);
    await this.#options.scope.close();
  }

  async #run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      this.#isRetryDue = false;
      this.#set('connecting');
      await this.#attempt(signal);
      if (signal.aborted) return;
      this.#set('waiting');
      if (!this.#isRetryDue || !this.#isRefused) await this.#pause(signal);
    }
  }

  async #pause(signal: AbortSignal): Promise<void> {
    const delayMs = this.#refusals.delayMs(this.#backoff.next());
    const waited = waitFor<void>('the next attempt', signal, (resolve) => {
      const timer = this.#options.scope.runtime.setTimer(delayMs, resolve);
      this.#endPause = resolve;
      return () => {
        timer.cancel();
        this.#endPause = undefined;
      };
    });
    await waited.catch(() => {});
  }

  async #attempt(signal: AbortSignal): Promise<void> {
    this.#shared = sharedBlock(0);
    try {
      await this.#begin(signal);
      await this.#follow(signal);
    } catch (thrown) {
      if (!signal.aborted) this.#failed(toError(thrown));
    } finally {
      const hasWorked = this.#liveMs >= STEADY_MS || !this.#options.position.isInterrupted;
      if (this.#state === 'live' && hasWorked) this.#backoff.reset();
      if (this.#link?.end === undefined) void this.#link?.close();
      this.#link = undefined;
    }
  }

  /** Subscribes. Resolves when the producer has accepted and the gaps before the subscription are in the inbox. */
  async #begin(signal: AbortSignal): Promise<void> {
    const { scope, position, source } = this.#options;
    // On a saturated connection, every answer may take longer than the first limit.
    const limits = { what: 'subscribing', timeoutMs: ANSWER_MS * 2 ** Math.min(this.#failures, 3), signal };
    const accepted = await withTimeout(scope.runtime, limits, (limit) => this.#ask(limit));
    // This may wait until the reader makes room. The position must not advance before the gaps are reported.
    const isShared = this.#options.share !== undefined;
    const gaps = isShared ? position.missedByShare(accepted) : position.missedBefore(accepted);
    if (gaps.length > 0) await this.#untilRoom(source.put({ gaps }, { signal }));
    position.begin(accepted);
    this.#failures = 0;
    this.#lastCode = undefined;
    this.#refusals.reset();
    this.#liveSinceMs = scope.runtime.now();
    this.#set('live');
  }

  async #ask(signal: AbortSignal): Promise<SubscriptionStart> {
    const { info, stream, criteria, share, open, introductions } = this.#options;
    const link = await open(info.peer, { signal });
    if (signal.aborted) {
      void link.close();
      throwIfAborted(signal, 'subscribing');
    }
    this.#link = link;
    const entry = introductions.entryFor(link, this.#isRefused);
    this.#sentEntry = entry;
    await link.sendEncoded(encodeSubscribe({ stream, criteria, share, entry }), { signal });
    const answer = await link.receive({ signal });
    if (answer === undefined) throw new DecodeError('malformed', 'the producer ended without an answer');
    return decodeAccepted(answer);
  }

  async #follow(signal: AbortSignal): Promise<void> {
    for await (const batch of (this.#link as Link<Uint8Array>).batches({ signal })) {
      // Messages are removed, because a suspended function keeps its variables. The last one could take 16 MiB while the stream is idle.
      while (batch.length > 0) {
        const waiting = this.#take(batch.shift() as Uint8Array, signal);
        if (waiting !== undefined) await this.#untilRoom(waiting);
      }
    }
  }

  async #untilRoom(put: Promise<void> | undefined): Promise<void> {
    this.#isInboxFull = true;
    this.#reportReading();
    await put;
    this.#isInboxFull = false;
  }

  /**
   * Reports to the producer that the application still reads, or waits for one that does, as long as the inbox is full. The link makes room only after
   * hundreds of kilobytes, so a slow consumer would look like one that has stopped.
   */
  #reportReading(): void {
    const { scope, readCount, share, stagesToReader } = this.#options;
    if (this.#isReporting || share !== undefined) return;
    this.#isReporting = true;
    const before = readCount();
    scope.after(READING_EVERY_MS, () => {
      this.#isReporting = false;
      if (!this.#isInboxFull || this.#link?.end !== undefined) return;
      const stages = readCount() > before ? 0 : stagesToReader();
      if (stages !== undefined) this.#link?.trySendEncoded(encodeReading(stages));
      this.#reportReading();
    });
  }

  /** Handles a message. Returns a promise only if the inbox is full, which is rare. */
  #take(message: Uint8Array, signal: AbortSignal): Promise<void> | undefined {
    const { position, source, share } = this.#options;
    const kind = kindOf(message);
    if (kind === Kind.Block) return this.#takeBlock(scanBlock(message), signal);
    if (kind === Kind.Lost && share !== undefined)
      return source.put({ gaps: [position.lostByShare(decodeLost(message))] }, { signal });
    if (kind === Kind.Check && share !== undefined) this.#report(sharedBlock(0));
    // Unknown messages of newer producers are ignored.
    if (kind === Kind.Finished) {
      const finished = decodeFinished(message);
      if (share !== undefined) position.advance(finished.next);
      position.finish(finished);
    }
    return undefined;
  }

  #takeBlock(block: Block, signal: AbortSignal): Promise<void> | undefined {
    const { position, source, share } = this.#options;
    if (share === undefined) position.check(block);
    else this.#shared = sharedBlock(block.count);
    const report = share === undefined ? undefined : this.#reportOf(this.#shared);
    // The position advances only when the block is in the inbox, because a wait for room may be aborted.
    const waiting =
      block.count === 0
        ? undefined
        : source.put({ block, epoch: position.epoch as Epoch, report }, { signal });
    if (waiting !== undefined) return waiting.then(() => this.#taken(block));
    this.#taken(block);
    return undefined;
  }

  /** Reports the block to its producer when all of its data was processed. */
  #reportOf(block: SharedBlock): BlockReport {
    return {
      processed: (count) => {
        block.processed += count;
        if (block === this.#shared && block.processed === block.count) this.#sendProcessed();
      },
      invalid: (place) => block.invalid.push(block.processed + place),
    };
  }

  #sendProcessed(): void {
    const block = this.#shared;
    this.#shared = sharedBlock(0);
    if (block.processed > 0) this.#report(block);
  }

  #report({ processed: count, invalid }: SharedBlock): void {
    const readsBatches = this.#options.readsBatches();
    // If the link has ended, the producer gives the data to another consumer.
    this.#link?.sendEncoded(encodeProcessed({ count, invalid, readsBatches })).catch(() => {});
  }

  #taken({ next, count, dataBytes }: Block): void {
    const { position, metrics } = this.#options;
    position.advance(next);
    this.#datums += count;
    this.#bytes += dataBytes;
    metrics.received(count, dataBytes);
  }

  get #liveMs(): number {
    return this.#options.scope.runtime.now() - this.#liveSinceMs;
  }

  #failed(error: Error): void {
    this.#failures++;
    if (error instanceof DecodeError) void this.#link?.close(StreamCode.Malformed, error.message);
    const end = error instanceof LinkEndedError ? error.end : undefined;
    this.#lastCode = end !== undefined && 'code' in end ? end.code : undefined;
    this.#lastError = end === undefined ? error.message : describeEnd(end);
    const { introductions, slowsWhenRefused, discovery } = this.#options;
    if (isUnknownThere(error) && this.#link !== undefined) introductions.unknown(this.#link);
    const isVerdict = this.#isRefused && !isUnknownThere(error);
    if (isVerdict) introductions.refused(this.info.peer, this.#sentEntry);
    if (isVerdict && slowsWhenRefused) this.#refusals.add(error, discovery);
    else this.#refusals.reset();
  }

  #set(state: ChannelState): void {
    this.#state = state;
    this.#options.onChange(this);
  }
}

/** The progress of a consumer of a share with a block. */
interface SharedBlock {
  readonly count: number;
  processed: number;
  readonly invalid: number[];
}

function sharedBlock(count: number): SharedBlock {
  return { count, processed: 0, invalid: [] };
}
