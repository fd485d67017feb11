import {
  copyingCodec,
  invariant,
  isScalar,
  type Runtime,
  runAtOnce,
  type Sliced,
  toError,
} from '@mosaik/primitives';
import type { Entry, LogIndex, LogPosition, Term } from '@mosaik/raft';
import type { AppliedSnapshot, Applier, ApplierOptions, ApplyObserver, Outcome } from '../applier.ts';
import {
  type DecodedRun,
  decodeEntry,
  decodeSkip,
  decodeSwitch,
  isSkip,
  isSwitch,
  nonceText,
} from '../commands.ts';
import { isRejection } from '../errors.ts';
import { createGuard, type DeterminismGuard, noGuard } from '../guard.ts';
import type { SnapshotChunks, StateMachine } from '../machine.ts';
import { LiveChunks } from '../state-pieces.ts';
import { ActiveMachine } from './active-machine.ts';
import { Captures } from './capture.ts';
import { decodeError } from './error-codec.ts';
import { nextTime } from './log-time.ts';
import { readAllChunks } from './read-all-chunks.ts';
import { CLOCK_EVERY } from './runner.ts';
import type { Session, SettledRun } from './session.ts';
import { SESSION_LIMITS, type SessionLimits, SessionTable } from './session-table.ts';
import { readHeader, writeHeader } from './snapshot-header.ts';
import { asFormatError, StreamReader, writeStream } from './snapshot-stream.ts';
import { AgreedHashes, hashOf } from './state-hash.ts';
import { AppliedOutcome, StoredError } from './stored-result.ts';
import { type ApplierRules, safeApplierRules } from './test-overrides.ts';

/**
 * Default size of snapshot chunks, in bytes. Small enough to fetch many chunks in parallel, and large enough to outweigh the cost of a
 * message.
 */
const DEFAULT_CHUNK_BYTES = 256 * 1024;

/** Further options for tests. Not part of the public API. */
export interface ApplierTestOptions {
  readonly rules?: Partial<ApplierRules> | undefined;
  readonly limits?: Partial<SessionLimits> | undefined;
}

/** Outcomes of consecutive commands of a session. */
interface RunReport<Result> {
  readonly session: number;
  readonly first: number;
  readonly outcomes: readonly Outcome<Result>[];
}

const isNever = (): boolean => false;

export class MachineApplier<Command, Result, Query, Answer> implements Applier<Result, Query, Answer> {
  readonly #signature: string;
  readonly #machine: ActiveMachine;
  readonly #guard: DeterminismGuard;
  readonly #observer: ApplyObserver<Result>;
  readonly #rules: ApplierRules;
  readonly #hashes: AgreedHashes | undefined;
  readonly #chunkBytes: number;
  readonly #runtime: Runtime | undefined;
  readonly #captures: Captures;
  #sessions: SessionTable;
  #applied: LogPosition = { index: 0 as LogIndex, term: 0 as Term };
  #nowMs = 0;
  /** Number of commands in all applied entries, including duplicates, and of the numbers that were skipped. */
  #commands = 0;
  #isRestoring = false;
  /** Whether further entries are applied in the current turn of the event loop. */
  #isMidRun = false;
  /** Whether the state was large when it was hashed last. */
  #isLarge = false;
  readonly #hashEvery: number | undefined;
  /** The version switch of the next entry, if `prepareSwitch` has begun it. */
  #switching: Sliced<void> | undefined;
  /** The remaining commands of the next entry, if a slice has ended within it. */
  #unfinished: Sliced<void> | undefined;
  #isLate = isNever;

