/** Labels that distinguish the series of a metric. Use labels with few values, never ids of peers or messages. */
export type Labels = Readonly<Record<string, string | number | boolean>>;

const NO_LABELS: Labels = {};
/** The label with which OpenTelemetry marks series beyond a cardinality limit. */
const OVERFLOW_LABELS: Labels = { 'otel.metric.overflow': true };

/** The series of one metric by their labels. At the limit, a new series replaces an idle one. If none is idle, further label sets share one series. */
export class SeriesTable<Series extends { readonly labels: Labels; onEvicted?(): void }> {
  readonly #create: (labels: Labels) => Series;
  readonly #maxSeries: number;
  readonly #byKey = new Map<string, Series>();
  /** The series that may be removed, in the order in which they became idle. */
  readonly #idle = new Set<Series>();
  /** Name of the first label that was used. Most metrics have no other one. */
  #firstName: string | undefined;
  #unlabelled: Series | undefined;
  #overflow: Series | undefined;

  constructor(maxSeries: number, create: (labels: Labels) => Series) {
    this.#maxSeries = maxSeries;
    this.#create = create;
  }

  get(labels: Labels | undefined): Series {
    if (labels === undefined) {
      this.#unlabelled ??= this.#create(NO_LABELS);
      return this.#unlabelled;
    }
    const key = this.#keyOf(labels);
    const known = this.#byKey.get(key);
    if (known !== undefined) return known;
    if (this.#byKey.size >= this.#maxSeries && !this.#evict()) {
      this.#overflow ??= this.#create(OVERFLOW_LABELS);
      return this.#overflow;
    }
    const series = this.#create({ ...labels });
    this.#byKey.set(key, series);
    return series;
  }

  delete(labels: Labels): void {
    this.#byKey.delete(this.#keyOf(labels));
  }

  /** Sets whether a series may be removed to make room for another one. */
  setIdle(series: Series, isIdle: boolean): void {
    if (!isIdle) this.#idle.delete(series);
    else if (series !== this.#unlabelled && series !== this.#overflow) this.#idle.add(series);
  }

  /** Removes the series that has been idle for the longest time. Returns false if none is idle. */
  #evict(): boolean {
    const [oldest] = this.#idle;
    if (oldest === undefined) return false;
    this.#idle.delete(oldest);
    this.delete(oldest.labels);
    oldest.onEvicted?.();
    return true;
  }

  /** A single string is its own key, unless it could be confused with the JSON of other labels. Each stream has up to five such series. */
  #keyOf(labels: Labels): string {
    const names = Object.keys(labels);
    this.#firstName ??= names[0];
    const value = names.length === 1 && names[0] === this.#firstName && labels[this.#firstName as string];
    if (typeof value === 'string' && value[0] !== '[') return value;
    return JSON.stringify(names.sort().map((name) => [name, labels[name]]));
  }

  *[Symbol.iterator](): Generator<Series, void, void> {
    if (this.#unlabelled !== undefined) yield this.#unlabelled;
    yield* this.#byKey.values();
    if (this.#overflow !== undefined) yield this.#overflow;
  }
}
