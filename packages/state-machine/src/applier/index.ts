/**
 * `@mosaik/state-machine/applier`: applies the entries of a replicated log to a state machine, each command exactly once,
 * and encodes the entries.
 */
export type { Applier, ApplyObserver, Outcome } from '../applier.ts';
export {
  type CommandRecord,
  type CommandRun,
  type DecodedRecord,
  type DecodedRun,
  decodeEntry,
  decodeRecords,
  encodeEntry,
  encodeRecord,
  encodeSkip,
  encodeSwitch,
  isClose,
  isSkip,
  isSwitch,
  NONCE_BYTES,
  nonceText,
} from '../commands.ts';
export type { EncodedCommands } from '../encoded-commands.ts';
export { definitionOf, type EncodedCommand, encodeFor, oldestVersionOf, versionOf } from '../versions.ts';
export { type ApplierTestOptions, MachineApplier } from './machine-applier.ts';
export type { ApplierRules } from './test-overrides.ts';
