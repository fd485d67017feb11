/**
 * Limits of an encoding. Encoders and decoders have the same defaults, so that a receiver can decode everything that a sender can encode.
 */
export interface CodecLimits {
  /** Maximum size of the whole encoding, in bytes. Default 16 MiB. */
  readonly maxBytes?: number | undefined;
  /** Maximum nesting depth of arrays and maps, up to 512. Default 64. */
  readonly maxDepth?: number | undefined;
  /** Maximum number of items: values, keys, tags and containers. Default 1,000,000. */
  readonly maxItems?: number | undefined;
  /**
   * Whether a `Map` may have the key `__proto__`, and a `Map` or `Set` numbers whose hashes collide. Keys and other strings may then have lone
   * surrogates, too. Only for data from a trusted source, such as the snapshot of a state. Default false.
   */
  readonly allowsAnyKey?: boolean | undefined;
}

/** {@link CodecLimits} with their defaults. */
export interface CheckedLimits {
  readonly maxBytes: number;
  readonly maxDepth: number;
  readonly maxItems: number;
  readonly allowsAnyKey: boolean;
}

export const DEFAULT_MAX_DEPTH = 64;
const DEFAULT_MAX_BYTES = 16 * 1024 * 1024;
const DEFAULT_MAX_ITEMS = 1_000_000;
/** Highest value of `maxDepth`. Encoders and decoders are recursive, and this depth is far from exhausting any stack. */
const DEPTH_CEILING = 512;

export function checkedLimits({ maxBytes, maxDepth, maxItems, allowsAnyKey }: CodecLimits): CheckedLimits {
  return {
    maxBytes: maxBytes ?? DEFAULT_MAX_BYTES,
    maxDepth: Math.min(maxDepth ?? DEFAULT_MAX_DEPTH, DEPTH_CEILING),
    maxItems: maxItems ?? DEFAULT_MAX_ITEMS,
    allowsAnyKey: allowsAnyKey === true,
  };
}

/** Limits of a decoder. They are checked before memory is allocated. */
export interface DecodeLimits extends CodecLimits {
  /**
   * Type of decoded 64-bit integers. With `bigint`, all of them become bigints, even small ones. With `number`, values beyond 2^53 - 1 are
   * rejected; use it for the output of `encodeCanonical`, and for peers that encode all integers with 64 bits. Default `bigint`.
   */
  readonly int64?: 'bigint' | 'number' | undefined;
}

/** Options of {@link decodeCbor}. */
export interface DecodeOptions extends DecodeLimits {
  /**
   * Whether byte strings and typed arrays are copied. With false they are views of the input where possible, which is faster. The input
   * must then never be written again, and stays in memory as long as any of the views. With `small`, only the first 16 that have less than
   * a sixteenth of the input's size are copied. Default true.
   */
  readonly copyBytes?: boolean | 'small' | undefined;
  /** Whether strings may have lone surrogates, and objects a field `__proto__`. The field never sets the prototype. Default false. */
  readonly allowsAnyString?: boolean | undefined;
}

/** Options with their defaults. All objects have the same shape, whatever options were given. */
export interface DecodeSettings extends CheckedLimits {
  readonly isSafe: boolean;
  /** Share of the input from which a byte string is a view. */
  readonly viewShareMin: number;
  /** Number of copied byte strings after which all are views. Copying a thousand would triple the time of a datum. */
  readonly maxCopies: number;
  readonly allowsWtf8: boolean;
  readonly allowsProtoField: boolean;
}

export function limitsOf(options: DecodeOptions): DecodeSettings {
  const { viewShareMin, maxCopies } = copyRuleOf(options);
  return {
    ...checkedLimits(options),
    isSafe: options.int64 === 'number',
    viewShareMin,
    maxCopies,
    allowsWtf8: options.allowsAnyKey === true || options.allowsAnyString === true,
    allowsProtoField: options.allowsAnyString === true,
  };
}

function copyRuleOf({ copyBytes }: DecodeOptions): Pick<DecodeSettings, 'viewShareMin' | 'maxCopies'> {
  if (copyBytes === 'small') return { viewShareMin: 1 / 16, maxCopies: 16 };
  const limit = copyBytes === false ? 0 : Number.POSITIVE_INFINITY;
  return { viewShareMin: limit, maxCopies: limit };
}
