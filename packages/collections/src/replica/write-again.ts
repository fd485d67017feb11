import { GroupClosedError } from '@mosaik/groups/definitions';
import { ClosedError, createLog, toError } from '@mosaik/primitives';
import type { WriteCommand } from './lost-writes.ts';

const log = createLog('collections');

/** Number of commands that are sent at the same time. */
const SENT_TOGETHER = 1_000;

/**
 * Writes entries of this node again that the group has lost or removed. A refused command does not affect the others. No caller waits for these
 * writes, so an alert reports the refused ones. Never rejects.
 */
export async function writeAgain(
  commands: readonly WriteCommand[],
  { name, execute }: { readonly name: string; readonly execute: (command: WriteCommand) => Promise<unknown> },
): Promise<void> {
  const errors: Error[] = [];
  for (let next = 0; next < commands.length; next += SENT_TOGETHER) {
    for (const outcome of await Promise.allSettled(commands.slice(next, next + SENT_TOGETHER).map(execute))) {
      if (outcome.status === 'fulfilled') continue;
      if (outcome.reason instanceof ClosedError || outcome.reason instanceof GroupClosedError) return;
      errors.push(toError(outcome.reason));
    }
  }
  const [first] = errors;
  if (first === undefined) return;
  log.alert(
    '"%s" lacks %d entries of this node that cannot be written again: %s',
    name,
    errors.length,
    first.message,
  );
}
