// Decides which commands have to wait until the stored values are converted to the version of this node.

import type { CommandOperation } from '../state/command.ts';
import type { Convert } from '../state/conversion.ts';
import type { GroupState } from '../state/group-state.ts';
import type { SortKey } from '../state/sort-key.ts';
import type { Row } from '../state/store.ts';
import type { UnsentCommand } from './writes.ts';

/** The stored state, and its conversion to `dataVersion`. */
interface PendingMigration {
  readonly state: GroupState;
  readonly convert: Convert;
  readonly dataVersion: number;
}

/** Whether a command has values for a set, whose keys are its values. A stored key that cannot be converted is no new value: deleting it lets the migration continue. */
export function hasSetValues(command: UnsentCommand, migration: PendingMigration): boolean {
  return !command.do.every((operation) => removesOldValues(operation, migration));
}

function removesOldValues(operation: CommandOperation, migration: PendingMigration): boolean {
  if (operation.type === 'clear') return true;
  if (operation.type !== 'delete' && operation.type !== 'deleteAll') return false;
  const store = migration.state.collections.get(operation.in)?.store;
  const keys = operation.type === 'delete' ? [operation.key] : operation.keys;
  return keys.every((key) => store?.get(key) !== undefined && !isConvertible(key, migration));
}

function isConvertible(key: SortKey, { state, convert, dataVersion }: PendingMigration): boolean {
  try {
    let row: Row = [key, ''];
    for (let from = state.dataVersion; from < dataVersion; from++) row = convert(row, from);
    return true;
  } catch {
    return false;
  }
}
