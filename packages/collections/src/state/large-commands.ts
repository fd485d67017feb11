import type { ApplyContext } from '@mosaik/groups';
import type { Sliced } from '@mosaik/primitives';
import type { Removal, StateChange } from './change.ts';
import type { Command, CommandOperation, CommandResult, StoreOperation } from './command.ts';
import type { GroupState, OnChange } from './group-state.ts';
import { sliceRules } from './slice-rules.ts';

/** Time for adding a job, relative to that for writing an entry. */
const ENTRIES_PER_JOB = 3;

/**
 * Whether a command lists very many entries, or probably changes many more than it lists. Other commands are applied in place, because a draft
 * copies each page that it changes and has no caches.
 */
export function isLarge({ collections }: GroupState, command: Command, nowMs: number): boolean {
  let items = 0;
  let listed = 0;
  for (const operation of command.do) {
    const collection = collections.get(operation.in);
    items += collection?.store.estimateChanges?.(operation as StoreOperation, collection.limits, nowMs) ?? 0;
    listed += listedBy(operation);
  }
  return items >= sliceRules.minItems || listed > sliceRules.maxListed;
}

function listedBy(operation: CommandOperation): number {
  switch (operation.type) {
    case 'putAll':
      return operation.entries.length;
    case 'addAll':
    case 'deleteAll':
      return operation.keys.length;
    case 'push':
    case 'unshift':
      return operation.values.length;
    case 'addJobs':
      return ENTRIES_PER_JOB * operation.jobs.length;
    case 'addJobsOfCalls':
      return ENTRIES_PER_JOB * operation.calls.reduce((sum, { length }) => sum + length, 0);
    default:
      return 1;
  }
}

/** Applies a command to a copy of its collections. The state changes only in the last slice, so reads never show a part of the command. */
export function* applyToDraft(
  state: GroupState,
  command: Command,
  { sequence, now }: Pick<ApplyContext, 'sequence' | 'now'>,
  onChange: OnChange,
): Sliced<CommandResult> {
  const written = new Set(command.do.map((operation) => operation.in));
  const draft = state.clone(written);
  // Collections that are only read need no copy, and keep their caches.
  for (const { in: name } of command.if) {
    const collection = state.collections.get(name);
    if (collection !== undefined && !written.has(name)) draft.collections.set(name, collection);
  }
  draft.newLeases = [];
  draft.touched = new Set();
  const changes: (StateChange | Removal)[] = [];
  try {
    return yield* draft.applyInSlices(command, sequence, (change) => changes.push(change), now);
  } finally {
    // A rejected command also advances the position and the tokens.
    adopt(state, draft);
    for (const change of changes) onChange(change);
  }
}

function adopt(state: GroupState, { collections, newLeases, touched, ...fields }: GroupState): void {
  Object.assign(state, fields);
  for (const [name, collection] of collections)
    state.collections.set(name, Object.assign(state.collections.get(name) ?? {}, collection));
  state.newLeases = newLeases && state.newLeases?.concat(newLeases);
  state.touched = touched && state.touched?.union(touched);
}
