import { bytesToHex, hexToBytes } from '@noble/hashes/utils.js';
import type { Attributes, Context, Span, SpanContext } from '@opentelemetry/api';
import { toError } from './errors.ts';
import { ContextValues, openTelemetry } from './opentelemetry.ts';

/** Values of OpenTelemetry's `SpanKind`. */
const SPAN_KINDS = { INTERNAL: 0, SERVER: 1, CLIENT: 2, PRODUCER: 3, CONSUMER: 4 } as const;
/** `STATUS_ERROR`. */
const STATUS_ERROR = 2;
/** `TraceFlags.SAMPLED`. */
const SAMPLED = 1;
/** Key of the span in a context. */
const SPAN_KEY = Symbol.for('OpenTelemetry Context Key SPAN');

/** Size of an encoded trace context: 16 bytes of the trace, 8 of the span, and the flags of W3C Trace Context. */
export const TRACE_BYTES = 25;
const SPAN_AT = 16;
const FLAGS_AT = 24;

/** Options of {@link startSpan}. */
export interface SpanOptions {
  /** Role of the span, as in OpenTelemetry. */
  readonly kind: keyof typeof SPAN_KINDS;
  readonly attributes?: Attributes | undefined;
  /** Encoded trace context that another node has sent. Default: the active span of this process. */
  readonly parent?: Uint8Array | undefined;
}

/** A span of an OpenTelemetry trace. */
export interface TraceSpan {
  /** Encoded trace context, to be sent to another node. */
  readonly context: Uint8Array;
  /** Calls a function within the span. Spans that it starts become children. */
  run<Result>(work: () => Result): Result;
  /** Ends the span, with an error if it has failed. */
  end(error?: unknown): void;
}

/**
 * Starts a span if its parent is sampled. Otherwise returns undefined, also without an OpenTelemetry SDK. So traces begin in the application, which
 * decides how many of them are recorded.
 */
export function startSpan(
  name: string,
  { kind, attributes = {}, parent }: SpanOptions,
): TraceSpan | undefined {
  const { trace, context } = openTelemetry();
  if (trace === undefined) return undefined;
  const outer = parent === undefined ? context?.active() : decodeTrace(parent);
  const outerSpan = outer?.getValue(SPAN_KEY) as Span | undefined;
  if (outer === undefined || outerSpan === undefined) return undefined;
  if ((outerSpan.spanContext().traceFlags & SAMPLED) === 0) return undefined;
  const span = trace.getTracer('mosaik').startSpan(name, { kind: SPAN_KINDS[kind], attributes }, outer);
  return new ActiveSpan(span, outer.setValue(SPAN_KEY, span));
}

/** Returns the encoded trace context of the active span if it is sampled. */
export function activeTrace(): Uint8Array | undefined {
  const { context } = openTelemetry();
  if (context === undefined) return undefined;
  const span = context.active().getValue(SPAN_KEY) as Span | undefined;
  const spanContext = span?.spanContext();
  if (spanContext === undefined || (spanContext.traceFlags & SAMPLED) === 0) return undefined;
  if (spanContext !== lastActive?.spanContext)
    lastActive = { spanContext, encoded: encodeTrace(spanContext) };
  return lastActive.encoded;
}

/** The result of the last {@link activeTrace}. A span often sends many datums. */
let lastActive: { readonly spanContext: SpanContext; readonly encoded: Uint8Array } | undefined;

/** Returns a trace context as the header `traceparent` of W3C Trace Context. */
export function traceParent(encoded: Uint8Array): string {
  const part = (start: number, end: number): string => bytesToHex(encoded.subarray(start, end));
  return `00-${part(0, SPAN_AT)}-${part(SPAN_AT, FLAGS_AT)}-${part(FLAGS_AT, TRACE_BYTES)}`;
}

/** Calls a function within a span, which ends with its result. The argument is the encoded trace context, if there is a span. */
export function traced<Result>(
  name: string,
  options: SpanOptions,
  work: (context?: Uint8Array) => Promise<Result>,
): Promise<Result> {
  const span = startSpan(name, options);
  if (span === undefined) return work();
  const result = span.run(() => work(span.context));
  result.then(
    () => span.end(),
    (error) => span.end(error),
  );
  return result;
}

/** Calls a function outside the active span, for work that belongs to no request or to several. */
export function untraced<Result>(work: () => Result): Result {
  const { context } = openTelemetry();
  return context === undefined ? work() : context.with(context.active().deleteValue(SPAN_KEY), work);
}

class ActiveSpan implements TraceSpan {
  readonly #span: Span;
  readonly #context: Context;

  constructor(span: Span, within: Context) {
    this.#span = span;
    this.#context = within;
  }

  get context(): Uint8Array {
    return encodeTrace(this.#span.spanContext());
  }

  run<Result>(work: () => Result): Result {
    const { context } = openTelemetry();
    return context === undefined ? work() : context.with(this.#context, work);
  }

  end(error?: unknown): void {
    if (error !== undefined) {
      const { message, name } = toError(error);
      this.#span.recordException({ name, message });
      this.#span.setStatus({ code: STATUS_ERROR, message });
    }
    this.#span.end();
  }
}

function encodeTrace({ traceId, spanId, traceFlags }: SpanContext): Uint8Array {
  const encoded = new Uint8Array(TRACE_BYTES);
  encoded.set(hexToBytes(traceId));
  encoded.set(hexToBytes(spanId), SPAN_AT);
  encoded[FLAGS_AT] = traceFlags;
  return encoded;
}

/** Ids that consist of zeros are invalid. */
const ZERO = /^0+$/;

/** Returns undefined if the bytes are no trace context. */
function decodeTrace(encoded: Uint8Array): Context | undefined {
  if (encoded.length !== TRACE_BYTES) return undefined;
  const spanContext: SpanContext = {
    traceId: bytesToHex(encoded.subarray(0, SPAN_AT)),
    spanId: bytesToHex(encoded.subarray(SPAN_AT, FLAGS_AT)),
    traceFlags: encoded[FLAGS_AT] as number,
    isRemote: true,
  };
  if (ZERO.test(spanContext.traceId) || ZERO.test(spanContext.spanId)) return undefined;
  return new ContextValues([[SPAN_KEY, { spanContext: () => spanContext, isRecording: () => false }]]);
}
