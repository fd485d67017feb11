import { createLog, toError } from '@mosaik/primitives';
import type { Entry, LogIndex } from '@mosaik/raft';
import { LogPrunedError, type LogStorage, StorageDamagedError } from '@mosaik/raft-log';
import type { StateMachine } from '@mosaik/state-machine';
import { type DecodedRun, decodeEntry, definitionOf, isSkip, isSwitch } from '@mosaik/state-machine/applier';
import type { Lineage } from '../../wire/lineage.ts';
import type { MemberContext } from '../context.ts';

const log = createLog('groups:reverted');

/** A command in a log lineage that was discarded. */
export interface RevertedCommand<Command> {
  readonly index: LogIndex;
  readonly command: Command;
  /** Whether the command was committed in the discarded lineage. If so, its sender may have received an acknowledgement. */
  readonly wasCommitted: boolean;
  /**
   * Whether this member sent the command after it joined, and the call has ended. Each member reports its own commands and decides whether
   * to send them again, so commands of other members may already have been sent again.
   */
  readonly isOwn: boolean;
}

/**
 * Report on a discarded log lineage. The network had two lineages of the same group, and this member belonged to the newer one. It has
 * since joined the older one as a new member. None of the commands in this report is part of the group's state.
 */
export interface Reverted<Command = unknown> {
  readonly lost: Lineage;
  readonly kept: Lineage;
  /**
   * The commands that were still in the log, in log order, each once. Pending commands of this member are not included: they are sent
   * again, and their calls resolve with the results in the lineage that was kept.
   */
  readonly commands: readonly RevertedCommand<Command>[];
  /**
   * Commands up to this index could not be read: they are only in the snapshot of the quarantined log, or damaged. 0 if all could be read.
   */
  readonly upTo: LogIndex;
  /** Whether this member was the only voter of the discarded lineage, so that no command was committed without it. */
  readonly wasOnlyVoter: boolean;
  /** Where the discarded log was quarantined. */
  readonly where: string | undefined;
}

interface UnreadReport {
  readonly report: Reverted;
  /** Monotonic time since which reports are unread. */
  readonly sinceMs: number;
}

/** The reports of a member, and whether they have been read. */
export class Reversions {
  readonly #member: MemberContext;
  readonly #reports: Reverted[] = [];
  #unread: UnreadReport | undefined;

  constructor(member: MemberContext) {
    this.#member = member;
  }

  get count(): number {
    return this.#reports.length;
  }

  /** The newest report with lost commands. Undefined if all of these were read. */
  get unread(): UnreadReport | undefined {
    return this.#unread;
  }

  /** Adds a report on a discarded lineage. */
  add(lineage: DiscardedLineage, own: OwnCommands): void {
    const { label, runtime } = this.#member;
    const report = reportOf(lineage, own);
    this.#reports.push(report);
    if (report.commands.length === 0 && report.upTo === 0) return;
    this.#unread = { report, sinceMs: this.#unread?.sinceMs ?? runtime.now() };
    log.alert(
      '%s: %s acknowledged commands were discarded, because the other members have another log. A collection that was in use writes its entries again if it can. After a restart, and for queues, repeat the writes yourself. For other groups, reverted() lists the commands',
      label,
      describeCount(report),
    );
  }

