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
const SMALLEST: Amount = { count: 64, bytes: 128 * 1024 };

/** A command whose delay is being measured, with the amount that was in flight when it was sent. */
interface Sample extends Amount {
  readonly command: Sent;
  readonly atMs: number;
}

/**
 * Limits the commands in flight to those that the group applies within a target delay. They cannot be withdrawn, and all other members wait
 * behind them. With a fixed limit, a slow group would apply aborted commands for minutes after an overload.
 */
export class SendWindow {
  readonly #runtime: Pick<Runtime, 'now'>;
  readonly #targetMs: number;
  /** Urgent commands count separately. A command that must be sent alone would otherwise wait for ever while they overlap. */
  #bytes = { urgent: 0, others: 0 };
  #count = 0;
  #limit = LARGEST;
  #last: Sent | undefined;
  #sample: Sample | undefined;
  #isSampleLate = false;

  constructor(runtime: Pick<Runtime, 'now'>, targetMs: number) {
    this.#runtime = runtime;
    this.#targetMs = targetMs;
  }

  /** Whether a command may be sent now. One that exceeds the limit of bytes is sent alone. */
  hasRoom({ bytes, isUrgent }: Sent): boolean {
    const limit = isUrgent ? LARGEST : this.#isSampleLate ? SMALLEST : this.#limit;
    const sentBytes = isUrgent ? this.#bytes.urgent : this.#bytes.others;
    if (sentBytes === 0) return this.#count < LARGEST.count;
    return this.#count < limit.count && sentBytes + bytes.length <= limit.bytes;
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
    const factor = this.#targetMs / Math.max(1, this.#runtime.now() - sample.atMs);
    // A command that was in time may have had few others before it, and then shows no limit.
    const least = factor < 1 ? SMALLEST : this.#limit;
    const limitOf = (unit: keyof Amount): number =>
      Math.min(Math.max(least[unit], factor * sample[unit]), LARGEST[unit]);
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
