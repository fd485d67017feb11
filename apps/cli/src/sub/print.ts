import type { DatumRecord, Gap, PeerId, ReplayedDatum } from 'mosaik';
import { shortId } from 'mosaik/primitives';
import type { ReplayGap } from 'mosaik/store';
import { jsonText } from '../json.ts';
import type { Console } from '../output/console.ts';
import { countText } from '../output/format.ts';
import { LineWriter } from '../output/line-writer.ts';

/** Prints data: strings unchanged and other values as JSON. With `--json`, each datum is printed with its origin. */
export class DatumPrinter {
  readonly #console: Console;
  readonly #lines: LineWriter;
  /** Number of data printed so far. */
  count = 0;
  /** Number of gaps reported so far. */
  gaps = 0;

  constructor(console: Console) {
    this.#console = console;
    this.#lines = new LineWriter(console.stdout);
  }

  /** Prints a datum. Returns a promise if the reader is slow and the caller has to wait. */
  datum(record: DatumRecord<unknown> | ReplayedDatum<unknown>): Promise<void> | undefined {
    this.count++;
    return this.value(this.#console.isJson ? withPlace(record) : record.datum);
  }

  /** Prints a value without an origin. */
  value(value: unknown): Promise<void> | undefined {
    if (!this.#console.isJson && typeof value === 'string') return this.#lines.line(value);
    if (!this.#console.isJson && value instanceof Uint8Array) return this.#lines.bytes(value);
    return this.#lines.line(jsonText(value));
  }

  async gap(gap: Gap | ReplayGap): Promise<void> {
    this.gaps++;
    if (this.#console.isJson) await this.#lines.line(JSON.stringify(gap));
    await this.#lines.flush();
    this.#console.warn(gapText(gap));
  }

  interruption(producer: PeerId): void {
    this.gaps++;
    this.#console.warn(
      `the producer ${shortId(producer)} has disappeared before its end was received, so its last data may be missing`,
    );
  }

  async mark(type: 'caughtUp'): Promise<void> {
    if (this.#console.isJson) await this.#lines.line(JSON.stringify({ type }));
    else this.#console.note('caught up; live data follows');
  }

  flush(): Promise<void> {
    return this.#lines.flush();
  }
}

function withPlace(record: DatumRecord<unknown> | ReplayedDatum<unknown>): object {
  const { producer, datum } = record;
  if ('offset' in record)
    return { producer, log: record.log, offset: record.offset, timeMs: record.timeMs, datum };
  return { producer, epoch: record.epoch, sequence: record.sequence, datum };
}

function gapText({ producer, from, to }: Gap | ReplayGap): string {
  const place = `missing data from ${shortId(producer)}`;
  return to === undefined
    ? `${place}: from ${from} to an unknown end`
    : `${place}: ${countText(to - from)} (${from} to ${to - 1})`;
}
