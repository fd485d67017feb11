import { systemRuntime } from '@mosaik/primitives';
import type { LogIndex, Term } from '@mosaik/raft';
import { CommandRejectedError, machine, type StateMachine } from '@mosaik/state-machine';
import {
  type Applier,
  type ApplierTestOptions,
  type DecodedRecord,
  decodeRecords,
  encodeEntry,
  encodeRecord,
  MachineApplier,
} from '@mosaik/state-machine/applier';
import { Commands } from '../../src/client/commands.ts';
import { CommandSession } from '../../src/client/session.ts';

/** Adds a number. `no` is rejected, and `bug` throws an unexpected error. */
export type Sum = number | 'no' | 'bug';

const Summing: StateMachine<Sum, number, null, number> = machine({
  signature: 'test.sum/1',
  initial: () => ({ sum: 0 }),
  apply(state: { sum: number }, command: Sum) {
    if (command === 'no') throw new CommandRejectedError('no', 'as requested');
    if (command === 'bug') throw new TypeError('a bug');
    state.sum += command;
    return state.sum;
  },
  query: ({ sum }: { sum: number }, _: null) => sum,
});

interface LoneOptions {
  readonly limits?: ApplierTestOptions['limits'];
  readonly maxPending?: number;
  readonly maxBytes?: number;
}

/** A client of a group that consists of one state machine without Raft. The test decides when commands become entries. */
export class LoneGroup {
  readonly applier: Applier<number, null, number>;
  readonly session: CommandSession;
  readonly commands: Commands;
  /** A leader that accepts commands. */
  isOnline = true;
  nowMs = 0;
  /** Time that has only passed on the wall clock. */
  sleptMs = 0;
  hasAllOutcomes = true;
  #offered: Uint8Array[] = [];
  #isHeard = true;

  constructor({ limits, maxPending = 10_000, maxBytes = 1_000 }: LoneOptions = {}) {
    this.applier = new MachineApplier({
      machine: Summing,
      limits,
      observer: {
        opened: (nonce, session) => {
          if (this.#isHeard) this.session.opened(nonce, session);
        },
        wants: (session) => this.#isHeard && session === this.session.number,
        outcome: (session, sequence, outcome) => {
          if (session === this.session.number) this.session.outcome(sequence, outcome);
        },
      },
    });
    this.session = new CommandSession({
      runtime: {
        ...systemRuntime,
        now: () => this.nowMs,
        wallNow: () => this.nowMs + this.sleptMs,
      },
      offer: (record) => {
        if (this.isOnline) this.#offered.push(record);
        return this.isOnline;
      },
      outcomeOf: (session, sequence) => this.applier.outcomeOf(session, sequence),
      outcomeBytesOf: (session) => this.applier.outcomeBytesOf(session),
      hasAllOutcomes: () => this.hasAllOutcomes,
      probeAfterMs: 1_000,
      maxDelayMs: 2_000,
    });
    this.commands = new Commands({
      runtime: systemRuntime,
      session: this.session,
      codec: Summing.codecs.command,
      maxPending,
      maxBytes,
      requireOpen: () => {},
    });
  }

  get sum(): number {
    return this.applier.query(null);
  }

  /** Commands that were sent but not delivered, in order. */
  async offered(): Promise<DecodedRecord[]> {
    await this.#flushed();
    return this.#offered.flatMap((record) => decodeRecords(record));
  }

  /** Loses all commands on their way. */
  async lose(): Promise<void> {
    await this.#flushed();
    this.#offered = [];
  }

  /** Applies the sent commands, and those that the client sends as a result, up to this number of records. The client receives the outcomes. */
  async deliver(recordsMax: number = Number.POSITIVE_INFINITY): Promise<void> {
    for (let count = 0; count < recordsMax; count++) {
      await this.#flushed();
      const record = this.#offered.shift();
      if (record === undefined) return;
      this.#append(record);
    }
  }

  /** Like {@link deliver} for all commands, but the client does not receive the outcomes. */
  async deliverUnheard(): Promise<void> {
    this.#isHeard = false;
    await this.deliver();
    this.#isHeard = true;
  }

  /** Opens a session of another client. */
  openOther(): void {
    this.#append(encodeRecord({ kind: 'open', nonce: new Uint8Array(16).fill(0xff) }));
  }

  #append(record: Uint8Array): void {
    const index = (this.applier.applied.index + 1) as LogIndex;
    this.applier.apply([{ index, term: 1 as Term, kind: 'command', data: encodeEntry(index, [record]) }]);
  }

  /** The client sends at the end of the microtasks of its turn. */
  #flushed(): Promise<void> {
    return new Promise((resolve) => systemRuntime.yieldTo(resolve));
  }
}
