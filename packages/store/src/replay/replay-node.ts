import {
  type Condition,
  createWatch,
  type PeerId,
  requireAtLeast,
  shortId,
  type WaitOptions,
  type WatchSource,
  watchCondition,
} from '@mosaik/primitives';
import { Reader, type Sequence, type Why } from '@mosaik/streams';
import { LogSource } from '../fetch/log-source.ts';
import { endOf, newFromOf } from '../fetch/offsets.ts';
import { Replicas } from '../fetch/replicas.ts';
import { keyOf } from '../log/log-key.ts';
import type { LogOffer } from '../wire/messages.ts';
import { type Cursor, type CursorPosition, copyOfPosition } from './cursor.ts';
import { EndedLogs } from './ended-logs.ts';
import { type Followed, LogOrder } from './log-order.ts';
import { LogStarts, mayBeginEarlier } from './log-starts.ts';
import { LogQueue, Merge, positionOf, type ReplayPlace } from './merge.ts';
import { type FollowedLog, type ParkedLog, ParkedLogs } from './parked-logs.ts';
import type {
  CaughtUp,
  Replay,
  ReplayGap,
  ReplayRecord,
  ReplaySource,
  ReplayStats,
  ReplayWhen,
} from './replay.ts';
import type { ReplayNodeOptions } from './replay-options.ts';
import { whyReplay } from './why.ts';

/** Maximum number of logs that one replay follows. Further ones wait until others have ended or are parked, and the replay is not caught up meanwhile. */
const FOLLOWED_MAX = 4_096;
/** Maximum number of followed and parked logs together. With the ended ones, they must fit in the 20,000 positions of a snapshot. */
const LOGS_MAX = 12_288;
const fullText = (limit: number): string =>
  `has reached its limit of ${limit} logs, and does not deliver the data of further ones. Give producers permanent keys and store their logs on disk, so that a restart continues them`;
const OUT_OF_ORDER =
  'a replay of "%s" cannot fetch an earlier log of a producer (%s), and continues with later ones. The data of that producer may be out of order';
const BATCH_MAX = 256;
/** Time after the first answer in which further replicas delay the beginning. */
const BEGIN_GRACE_MS = 1_000;

/** One replay: finds the logs of a stream and their replicas, and delivers them to its readers. */
export class ReplayNode<Out> extends Reader<Out, ReplayPlace, ReplayGap, CaughtUp> implements Replay<Out> {
  readonly replicas: Replicas;
  readonly #merge: Merge;
  readonly #caughtUp: Condition;
  readonly #options: ReplayNodeOptions<Out>;
  readonly #followed = new Map<string, FollowedLog>();
  readonly #parked: ParkedLogs;
  readonly #order: LogOrder;
  readonly #ended = new EndedLogs();
  readonly #marks: WatchSource<boolean> = createWatch(false, { equals: () => false });
  #answeredAtMs: number | undefined;
  /** Undefined until the replay has begun. */
  #starts: LogStarts | undefined;
  #awaitsUnoffered: boolean;
  #misbehaved = 0;
  /** Whether a log is not followed because of a limit. */
  #isFull = false;
  /** Whether the queues have their awaited ends. */
  #knowsEnds = false;
  /** The highest limit that an alert has named. */
  #reportedLimit = 0;

