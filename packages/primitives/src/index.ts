// The declarations of all packages use `AsyncDisposable`, also in projects whose target lacks it.
/// <reference lib="esnext.disposable" preserve="true" />

/**
 * `@mosaik/primitives`: the building blocks of all mosaik packages. It contains ids, codecs, the {@link Runtime} that provides time and
 * randomness, the {@link Scope} tree that owns all running work, and reactive types such as {@link Watch} and {@link Queue}. It runs on any
 * platform and imports no platform modules.
 */
export { Alarm, type OnAlarm } from './alarm.ts';
export { DONE, interruptible, iteratorOf, mapGenerator, readableOf } from './async-iterator.ts';
export { type Backoff, type BackoffOptions, checkedBackoff, createBackoff } from './backoff.ts';
export { type ByteSpan, copySpan, spanOf, viewOf } from './byte-span.ts';
export { ByteReader, ByteWriter } from './bytes.ts';
export { Closable, SingleRun } from './closable.ts';
export { requireEncoded } from './codec/codec.ts';
export { requireSpread } from './codec/colliding-keys.ts';
export * from './codec/index.ts';
export { equalBytes, setNewest } from './collections.ts';
export {
  type Condition,
  type ConditionSource,
  conditionEndingWith,
  createCondition,
  type WatchConditionSource,
  watchCondition,
} from './condition.ts';
export { type DeferredModule, deferredModule, loadDeferredModules } from './deferred-module.ts';
export { durationText } from './duration-text.ts';
export {
  AbortedError,
  ClosedError,
  InvalidArgumentError,
  MosaikError,
  TimeoutError,
  toError,
  typeText,
  UnsupportedRuntimeError,
} from './errors.ts';
export {
  createEventStream,
  type EventSource,
  type EventStream,
  type EventSubscription,
  type Lagged,
} from './event-stream.ts';
export * from './ids/index.ts';
export { InFlightMap, InFlightSet } from './in-flight.ts';
export { IndexedQueue } from './indexed-queue.ts';
export { InvariantError, invariant, unreachable } from './invariant.ts';
export { keyBytes, keyText } from './key-text.ts';
export * from './log.ts';
export * from './memory.ts';
export { budgetPerRuntime, type MemoryAccount, type MemoryBudget } from './memory-budget.ts';
export * from './metrics.ts';
export {
  type AllOptions,
  checkedPredicate,
  checkedSchema,
  requireAtLeast,
  requireBoolean,
  requireInteger,
  requireKnownOptions,
  requireObject,
  requirePositive,
  requireSwitches,
  requireWaitOptions,
} from './options.ts';
export { OverloadOrder } from './overload-order.ts';
export { type Delivery, fetchInParallel, type ParallelFetchOptions } from './parallel-fetch.ts';
export { plural } from './plural.ts';
export * from './queue.ts';
export * from './runtime/index.ts';
export { safeListener } from './safe-listener.ts';
export { safeText } from './safe-text.ts';
export { closingOnError, createScope, type ErrorHandler, type Scope, type Task } from './scope.ts';
export { Semaphore } from './semaphore.ts';
export { SingleFlight } from './single-flight.ts';
export { SlabAllocator } from './slab-allocator.ts';
export { concatInSlices, runAtOnce, runInSlices, type Sliced } from './slices.ts';
export { SweptMap } from './swept-map.ts';
export * from './thenable.ts';
export { TokenBuckets, type TokenBucketsOptions } from './token-buckets.ts';
export {
  activeTrace,
  type SpanOptions,
  startSpan,
  TRACE_BYTES,
  type TraceSpan,
  traced,
  traceParent,
  untraced,
} from './tracing.ts';
export { readVarint, VARINT_BYTES_MAX, varintBytes, writeVarint } from './varint.ts';
export { createWatch, type Watch, type WatchSource } from './watch.ts';
