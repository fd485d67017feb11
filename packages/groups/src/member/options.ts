import type { Claim, Discovery, PeerInfo } from '@mosaik/discovery';
import type { GroupId, Metrics, PeerId, Scope, Semaphore, TurnBudget } from '@mosaik/primitives';
import type { Storage } from '@mosaik/raft-log';
import type { StateMachine } from '@mosaik/state-machine';
import type { ConnectOptions } from '@mosaik/transport';
import type { BondedGroup, GroupBonds } from '../bonds/bond.ts';
import type { Writers } from '../bonds/writer-keys.ts';
import type { ConsensusSettings, GroupsTestOptions } from '../options.ts';
import type { Ticking } from '../ticker.ts';
import type { RefusalOf } from '../tickets.ts';

/** The configuration and services of a member. */
export interface MemberOptions {
  readonly id: GroupId;
  /** Name under which the catalog shows the group. */
  readonly name: string | undefined;
  readonly proofKey: Uint8Array;
  readonly writers: Writers;
  /** Whether this member may write now. Otherwise it sends no commands. */
  readonly mayWrite: () => boolean;
  /** Whether a peer has the tickets of a writer, or their check is pending. */
  readonly mayHaveWriterTicket: (peer: PeerInfo) => boolean;
  readonly self: PeerId;
  readonly scope: Scope;
  readonly metrics: Metrics;
  readonly settings: ConsensusSettings;
  /** Whether the user has set `founders`. */
  readonly hasChosenFounders: boolean;
  readonly machine: StateMachine;
  readonly storage: Storage;
  /** Undefined if every peer that has the key is accepted. */
  readonly refusalOf: RefusalOf | undefined;
  readonly rules: GroupsTestOptions['rules'];
  readonly watchCore: GroupsTestOptions['watchCore'];
  /** Starts to connect to the other members. */
  readonly bond: (group: BondedGroup) => GroupBonds;
  /** Pauses and resumes the ticks. Undefined until the member has started. */
  readonly ticking: () => Pick<Ticking, 'pause' | 'resume' | 'groupCount'> | undefined;
  /** Limits the groups of the node that begin to leave, or release their resources, in one turn of the event loop. */
  readonly leaves: TurnBudget;
  /** Limits the voters on disk that leave at the same time. */
  readonly handovers: Semaphore;
  /** Monotonic time at which the node began to join its first group, in ms. */
  readonly firstJoinAtMs: number;
  /** Monotonic time at which any group of the node last received a chunk of a snapshot, in ms. */
  readonly lastChunk: { atMs: number };
  /** Limits the entries that all groups of the node apply in one turn of the event loop. */
  readonly applying: TurnBudget;
  /** Limits the waiting queries that all groups of the node answer in one turn of the event loop. */
  readonly querying: TurnBudget;
  /** Time since which another process runs with this node's key, by the monotonic clock. Undefined if there is none. */
  readonly identityConflictSinceMs: () => number | undefined;
  readonly discovery: Pick<Discovery, 'catalog' | 'pendingCatalog' | 'stats' | 'wallNow' | 'watch'>;
  /** Connects to the node at an address. */
  readonly connect: (address: string, options: ConnectOptions) => Promise<unknown>;
  /** Measured round trip to a connected peer, in ms. */
  readonly rttMs: (peer: PeerId) => number | undefined;
  /** The tag of a peer, or of this node, that begins with `region:`. */
  readonly regionOf: (peer: PeerId) => string | undefined;
  /** Creates a claim to the right to found the group. `onChange` is called when the state of the claim changes. */
  readonly claim: (onChange: () => void) => Claim;
  /** Whether this member may only join the group, not found it. */
  readonly isBarred: () => boolean;
  /** Whether all groups of the node are being closed. This group may have to wait for its turn. */
  readonly isNodeClosing: () => boolean;
}

/** Number of election timeouts after which a command or read without a response may have been lost. */
export const WAIT_BUDGET = 2;

export type MemberState = 'opening' | 'running' | 'leaving' | 'closed' | 'failed';

/** Whether a member is an observer for as long as it runs. */
export function neverVotes({ settings, writers, machine }: MemberOptions): boolean {
  return !settings.mayVote || writers.keys?.maySign === false || machine.leadership === 'observer';
}
