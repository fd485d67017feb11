/**
 * Base class of all errors that occur in normal operation.
 *
 * mosaik distinguishes three kinds of failure. Operating errors extend this class; they have a type, a stable code and the data needed to
 * recover. Misbehaviour of a peer is reported by a numeric close code, and counted by the node that detects it. Bugs are
 * {@link InvariantError}s.
 */
export class MosaikError extends Error {
  override readonly name: string = 'MosaikError';
  /** Stable, machine-readable code, such as `ERR_CLOSED`. It does not change between releases, while messages may. */
  readonly code: string;

  constructor(code: string, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

/** A wait ended because its `AbortSignal` was aborted. `cause` is the signal's reason. */
export class AbortedError extends MosaikError {
  override readonly name = 'AbortedError';

  constructor(message: string, options?: ErrorOptions) {
    super('ERR_ABORTED', message, options);
  }
}

/** An operation did not complete within its timeout. */
export class TimeoutError extends MosaikError {
  override readonly name = 'TimeoutError';
  readonly timeoutMs: number;

  constructor(what: string, timeoutMs: number, options?: ErrorOptions) {
    super('ERR_TIMEOUT', `${what}: no answer within ${Math.ceil(timeoutMs)} ms`, options);
    this.timeoutMs = timeoutMs;
  }
}

/** The object is closed, or is closing. */
export class ClosedError extends MosaikError {
  override readonly name: string = 'ClosedError';

  constructor(message: string, options?: ErrorOptions) {
    super('ERR_CLOSED', message, options);
  }
}

/** The program runs in a version of Node, or in another runtime, that lacks something mosaik needs. */
export class UnsupportedRuntimeError extends MosaikError {
  override readonly name = 'UnsupportedRuntimeError';

  constructor(message: string) {
    super('ERR_UNSUPPORTED_RUNTIME', message);
  }
}

/**
 * An option or argument of a public function is invalid.
 *
 * The arguments form one sentence: `new InvalidArgumentError('maxVoters', 'must be an odd number', 4)` has the message
 * `maxVoters must be an odd number, got 4`.
 */
export class InvalidArgumentError extends MosaikError {
  override readonly name = 'InvalidArgumentError';
  readonly argument: string;

  /**
   * @param got The value, or a description of it. Never pass a secret itself.
   * @param options `remedy` is an additional sentence that explains what to do, if the requirement does not.
   */
  constructor(
    argument: string,
    requirement: `must ${string}`,
    got: unknown,
    options?: ErrorOptions & { readonly remedy?: string },
  ) {
    const remedy = options?.remedy === undefined ? '' : `. ${options.remedy}`;
    super('ERR_INVALID_ARGUMENT', `${argument} ${requirement}, got ${shown(got)}${remedy}`, options);
    this.argument = argument;
  }
}

/** An invite to a network, which is a secret. */
const INVITE = /mosaikinvite1\w*/gi;
/** 32 bytes in hexadecimal or base64, such as a key. The group is enough to recognise a peer id. */
const KEY = /(?<![\w+/])(?=[\da-f]{64}(?!\w)|[\w+/]{43}=)([\w+/]{8})[\w+/]+=?/gi;
/** Names of options that may contain a secret. */
const SECRET_OPTION = /key|secret|pass|token/i;

/** Describes a value of the wrong type without its content, which may be a secret in the wrong argument. */
export function typeText(value: unknown): string {
  if (value === undefined || value === null) return 'nothing';
  if (ArrayBuffer.isView(value)) return `${value.byteLength} bytes`;
  if (Array.isArray(value)) return 'a list';
  return typeof value === 'object' ? 'an object' : `a ${typeof value}`;
}

/**
 * Formats a value for a message: objects as JSON, strings unchanged, up to 200 characters. Strings that look like numbers get quotes. Leaves
 * out secrets that were passed by mistake: invites, bytes, most of a key, and options such as `secretKey`.
 */
function shown(value: unknown): string {
  if (ArrayBuffer.isView(value)) return typeText(value);
  const hasQuotes = typeof value === 'string' && !Number.isNaN(Number(value));
  const text = typeof value === 'object' || hasQuotes ? jsonOf(value) : String(value);
  return shortened(text.replaceAll(INVITE, 'an invite').replaceAll(KEY, '$1…'));
}

function shortened(text: string): string {
  return text.length <= 200 ? text : `${text.slice(0, 200)}…`;
}

function jsonOf(value: unknown): string {
  try {
    return JSON.stringify(value, withoutSecret);
  } catch {
    return String(value);
  }
}

/** A replacer for `JSON.stringify`. It reads the property itself, because `value` is the result of `toJSON` for a `Buffer`. */
function withoutSecret(this: Record<string, unknown>, name: string, value: unknown): unknown {
  return SECRET_OPTION.test(name) || ArrayBuffer.isView(this[name]) ? typeText(this[name]) : value;
}

/** Converts a thrown value to an `Error`, as JavaScript can throw any value. */
export function toError(thrown: unknown): Error {
  // Programs copy the fields of responses to errors, so a message may be anything.
  if (thrown instanceof Error && typeof thrown.message === 'string') return thrown;
  try {
    return new Error(String(thrown), { cause: thrown });
  } catch {
    // Some objects cannot be converted to a string, such as those without a prototype.
    return new Error(`${typeText(thrown)} was thrown`, { cause: thrown });
  }
}
