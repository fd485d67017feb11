import { DecodeError, type PeerId, plural, type Scope, type Timer } from '@mosaik/primitives';
import type { Sequence } from '@mosaik/streams';
import type { Link } from '@mosaik/transport';
import { LogStorageError } from '../log/errors.ts';
import type { LogExtent } from '../log/log-storage.ts';
import { decodeStored, type StoredRun } from '../wire/messages.ts';

/** Time that another mirror has to connect if those that are connected cannot confirm the data. */
const SPARE_MIRROR_MS = 30_000;

interface ReplicationOptions {
  readonly scope: Scope;
  /** Number of machines that must have a datum on disk, including this one. */
  readonly replicas: number;
  /** End of the log. Earlier data is not waited for. */
  readonly next: Sequence;
  /** Returns the machine of a mirror, or undefined if the mirror does not count. */
  readonly machineOf: (mirror: PeerId) => string | undefined;
  /** Calls a listener when the result of `machineOf` may have changed. Returns a function that ends this. */
  readonly watch: (mirror: PeerId, listener: () => void) => () => void;
}

/** The log that is replicated. */
interface ReplicatedLog {
  readonly extent: Pick<LogExtent, 'first' | 'next'>;
  fail(error: Error): void;
}

/** What a connected mirror has on its disk. */
interface ConnectedMirror extends StoredRun {
  readonly machine: string | undefined;
  /** Number of its link. Later links have higher numbers. */
  readonly link: number;
}

interface ReplicationWait {
  readonly next: Sequence;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

/**
 * Tracks which mirrors have the data of this node's own log on disk, and resolves when enough of them have.
 *
 * A mirror counts only while it is connected, and for what it has reported since. It may have lost its disk in the meantime.
 */
export class Replication {
  readonly #options: ReplicationOptions;
  /** Number of mirrors that must have a datum. */
  readonly #needed: number;
  readonly #mirrors = new Map<PeerId, ConnectedMirror>();
  readonly #waiting = new Set<ReplicationWait>();
  #confirmed: Sequence;
  #links = 0;
  /** Whether enough mirrors are connected, but too few of them can confirm the oldest waiting data. */
  #isBlocked = false;
  #deadline: Timer | undefined;

  constructor(options: ReplicationOptions) {
    this.#options = options;
    this.#needed = options.replicas - 1;
    this.#confirmed = options.next;
  }

  /** Enough machines have everything below this offset, or had it once, unless its `send` has failed. */
  get confirmed(): Sequence {
    return this.#confirmed;
  }

