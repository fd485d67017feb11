import type { InFlightSet, PeerId } from '@mosaik/primitives';
import type { CallError } from '../errors.ts';
import type { OutgoingCall } from '../link/outgoing-call.ts';
import type { CallRoute } from './route.ts';

/** Receives the result of a call. */
export interface CallOutput {
  /** The call has chosen a handler. */
  readonly onHandler?: () => void;
  /** A response arrived. The payload is undefined if only the end of the responses arrived. */
  readonly onResponse: (payload: Uint8Array | undefined, isLast: boolean, handler: PeerId) => void;
  /** The call has ended with an error. A promise is an error that the function declares. */
  readonly onError: (error: CallError | Promise<Error>) => void;
}

/** Sends a stream of requests to the handler that has accepted it. Rejects when the source fails or a request is invalid. */
export type RequestSender = (handler: OutgoingCall) => Promise<void>;

/** Everything that a pending call is created with. */
export interface PendingCallOptions<Call> {
  readonly route: CallRoute;
  readonly request: Uint8Array | RequestSender;
  readonly output: CallOutput;
  /** Trace context of the call. */
  readonly trace: Uint8Array | undefined;
  readonly signal: AbortSignal | undefined;
  readonly timeoutMs: number;
  /** A handler that must not get the call. */
  readonly except: PeerId | undefined;
  /** The pending calls of this node, which the call leaves when it has ended. */
  readonly pending: InFlightSet<Call>;
}

/** Optional parts of a `CallError`. */
export interface ErrorDetails {
  readonly outcome?: CallError['outcome'];
  readonly cause?: unknown;
}
