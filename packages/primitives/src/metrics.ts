import type { Meter } from '@opentelemetry/api';
import { InvalidArgumentError } from './errors.ts';
import {
  type Counter,
  createCounter,
  createGauge,
  createHistogram,
  createObserved,
  type Gauge,
  type Histogram,
  type Instrument,
  type InstrumentContext,
  type MetricKind,
  type MetricOptions,
  type MetricPoint,
  type Observation,
} from './metrics/instruments.ts';
import type { Labels } from './metrics/series.ts';
import { openTelemetry } from './opentelemetry.ts';
import type { Runtime } from './runtime/runtime.ts';
import { TurnBudget } from './runtime/turn-budget.ts';

export type {
  BoundCounter,
  BoundGauge,
  BoundHistogram,
  Counter,
  Gauge,
  Histogram,
  MetricKind,
  MetricOptions,
  MetricPoint,
  Observation,
} from './metrics/instruments.ts';
export { HISTOGRAM_BOUNDS } from './metrics/instruments.ts';
export type { Labels } from './metrics/series.ts';

const DEFAULT_METER_NAME = 'mosaik';
/** The default of OpenTelemetry. */
const DEFAULT_MAX_SERIES = 2_000;

/** Options of {@link createMetrics}. */
export interface MetricsOptions {
  /** Name of the OpenTelemetry meter. Default `mosaik`. */
  readonly meterName?: string | undefined;
  /** Attributes that are added to all exported metrics, such as the name of the node. The snapshot does not contain them. */
  readonly attributes?: Labels | undefined;
  /** Maximum number of label sets per metric. Further ones are counted together, labelled `otel.metric.overflow`. An observed metric omits them. Default 2,000. */
  readonly maxSeries?: number | undefined;
  /** Lets other events run during a long export. By default, an export reads all metrics at once. */
  readonly runtime?: Runtime | undefined;
}

/** Options of {@link Metrics.observe}. */
export interface ObserveOptions extends MetricOptions {
  /** Use `counter` for sums that only increase. Default `gauge`. */
  readonly kind?: 'counter' | 'gauge';
}

/** All metrics by name, as plain data. */
export type MetricsSnapshot = Readonly<Record<string, readonly MetricPoint[]>>;

/** A metric with its description and current values. */
export interface Metric extends MetricOptions {
  readonly name: string;
  readonly kind: MetricKind;
  readonly points: readonly MetricPoint[];
}

/**
 * The metrics of one node. Requesting a name again returns the same metric.
 *
 * Counting is a plain addition. OpenTelemetry reads counters and gauges through observable instruments when it collects.
 */
export interface Metrics {
  /** Returns the counter with this name. @throws {InvalidArgumentError} when another kind of metric has the name. */
  counter(name: string, options?: MetricOptions): Counter;
  /** Returns the gauge with this name. @throws {InvalidArgumentError} when another kind of metric has the name. */
  gauge(name: string, options?: MetricOptions): Gauge;
  /** Returns the histogram with this name. @throws {InvalidArgumentError} when another kind of metric has the name. */
  histogram(name: string, options?: MetricOptions): Histogram;
  /**
   * Adds a gauge or counter until it is disposed. `read` returns its values. It is called at each snapshot and each export, so the metric costs
   * nothing in between.
   *
   * @throws {InvalidArgumentError} when another metric has the name.
   */
  observe(name: string, options: ObserveOptions, read: () => Iterable<Observation>): Disposable;
  /** Returns the current values of one metric, or none if it does not exist. */
  points(name: string): readonly MetricPoint[];
  /** Returns all metrics with their descriptions and current values, exported or not. */
  list(): readonly Metric[];
  /** Like {@link Metrics.list}, but reads each metric when it is reached, so that the caller can pause between them. */
  values(): Iterable<Metric>;
  /** Returns the current values of all metrics, exported or not. */
  snapshot(): MetricsSnapshot;
  /**
   * Starts the export if an OpenTelemetry SDK is installed. Returns whether there is one.
   *
   * This also happens at creation, for each new metric and at each snapshot. Call it only if you install the SDK after the first node has
   * started. Counters are then exported with their full values, and histograms with later values only.
   */
  attach(): boolean;
  /** Stops the export. Metrics are still counted. */
  dispose(): void;
}

