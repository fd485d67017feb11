const READ = Symbol('read');
const INSPECT = Symbol.for('nodejs.util.inspect.custom');

interface Lazy {
  readonly [READ]: () => unknown;
}

/**
 * All results share this getter. One in an object literal would be created in V8's old generation, where it keeps its value until a full
 * garbage collection.
 */
const FIELD = {
  enumerable: true,
  configurable: true,
  get(this: Lazy): unknown {
    return this[READ]();
  },
};

/** Makes `console.log` show the value of the field, instead of `[Getter]`. */
const INSPECTION = {
  value(this: Readonly<Record<string, unknown>>): object {
    const read = (name: string): unknown => {
      try {
        return this[name];
      } catch (thrown) {
        return thrown;
      }
    };
    return Object.fromEntries(Object.keys(this).map((name) => [name, read(name)]));
  },
};

/**
 * Returns an object with a further field that is decoded only when it is read, because a write is already done even if this node's schema
 * rejects its result.
 */
export function withLazyField<Result extends object, Name extends string, Value>(
  fields: Result,
  name: Name,
  read: () => Value,
): Result & Readonly<Record<Name, Value>> {
  // V8 never creates a copy in its old generation, but it may create the caller's literal there.
  const result = { ...fields };
  Object.defineProperty(result, name, FIELD);
  Object.defineProperty(result, READ, { value: read, configurable: true });
  return Object.defineProperty(result, INSPECT, INSPECTION) as Result & Record<Name, Value>;
}
