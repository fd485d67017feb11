import { itemsIn } from './arrays.ts';
import { EncodeError, stepOfKey } from './errors.ts';
import { BIGNUM_END, typedArrayTag } from './tags.ts';

/** Maximum depth, which is the highest that `encodeCbor` allows. A cycle exceeds it. */
export const DEPTH_MAX = 512;
const BIGNUM_MIN = -BIGNUM_END;
/**
 * Number of objects in a state whose properties are examined individually. This takes four times as long as the rest of the check, and
 * further objects are mostly of the same kinds. `StateWriter` examines fewer, so this check finds the path of each getter that it has refused.
 */
const EXAMINED_OBJECTS_MAX = 50_000;
/** Maximum length of arrays that are examined for named properties, such as those of a `RegExpMatchArray`. */
const EXAMINED_LENGTH_MAX = 100;

/** V8 refuses more items in a `Set`. */
const SET_SIZE_MAX = 2 ** 24 - 1;

/** The first part of a value that would not be restored unchanged. The path is collected from the inside out. */
export interface Flaw {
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
  const seen = new Set<object>();
  const check = new LosslessCheck((object) => {
    if (seen.has(object)) return false;
    if (seen.size < SET_SIZE_MAX) seen.add(object);
    return true;
  });
  const flaw = check.flawIn(state, 0);
  if (flaw !== undefined) throw errorOf(flaw);
  return check.count;
}

export function errorOf({ what, path }: Flaw): EncodeError {
  return new EncodeError(`${what} does not survive encoding; use plain data`, path.reverse());
}

export class LosslessCheck {
  /** Number of values checked so far. */
  count = 0;
  #examinedObjects = 0;
  /** Returns whether an object occurs for the first time. Undefined when a message is checked, not a state. */
  readonly #isNew: ((object: object) => boolean) | undefined;

  constructor(isNew?: (object: object) => boolean) {
    this.#isNew = isNew;
  }

  flawIn(value: unknown, depth: number): Flaw | undefined {
    this.count++;
    switch (typeof value) {
      case 'string':
        return this.#isNew !== undefined || value.isWellFormed()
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
    if (this.#isNew?.(value) === false && !isShareable(value)) return flaw(SECOND_REFERENCE);
    const prototype: unknown = Object.getPrototypeOf(value);
    if (prototype === null && this.#isNew !== undefined) return flaw('an object without a prototype');
    if (isPlainPrototype(prototype)) return this.#flawInFields(value, depth);
    // The prototype of arrays is itself an array, also in another realm such as that of Jest. The prototype of a subclass is not.
    if (Array.isArray(value) && Array.isArray(prototype))
      return namedFlaw(value) ?? this.#flawInItems(value, depth);
    if (hasIgnoredFields(value, prototype)) return flaw(IGNORED_FIELDS);
    if (prototype === Map.prototype) return this.#flawInMap(value as Map<unknown, unknown>, depth);
    if (prototype === Set.prototype) return this.#flawInItems([...(value as Set<unknown>)], depth);
    if (prototype === Date.prototype || this.#isBytes(value, prototype)) return undefined;
    return flaw(`an instance of ${value.constructor?.name || 'a class without a name'}`);
  }

  #isBytes(value: object, prototype: unknown): boolean {
    if (!ArrayBuffer.isView(value)) return false;
    if (value instanceof Uint8Array) return this.#isNew === undefined || prototype === Uint8Array.prototype;
    return typedArrayTag(value) !== undefined;
  }

  #flawInFields(value: object, depth: number): Flaw | undefined {
    const hidden = this.#hiddenIn(value);
    if (hidden !== undefined) return hidden;
    for (const key in value) {
      const refused = this.#isNew === undefined || key === '__proto__' ? keyFlaw(key) : undefined;
      const found = refused ?? this.flawIn((value as Record<string, unknown>)[key], depth + 1);
      if (found !== undefined) return at(key, found);
    }
    return undefined;
  }

  /** Finds a property that the encoder would ignore. */
  #hiddenIn(value: object): Flaw | undefined {
    const symbol = symbolFlaw(value);
    if (symbol !== undefined || this.#isNew === undefined) return symbol;
    const names = Object.getOwnPropertyNames(value);
    if (++this.#examinedObjects > EXAMINED_OBJECTS_MAX && names.length === Object.keys(value).length) return;
    for (const name of names) {
      const found = propertyFlaw(value, name);
      if (found !== undefined) return found;
    }
    return undefined;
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
      const refused = this.#isNew === undefined ? keyFlaw(key) : undefined;
      const found = refused ?? this.flawIn(key, depth + 1) ?? this.flawIn(value, depth + 1);
      if (found !== undefined) return at(stepOfKey(key), found);
    }
    return undefined;
  }
}

const WITHOUT_FIELDS: ReadonlySet<unknown> = new Set([Map.prototype, Set.prototype, Date.prototype]);
const IGNORED_FIELDS = 'a Map, Set or Date with a property';
export const SECOND_REFERENCE = 'a second reference to the same object';

/** Whether an object may occur several times in a state. Frozen objects may, except those that can still change. */
export function isShareable(value: object): boolean {
  // The first test is much faster than the second.
  return (
    !Object.isExtensible(value) && Object.isFrozen(value) && !WITHOUT_FIELDS.has(Object.getPrototypeOf(value))
  );
}

/** Checks an object, array, `Map` or `Set` of a state without its content. */
export function containerFlaw(value: object): Flaw | undefined {
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype === Object.prototype) return symbolFlaw(value);
  if (Array.isArray(value) && Array.isArray(prototype)) return namedFlaw(value);
  if (hasIgnoredFields(value, prototype)) return flaw(IGNORED_FIELDS);
  if (prototype === Map.prototype || prototype === Set.prototype) return undefined;
  return prototype !== null && isPlainPrototype(prototype)
    ? symbolFlaw(value)
    : flaw('an instance of a class');
}

function namedFlaw(items: readonly unknown[]): Flaw | undefined {
  const named = items.length > EXAMINED_LENGTH_MAX ? undefined : Object.keys(items)[items.length];
  return named === undefined ? undefined : at(named, flaw('a named property of an array'));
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

export function propertyFlaw(object: object, name: string): Flaw | undefined {
  const property = Object.getOwnPropertyDescriptor(object, name);
  if (property?.get !== undefined || property?.set !== undefined) return at(name, flaw('a getter or setter'));
  return property?.enumerable === false ? at(name, flaw('a property that is not enumerable')) : undefined;
}

function keyFlaw(key: unknown): Flaw | undefined {
  if (typeof key !== 'string') return undefined;
  if (key === '__proto__') return flaw('the key __proto__');
  return key.isWellFormed() ? undefined : flaw('a key with a lone surrogate');
}

export function flaw(what: string): Flaw {
  return { what, path: [] };
}

function at(step: string | number, found: Flaw): Flaw {
  found.path.push(step);
  return found;
}
