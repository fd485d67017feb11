import { internalized } from './text.ts';

/** Number of objects with the same keys after which their code is generated. A peer cannot cause a compilation with a few bytes. */
const OBJECTS_BEFORE_COMPILING = 1_000;
/** Number of shapes that the process remembers, and the maximum size of the keys of each. */
const SHAPES_MAX = 256;
const LITERAL_CHARACTERS_MAX = 2_048;

type ReadValue = () => unknown;
type CreateObject = (read: ReadValue) => Record<string, unknown>;

/** Recent shapes by their object literal. Each block repeats its definitions. */
const shapes = new Map<string, RecordShape>();
/** False in browsers, where an attempt could violate the Content-Security-Policy of the page. */
let mayCompile = globalThis.process?.versions?.node !== undefined;

/**
 * Creates the objects of one definition.
 *
 * Assigning computed keys takes about 140 ns per object once a process has seen several kinds of objects. An object literal takes 27 ns.
 */
export class RecordShape {
  readonly keys: readonly string[];
  readonly #literal: string;
  #created = 0;
  #compiled: CreateObject | undefined;

  /** @param keys must not contain `__proto__`, which would set the prototype. */
  static of(keys: readonly string[]): RecordShape {
    // A string in JSON is a string literal in JavaScript, so a key cannot become code.
    const literal = `{${keys.map((key) => `${JSON.stringify(key)}:read()`).join()}}`;
    const known = shapes.get(literal);
    if (known !== undefined) return known;
    const shape = new RecordShape(keys, literal);
    if (shapes.size === SHAPES_MAX) shapes.clear();
    if (literal.length <= LITERAL_CHARACTERS_MAX) shapes.set(literal, shape);
    return shape;
  }

  private constructor(keys: readonly string[], literal: string) {
    this.keys = keys.map(internalized);
    this.#literal = literal;
  }

  /** Creates an object. Calls `read` for the value of each key, in their order. */
  create(read: ReadValue): Record<string, unknown> {
    const compiled = this.#compiled;
    if (compiled !== undefined) return compiled(read);
    if (++this.#created === OBJECTS_BEFORE_COMPILING) this.#compiled = compile(this.#literal);
    const object: Record<string, unknown> = {};
    for (const key of this.keys) object[key] = read();
    return object;
  }
}

/** Returns undefined if the process does not allow generated code, as with Node's `--disallow-code-generation-from-strings`. */
function compile(literal: string): CreateObject | undefined {
  if (!mayCompile) return undefined;
  try {
    return new Function('read', `return ${literal};`) as CreateObject;
  } catch {
    mayCompile = false;
    return undefined;
  }
}
