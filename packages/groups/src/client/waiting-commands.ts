import { IndexedQueue } from '@mosaik/primitives';

/** The part of a command that decides about its place. */
interface Waiting {
  readonly bytes: Uint8Array;
  readonly isCancelled: boolean;
  /** Whether the command overtakes the others that wait. */
  readonly isUrgent?: boolean;
}

/** Commands in call order. The numbers do not count withdrawn ones, which stay in the queue for a while. */
class Line<Command> {
  readonly queue = new IndexedQueue<Command>();
  length = 0;
  waitingBytes = 0;
}

/** The commands of a session that have no number yet: the urgent ones first, and otherwise in call order. */
export class WaitingCommands<Command extends Waiting> {
  #urgent = new Line<Command>();
  #others = new Line<Command>();

  /** Number of commands that are not withdrawn. */
  get length(): number {
    return this.#urgent.length + this.#others.length;
  }

  /** Their size. */
  get bytes(): number {
    return this.#urgent.waitingBytes + this.#others.waitingBytes;
  }

  get urgent(): { readonly length: number; readonly waitingBytes: number } {
    return this.#urgent;
  }

  push(command: Command): void {
    if (!command.isCancelled) this.#count(command, 1).queue.push(command);
  }

  /** Returns the next command without removing it. */
  peek(): Command | undefined {
    const { queue } = this.#urgent.length > 0 ? this.#urgent : this.#others;
    while (queue.at(0)?.isCancelled) queue.shift();
    return queue.at(0);
  }

  /** Removes the command that {@link WaitingCommands.peek} has returned. */
  remove(next: Command): void {
    this.#count(next, -1).queue.shift();
  }

  /** Records that a waiting command was cancelled. */
  withdrawn(command: Command): void {
    const { queue, length } = this.#count(command, -1);
    // Without a leader, withdrawn commands are not removed by sending. Amortised constant time: at least half of the queue is removed.
    if (queue.length <= 2 * length) return;
    for (const waiting of queue.drain()) if (!waiting.isCancelled) queue.push(waiting);
  }

  /** Removes and returns all commands, including withdrawn ones. */
  drain(): Command[] {
    const commands = [...this.#urgent.queue.drain(), ...this.#others.queue.drain()];
    this.#urgent = new Line();
    this.#others = new Line();
    return commands;
  }

  #count({ isUrgent, bytes }: Command, sign: 1 | -1): Line<Command> {
    const line = isUrgent ? this.#urgent : this.#others;
    line.length += sign;
    line.waitingBytes += sign * bytes.length;
    return line;
  }
}
