import { IndexedQueue } from '@mosaik/primitives';

/** The part of a command that decides about its place. */
interface Waiting {
  readonly bytes: Uint8Array;
  readonly isCancelled: boolean;
  /** Whether the command overtakes the others that wait. */
  readonly isUrgent?: boolean;
}

/** The commands of a session that have no number yet: the urgent ones first, and otherwise in call order. */
export class WaitingCommands<Command extends Waiting> {
  readonly #urgent = new IndexedQueue<Command>();
  readonly #others = new IndexedQueue<Command>();
  /** Number of withdrawn commands that are still in the queues. */
  #withdrawn = 0;
  #bytes = 0;
  #urgentBytes = 0;

  /** Number of commands that are not withdrawn. */
  get length(): number {
    return this.#urgent.length + this.#others.length - this.#withdrawn;
  }

  /** Their size. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Number and size of the urgent commands. Withdrawn ones count until they are removed. */
  get urgent(): { readonly length: number; readonly waitingBytes: number } {
    return { length: this.#urgent.length, waitingBytes: this.#urgentBytes };
  }

  push(command: Command): void {
    if (command.isCancelled) return;
    (command.isUrgent ? this.#urgent : this.#others).push(command);
    this.#bytes += command.bytes.length;
    if (command.isUrgent) this.#urgentBytes += command.bytes.length;
  }

  /** Returns the next command without removing it. */
  peek(): Command | undefined {
    for (; this.#next.at(0)?.isCancelled; this.#withdrawn--) this.#take();
    return this.#next.at(0);
  }

  /** Removes the command that {@link WaitingCommands.peek} has returned. */
  shift(): void {
    this.#bytes -= this.#take();
  }

  /** Records that a waiting command was cancelled. */
  withdrawn({ bytes }: Command): void {
    this.#withdrawn++;
    this.#bytes -= bytes.length;
    // Without a leader, withdrawn commands are not removed by sending. Amortised constant time: at least half of the commands are removed.
    if (this.#withdrawn > this.length) for (const command of this.drain()) this.push(command);
  }

  /** Removes and returns all commands, including withdrawn ones. */
  drain(): Command[] {
    this.#withdrawn = 0;
    this.#bytes = 0;
    this.#urgentBytes = 0;
    return [...this.#urgent.drain(), ...this.#others.drain()];
  }

  /** Removes the first command, and returns its size. */
  #take(): number {
    const { bytes, isUrgent } = this.#next.shift() as Command;
    if (isUrgent) this.#urgentBytes -= bytes.length;
    return bytes.length;
  }

  get #next(): IndexedQueue<Command> {
    return this.#urgent.length > 0 ? this.#urgent : this.#others;
  }
}
