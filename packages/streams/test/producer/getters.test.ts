import type { Codec } from '@mosaik/primitives';
import * as v from 'valibot';
import { expect, it } from 'vitest';
import { type Producer, stream } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

interface Datum {
  readonly n: number;
  readonly isWanted: boolean;
  readonly padding?: string;
}

interface Setup {
  readonly what: string;
  readonly codec?: Codec<Datum>;
  readonly padding?: string;
  readonly criteria?: { readonly isWanted: true };
}

const json: Codec<Datum> = {
  name: 'json',
  encode: (value) => new TextEncoder().encode(JSON.stringify(value)),
  decode: (bytes) => JSON.parse(new TextDecoder().decode(bytes)),
};

const setups: readonly Setup[] = [
  { what: 'a small datum' },
  { what: 'a large datum', padding: 'x'.repeat(10_000) },
  { what: 'a datum with its own codec', codec: json },
  { what: 'a datum that criteria read', criteria: { isWanted: true } },
];

/** Sends the numbers 1 to 4. The getter of the third datum calls `use`. Returns what arrives, and the outcomes of all calls. */
async function sendWithGetter(setup: Setup, use: (producer: Producer<Datum>) => Promise<void>) {
  const received: unknown[] = [];
  const outcomes = { outer: [] as string[], inner: new Set<string>() };
  const outcomeOf = (call: Promise<void>): Promise<string> =>
    call.then(
      () => 'resolved',
      ({ code }) => code,
    );
  await inWorld({ seed: 1 }, async (world) => {
    const { a, b } = await startNodes(world, 'a', 'b');
    const Data = stream<Datum>('data', { codec: setup.codec });
    const producer = a.streams.producer(Data);
    const consumer = b.streams.consumer(Data, { criteria: setup.criteria });
    await consumer.when().subscribed();
    void (async () => {
      for await (const record of consumer.records())
        received.push(record.type === 'datum' ? record.datum.n : record.type);
    })();
    const third = {
      n: 3,
      get isWanted() {
        void outcomeOf(use(producer)).then((outcome) => outcomes.inner.add(outcome));
        return true;
      },
      padding: setup.padding ?? '',
    };
    const data = [1, 2, 3, 4].map((n) => (n === 3 ? third : { n, isWanted: true }));
    outcomes.outer = await Promise.all(data.map((datum) => outcomeOf(producer.send(datum))));
    await world.sleep(1_000);
  });
  return { received, ...outcomes };
}

it.each(setups)('refuses a send by a getter of $what, and delivers the other data', async (setup) => {
  const { received, inner } = await sendWithGetter(setup, (own) => own.send({ n: 0, isWanted: true }));
  expect(received).toEqual([1, 2, 3, 4]);
  expect([...inner]).toEqual(['ERR_DATUM_REFUSED']);
});

it.each(setups)('delivers all data if a getter of $what flushes the producer', async (setup) => {
  const { received, inner } = await sendWithGetter(setup, (own) => own.flushed());
  expect(received).toEqual([1, 2, 3, 4]);
  expect([...inner]).toEqual(['resolved']);
});

it.each(setups)('delivers the accepted data if a getter of $what closes the producer', async (setup) => {
  const { received, outer } = await sendWithGetter(setup, (own) => own.close());
  expect(outer).toEqual(['resolved', 'resolved', 'resolved', 'ERR_CLOSED']);
  expect(received).toEqual([1, 2, 3]);
});

const SENDS: Record<string, (producer: Producer<number>, data: number[]) => Promise<unknown>> = {
  send: (producer, data) => Promise.all(data.map((datum) => producer.send(datum))),
  trySend: (producer, data) => Promise.all(data.map(async (datum) => producer.trySend(datum))),
  sendMany: (producer, data) => producer.sendMany(data).catch(({ cause }) => Promise.reject(cause)),
};

it.each(Object.entries(SENDS))('%s rejects a datum whose schema closes the producer', async (_, send) => {
  await inWorld({ seed: 1 }, async (world) => {
    const { a, b } = await startNodes(world, 'a', 'b');
    const closesAtThree = (datum: number): boolean => {
      if (datum === 3) void producer.close();
      return true;
    };
    const Data = stream('data', { schema: v.pipe(v.number(), v.check(closesAtThree)) });
    const producer = a.streams.producer(Data);
    const consumer = b.streams.consumer(Data);
    await consumer.when().subscribed();
    await expect(send(producer, [1, 2, 3])).rejects.toMatchObject({ code: 'ERR_CLOSED', datum: 3 });
    await consumer.when().unsubscribed();
    expect([producer.stats.datums, consumer.stats.datums]).toEqual([2, 2]);
  });
});
