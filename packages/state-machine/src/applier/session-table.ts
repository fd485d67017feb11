import { ByteReader, ByteWriter, DecodeError } from '@mosaik/primitives';
import type { LogIndex } from '@mosaik/raft';
import { type ResultLimits, Session } from './session.ts';

/**
 * Limits for sessions and their stored results. All members must use the same limits. Otherwise a member could refuse a command that others
 * apply.
 */
export interface SessionLimits extends ResultLimits {
  /** Maximum number of sessions. Beyond it, the session that has been idle for longest expires. */
  readonly maxSessions: number;
  /** A session expires after this time without commands, in ms, measured by leader timestamps. `idleEntries` must have passed as well. */
  readonly idleMs: number;
  /**
   * A session expires after this number of entries without commands, if `idleMs` has passed as well. A clock jump alone thus does not end
   * an active session.
   */
  readonly idleEntries: number;
}

/** The session limits of every group. */
export const SESSION_LIMITS: SessionLimits = {
  maxSessions: 1_024,
  idleMs: 3_600_000,
  idleEntries: 1_024,
  maxResults: 8_192,
  maxResultBytes: 1_048_576,
};

/** A position in the log and its time. */
export interface LogMoment {
  readonly index: LogIndex;
  readonly nowMs: number;
}

/**
 * The sessions of a group, which are the same on all members (Raft dissertation §6.3). For each session, it stores which command comes next
 * and the outcomes of earlier ones. All changes, including expiry, depend on the log only.
 */
export class SessionTable {
  readonly #limits: SessionLimits;
  /** Invariant: ordered by `lastIndex`, which is the order in which sessions expire. */
  readonly #sessions = new Map<number, Session>();
  /** The last session number. Numbers are never reused. */
  #lastNumber = 0;
  /** The last session of the map, unless it has ended. */
  #lastUsed: Session | undefined;

  constructor(limits: SessionLimits) {
    this.#limits = limits;
  }

  get size(): number {
    return this.#sessions.size;
  }

  /** Whether no session was ever opened, and therefore no command was applied. */
  get isUnused(): boolean {
    return this.#lastNumber === 0;
  }

  get limits(): SessionLimits {
    return this.#limits;
  }

  /** Opens a session and returns its number. */
  open({ index, nowMs }: LogMoment): number {
    const number = ++this.#lastNumber;
    this.#add(number, new Session(index, nowMs));
    if (this.#sessions.size > this.#limits.maxSessions) this.#expireOldest();
    return number;
  }

  close(number: number): void {
    this.#sessions.delete(number);
  }

  /** Returns a session, or undefined if it has ended or never existed. */
  get(number: number): Session | undefined {
    return this.#sessions.get(number);
  }

  /** Like {@link SessionTable.get}, but also marks the session as active. */
  use(number: number, { index, nowMs }: LogMoment): Session | undefined {
    const session = this.#sessions.get(number);
    if (session === undefined) return undefined;
    session.lastIndex = index;
    session.lastMs = nowMs;
    // Moving an entry of a long-lived map leaves garbage in the old generation of the heap.
    if (session === this.#lastUsed) return session;
    this.#sessions.delete(number);
    this.#add(number, session);
    return session;
  }

  /** Creates an unknown session that continues with the given command. Only for tests: see `ApplierRules`. */
  adopt(number: number, next: number, { index, nowMs }: LogMoment): Session {
    const session = new Session(index, nowMs, next);
    this.#add(number, session);
    return session;
  }

  /** Removes the sessions that have been idle for too long. */
  expire({ index, nowMs }: LogMoment): void {
    const { idleMs, idleEntries } = this.#limits;
    for (const [number, session] of this.#sessions) {
      // Times never decrease along the log, so all following sessions have been idle for a shorter time.
      if (nowMs - session.lastMs <= idleMs || index - session.lastIndex <= idleEntries) return;
      this.#sessions.delete(number);
    }
  }

  #add(number: number, session: Session): void {
    this.#sessions.set(number, session);
    this.#lastUsed = session;
  }

  #expireOldest(): void {
    const [oldest] = this.#sessions.keys();
    if (oldest !== undefined) this.#sessions.delete(oldest);
  }

  encode(): Uint8Array {
    const writer = new ByteWriter(1024);
    writer.varint(this.#lastNumber);
    writer.varint(this.#sessions.size);
    for (const [number, session] of this.#sessions) {
      writer.varint(number);
      session.write(writer);
    }
    return writer.finish();
  }

  /** @throws {DecodeError} and nothing else. */
  static decode(bytes: Uint8Array, limits: SessionLimits): SessionTable {
    const reader = new ByteReader(bytes);
    const table = new SessionTable(limits);
    table.#lastNumber = reader.varint();
    const count = reader.count(5);
    for (let at = 0; at < count; at++) {
      const number = reader.varint();
      if (number > table.#lastNumber || table.#sessions.has(number)) {
        throw new DecodeError('malformed', `session ${number} twice, or never opened`);
      }
      table.#add(number, Session.read(reader));
    }
    reader.end();
    return table;
  }
}
