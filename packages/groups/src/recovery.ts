import { type GroupId, MosaikError, type PeerId, type Runtime } from '@mosaik/primitives';
import {
  type Configuration,
  decodeConfiguration,
  type Entry,
  type LogIndex,
  type LogPosition,
  type MemberId,
  membersOf,
  type SnapshotMeta,
  type Term,
} from '@mosaik/raft';
import {
  type LogStorage,
  type OpenOptions,
  type SnapshotReader,
  type Storage,
  StorageGroupError,
} from '@mosaik/raft-log';
import type { StateMachine } from '@mosaik/state-machine';
import { encodeSkip, MachineApplier } from '@mosaik/state-machine/applier';
import {
  INCOMPLETE,
  isIncomplete,
  requireComplete,
  restoreFrom,
  writeSnapshot,
} from './member/incarnation/log-recovery.ts';
import { temporary } from './member/incarnation/upgrades.ts';
import { skippedInMemory, skippedOnDisk } from './skipped-numbers.ts';
import { decodeLineage, encodeLineage, endsOfTerms, type Lineage, recoveredLineage } from './wire/lineage.ts';
import { firstPeerOf, memberId } from './wire/member.ts';

/** Describes a log from which a group can be restarted. */
export interface SurvivingLog {
  readonly group: GroupId;
  /** Number of times that the group was recovered. */
  readonly epoch: number;
  /** Position of the last entry. If several members survive, use the log with the highest term here, then the highest index. */
  readonly last: LogPosition;
  /** All entries up to this index are known to be committed. Later entries may be committed. */
  readonly committed: LogIndex;
  /** The nodes whose members are voters. */
  readonly voters: readonly PeerId[];
}

/** Options of {@link recoverGroup}. */
export interface RecoverOptions {
  /** Storage with the log of the surviving member. Its content is not changed. */
  readonly from: Storage;
  /** Storage for the new log. It must be empty. */
  readonly to: Storage;
  /** Source of randomness for the id of the new epoch, and of the time. */
  readonly runtime: Pick<Runtime, 'randomBytes' | 'wallNow'>;
}

/** The group cannot be restarted from this log. */
export class RecoveryError extends MosaikError {
  override readonly name = 'RecoveryError';

  constructor(where: string, message: string) {
    super('ERR_GROUP_RECOVERY', `${where}: ${message}`);
  }
}

const READ_BYTES = 4 * 1024 * 1024;
/** An id that no group has. Opening a log with it fails with an error that contains the log's actual group id. */
const UNKNOWN_GROUP = '0'.repeat(64) as GroupId;

/**
 * Reads the position of a log from which a group could be restarted with {@link recoverGroup}.
 *
 * @throws {RecoveryError} when the log is empty.
 * @throws {StorageError} when the log cannot be opened, for example because its member is running.
 */
export async function inspectSurvivor({ from, runtime }: Omit<RecoverOptions, 'to'>): Promise<SurvivingLog> {
  const group = await groupOf(from, runtime);
  await using survivor = await from.open({ group, runtime });
  requireComplete(survivor, from.description);
  await using snapshot = await openSnapshot(survivor, from.description);
  const configuration = await configurationOf(survivor, snapshot.meta);
  return describe(survivor, { group, lineage: decodeLineage(await snapshot.read(0)), configuration });
}

/**
 * Restarts a group after a majority of its voters has permanently lost its logs. Writes a new log with everything in the survivor's log.
 * Its only voter is the survivor's node: use the new log there as the storage of the group. All other members join again.
 *
 * The new log starts a new epoch. A member that still has a log of an earlier epoch discards it when it connects to a member of the new
 * epoch. The log is quarantined, and commands that the survivor's log lacks are reported by `reverted()`. Until then, members of the
 * earlier epoch do not know about the recovery. If a majority of them runs, they still acknowledge commands, and these are lost later.
 *
 * @throws {RecoveryError} when the survivor's log is empty, or `to` is not.
 * @throws {StorageError} when one of the logs cannot be opened, for example because its member is running.
 */
