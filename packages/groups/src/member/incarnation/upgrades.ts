import { createLog, PACED, type Runtime, yieldNow } from '@mosaik/primitives';
import type { LogIndex, MemberId, Term } from '@mosaik/raft';
import { MigrationError, type StateMachine } from '@mosaik/state-machine';
import {
  type Applier,
  encodeSwitch,
  MachineApplier,
  oldestVersionOf,
  versionOf,
} from '@mosaik/state-machine/applier';
import type { Replica } from '../../driver/replica.ts';
import type { MembershipManager } from '../../membership/manager.ts';
import type { Peers } from '../peers.ts';
import { inSlices } from './log-recovery.ts';

const log = createLog('groups:upgrades');

/** While a migration fails, each trial waits this many times as long as the previous one took. */
const RETRY_FACTOR = 10;

interface UpgradesOptions {
  readonly runtime: Runtime;
  readonly machine: StateMachine;
  readonly self: MemberId;
  readonly replica: Replica;
  readonly applier: Applier<unknown, unknown, unknown>;
  readonly manager: MembershipManager;
  readonly peers: Peers;
  readonly isOurs: (member: MemberId) => boolean;
  /** Whether this member has applied everything that was committed when it started. */
  readonly isCaughtUp: () => boolean;
  readonly guard: boolean;
  /** Whether the switch waits for the other members. False only in tests. */
  readonly asksMembers: boolean;
  /** Called when `ready` or `failure` has changed. */
  readonly onReady: () => void;
}

/**
 * Switches a group to the next version of its state machine as soon as all members are ready for it.
 *
 * Each member first tries the migration on a copy of its state. When all have succeeded, the leader holds back commands and tries it on the final
 * state. It then writes the switch into the log, so that all members apply each command with the same version.
 */
export class Upgrades {
  readonly #options: UpgradesOptions;
  readonly #newest: number;
  /** The last switch that this member proposed. */
  #proposed: { readonly term: Term; readonly version: number } | undefined;
  #isTrying = false;
  /** Whether commands wait, so that the switch finds the state on which this leader tries the migration. */
  #isHolding = false;
  /** Whether a tool was connected while commands waited. Its commands stay when it leaves. */
  #holdsForTool = false;
  #isReviewDue = false;
  /** Whether the migration was tried on a copy of the state. */
  #hasTried = false;
  #failure: MigrationError | undefined;
  /** When the migration can be tried again: the state must have changed, and some time must have passed. */
  #retry: { readonly afterIndex: number; readonly atMs: number } = { afterIndex: 0, atMs: 0 };

  constructor(options: UpgradesOptions) {
    this.#options = options;
    this.#newest = versionOf(options.machine);
  }

  /** Why this member cannot switch to its newest version, as found on a copy of the state. Undefined if it can. */
  get failure(): MigrationError | undefined {
    // A slow trial may fail on an outdated copy after the switch.
    return this.#options.applier.version === this.#newest ? undefined : this.#failure;
  }

