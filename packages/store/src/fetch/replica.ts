import type { Discovery, PeerInfo } from '@mosaik/discovery';
import {
  type Backoff,
  createBackoff,
  DecodeError,
  type PeerId,
  type Scope,
  type StreamId,
  TimeoutError,
  toError,
  waitFor,
} from '@mosaik/primitives';
import { isUnknownThere, Refusals } from '@mosaik/streams';
import { type Link, LinkEndedError } from '@mosaik/transport';
import { StoreCode } from '../codes.ts';
import { decodeLogs, encodeList, type LogOffer } from '../wire/messages.ts';
import { NO_ENTRY } from './introductions.ts';
import {
  ANSWER_MS,
  ANSWER_MS_MAX,
  codeOf,
  exchange,
  isTooMany,
  type Reach,
  request,
  withLink,
} from './requests.ts';

/** Interval at which a replica is asked which logs it has, while it reports that they change. */
const ASK_AGAIN_MS = 5_000;
/** Interval at which unchanged offers are passed on again. The reader may have room for another log, or a corrected clock. */
const UNCHANGED_MS = 55_000;
/** Time after which replays continue without a replica that is always busy, as far as the others have the data. It is then reported. */
export const BUSY_MS_MAX = 30_000;
/** Number of failed attempts after which the other replicas no longer wait for one. */
export const ATTEMPTS_BEFORE_ABSENT = 2;
/** Factor by which the time limit for answers exceeds the duration of the last request, or a limit that was too short. */
const ANSWER_FACTOR = 3;
const BACKOFF = { baseMs: 100, maxMs: 5_000 } as const;

/**
 * `unanswered`: not asked yet, or the last request failed. `refused`: the replica does not admit this node. `overloaded`: it has had too many
 * requests for {@link BUSY_MS_MAX}, or has been busy for `maxBusyMs`.
 */
export type ReplicaState = 'unanswered' | 'answered' | 'refused' | 'overloaded';

export interface LogReplicaOptions {
  readonly scope: Scope;
  readonly reach: Reach;
  readonly peer: PeerId;
  readonly stream: StreamId;
  readonly sinceMs: number | undefined;
  /** Monotonic time at which the reader was created. */
  readonly createdAtMs: number;
  readonly maxBusyMs: number;
  readonly discovery: Discovery;
  /** `isRoutine` is true for an answer that no caller waits for, and in which only the bounds of the logs differ from the last one. */
  readonly onChange: (isRoutine: boolean) => void;
}

/** A node that has logs of a stream, and the logs that it offers. */
export class LogReplica {
  readonly peer: PeerId;
  /** Monotonic time of its first answer, in ms. Negative infinity until then. */
  firstAnswerAtMs: number = Number.NEGATIVE_INFINITY;
  /** Monotonic time at which this replica first offered the log that it currently writes, in ms. */
  ownLogSinceMs: number = Number.POSITIVE_INFINITY;
  readonly #options: LogReplicaOptions;
  readonly #backoff: Backoff;
  readonly #refusals: Refusals;
  /** The entry of this node that the replica has accepted or refused, or is checking. Further requests omit it, because it has up to 64 KiB. */
  #sentEntry: Uint8Array | undefined;
  #wasEntryOmitted = false;
  #state: ReplicaState = 'unanswered';
  #offers: readonly LogOffer[] = [];
  #error: Error | undefined;
  #process: PeerInfo['process'] | undefined;
  #failures = 0;
  #failsSinceMs = 0;
  #answerMs = ANSWER_MS;
  #busySinceMs = 0;
  /** Time from the first to the latest of the requests for which it was too busy. */
  #busyMs = 0;
  /** Number of attempts that must fail for other reasons until the replica no longer counts as busy. */
  #busyAttempts = 0;
  /** Ends the current pause. */
  #wake: (() => void) | undefined;
  /** Number of the newest request. `#done` is the number of the last one that was answered or has failed. */
  #wanted = 0;
  #done = 0;
  /** Whether the entry of this node has changed since the last attempt began, after a refusal. */
  #isRetryDue = false;
  #isWatching = false;

