import { type LogIndex, RaftRollbackError } from '@mosaik/raft';
import { StorageDamagedError } from '@mosaik/raft-log';
import type { MemberContext } from '../context.ts';
import type { Components, DamagedLog, LogIncarnation } from '../incarnation/log-incarnation.ts';
import { quarantine } from '../incarnation/log-recovery.ts';
import type { LogReplacement } from './log-replacement.ts';

/** A damaged log that is replaced. */
interface Loss {
  /** Index up to which this member had applied entries. */
  readonly applied: LogIndex;
  /** Id of the log lineage. */
  readonly lineage: string;
  readonly detail: string;
  /** Monotonic time at which the damage was found, in ms. */
  readonly foundAtMs: number;
}

/**
 * Handles a damaged log. The log is quarantined, and the node continues as a new member that fetches its state from the others. The handle,
 * its commands and its session remain valid, because they belong to the group and not to the log.
 */
export class Corruption {
  readonly #member: MemberContext;
  readonly #replacement: LogReplacement;
  #loss: Loss | undefined;
  #found: DamagedLog | undefined;
  /** Where the most recent damaged log was quarantined. */
  where: string | undefined;

  constructor(member: MemberContext, replacement: LogReplacement) {
    this.#member = member;
    this.#replacement = replacement;
  }

  /** The replaced log from which this member is recovering. Undefined once it has applied everything again. */
  get loss(): Loss | undefined {
    return this.#loss;
  }

  /** The damaged log that stays in place for now. Undefined if no log is damaged, or if the damage was found when the log was opened. */
  get found(): DamagedLog | undefined {
    return this.#found;
  }

  /**
   * Handles an error that was caused by damage. The log stays in place until {@link Corruption.resolve} replaces it. Returns false if the member
   * must fail instead: for other errors, or if the log is damaged again before the member has recovered, because such a disk cannot be trusted.
   *
   * A log that was replaced by an earlier copy is always discarded at once. Its member would contradict its earlier votes and acknowledgements.
   */
  discard(error: Error): boolean {
    const { state, incarnation, runtime } = this.#member;
    const isRollback = error instanceof RaftRollbackError;
    const damage = isRollback ? this.#rollback(error) : error;
    if (!(damage instanceof StorageDamagedError) || state !== 'running' || this.#loss !== undefined)
      return false;
    const works = incarnation?.works;
    if (incarnation === undefined || works === undefined) return false;
    const foundAtMs = runtime.now();
    this.#loss = {
      applied: works.replica.applied,
      lineage: works.lineage.id,
      detail: damage.message,
      foundAtMs,
    };
    if (isRollback) {
      this.#discard(incarnation, damage);
      return true;
    }
    this.#found = { damage, foundAtMs };
    this.#replacement.start('close the damaged log', async (reopen) => {
      await incarnation.close();
      await reopen();
    });
    return true;
  }

  #rollback(cause: RaftRollbackError): StorageDamagedError {
    const { description } = this.#member.options.storage;
    const message = `an earlier copy of the log was restored, ${cause.message}`;
    return new StorageDamagedError(description, message, { cause });
  }

  /**
   * Replaces the damaged log once a leader has answered a read of this incarnation. A majority without this log has then confirmed that leader.
   * Of several members that find damage at the same time, at most a minority can thus discard their logs.
   *
   * It is not enough to know a leader: it may not have noticed yet that it has lost its majority.
   */
  resolve(incarnation: LogIncarnation, { lineage, replica }: Components): void {
    const { damaged } = incarnation;
    if (damaged === undefined || this.#member.state !== 'running' || !replica.hasConfirmedReads) return;
    const { damage, foundAtMs } = damaged;
    const { commit } = replica.status;
    this.#loss ??= { applied: commit, lineage: lineage.id, detail: damage.message, foundAtMs };
    this.#found = undefined;
    this.#discard(incarnation, damage);
  }

  /** Quarantines the damaged log. The next incarnation is a new member without a lineage. */
  #discard(incarnation: LogIncarnation, damage: StorageDamagedError): void {
    const { metrics, storage } = this.#member.options;
    this.#replacement.start('discard', async (reopen) => {
      await incarnation.close();
      metrics.counter('mosaik.groups.logs.damaged').add(1);
      this.where = await quarantine(storage, damage);
      await reopen();
    });
  }

  /** Must be called after entries were applied. Returns true when the member has thereby recovered from its loss. */
  isMadeUpBy(applied: LogIndex): boolean {
    const loss = this.#loss;
    if (loss === undefined) return false;
    const isSameLineage = this.#member.works?.lineage.id === loss.lineage;
    if (isSameLineage && applied < loss.applied) return false;
    this.#loss = undefined;
    return true;
  }

  /** Called when the lineage of the lost log was discarded, so that there is nothing to recover. */
  forget(): void {
    this.#loss = undefined;
  }
}
