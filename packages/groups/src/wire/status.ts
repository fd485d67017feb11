import { DecodeError, decodeCbor, encodeCbor } from '@mosaik/primitives';
import type { LogIndex, LogPosition, MemberId, Preference, Term } from '@mosaik/raft';
import { bytesToHex, hexToBytes } from '@noble/hashes/utils.js';
import { type Lineage, lineageFields, readEnds, readLineage } from './lineage.ts';
import { parseMember } from './member.ts';

/** Records that a member has durably stored the log of the leader of `term` up to `index`. */
export interface Acknowledged {
  readonly member: MemberId;
  readonly term: Term;
  readonly index: LogIndex;
}

/** Status that a member sends to connected members. It is small and rarely changes. */
export interface MemberStatus {
  readonly member: MemberId;
  /** The lineage of its log. Undefined for a new member without one. */
  readonly lineage: Lineage | undefined;
  /** Whether entries of this lineage are known to be committed. */
  readonly isEstablished: boolean;
  /** Whether the member knows the voters. It does not yet if it has just adopted the lineage. */
  readonly knowsVoters: boolean;
  readonly preference: Preference;
  /** Whether the member is about to leave. */
  readonly isLeaving: boolean;
  /**
   * Whether the member will not return after its process has ended, because its log is in memory or it leaves the group
   * for good.
   */
  readonly isEphemeral: boolean;
  /** Whether the member cannot reach a majority of the voters. */
  readonly isCutOff: boolean;
  /** Whether the member has had no leader for longer than an election takes. */
  readonly isLeaderless: boolean;
  /** Whether the disk of the member has finished no write for several seconds. */
  readonly isDiskStalled: boolean;
  /** Whether the member restores a snapshot, or has stored far more entries than it has applied. */
  readonly hasBacklog: boolean;
  /** Whether the last trial of a migration has failed on the member. */
  readonly cannotMigrate: boolean;
  /** Number of other members that this voter reaches, while it has a leader and one of them has none. Otherwise 0. */
  readonly reach: number;
  /** The newest version of the state machine that the member supports. */
  readonly version: number;
  /** The version of the state machine that the member currently applies. */
  readonly activeVersion: number;
  /** What voters have acknowledged, as far as the member knows. A voter compares it with its log. */
  readonly acknowledged: readonly Acknowledged[];
  /**
   * The ends of the latest terms in the member's log, see `endsOfTerms`. A member whose committed entries are not in the log of a later term
   * detects that the group has lost them.
   */
  readonly ends: readonly LogPosition[];
  /** The maximum number of voters while this member leads. 0 if it is unknown. */
  readonly maxVoters: number;
}

const FORMAT = 2;
const PREFERENCES: readonly Preference[] = ['normal', 'reluctant', 'observer'];
const IS_ESTABLISHED = 1;
const IS_LEAVING = 2;
const IS_EPHEMERAL = 4;
const KNOWS_VOTERS = 8;
const IS_CUT_OFF = 16;
const IS_LEADERLESS = 32;
const IS_DISK_STALLED = 64;
const CANNOT_MIGRATE = 128;
const HAS_BACKLOG = 256;

/**
 * Encodes the CBOR array `[format, member, lineage or null, flags, preference, version, active version, acknowledged,
 * ends, max voters, reach]`, with ids as bytes. `acknowledged` and `ends` are arrays of `[member, term, index]` and `[index, term]`.
 */
export function encodeStatus(status: MemberStatus): Uint8Array {
  const { member, lineage, preference } = status;
  const flags =
    (status.isEstablished ? IS_ESTABLISHED : 0) |
    (status.isLeaving ? IS_LEAVING : 0) |
    (status.isEphemeral ? IS_EPHEMERAL : 0) |
    (status.knowsVoters ? KNOWS_VOTERS : 0) |
    (status.isCutOff ? IS_CUT_OFF : 0) |
    (status.isLeaderless ? IS_LEADERLESS : 0) |
    (status.isDiskStalled ? IS_DISK_STALLED : 0) |
    (status.cannotMigrate ? CANNOT_MIGRATE : 0) |
    (status.hasBacklog ? HAS_BACKLOG : 0);
  return encodeCbor([
    FORMAT,
    hexToBytes(member),
    lineage === undefined ? null : lineageFields(lineage),
    flags,
    PREFERENCES.indexOf(preference),
    status.version,
    status.activeVersion,
    status.acknowledged.map(({ member: id, term, index }) => [hexToBytes(id), term, index]),
    status.ends.map(({ index, term }) => [index, term]),
    status.maxVoters,
    status.reach,
  ]);
}

