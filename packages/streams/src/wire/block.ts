import type { KeyRecords } from '@mosaik/primitives';
import type { BufferLease } from '@mosaik/transport';
import type { Sequence } from './messages.ts';

/**
 * Encoded data of one producer with consecutive sequence numbers, in the form in which it is sent. A block is built once and sent to all
 * consumers that want all of it.
 *
 * Layout: `[kind] [first sequence] ( [skipped] [length] [datum] )* [skipped]? [trace contexts] [definitions] [length of definitions]`,
 * with numbers as varints, except for the last one, which has 2 bytes. `skipped` counts sequence numbers that did not match the consumer's criteria. Each
 * block of a subscription begins where the previous one ended, so that a consumer detects a missing block regardless of its criteria.
 *
 * The definitions contain the keys of objects that occur repeatedly in the data. No block needs those of another one. Most blocks have no
 * trace contexts, which are described in `trace-contexts.ts`.
 */
export interface Block {
  /** The whole message, including the byte for its kind. */
  readonly bytes: Uint8Array;
  readonly first: Sequence;
  /** The sequence number after the last one that this block covers. */
  readonly next: Sequence;
  /** Number of datums in the block. */
  readonly count: number;
  /** Encoded size of the data, without framing. */
  readonly dataBytes: number;
  /** Lease of the memory that contains the block. Everything that receives the block must be registered with it. */
  readonly lease?: BufferLease | undefined;
}

/** An encoded datum in its block. */
export interface BlockDatum {
  /** The whole block. */
  readonly bytes: Uint8Array;
  /** Offset at which the datum begins. */
  readonly start: number;
  /** Offset at which the datum ends. */
  readonly end: number;
  /** Encoded definitions of the block. */
  readonly definitions: Uint8Array;
  /** Encoded trace context of the datum, if it was sent within a sampled span. */
  readonly trace: Uint8Array | undefined;
  /**
   * Decoded definitions of the block.
   *
   * @throws {DecodeError} on the first access when they are malformed. They are empty afterwards.
   */
  readonly records: KeyRecords;
}

/** A datum that is copied into another block. */
export interface CopiedDatum extends Pick<BlockDatum, 'definitions' | 'trace'> {
  /** A view of the datum. */
  readonly encoded: Uint8Array;
}

/** A block is sealed when it reaches this size. It then fills one encrypted frame, whose cost hardly depends on its size. */
export const BLOCK_BYTES: number = 60 * 1024;

/** Size of the last field of a block, which contains the length of the definitions. */
export const DEFINITIONS_LENGTH_BYTES: number = 2;
/** Bit of the last field that marks a block with trace contexts. `RecordDefinitions` keeps the length smaller. */
export const TRACED: number = 0x8000;