/** Creates an empty set of metrics. */
export function createMetrics(options: MetricsOptions = {}): Metrics {
  return new Registry(options);
}

class Registry implements Metrics {
  readonly #meterName: string;
  readonly #attributes: Labels;
  readonly #maxSeries: number;
  readonly #instruments = new Map<string, Instrument>();
  /** Functions that end the export of each metric. */
  readonly #detach = new Map<string, () => void>();
  readonly #budget: TurnBudget | undefined;
  #meter: Meter | undefined;
  #isDisposed = false;

  constructor({ meterName, attributes, maxSeries, runtime }: MetricsOptions) {
    this.#budget = runtime && new TurnBudget(runtime);
    this.#meterName = meterName ?? DEFAULT_METER_NAME;
    this.#attributes = { ...attributes };
    this.#maxSeries = maxSeries ?? DEFAULT_MAX_SERIES;
    this.attach();
  }

  counter(name: string, options: MetricOptions = {}): Counter {
    return this.#instrument(name, options, 'counter', createCounter);
  }

  gauge(name: string, options: MetricOptions = {}): Gauge {
    return this.#instrument(name, options, 'gauge', createGauge);
  }

  histogram(name: string, options: MetricOptions = {}): Histogram {
    return this.#instrument(name, options, 'histogram', createHistogram);
  }

  observe(
    name: string,
    { kind = 'gauge', ...options }: ObserveOptions,
    read: () => Iterable<Observation>,
  ): Disposable {
    if (this.#instruments.has(name))
      throw new InvalidArgumentError('name', 'must be that of a new metric', `the known name "${name}"`);
    this.#add(name, createObserved(kind, this.#contextOf(name, options), read));
    return {
      [Symbol.dispose]: () => {
        this.#instruments.delete(name);
        this.#detach.get(name)?.();
        this.#detach.delete(name);
      },
    };
  }

  points(name: string): readonly MetricPoint[] {
    return this.#instruments.get(name)?.points() ?? [];
  }

  list(): readonly Metric[] {
    return [...this.values()];
  }

  *values(): Iterable<Metric> {
    this.attach();
    for (const [name, instrument] of this.#instruments)
      yield { ...instrument.options, name, kind: instrument.kind, points: instrument.points() };
  }

  snapshot(): MetricsSnapshot {
    return Object.fromEntries(this.list().map(({ name, points }) => [name, points]));
  }

  attach(): boolean {
    if (this.#meter !== undefined || this.#isDisposed) return this.#meter !== undefined;
    const meter = openTelemetry().metrics?.getMeter(this.#meterName);
    if (meter === undefined) return false;
    this.#meter = meter;
    for (const [name, instrument] of this.#instruments) this.#detach.set(name, instrument.attach(meter));
    return true;
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#meter = undefined;
    for (const detach of this.#detach.values()) detach();
    this.#detach.clear();
  }

  #instrument<Kind extends Instrument>(
    name: string,
    options: MetricOptions,
    kind: Kind['kind'],
    create: (context: InstrumentContext) => Kind,
  ): Kind {
    this.attach();
    const known = this.#instruments.get(name);
    if (known !== undefined) {
      if (known.kind !== kind)
        throw new InvalidArgumentError(
          'name',
          `must be new, or that of a ${kind}`,
          `the ${known.kind} "${name}"`,
        );
      return known as Kind;
    }
    const instrument = create(this.#contextOf(name, options));
    this.#add(name, instrument);
    return instrument;
  }

  #contextOf(name: string, options: MetricOptions): InstrumentContext {
    return { name, options, attributes: this.#attributes, maxSeries: this.#maxSeries, budget: this.#budget };
  }

  #add(name: string, instrument: Instrument): void {
    this.#instruments.set(name, instrument);
    if (this.#meter !== undefined) this.#detach.set(name, instrument.attach(this.#meter));
  }
}
