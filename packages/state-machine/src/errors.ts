import { type EncodeError, InvalidArgumentError, MosaikError, toError } from '@mosaik/primitives';

/** Whether a command took effect. `unknown`: it may have taken effect, fully or partly. Check the group's state before sending it again. */
export type CommandEffect = 'applied' | 'notApplied' | 'unknown';

/** A command has no result. */
export abstract class CommandError extends MosaikError {
  /** Whether the command took effect nevertheless. */
  abstract readonly effect: CommandEffect;
  /** The command, for its sender. Undefined inside the state machine. */
  readonly command: unknown = undefined;
}

/**
 * The state machine rejected a command. `apply` throws this error, and the sender of the command receives it. It is the same on all
 * members.
 *
 * Other errors of `apply` reach the sender without their message, because messages differ between platforms. A rejected command changes
 * nothing if `apply` checks first and changes afterwards.
 */
export class CommandRejectedError extends CommandError {
  override readonly name = 'CommandRejectedError';
  override readonly effect = 'notApplied';
  /** The reason, as chosen by the state machine, such as `insufficient-funds`. */
  readonly reason: string;

  /** @throws {InvalidArgumentError} when `reason` is not a string. The command then fails, as after any other bug of `apply`. */
  constructor(reason: string, message?: string) {
    if (typeof reason !== 'string') throw new InvalidArgumentError('reason', 'must be a string', reason);
    super('ERR_COMMAND_REJECTED', message ?? reason);
    this.reason = reason;
  }
}

/** Also recognises the error of another copy of this package. Otherwise the outcome of a command would depend on how a member was installed. */
export function isRejection(error: Error): error is CommandRejectedError {
  return (error as Partial<MosaikError>).code === 'ERR_COMMAND_REJECTED';
}

/**
 * `apply` threw an error other than a rejection, or its result cannot be encoded. Changes that were made before the error remain. `cause`
 * is the original error if this member has just applied the command, and undefined if the outcome was restored from storage.
 */
export class CommandFailedError extends CommandError {
  override readonly name = 'CommandFailedError';
  override readonly effect = 'unknown';

  constructor(cause?: Error) {
    const message = 'the machine failed on this command';
    super(
      'ERR_COMMAND_FAILED',
      typeof cause?.message === 'string' ? `${message}: ${cause.message}` : message,
      { cause },
    );
  }
}

/** The members could not decode a command. It was not applied. */
export class CommandMalformedError extends CommandError {
  override readonly name = 'CommandMalformedError';
  override readonly effect = 'notApplied';

  constructor(message = 'the command could not be decoded by the members of the group') {
    super('ERR_COMMAND_MALFORMED', message);
  }
}

/**
 * The session of a command has expired, because it was idle for too long or too many other sessions were opened. It is unknown whether the
 * command was applied before. It will not be applied later.
 */
export class SessionExpiredError extends CommandError {
  override readonly name = 'SessionExpiredError';
  override readonly effect = 'unknown';
  readonly session: number;

  constructor(session: number) {
    super(
      'ERR_SESSION_EXPIRED',
      `session ${session} has expired: whether the command was applied is unknown`,
    );
    this.session = session;
  }
}

/** The command was applied once, but its result is no longer stored. */
export class ResultForgottenError extends CommandError {
  override readonly name = 'ResultForgottenError';
  override readonly effect = 'applied';

  constructor(session: number, sequence: number) {
    super(
      'ERR_RESULT_FORGOTTEN',
      `command ${sequence} of session ${session} was applied, but its result is no longer stored`,
    );
  }
}

/** A state machine used the clock, randomness, a timer or I/O inside `apply`. The message names the alternative. */
export class NondeterminismError extends MosaikError {
  override readonly name = 'NondeterminismError';
  /** The call that was made, in source notation, such as `Date.now()`. */
  readonly what: string;

  constructor(what: string, instead: string) {
    super('ERR_NONDETERMINISM', `${what} inside apply differs between members: ${instead}`);
    this.what = what;
  }
}

/**
 * The state contains a value that a snapshot does not restore exactly. The member fails before it acknowledges the command. Otherwise
 * commands could be lost after a restart from a snapshot.
 */
export class StateNotRestorableError extends MosaikError {
  override readonly name = 'StateNotRestorableError';
  /** Path to the value within the state. */
  readonly path: readonly (string | number)[];

  constructor(signature: string, cause: EncodeError) {
    const message =
      `the state of the machine ${signature} could not be restored from a snapshot: ${cause.message}. ` +
      'Keep plain data in it (objects, arrays, Map, Set, Date, typed arrays), each object once, or define snapshot and restore';
    super('ERR_STATE_NOT_RESTORABLE', message, { cause });
    this.path = cause.path;
  }
}

/** A snapshot is malformed, or belongs to another state machine. */
export class SnapshotFormatError extends MosaikError {
  override readonly name = 'SnapshotFormatError';

  constructor(message: string, options?: ErrorOptions) {
    super('ERR_SNAPSHOT_FORMAT', message, options);
  }
}

/** A command or query exists only in a newer version than the group applies. It was not sent. */
export class VersionNotActiveError extends CommandError {
  override readonly name = 'VersionNotActiveError';
  override readonly effect = 'notApplied';
  /** The version that the group applies. */
  readonly active: number;

  constructor(
    signature: string,
    {
      kind,
      active,
      own,
    }: { readonly kind: 'command' | 'query'; readonly active: number; readonly own: number },
    options?: ErrorOptions,
  ) {
    super(
      'ERR_VERSION_NOT_ACTIVE',
      `the group still applies version ${active} of ${signature}, which does not know this ${kind} of version ${own}: ` +
        'start all members with the new program, and wait for when().upgraded()',
      options,
    );
    this.active = active;
  }
}

/** The group applies a version of its state machine that this program does not have. The member stops without changes to its log. */
export class MachineVersionError extends MosaikError {
  override readonly name = 'MachineVersionError';
  /** The version that the group applies. */
  readonly version: number;

  constructor(
    signature: string,
    {
      version,
      oldest,
      newest,
    }: { readonly version: number; readonly oldest: number; readonly newest: number },
  ) {
    const known = oldest === newest ? `version ${newest}` : `versions ${oldest} to ${newest}`;
    const remedy =
      version > newest
        ? `start this node with a program that has version ${version}`
        : `give version ${oldest} an upgrade from version ${version}, at least until the log begins after the switch`;
    super(
      'ERR_MACHINE_VERSION',
      `the group applies version ${version} of ${signature}, and this program has ${known}: ${remedy}`,
    );
    this.version = version;
  }
}

/**
 * `migrate` threw an error. Each member first tries the migration on a copy of its state, so the group does not switch to such a version.
 */
export class MigrationError extends MosaikError {
  override readonly name = 'MigrationError';

  constructor(signature: string, version: number, thrown: unknown) {
    const cause = toError(thrown);
    super('ERR_MIGRATION', `migrate of version ${version} of ${signature} has failed: ${cause.message}`, {
      cause,
    });
  }
}
