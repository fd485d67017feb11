import {
  AbortedError,
  type PeerId,
  type Runtime,
  TimeoutError,
  type WaitOptions,
  withTimeout,
} from '@mosaik/primitives';
import { CloseCode, type Link, LinkEndedError } from '@mosaik/transport';
import { DiscoveryCode } from '../codes.ts';
import { SyncRefusedError } from './errors.ts';
import { SESSION_TIMEOUT_MS, SLOWEST_BYTES_PER_MS, STEP_TIMEOUT_MS } from './limits.ts';
import type { SyncMessage } from './message.ts';

/** Time limits of a session. */
export interface TimedLinkOptions extends WaitOptions {
  readonly runtime: Runtime;
  /**
   * Time in ms in which the other side has to send or accept one message. After that, the link closes with code 20408. It is longer when the
   * other side has many entries to read first. Default 5000.
   */
  readonly stepTimeoutMs?: number | undefined;
  /** Maximum duration of the session in ms. After that, the link closes with code 20408. Default 60000. */
  readonly sessionTimeoutMs?: number | undefined;
}

/** A link with time limits, which closes with the right code when an operation fails. */
export class TimedLink {
  readonly peer: PeerId;
  readonly #link: Link<SyncMessage>;
  readonly #options: TimedLinkOptions;
  readonly #stepTimeoutMs: number;
  readonly #endsAtMs: number;
  /** Bytes of the entries that this side has sent since it last received a message. They may still be in buffers. */
  #unansweredBytes = 0;

  private constructor(link: Link<SyncMessage>, options: TimedLinkOptions) {
    const { runtime, stepTimeoutMs = STEP_TIMEOUT_MS, sessionTimeoutMs = SESSION_TIMEOUT_MS } = options;
    this.peer = link.peer;
    this.#link = link;
    this.#options = options;
    this.#stepTimeoutMs = stepTimeoutMs;
    this.#endsAtMs = runtime.now() + sessionTimeoutMs;
  }

  /** Runs a session on a link. If it fails, closes the link with the code of the error. */
  static async hold<T>(
    link: Link<SyncMessage>,
    options: TimedLinkOptions,
    talk: (line: TimedLink) => Promise<T>,
  ): Promise<T> {
    try {
      return await talk(new TimedLink(link, options));
    } catch (error) {
      if (error instanceof SyncRefusedError) await link.close(error.closeCode, error.reason);
      else if (error instanceof AbortedError) link.abort('sync aborted');
      else if (!(error instanceof LinkEndedError)) await link.close(CloseCode.InternalError);
      throw error;
    }
  }

  get bytesOut(): number {
    return this.#link.stats.sentBytes;
  }

  get bytesIn(): number {
    return this.#link.stats.receivedBytes;
  }

  send(message: SyncMessage): Promise<void> {
    const entries = message.kind === 'entries' ? message.entries : [];
    for (const { bytes } of entries) this.#unansweredBytes += bytes.length;
    return this.#limited('a message to leave', this.#stepTimeoutMs, async (signal) => {
      await this.#link.send(message, { signal });
      // The link would otherwise combine messages in a frame, which arrives as a whole and may take longer than the step timeout.
      if (entries.length > 0) await this.#link.flushed({ signal });
    });
  }

  /** Receives the next message, or undefined when the other side has closed the link cleanly. */
  async receive(): Promise<SyncMessage | undefined> {
    // The other side cannot answer before it has received the entries of this side.
    const stepMs = Math.max(this.#stepTimeoutMs, this.#unansweredBytes / SLOWEST_BYTES_PER_MS);
    const message = await this.#limited('the next message', stepMs, (signal) =>
      this.#link.receive({ signal }),
    );
    this.#unansweredBytes = 0;
    return message;
  }

  close(): Promise<void> {
    return this.#link.close();
  }

  /** Creates an error. Throwing it closes the link with the given code. */
  refusal(code: number, reason: string, options?: ErrorOptions): SyncRefusedError {
    return new SyncRefusedError(this.peer, { code, reason }, options);
  }

  /** Creates the error for a link that the other side has closed too early. */
  endedEarly(): Error {
    const { end } = this.#link;
    if (end !== undefined) return new LinkEndedError(end);
    return this.refusal(DiscoveryCode.NotRequested, 'it ended before its time');
  }

  async #limited<T>(what: string, stepMs: number, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const { runtime, signal } = this.#options;
    const timeoutMs = Math.max(0, Math.min(stepMs, this.#endsAtMs - runtime.now()));
    try {
      return await withTimeout(runtime, { what: `waiting for ${what}`, timeoutMs, signal }, work);
    } catch (cause) {
      if (!(cause instanceof TimeoutError)) throw cause;
      throw this.refusal(DiscoveryCode.StepTimeout, `${what} took too long`, { cause });
    }
  }
}
