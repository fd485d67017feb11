import {
  bytesCodec,
  type Codec,
  copyingCodec,
  type DecodeError,
  InvalidArgumentError,
  type PeerId,
  type Runtime,
  type Timer,
  type WaitOptions,
} from '@mosaik/primitives';
import { CloseCode } from '../codes.ts';
import { LinkEndedError } from '../errors.ts';
import type { Protocol } from '../protocol.ts';
import type { ByteBudget } from './byte-budget.ts';
import type { Channel, ChannelEnd, ChannelFactory } from './channel.ts';
import type { LinkEnd } from './close-reason.ts';
import { decodeControl, encodeClose, isCloseCode } from './frame.ts';
import { FramingError } from './inbox.ts';
import type { Direction, FlushOptions, Link, LinkStats } from './link.ts';
import { Receiver } from './receiver.ts';
import { LinkSender } from './sender.ts';

/** Maximum time that `close` waits for the other side, and that a peer has to finish after a protocol violation. */
const LINGER_MS = 2_000;

/** A closed link is aborted when the other side accepts none of the remaining data for this long. */
const STALLED_MS = 60_000;

/** Options of {@link createLink}. */
export interface CreateLinkOptions<M> {
  readonly peer: PeerId;
  readonly protocol: Protocol<M>;
  readonly protocolId: string;
  readonly direction: Direction;
  readonly runtime: Runtime;
  readonly channel: ChannelFactory;
  /** Shared limit for the incomplete frames of several links. A link that exceeds it closes with code 429. Default: no limit. */
  readonly unfinished?: ByteBudget | undefined;
}

/** Creates a link over any channel. Adapters of transports use it. */
export function createLink<M>(options: CreateLinkOptions<M>): Link<M> {
  return new ChannelLink(options);
}

/**
 * States of a link: open, ended, channel closed. The first of these events decides how it ended: a close by either side, a violation,
 * or the end of the channel. Later events only clean up.
 */
class ChannelLink<M> implements Link<M> {
  readonly peer: PeerId;
  readonly protocol: string;
  readonly direction: Direction;
  readonly ended: Promise<LinkEnd>;
  /** Returns bytes that the link may keep until it has sent them. */
  readonly #encoder: Pick<Codec<M>, 'encode'>;
  readonly #runtime: Runtime;
  readonly #channel: Channel;
  readonly #sender: LinkSender;
  readonly #receiver: Receiver<M>;
  readonly #finished: Promise<void>;
  #onEnded: (end: LinkEnd) => void = () => {};
  #onFinished: () => void = () => {};
  #end: LinkEnd | undefined;
  /** Aborts the channel when the other side does not finish. */
  #linger: Timer | undefined;
  /** Resolves `close` when the other side does not finish. */
  #lingerTimer: Timer | undefined;

