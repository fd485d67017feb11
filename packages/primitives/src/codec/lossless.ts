import { itemsIn } from './arrays.ts';
import { EncodeError, stepOfKey } from './errors.ts';
import { SeenObjects } from './seen-objects.ts';
import { BIGNUM_END, typedArrayTag } from './tags.ts';

/** Maximum depth, which is the highest that `encodeCbor` allows. A cycle exceeds it. */
const DEPTH_MAX = 512;
const BIGNUM_MIN = -BIGNUM_END;
/**
 * Number of objects in a state whose properties are examined individually. This takes four times as long as the rest of the check, and
 * further objects are mostly of the same kinds.
 */
const EXAMINED_OBJECTS_MAX = 10_000;
/** Maximum length of arrays that are examined for named properties, such as those of a `RegExpMatchArray`. */
const EXAMINED_LENGTH_MAX = 100;

/** The first part of a value that would not be restored unchanged. The path is collected from the inside out. */
interface Flaw {
  readonly what: string;
  readonly path: (string | number)[];
}

/**
 * Checks that `encodeCbor` and `decodeCbor` preserve a value, so that the receiver gets what the sender has.
 *
 * Differences that the receiver cannot notice are allowed: getters become their values, a `Buffer` becomes a `Uint8Array`, an object that
 * occurs twice becomes two objects, and all objects get the usual prototype.
 *
 * @throws {EncodeError} with the path to a class instance, function, symbol, empty array slot, lone surrogate or similar value.
 */
export function requireLossless(value: unknown): void {
  const flaw = new LosslessCheck().flawIn(value, 0);
  if (flaw !== undefined) throw errorOf(flaw);
}

/**
 * Checks that a program can continue with the decoded value exactly as with the original. It also rejects the differences that
 * {@link requireLossless} allows. It accepts lone surrogates, because the value must be encoded and decoded with `allowsAnyKey`.
 *
 * @returns the number of values in `state`.
 * @throws {EncodeError} with the path to the first value that would not be restored unchanged.
 */
export function requireRestorable(state: unknown): number {
  const check = new LosslessCheck(new SeenObjects());
  const flaw = check.flawIn(state, 0);
  if (flaw !== undefined) throw errorOf(flaw);
  return check.count;
}

/** Makes the same checks as {@link requireRestorable} for the parts of one large value, so that other events can run in between. */
export class RestorableParts {
  readonly #check = new LosslessCheck(new SeenObjects());

  /** Whether a container can be restored, apart from its keys and its content. */
  acceptsContainer(container: object, depth: number): boolean {
    return this.#check.flawInContainer(container, depth) === undefined;
  }

  /** Whether a property of an accepted object can be restored, apart from its value. Call it for all names, including those that are not enumerable. */
  acceptsProperty(object: object, name: string): boolean {
    return name !== '__proto__' && propertyFlaw(object, name) === undefined;
  }

  /** Whether a value can be restored with its content. */
  accepts(value: unknown, depth: number): boolean {
    return this.#check.flawIn(value, depth) === undefined;
  }
}

function errorOf({ what, path }: Flaw): EncodeError {
  return new EncodeError(`${what} does not survive encoding; use plain data`, path.reverse());
}

class LosslessCheck {
  /** Number of values checked so far. */
  count = 0;
  /** Objects checked so far. Undefined when a message is checked, not a state. */
  readonly #seen: SeenObjects | undefined;

  constructor(seen?: SeenObjects) {
    this.#seen = seen;
  }

  flawIn(value: unknown, depth: number): Flaw | undefined {
    this.count++;
    switch (typeof value) {
      case 'string':
        return this.#seen !== undefined || value.isWellFormed()
          ? undefined
          : flaw('text with a lone surrogate');
      case 'object':
        return value === null ? undefined : this.#flawInObject(value, depth);
      case 'bigint':
        return value < BIGNUM_END && value >= BIGNUM_MIN ? undefined : flaw('a bigint of this size');
      case 'function':
      case 'symbol':
        return flaw(`a ${typeof value}`);
      default:
        return undefined;
    }
  }