  /** Returns all reports, the newest last, and marks them as read. */
  read(): readonly Reverted[] {
    this.#unread = undefined;
    return [...this.#reports];
  }
}

/** Describes the number of acknowledged commands in a report. A member may not have learned that its last ones were committed. */
export function describeCount({ commands, upTo }: Reverted): string {
  const committed = commands.filter(({ wasCommitted }) => wasCommitted).length;
  // Commands that are damaged or only in a snapshot cannot be counted.
  if (upTo > 0) return `${committed} or more`;
  return committed === commands.length ? `${committed}` : `${committed} to ${commands.length}`;
}

/** A command that was read from a log. */
interface LoggedCommand {
  readonly index: LogIndex;
  readonly command: unknown;
  readonly wasCommitted: boolean;
  readonly session: number;
  readonly sequence: number;
}

/** The commands that were read from a log before it is quarantined. */
export interface LoggedCommands {
  readonly commands: readonly LoggedCommand[];
  readonly upTo: LogIndex;
}

/** A discarded lineage, before it is known which of its commands are sent again. */
export interface DiscardedLineage extends Omit<Reverted, 'commands'>, LoggedCommands {}

/** Identifies this member's commands in the discarded lineage. */
interface OwnCommands {
  isOwn(session: number): boolean;
  /** Whether the command is pending and will be sent again. */
  isUnderWay(session: number, sequence: number): boolean;
}

function reportOf({ commands, ...lineage }: DiscardedLineage, own: OwnCommands): Reverted {
  return {
    ...lineage,
    commands: commands
      .filter(({ session, sequence }) => !own.isUnderWay(session, sequence))
      .map(({ session, sequence: _, ...command }) => ({ ...command, isOwn: own.isOwn(session) })),
  };
}

/** Which entries to read, and up to which index they were committed. */
interface ReadOptions {
  /** Entries up to this index are also in the lineage that was kept. */
  readonly after?: LogIndex;
  readonly to: LogIndex;
  readonly commit: LogIndex;
}

const READ_BYTES = 4 * 1024 * 1024;

/**
 * Reads the commands in a log before it is quarantined. If a snapshot that is still being written replaces some entries in the meantime, the
 * remaining ones are read. If an entry is damaged, no commands are returned.
 */
export async function readCommands(
  stored: LogStorage,
  machine: StateMachine,
  options: ReadOptions,
): Promise<LoggedCommands> {
  for (let upTo = 0 as LogIndex; ;) {
    try {
      const after = Math.max(upTo, options.after ?? 0) as LogIndex;
      return { commands: await readAfter(stored, machine, { ...options, after }), upTo };
    } catch (thrown) {
      if (thrown instanceof StorageDamagedError) {
        log.error('%s; the commands of the discarded log cannot be reported', thrown.message);
        return { commands: [], upTo: options.to };
      }
      if (!(thrown instanceof LogPrunedError) || thrown.base <= upTo) throw thrown;
      upTo = thrown.base;
    }
  }
}

async function readAfter(
  stored: LogStorage,
  machine: StateMachine,
  { after = 0 as LogIndex, to, commit }: ReadOptions,
): Promise<readonly LoggedCommand[]> {
  const reading = new LineageReading(machine, commit);
  for (let next = (after + 1) as LogIndex; next <= to;) {
    const entries = await stored.read({ from: next, to, maxBytes: READ_BYTES });
    if (entries.length === 0) break;
    for (const entry of entries) reading.take(entry);
    next = (next + entries.length) as LogIndex;
  }
  return reading.commands;
}

class LineageReading {
  readonly commands: LoggedCommand[] = [];
  readonly #machine: StateMachine;
  readonly #commit: LogIndex;
  /** Sequence numbers that were read, by session. A command that was sent again can be in the log twice. */
  readonly #taken = new Map<number, Set<number>>();

  constructor(machine: StateMachine, commit: LogIndex) {
    this.#machine = machine;
    this.#commit = commit;
  }

  take({ kind, index, data }: Entry): void {
    if (kind !== 'command' || isSwitch(data) || isSkip(data)) return;
    tolerate(index, () => {
      for (const record of decodeEntry(data).records) if (record.kind === 'run') this.#takeRun(index, record);
    });
  }

  #takeRun(index: LogIndex, { session, sequence: first, version = 1, commands }: DecodedRun): void {
    const { codecs } = definitionOf(this.#machine, version) ?? this.#machine;
    const taken = this.#taken.get(session) ?? new Set();
    this.#taken.set(session, taken);
    for (const [place, bytes] of [...commands].entries()) {
      const sequence = first + place;
      if (taken.has(sequence)) continue;
      taken.add(sequence);
      tolerate(index, () => {
        const command = codecs.command.decode(bytes);
        this.commands.push({ index, command, wasCommitted: index <= this.#commit, session, sequence });
      });
    }
  }
}

/** Skips an entry that cannot be decoded. No member has applied it, and it must not prevent this member from joining the other lineage. */
function tolerate(index: LogIndex, read: () => void): void {
  try {
    read();
  } catch (thrown) {
    log.error('entry %d of the discarded log cannot be read: %s', index, toError(thrown).message);
  }
}
