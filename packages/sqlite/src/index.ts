/**
 * `@mosaik/sqlite`: the common parts of all packages that store data in SQLite. It contains a worker thread and its
 * client, the commit marker that distinguishes a crash from damage, typed failures, and failpoints for tests.
 *
 * Internal: for other mosaik packages of the same release.
 */

export {
  CommitMarker,
  type CommitMarkerContent,
  markerPath,
  readMarker,
  syncFile,
  syncFolderOf,
} from './commit-marker.ts';
export { absolutePath, followLinks } from './database-path.ts';
export { type DiskSpace, diskSpaceAt } from './disk-space.ts';
export { FailureError, failureOf, failureOfValidDatabase, type SqliteFailure } from './failure.ts';
export { FileTurns, type FileTurnsOptions } from './file-turns.ts';
export {
  DURABLE,
  type FormatOptions,
  isNewDatabase,
  NO_TEMPORARY_FILES,
  numberOf,
  rollBack,
} from './format.ts';
export { type KillFailpoint, killAtFailpoint } from './kill-failpoint.ts';
export { type PauseFailpoint, pauseAtFailpoint } from './pause-failpoint.ts';
export { createPrivateFile } from './private-file.ts';
export { programBeside, WorkerClient } from './worker-client.ts';
export { WorkerPool } from './worker-pool.ts';
export { type Reply, sendReplies, serve, type WorkerRequest } from './worker-server.ts';
