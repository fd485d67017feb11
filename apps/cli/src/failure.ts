import { AbortedError, CriteriaError, InvalidArgumentError, MosaikError, TimeoutError } from 'mosaik';
import { ExitCode } from './exit-code.ts';
import type { ProcessIo } from './io.ts';

/** An error that is reported to the user as one sentence, without a stack trace. */
export class Failure extends Error {
  override readonly name = 'Failure';
  readonly exitCode: ExitCode;
  /** What to do about it. */
  readonly hint: string | undefined;

  constructor(exitCode: ExitCode, message: string, options: ErrorOptions & { readonly hint?: string } = {}) {
    super(message, options);
    this.exitCode = exitCode;
    this.hint = options.hint;
  }
}

/** An invalid option, setting or file. */
export function usage(message: string, hint?: string): Failure {
  return new Failure(ExitCode.Usage, message, hint === undefined ? {} : { hint });
}

/** Converts an error to what the user sees. Returns undefined for unexpected errors, which are bugs. */
export function explain(thrown: unknown): Failure | undefined {
  if (thrown instanceof Failure) return thrown;
  if (thrown instanceof TimeoutError)
    return new Failure(ExitCode.TimedOut, thrown.message, { cause: thrown });
  if (thrown instanceof InvalidArgumentError || thrown instanceof CriteriaError) return usage(thrown.message);
  if (thrown instanceof AbortedError)
    return new Failure(ExitCode.Interrupted, thrown.message, { cause: thrown });
  if (thrown instanceof MosaikError) return new Failure(ExitCode.Failed, thrown.message, { cause: thrown });
  if (isSystemError(thrown)) return new Failure(ExitCode.Failed, thrown.message, { cause: thrown });
  return undefined;
}

/** Returns the exit code of a command that was interrupted. @throws the error of standard output, if that has interrupted it. */
export function interruptedCode({ interrupted }: Pick<ProcessIo, 'interrupted'>): ExitCode {
  if (isSystemError(interrupted.reason)) throw interrupted.reason;
  return ExitCode.Interrupted;
}

/** Whether an error comes from the operating system, such as a missing file or a port in use. Node sets `code` and `syscall` on these. */
function isSystemError(thrown: unknown): thrown is NodeJS.ErrnoException {
  return thrown instanceof Error && 'syscall' in thrown && 'code' in thrown;
}
