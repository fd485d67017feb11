/** Codes with which a handler ends a call that has no result. */
export const FunctionCode = {
  /** The queue of the handler is slow, and another handler may have room. The call has not run. */
  Returned: 50307,
  /** The request cannot be decoded, or its schema rejects it. The call has not run. */
  Invalid: 50400,
  /** `requireIf` or the ticket rules of the handler reject this node. The call has not run. */
  NotAllowed: 50403,
  /** This node does not handle the function. The call has not run. */
  NotFound: 50404,
  /** The deadline of the call passed before it could run. */
  Timeout: 50408,
  /** The caller's definition of the function has another `stream` than that of the handler. The call has not run. */
  Mismatch: 50409,
  /** The handler has no capacity: `maxConcurrent` calls run, and its queue is full. The call has not run. */
  Overloaded: 50429,
  /** The handler threw an error that the function declares. */
  Thrown: 50422,
  /** The handler threw another error, or returned an invalid response. */
  Failed: 50500,
  /** The handler was closed while it ran the call. */
  Interrupted: 50502,
  /** The handler is closing. The call has not run. */
  Closing: 50503,
} as const;
