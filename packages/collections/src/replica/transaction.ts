import { abortable, InvalidArgumentError, requireFinished, type WaitOptions } from '@mosaik/primitives';
import type { WriteResult } from '../kinds/results.ts';
import type { SpaceParts } from '../space.ts';
import type { CommandOperation } from '../state/command.ts';
import type { GroupState } from '../state/group-state.ts';
import type { SortKey } from '../state/sort-key.ts';
import { positionOf, type Version, versionOf } from '../version.ts';
import { areCurrent, limitReads } from './check-reads.ts';
import type { ConflictTurn } from './conflicts.ts';
import { type CollectionHandleOptions, closedError } from './handle.ts';
import type { ConditionOwner } from './replica.ts';
import { TransactionAttempt } from './transaction-attempt.ts';
import type { UnsentCommand } from './writes.ts';

/** The transactions of a space. */
export class Transactions {
  readonly #parts: SpaceParts;
  readonly #options: Pick<CollectionHandleOptions, 'replica' | 'process' | 'closed'>;
  readonly #owner: ConditionOwner;
  /** The state that is known to have all collections of the space. */
  #complete: GroupState | undefined;

  constructor(parts: SpaceParts, options: Pick<CollectionHandleOptions, 'replica' | 'process' | 'closed'>) {
    this.#parts = parts;
    this.#options = options;
    const { closed } = options;
    this.#owner = { closed, end: () => (closed.aborted ? closedError('the space', closed) : undefined) };
  }

  /** Runs a function on one version of the state and applies its writes. Starts again if data that the function has read has changed. */
  async run<Value>(
    change: (transaction: Readonly<Record<string, object>>) => Value,
    { signal }: WaitOptions = {},
  ): Promise<WriteResult & { readonly value: Value }> {
    const { replica, process, closed } = this.#options;
    replica.guard.requireOutside();
    using turn = replica.conflicts.begin([signal, closed]);
    const guarded = (parts: Readonly<Record<string, object>>): Value =>
      replica.guard.run(() => requireFinished('change', change(parts)));
    let isFresh = false;
    /** Returns undefined if an attempt that writes nothing has missed an acknowledged write or a migration. */
    const versionIfCurrent = async (attempt: TransactionAttempt): Promise<Version | undefined> => {
      if (attempt.mixesVersions) return await replica.migrated({ signal }, this.#owner).then(() => undefined);
      if (isFresh || turn.conflicts > 0) return attempt.version;
      // Otherwise each waiting transaction would take a round trip of its own.
      turn[Symbol.dispose]();
      isFresh = true;
      const reads = limitReads(attempt.conditions, positionOf(attempt.version).at);
      const isCurrent = (await areCurrent(replica, reads, { signal })) && attempt.hasCurrentLimits;
      return isCurrent ? attempt.version : undefined;
    };
    while (true) {
      if (!this.#isReady()) await this.#untilReady(signal);
      const attempt = new TransactionAttempt({ replica, process });
      let value: Value;
      try {
        value = attempt.run(this.#parts, guarded);
        // Without a pause, the check of the reads precedes later writes of the caller.
        if (attempt.hasWrites) await attempt.written();
      } catch (thrown) {
        if (isWrongFunction(thrown) || (await versionIfCurrent(attempt))) throw thrown;
        continue;
      }
      const request = { if: attempt.conditions, do: attempt.operations };
      const version = await (attempt.needsCommand
        ? this.#apply(request, turn, signal)
        : versionIfCurrent(attempt));
      if (version !== undefined) return { version, value };
    }
  }

  /** Applies the writes of an attempt. Returns undefined if its function has to run again. */
  async #apply(
    request: UnsentCommand,
    turn: ConflictTurn,
    signal: AbortSignal | undefined,
  ): Promise<Version | undefined> {
    const { replica } = this.#options;
    if (!replica.isMigrated) return await replica.migrated({ signal }, this.#owner).then(() => undefined);
    const contended = turn.contended(request.if);
    if (contended.length > 0 && (await turn.takeIfWritten(contended, request.do))) return undefined;
    replica.repetition.hasTransactions = true;
    // Keeps converted values out of another log with an earlier version, see `hasNewValues`.
    const mark = replica.dataVersion > 1 ? { lineage: replica.state.lineage } : {};
    const command = { ...mark, if: request.if, do: withPutsJoined(request.do) };
    const sentAtMs = replica.runtime.now();
    const { lineage, at, failed } = await replica.execute(command, { signal });
    turn.leaveWindow(replica.runtime.now() - sentAtMs);
    if (failed === undefined) return versionOf({ lineage, at });
    replica.conflicts.count(turn);
    const isWritten = await turn.takeIfWritten(request.if.slice(failed, failed + 1), request.do);
    if (!isWritten) await replica.conflicts.pace(turn);
    return undefined;
  }

  /** While entries of this process are added again, a transaction would not see them, and would therefore not delete them. */
  #isReady(): boolean {
    const { replica, closed } = this.#options;
    return replica.tied.restoring === undefined && this.#isComplete() && !closed.aborted;
  }

  async #untilReady(signal: AbortSignal | undefined): Promise<void> {
    const { replica, closed } = this.#options;
    await replica
      .condition('the collections of the space exist', () => this.#isComplete(), { owner: this.#owner })
      .wait({ signal });
    while (replica.tied.restoring !== undefined && !closed.aborted)
      await abortable(replica.tied.restoring, 'adding entries again', { signal });
    if (closed.aborted) throw closedError('the space', closed);
  }

  #isComplete(): boolean {
    const { state } = this.#options.replica;
    if (
      this.#complete !== state &&
      Object.values(this.#parts).every(({ name }) => state.collections.has(name))
    )
      this.#complete = state;
    return this.#complete === state;
  }
}

/** Whether an error concerns the function itself, such as an asynchronous one. It would fail on any state. */
function isWrongFunction(thrown: unknown): boolean {
  return thrown instanceof InvalidArgumentError && thrown.argument === 'change';
}

/** Replaces puts that follow each other by one `putAll`, which all members decode and apply several times faster. */
function withPutsJoined(operations: readonly CommandOperation[]): readonly CommandOperation[] {
  // A single put needs no savepoint.
  if (operations.length === 1) return operations;
  const joined: CommandOperation[] = [];
  let entries: (readonly [SortKey, Uint8Array])[] | undefined;
  for (const operation of operations) {
    if (operation.type !== 'put' || operation.lease !== undefined) {
      joined.push(operation);
      entries = undefined;
    } else if (entries !== undefined && joined.at(-1)?.in === operation.in) {
      entries.push([operation.key, operation.value]);
    } else {
      entries = [[operation.key, operation.value]];
      joined.push({ in: operation.in, type: 'putAll', entries });
    }
  }
  return joined;
}
