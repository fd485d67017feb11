import type { CallError } from '../errors.ts';
import type { OutgoingCall } from '../link/outgoing-call.ts';

/** Receives the result of a call. */
export interface CallOutput {
  /** A response arrived. The payload is undefined if only the end of the responses arrived. */
  readonly onResponse: (payload: Uint8Array | undefined, isLast: boolean) => void;
  /** The call has ended with an error. A promise is an error that the function declares. */
  readonly onError: (error: CallError | Promise<Error>) => void;
}

/** Sends a stream of requests to the handler that has accepted it. Rejects when the source fails or a request is invalid. */
export type RequestSender = (handler: OutgoingCall) => Promise<void>;
