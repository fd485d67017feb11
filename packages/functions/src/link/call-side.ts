import { DecodeError, DONE, type FunctionId, freeMemory, invariant, isThenable } from '@mosaik/primitives';
import { freeWhenSent } from '@mosaik/transport';
import {
  decodeCredit,
  encodeCredit,
  encodeFrame,
  Flag,
  type Frame,
  Kind,
  NOTHING,
  PART_BYTES_MAX,
} from './frame.ts';
import { IncomingParts } from './message-parts.ts';
import type { LinkCall, Multiplexer } from './multiplexer.ts';
import { CREDIT_BYTES_MIN, MESSAGE_COST_BYTES, SLOW_CREDIT_MS, WINDOW_BYTES } from './window.ts';

/** Size of a part above which its frame is freed when it was sent. A link copies smaller ones. */
const FREED_BYTES_MIN = 8 * 1024;

type AnyIterator = AsyncIterator<unknown> | Iterator<unknown>;

interface CallSideOptions {
  readonly id: number;
  readonly functionId: FunctionId;
  readonly multiplexer: Multiplexer;
  /** Size of the streamed messages that the other side accepts at first. */
  readonly credit: number;
  /** Whether another attempt may send the same message. Otherwise the memory of a large one is freed when it was sent. */
  readonly isRepeatable?: boolean;
}

/**
 * One side of a call on a link. Both sides can send a stream of messages, within the credit that the other side gives. The subclasses define
 * how a call begins and ends.
 */
export abstract class CallSide implements LinkCall {
  readonly id: number;
  readonly functionId: FunctionId;
  /** Whether this side has begun to send a message. */
  hasSent = false;
  protected readonly multiplexer: Multiplexer;
  /** Parts of received messages. Only messages that arrive in several parts need them. */
  #parts: IncomingParts | undefined;
  /** The message that is being sent. */
  #message: Uint8Array | undefined;
  /** Part of the message that was sent. */
  #sentBytes = 0;
  /** Whether no message of this side follows the current one. */
  #isLastMessage = false;
  /** Frame to send after the last message. */
  #final: Uint8Array | undefined;
  #hasFinal = false;
  /** Size of the streamed messages that the other side still accepts. */
  #credit: number;
  /** Size of the messages that were received and not read yet. */
  #unreadBytes = 0;
  /** Size of the messages that were read and that the other side does not know about yet. */
  #readBytes = 0;
  /** Monotonic time of the last credit that this side has sent. */
  #creditedAtMs = Number.NEGATIVE_INFINITY;
  #isOver = false;
  readonly #isRepeatable: boolean;
  #wake: (() => void) | undefined;
  /** Source of the messages of this side. */
  #source: AnyIterator | undefined;

  constructor({ id, functionId, multiplexer, credit, isRepeatable = false }: CallSideOptions) {
    this.id = id;
    this.functionId = functionId;
    this.multiplexer = multiplexer;
    this.#credit = credit;
    this.#isRepeatable = isRepeatable;
    multiplexer.add(this);
  }

  abstract next(): Uint8Array | undefined;
  /** Encodes the frame of a part of a message. */
  protected abstract encodePart(flags: number, part: Uint8Array): Uint8Array;
  abstract lose(reason: string, isRefused: boolean): void;

  get isOver(): boolean {
    return this.#isOver;
  }

