import type { CallerStats, WaitingCalls } from '@mosaik/functions';
import type { FunctionId, GroupId, PeerId, StreamId } from '@mosaik/primitives';

/** State of the channel between a producer and a consumer, as one of the two nodes sees it. */
export interface ChannelInspection {
  readonly peer: PeerId;
  readonly state: 'connecting' | 'live' | 'waiting';
  readonly datums: number;
  readonly bytes: number;
  readonly uptimeMs: number;
  readonly lagDatums: number;
  readonly lagBytes: number;
  readonly lastError?: string | undefined;
}

/** State of a producer and its consumers. */
export interface ProducerInspection {
  readonly stream: StreamId;
  readonly name: string;
  readonly datums: number;
  readonly bytes: number;
  readonly droppedTooSlow: number;
  readonly refused: number;
  readonly isOnline: boolean;
  readonly why: string;
  readonly consumers: readonly ChannelInspection[];
}

/** State of a consumer and its producers. */
export interface ConsumerInspection {
  readonly stream: StreamId;
  readonly name: string;
  readonly datums: number;
  readonly bytes: number;
  readonly gaps: number;
  readonly isOnline: boolean;
  readonly why: string;
  readonly producers: readonly ChannelInspection[];
}

/**
 * Number of durations in each bucket of a histogram since the node started, without the empty buckets at the end. `HISTOGRAM_BOUNDS` has the
 * highest duration of each bucket, in seconds. Undefined if nothing was measured, and for older nodes.
 */
export type Durations = readonly number[];

/** State of a group, as one of its members sees it. */
export interface GroupInspection {
  readonly group: GroupId;
  readonly durability: string;
  readonly role: string;
  readonly leader?: PeerId | undefined;
  readonly term: number;
  readonly lastIndex: number;
  readonly committed: number;
  readonly applied: number;
  readonly bonds: number;
  readonly voters: number;
  readonly learners: number;
  /** `ok`, or the code of the problem that keeps the group from working. */
  readonly reason: string;
  readonly why: string;
  /** What to do about the problem. Older nodes do not report it. */
  readonly remedy?: string;
  /** Durations of the commands of this member. */
  readonly durations?: Durations;
}

/** State of the handler of a function. */
export interface FunctionInspection {
  readonly function: FunctionId;
  readonly name: string;
  readonly running: number;
  readonly queued: number;
  readonly ended: number;
  readonly failed: number;
  readonly refused: number;
  /** Nodes that have called the function here. Older nodes do not report them. */
  readonly callers?: readonly CallerStats[];
  /** Durations of the calls that have run here. */
  readonly durations?: Durations;
}

/** State that a node reports on request, in addition to its catalog entry. */
export interface Inspection {
  readonly uptimeMs: number;
  /** The wall clock of the node, in ms since the Unix epoch. */
  readonly wallMs: number;
  /** Code of the node's own `why()`. */
  readonly reason: string;
  /** Text of the node's own `why()`. */
  readonly why: string;
  readonly producers: readonly ProducerInspection[];
  readonly consumers: readonly ConsumerInspection[];
  readonly groups: readonly GroupInspection[];
  /** Handlers of functions. Older nodes do not report them. */
  readonly functions?: readonly FunctionInspection[];
  /** Calls that wait for a handler, by function. Older nodes do not report them. */
  readonly waitingCalls?: readonly WaitingCalls[];
  /** Number of producers, consumers, groups and handlers that are not listed. Undefined if all are. */
  readonly omitted?: number;
}
