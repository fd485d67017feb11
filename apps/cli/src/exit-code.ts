/** Exit codes of the command line. They are stable, so that scripts can rely on them. */
export const ExitCode = {
  Ok: 0,
  /** The command failed. `doctor` found a problem. */
  Failed: 1,
  /** An option, setting or file is invalid. */
  Usage: 2,
  /** The requested object does not exist, such as a key. */
  NotFound: 3,
  /** The command timed out. */
  TimedOut: 4,
  /** The command succeeded, but data is missing: lines were skipped, undelivered or not confirmed, or a consumer reported a gap. */
  Incomplete: 5,
  /** The command was interrupted before it was done (128 + SIGINT). */
  Interrupted: 130,
} as const;

/** One of the codes above. `lock run` exits with the code of the program that it has run. */
export type ExitCode = number;