  /** Sends a stream of messages at the rate at which the other side reads them. Closes their source when the call is over. */
  async sendAll(
    messages: AsyncIterable<unknown> | Iterable<unknown>,
    encode: (message: unknown) => Uint8Array | Promise<Uint8Array>,
  ): Promise<void> {
    const source = iterate(messages);
    if (this.#isOver) return close(source);
    this.#source = source;
    const time = { ms: 0 };
    for (let next = await source.next(); next.done !== true; next = await source.next()) {
      let payload = await encode(isThenable(next.value) ? await next.value : next.value);
      if (!this.#canSend) await this.untilSent();
      if (!this.#push(payload)) return;
      // The variables would keep the message in memory while the source is idle.
      next = DONE;
      payload = NOTHING;
      const pause = this.multiplexer.budgets.messages.check(time);
      if (pause !== undefined) await pause;
      if (this.isFinished) return;
    }
    this.#source = undefined;
    this.finishWith(encodeFrame(Kind.Data | Flag.Last | Flag.Empty, this.id));
    // The call counts as running until its last message is sent.
    while (this.isSending && !this.#isOver) await this.untilSent();
  }

  /** Sends a message of a stream. Returns false if no further one can be sent. */
  #push(payload: Uint8Array): boolean {
    this.#credit -= payload.length + MESSAGE_COST_BYTES;
    this.send(payload, false);
    return !this.isFinished;
  }

  /** Reports that a message of a stream was read, so that the other side can send more. */
  consumed(payload: Uint8Array): void {
    this.giveCredit(payload.length + MESSAGE_COST_BYTES);
  }

  /** Whether this side sends nothing after the current message. */
  protected get isFinished(): boolean {
    return this.#isOver || this.#hasFinal;
  }

  protected get isSending(): boolean {
    return this.#message !== undefined;
  }

  protected send(payload: Uint8Array, isLast: boolean): void {
    if (this.isFinished) return;
    invariant(this.#message === undefined, 'a call sends one message at a time');
    this.hasSent = true;
    this.#message = payload;
    this.#isLastMessage = isLast;
    this.multiplexer.enqueue(this);
  }

  /** Sends a last frame after the current message. */
  protected finishWith(final: Uint8Array): void {
    if (this.isFinished) return;
    this.#final = final;
    this.#hasFinal = true;
    this.#resume();
    this.multiplexer.enqueue(this);
  }

  /** Resolves when a further message can be sent, or when the call is over. */
  protected untilSent(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }

  /** Returns the frame of the next part of the current message. Undefined if there is none, or if it waits for other large messages. */
  protected nextPart(): Uint8Array | undefined {
    const message = this.#message;
    if (message === undefined) return undefined;
    const isLarge = this.#isSendingLarge;
    if (isLarge && !this.multiplexer.beginLarge(this, message.length)) return undefined;
    const start = this.#sentBytes;
    const end = start + (isLarge ? this.multiplexer.partBytes : PART_BYTES_MAX);
    if (end < message.length) {
      this.#sentBytes = end;
      return this.#encodeLargePart(Flag.Continued, message.subarray(start, end));
    }
    if (isLarge) this.multiplexer.endLarge(this);
    this.#message = undefined;
    this.#sentBytes = 0;
    this.#resume();
    const flags = this.#isLastMessage ? Flag.Last : 0;
    if (!isLarge) return this.encodePart(flags, message);
    const frame = this.#encodeLargePart(flags, message.subarray(start));
    if (!this.#isRepeatable) freeMemory(message);
    return frame;
  }

  /** Encodes a part of a large message, in a frame that is freed when it was sent. */
  #encodeLargePart(flags: number, part: Uint8Array): Uint8Array {
    const frame = this.encodePart(flags, part);
    if (part.length > FREED_BYTES_MIN) freeWhenSent(frame);
    return frame;
  }

  /** Returns the last frame once, after all messages. */
  protected takeFinal(): Uint8Array | undefined {
    const final = this.#final;
    this.#final = undefined;
    return final;
  }

  /** Returns a frame that allows the other side to send more, if it has used much of its credit. */
  protected nextCredit(): Uint8Array | undefined {
    if (!this.#isCreditDue()) return undefined;
    this.#creditedAtMs = this.multiplexer.runtime.now();
    const bytes = this.#readBytes;
    this.#readBytes = 0;
    return encodeCredit(this.id, bytes);
  }

  /** Accepts no message of the other side until {@link CallSide.giveCredit}. */
  protected closeWindow(): void {
    this.#unreadBytes = WINDOW_BYTES;
  }

  protected giveCredit(bytes: number): void {
    this.#unreadBytes -= bytes;
    this.#readBytes += bytes;
    if (!this.#isOver && this.#isCreditDue()) this.multiplexer.enqueue(this);
  }

  #isCreditDue(): boolean {
    if (this.#readBytes >= CREDIT_BYTES_MIN) return true;
    if (this.#readBytes === 0 || this.#unreadBytes + this.#readBytes < WINDOW_BYTES) return false;
    return this.multiplexer.runtime.now() - this.#creditedAtMs >= SLOW_CREDIT_MS;
  }

  receive({ kind, body }: Frame): void {
    if (kind !== Kind.Credit) return;
    this.#credit += decodeCredit(body);
    this.#resume();
  }

  /**
   * Adds a part of a received message. Returns the message when it is complete.
   *
   * @throws {DecodeError} when the other side sends more than this side allows.
   */
  protected join(part: Uint8Array, flags: number): Uint8Array | undefined {
    // The end of a stream needs no credit. It often follows a message that has exceeded it.
    if ((flags & Flag.Empty) !== 0) return part;
    if (this.#unreadBytes >= WINDOW_BYTES)
      throw new DecodeError('limit', `more than the ${WINDOW_BYTES} bytes of messages that were allowed`);
    if ((flags & Flag.Continued) !== 0) this.#parts ??= new IncomingParts();
    const payload = this.#parts === undefined ? part : this.#parts.add(part, flags);
    if (payload !== undefined) this.#unreadBytes += payload.length + MESSAGE_COST_BYTES;
    return payload;
  }

  protected end(): void {
    this.#isOver = true;
    this.#parts?.drop();
    this.multiplexer.remove(this);
    if (this.#isSendingLarge) this.multiplexer.endLarge(this);
    this.#resume();
    if (this.#source !== undefined) void close(this.#source);
  }

  get #isSendingLarge(): boolean {
    return this.#message !== undefined && this.#message.length > PART_BYTES_MAX;
  }

  get #canSend(): boolean {
    return this.isFinished || (this.#message === undefined && this.#credit > 0);
  }

  #resume(): void {
    if (this.#wake === undefined || !this.#canSend) return;
    const wake = this.#wake;
    this.#wake = undefined;
    wake();
  }
}

function iterate(messages: AsyncIterable<unknown> | Iterable<unknown>): AnyIterator {
  return Symbol.asyncIterator in messages ? messages[Symbol.asyncIterator]() : messages[Symbol.iterator]();
}

/** Closes a source whose messages are not needed any more. Its errors have no effect on the call. */
async function close(source: AnyIterator): Promise<void> {
  try {
    await source.return?.();
  } catch {}
}
