import { GroupClosedError, GroupOverloadedError } from '@mosaik/groups/definitions';
import { ClosedError, createLog, type Runtime, sleep, toError } from '@mosaik/primitives';
import type { WriteCommand } from './lost-writes.ts';

const log = createLog('collections');

/** Number of commands that are sent at the same time. */
const SENT_TOGETHER = 1_000;
/** Delay before commands are sent again for which the group had no room. */
export const SEND_AGAIN_MS = 100;

interface WriteAgainOptions {
  readonly runtime: Runtime;
  /** Name of the group. */
  readonly name: string;
  readonly execute: (command: WriteCommand) => Promise<unknown>;
}

/**
 * Writes entries of this node again that the group has lost or removed, in their order. They wait while the node has too many pending commands.
 * A refused command does not affect the others. No caller waits for these writes, so an alert reports the refused ones. Never rejects.
 */
export async function writeAgain(
  commands: readonly WriteCommand[],
  { runtime, name, execute }: WriteAgainOptions,
): Promise<void> {
  const errors: Error[] = [];
  for (let next = 0; next < commands.length; next += SENT_TOGETHER) {
    let left = commands.slice(next, next + SENT_TOGETHER);
    while (left.length > 0) {
      const outcomes = await Promise.allSettled(left.map(execute));
      const reasons = outcomes.map((outcome) =>
        outcome.status === 'rejected' ? toError(outcome.reason) : undefined,
      );
      if (reasons.some((reason) => reason instanceof ClosedError || reason instanceof GroupClosedError))
        return;
      errors.push(
        ...reasons.filter((reason): reason is Error => reason !== undefined && !isOverload(reason)),
      );
      left = left.filter((_, place) => isOverload(reasons[place]));
      if (left.length > 0) await sleep(runtime, SEND_AGAIN_MS);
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

export function isOverload(thrown: unknown): boolean {
  return thrown instanceof GroupOverloadedError;
}
