import type { WriteRecord } from './record-code.ts';
import { RecordShape } from './record-shape.ts';

const isOwn = Object.prototype.hasOwnProperty;

/** The decoded definitions of a block, by their index. */
export type KeyRecords = readonly RecordShape[];

/** Limits of definitions. The index of a definition then has one byte, and the head of a record at most two. */
export const DEFINITIONS_MAX = 24;
export const KEYS_MAX = 254;
const KEY_CHARACTERS_MAX = 64;
/** Maximum encoded size of all definitions. */
const DEFINITIONS_BYTES_MAX = 32_767;
/** Maximum size of the head of a short list or string in CBOR. */
const LIST_HEAD_BYTES = 2;
/** Number of key lists that are compared with the keys of an object. */
const CANDIDATES_MAX = 64;

/** Number of objects in a block after which their shape is looked up. That takes as long as encoding several of them. */
const OBJECTS_BEFORE_LOOKUP = 16;

/** A list of keys that the records of a block refer to. */
export class RecordDefinition {
  readonly index: number;
  readonly keys: readonly string[];
  #objects = 0;
  #shape: RecordShape | undefined;

  constructor(index: number, keys: readonly string[]) {
    this.index = index;
    this.keys = keys;
  }

  /** Counts an object that is written. Returns the generated code if it exists. */
  writer(): WriteRecord | undefined {
    if (this.#shape === undefined && ++this.#objects === OBJECTS_BEFORE_LOOKUP)
      this.#shape = RecordShape.of(this.keys);
    return this.#shape?.writer();
  }
}

/** Keys of an object in their order. */
interface RecordCandidate {
  readonly keys: readonly string[];
  /** Undefined while only one object with these keys was encoded. */
  definition: RecordDefinition | undefined;
  /** Candidate of the object that followed the last time. */
  next: RecordCandidate | undefined;
}

/**
 * Collects the keys of objects that are encoded together, such as the data of a block. When keys occur for the second time, they get a
 * definition, and further objects contain only its index and their values.
 */
export class RecordDefinitions {
  readonly #candidates: RecordCandidate[] = [];
  readonly #defined: (readonly string[])[] = [];
  /** Maximum encoded size of the definitions so far. */
  #bytes = LIST_HEAD_BYTES;
  readonly #before: RecordCandidate = { keys: [], definition: undefined, next: undefined };
  /** Whether the next object is the first of its value. Unlike a change of `#last`, this needs no write barrier. */
  #isFirst = true;
  #last: RecordCandidate = this.#before;
  #markedCandidates = 0;
  #markedDefinitions = 0;

  /** Call this before each value. The objects of a value usually have the same keys as those of the previous one. */
  begin(): void {
    this.#isFirst = true;
  }

  /** Returns the definition for an object, or undefined if it has to be encoded with its keys. */
  definitionOf(object: object): RecordDefinition | undefined {
    const previous = this.#isFirst ? this.#before : this.#last;
    this.#isFirst = false;
    let found = previous.next;
    if (found === undefined || !hasKeys(object, found.keys)) {
      this.#last = previous;
      const keys = Object.keys(object);
      found = this.#candidates.find((candidate) => areEqual(candidate.keys, keys));
      if (found === undefined) return this.#add(keys);
      this.#last.next = found;
    }
    if (this.#last !== found) this.#last = found;
    if (found.definition === undefined && this.#defined.length < DEFINITIONS_MAX) this.#define(found);
    return found.definition;
  }

  #define(candidate: RecordCandidate): void {
    const bytes = this.#bytes + bytesMaxOf(candidate.keys);
    if (bytes > DEFINITIONS_BYTES_MAX) return;
    this.#bytes = bytes;
    candidate.definition = new RecordDefinition(this.#defined.push(candidate.keys) - 1, candidate.keys);
  }

  /** The keys of each definition so far. */
  get defined(): readonly (readonly string[])[] {
    return this.#defined;
  }

  /** Remembers the current state for {@link RecordDefinitions.undo}. */
  mark(): void {
    this.#markedCandidates = this.#candidates.length;
    this.#markedDefinitions = this.#defined.length;
  }

  /** Forgets the objects since the last call of {@link RecordDefinitions.mark}. Their encoded form must be discarded. */
  undo(): void {
    for (const keys of this.#defined.splice(this.#markedDefinitions)) this.#bytes -= bytesMaxOf(keys);
    this.#candidates.splice(this.#markedCandidates);
    for (const candidate of [this.#before, ...this.#candidates]) {
      candidate.next = undefined;
      if ((candidate.definition?.index ?? 0) >= this.#markedDefinitions) candidate.definition = undefined;
    }
  }

  clear(): void {
    this.#candidates.length = 0;
    this.#defined.length = 0;
    this.#bytes = LIST_HEAD_BYTES;
    this.#before.next = undefined;
    this.#last = this.#before;
  }

  #add(keys: readonly string[]): undefined {
    if (keys.length === 0 || keys.length > KEYS_MAX) return;
    if (this.#candidates.length === CANDIDATES_MAX && !this.#makeRoom()) return;
    if (!keys.every(isDefinable)) return;
    this.#last.next = { keys, definition: undefined, next: undefined };
    this.#last = this.#last.next;
    this.#candidates.push(this.#last);
  }

  /**
   * Forgets the keys that occurred only once in a large value, so that its further objects can still get definitions. The first half
   * stays, because it may occur again. Keys of earlier values are never forgotten, because `undo` could not restore them.
   */
  #makeRoom(): boolean {
    if (this.#markedCandidates > CANDIDATES_MAX / 2 || this.#defined.length === DEFINITIONS_MAX) return false;
    for (const candidate of [this.#before, ...this.#candidates]) candidate.next = undefined;
    const recent = this.#candidates.splice(CANDIDATES_MAX / 2);
    this.#candidates.push(...recent.filter(({ definition }) => definition !== undefined));
    return true;
  }
}

/** Maximum encoded size of a list of keys. A character takes up to 3 bytes in UTF-8. */
function bytesMaxOf(keys: readonly string[]): number {
  return keys.reduce((sum, { length }) => sum + LIST_HEAD_BYTES + 3 * length, LIST_HEAD_BYTES);
}

/** The encoder checks only the keys that it writes itself. An invalid key in a definition would invalidate all definitions. */
function isDefinable(key: string): boolean {
  return key.length <= KEY_CHARACTERS_MAX && key !== '__proto__' && key.isWellFormed();
}

/** Whether these are the own enumerable keys of an object. Unlike `Object.keys`, this loop creates no array. */
function hasKeys(object: object, keys: readonly string[]): boolean {
  let count = 0;
  for (const key in object) if (isOwn.call(object, key) && key !== keys[count++]) return false;
  return count === keys.length;
}

function areEqual(a: readonly string[], b: readonly string[]): boolean {
  const { length } = a;
  if (b.length !== length) return false;
  for (let index = 0; index < length; index++) if (a[index] !== b[index]) return false;
  return true;
}