/**
 * Decodes and validates a member status.
 *
 * @throws {DecodeError} if it is invalid.
 */
export function decodeStatus(bytes: Uint8Array): MemberStatus {
  const fields = decodeCbor(bytes, { maxDepth: 6, maxItems: 512, int64: 'number' });
  if (!Array.isArray(fields) || fields[0] !== FORMAT)
    throw new DecodeError('schema', 'not the status of a member');
  // Releases from before state machine versions do not send these fields.
  const [, member, lineage, flags, preference, ...rest] = fields as unknown[];
  const [version = 1, activeVersion = 1, acknowledged = [], ends = [], maxVoters = 0, reach = 0] = rest;
  if (!Number.isSafeInteger(flags)) throw new DecodeError('schema', 'flags must be a number');
  const wants = typeof preference === 'number' ? PREFERENCES[preference] : undefined;
  if (wants === undefined) throw new DecodeError('schema', 'an unknown preference');
  return {
    member: readMember(member),
    lineage: lineage === null ? undefined : readStatusLineage(lineage),
    isEstablished: ((flags as number) & IS_ESTABLISHED) !== 0,
    isLeaving: ((flags as number) & IS_LEAVING) !== 0,
    isEphemeral: ((flags as number) & IS_EPHEMERAL) !== 0,
    knowsVoters: ((flags as number) & KNOWS_VOTERS) !== 0,
    isCutOff: ((flags as number) & IS_CUT_OFF) !== 0,
    isLeaderless: ((flags as number) & IS_LEADERLESS) !== 0,
    isDiskStalled: ((flags as number) & IS_DISK_STALLED) !== 0,
    cannotMigrate: ((flags as number) & CANNOT_MIGRATE) !== 0,
    hasBacklog: ((flags as number) & HAS_BACKLOG) !== 0,
    preference: wants,
    version: readVersion(version),
    activeVersion: readVersion(activeVersion),
    acknowledged: readAcknowledged(acknowledged),
    ends: readEnds(ends),
    maxVoters: readCount(maxVoters),
    reach: readCount(reach),
  };
}

function readAcknowledged(fields: unknown): readonly Acknowledged[] {
  if (!Array.isArray(fields)) throw new DecodeError('schema', 'acknowledgements must be a list');
  return fields.map((each: unknown) => {
    const [member, term, index] = Array.isArray(each) ? (each as readonly unknown[]) : [];
    if (!Number.isSafeInteger(term) || !Number.isSafeInteger(index))
      throw new DecodeError('schema', 'an acknowledgement without a term and an index');
    return { member: readMember(member), term: term as Term, index: index as LogIndex };
  });
}

function readVersion(value: unknown): number {
  if (!Number.isSafeInteger(value) || (value as number) < 1)
    throw new DecodeError('schema', 'a version must be an integer of at least 1');
  return value as number;
}

function readCount(value: unknown): number {
  if (!Number.isSafeInteger(value) || (value as number) < 0)
    throw new DecodeError('schema', 'a number of members must be an integer of at least 0');
  return value as number;
}

function readMember(value: unknown): MemberId {
  if (!(value instanceof Uint8Array))
    throw new DecodeError('schema', 'the id of a member must be a byte string');
  return parseMember(bytesToHex(value));
}

function readStatusLineage(fields: unknown): Lineage {
  if (!Array.isArray(fields)) throw new DecodeError('schema', 'no history');
  return readLineage(fields);
}
