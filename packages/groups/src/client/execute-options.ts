import type { WaitOptions } from '@mosaik/primitives';

/** Options of `execute` and `executeMany`. */
export interface ExecuteOptions extends WaitOptions {
  /**
   * Whether the commands overtake earlier ones of this member that were not sent yet. Use it for small commands with a deadline, such as the
   * renewal of a lease, that do not depend on earlier ones. They still wait for up to 4,096 commands or 8 MiB that are under way. Default false.
   */
  readonly isUrgent?: boolean | undefined;
}
