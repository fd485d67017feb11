import type { Runtime } from '@mosaik/primitives';
import type { ConfigurationInForce, Leadership, LogIndex, MemberId } from '@mosaik/raft';
import type { StateMachine } from '@mosaik/state-machine';
import type { ApplyObserver } from '@mosaik/state-machine/applier';
import type { ConsensusSettings } from '../../options.ts';
import type { GroupMessage } from '../../wire/messages.ts';
import type { MemberOptions, MemberState } from '../options.ts';
import type { Peers } from '../peers.ts';

/** The services that an incarnation uses from its member. All methods are called synchronously. */
export interface IncarnationHost {
  readonly runtime: Runtime;
  readonly peers: Peers;
  readonly settings: ConsensusSettings;
  readonly machine: StateMachine;
  readonly options: Pick<
    MemberOptions,
    'discovery' | 'rttMs' | 'regionOf' | 'watchCore' | 'rules' | 'lastChunk' | 'applying'
  >;
  readonly state: MemberState;
  readonly startup: { readonly isCaughtUp: boolean };
  readonly applyObserver: ApplyObserver<unknown>;
  /** Whether the log of the member is lost when its process ends, together with its vote. */
  isEphemeral(): boolean;
  send(to: MemberId, message: GroupMessage): boolean;
  /** Called before output is processed, to request pending strong reads. */
  beforeOutput(): void;
  onLeadership(leadership: Leadership): void;
  onConfiguration(configuration: ConfigurationInForce): void;
  onApplied(index: LogIndex): void;
  onRestored(): void;
  onReads(contexts: readonly number[]): void;
  onRefusedReads(contexts: readonly number[]): void;
  /** Called when the status that this member sends to others has changed. */
  onStatusChanged(): void;
  onFailed(error: Error): void;
}