export async function recoverGroup({ from, to, runtime }: RecoverOptions): Promise<SurvivingLog> {
  const group = await groupOf(from, runtime);
  await using survivor = await from.open({ group, runtime });
  requireComplete(survivor, from.description);
  await using snapshot = await openSnapshot(survivor, from.description);
  const former = await memberOf(survivor, snapshot, from.description);
  const lineage = await nextLineage(survivor, snapshot, runtime);
  await using next = await openEmpty(to, { group, runtime });
  const self = memberId(firstPeerOf(former), next.incarnation);
  const configuration = { voters: [self], learners: [] };
  const skipped = skippedOnDisk(lineage, runtime.wallNow());
  await copy({ survivor, snapshot, next, lineage, configuration, skipped });
  return {
    ...describe(survivor, { group, lineage, configuration }),
    committed: survivor.recovered.last.index,
  };
}

/** Options of {@link continueGroup}. */
export interface ContinueOptions<Command, Result, Query, Answer> {
  /** Storage with the log of the surviving member. */
  readonly storage: Storage;
  readonly group: GroupId;
  /** The state machine of the group. */
  readonly machine: StateMachine<Command, Result, Query, Answer>;
  readonly runtime: Runtime;
}

/**
 * Restarts a group like {@link recoverGroup}, but in the survivor's own log. A single write replaces the log by a snapshot of everything in it. If
 * the process crashes before, the log is unchanged and this can be called again.
 *
 * @throws {RecoveryError} when the log is empty.
 * @throws {MachineVersionError} when the state machine does not have the version that the group applies.
 * @throws {StorageError} when the log cannot be opened, for example because its member is running.
 */
export async function continueGroup<Command, Result, Query, Answer>({
  storage,
  group,
  machine,
  runtime,
}: ContinueOptions<Command, Result, Query, Answer>): Promise<void> {
  await using survivor = await storage.open({ group, runtime });
  requireComplete(survivor, storage.description);
  await using snapshot = await openSnapshot(survivor, storage.description);
  const self = await memberOf(survivor, snapshot, storage.description);
  const lineage = await nextLineage(survivor, snapshot, runtime);
  const { last, hardState } = survivor.recovered;
  const applier = new MachineApplier({ machine: temporary(machine), runtime });
  await restoreFrom(survivor, applier, runtime);
  for (let from = applier.applied.index + 1; from <= last.index; from = applier.applied.index + 1)
    applier.apply(await survivor.read({ from: from as LogIndex, to: last.index, maxBytes: READ_BYTES }));
  const position = { index: (last.index + 1) as LogIndex, term: (hardState.term + 1) as Term };
  const skipped =
    storage.durability === 'memory'
      ? skippedInMemory(applier.nowMs, runtime.wallNow())
      : skippedOnDisk(lineage, runtime.wallNow());
  applier.apply([{ ...position, kind: 'command', data: encodeSkip(skipped) }]);
  // No member has voted in this term. If the process crashes after this write, the former epoch can still continue.
  await survivor.append({ hardState: { term: position.term, vote: undefined } });
  const meta: SnapshotMeta = { ...position, configuration: { voters: [self], learners: [] } };
  await writeSnapshot(survivor, lineage, { meta, chunks: applier.snapshot().chunks, runtime });
}

/** Returns the member to which a log belongs. */
async function memberOf(log: LogStorage, { meta }: SnapshotReader, where: string): Promise<MemberId> {
  const member = membersOf(await configurationOf(log, meta)).find((id) => id.endsWith(log.incarnation));
  if (member === undefined) throw new RecoveryError(where, 'its member was not in the group');
  return member;
}

/** Creates the lineage in which the group continues from a log. */
async function nextLineage(
  log: LogStorage,
  snapshot: SnapshotReader,
  runtime: Pick<Runtime, 'randomBytes'>,
): Promise<Lineage> {
  // A former member uses them to find out which part of its log is in the new log.
  const ends = endsOfTerms(log.recovered.last.index, (index) => log.termAt(index));
  return recoveredLineage(decodeLineage(await snapshot.read(0)), ends, runtime);
}

