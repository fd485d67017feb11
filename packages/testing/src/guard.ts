/**
 * Detects code that uses the real clock, real timers or real random numbers while a world runs. This is the only file that accesses the
 * platform's originals: it keeps its function for running code in a later turn of the event loop.
 */

/** A forbidden use of the platform. */
export interface Leak {
  /** The used function, such as `Date.now()`. */
  readonly what: string;
  /** Stack trace of the first use. */
  readonly stack: string;
}

/** Receives what a guard detects. */
export interface GuardListener {
  leaked(leak: Leak): void;
  rejected(reason: unknown): void;
}

type RejectionListener = (reason: unknown) => void;

interface ProcessLike {
  listeners(event: 'unhandledRejection'): RejectionListener[];
  on(event: 'unhandledRejection', listener: RejectionListener): void;
  off(event: 'unhandledRejection', listener: RejectionListener): void;
}

interface EventTargetLike {
  addEventListener(type: string, listener: (event: Event) => void): void;
  removeEventListener(type: string, listener: (event: Event) => void): void;
}

/** Runs a callback in a later turn of the event loop, after all microtasks. Callbacks run in the order of the calls. */
export const nextTurn: (callback: () => void) => void = chooseTurn();

/** Uses `setImmediate` if it exists, and otherwise a message channel. */
function chooseTurn(): (callback: () => void) => void {
  const { setImmediate } = globalThis;
  if (typeof setImmediate === 'function') return (callback) => void setImmediate(callback);
  const waiting: (() => void)[] = [];
  const { port1, port2 } = new MessageChannel();
  (port1 as { onmessage?: unknown }).onmessage = () => waiting.shift()?.();
  return (callback) => {
    waiting.push(callback);
    port2.postMessage(null);
  };
}

/**
 * Callers that may use the platform: Node and the test runner, but not the tested code. Croner reads the clock, but ignores it if a time is
 * given. The published `@mosaik/queues` contains its code.
 */
const EXEMPT_CALLERS = [
  /\(?node:/,
  /[/\\]node_modules[/\\](@vitest|vitest|vite|tinypool|fast-check)[/\\]/,
  /\.nextRun \(.*[/\\](croner|queues[/\\]dist)[/\\]/,
];

/** Installs the guard. Returns a function that removes it and restores the original functions. */
export function installGuard(listener: GuardListener): () => void {
  const seen = new Set<string>();
  const notice: ReportUse = (what, above) => {
    if (seen.has(what)) return;
    const stack = stackAbove(above);
    if (isExempt(stack)) return;
    seen.add(what);
    listener.leaked({ what, stack });
  };
  const undo = [...watchFunctions(notice), watchDate(notice), watchRejections(listener)];
  return () => {
    for (const step of undo.reverse()) step();
  };
}

/** Reports the use of `what`. `above` is the replaced function, whose caller is responsible. */
type ReportUse = (what: string, above: (...values: never[]) => unknown) => void;

/** Returns the stack trace of the caller of `above`. */
function stackAbove(above: (...values: never[]) => unknown): string {
  const holder: { stack?: string } = {};
  // On other platforms the stack trace also contains the guard's own frames.
  if (typeof Error.captureStackTrace === 'function') Error.captureStackTrace(holder, above);
  else holder.stack = new Error('used here').stack ?? '';
  return (holder.stack ?? '').split('\n').slice(1).join('\n');
}

function isExempt(stack: string): boolean {
  const [caller = '', , blinding = ''] = stack.split('\n', 3);
  // `@noble/curves` blinds its computations with random numbers, which do not affect the results.
  return EXEMPT_CALLERS.some((pattern) => pattern.test(caller)) || blinding.includes('mulCTBlinded');
}

/** Returns the watched functions, each with its object and its name for messages. */
function watchedFunctions(): readonly (readonly [target: object, name: string, what: string])[] {
  return [
    [globalThis, 'setTimeout', 'setTimeout()'],
    [globalThis, 'setInterval', 'setInterval()'],
    [globalThis, 'setImmediate', 'setImmediate()'],
    [Date, 'now', 'Date.now()'],
    [Math, 'random', 'Math.random()'],
    [performance, 'now', 'performance.now()'],
    [crypto, 'getRandomValues', 'crypto.getRandomValues()'],
    [crypto, 'randomUUID', 'crypto.randomUUID()'],
    [AbortSignal, 'timeout', 'AbortSignal.timeout()'],
  ];
}

function watchFunctions(notice: ReportUse): (() => void)[] {
  return watchedFunctions()
    .filter(([target, name]) => typeof Reflect.get(target, name) === 'function')
    .map(([target, name, what]) => replaceMember(target, name, (above) => notice(what, above)));
}

/** Replaces a function by one that reports its use and then calls the original. Properties of the original remain accessible. */
function replaceMember(target: object, name: string, onUse: (above: () => unknown) => void): () => void {
  const own = Object.getOwnPropertyDescriptor(target, name);
  const original = Reflect.get(target, name) as (...values: unknown[]) => unknown;
  const stand = function (this: unknown, ...values: unknown[]): unknown {
    onUse(stand);
    return Reflect.apply(original, this, values);
  };
  Object.setPrototypeOf(stand, original);
  Object.defineProperty(target, name, {
    configurable: true,
    writable: true,
    enumerable: own?.enumerable ?? false,
    value: stand,
  });
  return () => {
    if (own) Object.defineProperty(target, name, own);
    else Reflect.deleteProperty(target, name);
  };
}

/** Watches `new Date()` and `Date()`, which read the clock. `new Date(value)` does not, and remains allowed. */
function watchDate(notice: ReportUse): () => void {
  const RealDate = globalThis.Date;
  const handler: ProxyHandler<DateConstructor> = {
    construct(target, values, newTarget) {
      if (values.length === 0) notice('new Date()', handler.construct as () => unknown);
      return Reflect.construct(target, values, newTarget);
    },
    apply(target, self, values) {
      notice('Date()', handler.apply as () => unknown);
      return Reflect.apply(target, self, values);
    },
  };
  globalThis.Date = new Proxy(RealDate, handler);
  return () => {
    globalThis.Date = RealDate;
  };
}

/** Replaces the existing listeners for unhandled rejections, so that a rejection fails the run. */
function watchRejections(listener: GuardListener): () => void {
  const { process } = globalThis as unknown as { process?: ProcessLike };
  if (typeof process?.on !== 'function') return watchRejectionEvents(listener);
  const others = process.listeners('unhandledRejection');
  const own: RejectionListener = (reason) => listener.rejected(reason);
  for (const other of others) process.off('unhandledRejection', other);
  process.on('unhandledRejection', own);
  return () => {
    process.off('unhandledRejection', own);
    for (const other of others) process.on('unhandledRejection', other);
  };
}

function watchRejectionEvents(listener: GuardListener): () => void {
  const target = globalThis as unknown as Partial<EventTargetLike>;
  const own = (event: Event): void => {
    event.preventDefault();
    listener.rejected((event as Event & { reason?: unknown }).reason);
  };
  target.addEventListener?.('unhandledrejection', own);
  return () => target.removeEventListener?.('unhandledrejection', own);
}