  constructor(options: CreateLinkOptions<M>) {
    this.peer = options.peer;
    this.protocol = options.protocolId;
    this.direction = options.direction;
    const { codec } = options.protocol;
    this.#encoder = (codec as unknown) === bytesCodec ? codec : copyingCodec(codec);
    this.#runtime = options.runtime;
    this.ended = new Promise((resolve) => {
      this.#onEnded = resolve;
    });
    this.#finished = new Promise((resolve) => {
      this.#onFinished = resolve;
    });
    const { maxFrameBytes, maxRequestBytes, sendBufferBytes } = options.protocol;
    const isOpener = options.direction === 'outbound';
    this.#sender = new LinkSender(options.runtime, {
      maxFrameBytes: isOpener ? maxRequestBytes : maxFrameBytes,
      sendBufferBytes,
    });
    this.#receiver = new Receiver({
      codec,
      maxFrameBytes: isOpener ? maxFrameBytes : maxRequestBytes,
      unfinished: options.unfinished,
      receiveBufferBytes: options.protocol.receiveBufferBytes,
      onControl: (payload) => this.#onControl(payload),
      onUndecodable: (error) => this.#violate(CloseCode.Malformed, error.message),
      onPressure: (isFull) => (isFull ? this.#channel.pause() : this.#channel.resume()),
    });
    this.#channel = options.channel({
      data: (chunk, isStable) => this.#onData(chunk, isStable),
      drain: () => this.#onDrain(),
      remoteEnd: () => this.#onRemoteEnd(),
      closed: (end) => this.#onClosed(end),
    });
    this.#sender.attach(this.#channel);
  }

  get end(): LinkEnd | undefined {
    return this.#end;
  }

  get roomBytes(): number {
    return (this.#channel.roomBytes ?? Number.POSITIVE_INFINITY) - this.#sender.unsentBytes;
  }

  get stats(): LinkStats {
    return {
      sentMessages: this.#sender.messages,
      sentBytes: this.#sender.bytes,
      sentFrames: this.#sender.frames,
      sentAtMs: this.#sender.sentAtMs,
      isWaitingForTurn: this.#channel.isWaitingForTurn === true,
      receivedMessages: this.#receiver.messages,
      receivedBytes: this.#receiver.bytes,
      unsentBytes: this.#sender.unsentBytes,
      unreadBytes: this.#receiver.unreadBytes,
    };
  }

  setIdle(isIdle: boolean): void {
    this.#channel.setIdle?.(isIdle);
  }

  send(message: M, options?: WaitOptions): Promise<void> {
    if (this.#end) return Promise.reject(new LinkEndedError(this.#end));
    try {
      return this.#sender.send(this.#encoder.encode(message), options);
    } catch (thrown) {
      return Promise.reject(thrown as Error);
    }
  }

  trySend(message: M): boolean {
    return this.#sender.trySend(this.#encoder.encode(message));
  }

  sendEncoded(payload: Uint8Array, options?: WaitOptions): Promise<void> {
    return this.#sender.send(payload, options);
  }

  trySendEncoded(payload: Uint8Array): boolean {
    return this.#sender.trySend(payload);
  }

  flushed(options: FlushOptions = {}): Promise<void> {
    return this.#sender.flushed(options);
  }

  receive(options?: WaitOptions): Promise<M | undefined> {
    return this.#receiver.receive(options);
  }

  batches(options?: WaitOptions): AsyncIterableIterator<M[], void, void> {
    return this.#receiver.batches(options);
  }

  [Symbol.asyncIterator](): AsyncIterator<M, void, void> {
    return this.#receiver.iterate();
  }

  close(code: number = CloseCode.Done, reason = '', { lingerMs = LINGER_MS } = {}): Promise<void> {
    if (!isCloseCode(code)) {
      return Promise.reject(new InvalidArgumentError('code', 'must be an integer from 0 to 2^32 - 1', code));
    }
    if (this.#end === undefined) {
      const end: LinkEnd = { kind: 'closed', by: 'local', code, reason };
      this.#settle(end);
      this.#receiver.stop(end);
      this.#lingerTimer = this.#runtime.setTimer(lingerMs, () => this.#onFinished());
      this.#sendCloseRecord(end, { code, reason }, STALLED_MS);
    }
    return this.#finished;
  }

  abort(reason = 'aborted'): void {
    const end: LinkEnd = { kind: 'closed', by: 'local', code: CloseCode.Done, reason };
    this.#settle(end);
    this.#receiver.stop(this.#end ?? end);
    this.#sender.stop(this.#end ?? end);
    this.#channel.abort(reason);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  /** Decides how the link ended; only the first call counts. */
  #settle(end: LinkEnd): void {
    if (this.#end !== undefined) return;
    this.#end = end;
    this.#onEnded(end);
  }

  #sendCloseRecord(end: LinkEnd, record: { code: number; reason: string }, timeoutMs: number): void {
    this.#sender.finish(end, encodeClose(record), () => this.#channel.closeWrite());
    this.#awaitOtherSide(timeoutMs);
  }

  /** Resumes reading, so that the end of the other side is seen. Data that still arrives is discarded. */
  #awaitOtherSide(timeoutMs: number): void {
    this.#channel.resume();
    this.#linger?.cancel();
    this.#linger = this.#runtime.setTimer(timeoutMs, () =>
      this.#channel.abort('the other side did not finish'),
    );
  }

  #onDrain(): void {
    if (this.#end?.kind === 'closed' && this.#end.by === 'local') this.#awaitOtherSide(STALLED_MS);
    this.#sender.drained();
  }

  #violate(code: number, reason: string): void {
    if (this.#end !== undefined) return;
    const end: LinkEnd = { kind: 'violation', code, reason };
    this.#settle(end);
    this.#receiver.finish(end);
    this.#sendCloseRecord(end, { code, reason }, LINGER_MS);
  }

  #onData(chunk: Uint8Array, isStable?: boolean): void {
    try {
      this.#receiver.push(chunk, isStable);
    } catch (error) {
      if (!(error instanceof FramingError)) throw error;
      this.#violate(error.closeCode, error.message);
    }
  }

  #onControl(payload: Uint8Array): void {
    if (this.#end !== undefined) return;
    const close = this.#readControl(payload);
    if (close === undefined) return;
    const end: LinkEnd = { kind: 'closed', by: 'remote', code: close.code, reason: close.reason };
    this.#settle(end);
    this.#receiver.finish(end);
    this.#sender.stop(end);
    this.#channel.closeWrite();
    this.#awaitOtherSide(LINGER_MS);
  }

  #readControl(payload: Uint8Array): { code: number; reason: string } | undefined {
    try {
      return decodeControl(payload);
    } catch (error) {
      throw new FramingError(CloseCode.Malformed, `control record: ${(error as DecodeError).message}`);
    }
  }

  #onRemoteEnd(): void {
    if (this.#end !== undefined) return;
    if (this.#receiver.isMidFrame) {
      this.#violate(CloseCode.Malformed, 'the stream ended within a frame');
      return;
    }
    this.#lose({ kind: 'lost', reason: 'the peer ended unexpectedly' });
    this.#channel.abort('ended unexpectedly');
  }

  #onClosed(end: ChannelEnd): void {
    this.#linger?.cancel();
    this.#lingerTimer?.cancel();
    if (this.#end === undefined) {
      this.#lose(end.kind === 'finished' ? { kind: 'lost', reason: 'the peer ended unexpectedly' } : end);
    } else {
      this.#sender.stop(this.#end);
    }
    this.#onFinished();
  }

  #lose(end: LinkEnd): void {
    this.#settle(end);
    this.#receiver.finish(end);
    this.#sender.stop(end);
  }
}
