import type { PeerId } from '@mosaik/primitives';
import { FunctionCode } from '../codes.ts';
import type { CallErrorCode } from '../errors.ts';

/** A call ends when this many handlers have refused it, and have together received this many bytes for nothing. */
const HANDLERS_MAX = 4;
const BYTES_MAX = 1024 * 1024;

/** The handlers whose definition does not fit a call. Other handlers may have a newer one, for example during an upgrade. */
export class UnfitHandlers {
  /** The error with which the call ends unless another handler accepts it. */
  readonly errorCode: CallErrorCode;
  readonly reason: string;
  /** The code of each refusal. */
  readonly codes: Map<PeerId, number> = new Map();

  /** Takes the code and the reason of the first refusal. */
  constructor(code: number, reason: string) {
    this.errorCode = code === FunctionCode.Invalid ? 'ERR_CALL_INVALID' : 'ERR_CALL_MISMATCH';
    this.reason = reason;
  }

  areTooMany(requestBytes: number): boolean {
    return this.codes.size >= HANDLERS_MAX && this.codes.size * requestBytes > BYTES_MAX;
  }
}

/** Whether a refusal means that the definition of the handler does not fit the call. */
export function isUnfit(code: number): boolean {
  return code === FunctionCode.Invalid || code === FunctionCode.Mismatch;
}
