/**
 * `@mosaik/groups`: replicated state machines. Nodes that share a group key find each other through the catalog, connect, elect a leader
 * and replicate a log of commands. An acknowledged command is committed by a majority of the voters and applied exactly once.
 */

export type {
  Configuration,
  Entry,
  EntryKind,
  HardState,
  LogIndex,
  LogPosition,
  MemberId,
  SnapshotMeta,
  Term,
} from '@mosaik/raft';
export * from '@mosaik/raft-log';
export * from '@mosaik/state-machine';
export { GroupKey, groupKey, ReadKey, WriteKey, writeKey } from './bonds/key.ts';
export type { BondOptions } from './bonds/options.ts';
export type { ExecuteOptions } from './client/execute-options.ts';
export { GroupCode } from './codes.ts';
export {
  CommandAbortedError,
  CommandInvalidError,
  type CommandOutcome,
  CommandsError,
  CommandsFailedError,
  CommandTooLargeError,
  DuplicateMemberError,
  GroupClosedError,
  GroupFailedError,
  GroupOverloadedError,
  LeadershipError,
  ReadOnlyError,
} from './errors.ts';
export { type ForgetOptions, forgetGroup } from './founding/forget.ts';
export type {
  BondView,
  CloseOptions,
  Consistency,
  Executed,
  Group,
  GroupConditions,
  GroupReason,
  GroupStats,
  IndexRange,
  LogView,
  MemberRole,
  Queried,
  Reverted,
  RevertedCommand,
  VersionView,
} from './group.ts';
export { createGroups, type Groups } from './groups.ts';
export type { ConsensusOptions, GroupsOptions, JoinOptions } from './options.ts';
export {
  type ContinueOptions,
  continueGroup,
  inspectSurvivor,
  type RecoverOptions,
  RecoveryError,
  recoverGroup,
  type SurvivingLog,
} from './recovery.ts';
export type { Lineage } from './wire/lineage.ts';
