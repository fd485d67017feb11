import { type Runtime, TimeSlices } from '@mosaik/primitives';

const SLICE = { ms: 10, resumed: 256, renewsAtOnce: true };

/** Limits the time that the calls of a node take in a turn of the event loop. The parts are separate, so that busy streams do not delay single calls. */
export interface CallBudgets {
  /** Received frames, with the handlers that they start and the callers that they continue. */
  readonly frames: TimeSlices;
  /** Calls that have waited in the queue of a handler. */
  readonly queued: TimeSlices;
  /** Creating and reading the messages of streams. */
  readonly messages: TimeSlices;
}

export function createBudgets(runtime: Runtime): CallBudgets {
  return {
    frames: new TimeSlices(runtime, SLICE),
    queued: new TimeSlices(runtime, SLICE),
    messages: new TimeSlices(runtime, SLICE),
  };
}