/** Opens the storage for a new log. Replaces a log that was left incomplete by an interrupted recovery. */
async function openEmpty(to: Storage, options: OpenOptions): Promise<LogStorage> {
  const next = await to.open(options);
  if (next.recovered.snapshot === undefined) return next;
  await next.close();
  if (!isIncomplete(next))
    throw new RecoveryError(
      to.description,
      'the new log must be empty, but this storage contains a complete log',
    );
  await to.quarantine('damaged');
  return await to.open(options);
}

interface Copying {
  readonly survivor: LogStorage;
  readonly snapshot: SnapshotReader;
  readonly next: LogStorage;
  readonly lineage: Lineage;
  readonly configuration: Configuration;
  readonly skipped: number;
}

async function copy({ survivor, snapshot, next, lineage, configuration, skipped }: Copying): Promise<void> {
  const { last, hardState } = survivor.recovered;
  const meta: SnapshotMeta = { ...snapshot.meta, configuration };
  await next.append({ hardState: INCOMPLETE });
  await using stage = await next.stageSnapshot(meta);
  await stage.write(encodeLineage(lineage));
  for (let place = 1; place < snapshot.manifest.chunkHashes.length; place++)
    // The chunk is copied, because SQLite detaches its buffer, and a source log in memory still needs it.
    await stage.write((await snapshot.read(place)).slice());
  await stage.commit();
  for (let from = meta.index + 1; from <= last.index;) {
    const entries = await survivor.read({ from: from as LogIndex, to: last.index, maxBytes: READ_BYTES });
    from += entries.length;
    await next.append({ entries: entries.map(withoutVoters), commit: (from - 1) as LogIndex });
  }
  const index = (last.index + 1) as LogIndex;
  const skip: Entry = { index, term: last.term, kind: 'command', data: encodeSkip(skipped) };
  // The survivor's vote only binds it in the earlier epoch.
  const complete = { term: (hardState.term + 1) as Term, vote: undefined };
  await next.append({ hardState: complete, entries: [skip], commit: index });
}

/** Replaces a configuration entry by a no-op, as the former voters do not vote in the new epoch. The entry keeps its index. */
function withoutVoters(entry: Entry): Entry {
  return entry.kind === 'configuration' ? { ...entry, kind: 'noop', data: new Uint8Array(0) } : entry;
}

function describe(
  { recovered: { last, commit } }: LogStorage,
  what: { readonly group: GroupId; readonly lineage: Lineage; readonly configuration: Configuration },
): SurvivingLog {
  const { group, lineage, configuration } = what;
  const voters = configuration.voters.map(firstPeerOf);
  return { group, epoch: lineage.recovery?.epoch ?? 0, last, committed: commit, voters };
}

/** Returns the latest configuration in a log. */
async function configurationOf(log: LogStorage, snapshot: SnapshotMeta): Promise<Configuration> {
  const { last } = log.recovered;
  let { configuration } = snapshot;
  for (let from = snapshot.index + 1; from <= last.index;) {
    const entries = await log.read({ from: from as LogIndex, to: last.index, maxBytes: READ_BYTES });
    from += entries.length;
    for (const { kind, data } of entries)
      if (kind === 'configuration') configuration = decodeConfiguration(data) ?? configuration;
  }
  return configuration;
}

async function groupOf(storage: Storage, runtime: Pick<Runtime, 'randomBytes'>): Promise<GroupId> {
  try {
    const log = await storage.open({ group: UNKNOWN_GROUP, runtime });
    await log.close();
  } catch (thrown) {
    if (thrown instanceof StorageGroupError) return thrown.found as GroupId;
    throw thrown;
  }
  // Opening has created a log with a placeholder group id. A later join would reject that log.
  await storage.quarantine('empty');
  throw new RecoveryError(storage.description, 'there is no log');
}

async function openSnapshot(log: LogStorage, where: string): Promise<SnapshotReader> {
  const snapshot = log.recovered.last.index > 0 ? await log.openSnapshot() : undefined;
  if (snapshot === undefined)
    throw new RecoveryError(
      where,
      'the log is empty. Its member has not received the state yet, or is joining the group that another member has recovered',
    );
  return snapshot;
}
