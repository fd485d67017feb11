import { GroupOverloadedError } from '../errors.ts';

/** Default of the option `maxPendingCommands`. */
export const PENDING_COMMANDS_MAX = 100_000;
/** Maximum bytes of commands that wait to be sent. */
const WAITING_BYTES_MAX = 64 * 1024 * 1024;

/** The commands that were accepted and have no outcome yet. */
interface Backlog {
  readonly length: number;
  /** Size of those that were not sent yet. */
  readonly waitingBytes: number;
}

/** @throws {GroupOverloadedError} when `commands` do not fit behind those of the backlog. */
export function requireRoom(
  { length, waitingBytes }: Backlog,
  commands: readonly unknown[],
  maxPending: number = PENDING_COMMANDS_MAX,
): void {
  if (length + commands.length > maxPending) {
    const message = `${length} commands are pending, and ${commands.length} more would exceed the limit of ${maxPending} (maxPendingCommands)`;
    throw new GroupOverloadedError(message, commands);
  }
  if (waitingBytes > WAITING_BYTES_MAX)
    throw new GroupOverloadedError(`${waitingBytes} bytes of commands wait to be sent`, commands);
}
