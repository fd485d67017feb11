import { createRaft } from '../../src/create.ts';
import type { Message } from '../../src/messages.ts';
import type { CatchUpNeed, Output, Persist, Raft, RaftOptions } from '../../src/raft.ts';
import type { Rules } from '../../src/test-overrides.ts';
import type { Entry, LogIndex, MemberId } from '../../src/types.ts';
import { compact, type Disk, storedState, type Write, writeDisk, writeLog } from './disk.ts';
import { entryAt, judgeVotes, type LogCopy, type MachineState, type Oracle } from './oracle.ts';
import type { Random } from './random.ts';
import type { Schedule } from './schedule.ts';

export interface Speeds {
  /** Longest duration of an fsync. */
  fsync: number;
  /** Longest time between commit and apply. */
  apply: number;
  /** Interval of the ticks of a member. */
  tick: number;
}

/** Number of events in a run. A run without events proves nothing. */
export interface Counts {
  elections: number;
  truncations: number;
  catchUps: number;
  snapshots: number;
  reads: number;
  writes: number;
  configurations: number;
  transfers: number;
  crashes: number;
}

/** Moments at which a crash or a partition is most harmful: after a promise, or before others know of an event. */
export type Moment = 'voted' | 'elected' | 'committed' | 'any';

export interface MemberOptions {
  readonly id: MemberId;
  readonly schedule: Schedule;
  readonly random: Random;
  readonly oracle: Oracle;
  readonly speeds: Speeds;
  readonly counts: Counts;
  readonly tuning: Partial<RaftOptions>;
  readonly rules: Partial<Rules>;
  readonly disk: Disk;
  send(message: Message): void;
  /** The process has ended, and its sent messages are lost. */
  onCrash(member: SimMember): void;
  /** An action after which a fault can follow at once. */
  onMoment(member: SimMember, moment: Moment): void;
  /** The member lacks committed entries. */
  onNeed(member: SimMember, need: CatchUpNeed): void;
}

interface Pending {
  readonly begun: number;
  readonly index: number;
  readonly term: number;
}

/** A member with a machine, clients, and a disk that loses unfinished writes. */
export class SimMember {
  readonly id: MemberId;
  readonly disk: Disk;
  raft: Raft | undefined;
  machine: MachineState = { index: 0, chain: 0 };
  log: LogCopy = { base: { index: 0 as LogIndex, term: 0 as never }, entries: [] };
  isCatchingUp = false;
  /** Time before which the disk does nothing. */
  diskFreeAt = 0;
  #isAsleep = false;
  #missed: Message[] = [];
  #life = 0;
  #commit = 0;
  #writing: Write[] = [];
  #applying: Entry[] = [];
  #isApplying = false;
  #isFlushing = false;
  #writes: Pending[] = [];
  readonly #reads = new Map<number, number>();
  #confirmed: { readonly index: number; readonly begun: number }[] = [];
  #nextContext = 1;
  readonly #options: MemberOptions;

  constructor(options: MemberOptions) {
    this.#options = options;
    this.id = options.id;
    this.disk = options.disk;
    this.start();
    this.#tick();
  }

  get isLeader(): boolean {
    return this.raft?.status.role === 'leader';
  }

  start(): void {
    const { id, random, tuning, rules } = this.#options;
    const { disk } = this;
    this.#life++;
    this.raft = createRaft({ ...tuning, id, random: random.next, rules, stored: storedState(disk) });
    this.machine = disk.snapshot.state;
    this.log = { base: disk.log.base, entries: [...disk.log.entries] };
    this.#commit = disk.snapshot.meta.index;
    this.isCatchingUp = false;
  }

