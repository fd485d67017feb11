import {
  compileLiteral,
  compileReader,
  compileWriter,
  type ReadRecord,
  type WriteRecord,
} from './record-code.ts';

/** Number of objects with the same keys after which a literal creates them. A peer cannot cause a compilation with a few bytes. */
const FREQUENT = 1_000;
/** Number of objects after which code is generated for their values. Compiling it takes as long as it saves with about 40,000 objects. */
const VERY_FREQUENT = 100_000;
/** Maximum number of keys for such code. Compiling it for 254 keys blocks the event loop for up to 45 ms. */
const COMPILED_KEYS_MAX = 64;
/** Number of shapes that the process remembers, and the maximum size of the keys of each. */
const SHAPES_MAX = 256;
const NAME_CHARACTERS_MAX = 4_096;

/** Recent shapes by their keys in JSON. Each block repeats its definitions. */
const shapes = new Map<string, RecordShape>();

/**
 * The keys of one definition, and the code that was generated for them. The checks of `process` keep the generator out of the code for
 * browsers. They follow those of the counters, because that global is a getter in Node.
 */
export class RecordShape {
  readonly keys: readonly string[];
  #read = 0;
  #written = 0;
  #reader: ReadRecord | undefined;
  #writer: WriteRecord | undefined;

  /** @param keys must not contain `__proto__`, which would set the prototype. */
  static of(keys: readonly string[]): RecordShape {
    const name = JSON.stringify(keys);
    const known = shapes.get(name);
    if (known !== undefined) return known;
    const shape = new RecordShape(keys);
    if (shapes.size === SHAPES_MAX) RecordShape.#makeRoom();
    if (name.length <= NAME_CHARACTERS_MAX) shapes.set(name, shape);
    return shape;
  }

  /** Objects with ids as keys cause many rare shapes. They must not displace the frequent ones. */
  static #makeRoom(): void {
    for (const [name, shape] of shapes) if (shape.#read + shape.#written < FREQUENT) shapes.delete(name);
    if (shapes.size > SHAPES_MAX / 2) shapes.clear();
  }

  private constructor(keys: readonly string[]) {
    this.keys = keys;
  }

  /** Counts an object that is read. Returns the generated code if it exists. */
  reader(): ReadRecord | undefined {
    if (this.#read === VERY_FREQUENT || typeof process === 'undefined') return this.#reader;
    if (++this.#read === FREQUENT) this.#reader = compileLiteral(this.keys);
    if (this.#read === VERY_FREQUENT && this.keys.length <= COMPILED_KEYS_MAX)
      this.#reader = compileReader(this.keys);
    return this.#reader;
  }

  /** Counts an object that is written. Returns the generated code if it exists. */
  writer(): WriteRecord | undefined {
    if (
      this.#written < VERY_FREQUENT &&
      typeof process !== 'undefined' &&
      ++this.#written === VERY_FREQUENT &&
      this.keys.length <= COMPILED_KEYS_MAX
    )
      this.#writer = compileWriter(this.keys);
    return this.#writer;
  }
}
