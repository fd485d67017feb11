import { IndexedQueue, setNewest } from '@mosaik/primitives';
import type { LogIndex } from '@mosaik/raft';
import {
  type EncodedCommand,
  encodeRecord,
  NONCE_BYTES,
  nonceText,
  type Outcome,
} from '@mosaik/state-machine/applier';
import { Resends } from './resends.ts';
import { SendWindow } from './send-window.ts';
import type { SessionOptions } from './session-options.ts';
import { WaitingCommands } from './waiting-commands.ts';

/** A command that is being sent. It is encoded once and settled once. */
export interface PendingCommand {
  readonly bytes: Uint8Array;
  /** Called once, when the outcome is known or will never be known. */
  settle(outcome: SessionOutcome): void;
  /** The command must not be sent. If it was sent already, it continues. */
  isCancelled: boolean;
  /** The command was sent, or may have been. Its outcome may therefore be unknown. */
  isSent: boolean;
  /** The command overtakes those that were not sent yet. */
  readonly isUrgent?: boolean;
}

/** The outcome of a command, as its caller sees it. */
export type SessionOutcome =
  | Extract<Outcome<unknown>, { readonly kind: 'applied' | 'failed' }>
  /** The command was not sent, or only to members whose log was discarded, and will not be sent. */
  | { readonly kind: 'unsent' }
  /** The command was sent, but it is unknown whether it was applied. */
  | { readonly kind: 'expired'; readonly session: number }
  /** The command was applied, but its result is no longer available. */
  | { readonly kind: 'forgotten'; readonly session: number; readonly sequence: number };

/** Approximate size of a run of commands, which matches the size of an entry. */
const RUN_BYTES = 16 * 1024;
/** Time after which an unused session is closed, in ms. The group ends sessions after an hour of silence. */
const IDLE_MS = 30 * 60_000;
/** Size of settled outcomes above which an idle session spends an entry to release them. */
const IDLE_OUTCOME_BYTES = 32 * 1024;
/** Maximum number of former sessions that are remembered. */
const SESSIONS_MAX = 1_024;

/**
 * The commands of one member, in call order, each applied exactly once (Raft dissertation §6.3). They are numbered
 * within a session that the group keeps, sent to the leader, and sent again if they were lost or the leader has changed.
 *
 *     none ─ the first command ─▶ opening ─ applied here ─▶ open ─ idle, expired ─▶ none
 */
export class CommandSession {
  readonly #options: SessionOptions;
  readonly #waiting = new WaitingCommands<PendingCommand>();
  /** Numbered commands, from `#first` on. The group applies them in this order, and they are settled in it. */
  readonly #inFlight = new IndexedQueue<PendingCommand>();
  readonly #resends = new Resends();
  #session: number | undefined;
  /** Recent sessions of this member in the current log lineage. The value is the first sequence number that was resent in the next session. */
  readonly #sessions = new Map<number, number>();
  /** When the session was used last, by the wall clock, which also advances while a computer sleeps. */
  #usedAtMs = 0;
  #nonce: Uint8Array | undefined;
  #isOpenSent = false;
  /** Number of the first command in flight. */
  #first = 1;
  /** How many commands in flight were sent to the current leader. */
  #sent = 0;
  /** How many commands in flight were sent at least once, to any leader. */
  #sentOnce = 0;
  readonly #window: SendWindow;
  /** Time of the last progress that a tick noticed, or of the last restart. */
  #progressAtMs: number;
  #hasProgressed = false;
  #isFlushDue = false;
  /** The command that is being measured. */
  #timed: PendingCommand | undefined;
  #timedSinceMs = 0;

  constructor(options: SessionOptions) {
    this.#options = options;
    this.#window = new SendWindow(options.runtime, options.maxDelayMs);
    this.#progressAtMs = options.runtime.now();
  }

  /** Number of commands that are neither settled nor withdrawn. */
  get length(): number {
    return this.#waiting.length + this.#inFlight.length;
  }

  /** Bytes of commands that were not sent yet. */
  get waitingBytes(): number {
    return this.#waiting.bytes;
  }

