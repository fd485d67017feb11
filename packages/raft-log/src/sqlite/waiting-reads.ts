import type { WorkerRequest } from '@mosaik/sqlite';
import { isRead, type ReadWork, type WorkerWork } from './messages.ts';

type Request = WorkerRequest<WorkerWork>;
export type ReadRequest = WorkerRequest<{ readonly log: number } & ReadWork>;

/**
 * The reads of one log that let writes go first. A member that catches up requests megabytes at once, often from a cold disk. Each command
 * of the group would otherwise wait for all of them.
 *
 * Invariant: a read is only overtaken by operations that cannot change its result.
 */
export class WaitingReads {
  readonly #reads: ReadRequest[] = [];

  get isEmpty(): boolean {
    return this.#reads.length === 0;
  }

  /** Keeps the reads among new requests if they can wait. Returns the requests that have to run now, in order. */
  admit(requests: readonly Request[]): readonly Request[] {
    const others = requests.filter((request) => !isReadRequest(request));
    const added = requests.filter(isReadRequest);
    const reads = [...this.#reads, ...added];
    if (!others.every((other) => mayOvertake(other, reads))) return [...this.takeAll(), ...requests];
    this.#reads.push(...added);
    return others;
  }

  /** Runs a step of the oldest read. `step` returns the rest of the read, or undefined if it has ended. */
  advance(step: (read: ReadRequest) => ReadRequest | undefined): void {
    const read = this.#reads.shift();
    const rest = read && step(read);
    if (rest !== undefined) this.#reads.unshift(rest);
  }

  takeAll(): readonly ReadRequest[] {
    return this.#reads.splice(0);
  }
}

function isReadRequest(request: Request): request is ReadRequest {
  return isRead(request.work);
}

function mayOvertake({ work }: Request, reads: readonly ReadRequest[]): boolean {
  if (work.kind === 'prune')
    return reads.every(({ work: read }) => read.kind !== 'read' || read.from > work.base.index);
  if (work.kind === 'drop')
    return reads.every(({ work: read }) => read.kind !== 'readChunk' || read.snapshot !== work.snapshot);
  return work.kind === 'chunk' || (work.kind === 'append' && work.truncateFrom === undefined);
}