  /** The newest version that this member can switch to. */
  get ready(): number {
    const { applier } = this.#options;
    const canSwitch = applier.isUnused || (this.#hasTried && this.#failure === undefined);
    return canSwitch ? this.#newest : applier.version;
  }

  /**
   * Chooses the version with which a new group starts. A leader must call this before it proposes commands. Returns false while the
   * commands have to wait for this decision, or for the last trial before a switch.
   */
  begin(): boolean {
    const { applier, replica } = this.#options;
    if (applier.version === this.#newest) return true;
    if (!applier.isUnused) return !this.#isHolding || (this.#allowsCommands() && this.#isTrying);
    const { term, isEstablished, commit } = replica.status;
    // Commands of an earlier leader may not be applied yet.
    if (!isEstablished || replica.applied < commit) return false;
    if (this.#proposed?.term === term) return true;
    const version = this.#next() ?? applier.version;
    if (version === applier.version) this.#proposed = { term, version };
    else this.#propose(version);
    return this.#proposed?.term === term;
  }

  /** The state machine knows only the commands of programs with its version. Tools report another one, and may write anything. */
  #allowsCommands(): boolean {
    const { machine, peers } = this.#options;
    this.#holdsForTool ||= peers.all().some(({ status }) => status.version !== this.#newest);
    return machine.upgrade?.allowsCommandsDuringTrial === true && !this.#holdsForTool;
  }

  /** Tries the migration, or starts the switch, if it is time. Must be called regularly. */
  review(): void {
    const { applier, replica } = this.#options;
    this.#isReviewDue = applier.isMidEntry;
    if (applier.version === this.#newest || applier.isMidEntry || this.#isTrying) return;
    if (applier.isUnused) {
      this.#switchUnused();
      return;
    }
    const version = this.#failure === undefined ? this.#next() : undefined;
    this.#hold(version !== undefined);
    if (replica.isBusyWithSnapshot) return;
    if (version === undefined) {
      if (this.#needsTrial) void this.#try(this.#newest).then(() => this.#options.onReady());
    } else if (replica.applied < replica.status.lastIndex) this.#isReviewDue = true;
    else void this.#switch(version);
  }

  /** The last member with an earlier version may leave before the group has had a command. There is no state to migrate then. */
  #switchUnused(): void {
    const { applied, status } = this.#options.replica;
    const isDue = this.#proposed?.term === status.term && applied === status.lastIndex;
    const version = isDue ? this.#next() : undefined;
    if (version !== undefined) this.#propose(version);
  }

  /** Must be called between entries. With slow commands, few of the regular reviews happen there. */
  applied(): void {
    if (this.#isReviewDue) this.review();
  }

  /** Whether a trial runs, or only waits for its time. The group must not rest then, because no further command may follow. */
  get isBusy(): boolean {
    return this.#options.applier.version !== this.#newest && (this.#isTrying || this.#needsRetry);
  }

  get #needsTrial(): boolean {
    const { runtime, isCaughtUp } = this.#options;
    return this.#hasTried ? this.#needsRetry && runtime.now() >= this.#retry.atMs : isCaughtUp();
  }

  /** A failure on another member counts as well, because its cause may have entered the state after the trial of this one. */
  get #needsRetry(): boolean {
    const { replica, peers } = this.#options;
    if (!this.#hasTried || replica.applied <= this.#retry.afterIndex) return false;
    return this.#failure !== undefined || peers.all().some(({ status }) => status.cannotMigrate);
  }

  #hold(isHolding: boolean): void {
    if (this.#isHolding && !isHolding) this.#options.replica.poke();
    this.#isHolding = isHolding;
    this.#holdsForTool &&= isHolding;
  }

  /** Switches after a last trial. All entries must be applied. */
  async #switch(version: number): Promise<void> {
    const { replica, onReady } = this.#options;
    const { term } = replica.status;
    const trial = this.#try(version);
    // Releases the commands if they need not wait for the trial.
    replica.poke();
    await trial;
    if (this.#failure !== undefined) onReady();
    // The leader of another term may have added commands.
    else if (replica.status.term === term && this.#next() === version) this.#propose(version);
    this.#hold(false);
  }

  /** Members that prevent the group from switching to the newest version of this program. */
  get awaited(): readonly MemberId[] {
    return this.#others().filter((id) => (this.#versionOf(id) ?? this.#newest) < this.#newest);
  }

  #propose(version: number): void {
    const { replica } = this.#options;
    const { term } = replica.status;
    const { ok } = replica.propose([encodeSwitch(version)]);
    if (!ok) return;
    log('switching to version %d', version);
    this.#proposed = { term, version };
    replica.poke();
  }

  /** Migrates a copy of the state. A migration that throws during the real switch would stop this member. */
  async #try(version: number): Promise<void> {
    const { applier, machine, guard, runtime, replica } = this.#options;
    this.#isTrying = true;
    const startedAtMs = runtime.now();
    const afterIndex = replica.applied;
    try {
      const copy = new MachineApplier({ machine: temporary(machine), guard, runtime });
      const { position, chunks } = applier.snapshot();
      await copy.restore(position, inSlices(chunks, runtime));
      const index = (position.index + 1) as LogIndex;
      const entry = { index, term: position.term, kind: 'command', data: encodeSwitch(version) } as const;
      while (!copy.prepareSwitch(entry)) await yieldNow(runtime, PACED);
      copy.apply([entry]);
      for await (const _ of inSlices(copy.snapshot().chunks, runtime));
      this.#failure = undefined;
    } catch (thrown) {
      const { signature } = machine;
      this.#failure =
        thrown instanceof MigrationError ? thrown : new MigrationError(signature, version, thrown);
      log.error('%s; the group continues with version %d', this.#failure.message, applier.version);
    } finally {
      const now = runtime.now();
      this.#retry = { afterIndex, atMs: now + RETRY_FACTOR * (now - startedAtMs) };
      this.#isTrying = false;
      this.#hasTried = true;
    }
  }

  /** Returns the newest version for which all members are ready, if this member leads and has not proposed it yet. */
  #next(): number | undefined {
    const { machine, applier, asksMembers, replica } = this.#options;
    const { role, isEstablished, term } = replica.status;
    if (role !== 'leader' || !isEstablished) return undefined;
    const others = asksMembers ? this.#others().map((id) => this.#versionOf(id) ?? this.#newest) : [];
    // A new group can start with any version that this program can apply.
    const version = Math.max(Math.min(this.ready, ...others), oldestVersionOf(machine));
    const isProposed = this.#proposed?.term === term && this.#proposed.version >= version;
    return version > applier.version && !isProposed ? version : undefined;
  }

  /** Returns the members of the configuration and those that are about to join it. */
  #others(): readonly MemberId[] {
    const { replica, peers, self, isOurs } = this.#options;
    const { voters, learners } = replica.status.configuration.configuration;
    const bonded = peers
      .all()
      .filter(({ status }) => status.lineage === undefined || isOurs(status.member))
      .map(({ status }) => status.member);
    return [...new Set([...voters, ...learners, ...bonded])].filter((id) => id !== self);
  }

  /** Returns the newest version of a member. Undefined if the switch does not wait for that member. */
  #versionOf(id: MemberId): number | undefined {
    const { peers, manager, applier } = this.#options;
    const bonded = peers.of(id);
    if (bonded !== undefined) return bonded.status.version;
    const isReplaced = peers.get(peers.peerOf(id)) !== undefined;
    if (isReplaced || manager.isLongGone(id)) return undefined;
    const last = peers.lastStatusOf(id);
    // Tools connect only briefly. If an observer returns with the earlier version, it fails without an effect on the others.
    if (last?.preference === 'observer') return undefined;
    // A disconnected member may return with another program. In a new group it has no state that could be lost.
    return applier.isUnused ? last?.version : applier.version;
  }
}

/** Returns the same state machine for use with a copy of the state. */
export function temporary<Command, Result, Query, Answer>(
  machine: StateMachine<Command, Result, Query, Answer>,
): StateMachine<Command, Result, Query, Answer> {
  const { signature, version, codecs, upgrade } = machine;
  const from = upgrade && temporary(upgrade.from);
  return {
    signature,
    version,
    codecs,
    upgrade: upgrade && from && { ...upgrade, from },
    create: () => machine.create('temporary'),
  };
}
