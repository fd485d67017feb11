import { CHANCE, LATER, OUTSIDE, reported, TIME } from './violation.ts';

/** The object that has the global, the name, the source notation, and the alternative. Fake timers may replace the object at any time. */
type GuardedGlobal = readonly [owner: () => object, name: string, what: string, instead: string];
type Undo = () => void;

/** Functions and constructors to replace. */
const FUNCTIONS: readonly GuardedGlobal[] = [
  [() => Date, 'now', 'Date.now()', TIME],
  [() => performance, 'now', 'performance.now()', TIME],
  [() => Math, 'random', 'Math.random()', CHANCE],
  [() => crypto, 'getRandomValues', 'crypto.getRandomValues()', CHANCE],
  [() => crypto, 'randomUUID', 'crypto.randomUUID()', CHANCE],
  ...ofGlobal(LATER, '()', ['setTimeout', 'setInterval', 'setImmediate', 'queueMicrotask']),
  ...ofGlobal(LATER, '()', ['requestAnimationFrame', 'requestIdleCallback']),
  // A callback runs after the current batch of commands, and batches differ between members.
  [() => Promise.prototype, 'then', 'Promise.then()', LATER],
  [() => AbortSignal, 'timeout', 'AbortSignal.timeout()', LATER],
  ...ofGlobal(OUTSIDE, '()', ['fetch']),
  ...ofGlobal(OUTSIDE, '', ['XMLHttpRequest', 'BroadcastChannel', 'Worker']),
  // In Node, any access to these loads the HTTP client, which blocks the event loop for 40 ms.
  ...ofGlobal(OUTSIDE, '', 'process' in globalThis ? [] : ['WebSocket', 'EventSource']),
];

/** Properties to replace. Their values are not read here, because some platforms print a warning on access. */
const VALUES: readonly GuardedGlobal[] = [
  [() => performance, 'timeOrigin', 'performance.timeOrigin', TIME],
  [() => Reflect.get(globalThis, 'Temporal') ?? {}, 'Now', 'Temporal.Now', TIME],
  ...ofGlobal(OUTSIDE, '', ['localStorage', 'sessionStorage', 'indexedDB']),
];

function ofGlobal(instead: string, suffix: '()' | '', names: readonly string[]): readonly GuardedGlobal[] {
  return names.map((name) => [() => globalThis, name, `${name}${suffix}`, instead]);
}

/** Makes nondeterministic globals report their use. The returned function restores them. This runs for each batch of commands. */
export function replaceGlobals(): Undo {
  const undo: (Undo | undefined)[] = [];
  const restore = (): void => {
    while (undo.length > 0) undo.pop()?.();
  };
  try {
    // A getter may load a polyfill, which must not find and keep a replacement.
    const originals = FUNCTIONS.map(([owner, name]): unknown => Reflect.get(owner(), name));
    for (const [index, guarded] of FUNCTIONS.entries()) undo.push(replaceFunction(guarded, originals[index]));
    for (const guarded of VALUES) undo.push(replaceValue(guarded));
    undo.push(replaceDate());
    return restore;
  } catch (thrown) {
    restore();
    throw thrown;
  }
}

function replaceFunction([owner, name, what, instead]: GuardedGlobal, found: unknown): Undo | undefined {
  if (typeof found !== 'function') return undefined;
  const target = owner();
  const original = found;
  // A function expression supports `new`, unlike an arrow function.
  function replacement(this: unknown, ...values: unknown[]): unknown {
    reported({ what, instead, replacement });
    return new.target === undefined
      ? Reflect.apply(original, this, values)
      : Reflect.construct(original, values);
  }
  return assign(target, name, replacement) ?? define(target, name, { writable: true, value: replacement });
}

/** Replaces a writable property, also an inherited one, in half the time of `define`. Returns undefined for other properties. */
function assign(target: object | null, name: string, value: unknown): Undo | undefined {
  if (target === null) return undefined;
  const own = Object.getOwnPropertyDescriptor(target, name);
  if (own === undefined) return assign(Object.getPrototypeOf(target), name, value);
  if (own.writable !== true) return undefined;
  Reflect.set(target, name, value);
  return () => Reflect.set(target, name, own.value);
}

function replaceValue([owner, name, what, instead]: GuardedGlobal): Undo | undefined {
  const target = owner();
  if (!(name in target)) return undefined;
  const own = Object.getOwnPropertyDescriptor(target, name);
  const holder = own === undefined ? Object.getPrototypeOf(target) : undefined;
  function get(): unknown {
    reported({ what, instead, replacement: get });
    return holder === undefined ? (own?.get?.call(target) ?? own?.value) : Reflect.get(holder, name, target);
  }
  return define(target, name, { get });
}

function define(target: object, name: string, descriptor: PropertyDescriptor): Undo | undefined {
  const own = Object.getOwnPropertyDescriptor(target, name);
  if (!(own?.configurable ?? Object.isExtensible(target))) return undefined;
  Object.defineProperty(target, name, {
    configurable: true,
    enumerable: own?.enumerable ?? false,
    ...descriptor,
  });
  return () => {
    if (own) Object.defineProperty(target, name, own);
    else Reflect.deleteProperty(target, name);
  };
}

/** `new Date()` and `Date()` read the clock. `new Date(value)` does not, and remains allowed. */
function replaceDate(): Undo {
  const RealDate = globalThis.Date;
  const handler: Required<Pick<ProxyHandler<DateConstructor>, 'construct' | 'apply'>> = {
    construct(target, values, newTarget) {
      if (values.length === 0)
        reported({ what: 'new Date()', instead: TIME, replacement: handler.construct });
      return Reflect.construct(target, values, newTarget);
    },
    apply(target, self, values) {
      reported({ what: 'Date()', instead: TIME, replacement: handler.apply });
      return Reflect.apply(target, self, values);
    },
  };
  globalThis.Date = new Proxy(RealDate, handler);
  return () => {
    globalThis.Date = RealDate;
  };
}
