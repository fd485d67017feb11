import { type Codec, cborCodec } from '@mosaik/primitives';

/** A datum. Each is a new object, so that encoding and decoding are part of the work. */
export interface Datum {
  readonly sequence: number;
}

export interface Payload {
  readonly name: PayloadName;
  /** Encoded size of each datum. */
  readonly bytes: number;
  create(sequence: number): Datum;
}

export type PayloadName =
  '75B' | '1KiB' | '64KiB' | '1MiB' | '10MiB' | 'event' | 'order' | 'row' | 'book' | 'vector';

/** First sequence number. All numbers from here to 2^32 are encoded in 5 bytes, so that all data has the same size. */
const FIRST = 65_536;
/** Encoded size of a datum without its body: the field names, the sequence number and the length of the body. */
const FILLED_BYTES = 23;
/** Number of bytes by which CBOR extends the length of a body from 64 KiB on. */
const LONG_LENGTH_BYTES = 2;

/** Codec for the peers. mosaik uses its default codec, which also copies the byte arrays of small datums. */
export const datumCodec: Codec<Datum> = cborCodec<Datum>({ copyBytes: false });

/** Creates a datum that resembles a trade on an exchange. */
function trade(sequence: number): Datum & Record<string, unknown> {
  return {
    sequence: FIRST + sequence,
    symbol: 'ETHUSD',
    venue: 'krx',
    price: 64_123.25,
    size: 0.125,
    isBuy: true,
  };
}

const TEXTS = 4_096;
/** Characters of all texts. Parts of it differ from each other, and cost no time to create. */
const characters = Array.from({ length: TEXTS }, (_, index) =>
  Math.imul(index + 1, 0x9e37_79b1)
    .toString(36)
    .at(-1),
).join('');
const textPool = new Map<number, readonly string[]>();

/** Returns one of many strings with this length. */
function text(length: number, number: number): string {
  let texts = textPool.get(length);
  if (texts === undefined) {
    // Joining and splitting gives each string separate memory, as in a real program.
    texts = Array.from({ length: TEXTS - length }, (_, start) =>
      [...characters.slice(start, start + length)].join(''),
    );
    textPool.set(length, texts);
  }
  return texts[number % texts.length] as string;
}

/** Creates a flat datum whose strings vary, like a line of a log. */
function event(sequence: number): Datum & Record<string, unknown> {
  return {
    sequence: FIRST + sequence,
    level: 'info',
    service: text(8, sequence >> 4),
    trace: text(32, sequence),
    message: text(140, sequence),
    status: 200,
    ms: 12.25 + (sequence & 0xff),
  };
}

/** Creates a nested datum, like an order in a shop. */
function order(sequence: number): Datum & Record<string, unknown> {
  return {
    sequence: FIRST + sequence,
    id: text(20, sequence),
    customer: { name: text(14, sequence), street: text(20, sequence), city: text(9, sequence), isNew: false },
    lines: Array.from({ length: 10 }, (_, line) => ({
      sku: text(10, sequence + line),
      title: text(40, sequence + 7 * line),
      quantity: 1 + line,
      price: 9.25 + line,
    })),
    currency: 'EUR',
  };
}

const COLUMNS = Array.from({ length: 39 }, (_, column) => `column${column}`);
const emptyRow: Record<string, unknown> = JSON.parse(
  JSON.stringify(Object.fromEntries(['sequence', ...COLUMNS].map((name) => [name, null]))),
);

/** Creates a flat datum with 40 fields, like a row of a table. */
function row(sequence: number): Datum {
  const datum: Datum & Record<string, unknown> = { ...emptyRow, sequence: FIRST + sequence };
  for (let column = 0; column < COLUMNS.length; column++)
    datum[COLUMNS[column] as string] =
      column % 3 === 0 ? text(12, sequence + column) : FIRST + sequence + column;
  return datum;
}

/** Creates an order book with 20 pairs of a price and a quantity on each side. */
function book(sequence: number): Datum & Record<string, unknown> {
  const bids: number[][] = [];
  const asks: number[][] = [];
  for (let level = 0; level < 20; level++) {
    bids.push([64_000.25 - level, 0.125 + (sequence & 0xff)]);
    asks.push([64_000.75 + level, 0.375 + (sequence & 0xff)]);
  }
  return { sequence: FIRST + sequence, bids, asks };
}

/** Creates a datum with 200 floats, like the samples of a sensor. */
function vector(sequence: number): Datum & Record<string, unknown> {
  const samples: number[] = [];
  while (samples.length < 200) samples.push(sequence + samples.length + 0.5);
  return { sequence: FIRST + sequence, samples };
}

function filled(name: PayloadName, bytes: number): Payload {
  const framing = FILLED_BYTES + (bytes > 65_536 ? LONG_LENGTH_BYTES : 0);
  const body = new Uint8Array(bytes - framing).fill(7);
  return { name, bytes, create: (sequence) => ({ sequence: FIRST + sequence, body }) as Datum };
}

export const payloads: Readonly<Record<PayloadName, Payload>> = {
  '75B': { name: '75B', bytes: 75, create: trade },
  '1KiB': filled('1KiB', 1024),
  '64KiB': filled('64KiB', 65_536),
  '1MiB': filled('1MiB', 1024 * 1024),
  '10MiB': filled('10MiB', 10 * 1024 * 1024),
  event: { name: 'event', bytes: 254, create: event },
  order: { name: 'order', bytes: 1_029, create: order },
  row: { name: 'row', bytes: 656, create: row },
  book: { name: 'book', bytes: 787, create: book },
  vector: { name: 'vector', bytes: 1_825, create: vector },
};

/** Size of the data in an array, in bytes. */
const ARRAY_BYTES = 64 * 1024;

/** Returns a function that creates the next `count` datums in arrays. */
export function arraysFor({ bytes, create }: Payload): (count: number) => Iterable<Datum[]> {
  const length = Math.ceil(ARRAY_BYTES / bytes);
  let sequence = 0;
  return function* (count) {
    for (let left = count; left > 0; left -= length) {
      const datums: Datum[] = [];
      while (datums.length < Math.min(left, length)) datums.push(create(sequence++));
      yield datums;
    }
  };
}
