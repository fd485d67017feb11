import type { Attributes, Meter, ObservableResult, Histogram as OtelHistogram } from '@opentelemetry/api';
import type { TurnBudget } from '../runtime/turn-budget.ts';
import { type Labels, SeriesTable } from './series.ts';

/** Description of a metric for OpenTelemetry. */
export interface MetricOptions {
  /** Unit in UCUM notation, such as `By`, `ms` or `{datum}`. */
  readonly unit?: string;
  readonly description?: string;
}

/** A counter with fixed labels. Each call is one addition. */
export interface BoundCounter {
  add(value: number): void;
  /**
   * Adds the sum that `read` returns, which is called only when the metrics are read. After the disposal, the last sum remains
   * until the metric has reached its limit of series and needs the room.
   */
  observe(read: () => number): Disposable;
}

/** A sum that only increases. */
export interface Counter {
  /** @param value Amount to add, 0 or more. */
  add(value: number, labels?: Labels): void;
  /** Returns the counter with these labels, for frequent use. */
  with(labels: Labels): BoundCounter;
}

/** A gauge with fixed labels. */
export interface BoundGauge {
  set(value: number): void;
  /** Adds the value that `read` returns, which is called only when the metrics are read. Ends with the disposal. */
  observe(read: () => number): Disposable;
}

/** A value that increases and decreases. */
export interface Gauge {
  set(value: number, labels?: Labels): void;
  /** Returns the gauge with these labels, for frequent use. */
  with(labels: Labels): BoundGauge;
}

/** A histogram with fixed labels. */
export interface BoundHistogram {
  record(value: number): void;
}

/** One value of an observed metric. */
export interface Observation {
  readonly value: number;
  readonly labels?: Labels;
}

/** A distribution of values. Each value is passed to OpenTelemetry at once, so do not record one for every datum. */
export interface Histogram {
  record(value: number, labels?: Labels): void;
  /** Returns the histogram with these labels. */
  with(labels: Labels): BoundHistogram;
  /** Removes the series with these labels. An OpenTelemetry SDK keeps what it has received. */
  remove(labels: Labels): void;
}

/** Current state of one series. */
export interface MetricPoint {
  readonly labels: Labels;
  /** Sum of a counter, value of a gauge, or number of values of a histogram. */
  readonly value: number;
  /** Sum of a histogram's values. */
  readonly sum?: number;
  readonly min?: number;
  readonly max?: number;
  /** Number of a histogram's values in each bucket, see {@link HISTOGRAM_BOUNDS}. The last bucket contains all higher values. */
  readonly buckets?: readonly number[];
}

export type MetricKind = 'counter' | 'gauge' | 'histogram';

/** Highest values of the buckets of all histograms. They suit durations in seconds. */
export const HISTOGRAM_BOUNDS: readonly number[] = [
  0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 60, 600,
];

/** A metric as used by its registry. */
export interface Instrument {
  readonly kind: MetricKind;
  readonly options: MetricOptions;
  points(): MetricPoint[];
  /** Starts the export through `meter`. Returns a function that stops it. */
  attach(meter: Meter): () => void;
}

/** Settings that all instruments of a registry share. */
export interface InstrumentContext {
  readonly name: string;
  readonly options: MetricOptions;
  /** Attributes added to all exported series. */
  readonly attributes: Attributes;
  readonly maxSeries: number;
  /** Spreads the reads of an export over turns of the event loop. */
  readonly budget: TurnBudget | undefined;
}

class NumberSeries implements BoundCounter, BoundGauge {
  readonly labels: Labels;
  readonly #keepsSum: boolean;
  readonly #table: SeriesTable<NumberSeries>;
  #own = 0;
  /** Whether the table has removed this series. A caller may still hold it, so its calls go to the current series with its labels. */
  #isEvicted = false;
  /** Created when first needed, because most series have none. */
  #observed: Set<() => number> | undefined;

  constructor(labels: Labels, keepsSum: boolean, table: SeriesTable<NumberSeries>) {
    this.labels = labels;
    this.#keepsSum = keepsSum;
    this.#table = table;
  }