  constructor(options: LogReplicaOptions) {
    this.#options = options;
    this.peer = options.peer;
    this.#backoff = createBackoff(options.scope.runtime, BACKOFF);
    this.#refusals = new Refusals(options.scope.runtime);
    options.scope.spawn('ask', (signal) => this.#run(signal));
  }

  get state(): ReplicaState {
    return this.#state;
  }

  /** The {@link Reach} for requests to this replica. Its time limit grows while answers wait behind other data on the connection. */
  get reach(): Reach {
    const { reach, maxBusyMs } = this.#options;
    const leftMs = maxBusyMs - (this.#busyAttempts > 0 ? this.#busyMs : 0);
    const answerMs = Math.min(this.#answerMs, ANSWER_MS_MAX, leftMs);
    return answerMs > ANSWER_MS ? { ...reach, answerMs } : reach;
  }

  /** Whether it is reachable, but has too many requests or answers too slowly. Its data must then not count as missing, until `maxBusyMs` has passed. */
  get isBusy(): boolean {
    return this.#busyAttempts > 0 && this.#busyMs < this.#options.maxBusyMs;
  }

  /** Number of failed attempts since the last answer, without those for which the replica had too many requests. */
  get failures(): number {
    return this.#failures;
  }

  /** Whether all attempts have failed for `maxBusyMs`, although the replica is still in the catalog. There may be no route to it. */
  get isUnreachable(): boolean {
    const { scope, maxBusyMs } = this.#options;
    const isLong = scope.runtime.now() - this.#failsSinceMs >= maxBusyMs;
    return this.#failures >= ATTEMPTS_BEFORE_ABSENT && !this.isBusy && isLong;
  }

  get error(): Error | undefined {
    return this.#error;
  }

  /** The logs that it has. Empty while it does not answer. */
  get offers(): readonly LogOffer[] {
    return this.#offers;
  }

  /** Number of the last request that was answered or has failed. */
  get done(): number {
    return this.#done;
  }

  /** Asks immediately. Returns the number of the request, to compare with {@link LogReplica.done}. */
  refreshOffer(): number {
    this.#wanted++;
    this.#wake?.();
    return this.#wanted;
  }

  /** Updates the catalog information of the replica. After a change, it may accept this node. A restarted replica is asked at once. */
  update(info: PeerInfo): void {
    const hasRestarted = info.process !== (this.#process ?? info.process);
    this.#process = info.process;
    if (hasRestarted) this.#backoff.reset();
    if (this.#refusals.update(info) || hasRestarted) this.refreshOffer();
  }

  async close(): Promise<void> {
    await this.#options.scope.close();
  }

  async #run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      let isReached = false;
      this.#isRetryDue = false;
      try {
        await withLink(this.reach, { peer: this.peer, signal }, (link) => {
          isReached = true;
          return this.#exchange(link, signal);
        });
      } catch (thrown) {
        if (signal.aborted) return;
        // On a saturated connection, even opening a link may time out.
        this.#failed(toError(thrown), isReached || this.#options.reach.isConnected(this.peer));
      }
      if (!this.#isRetryDue) await this.#pause(this.#refusals.delayMs(this.#backoff.next()), signal);
    }
  }

  async #exchange(link: Link<Uint8Array>, signal: AbortSignal): Promise<void> {
    let isResting = false;
    void link.ended.then(() => isResting && this.#wake?.());
    const isCurrent = (token: number): boolean => this.#wanted === token && link.end === undefined;
    while (!signal.aborted && link.end === undefined) {
      const token = this.#wanted;
      const offers = await this.#ask(link, signal);
      const isRoutine =
        this.#state === 'answered' && token === this.#done && areOfSameLogs(offers, this.#offers);
      if (ownLogOf(offers) !== ownLogOf(this.#offers)) this.ownLogSinceMs = this.#options.scope.runtime.now();
      this.#offers = offers;
      if (!Number.isFinite(this.firstAnswerAtMs)) this.firstAnswerAtMs = this.#options.scope.runtime.now();
      this.#state = 'answered';
      this.#error = undefined;
      this.#failures = 0;
      this.#busyAttempts = 0;
      this.#backoff.reset();
      this.#refusals.reset();
      this.#answered(token, isRoutine);
      isResting = true;
      if (isCurrent(token)) await this.#pause(ASK_AGAIN_MS, signal);
      isResting = false;
      if (isCurrent(token)) await this.#pause(link, signal);
      await this.#options.reach.budget.admit();
    }
    // The replica has disconnected since its answer, so the answer is no longer valid.
    if (link.end !== undefined) throw new LinkEndedError(link.end);
  }

  async #ask(link: Link<Uint8Array>, signal: AbortSignal): Promise<readonly LogOffer[]> {
    const { stream, sinceMs, createdAtMs } = this.#options;
    const { reach } = this;
    const askedAtMs = reach.runtime.now();
    const encode = (entry: Uint8Array): Uint8Array =>
      encodeList({ stream, entry, sinceMs, readerAgeMs: Math.floor(reach.runtime.now() - createdAtMs) });
    this.#wasEntryOmitted = this.#sentEntry === reach.introductions.entry;
    this.#sentEntry = reach.introductions.entry;
    const answer = await (this.#wasEntryOmitted
      ? exchange(reach, { link, signal }, encode(NO_ENTRY))
      : request(reach, { link, signal }, encode));
    this.#answerMs = Math.max(ANSWER_MS, ANSWER_FACTOR * (reach.runtime.now() - askedAtMs));
    const offers = decodeLogs(answer);
    const isForeign = offers.some(({ isOwn, producer }) => isOwn && producer !== this.peer);
    if (isForeign)
      throw new DecodeError('malformed', 'a replica claims to write the log of another producer');
    return offers;
  }

  /** Remembers whether the replica has checked the entry of this node, and refused it. */
  #noteVerdict(error: Error): void {
    if (codeOf(error) === StoreCode.NotAllowed && !isUnknownThere(error))
      this.#refusals.add(error, this.#options.discovery);
    else {
      this.#refusals.reset();
      this.#sentEntry = undefined;
    }
  }

  #failed(error: Error, isReached: boolean): void {
    this.#noteVerdict(error);
    // The replica has dropped this node from its catalog. As a refusal, this would make replays report its data as missing.
    if (this.#wasEntryOmitted && isUnknownThere(error)) return;
    const cause = causeOf(error, isReached);
    const wasBusy = cause === 'full' || cause === 'slow';
    if (wasBusy) this.#countBusy(error);
    else this.#busyAttempts = cause === 'refused' ? 0 : this.#busyAttempts - 1;
    if (cause !== 'full') this.#countFailure(cause === 'slow');
    this.#offers = [];
    const isOverloaded = (cause === 'full' && this.#busyMs >= BUSY_MS_MAX) || (wasBusy && !this.isBusy);
    if (isOverloaded) this.#state = 'overloaded';
    else this.#state = cause === 'refused' ? 'refused' : 'unanswered';
    this.#error = error;
    this.#watchIfRefused();
    this.#answered(this.#wanted);
  }

  /** After a refusal, asks again when the entry of this node changes. It may have a new ticket, or a tag for which `acceptIf` looks. */
  #watchIfRefused(): void {
    const { scope, discovery } = this.#options;
    if (this.#state !== 'refused' || this.#isWatching || scope.isClosing) return;
    this.#isWatching = true;
    const retry = (): void => {
      if (this.#state !== 'refused') return;
      this.#isRetryDue = true;
      this.refreshOffer();
    };
    scope.onClose(discovery.watchMe().subscribe(retry));
  }

  #countFailure(isSlow: boolean): void {
    if (this.#failures++ === 0) this.#failsSinceMs = this.#options.scope.runtime.now();
    // The first attempts stay short, because the other replicas wait for them.
    if (isSlow && this.#failures >= ATTEMPTS_BEFORE_ABSENT) this.#answerMs *= ANSWER_FACTOR;
  }

  #countBusy(error: Error): void {
    const { runtime, onStillBusy } = this.#options.reach;
    const nowMs = runtime.now();
    this.#failsSinceMs = nowMs;
    if (this.#busyAttempts <= 0) this.#busySinceMs = nowMs;
    this.#busyAttempts = ATTEMPTS_BEFORE_ABSENT;
    this.#busyMs = nowMs - this.#busySinceMs;
    if (this.#busyMs >= BUSY_MS_MAX) onStillBusy(this.peer, error);
  }

  #answered(token: number, isRoutine = false): void {
    this.#done = token;
    this.#options.onChange(isRoutine);
  }

  /**
   * Waits until an answer is wanted, or for `end`: a time in ms, or a link on which the replica reports a change. Each replay waits here almost all the time,
   * so this combines no signals: each would take 2 KiB with its listeners.
   */
  #pause(end: number | Link<Uint8Array>, signal: AbortSignal): Promise<void> {
    const { scope, onChange } = this.#options;
    return waitFor<void>('the next request', signal, (resolve) => {
      const wake = (): void => resolve();
      const isTime = typeof end === 'number';
      const timer = isTime
        ? scope.runtime.setTimer(end, wake)
        : scope.every(UNCHANGED_MS, () => onChange(true));
      const over = new AbortController();
      if (!isTime) end.receive({ signal: over.signal }).then(wake, wake);
      this.#wake = wake;
      return () => {
        timer.cancel();
        if (!isTime) over.abort();
        this.#wake = undefined;
      };
    }).catch(() => {});
  }
}

function areOfSameLogs(a: readonly LogOffer[], b: readonly LogOffer[]): boolean {
  return (
    a.length === b.length && a.every(({ log, isOwn }, at) => log === b[at]?.log && isOwn === b[at].isOwn)
  );
}

/** Classifies the error of a request. `isReached` is whether its link had opened, or the replica is connected. */
function causeOf(error: Error, isReached: boolean): 'full' | 'slow' | 'refused' | 'other' {
  if (isTooMany(error)) return 'full';
  const code = codeOf(error) ?? 0;
  // The transport has its own time limit for opening a link, and then reports the peer as unreachable.
  const isLate = error instanceof TimeoutError || error.cause instanceof TimeoutError;
  if (code === StoreCode.Timeout || (isReached && isLate)) return 'slow';
  const end = error instanceof LinkEndedError ? error.end : undefined;
  return end?.kind === 'closed' && end.by === 'remote' && code >= 40_000 ? 'refused' : 'other';
}

/** Returns the log that the replica with these offers writes. */
export function ownLogOf(offers: readonly LogOffer[]): LogOffer['log'] | undefined {
  return offers.find(({ isOwn }) => isOwn)?.log;
}
