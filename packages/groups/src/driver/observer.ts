import type { CatchUpNeed, ConfigurationInForce, Leadership, LogIndex, Message } from '@mosaik/raft';

/** Receives the events of a replica. All methods are called synchronously and must not throw. */
export interface ReplicaObserver {
  send(message: Message): void;
  /** Called just before the core's output is taken: the last opportunity to propose commands for it. */
  beforeOutput(): void;
  onLeadership(leadership: Leadership): void;
  onConfiguration(configuration: ConfigurationInForce): void;
  onCatchUp(need: CatchUpNeed): void;
  /** The state machine has applied all entries up to this index. */
  onApplied(index: LogIndex): void;
  /** The state was replaced by a snapshot. Outcomes of commands may have been skipped. */
  onRestored(index: LogIndex): void;
  /** The state machine has applied the index of these reads. */
  onReads(contexts: readonly number[]): void;
  onRefusedReads(contexts: readonly number[]): void;
  /** The replica has failed and stopped. No method is called after this one. */
  onFailed(error: Error): void;
}