  #flawInObject(value: object, depth: number): Flaw | undefined {
    if (depth >= DEPTH_MAX) return flaw('a cycle, or nesting this deep,');
    if (isRepeated(value, this.#seen?.add(value))) return flaw(SECOND_REFERENCE);
    const prototype: unknown = Object.getPrototypeOf(value);
    if (prototype === Object.prototype || isPlainPrototype(prototype)) {
      if (prototype === null && this.#seen !== undefined) return flaw('an object without a prototype');
      return this.#flawInFields(value, depth);
    }
    // The prototype of arrays is itself an array, also in another realm such as that of Jest. The prototype of a subclass is not.
    if (Array.isArray(value) && Array.isArray(prototype)) return this.#flawInArray(value, depth);
    if (hasIgnoredFields(value, prototype)) return flaw(IGNORED_FIELDS);
    if (prototype === Map.prototype) return this.#flawInMap(value as Map<unknown, unknown>, depth);
    if (prototype === Set.prototype) return this.#flawInItems([...(value as Set<unknown>)], depth);
    if (prototype === Date.prototype || this.#isBytes(value, prototype)) return undefined;
    return flaw(`an instance of ${value.constructor?.name || 'a class without a name'}`);
  }

  /** Checks an object, array, `Map` or `Set` without its content. */
  flawInContainer(value: object, depth: number): Flaw | undefined {
    if (depth >= DEPTH_MAX) return flaw('a cycle, or nesting this deep,');
    if (isRepeated(value, this.#seen?.addLarge(value))) return flaw(SECOND_REFERENCE);
    const prototype: unknown = Object.getPrototypeOf(value);
    if (hasIgnoredFields(value, prototype)) return flaw(IGNORED_FIELDS);
    if (Array.isArray(prototype) || prototype === Map.prototype || prototype === Set.prototype)
      return undefined;
    const isPlain = prototype !== null && isPlainPrototype(prototype);
    return isPlain ? symbolFlaw(value) : flaw('an instance of a class');
  }

  #isBytes(value: object, prototype: unknown): boolean {
    if (!ArrayBuffer.isView(value)) return false;
    if (value instanceof Uint8Array) return this.#seen === undefined || prototype === Uint8Array.prototype;
    return typedArrayTag(value) !== undefined;
  }

  #flawInFields(value: object, depth: number): Flaw | undefined {
    const hidden = this.#hiddenIn(value);
    if (hidden !== undefined) return hidden;
    for (const key in value) {
      const refused = this.#seen === undefined || key === '__proto__' ? keyFlaw(key) : undefined;
      const found = refused ?? this.flawIn((value as Record<string, unknown>)[key], depth + 1);
      if (found !== undefined) return at(key, found);
    }
    return undefined;
  }

  /** Finds a property that the encoder would ignore. */
  #hiddenIn(value: object): Flaw | undefined {
    const symbol = symbolFlaw(value);
    if (symbol !== undefined || this.#seen === undefined || this.#seen.size > EXAMINED_OBJECTS_MAX)
      return symbol;
    for (const name of Object.getOwnPropertyNames(value)) {
      const found = propertyFlaw(value, name);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  #flawInArray(items: readonly unknown[], depth: number): Flaw | undefined {
    const named = items.length > EXAMINED_LENGTH_MAX ? undefined : Object.keys(items)[items.length];
    if (named !== undefined) return at(named, flaw('a named property of an array'));
    return this.#flawInItems(items, depth);
  }

  #flawInItems(items: readonly unknown[], depth: number): Flaw | undefined {
    let index = -1;
    for (const item of itemsIn(items)) {
      index++;
      if (typeof item === 'number') {
        this.count++;
        continue;
      }
      const isEmpty = item === undefined && !(index in items);
      const found = isEmpty ? flaw('an empty array slot') : this.flawIn(item, depth + 1);
      if (found !== undefined) return at(index, found);
    }
    return undefined;
  }

  #flawInMap(map: ReadonlyMap<unknown, unknown>, depth: number): Flaw | undefined {
    for (const [key, value] of map) {
      const refused = this.#seen === undefined ? keyFlaw(key) : undefined;
      const found = refused ?? this.flawIn(key, depth + 1) ?? this.flawIn(value, depth + 1);
      if (found !== undefined) return at(stepOfKey(key), found);
    }
    return undefined;
  }
}

const WITHOUT_FIELDS: ReadonlySet<unknown> = new Set([Map.prototype, Set.prototype, Date.prototype]);
const IGNORED_FIELDS = 'a Map, Set or Date with a property';
const SECOND_REFERENCE = 'a second reference to the same object';

/** Whether an object occurs a second time. Frozen objects may, except those that can still change. */
function isRepeated(value: object, isNew: boolean | undefined): boolean {
  return isNew === false && (!Object.isFrozen(value) || WITHOUT_FIELDS.has(Object.getPrototypeOf(value)));
}

/** Detects mistakes such as `map[key] = value`. The encoder would omit that property. */
function hasIgnoredFields(value: object, prototype: unknown): boolean {
  return WITHOUT_FIELDS.has(prototype) && Object.keys(value).length > 0;
}

/** Also accepts the prototype of plain objects from another realm, such as a `vm` context. */
function isPlainPrototype(prototype: unknown): boolean {
  if (prototype === null || prototype === Object.prototype) return true;
  return Object.getPrototypeOf(prototype) === null && Object.keys(prototype as object).length === 0;
}

function symbolFlaw(object: object): Flaw | undefined {
  const [symbol] = Object.getOwnPropertySymbols(object);
  return symbol === undefined ? undefined : at(String(symbol), flaw('a property with a symbol as its key'));
}

function propertyFlaw(object: object, name: string): Flaw | undefined {
  const property = Object.getOwnPropertyDescriptor(object, name);
  if (property?.get !== undefined || property?.set !== undefined) return at(name, flaw('a getter or setter'));
  return property?.enumerable === false ? at(name, flaw('a property that is not enumerable')) : undefined;
}

function keyFlaw(key: unknown): Flaw | undefined {
  if (typeof key !== 'string') return undefined;
  if (key === '__proto__') return flaw('the key __proto__');
  return key.isWellFormed() ? undefined : flaw('a key with a lone surrogate');
}

function flaw(what: string): Flaw {
  return { what, path: [] };
}

function at(step: string | number, found: Flaw): Flaw {
  found.path.push(step);
  return found;
}
