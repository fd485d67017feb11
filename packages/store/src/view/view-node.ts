import {
  Closable,
  createEventStream,
  deriveId,
  type EventSource,
  mapGenerator,
  type PeerId,
  runInSlices,
  type StoreId,
  toError,
  type WaitOptions,
} from '@mosaik/primitives';
import type { Why } from '@mosaik/streams';
import { LogReplacedError } from '../errors.ts';
import type { Cursor } from '../replay/cursor.ts';
import type { Replay, ReplayedDatum, ReplayGap, ReplayRecord } from '../replay/replay.ts';
import type { ServedView } from '../serve/server.ts';
import { viewIdOf } from '../wire/protocol.ts';
import type { SnapshotHead, ViewSnapshot } from '../wire/snapshots.ts';
import { GapRepair } from './gap-repair.ts';
import { GapReporter } from './gap-reporter.ts';
import { isEnd, ViewPositions } from './positions.ts';
import type { ViewSettings } from './settings.ts';
import { BATCH_RECORDS, replayLead } from './short-lead.ts';
import { offerOf, readSnapshot } from './snapshot.ts';
import { SnapshotHistory } from './snapshot-history.ts';
import { SnapshotSchedule } from './snapshot-schedule.ts';
import { SnapshotSlot } from './snapshot-slot.ts';
import type { View, ViewEvent, ViewStats, ViewWhen } from './view.ts';
import { ViewChanges } from './view-changes.ts';
import type { ViewNodeOptions } from './view-node-options.ts';
import { ViewPeers } from './view-peers.ts';
import { whenOfView } from './when.ts';
import { STOPPED, whyView } from './why.ts';

/** Shortest interval at which snapshots are compared with those of other nodes. */
const COMPARE_EVERY_MS = 30_000;
/** Time for which a restarted view waits for logs that no replica offers. A new view does not wait, because it would not know them without a snapshot. */
const UNOFFERED_WAIT_MS = 30_000;

/** One view of a stream. Restores a snapshot, applies further data, and makes snapshots for other nodes. */
export class ViewNode<State, Out> extends Closable implements View<State>, ServedView {
  readonly id: StoreId;
  readonly settings: ViewSettings<State, Out>;
  readonly events: EventSource<ViewEvent> = createEventStream<ViewEvent>();
  readonly #changes: ViewChanges;
  readonly #options: ViewNodeOptions<State, Out>;
  readonly #slot: SnapshotSlot;
  readonly #history: SnapshotHistory;
  readonly #schedule: SnapshotSchedule;
  readonly #peers: ViewPeers;
  readonly #repair: GapRepair;
  readonly #gaps: GapReporter;
  /** Resolves when the stored snapshot was restored, if there is one. Until then it must not be replaced. */
  readonly #loaded: Promise<void>;
  #state: State;
  #positions = new ViewPositions();
  #isCaughtUp = false;
  #replay: Replay<Out> | undefined;
  /** The snapshot that is being made. Invariant: the state and the positions do not change while it is set. */
  #making: Promise<void> | undefined;
  #isNextServed = false;
  /** The snapshot of the current state, if one exists. */
  #current: ViewSnapshot | undefined;
  failure: Error | undefined;
  readonly #stats = { applied: 0, snapshots: 0, invalid: 0, divergences: 0, restored: 0 };