  constructor(options: ReplayNodeOptions<Out>) {
    const { definition, settings, scope, discovery, reach, budget, includesSelf } = options;
    const { begin } = settings;
    const merge = new Merge({
      takeMark: () => this.#takeMark(),
      onFailed: () => this.#marks.isClosed || this.#marks.set(this.#marks.value),
      onRead: ({ producer }) => this.#order.advance(producer),
    });
    super({ definition, queue: merge, budget, release: () => this.#release() });
    this.#merge = merge;
    this.#options = options;
    this.#caughtUp = watchCondition({
      watch: this.#marks,
      check: () => this.#marks.value,
      description: `the replay of ${definition.name} is caught up`,
      closed: `the replay of ${definition.name} is closed`,
      failure: () => merge.error,
    });
    const createdMs = begin.kind === 'end' ? Math.max(0, Math.floor(discovery.wallNow())) : undefined;
    this.replicas = new Replicas({
      scope: scope.child('replicas'),
      reach,
      discovery,
      stream: definition.id,
      store: options.store,
      ticketRules: definition.producersNeed,
      includesSelf,
      pendingCatalog: options.pendingCatalog,
      sinceMs: begin.kind === 'since' ? begin.sinceMs : createdMs,
      maxBusyMs: settings.maxBusyMs,
    });
    const onStalled = ({ why }: LogSource): void => options.log.alert(OUT_OF_ORDER, definition.name, why);
    this.#order = new LogOrder({ scope, replicas: this.replicas, merge, onStalled });
    const logs = { order: this.#order, followed: this.#followed, ended: this.#ended };
    this.#parked = new ParkedLogs({ ...logs, replicas: this.replicas });
    for (const position of begin.kind === 'cursor' ? begin.cursor.positions : []) {
      if (position.isOver === true) this.#ended.add(keyOf(position), position);
      else this.#parked.set({ position, isResumed: true, isCaughtUp: false, isNew: false });
    }
    scope.onClose(this.replicas.changes.subscribe(() => this.#evaluate()));
    this.#awaitsUnoffered = options.unofferedWaitMs > 0;
    if (this.#awaitsUnoffered && Number.isFinite(options.unofferedWaitMs))
      scope.after(options.unofferedWaitMs, () => {
        this.#awaitsUnoffered = false;
        this.#evaluate();
      });
    this.#evaluate();
  }

  get stream(): Replay<Out>['stream'] {
    return this.#options.definition.id;
  }

  get name(): string {
    return this.#options.definition.name;
  }

  get cursor(): Cursor {
    const followed = Array.from(this.#followed.values(), ({ queue }) => positionOf(queue));
    const positions = [
      ...this.#ended.positions,
      ...followed,
      ...this.#parked.all.map(({ position }) => position),
    ];
    // Programs may edit a cursor.
    return { version: 1, stream: this.stream, positions: positions.map(copyOfPosition) };
  }

  get sources(): readonly ReplaySource[] {
    if (this.#starts === undefined) return [];
    const followed = Array.from(this.#followed.values(), ({ source, queue }) => ({
      producer: queue.identity.producer,
      log: queue.identity.log,
      next: source.position,
      isCaughtUp: source.isCaughtUp && (this.#marks.value || !this.#isBeforeEnd(queue, source.position)),
      from: source.from,
      state: source.why,
    }));
    return [...followed, ...this.#parked.sources];
  }

  get stats(): ReplayStats {
    const [waitingBytes, lag] = [this.stat('waitingBytes'), this.stat('lag')];
    return { ...this.counts, waitingBytes, misbehaved: this.#misbehaved, lag };
  }

  /** Returns one field of `stats`. The metrics read each of them separately, for thousands of replays. */
  stat(field: Exclude<keyof ReplayStats, 'misbehaved'>): number {
    if (field !== 'waitingBytes' && field !== 'lag') return this.counts[field];
    let sum = 0;
    for (const { queue, source } of this.#followed.values()) {
      if (field === 'waitingBytes') sum += queue.queuedBytes;
      else sum += Math.max(0, Math.max(endOf(this.#offersOf(queue.identity)), source.position) - queue.next);
    }
    return sum;
  }

  recordBatches(
    options: WaitOptions & { readonly maxRecords?: number } = {},
  ): AsyncIterableIterator<ReplayRecord<Out>[], void, void> {
    const maxRecords = requireAtLeast('maxRecords', 1, options.maxRecords ?? BATCH_MAX);
    const take = (): ReplayRecord<Out>[] | undefined => {
      const batch: ReplayRecord<Out>[] = [];
      while (batch.length < maxRecords) {
        const record = this.record();
        if (record === undefined) break;
        batch.push(record);
      }
      return batch.length > 0 ? batch : undefined;
    };
    return this.iterate((own) => this.available(take, own), options);
  }

  when(): ReplayWhen {
    return { caughtUp: () => this.#caughtUp };
  }

  why(): Why {
    const why = whyReplay({
      name: this.name,
      isCaughtUp: this.#marks.value,
      minReplicas: this.#options.settings.minReplicas,
      replicas: this.replicas.all,
      ticketRefusal: this.replicas.ticketRefusal,
      sources: this.sources,
    });
    // The producer of an omitted log may have left, but the next one would be omitted, too.
    const limit = this.#reportedLimit > 0 ? this.#reachedLimit : undefined;
    const problem = this.#merge.error?.message ?? (limit === undefined ? undefined : fullText(limit));
    return problem === undefined ? why : { ...why, isOnline: false, text: problem };
  }

  async #release(): Promise<void> {
    this.#options.onClosing();
    this.#merge.close();
    await this.#options.closes.admit();
    // The code of thousands of readers must not all continue in the turn that closes their replays.
    this.#merge.onArrival();
    await this.#options.scope.close();
    for (const { queue } of this.#followed.values()) while (queue.take() !== undefined);
    this.#marks.close();
  }

  /** Begins when the replicas have answered, and adds logs that become known later. */
  #evaluate(): void {
    if (this.#options.scope.isClosing) return;
    this.#releaseEnded();
    if (this.#starts === undefined && !this.#mayBegin()) return;
    const offered = this.replicas.offersByKey();
    const active = this.#parked.activeProducers(offered);
    for (const log of this.#parked.parkExcept(active)) this.#unfollow(log);
    this.#isFull = false;
    // Parked logs were in order already, and count as earlier logs. Sorting them again would put those without an offer first.
    if (this.#starts !== undefined) for (const source of this.#resume(active)) source.start();
    const known = this.#followed.size;
    this.#starts ??= this.#begin(offered, active);
    for (const [key, offers] of offered) {
      const ended = this.#ended.get(key);
      if (!this.#isKnown(key)) this.#add(offers, this.#starts.ofLater(offers, this.#marks.value));
      else if (ended !== undefined && this.replicas.continues(ended, ended.next) && this.#open(ended))
        this.#ended.delete(key);
    }
    this.#ended.prune(offered, this.replicas.answered === this.replicas.all.length);
    this.#orderAdded(known);
    this.#awaitEnds();
    // The last replica may have answered without offering anything new.
    this.#merge.reviewMark();
  }

  /** The start of the logs, or a time, can lie in data that only some replicas have. So all required ones must have answered. */
  #mayBegin(): boolean {
    const { begin, minReplicas } = this.#options.settings;
    const { replicas } = this;
    if (replicas.answered > 0) this.#answeredAtMs ??= this.#options.scope.runtime.now();
    if (!replicas.isSettled((this.#answeredAtMs ?? 0) + BEGIN_GRACE_MS)) return false;
    if (begin.kind !== 'start' && begin.kind !== 'since') return true;
    const offered = replicas.busy === undefined ? [] : [...replicas.offersByKey().values()];
    return replicas.answered >= minReplicas && !offered.some((offers) => mayBeginEarlier(begin, offers));
  }

  #begin(offered: ReadonlyMap<string, LogOffer[]>, active: ReadonlySet<PeerId>): LogStarts {
    const { scope, discovery, settings } = this.#options;
    const starts = new LogStarts(scope.runtime, settings.begin, discovery.wallNow());
    for (const log of this.#parked.all)
      if (offered.has(keyOf(log.position))) this.#parked.set({ ...log, isResumed: false });
    this.#resume(active);
    for (const [key, offers] of offered) if (!this.#isKnown(key)) this.#add(offers, starts.ofKnown(offers));
    return starts;
  }

  /** Follows an offered log. One that only mirrors have, without any data, counts as ended. Otherwise a later cursor would wait for it. */
  #add(offers: readonly LogOffer[], start: Sequence): void {
    const { producer, log } = offers[0] as LogOffer;
    if (start > 0 && offers.every(({ isOwn, first, next }) => !isOwn && first === next && next <= start))
      this.#ended.add(keyOf({ producer, log }), { producer, log, next: start, isOver: true });
    else this.#open({ producer, log, next: start });
  }

  /** Follows a log that is neither followed nor parked. Returns false if there is no room. */
  #open(position: CursorPosition): boolean {
    if (this.#reachedLimit !== undefined) return this.#omit();
    const isNew = this.#starts?.isLate === true && newFromOf(this.#offersOf(position)) <= position.next;
    this.#follow({ position, isResumed: false, isCaughtUp: false, isNew });
    return true;
  }

  /** Follows the parked logs of active producers, as far as there is room. Returns their sources. */
  #resume(active: ReadonlySet<PeerId>): LogSource[] {
    const logs = this.#parked.of(active);
    const room = FOLLOWED_MAX - this.#followed.size;
    const sources = logs.slice(0, room).map((log) => {
      this.#parked.delete(log);
      return this.#follow(log);
    });
    if (logs.length > room) this.#omit();
    return sources;
  }

  /** Stops following the logs whose end the readers have received, so that they do not count towards the limits. */
  #releaseEnded(): void {
    for (const [key, { queue, source }] of this.#followed) {
      if (!queue.isOver || !queue.isCaughtUp || !source.isOver || queue.queuedBytes > 0) continue;
      if (this.#order.isAwaited({ queue, source })) continue;
      this.#ended.add(key, positionOf(queue));
      this.#unfollow({ queue, source });
    }
  }

  #unfollow({ source }: Followed): void {
    this.#followed.delete(keyOf(source.identity));
    this.#options.scope.spawn('close a source', () => source.close());
  }

  #isKnown(key: string): boolean {
    return this.#followed.has(key) || this.#parked.has(key) || this.#ended.has(key);
  }

  #follow(initial: ParkedLog): LogSource {
    const { scope, settings, reach, definition, onMisbehaviour } = this.#options;
    const { position, isResumed, isCaughtUp, awaitedEnd } = initial;
    const { producer, log, next: start, last } = position;
    const identity = { stream: definition.id, producer, log };
    const own = scope.child(`log ${shortId(producer)} ${log}`);
    const { maxBuffer, maxBusyMs, backoff } = settings;
    const from = { identity, start, lastMs: last?.[1] };
    const queue = new LogQueue(this.#merge, { ...from, bufferBytes: maxBuffer, signal: own.signal });
    queue.isCaughtUp = isCaughtUp;
    queue.awaitedEnd = awaitedEnd;
    const source = new LogSource({
      ...from,
      scope: own,
      reach,
      replicas: this.replicas,
      isResumed,
      isCaughtUp,
      maxBusyMs,
      sink: queue,
      backoff,
      onMisbehaviour: (peer, error) => {
        this.#misbehaved++;
        onMisbehaviour(peer, error);
      },
    });
    this.#followed.set(keyOf(position), { queue, source, initial });
    return source;
  }

  /** Orders the followed logs after the first `known` ones. */
  #orderAdded(known: number): void {
    const all = this.#followed.size > known ? [...this.#followed.values()] : [];
    this.#order.add(all.slice(known), all.slice(0, known));
  }

  /** The limit that leaves no room for a new log, if there is one. */
  get #reachedLimit(): number | undefined {
    if (this.#followed.size + this.#parked.size >= LOGS_MAX) return LOGS_MAX;
    return this.#followed.size >= FOLLOWED_MAX ? FOLLOWED_MAX : undefined;
  }

  #omit(): false {
    const limit = this.#reachedLimit ?? 0;
    this.#isFull = true;
    if (limit > this.#reportedLimit)
      this.#options.log.alert('a replay of "%s" %s', this.name, fullText(limit));
    this.#reportedLimit = Math.max(limit, this.#reportedLimit);
    return false;
  }

  /** Returns true once: when the readers have read everything that was retained when the replay began. */
  #takeMark(): boolean {
    if (this.#marks.value || this.#marks.isClosed || this.#isFull || !this.#haveAllAnswered()) return false;
    for (const { queue, initial } of this.#followed.values())
      if (!initial.isNew && this.#awaits(queue)) return false;
    if (this.#awaitsUnoffered && this.#parked.all.some((log) => !log.isNew && !log.isCaughtUp)) return false;
    this.#marks.set(true);
    return true;
  }

  #haveAllAnswered(): boolean {
    if (this.#starts === undefined || this.replicas.answered < this.#options.settings.minReplicas)
      return false;
    return this.replicas.isComplete(this.#starts.lateFromMs);
  }

  #awaitEnds(): void {
    if (this.#knowsEnds || !this.#haveAllAnswered()) return;
    this.#knowsEnds = true;
    for (const { queue } of this.#followed.values()) queue.awaitedEnd = endOf(this.#offersOf(queue.identity));
  }

  #awaits(queue: LogQueue): boolean {
    const { identity, next, isCaughtUp } = queue;
    if (isCaughtUp) return this.#isBeforeEnd(queue, next);
    if (!queue.isEmpty && !queue.isHeld) return true;
    return this.#awaitsUnoffered || this.#offersOf(identity).some((one) => one.isOwn || one.next >= next);
  }

  /** The replica that has offered the awaited end may have left since. */
  #isBeforeEnd({ identity, isOver, awaitedEnd = 0 }: LogQueue, offset: Sequence): boolean {
    return !isOver && offset < awaitedEnd && offset < endOf(this.#offersOf(identity));
  }

  #offersOf({ producer, log }: Pick<CursorPosition, 'producer' | 'log'>): LogOffer[] {
    return this.replicas.offersOf(producer, log).map(({ offer }) => offer);
  }
}
