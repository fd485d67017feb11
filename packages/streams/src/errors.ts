import { ClosedError, MosaikError } from '@mosaik/primitives';
import type { StandardSchemaV1 } from '@standard-schema/spec';

/** The producer did not accept a datum. The error carries it in `datum`, so that it is not lost. */
export class UnsentError<T = unknown> extends MosaikError {
  override readonly name: string = 'UnsentError';
  readonly datum: T;

  constructor(code: string, message: string, datum: T, options?: ErrorOptions) {
    super(code, message, options);
    this.datum = datum;
  }
}

/** `trySend` was called while the producer is offline: its `onlineWhen` condition does not hold. The error carries the datum. */
export class OfflineError<T = unknown> extends UnsentError<T> {
  override readonly name = 'OfflineError';

  constructor(datum: T, why: string) {
    super('ERR_STREAM_OFFLINE', `the producer is offline: it needs ${why}. Use send(), which waits`, datum);
  }
}

/** `trySend` was called while the queues to the consumers are full. The error carries the datum. */
export class FullError<T = unknown> extends UnsentError<T> {
  override readonly name = 'FullError';

  constructor(datum: T) {
    super('ERR_STREAM_FULL', 'the queue to the consumers is full. Use send(), which waits', datum);
  }
}

/** The producer is closed, or was closed while `send` waited. The error carries the datum. */
export class ProducerClosedError<T = unknown> extends ClosedError {
  override readonly name = 'ProducerClosedError';
  readonly datum: T;

  constructor(stream: string, datum: T) {
    super(`the producer of ${stream} is closed`);
    this.datum = datum;
  }
}

/** The journal of this producer has failed. Whether the datum was persisted is unknown. The error carries it. */
export class JournalFailedError<T = unknown> extends UnsentError<T> {
  override readonly name = 'JournalFailedError';

  constructor(datum: T, cause: Error) {
    super('ERR_JOURNAL_FAILED', `the data of this producer cannot be stored: ${cause.message}`, datum, {
      cause,
    });
  }
}

/** The schema rejects a datum, or it cannot be encoded. The error carries the datum. */
export class DatumRefusedError<T = unknown> extends UnsentError<T> {
  override readonly name = 'DatumRefusedError';
  /** Issues that the schema reported. Empty when the datum cannot be encoded or is too large. */
  readonly issues: readonly StandardSchemaV1.Issue[];

  constructor(
    datum: T,
    message: string,
    options: ErrorOptions & { readonly issues?: readonly StandardSchemaV1.Issue[] } = {},
  ) {
    super('ERR_DATUM_REFUSED', message, datum, options);
    this.issues = options.issues ?? [];
  }
}

/** `sendMany` has stopped. `cause` is the error with which `send` would have failed. */
export class SendManyError<T = unknown> extends MosaikError {
  override readonly name = 'SendManyError';
  /** The first datum that has failed, and all later ones. All earlier datums were sent. */
  readonly unsent: readonly T[];
  /** Number of datums at the start of `unsent` that may be stored and delivered nevertheless. Only above 0 in a retained stream. */
  readonly uncertain: number;

  constructor(
    datums: readonly T[],
    { sent, accepted }: { readonly sent: number; readonly accepted: number },
    cause: Error,
  ) {
    const uncertain = accepted > sent ? `, and ${accepted - sent} more may be stored` : '';
    super(
      'ERR_SEND_MANY',
      `sendMany has sent ${sent} of ${datums.length} datums${uncertain}: ${cause.message}`,
      { cause },
    );
    this.unsent = datums.slice(sent);
    this.uncertain = accepted - sent;
  }
}

/** Invalid criteria: an unknown operator, a value that cannot be compared, or more than {@link CRITERIA_LIMITS} allows. */
export class CriteriaError extends MosaikError {
  override readonly name = 'CriteriaError';

  constructor(message: string, options?: ErrorOptions) {
    super('ERR_CRITERIA', `the criteria are invalid: ${message}`, options);
  }
}
