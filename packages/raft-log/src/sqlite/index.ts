/**
 * `@mosaik/groups/sqlite`: keeps the log of a group in a file, with Node's built-in SQLite. Acknowledged writes survive
 * a loss of power. See {@link sqlite}.
 */
import { requireInteger, requireKnownOptions, requireSwitches } from '@mosaik/primitives';
import { absolutePath, followLinks } from '@mosaik/sqlite';
import { createIncarnation } from '../incarnation.ts';
import type { LogStorage, OpenOptions, Storage } from '../storage.ts';
import type { LogKillFailpoint, LogPauseFailpoint } from './failpoints.ts';
import type { OpenedState } from './messages.ts';
import { acquirePort } from './pool.ts';
import { SqliteLog } from './sqlite-log.ts';

export type { LogKillFailpoint, LogPauseFailpoint } from './failpoints.ts';

/** Options of {@link sqlite}. */
export interface SqliteOptions {
  /**
   * Allows this node to use a log that was copied or moved from a node with another key. Set it once, and only if the
   * original is no longer in use: two members with the same log could lose acknowledged commands. If false, `join`
   * throws `ERR_STORAGE_COPIED` for such a log. Default false.
   */
  readonly isMoved?: boolean | undefined;
  /**
   * Number of writing threads up to which this file gets a thread of its own. Further files share the threads, and wait for each other's syncs.
   * Raise it if a process writes to many files at once on a slow disk. Each thread takes about 12 MiB. Default 4,
   * or 8 if the file has 16 MiB or more when it is opened.
   */
  readonly maxThreads?: number | undefined;
}

/** Options for tests. Not part of the public contract. */
export interface SqliteTestOptions {
  readonly killAt?: LogKillFailpoint | undefined;
  readonly pauseAt?: LogPauseFailpoint | undefined;
}

/**
 * Keeps the log of one group in a SQLite file at `path`. The file is created if it does not exist; its folder must
 * exist.
 *
 * The files `<path>-wal` and `<path>-mark` belong to the log: always copy or delete all three together. A node that
 * starts with another key continues as the same member of the group.
 *
 * Writes run in a worker thread, in WAL mode with `synchronous=FULL`. All writes that wait share one fsync. The logs of
 * a process share up to `maxThreads` threads.
 *
 * @throws {InvalidArgumentError} when `path` is empty, `:memory:` or a URL.
 */
export function sqlite(path: string, options: SqliteOptions & SqliteTestOptions = {}): Storage {
  const { isMoved, maxThreads, killAt, pauseAt } = options;
  requireKnownOptions(options, { isMoved, maxThreads, killAt, pauseAt });
  requireSwitches({ isMoved });
  if (maxThreads !== undefined) requireInteger('maxThreads', 1, maxThreads);
  const where = absolutePath(path);
  return {
    durability: 'fsync',
    description: `SQLite at ${where}`,
    open: (opening) => open(followLinks(where), opening, options),
    quarantine: (reason) => putQuarantine(followLinks(where), reason, killAt),
  };
}

async function open(
  where: string,
  { group, peer, runtime }: OpenOptions,
  { killAt, pauseAt, maxThreads, isMoved = false }: SqliteOptions & SqliteTestOptions,
): Promise<LogStorage> {
  const port = acquirePort(where, maxThreads);
  const incarnation = createIncarnation(runtime);
  const fullSince = new BigInt64Array(new SharedArrayBuffer(BigInt64Array.BYTES_PER_ELEMENT));
  try {
    const opened = await port.send({
      kind: 'open',
      path: where,
      group,
      peer,
      isMoved,
      incarnation,
      fullSince,
      killAt,
      pauseAt,
    });
    return new SqliteLog(where, { port, fullSince, opened: opened as OpenedState });
  } catch (thrown) {
    port.release();
    throw thrown;
  }
}

async function putQuarantine(
  where: string,
  suffix: string,
  killAt: LogKillFailpoint | undefined,
): Promise<string | undefined> {
  const port = acquirePort(where);
  try {
    return (await port.send({ kind: 'quarantine', path: where, suffix, killAt })) as string | undefined;
  } finally {
    port.release();
  }
}
