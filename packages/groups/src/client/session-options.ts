import type { Runtime } from '@mosaik/primitives';
import type { EncodedCommand, Outcome } from '@mosaik/state-machine/applier';

/** Encodes commands for the state machine version that the group currently applies. */
export interface CommandVersions {
  /** Undefined while this member does not know the version. No commands are sent then. */
  readonly active: number | undefined;
  /** Returns an error for a command that this version does not support. */
  encode(bytes: Uint8Array, version: number): EncodedCommand;
}

export interface SessionOptions {
  readonly runtime: Runtime;
  /**
   * Sends a record to the current leader. Returns false if no leader is known or there is no room. A record that was
   * accepted may still be lost.
   */
  readonly offer: (record: Uint8Array) => boolean;
  /** The outcome of a command, as far as this member has applied the log. */
  readonly outcomeOf: (session: number, sequence: number) => Outcome<unknown> | undefined;
  /** Size of the outcomes that each member stores for a session, in bytes. */
  readonly outcomeBytesOf: (session: number) => number;
  /** Whether each applied command has either reported its outcome, or was followed by a call of `restored`. */
  readonly hasAllOutcomes: () => boolean;
  /** Time without progress after which the session checks whether commands were lost, in ms. */
  readonly probeAfterMs: number;
  /** Longest time within which the group should apply the commands in flight, in ms. */
  readonly maxDelayMs: number;
  /** Default: only one version exists. */
  readonly versions?: CommandVersions | undefined;
  /** Receives the time from `submit` until a command was applied. One command at a time is measured, so that it costs nothing under load. */
  readonly onTimed?: ((durationMs: number) => void) | undefined;
}
