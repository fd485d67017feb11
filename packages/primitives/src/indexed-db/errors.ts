/**
 * Reason for a {@link DatabaseError}:
 *
 * - `inUse`: another tab uses the database.
 * - `full`: the browser does not allow the page to store more data.
 * - `io`: the database cannot be opened, read or written.
 */
export type DatabaseFailure = 'inUse' | 'full' | 'io';

/** A database of the browser cannot be used. Storages convert it to their own errors. */
export class DatabaseError extends Error {
  readonly reason: DatabaseFailure;

  constructor(reason: DatabaseFailure, message: string, options?: ErrorOptions) {
    super(message, options);
    this.reason = reason;
  }

  /** Converts an error of IndexedDB. */
  static of(error: Error | null): DatabaseError {
    if (error?.name === 'VersionError')
      return new DatabaseError('io', 'a newer release has written this database. Load the page again', {
        cause: error,
      });
    const reason = error?.name === 'QuotaExceededError' ? 'full' : 'io';
    return new DatabaseError(reason, error?.message || 'the browser has closed the database', {
      cause: error,
    });
  }
}