  /** Numbers of mirrors that must have a datum, and of machines with mirrors that are connected. */
  get counts(): { readonly needed: number; readonly connected: number } {
    const machines = Array.from(this.#mirrors.values(), ({ machine }) => machine);
    return { needed: this.#needed, connected: new Set(machines.filter((name) => name !== undefined)).size };
  }

  /** What `send` waits for, or undefined if enough mirrors have everything. */
  get obstacle(): string | undefined {
    const { needed, connected } = this.counts;
    const missing = needed - connected;
    if (missing > 0)
      return `waits for ${plural(missing, 'more mirror')}: ${connected} of ${needed} connected`;
    if (this.#isBlocked) return 'waits for another mirror: a connected one has omitted unconfirmed data';
    if (this.#waiting.size === 0) return undefined;
    return `waits until ${needed} of ${connected} connected mirrors have stored the newest data`;
  }

  /** Resolves when enough machines have everything below `next`. Rejects if the connected mirrors can never have it. */
  reaches(next: Sequence): Promise<void> {
    if (next <= this.#confirmed) return Promise.resolve();
    return new Promise((resolve, reject) => this.#waiting.add({ next, resolve, reject }));
  }

  /** Receives what a reader of the log reports until its link ends. Only mirrors report anything. */
  async listen(link: Link<Uint8Array>, log: ReplicatedLog, signal: AbortSignal): Promise<void> {
    const { peer } = link;
    const number = this.#links++;
    let mirror: ConnectedMirror | undefined;
    let unwatch: (() => void) | undefined;
    const count = (run: StoredRun): void => {
      mirror = { ...run, machine: this.#options.machineOf(peer), link: number };
      this.#mirrors.set(peer, mirror);
      this.update(log);
    };
    // A mirror reports again only when its log grows, which may wait for this confirmation.
    const countAgain = (): void => {
      if (mirror !== undefined && this.#mirrors.get(peer) === mirror) count(mirror);
    };
    try {
      for (;;) {
        const message = await link.receive({ signal });
        // A mirror that has connected again may have lost its disk, so only its newest link counts.
        const newest = this.#mirrors.get(peer);
        const isReplaced = mirror === undefined ? (newest?.link ?? 0) > number : newest !== mirror;
        if (message === undefined || isReplaced) return;
        const run = decodeStored(message);
        if (run.next > log.extent.next)
          throw new DecodeError('malformed', 'a mirror claims to have more than was sent');
        unwatch ??= this.#options.watch(peer, countAgain);
        count(run);
      }
    } finally {
      unwatch?.();
      if (this.#mirrors.get(peer) === mirror && this.#mirrors.delete(peer)) this.update(log);
    }
  }

  /** Resolves the sends that no longer have to wait. Retention calls it, too, because a mirror does not report data that it has missed. */
  update(log: ReplicatedLog): void {
    const { scope } = this.#options;
    const { first, next } = log.extent;
    // Retention has emptied the log, so no newer data can confirm the waiting sends.
    if (first === next && this.counts.connected >= this.#needed)
      this.#confirmed = Math.max(this.#confirmed, next);
    this.#advance(first);
    if (!this.#isBlocked) {
      this.#deadline?.cancel();
      this.#deadline = undefined;
    } else if (!scope.isClosing) this.#deadline ??= scope.after(SPARE_MIRROR_MS, () => this.#giveUp(log));
  }

  #advance(first: Sequence): void {
    for (let next = this.#next(first); next > this.#confirmed; next = this.#next(first))
      this.#confirmed = next;
    this.#isBlocked = this.#ends(first).length < this.#needed && this.counts.connected >= this.#needed;
    for (const waiting of this.#waiting) {
      if (waiting.next > this.#confirmed) return;
      this.#waiting.delete(waiting);
      waiting.resolve();
    }
  }

  /** Rejects the waiting data, because a mirror never fills a hole. As after a restart, only newer data is waited for. */
  #giveUp(log: ReplicatedLog): void {
    this.#deadline = undefined;
    // Retention may have removed the omitted data since the last report.
    this.#advance(log.extent.first);
    if (!this.#isBlocked) return;
    const error = new LogStorageError(
      'unreplicated',
      `the data from offset ${this.#confirmed} on is stored on fewer than ${this.#options.replicas} machines, because a mirror has omitted a part of it. Give all mirrors at least the retention of the producer`,
    );
    for (const { reject } of this.#waiting) reject(error);
    this.#waiting.clear();
    this.#confirmed = log.extent.next;
    this.#isBlocked = false;
    log.fail(error);
  }

  /** End of the data that enough machines have from `confirmed` on. */
  #next(first: Sequence): Sequence {
    return this.#ends(first).sort((a, b) => b - a)[this.#needed - 1] ?? 0;
  }

  /**
   * For each machine without a hole from `confirmed` on, the end of its data. No mirror can copy data that retention has removed, so a mirror
   * needs only newer data instead.
   */
  #ends(first: Sequence): Sequence[] {
    const ends = new Map<string, Sequence>();
    for (const { machine, from, next } of this.#mirrors.values()) {
      const isComplete = from <= this.#confirmed || (from <= first && from < next);
      if (machine === undefined || !isComplete) continue;
      ends.set(machine, Math.max(ends.get(machine) ?? 0, next));
    }
    return [...ends.values()];
  }
}