  /** Number and bytes of the urgent commands that were not sent yet. */
  get urgent(): { readonly length: number; readonly waitingBytes: number } {
    return this.#waiting.urgent;
  }

  get number(): number | undefined {
    return this.#session;
  }

  /** Whether a session belongs to this member, in the current log lineage. */
  isOwn(session: number): boolean {
    return this.#sessions.has(session);
  }

  /** Whether a command has continued in another session, or is numbered, not settled, and its caller still waits for it. */
  isUnderWay(session: number, sequence: number): boolean {
    if (session !== this.#session)
      return sequence >= (this.#sessions.get(session) ?? Number.POSITIVE_INFINITY);
    return this.#inFlight.at(sequence - this.#first)?.isCancelled === false;
  }

  submit(command: PendingCommand): void {
    // Comes first, because the determinism guard may throw here if `apply` of another group is the caller.
    this.flushSoon();
    if (this.#timed === undefined || this.#timed.isCancelled) {
      this.#timed = command;
      this.#timedSinceMs = this.#options.runtime.now();
    }
    // Idle time does not count towards the timeout for a lost command.
    if (this.length === 0) this.#progressAtMs = this.#options.runtime.now();
    this.#waiting.push(command);
  }

  /** Withdraws commands whose caller gave up. Those that were not sent never will be. */
  withdraw(commands: readonly PendingCommand[]): void {
    for (const command of commands) {
      if (command.isCancelled) continue;
      command.isCancelled = true;
      if (command.isSent) continue;
      this.#waiting.withdrawn(command);
      command.settle({ kind: 'unsent' });
    }
  }

  /** Sends commands at the end of the current microtasks, so that those of one turn of the event loop are sent together. */
  flushSoon(): void {
    if (this.#isFlushDue) return;
    queueMicrotask(() => {
      this.#isFlushDue = false;
      this.flush();
    });
    this.#isFlushDue = true;
  }

  flush(): void {
    if (this.length === 0) return;
    this.#closeIfIdle();
    this.#usedAtMs = this.#options.runtime.wallNow();
    if (this.#session === undefined) this.#open();
    else while (this.#sendRun(this.#session));
  }

  /** An idle session may have expired while this member was offline. The outcome of a command in it could then be unknown. */
  #closeIfIdle(): void {
    if (this.#session === undefined || this.#inFlight.length > 0) return;
    if (this.#options.runtime.wallNow() - this.#usedAtMs <= IDLE_MS) return;
    this.#options.offer(encodeRecord({ kind: 'close', session: this.#session }));
    this.#forgetSession();
  }

  /** Sends everything that is not settled again, after a change of leader or a broken connection. Of large commands, only lost ones are sent. */
  restart(): void {
    this.#isOpenSent = false;
    this.#resends.clear();
    if (this.#sent > 0 && this.#window.isLarge) this.probe();
    else this.#sent = 0;
    this.#progressAtMs = this.#options.runtime.now();
    this.flushSoon();
  }

  /**
   * Checks whether commands were lost, with an empty run that follows them into the log. Its outcome is a gap if one of them is missing.
   * Commands that are only slow must not be sent again: each copy would be replicated and stored, and delay them further.
   */
  probe(): void {
    if (this.#session === undefined || this.#sent === 0) this.restart();
    else if (this.#offerRun(this.#session, this.#resends.probe(this.#first + this.#sent - 1) + 1, []))
      this.#progressAtMs = this.#options.runtime.now();
  }

  tick(nowMs: number): void {
    const { probeAfterMs } = this.#options;
    if (this.#hasProgressed) this.#progressAtMs = nowMs;
    if (this.#hasProgressed && this.length === 0) this.#releaseOutcomes();
    this.#hasProgressed = false;
    if (this.length > 0) {
      if (nowMs - this.#progressAtMs > probeAfterMs) this.probe();
      this.flushSoon();
    } else this.#closeIfIdle();
  }

  /** All members store outcomes until a later run reports them as settled. Without further commands, an empty run does this. */
  #releaseOutcomes(): void {
    if (this.#session !== undefined && this.#options.outcomeBytesOf(this.#session) > IDLE_OUTCOME_BYTES)
      this.#offerRun(this.#session, this.#first, []);
  }

  /** Processes the opening of a session by any member. */
  opened(nonce: string, session: number): void {
    if (this.#nonce === undefined || nonceText(this.#nonce) !== nonce) return;
    if (this.#session !== undefined) {
      // The record was sent twice and both copies were applied.
      if (session !== this.#session) this.#options.offer(encodeRecord({ kind: 'close', session }));
      return;
    }
    this.#session = session;
    setNewest(this.#sessions, session, Number.POSITIVE_INFINITY, SESSIONS_MAX);
    this.#progressAtMs = this.#options.runtime.now();
    this.flushSoon();
  }

  outcome(sequence: number, outcome: Outcome<unknown>): void {
    if (sequence < this.#first || this.#inFlight.length === 0) return;
    if (outcome.kind === 'gap') this.#resendFrom(outcome.expected, sequence);
    else if (outcome.kind === 'expired') this.#expired(this.#options.hasAllOutcomes());
    else if (sequence < this.#first + this.#inFlight.length && this.#settleUpTo(sequence))
      this.#settle(outcome);
  }

  /** Processes the restore of a snapshot, which may have skipped the outcomes of commands. */
  restored(): void {
    // A skipped entry may have opened the session. Open another one; the first expires.
    if (this.#session === undefined) this.#nonce = undefined;
    else if (this.#options.outcomeOf(this.#session, this.#first)?.kind === 'expired') this.#expired(false);
    else this.#settleUpTo(this.#first + this.#inFlight.length);
    this.restart();
  }

  /**
   * Ends the calls of all commands that were sent. Must be called before {@link CommandSession.moveOn} if the lineage that is kept may contain
   * them. Otherwise they would be applied a second time.
   */
  endSent(): void {
    const session = this.#session ?? 0;
    while (this.#sentOnce > 0) {
      this.#sentOnce--;
      this.#first++;
      this.#inFlight.shift()?.settle({ kind: 'expired', session });
    }
  }

  /**
   * Starts again after the log lineage of the session was discarded. Nothing that was sent counts any more, so all
   * commands are sent again.
   */
  moveOn(): void {
    this.#sessions.clear();
    this.#startOver();
  }

  /** Queues all unsettled commands for a new session. Requires that none of them was applied. */
  #startOver(): void {
    const [inFlight, waiting] = [this.#inFlight.drain(), this.#waiting.drain()];
    this.#forgetSession();
    for (const command of inFlight) {
      command.isSent = false;
      if (command.isCancelled) command.settle({ kind: 'unsent' });
    }
    for (const command of [...inFlight, ...waiting]) this.#waiting.push(command);
  }

  /** Closes the session. Returns the commands that are not settled, in call order. */
  close(): readonly PendingCommand[] {
    if (this.#session !== undefined && this.#inFlight.length === 0)
      this.#options.offer(encodeRecord({ kind: 'close', session: this.#session }));
    const left = [...this.#inFlight.drain(), ...this.#waiting.drain()];
    this.#forgetSession();
    return left;
  }

  #open(): void {
    if (this.#isOpenSent) return;
    this.#nonce ??= this.#options.runtime.randomBytes(NONCE_BYTES);
    this.#isOpenSent = this.#options.offer(encodeRecord({ kind: 'open', nonce: this.#nonce }));
  }

  /** Sends the next run of commands. Returns false if there is nothing to send, no room or no leader. */
  #sendRun(session: number): boolean {
    const { versions } = this.#options;
    const version = versions === undefined ? 1 : versions.active;
    if (version === undefined) return false;
    this.#number(version);
    if (this.#sent >= this.#inFlight.length) return false;
    const sequence = this.#first + this.#sent;
    const commands: Uint8Array[] = [];
    let bytes = 0;
    for (let place = this.#sent; place < this.#inFlight.length && bytes < RUN_BYTES; place++) {
      const command = this.#encode(this.#inFlight.at(place) as PendingCommand, version);
      // The command already has a number, so it waits until the group applies a version that supports it.
      if (!(command instanceof Uint8Array)) break;
      commands.push(command);
      bytes += command.length + 8;
    }
    if (commands.length === 0 || !this.#offerRun(session, sequence, commands, version)) return false;
    this.#sent += commands.length;
    this.#sentOnce = Math.max(this.#sentOnce, this.#sent);
    return true;
  }

  /** Numbers waiting commands, up to the limits of commands in flight. */
  #number(version: number): void {
    this.#window.measure();
    for (let next = this.#waiting.peek(); next && this.#window.hasRoom(next); next = this.#waiting.peek()) {
      this.#waiting.remove(next);
      const encoded = this.#encode(next, version);
      if (!(encoded instanceof Uint8Array)) {
        if (next === this.#timed) this.#timed = undefined;
        // Its call may still be aborted, which must not count it as waiting.
        next.isCancelled = true;
        next.settle({ kind: 'failed', index: 0 as LogIndex, error: encoded });
        continue;
      }
      next.isSent = true;
      this.#inFlight.push(next);
      this.#window.add(next);
    }
    this.#window.measure();
  }

  #encode({ bytes }: PendingCommand, version: number): EncodedCommand {
    return this.#options.versions?.encode(bytes, version) ?? bytes;
  }

  #offerRun(session: number, sequence: number, commands: readonly Uint8Array[], version = 1): boolean {
    const settled = this.#first - 1;
    return this.#options.offer(encodeRecord({ kind: 'run', session, sequence, settled, version, commands }));
  }

  /**
   * Settles the commands before `sequence` with the outcomes that the group kept. Returns false if one of them has no
   * outcome.
   */
  #settleUpTo(sequence: number): boolean {
    while (this.#first < sequence && this.#inFlight.length > 0) {
      const outcome = this.#options.outcomeOf(this.#session as number, this.#first);
      if (outcome === undefined || outcome.kind === 'gap' || outcome.kind === 'expired') return false;
      this.#settle(outcome);
    }
    return true;
  }

  /** Settles the first command in flight. */
  #settle(outcome: Exclude<Outcome<unknown>, { kind: 'gap' | 'expired' }>): void {
    const command = this.#inFlight.shift();
    if (command === undefined) return;
    this.#window.settled(command);
    const sequence = this.#first++;
    if (this.#sent > 0) this.#sent--;
    if (this.#sentOnce > 0) this.#sentOnce--;
    this.#hasProgressed = true;
    this.#resends.settled(sequence);
    if (command === this.#timed) {
      this.#timed = undefined;
      this.#options.onTimed?.(this.#options.runtime.now() - this.#timedSinceMs);
    }
    command.settle(
      outcome.kind === 'forgotten' ? { kind: 'forgotten', session: this.#session ?? 0, sequence } : outcome,
    );
    if (this.#waiting.length > 0) this.flushSoon();
  }

  #resendFrom(expected: number, sequence: number): void {
    const place = expected - this.#first;
    // The group only expects a number below the settled ones if it has lost data. Ignore it.
    if (place < 0 || place >= this.#sent) return;
    if (!this.#resends.begin({ expected, sequence, lastSent: this.#first + this.#sent - 1 })) return;
    this.#sent = place;
    this.flushSoon();
  }

  /** Handles an expired session. If this member has received all outcomes, the commands without one were never applied. */
  #expired(hasAllOutcomes: boolean): void {
    if (!hasAllOutcomes) this.endSent();
    this.#sessions.set(this.#session as number, this.#first);
    this.#startOver();
    this.flushSoon();
  }

  #forgetSession(): void {
    this.#session = undefined;
    this.#nonce = undefined;
    this.#isOpenSent = false;
    this.#first = 1;
    this.#sent = 0;
    this.#sentOnce = 0;
    this.#window.clear();
    this.#timed = undefined;
    this.#resends.clear();
    this.#progressAtMs = this.#options.runtime.now();
  }
}
