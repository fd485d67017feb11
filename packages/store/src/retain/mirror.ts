import {
  type Log,
  type PeerId,
  type Scope,
  type StreamId,
  shortId,
  sleep,
  toError,
} from '@mosaik/primitives';
import { firstOf } from '../fetch/offsets.ts';
import type { Replicas } from '../fetch/replicas.ts';
import type { Reach } from '../fetch/requests.ts';
import { keyOf } from '../log/log-key.ts';
import type { LogIdentity, LogStore, RetainedBlock, Retention } from '../log/log-storage.ts';
import { RetentionClock } from '../serve/retention-clock.ts';
import { ServedLog } from '../serve/served-log.ts';
import type { TailBudget } from '../serve/tail.ts';
import { Trimmer } from '../serve/trimmer.ts';
import type { LogOffer } from '../wire/messages.ts';
import { untilWritable } from './disk-probe.ts';
import { MirrorLog } from './mirror-log.ts';

/** Maximum number of logs that one mirror copies. Further ones are reported, and copied when retention has removed others. */
const LOGS_MAX = 1_024;
/** Interval at which empty copies are removed. */
const SWEEP_EVERY_MS = 30_000;
/** Number of empty copies that stay. From their bounds, readers learn which data of a producer that has left they have missed. */
const EMPTY_KEPT = 64;
/** Minimum interval at which the clock is read. */
const CLOCK_MIN_MS = 1_000;
/** Number of consecutive failures after which the mirror retries less often. Each attempt writes a probe to the disk. */
const QUICK_ATTEMPTS = 10;
/** Additional delay before each further attempt, in ms. */
const SLOW_RETRY_MS = 15_000;
/** Time without a failed copy after which the next failure causes an alert again. */
const ALERT_AGAIN_MS = 60_000;

export interface MirrorOptions {
  readonly scope: Scope;
  readonly stream: StreamId;
  /** Name of the stream. */
  readonly name: string;
  readonly reach: Reach;
  readonly replicas: Replicas;
  readonly storage: LogStore;
  readonly retention: Retention;
  readonly tails: TailBudget;
  readonly wallNow: () => number;
  /** The log that this node writes itself. */
  readonly own: LogIdentity | undefined;
  readonly log: Log;
  readonly onRetained: (block: RetainedBlock) => void;
  readonly onGap: () => void;
  readonly onTrimFailed: (error: Error) => void;
  readonly onMisbehaviour: (peer: PeerId, error: Error) => void;
}

/** Copies all logs of a stream that any node retains. */
export class Mirror {
  readonly #options: MirrorOptions;
  /** The copies by producer and log. Undefined while a copy is being opened or removed. */
  readonly #copies = new Map<string, MirrorLog | undefined>();
  /** For each copy that is opened again after an error, the message of that error. */
  readonly #openErrors = new Map<string, string>();
  /** Decides the age of data that this mirror does not have yet, so that a jump of the wall clock does not keep it from being copied. */
  readonly #clock: RetentionClock;
  /** Whether a log is offered for which there is no room. */
  #isFull = false;
  /** Monotonic time since which a log is not copied because replicas have not answered. */
  #waitsSinceMs: number | undefined;
  /** Number of empty copies that stay. They do not count towards the limit. */
  #emptyKept = 0;
  /** Monotonic time of the last failure of a copy. */
  #failedAtMs = Number.NEGATIVE_INFINITY;
  /** The running attempts to open failed copies again. */
  readonly #reopening = new Set<Promise<void>>();

  constructor(options: MirrorOptions) {
    const { scope, retention, wallNow } = options;
    const { maxAgeMs = Number.POSITIVE_INFINITY } = retention;
    this.#options = options;
    this.#clock = new RetentionClock({ runtime: scope.runtime, wallNow, maxAgeMs, newestMs: 0 });
    if (retention.maxAgeMs === undefined) return;
    this.#clock.now();
    scope.every(
      Math.min(SWEEP_EVERY_MS, Math.max(CLOCK_MIN_MS, maxAgeMs / 10)),
      () => void this.#clock.now(),
    );
  }