  get value(): number {
    let sum = this.#own;
    if (this.#observed !== undefined) for (const read of this.#observed) sum += read();
    return sum;
  }

  add(value: number): void {
    if (this.#isEvicted) this.#table.get(this.labels).add(value);
    else this.#own += value;
  }

  set(value: number): void {
    if (this.#isEvicted) this.#table.get(this.labels).set(value);
    else this.#own = value;
  }

  observe(read: () => number): Disposable {
    if (this.#isEvicted) return this.#table.get(this.labels).observe(read);
    this.#table.setIdle(this, false);
    this.#observed ??= new Set();
    this.#observed.add(read);
    return {
      [Symbol.dispose]: () => {
        if (this.#observed?.delete(read) !== true) return;
        if (this.#keepsSum) this.#own += read();
        this.#table.setIdle(this, this.#observed.size === 0);
      },
    };
  }

  onEvicted(): void {
    this.#isEvicted = true;
  }
}

class NumberInstrument implements Counter, Gauge, Instrument {
  readonly kind: 'counter' | 'gauge';
  readonly #context: InstrumentContext;
  readonly #series: SeriesTable<NumberSeries>;

  constructor(kind: 'counter' | 'gauge', context: InstrumentContext) {
    this.kind = kind;
    this.#context = context;
    this.#series = new SeriesTable(
      context.maxSeries,
      (labels) => new NumberSeries(labels, kind === 'counter', this.#series),
    );
  }

  add(value: number, labels?: Labels): void {
    this.#series.get(labels).add(value);
  }

  set(value: number, labels?: Labels): void {
    this.#series.get(labels).set(value);
  }

  with(labels: Labels): NumberSeries {
    return this.#series.get(labels);
  }

  get options(): MetricOptions {
    return this.#context.options;
  }

  points(): MetricPoint[] {
    return Array.from(this.#series, ({ labels, value }) => ({ labels, value }));
  }

  attach(meter: Meter): () => void {
    const { attributes } = this.#context;
    return exportObserved(meter, this.kind, this.#context, (result) => {
      for (const { labels, value } of this.#series) result.observe(value, { ...attributes, ...labels });
    });
  }
}

/** Exports a counter or gauge, whose values `read` returns when OpenTelemetry collects. Returns a function that ends this. */
function exportObserved(
  meter: Meter,
  kind: 'counter' | 'gauge',
  { name, options, budget }: InstrumentContext,
  read: (result: ObservableResult) => void,
): () => void {
  const callback = async (result: ObservableResult): Promise<void> => {
    if (budget === undefined) return read(result);
    while (budget.pause !== undefined) await budget.pause;
    budget.measure(() => read(result));
  };
  const exported =
    kind === 'counter'
      ? meter.createObservableCounter(name, options)
      : meter.createObservableGauge(name, options);
  exported.addCallback(callback);
  return () => exported.removeCallback(callback);
}

/** A metric that reads its values only when they are requested. */
class ObservedInstrument implements Instrument {
  readonly kind: 'counter' | 'gauge';
  readonly #context: InstrumentContext;
  readonly #read: () => Iterable<Observation>;

  constructor(kind: 'counter' | 'gauge', context: InstrumentContext, read: () => Iterable<Observation>) {
    this.kind = kind;
    this.#context = context;
    this.#read = read;
  }

  get options(): MetricOptions {
    return this.#context.options;
  }

  points(): MetricPoint[] {
    const points: MetricPoint[] = [];
    for (const { value, labels = {} } of this.#read()) {
      if (points.length >= this.#context.maxSeries) break;
      points.push({ labels, value });
    }
    return points;
  }

  attach(meter: Meter): () => void {
    const { attributes } = this.#context;
    return exportObserved(meter, this.kind, this.#context, (result) => {
      for (const { labels, value } of this.points()) result.observe(value, { ...attributes, ...labels });
    });
  }
}

class HistogramSeries implements BoundHistogram {
  readonly labels: Labels;
  readonly #attributes: Attributes;
  readonly #exported: () => OtelHistogram | undefined;
  #count = 0;
  #sum = 0;
  #min = Number.POSITIVE_INFINITY;
  #max = Number.NEGATIVE_INFINITY;
  readonly #buckets: number[] = new Array(HISTOGRAM_BOUNDS.length + 1).fill(0);

  constructor(labels: Labels, attributes: Attributes, exported: () => OtelHistogram | undefined) {
    this.labels = labels;
    this.#attributes = attributes;
    this.#exported = exported;
  }

  record(value: number): void {
    this.#count += 1;
    this.#sum += value;
    if (value < this.#min) this.#min = value;
    if (value > this.#max) this.#max = value;
    let bucket = 0;
    while (value > (HISTOGRAM_BOUNDS[bucket] ?? Number.POSITIVE_INFINITY)) bucket++;
    this.#buckets[bucket] = (this.#buckets[bucket] as number) + 1;
    this.#exported()?.record(value, this.#attributes);
  }

  point(): MetricPoint {
    return {
      labels: this.labels,
      value: this.#count,
      sum: this.#sum,
      min: this.#min,
      max: this.#max,
      buckets: [...this.#buckets],
    };
  }
}

class HistogramInstrument implements Histogram, Instrument {
  readonly kind = 'histogram';
  readonly #context: InstrumentContext;
  readonly #series: SeriesTable<HistogramSeries>;
  #exported: OtelHistogram | undefined;

  constructor(context: InstrumentContext) {
    this.#context = context;
    this.#series = new SeriesTable(context.maxSeries, (labels) => {
      return new HistogramSeries(labels, { ...context.attributes, ...labels }, () => this.#exported);
    });
  }

  record(value: number, labels?: Labels): void {
    this.#series.get(labels).record(value);
  }

  remove(labels: Labels): void {
    this.#series.delete(labels);
  }

  with(labels: Labels): BoundHistogram {
    return this.#series.get(labels);
  }

  get options(): MetricOptions {
    return this.#context.options;
  }

  points(): MetricPoint[] {
    return Array.from(this.#series, (series) => series.point());
  }

  attach(meter: Meter): () => void {
    const { name, options } = this.#context;
    const advice = { explicitBucketBoundaries: [...HISTOGRAM_BOUNDS] };
    this.#exported = meter.createHistogram(name, { ...options, advice });
    return () => {
      this.#exported = undefined;
    };
  }
}

export function createCounter(context: InstrumentContext): Counter & Instrument {
  return new NumberInstrument('counter', context);
}

export function createGauge(context: InstrumentContext): Gauge & Instrument {
  return new NumberInstrument('gauge', context);
}

export function createHistogram(context: InstrumentContext): Histogram & Instrument {
  return new HistogramInstrument(context);
}

export function createObserved(
  kind: 'counter' | 'gauge',
  context: InstrumentContext,
  read: () => Iterable<Observation>,
): Instrument {
  return new ObservedInstrument(kind, context, read);
}
