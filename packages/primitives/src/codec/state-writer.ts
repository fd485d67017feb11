import { freeMemory } from '../memory.ts';
import type { Sliced } from '../slices.ts';
import { itemsIn } from './arrays.ts';
import { CborWriter } from './cbor-writer.ts';
import { cborEncoder } from './encode.ts';
import { ARRAY, BYTES, FALSE, MAP, NULL, TAG, TRUE, UNDEFINED } from './head.ts';
import {
  containerFlaw,
  DEPTH_MAX,
  errorOf,
  type Flaw,
  flaw,
  isShareable,
  LosslessCheck,
  propertyFlaw,
  requireRestorable,
  SECOND_REFERENCE,
} from './lossless.ts';
import { SeenObjects } from './seen-objects.ts';
import { Tag, typedArrayTag } from './tags.ts';

/** Length from which a string within an object is encoded later. */
const DEFERRED_CHARACTERS = 128;
/** Number of objects after which further items are not searched for getters. That search takes four times as long as the rest. */
const EXAMINED_OBJECTS = 10_000;
/** After a large item, further items are counted first, up to this multiple of its limit. Encoding a large item is wasted time. */
const COUNTED_FIRST = 4;
/** Number of containers around an item in a piece. Its decoder has the same limit of the depth as the state. */
const PIECE_DEPTH = 2;
/** More values than a key can have. Fractions of a value are still exact. */
const KEY_VALUES_MAX = 2 ** 40;
/** Number of keys by which an error describes an object. */
const DESCRIBED_KEYS = 8;

/** Measures the parts of a state in values. */
export interface StateCounter {
  /** Returns the keys of an object, including those that are not enumerable. */
  keysOf(object: object): readonly string[];
  /** Subtracts the number of values in `value` from a budget. Only strings and typed arrays may count as more than one, besides their content. */
  budgetAfter(value: unknown, budget: number): number;
}

/**
 * Reads the items of a large state for a snapshot. Commands wait meanwhile, so one pass counts, checks and encodes an item, and all work that
 * does not need the state is left for later: long strings, items that are no objects, and the search for second references.
 *
 * It accepts what `requireRestorable` accepts, and writes the same CBOR as `cborEncoder` with `allowsAnyKey`. All methods throw an
 * `EncodeError` without a path for other values. The writer cannot be used afterwards.
 */
export class StateWriter {
  /** Number of items that were added since the last {@link StateWriter.take}. */
  size = 0;
  readonly #counter: StateCounter;
  readonly #largeValues: number;
  readonly #encode = cborEncoder({ maxBytes: Number.MAX_SAFE_INTEGER, allowsAnyKey: true }).encode;
  readonly #leafCheck = new LosslessCheck(() => true);
  readonly #seen = new SeenObjects();
  readonly #out = new CborWriter();
  /** All pieces share this memory. During a full garbage collection of a large heap, each allocation takes up to 10 ms. */
  readonly #completed = new CborWriter();
  /** Values that cannot change, and the offsets in `#out` at which their CBOR is missing. Leading offsets of 0 are omitted. */
  #deferred: unknown[] = [];
  #offsets: number[] = [];
  /** Lengths of `#out` and `#deferred` after the last item. */
  #endOfBytes = 0;
  #endOfDeferred = 0;
  /** The objects in the current key or item, the hashes of their content, and their numbers of values. */
  readonly #objects: object[] = [];
  readonly #hashes: number[] = [];
  readonly #sizes: number[] = [];
  #objectCount = 0;
  #earlierObjects = 0;
  /** Number of further values at which the current item is large. */
  #left = 0;
  /** Depth of the deepest container in the current key and item. */
  #deepest = 0;
  /** Number of further values that are counted before they are encoded. */
  #countedFirst = 0;

  /** @param largeValues number of values from which {@link StateWriter.add} refuses an object. */
  constructor(counter: StateCounter, largeValues: number) {
    this.#counter = counter;
    this.#largeValues = largeValues;
  }

  /** Whether one of the items or keys since the last {@link StateWriter.take} is an object. */
  get hasObjects(): boolean {
    return this.#out.end > 0;
  }

