import type { Runtime } from '@mosaik/primitives';

interface Sent {
  readonly bytes: Uint8Array;
  readonly isUrgent?: boolean;
}

/** An amount of commands. */
interface Amount {
  readonly count: number;
  readonly bytes: number;
}

/** Limits of the commands that were sent and not settled. The group keeps the same number of results (see `SESSION_LIMITS`). */
const LARGEST: Amount = { count: 4_096, bytes: 8 * 1024 * 1024 };
/** Each limit is larger by this amount than the measured one. So the limits of members that compete for a group approach each other. */
const SMALLEST: Amount = { count: 64, bytes: 32 * 1024 };
const LARGE_BYTES = 64 * 1024;
/** The target delay is this time plus twice the delay without a queue, in ms. */
const QUEUE_MS = 600;
/** Rate at which the delay without a queue is assumed to rise while no command confirms it, because a disk or a route may have become slower. */
const BASE_DRIFT = 0.1;

/** A command whose delay is being measured, with the amount that was in flight when it was sent. */
interface Sample extends Amount {
  readonly command: Sent;
  readonly atMs: number;
}

/**
 * Limits the commands in flight to those that the group applies within a target delay. They cannot be withdrawn, and all other members wait
 * behind them. With a fixed limit, a slow group would apply aborted commands for minutes after an overload. The rule follows FAST TCP (Wei et al., 2006).
 */
export class SendWindow {
  readonly #runtime: Pick<Runtime, 'now'>;
  readonly #maxTargetMs: number;
  /** The shortest recent delay, and when it was last updated. */
  #base: { readonly delayMs: number; readonly atMs: number };
  /** Urgent commands count separately. A command that must be sent alone would otherwise wait for ever while they overlap. */
  #bytes = { urgent: 0, others: 0 };
  #count = 0;
  #limit = LARGEST;
  #last: Sent | undefined;
  #sample: Sample | undefined;
  #isSampleLate = false;

  constructor(runtime: Pick<Runtime, 'now'>, maxTargetMs: number) {
    this.#runtime = runtime;
    this.#maxTargetMs = maxTargetMs;
    this.#base = { delayMs: 0, atMs: runtime.now() };
  }

  get #targetMs(): number {
    return Math.min(QUEUE_MS + 2 * this.#base.delayMs, this.#maxTargetMs);
  }

  /** Whether sending the commands in flight again costs more than a round trip that finds the lost ones. */
  get isLarge(): boolean {
    return this.#bytes.others > LARGE_BYTES;
  }

  /** Whether a command may be sent now. It may exceed the measured limit of bytes. One that exceeds the largest limit is sent alone. */
  hasRoom({ bytes, isUrgent }: Sent): boolean {
    const limit = isUrgent ? LARGEST : this.#isSampleLate ? SMALLEST : this.#limit;
    const sentBytes = isUrgent ? this.#bytes.urgent : this.#bytes.others;
    if (sentBytes === 0) return this.#count < LARGEST.count;
    return this.#count < limit.count && sentBytes < limit.bytes && sentBytes + bytes.length <= LARGEST.bytes;
  }

  add(command: Sent): void {
    this.#countAs(command, 1);
    this.#last = command;
  }

  /** Must be called before and after a run of commands is added. Begins to measure the last one, or notices that the measured one is late. */
  measure(): void {
    const [command, atMs] = [this.#last, this.#runtime.now()];
    this.#last = undefined;
    if (this.#sample !== undefined) this.#isSampleLate = atMs - this.#sample.atMs > this.#targetMs;
    else if (command !== undefined)
      this.#sample = { command, atMs, count: this.#count, bytes: this.#bytes.others };
  }

  settled(command: Sent): void {
    this.#countAs(command, -1);
    const sample = this.#sample;
    if (sample?.command !== command) return;
    this.#sample = undefined;
    this.#isSampleLate = false;
    const atMs = this.#runtime.now();
    const delayMs = Math.max(1, atMs - sample.atMs);
    const driftedMs = this.#base.delayMs + BASE_DRIFT * (atMs - this.#base.atMs);
    this.#base = { delayMs: Math.min(delayMs, driftedMs), atMs };
    const factor = this.#targetMs / delayMs;
    const limitOf = (unit: keyof Amount): number => {
      const measured = Math.min(factor * sample[unit] + SMALLEST[unit], LARGEST[unit]);
      // A command that was in time may have had few others before it, and then shows no limit.
      return factor < 1 ? measured : Math.max(measured, this.#limit[unit]);
    };
    this.#limit = { count: limitOf('count'), bytes: limitOf('bytes') };
  }

  /** Forgets the commands in flight. */
  clear(): void {
    this.#bytes = { urgent: 0, others: 0 };
    this.#count = 0;
    this.#sample = undefined;
    this.#isSampleLate = false;
  }

  #countAs({ bytes, isUrgent }: Sent, sign: 1 | -1): void {
    this.#count += sign;
    if (isUrgent) this.#bytes.urgent += sign * bytes.length;
    else this.#bytes.others += sign * bytes.length;
  }
}