  constructor(options: ApplierOptions<Command, Result, Query, Answer> & ApplierTestOptions) {
    const { machine } = options;
    this.#signature = machine.signature;
    this.#rules = { ...safeApplierRules, ...options.rules };
    this.#guard = options.guard === true ? createGuard() : noGuard;
    this.#machine = new ActiveMachine({
      machine: machine as StateMachine,
      guard: this.#guard,
      rules: this.#rules,
    });
    this.#observer = options.observer ?? {};
    this.#sessions = new SessionTable({ ...SESSION_LIMITS, ...options.limits });
    this.#hashEvery = options.hashEvery;
    this.#hashes = options.hashEvery === undefined ? undefined : this.#createHashes(options.hashEvery);
    this.#runtime = options.runtime;
    this.#captures = new Captures(options.runtime);
    this.#chunkBytes = options.chunkBytes ?? DEFAULT_CHUNK_BYTES;
  }

  #createHashes(every: number): AgreedHashes {
    return new AgreedHashes({
      every,
      hash: () => this.hash(),
      hashed: (index, hash) => this.#observer.hashed?.(index, hash),
      failed: (index, thrown) => this.#observer.fault?.(index, toError(thrown)),
    });
  }

  get applied(): LogPosition {
    return this.#applied;
  }

  get nowMs(): number {
    return this.#nowMs;
  }

  get sessions(): number {
    return this.#sessions.size;
  }

  get version(): number {
    return this.#machine.version;
  }

  get versionSince(): LogIndex {
    return this.#machine.since;
  }

  get isUnused(): boolean {
    return this.#sessions.isUnused;
  }

  get pauseEvery(): number | undefined {
    return this.#isLarge ? this.#hashEvery : undefined;
  }

  get isCapturing(): boolean {
    return this.#captures.isRunning;
  }

  get captureSteps(): number {
    return this.#captures.steps;
  }

  get isMidEntry(): boolean {
    return this.#unfinished !== undefined;
  }

  prepareSwitch(entry: Entry): boolean {
    if (entry.kind !== 'command') return true;
    this.#switching ??= this.#switch(entry);
    const switching = this.#switching;
    return this.#guard.around(() => switching.next().done === true);
  }

  *#switch({ index, data }: Entry): Sliced<void> {
    const version = this.#decode(index, () => decodeSwitch(data));
    if (version !== undefined) yield* this.#machine.switchTo({ version, index }, this.isUnused);
  }

  apply(entries: readonly Entry[], isLate: () => boolean = isNever): void {
    invariant(!this.isCapturing, 'entries cannot be applied while the state is being read');
    invariant(!this.#isRestoring, 'entries cannot be applied while a snapshot is being restored');
    this.#isLate = isLate;
    this.#guard.around(() => this.#applyAll(entries));
    if (this.isMidEntry) this.#machine.instance.onPause?.();
  }

  #applyAll(entries: readonly Entry[]): void {
    for (const [place, entry] of entries.entries()) {
      invariant(entry.index === this.#applied.index + 1, `entry ${entry.index} is not next to be applied`);
      const isResumed = this.isMidEntry;
      if (entry.kind === 'command') this.#applyEntry(entry);
      if (this.isMidEntry) return;
      this.#applied = { index: entry.index, term: entry.term };
      // Queries wait for the end of a resumed entry, so the next one must not begin before they have run.
      this.#isMidRun = place < entries.length - 1 && !isResumed && !this.#isLate();
      this.#hashes?.applied(entry.index);
      if (!this.#isMidRun) return;
    }
  }

  #applyEntry(entry: Entry): void {
    const { index, data } = entry;
    if (isSkip(data)) this.#commands += this.#decode(index, () => decodeSkip(data)) ?? 0;
    else if (isSwitch(data)) {
      runAtOnce(this.#switching ?? this.#switch(entry));
      this.#switching = undefined;
    } else {
      const commands = this.#unfinished ?? this.#applyCommands(entry);
      this.#unfinished = commands.next().done === true ? undefined : commands;
    }
  }

  *#applyCommands(entry: Entry): Sliced<void> {
    const decoded = this.#decode(entry.index, () => decodeEntry(entry.data));
    if (decoded === undefined) return;
    this.#nowMs = nextTime(this.#nowMs, decoded.nowMs);
    let place = 0;
    const reports: RunReport<Result>[] = [];
    for (const record of decoded.records) {
      if (record.kind === 'open') this.#open(record.nonce, entry.index);
      else if (record.kind === 'close') this.#sessions.close(record.session);
      else {
        reports.push(yield* this.#applyRun(record, entry, place));
        place += record.commands.length;
      }
    }
    // Only now, because a caller that has its result expects the entry to be applied.
    for (const report of reports) this.#report(report);
    this.#commands += place;
    this.#sessions.expire({ index: entry.index, nowMs: this.#nowMs });
  }

  /** Decodes an entry. A malformed entry is skipped on all members. */
  #decode<T>(index: LogIndex, decode: () => T): T | undefined {
    try {
      return decode();
    } catch (thrown) {
      this.#observer.fault?.(index, toError(thrown));
      return undefined;
    }
  }

  #open(nonce: Uint8Array, index: LogIndex): void {
    // The state matters from now on, so a program without this version must stop here.
    this.#machine.require();
    // Must not be inlined into the optional call, which does not evaluate its arguments if there is no observer.
    const session = this.#sessions.open({ index, nowMs: this.#nowMs });
    this.#observer.opened?.(nonceText(nonce), session);
  }

  #report({ session, first, outcomes }: RunReport<Result>): void {
    let sequence = first;
    for (const outcome of outcomes) this.#observer.outcome?.(session, sequence++, outcome);
  }

  *#applyRun(run: DecodedRun, entry: Entry, place: number): Sliced<RunReport<Result>> {
    const session = this.#sessionOf(run, entry.index);
    const before = session?.next ?? 0;
    session?.forgetUpTo(run.settled);
    const fresh = session && (yield* this.#applyFresh(run, { session, entry, place }));
    // An empty run requests the outcome of the command before it, so that its sender can detect a loss without sending the commands again.
    const first = run.commands.length === 0 ? run.sequence - 1 : run.sequence;
    const end = this.#observer.wants?.(run.session) === true ? run.sequence + run.commands.length : first;
    const outcomes: Outcome<Result>[] = [];
    const mayPause = fresh !== undefined && this.#machine.instance.allowsPauses === true;
    for (let sequence = first; sequence < end; sequence++) {
      const outcome =
        fresh !== undefined && sequence >= before && sequence - before < fresh.results.length
          ? this.#outcomeOf(fresh, sequence - before)
          : this.#outcomeIn(session, sequence);
      // Small commands can have large results, which only their sender decodes.
      if (outcomes.push(outcome) % CLOCK_EVERY === 0 && mayPause && this.#isLate()) yield;
    }
    return { session: run.session, first, outcomes };
  }

  #sessionOf({ session, sequence }: DecodedRun, index: LogIndex): Session | undefined {
    const moment = { index, nowMs: this.#nowMs };
    const known = this.#sessions.use(session, moment);
    if (known !== undefined || this.#rules.refusesUnknownSessions) return known;
    return this.#sessions.adopt(session, sequence, moment);
  }

  /** Applies the commands of a run that come next in their session, and stores their outcomes in case they are sent again. */
  *#applyFresh(
    run: DecodedRun,
    { session, entry, place }: { readonly session: Session; readonly entry: Entry; readonly place: number },
  ): Sliced<SettledRun | undefined> {
    // The commands were encoded for another version. Their sender encodes them again for this one.
    if (this.#rules.matchesVersions && (run.version ?? 1) !== this.version) return undefined;
    const skipped = this.#rules.appliesOnce ? session.next - run.sequence : 0;
    if (skipped < 0 || skipped >= run.commands.length) return undefined;
    const where = {
      entry,
      commandsBefore: this.#commands,
      first: place,
      nowMs: this.#nowMs,
      isLate: () => this.#isLate(),
    };
    const settled = yield* this.#machine.run(run.commands, skipped, where);
    session.settle(settled, this.#sessions.limits);
    for (const result of settled.results)
      if (result instanceof StoredError && result.cause !== undefined && !isRejection(result.cause))
        this.#observer.fault?.(entry.index, result.cause);
    return settled;
  }

  outcomeOf(session: number, sequence: number): Outcome<Result> | undefined {
    const known = this.#sessions.get(session);
    if (known !== undefined && sequence >= known.next) return undefined;
    return this.#outcomeIn(known, sequence);
  }

  outcomeBytesOf(session: number): number {
    return this.#sessions.get(session)?.bytes ?? 0;
  }

  #outcomeIn(session: Session | undefined, sequence: number): Outcome<Result> {
    if (session === undefined) return { kind: 'expired' };
    if (sequence >= session.next) return { kind: 'gap', expected: session.next };
    const found = session.find(sequence);
    return found === undefined ? { kind: 'forgotten' } : this.#outcomeOf(found.run, found.place);
  }

  /** Decodes the result for each caller, so that no caller gets a reference to the state. */
  #outcomeOf({ index, sequence, results }: SettledRun, place: number): Outcome<Result> {
    const stored = results[place];
    if (stored instanceof StoredError)
      return { kind: 'failed', index, error: decodeError(stored.bytes, stored.cause) };
    try {
      let result: unknown = stored;
      if (stored instanceof Uint8Array) result = this.#machine.resultCodecAt(index).decode(stored);
      else if (!isScalar(stored)) result = stored.value();
      return new AppliedOutcome(index, sequence + place, result as Result);
    } catch (thrown) {
      // The codec cannot decode its own output. The command was applied nevertheless.
      this.#observer.fault?.(index, toError(thrown));
      return { kind: 'forgotten' };
    }
  }

  query(query: Query): Answer {
    invariant(!this.isMidEntry, 'the state cannot be queried within an entry');
    const moment = { index: this.#applied.index, isUnused: this.isUnused };
    const { answer, codec } = this.#machine.query(query, moment);
    if (codec === undefined || isShareable(answer)) return answer as Answer;
    return codec.decode(copyingCodec(codec).encode(answer)) as Answer;
  }

  estimateBytes(): number {
    return this.isUnused ? 0 : (this.#machine.instance.estimateBytes?.() ?? 0);
  }

  snapshot(): AppliedSnapshot {
    return this.#snapshotOf(this.#captures.begin(this.#machine.instance.snapshot()));
  }

  #snapshotOf(state: SnapshotChunks): AppliedSnapshot {
    invariant(!this.#isRestoring, 'the state cannot be captured while a snapshot is being restored');
    const chunks = writeStream(this.#header(), state, this.#chunkBytes, this.#runtime);
    return { position: this.#applied, chunks };
  }

  #header(): Uint8Array {
    invariant(!this.isMidEntry, 'the state cannot be captured within an entry');
    const held = this.#rules.snapshotHoldsSessions ? this.#sessions : new SessionTable(this.#sessions.limits);
    const switches = this.#rules.snapshotHoldsVersion ? this.#machine.encodeSwitches() : new Uint8Array(0);
    const header = { switches, sessions: held, nowMs: this.#nowMs, commands: this.#commands };
    return writeHeader(header, { signature: this.#signature, position: this.#applied });
  }

  async restore(position: LogPosition, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    invariant(!this.#isRestoring, 'another snapshot is already being restored');
    this.#isRestoring = true;
    this.#switching = undefined;
    const reader = new StreamReader(chunks);
    try {
      const header = readHeader(
        await reader.header(),
        { signature: this.#signature, position },
        this.#sessions.limits,
      );
      await readAllChunks(reader.chunks(this.#runtime), (own) => this.#machine.restore(header.switches, own));
      this.#unfinished = undefined;
      this.#sessions = header.sessions;
      this.#nowMs = header.nowMs;
      this.#commands = header.commands;
      this.#applied = { index: position.index, term: position.term };
    } catch (thrown) {
      throw asFormatError(thrown);
    } finally {
      this.#isRestoring = false;
      await reader.release();
    }
  }

  async hash(): Promise<Uint8Array> {
    const { instance } = this.#machine;
    if (instance.hash === undefined) {
      const state = instance.snapshot();
      // If the next entry is applied as soon as this method returns, a large state has to be read at once.
      this.#isLarge = state instanceof LiveChunks;
      const read = this.#isMidRun && state instanceof LiveChunks ? [...state] : this.#captures.begin(state);
      const { chunks } = this.#snapshotOf(read);
      return await hashOf(chunks, this.#runtime);
    }
    // The hash includes sessions and position, because a command that is sent again must have the same outcome on all members.
    return await hashOf(writeStream(this.#header(), [instance.hash()], this.#chunkBytes), this.#runtime);
  }
}

/** Whether a value is immutable and can be returned without a copy. */
function isShareable(value: unknown): boolean {
  return value === null || (typeof value !== 'object' && typeof value !== 'function');
}