  /** Adds the key of the next item. */
  addKey(key: unknown, depth: number): void {
    // A key cannot be divided, and its second references would only be detected at its end.
    if (this.#isLarge(key)) requireRestorable(key);
    this.#left = KEY_VALUES_MAX;
    this.#write(key, depth);
    this.#rememberObjects();
  }

  /**
   * Adds an item.
   *
   * @returns its number of values, or undefined if it is a large object. Neither the item nor its key is added then.
   */
  add(item: unknown, depth: number): number | undefined {
    this.#left = this.#largeValues;
    if (this.#countedFirst > 0 && this.#isLarge(item)) this.#left = 0;
    else this.#write(item, depth);
    if (this.#left <= 0 && typeof item === 'object') {
      this.#discardItem();
      return undefined;
    }
    requireDepth(this.#deepest - depth + PIECE_DEPTH);
    this.#rememberObjects();
    const values = this.#largeValues - this.#left;
    this.#countedFirst -= values;
    this.#deepest = 0;
    this.#endOfBytes = this.#out.end;
    this.#endOfDeferred = this.#deferred.length;
    this.size++;
    return values;
  }

  /** Checks a large object without its content, which the caller adds in parts. */
  addLarge(large: object, depth: number): void {
    this.#countedFirst = COUNTED_FIRST * this.#largeValues;
    requireDepth(depth);
    requireNo(ArrayBuffer.isView(large) ? this.#leafCheck.flawIn(large, depth) : containerFlaw(large));
    if (!this.#seen.addLarge(large) && !isShareable(large)) requireNo(flaw(SECOND_REFERENCE));
  }

  /** Checks a property of a large object without its value. Call it for all keys of {@link StateCounter.keysOf}. */
  requireProperty(object: object, name: string): void {
    requireKey(name);
    requireNo(propertyFlaw(object, name));
  }

  /**
   * Removes the items. They no longer depend on the state.
   *
   * @returns a function that may be called once. It returns `head`, followed by the CBOR of a `Map` or array with the items. The next such
   * function overwrites these bytes.
   */
  take(head: Uint8Array, hasKeys: boolean): () => Uint8Array {
    const [bytes, deferred, offsets, size] = [this.#out.slice(0), this.#deferred, this.#offsets, this.size];
    this.#out.seek(0);
    [this.#deferred, this.#offsets] = [[], []];
    this.size = this.#endOfBytes = this.#endOfDeferred = 0;
    return () => {
      const out = this.#completed;
      out.seek(0);
      out.raw(head);
      if (hasKeys) out.head(TAG, Tag.Map);
      out.head(hasKeys ? MAP : ARRAY, size);
      const leading = deferred.length - offsets.length;
      let start = 0;
      for (const [at, value] of deferred.entries()) {
        const end = at < leading ? 0 : (offsets[at - leading] as number);
        if (end > start) out.span({ bytes, start, end });
        start = end;
        this.#writeDeferred(value);
      }
      out.span({ bytes, start, end: bytes.length });
      freeMemory(bytes);
      return out.bytes.subarray(0, out.end);
    };
  }

  /** Searches all keys and items for second references. Run it after the last item, when the state may change again. */
  *requireDistinct(): Sliced<void> {
    const repeated = yield* this.#seen.findRepeated();
    if (repeated !== undefined) requireNo(flaw(`${SECOND_REFERENCE} (${describe(repeated)})`));
  }

  #isLarge(value: unknown): boolean {
    return typeof value === 'object' && this.#counter.budgetAfter(value, this.#largeValues) <= 0;
  }

  #discardItem(): void {
    const added = this.#deferred.length - this.#endOfDeferred;
    this.#out.seek(this.#endOfBytes);
    this.#deferred.length = this.#endOfDeferred;
    this.#offsets.length = Math.max(0, this.#offsets.length - added);
    this.#objectCount = this.#deepest = 0;
  }

  #writeDeferred(value: unknown): void {
    const out = this.#completed;
    if (typeof value === 'number') out.number(value);
    else if (typeof value !== 'string' || !out.text(value)) out.raw(this.#encode(value));
  }

  #rememberObjects(): void {
    for (let at = 0; at < this.#objectCount; at++) {
      const object = this.#objects[at] as object;
      if (
        !isShareable(object) &&
        !this.#seen.add(object, this.#hashes[at] as number, this.#sizes[at] as number)
      )
        requireNo(flaw(SECOND_REFERENCE));
    }
    this.#earlierObjects += this.#objectCount;
    this.#objectCount = 0;
  }

  #write(value: unknown, depth: number): void {
    if (typeof value === 'object' && value !== null) this.#object(value, depth);
    else this.#immutable(value);
  }

  /** Writes a part of an object. Returns a hash of it, as the following methods do. */
  #value(value: unknown, depth: number): number {
    if (typeof value === 'number') {
      this.#left--;
      this.#out.number(value);
      return (value * 1_000) | 0;
    }
    if (typeof value === 'string') {
      const { length } = value;
      this.#left = this.#counter.budgetAfter(value, this.#left);
      if (length < DEFERRED_CHARACTERS && this.#out.text(value))
        return length + (value.charCodeAt(length >>> 1) << 8) + (value.charCodeAt(length - 1) << 16);
      // Reading a character would copy a string that was built by concatenation.
      this.#defer(value);
      return length;
    }
    if (value === undefined || value === null || typeof value === 'boolean') {
      this.#left--;
      this.#out.byte(headOf(value));
    } else if (typeof value === 'object') return this.#object(value, depth);
    else this.#immutable(value);
    return 0;
  }

  #immutable(value: unknown): void {
    requireNo(this.#leafCheck.flawIn(value, 0));
    this.#left = this.#counter.budgetAfter(value, this.#left);
    this.#defer(value);
  }

  #defer(value: unknown): void {
    this.#deferred.push(value);
    if (this.#out.end > 0) this.#offsets.push(this.#out.end);
  }

  #object(value: object, depth: number): number {
    requireDepth(depth);
    const left = this.#left;
    const isLeaf = ArrayBuffer.isView(value) || value instanceof Date;
    const hash = isLeaf ? this.#leaf(value) : this.#container(value, depth);
    this.#objects[this.#objectCount] = value;
    this.#sizes[this.#objectCount] = left - this.#left;
    this.#hashes[this.#objectCount++] = hash;
    return hash;
  }

  #leaf(value: ArrayBufferView | Date): number {
    requireNo(this.#leafCheck.flawIn(value, 0));
    const out = this.#out;
    if (value instanceof Date) {
      this.#left--;
      out.head(TAG, Tag.Date);
      out.number(value.getTime() / 1000);
      return value.getTime() | 0;
    }
    this.#left = this.#counter.budgetAfter(value, this.#left);
    if (this.#left <= 0) return 0;
    const tag = value instanceof Uint8Array ? undefined : typedArrayTag(value);
    if (tag !== undefined) out.head(TAG, tag);
    const bytes =
      value instanceof Uint8Array ? value : new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
    out.head(BYTES, bytes.length);
    out.raw(bytes);
    return mix(mix(bytes[0] ?? 0, bytes[bytes.length >>> 1] ?? 0), bytes[bytes.length - 1] ?? 0);
  }

  #container(value: object, depth: number): number {
    this.#left--;
    if (depth > this.#deepest) this.#deepest = depth;
    const isArray = Array.isArray(value);
    if (!(isArray || value instanceof Map || value instanceof Set)) return this.#fields(value, depth + 1);
    requireNo(containerFlaw(value));
    return isArray ? this.#array(value, depth + 1) : this.#collection(value, depth + 1);
  }

  #fields(object: object, depth: number): number {
    const names = this.#counter.keysOf(object);
    // The check and the loop would list all keys of a large object again.
    if (names.length >= this.#left) this.#left = 0;
    if (this.#left <= 0) return 0;
    requireNo(containerFlaw(object));
    if (this.#earlierObjects < EXAMINED_OBJECTS)
      for (const name of names) requireNo(propertyFlaw(object, name));
    this.#out.head(MAP, names.length);
    let hash = 0;
    let written = 0;
    for (const key in object) {
      if (key !== names[written]) continue;
      requireKey(key);
      if (!this.#out.text(key)) this.#defer(key);
      hash = mix(hash, this.#value((object as Record<string, unknown>)[key], depth));
      if (this.#left <= 0) return 0;
      written++;
    }
    if (written !== names.length) requireNo(flaw('a property that is not enumerable'));
    return hash;
  }

  #array(items: readonly unknown[], depth: number): number {
    const { length } = items;
    this.#out.head(ARRAY, length);
    let hash = length;
    let written = 0;
    for (const item of itemsIn(items)) {
      if (item === undefined && !(written in items)) requireNo(flaw('an empty array slot'));
      hash = mix(hash, this.#value(item, depth));
      if (this.#left <= 0) return 0;
      written++;
    }
    requireUnchanged(length, written);
    return hash;
  }

  #collection(collection: ReadonlyMap<unknown, unknown> | ReadonlySet<unknown>, depth: number): number {
    const [{ size }, isMap] = [collection, collection instanceof Map];
    this.#out.head(TAG, isMap ? Tag.Map : Tag.Set);
    this.#out.head(isMap ? MAP : ARRAY, size);
    let hash = size;
    let written = 0;
    for (const [key, item] of collection.entries()) {
      if (isMap) hash = mix(hash, this.#value(key, depth));
      hash = mix(hash, this.#value(item, depth));
      if (this.#left <= 0) return 0;
      written++;
    }
    requireUnchanged(size, written);
    return hash;
  }
}

function headOf(value: boolean | null | undefined): number {
  if (value === undefined) return UNDEFINED;
  if (value === null) return NULL;
  return value ? TRUE : FALSE;
}

/** Describes an object that may no longer be in the state, so that its path is unknown. */
function describe(object: object): string {
  if (Object.getPrototypeOf(object) !== Object.prototype) return `of the type ${object.constructor?.name}`;
  return `with the keys ${JSON.stringify(Object.keys(object).slice(0, DESCRIBED_KEYS))}`;
}

function mix(hash: number, part: number): number {
  return (Math.imul(hash, 31) + part) | 0;
}

function requireNo(found: Flaw | undefined): void {
  if (found !== undefined) throw errorOf({ what: found.what, path: [] });
}

function requireDepth(depth: number): void {
  if (depth >= DEPTH_MAX) requireNo(flaw('a cycle, or nesting this deep,'));
}

function requireKey(name: string): void {
  if (name === '__proto__') requireNo(flaw('the key __proto__'));
}

/** The size of a container is written before its items. */
function requireUnchanged(size: number, written: number): void {
  if (size !== written) requireNo(flaw('a container that a getter changes'));
}
