import type { WriteCondition, Written } from '../definition.ts';
import type { Command, CommandResult, LeaseOperation, StoreOperation } from '../state/command.ts';
import { type VersionContent, versionOf } from '../version.ts';

/*
 * Converts the writes of a handle to commands, and their results back. These objects are instances of classes. After one burst of writes, V8
 * would create literals in its old generation, where they keep their values until a full garbage collection.
 */

/** A command without its sender, which the replica adds. It also adds the current lineage, if the command needs one and has none. */
export type UnsentCommand = Omit<Command, 'by'>;

/** Operations on one collection. */
export class WriteRequest implements UnsentCommand {
  readonly if: Command['if'];
  readonly do: Command['do'];

  constructor(
    name: string,
    operations: readonly (LeaseOperation | StoreOperation)[],
    conditions: readonly WriteCondition[],
  ) {
    const scope = { in: name };
    this.if = conditions.map((condition) => ({ ...scope, ...condition }));
    this.do = operations.map((operation) => ({ ...scope, ...operation }));
  }
}

/** The order of its fields is the one that `decodePlainPut` expects. */
class CommandWithoutLineage implements Command {
  readonly by: string;
  readonly if: Command['if'];
  readonly do: Command['do'];

  constructor(by: string, unsent: UnsentCommand) {
    this.by = by;
    this.if = unsent.if;
    this.do = unsent.do;
  }
}

/** Adds the sender to a command, and the current lineage if the command has positions without one. */
export function commandOf(unsent: UnsentCommand, by: string, currentLineage: string): Command {
  const lineage = unsent.lineage ?? (mentionsPositions(unsent) ? currentLineage : undefined);
  return lineage === undefined
    ? new CommandWithoutLineage(by, unsent)
    : { by, lineage, if: unsent.if, do: unsent.do };
}

function mentionsPositions({ if: conditions, do: operations }: UnsentCommand): boolean {
  return conditions.some(({ at }) => at !== undefined) || operations.some(({ type }) => type === 'endLease');
}

/** The result of a command, as the writes of a handle use it. */
export class WrittenCommand implements Written {
  readonly version: Written['version'];
  readonly failed: Written['failed'];
  readonly found: Written['found'];
  readonly results: Written['results'];
  readonly dataVersion: number;

  constructor(result: CommandResult) {
    this.version = versionOf(result);
    this.failed = result.failed;
    this.found = result.found;
    this.results = result.results;
    this.dataVersion = result.dataVersion ?? 1;
  }
}

/** Returns the result of a write that needs no command. */
export function nothingWritten(state: VersionContent): Written {
  return { version: versionOf(state), failed: undefined, found: undefined, results: [{ changed: 0 }] };
}

/** Whether an operation on several entries has an empty list of entries. */
export function isEmpty(operation: LeaseOperation | StoreOperation): boolean {
  if ('entries' in operation) return operation.entries.length === 0;
  if ('keys' in operation) return operation.keys.length === 0;
  return 'values' in operation && operation.values.length === 0;
}
