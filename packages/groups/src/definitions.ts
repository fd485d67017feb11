/**
 * `@mosaik/groups/definitions`: the keys, state machines and errors of `@mosaik/groups`, without the code that runs a group. `mosaik` imports
 * them from here, and loads the rest when a node joins its first group. It can change with every release.
 */
export { memory } from '@mosaik/raft-log';
export * from '@mosaik/state-machine';
export { GroupKey, groupKey, writeKey } from './bonds/key.ts';
export { requireRoom } from './client/limits.ts';
export {
  CommandAbortedError,
  GroupClosedError,
  GroupFailedError,
  GroupOverloadedError,
  ReadOnlyError,
} from './errors.ts';