  get copies(): readonly MirrorLog[] {
    return [...this.#copies.values()].filter((copy) => copy !== undefined);
  }

  /** Pending while copies are missing because they are being opened again. Readers would report their data as lost. */
  get reopened(): Promise<unknown> | undefined {
    return this.#reopening.size === 0 ? undefined : Promise.all(this.#reopening);
  }

  copyOf(identity: Pick<LogIdentity, 'producer' | 'log'>): MirrorLog | undefined {
    return this.#copies.get(keyOf(identity));
  }

  /** Explains why some logs are not copied. Undefined if all are. */
  get obstacle(): string | undefined {
    if (this.#isFull)
      return `has reached its limit of ${LOGS_MAX} logs, and does not copy further ones. Set a retention that empties old logs, or store the logs of producers on disk, so that a restart continues them`;
    const failed = this.#copies.values().find((copy) => copy?.failure !== undefined);
    const reason = failed?.state ?? this.#openErrors.values().next().value;
    return reason && `cannot copy a log: ${reason}`;
  }

  /** Opens the existing copies, and copies all logs that are offered from then on. */
  async open(listed: readonly LogIdentity[]): Promise<void> {
    for (const identity of listed) await this.#copy(identity);
    const { scope, replicas } = this.#options;
    scope.onClose(replicas.changes.subscribe(() => this.#evaluate()));
    scope.every(SWEEP_EVERY_MS, () => this.#sweep());
    this.#evaluate();
  }

  #evaluate(): void {
    const { scope, replicas } = this.#options;
    if (scope.isClosing || replicas.answered === 0) return;
    const wasFull = this.#isFull;
    this.#isFull = false;
    for (const { producer, log } of this.#offersToCopy()) {
      const key = keyOf({ producer, log });
      if (this.#copies.has(key)) continue;
      if (this.#copies.size >= LOGS_MAX + this.#emptyKept) {
        this.#isFull = true;
        break;
      }
      this.#copies.set(key, undefined);
      scope.spawn(`open the copy of ${shortId(producer)}`, () => this.#begin({ producer, log }));
    }
    if (this.#isFull && !wasFull)
      this.#options.log.alert('the mirror of "%s" %s', this.#options.name, this.obstacle);
  }

  /** Returns the offers of logs without a copy. An offer without the start of its log waits for the other replicas, which may have older data. */
  #offersToCopy(): readonly LogOffer[] {
    const { scope, replicas, own } = this.#options;
    const missing = replicas.offers
      .map(({ offer }) => offer)
      .filter(({ producer, log }) => own?.producer !== producer || own.log !== log)
      .filter((offer) => !this.#copies.has(keyOf(offer)) && this.#isWanted(offer));
    const sinceMs = this.#waitsSinceMs ?? scope.runtime.now();
    const ready = replicas.isSettled(sinceMs) ? missing : missing.filter(({ first }) => first === 0);
    this.#waitsSinceMs = ready.length < missing.length ? sinceMs : undefined;
    return ready;
  }

  /** Whether a log is still written, or has data that has not expired here. Otherwise its copy would be removed and fetched for ever. */
  #isWanted({ isOwn, first, next, newestMs }: LogOffer): boolean {
    const { maxAgeMs = Number.POSITIVE_INFINITY } = this.#options.retention;
    return isOwn || (first < next && this.#clock.now() - newestMs <= maxAgeMs);
  }

  /** Removes empty copies for which no more data is expected, except the newest ones that had data. */
  #sweep(): void {
    const { scope, replicas } = this.#options;
    const empty = this.copies.filter(({ log: { extent, identity }, isFetching }) => {
      const offers = replicas.offersOf(identity.producer, identity.log);
      // On a slow connection, the offers are missing while their renewal waits behind the first block.
      if (isFetching && offers.length === 0) return false;
      return extent.first === extent.next && !offers.some(({ offer }) => this.#isWanted(offer));
    });
    const kept = empty
      .filter(({ log }) => log.extent.next > 0)
      .sort((a, b) => b.log.extent.newestMs - a.log.extent.newestMs)
      .slice(0, EMPTY_KEPT);
    this.#emptyKept = kept.length;
    if (empty.length === 0) return;
    scope.spawn('remove copies', async (signal) => {
      await Promise.all(empty.filter((copy) => !kept.includes(copy)).map((copy) => this.#remove(copy)));
      // Other logs may wait for room.
      if (!signal.aborted) this.#evaluate();
    });
  }

  async #remove(copy: MirrorLog): Promise<void> {
    const { identity } = copy.log;
    const key = keyOf(identity);
    this.#copies.set(key, undefined);
    try {
      await copy.close();
      await this.#options.storage.remove(identity);
    } catch (error) {
      // The empty copy stays in the storage until the log is offered again, or the mirror is opened again.
      this.#options.log.error('a copy of %s cannot be removed: %o', identity.producer, error);
    }
    this.#copies.delete(key);
  }

  async #begin({ producer, log }: Pick<LogIdentity, 'producer' | 'log'>, former?: MirrorLog): Promise<void> {
    const { stream } = this.#options;
    const key = keyOf({ producer, log });
    try {
      await this.#copy({ stream, producer, log }, former);
      this.#openErrors.delete(key);
    } catch (error) {
      this.#openErrors.set(key, toError(error).message);
      this.#reportFailure(producer, toError(error));
      this.#beginAgain({ stream, producer, log });
    }
  }

  #reportFailure(producer: PeerId, { message }: Error): void {
    const { scope, log, name } = this.#options;
    if (scope.isClosing) return;
    const nowMs = scope.runtime.now();
    const write = nowMs - this.#failedAtMs < ALERT_AGAIN_MS ? log.error : log.alert;
    this.#failedAtMs = nowMs;
    write(
      'the mirror of "%s" cannot store the log of %s, and tries again: %s',
      name,
      shortId(producer),
      message,
    );
  }

  #beginAgain(identity: LogIdentity, former?: MirrorLog): void {
    const { scope, storage } = this.#options;
    if (scope.isClosing) return;
    scope.spawn('open a copy again', async (signal) => {
      if ((former?.failures ?? 0) > QUICK_ATTEMPTS) await sleep(scope.runtime, SLOW_RETRY_MS, { signal });
      // Without room, each attempt would fetch the same megabytes again.
      await untilWritable(storage, scope.runtime, signal);
      // The copy may have been emptied and removed in the meantime.
      if (scope.isClosing || this.#copies.get(keyOf(identity)) !== former) return;
      this.#copies.set(keyOf(identity), undefined);
      const reopened = Promise.resolve(former?.close()).then(() => this.#begin(identity, former));
      if (former !== undefined) this.#reopening.add(reopened);
      await reopened.finally(() => this.#reopening.delete(reopened));
    });
  }

  async #copy(identity: LogIdentity, former?: MirrorLog): Promise<void> {
    const { scope, reach, replicas, storage, retention, wallNow, onRetained, onGap, onMisbehaviour } =
      this.#options;
    const opened = await storage.openMirror(identity);
    if (scope.isClosing) return await opened.close();
    const { newestMs, next } = opened.extent;
    const offers = replicas.offersOf(identity.producer, identity.log).map(({ offer }) => offer);
    const own = scope.child(`log ${shortId(identity.producer)} ${identity.log}`);
    const log = new ServedLog(opened, {
      runtime: own.runtime,
      isOwn: false,
      retention,
      tails: this.#options.tails,
    });
    own.onClose(() => log.close());
    // A new clock begins at the newest block, so the data of a copy that keeps failing would never expire.
    const clock = former?.trimmer.clock ?? (newestMs === 0 ? this.#clock : undefined);
    const trimmer = new Trimmer(log, retention, {
      scope: own,
      wallNow,
      clock,
      onFailed: this.#options.onTrimFailed,
    });
    const copy: MirrorLog = new MirrorLog({
      scope: own,
      reach,
      replicas,
      log,
      trimmer,
      start: newestMs > 0 || offers.length === 0 ? next : firstOf(offers),
      failures: former?.failures ?? 0,
      onRetained,
      onGap,
      onFailed: (error, isPlanned) => {
        if (!isPlanned) this.#reportFailure(identity.producer, error);
        this.#beginAgain(identity, copy);
      },
      onMisbehaviour,
    });
    this.#copies.set(keyOf(identity), copy);
  }
}
