/**
 * `@mosaik/streams`: typed publish and subscribe without a broker. Producers are advertised in the catalog, and consumers on any node
 * find them, subscribe, and subscribe again after failures. Data of one producer arrives in order and exactly once. Data that is lost
 * is reported as a gap.
 */
import type { Streams, StreamsOptions } from './streams.ts';
import { StreamsNode } from './streams-node.ts';

export { StreamCode } from './codes.ts';
export { type CountedPeers, type PeerCondition, peerCondition } from './conditions/peer-condition.ts';
export type { OnlineWhen, When } from './conditions/when.ts';
export type {
  Consumer,
  ConsumerOptions,
  ConsumerStats,
  DatumRecord,
  Gap,
  InvalidDatum,
} from './consumer/consumer.ts';
export { isUnknownThere, NOT_IN_CATALOG, Refusals } from './consumer/refusals.ts';
export { CRITERIA_LIMITS, type Criteria, type FieldCriteria } from './criteria/criteria.ts';
export {
  type DatumDecoder,
  datumCodec,
  datumDecoder,
  requireStream,
  type StreamDefinition,
  type StreamDefinitionOptions,
  type StreamInput,
  type StreamOutput,
  stream,
} from './definition.ts';
export {
  CriteriaError,
  DatumRefusedError,
  FullError,
  JournalFailedError,
  OfflineError,
  ProducerClosedError,
  SendManyError,
  UnsentError,
} from './errors.ts';
export type { Journal } from './producer/journal.ts';
export type { Producer, ProducerOptions, ProducerPosition, ProducerStats } from './producer/producer.ts';
export { FairQueue, SourceQueue } from './reading/fair-queue.ts';
export { Reader } from './reading/reader.ts';
export { safeCall } from './safe-callback.ts';
export { LinkPool, type LinkPoolOptions } from './shared-link/link-pool.ts';
export { createLoopback, type Loopback, type LoopbackOptions } from './shared-link/loopback.ts';
export type { ChannelState, ChannelStats, ChannelView } from './stats.ts';
export type { Streams, StreamsOptions } from './streams.ts';
export type { Why } from './why.ts';
export type { Block, BlockDatum } from './wire/block.ts';
export { BlockCursor, scanBlock } from './wire/block-reader.ts';
export { BlockWriter, type BlockWriterOptions } from './wire/block-writer.ts';
export type { Epoch, Sequence } from './wire/messages.ts';

/** Creates the streams of a node, on top of its transport and its catalog. */
export function createStreams(options: StreamsOptions): Streams {
  return new StreamsNode(options);
}