  /** Loses data that is not durable. Of the pending writes, some may have reached the disk, the oldest first. */
  crash(): void {
    const { random, counts } = this.#options;
    const lucky = random.int(0, this.#writing.length);
    for (const persist of this.#writing.slice(0, random.chance(0.5) ? 0 : lucky))
      writeDisk(this.disk, persist);
    this.raft = undefined;
    this.#isAsleep = false;
    this.#missed = [];
    this.#life++;
    this.#writing = [];
    this.#applying = [];
    this.#isApplying = false;
    this.#isFlushing = false;
    this.#writes = [];
    this.#reads.clear();
    this.#confirmed = [];
    counts.crashes++;
    if (random.chance(0.5)) this.#options.onCrash(this);
  }

  receive(message: Message): void {
    if (this.#isAsleep) this.#missed.push(message);
    else this.input((raft) => raft.step(message));
  }

  /** Suspends the process. Messages wait meanwhile, and clients come first afterwards. */
  sleep(duration: number): void {
    if (this.#isAsleep || !this.raft) return;
    this.#isAsleep = true;
    this.later(duration, () => {
      const missed = this.#missed;
      this.#missed = [];
      this.#isAsleep = false;
      this.read();
      for (const message of missed) this.receive(message);
    });
  }

  /** Passes an input to the core, and carries out its output. */
  input(act: (raft: Raft) => void): void {
    if (!this.raft) return;
    act(this.raft);
    const withholdsCommit = this.#options.random.chance(0.3);
    // Leaders defer learners in about half of their outputs. No random number is drawn, so that recorded seeds change little.
    const defersLearner =
      this.#commit % 16 < 8
        ? undefined
        : (_: unknown, knowsCommit: boolean) => knowsCommit || withholdsCommit;
    const output = this.raft.takeOutput({ withholdsCommit, defersLearner });
    if (output.isCommitWithheld) this.later(this.#options.random.int(0, 3), () => this.input(() => {}));
    const known = this.#commit;
    this.#handle(this.raft, output);
    const moment = this.#momentOf(output, this.#commit > known);
    this.#options.onMoment(this, moment);
  }

  write(data: Uint8Array): void {
    if (this.#isAsleep) return;
    const begun = this.#options.oracle.floor();
    this.input((raft) => {
      const proposed = raft.propose([data]);
      if (proposed.ok) this.#writes.push({ begun, index: proposed.index, term: proposed.term });
    });
  }

  read(): void {
    if (this.#isAsleep) return;
    const context = this.#nextContext++;
    this.#reads.set(context, this.#options.oracle.readFloor());
    this.input((raft) => raft.requestRead(context));
  }

  /** Takes a snapshot of the machine, and prunes the log up to it. The entries that it covers must be on disk. */
  snapshot(): void {
    const { raft } = this;
    const meta = raft?.snapshotAt(raft.status.applied);
    if (!raft || !meta || meta.index <= this.disk.snapshot.meta.index || meta.index !== this.machine.index)
      return;
    if (meta.index > raft.status.durable) return;
    compact(this.disk, { meta, state: this.machine });
    raft.compacted(meta.index);
  }

  /** Runs a later action of the driver, unless the process has ended by then. */
  later(delay: number, act: () => unknown): void {
    const life = this.#life;
    this.#options.schedule.after(delay, () => {
      if (life === this.#life) act();
    });
  }

  #momentOf({ messages, leadership }: Output, isCommitNews: boolean): Moment {
    if (leadership?.role === 'leader') return 'elected';
    if (messages.some((message) => message.type === 'voteResponse' && message.granted)) return 'voted';
    return isCommitNews && this.isLeader ? 'committed' : 'any';
  }

  #tick(): void {
    const { schedule, speeds } = this.#options;
    schedule.after(speeds.tick, () => {
      if (!this.#isAsleep) this.input((raft) => raft.tick());
      this.#tick();
    });
  }

  #handle(raft: Raft, output: Output): void {
    if (output.persist) this.#persist(raft, output.persist);
    this.#check(raft, output);
    for (const message of output.messages) this.#options.send(message);
    if (output.restore) this.#restore(output.restore.index);
    if (output.committed.length > 0) this.#apply(output.committed);
    for (const read of output.reads) this.#confirm(read.context, read.index);
    for (const context of output.refusedReads) this.#reads.delete(context);
    if (output.catchUp) this.#options.onNeed(this, output.catchUp);
  }

  #check(raft: Raft, { leadership, configuration, messages }: Output): void {
    const { oracle, counts } = this.#options;
    judgeVotes(oracle, messages);
    if (leadership?.role === 'leader') {
      counts.elections++;
      oracle.leads(this.id, leadership.term, this.log);
    }
    if (configuration?.isCommitted) counts.configurations++;
    const { commit, term } = raft.status;
    for (let index = this.#commit + 1; index <= commit; index++) {
      const entry = entryAt(this.log, index);
      if (entry) oracle.commits(this.id, entry, term);
    }
    this.#commit = commit;
  }

  #persist(raft: Raft, persist: Persist): void {
    const { counts, oracle } = this.#options;
    if (persist.truncateFrom !== undefined && !persist.snapshot) counts.truncations++;
    writeLog(this.log, persist);
    for (const entry of persist.entries) {
      const before = entryAt(this.log, entry.index - 1);
      oracle.appended(entry, before?.term ?? this.log.base.term);
    }
    this.#writing.push({ ...persist, commit: raft.status.commit });
    if (!this.#isFlushing) this.#flush(raft);
  }

  /** One fsync at a time, for all writes that arrived before its start. */
  #flush(raft: Raft): void {
    const { schedule, random, speeds } = this.#options;
    const last = this.#writing.at(-1);
    this.#isFlushing = last !== undefined;
    if (!last) return;
    const stalled = Math.max(0, this.diskFreeAt - schedule.now);
    this.later(stalled + Math.floor(random.next() * speeds.fsync), () => {
      while (this.#writing.length > 0 && this.#writing[0]!.token <= last.token) {
        writeDisk(this.disk, this.#writing.shift()!);
      }
      this.#flush(raft);
      this.input(() => raft.persisted(last.token));
    });
  }

  #restore(index: number): void {
    const { snapshot } = this.disk;
    this.#options.oracle.restored(this.id, snapshot.meta, snapshot.state);
    this.#options.counts.snapshots++;
    this.#applying = [];
    this.machine = snapshot.state;
    this.#writes = this.#writes.filter((write) => write.index > index);
    this.later(0, () => this.input((raft) => raft.appliedTo(index as LogIndex)));
    this.#answer();
  }

  #apply(entries: readonly Entry[]): void {
    this.#applying.push(...entries);
    if (this.#isApplying) return;
    this.#isApplying = true;
    this.later(Math.floor(this.#options.random.next() * this.#options.speeds.apply), () => {
      this.#isApplying = false;
      const batch = this.#applying;
      this.#applying = [];
      for (const entry of batch) this.machine = this.#options.oracle.applied(this.id, entry, this.machine);
      this.#acknowledge(batch);
      this.#answer();
      if (batch.length > 0) this.input((raft) => raft.appliedTo(batch.at(-1)!.index));
    });
  }

  /** A write is successful if the proposed command was applied at its index. Otherwise its client gets no answer. */
  #acknowledge(batch: readonly Entry[]): void {
    const { oracle, counts } = this.#options;
    const first = batch[0]?.index ?? 0;
    const rest: Pending[] = [];
    for (const write of this.#writes) {
      const entry = batch[write.index - first];
      if (!entry) {
        if (write.index > this.machine.index) rest.push(write);
      } else if (entry.term === write.term) {
        oracle.completed('write', write.index, write.begun);
        counts.writes++;
      }
    }
    this.#writes = rest;
  }

  #confirm(context: number, index: number): void {
    const begun = this.#reads.get(context);
    if (begun === undefined) return;
    this.#reads.delete(context);
    this.#confirmed.push({ index, begun });
    this.#answer();
  }

  /** Reads use the machine once it has applied their index. */
  #answer(): void {
    const { oracle, counts } = this.#options;
    const rest: { readonly index: number; readonly begun: number }[] = [];
    for (const read of this.#confirmed) {
      if (read.index > this.machine.index) rest.push(read);
      else {
        oracle.completed('read', this.machine.index, read.begun);
        counts.reads++;
      }
    }
    this.#confirmed = rest;
  }
}
