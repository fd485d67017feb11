import {
  type Codec,
  concatInSlices,
  DecodeError,
  decodeCborInSlices,
  encodeCanonicalInSlices,
  requireEncoded,
  requireSpread,
  type Sliced,
} from '@mosaik/primitives';
import { SNAPSHOT_BYTES_MAX } from './snapshot.ts';

const LIMITS = {
  int64: 'number',
  maxBytes: SNAPSHOT_BYTES_MAX,
  // A datum may have 64 levels, and a state nests it further.
  maxDepth: 256,
  maxItems: 200_000_000,
  allowsAnyString: true,
} as const;
/** Number of entries that are added to a `Map` in a slice. */
const ENTRIES_PER_SLICE = 4_096;

/** First bytes of CBOR maps with up to 23 entries, and with a count of 1 to 8 further bytes (RFC 8949 §3). */
const MAP = { first: 0xa0, counted: 0xb8, last: 0xbb };
/** The bytes around the items of a CBOR array of indefinite length. */
const ARRAY = { start: Uint8Array.of(0x9f), end: Uint8Array.of(0xff) };

export interface SlicedCodec<State> {
  encode(state: State): Sliced<Uint8Array>;
  decode(bytes: Uint8Array): Sliced<State>;
}

/** Encodes equal states as equal bytes, regardless of the order of their keys. A state is restored as a `Map` if the initial one is a `Map`. */
export function canonicalCodec<State>(initial: () => State): SlicedCodec<State> {
  const isMap = (): boolean => initial() instanceof Map;
  return {
    *encode(state) {
      // Otherwise the first slices of a thousand views could run in one turn of the event loop.
      yield;
      return yield* encodeCanonicalInSlices(state, {
        maps: isMap() ? 'outermost' : 'none',
        bigints: 'tagged',
        maxDepth: LIMITS.maxDepth,
        allowsAnyString: true,
      });
    },
    *decode(bytes) {
      const state = yield* isMap() ? decodeMap(bytes) : decodeCborInSlices(bytes, LIMITS);
      removePrototypes(state, initial());
      return state as State;
    },
  };
}

/** Removes the prototypes of the objects that have none in the initial state. Otherwise a key such as `constructor` would exist after a restore. */
function removePrototypes(restored: unknown, initial: unknown): void {
  if (!hasFields(restored) || !hasFields(initial)) return;
  if (Object.getPrototypeOf(initial) === null && !Array.isArray(restored))
    Object.setPrototypeOf(restored, null);
  // `Object.keys` would create a string for each index of an array.
  for (const key of Array.isArray(initial) ? initial.keys() : Object.keys(initial))
    if (hasFields(initial[key]) && Object.hasOwn(restored, key))
      removePrototypes(restored[key], initial[key]);
}

function hasFields(value: unknown): value is Record<string | number, unknown> {
  return (
    typeof value === 'object' && value !== null && !(value instanceof Uint8Array || value instanceof Map)
  );
}

/** The decoder would return an object, whose keys cannot be listed in slices. So the map is read as an array of its keys and values. */
function* decodeMap(bytes: Uint8Array): Sliced<Map<unknown, unknown>> {
  const [head = 0] = bytes;
  if (head < MAP.first || head > MAP.last) throw new DecodeError('schema', 'the state is not a map');
  const entries = bytes.subarray(head < MAP.counted ? 1 : 1 + 2 ** (head - MAP.counted));
  const array = yield* concatInSlices([ARRAY.start, entries, ARRAY.end]);
  const items = (yield* decodeCborInSlices(array, LIMITS)) as readonly unknown[];
  const numbers: unknown[] = [];
  yield* forEachEntry(items, (key) => typeof key === 'string' || numbers.push(key));
  requireSpread(numbers, 0);
  const map = new Map<unknown, unknown>();
  yield* forEachEntry(items, (key, value) => map.set(key, value));
  return map;
}

function* forEachEntry(
  items: readonly unknown[],
  each: (key: unknown, value: unknown) => void,
): Sliced<void> {
  for (let index = 0; index < items.length; index += 2) {
    each(items[index], items[index + 1]);
    if ((index + 2) % (2 * ENTRIES_PER_SLICE) === 0) yield;
  }
}

/** The codec of an application is synchronous. Each call begins a new slice. */
export function inOneSlice<State>(codec: Codec<State>): SlicedCodec<State> {
  return {
    *encode(state) {
      yield;
      // The codec may reuse its memory while the later slices read the result.
      return new Uint8Array(requireEncoded(codec.encode(state)));
    },
    *decode(bytes) {
      yield;
      // The state may be a view of these bytes. The snapshot is still served to other nodes while the state changes.
      return codec.decode(new Uint8Array(bytes));
    },
  };
}