  constructor(options: ViewNodeOptions<State, Out>) {
    super();
    const { definition, settings, scope } = options;
    this.#options = options;
    this.settings = settings;
    this.id = viewIdOf(definition.id, settings.name, settings.version);
    const key = deriveId(definition.id, 'saved view', settings.name);
    this.#slot = new SnapshotSlot({ ...settings, runtime: scope.runtime, log: options.context.log, key });
    this.#history = new SnapshotHistory(scope.runtime);
    this.#changes = new ViewChanges(scope.runtime);
    this.#state = settings.initial();
    this.#schedule = new SnapshotSchedule(scope.runtime, settings.snapshotEvery);
    this.#peers = new ViewPeers({
      ...options,
      view: this.id,
      restore: (snapshot, from, signal) => this.#restore(snapshot, from, signal),
      onRefused: (peer, error) => this.events.emit({ type: 'refused', peer, error }),
    });
    this.#repair = new GapRepair({
      runtime: scope.runtime,
      positions: () => this.#positions,
      self: options.context.reach.self,
      restore: (wanted) => this.#peers.restore({ ...wanted, wantsFresh: true }),
    });
    const { log } = options.context;
    this.#gaps = new GapReporter({ view: settings.name, stream: definition.name, events: this.events, log });
    // Thousands of views may be opened together, and may then wait for the same replica.
    this.#loaded = options.context.reach.budget.admit().then(() => this.#restoreSaved(scope.signal));
    scope.spawn('view', (signal) => this.#run(signal));
  }

  get name(): string {
    return this.settings.name;
  }

  get version(): string {
    return this.settings.version;
  }

  get state(): State {
    return this.#state;
  }

  get offset(): number {
    return this.#positions.offset;
  }

  get acceptIf(): ViewSettings<State, Out>['acceptIf'] {
    return this.settings.acceptIf;
  }

  get ticketRules(): ViewSettings<State, Out>['ticketRules'] {
    return this.settings.ticketRules;
  }

  get cursor(): Cursor {
    return { version: 1, stream: this.#options.definition.id, positions: this.#positions.forCursor() };
  }

  get stats(): ViewStats {
    const { invalid = 0, lag = 0 } = this.#replay?.stats ?? {};
    return { ...this.#stats, gaps: this.#gaps.count, invalid, lag, missing: this.#positions.lacked };
  }

  changes(options?: WaitOptions): AsyncGenerator<State, void, void> {
    return mapGenerator(this.#changes.watch.values(options), () => {
      if (this.failure !== undefined) throw this.failure;
      return this.#state;
    });
  }

  when(): ViewWhen {
    return whenOfView({
      name: this.name,
      stream: this.#options.definition.id,
      watch: this.#changes.watch,
      failure: () => this.failure,
      isCaughtUp: () => this.#isCaughtUp,
      positions: () => this.#positions,
    });
  }

  why(): Why {
    if (this.failure !== undefined) return { isOnline: false, text: this.failure.message, facts: {} };
    return whyView(this.#replay?.why(), { ...this.stats, isCaughtUp: this.#isCaughtUp });
  }

  servedSnapshot(hash?: Uint8Array): ViewSnapshot | undefined {
    return this.#history.served(hash);
  }

  async refreshSnapshot(peer: PeerId): Promise<void> {
    await this.#loaded;
    if (this.#history.requestFresh(peer) && this.#maySnapshot) await this.#makeSnapshot();
  }

  /** Closing makes the last snapshot. After a failure, the state may contain a part of a datum. */
  get #maySnapshot(): boolean {
    return !this.isClosing && this.failure === undefined;
  }

  async snapshot(): Promise<void> {
    await this.#loaded;
    if (this.failure !== undefined) throw this.failure;
    // Closing makes the last snapshot. A later one would open the storage again.
    await (this.isClosing ? this.close() : this.#makeSnapshot());
    await this.#slot.saving;
  }

  protected override async onClose(): Promise<void> {
    this.#options.onClosing();
    await this.#replay?.close();
    await this.#making?.catch(() => {});
    if (this.settings.storage !== undefined && this.#stats.applied > 0 && this.failure === undefined)
      await this.#makeSnapshot().catch((error) => this.#slot.reportUnsaved(error));
    await this.#slot.saving.catch(() => {});
    await this.#options.scope.close();
    this.#history.clear();
    this.#current = undefined;
    this.events.close();
    this.#changes.close();
  }

  async #run(signal: AbortSignal): Promise<void> {
    const { context, scope } = this.#options;
    try {
      await this.#loaded;
      await this.#peers.untilReplicaKnown(signal);
      await context.reach.budget.admit();
      const unofferedWaitMs = this.offset > 0 ? UNOFFERED_WAIT_MS : 0;
      await this.#peers.restore({
        positions: this.#positions,
        wantsFresh: this.offset === 0,
        replayLead: (head) => this.#replayLead(head, signal),
        signal,
      });
      if (this.isClosing) return;
      const advertised = context.discovery.advertise({ kind: 'store', id: this.id, name: this.name });
      scope.onClose(() => advertised[Symbol.dispose]());
      scope.every(COMPARE_EVERY_MS, () => {
        const peers = context.discovery.catalog.offering(this.id).length;
        if (this.#history.countInterval(peers)) scope.spawn('compare', (ended) => this.#compare(ended));
        this.#snapshotIfDue();
      });
      while (!signal.aborted && !this.isClosing) await this.#follow(unofferedWaitMs, signal);
    } catch (thrown) {
      if (signal.aborted || this.isClosing) return;
      this.failure = toError(thrown);
      if (this.events.subscribers === 0) context.log.alert(STOPPED, this.name, this.failure.message);
      this.events.emit({ type: 'failed', error: this.failure });
      this.#changes.notify();
      throw thrown;
    }
  }

  /** Makes a snapshot that is due by time. Only an overdue one is served, because other nodes make the rest at other offsets. */
  #snapshotIfDue(): void {
    if (!this.#maySnapshot) return;
    const isOverdue = this.#schedule.takeOverdue();
    const isUnsaved = this.#current === undefined || this.#slot.isFailing;
    if (isOverdue || (isUnsaved && this.#slot.isDue))
      this.#makeSnapshot(isOverdue).catch((error) => this.#slot.reportUnsaved(error));
  }

  async #restoreSaved(signal: AbortSignal): Promise<void> {
    const unusable = await this.#slot.load((saved) => this.#restore(saved, 'storage', signal), signal);
    if (unusable !== undefined) this.events.emit({ type: 'rebuilt', version: unusable.version });
  }

  async #replayLead(head: SnapshotHead, signal: AbortSignal): Promise<void> {
    const apply = async (datum: ReplayedDatum<Out>): Promise<boolean> => {
      while (this.#making !== undefined) await this.#making.catch(() => {});
      if (!this.isClosing) this.#apply(datum);
      return !this.isClosing;
    };
    const { scope, replay: open } = this.#options;
    const replay = () => open(this.cursor, UNOFFERED_WAIT_MS);
    await replayLead(head, {
      runtime: scope.runtime,
      signal,
      own: this.#positions.forSnapshot(),
      replay,
      apply,
    });
    this.#changes.notify();
  }

  /** Decodes a snapshot, and then replaces the state and the positions in one step. */
  async #restore({ head, data }: ViewSnapshot, from: PeerId | 'storage', signal: AbortSignal): Promise<void> {
    const { positions, state } = readSnapshot(data);
    const decoding = this.settings.codec.decode(state);
    const decoded = await runInSlices(this.#options.scope.runtime, decoding, { signal });
    while (this.#making !== undefined) await this.#making.catch(() => {});
    const before = this.#positions;
    [this.#state, this.#positions] = [decoded, new ViewPositions(positions)];
    this.#schedule.record(this.offset);
    this.#current = { head: { ...head, positions }, data };
    this.#history.add(this.#current);
    if (this.#positions.addLogsOf(before)) this.#current = undefined;
    else if (from !== 'storage' && !this.isClosing) this.#slot.save(this.#current);
    this.#stats.restored = this.offset;
    if (from !== 'storage') this.#gaps.restored(before, this.#positions);
    this.events.emit({ type: 'restored', from, offset: this.offset });
    this.#changes.notify();
  }

  async #follow(unofferedWaitMs: number, signal: AbortSignal): Promise<void> {
    const from = this.cursor.positions.length > 0 ? this.cursor : { offset: 0 };
    await using replay = this.#options.replay(from, unofferedWaitMs);
    this.#replay = replay;
    try {
      for await (const run of replay.recordBatches({ signal, maxRecords: BATCH_RECORDS })) {
        if (!(await this.#takeAll(run, signal))) return;
        // The loop would keep the data in memory until more arrives.
        run.length = 0;
      }
    } catch (error) {
      if (!(error instanceof LogReplacedError)) throw error;
      // The state keeps the data of a log that no longer exists. The end of the log may be missing in it, so a gap is reported.
      const { producer, log } = error.identity;
      await this.#takeAll([{ type: 'gap', producer, log, from: error.offset, to: undefined }], signal);
    }
  }

  #skip(gap: ReplayGap): void {
    this.#positions.skip(gap);
    this.#current = undefined;
    this.#gaps.skipped(gap);
  }

  /** Returns false if a snapshot has replaced the state, so that the records no longer follow it. */
  async #takeAll(records: readonly ReplayRecord<Out>[], signal: AbortSignal): Promise<boolean> {
    // Logs are dropped once per batch, because that examines all of them.
    const firstEnd = records.find(isEnd);
    for (const record of records) {
      while (this.#making !== undefined) await this.#making.catch(() => {});
      if (this.isClosing) break;
      if (record === firstEnd && this.#positions.dropEnded(this.#replay as Replay<Out>))
        this.#current = undefined;
      if (record.type === 'datum') {
        this.#apply(record);
        if (this.#schedule.isDue(this.offset)) await this.#makeSnapshot();
      } else if (!(await this.#takeOther(record, signal))) return false;
    }
    this.#afterBatch(records);
    return true;
  }

  #afterBatch(records: readonly ReplayRecord<Out>[]): void {
    if (this.#isCaughtUp) this.#repair.received(records);
    if (records.length < BATCH_RECORDS) this.#changes.notify();
    else this.#changes.notifySoon();
  }

  async #takeOther(
    record: Exclude<ReplayRecord<Out>, ReplayedDatum<Out>>,
    signal: AbortSignal,
  ): Promise<boolean> {
    if (record.type === 'caughtUp') {
      for (const gap of this.#positions.unreadGaps()) this.#skip(gap);
      await this.#makeSnapshot();
      this.#isCaughtUp = true;
      return true;
    }
    if (await this.#repair.avoids(record, signal)) return false;
    while (this.#making !== undefined) await this.#making.catch(() => {});
    if (!this.isClosing) this.#skip(record);
    return true;
  }

  #apply({ datum, producer, log, offset, timeMs }: ReplayedDatum<Out>): void {
    try {
      this.#state = this.settings.apply(this.#state, datum, { producer, log, offset, timeMs });
    } catch (thrown) {
      // No snapshot may begin while the replay closes.
      this.failure = toError(thrown);
      throw thrown;
    }
    this.#positions.set({ producer, log, next: offset + 1, isOver: false });
    this.#current = undefined;
    this.#stats.applied++;
  }

  /** Makes a snapshot unless the current state has one, and begins to store it. Other nodes can fetch and compare it if it `isServed`. */
  async #makeSnapshot(isServed = true): Promise<void> {
    if (this.#current !== undefined) {
      if (isServed) this.#history.add(this.#current);
      return this.#slot.save(this.#current);
    }
    this.#isNextServed ||= isServed;
    this.#making ??= this.#encode().finally(() => {
      this.#making = undefined;
      this.#isNextServed = false;
    });
    await this.#making;
  }

  async #encode(): Promise<void> {
    const { runtime } = this.#options.scope;
    const sinceMs = runtime.now();
    const state = await runInSlices(runtime, this.settings.codec.encode(this.#state));
    const offer = await runInSlices(runtime, offerOf({ positions: this.#positions.forSnapshot(), state }));
    this.#schedule.record(this.offset, runtime.now() - sinceMs);
    this.#current = offer;
    if (this.#isNextServed) this.#history.add(offer);
    this.#stats.snapshots++;
    this.events.emit({ type: 'snapshot', offset: this.offset, bytes: offer.data.length });
    this.#slot.save(offer);
  }

  /** Compares snapshots with those of other nodes, to detect different states for the same data. */
  async #compare(signal: AbortSignal): Promise<void> {
    const { reach, log } = this.#options.context;
    const held = await this.#peers.headsToCompare(signal);
    for (const { peer, other, positions } of this.#history.divergences(reach.self, held)) {
      this.#stats.divergences++;
      log.error('the view %s diverges between %s and %s', this.name, peer, other);
      const cursor: Cursor = { ...this.cursor, positions: new ViewPositions(positions).forCursor() };
      this.events.emit({ type: 'divergence', peer, other, cursor });
    }
  }
}
