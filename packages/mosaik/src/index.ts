/**
 * `mosaik`: processes that organise themselves into a distributed system without a broker or orchestrator. {@link Network.create} starts a
 * node. It discovers all other nodes ({@link Network.discovery}), exchanges typed streams with them ({@link Network.streams}), replicates state
 * machines ({@link Network.groups}) and data structures ({@link Network.collections}), calls functions of other nodes ({@link Network.functions}),
 * processes jobs ({@link Network.queues}), and replays retained streams ({@link Network.store}).
 */
import { createNetwork } from './create.ts';
import type { Network as NetworkNode, NetworkOptions } from './network.ts';

export type {
  CellChange,
  CloseCollectionOptions,
  Collection,
  CollectionDefinition,
  Collections,
  HeldLock,
  ListChange,
  MapChange,
  OpenCollectionOptions,
  PriorityQueueChange,
  SetChange,
  Transaction,
} from '@mosaik/collections';
export {
  cell,
  leader,
  list,
  lock,
  map,
  once,
  priorityQueue,
  set,
  space,
  ValueRefusedError,
} from '@mosaik/collections/definitions';
export {
  type Catalog,
  type Discovery,
  dns,
  type Finder,
  mdns,
  type PeerInfo,
  type Ticket,
} from '@mosaik/discovery';
export {
  type CallContext,
  CallError,
  type Caller,
  type CallOptions,
  FunctionError,
  type Functions,
  fn,
  type Handler,
  type HandlerOptions,
} from '@mosaik/functions';
export type {
  ApplyContext,
  Group,
  Groups,
  JoinOptions,
  ReadKey,
  StateMachine,
  WriteKey,
} from '@mosaik/groups';
export {
  CommandAbortedError,
  CommandFailedError,
  CommandRejectedError,
  Counter,
  GroupClosedError,
  GroupKey,
  GroupOverloadedError,
  groupKey,
  keyValue,
  machine,
  NoOp,
  ReadOnlyError,
  register,
  SessionExpiredError,
  StateNotRestorableError,
  writeKey,
} from '@mosaik/groups/definitions';
export {
  AbortedError,
  ClosedError,
  cborCodec,
  InvalidArgumentError,
  MosaikError,
  type PeerId,
  TimeoutError,
} from '@mosaik/primitives';
export {
  type ActiveJob,
  type JobContext,
  JobFailedError,
  type JobQueue,
  PermanentJobError,
  type Queues,
  queue,
} from '@mosaik/queues';
export {
  type Cursor,
  CursorError,
  LogReplacedError,
  OffsetAheadError,
  type Replay,
  type ReplayedDatum,
  type ReplayOptions,
  type Retained,
  type RetainOptions,
  type Store,
  type View,
  type ViewOptions,
} from '@mosaik/store';
export {
  type Consumer,
  type ConsumerOptions,
  type Criteria,
  CriteriaError,
  type DatumRecord,
  DatumRefusedError,
  FullError,
  type Gap,
  OfflineError,
  type Producer,
  ProducerClosedError,
  type ProducerOptions,
  SendManyError,
  type StreamDefinition,
  type Streams,
  stream,
  type Why,
} from '@mosaik/streams';
export { type Address, NotAdmittedError, PeerUnreachableError } from '@mosaik/transport';
export { formatInvite, type Invite, isInvite, parseInvite } from './invite.ts';
export { NotJoinedError } from './joining.ts';
export type { NetworkOptions } from './network.ts';
export { type Preset, presets } from './presets.ts';
export { type ProcessOnceOptions, processOnce } from './process-once.ts';
export type { AnyStorage } from './storage/any-storage.ts';
export { memory } from './storage/memory.ts';

/** A node of a mosaik network, created by `Network.create`. */
export type Network = NetworkNode;

/** Creates nodes. */
export const Network: {
  /** Starts a node and joins a network, see {@link createNetwork}. */
  readonly create: (nameOrInvite: string, options?: NetworkOptions) => Promise<NetworkNode>;
} = { create: createNetwork };
