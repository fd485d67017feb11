import { propagation, ROOT_CONTEXT, type SpanContext, trace } from '@opentelemetry/api';
import { type Consumer, memory, Network, type Replay, stream } from 'mosaik';
import { describe, expect, it } from 'vitest';
import { useTracing } from '../support/tracing.ts';

const Readings = stream<{ n: number }>('readings');

useTracing();

/** Calls a function within a span, and returns the context of the span. */
async function inSpan(work: () => Promise<void>): Promise<SpanContext> {
  return trace.getTracer('test').startActiveSpan('request', async (span) => {
    await work();
    span.end();
    return span.spanContext();
  });
}

/** Returns the spans in which the next data was sent, by datum. */
async function spansOf(
  reader: Pick<Consumer<{ n: number }> | Replay<{ n: number }>, 'records'>,
  count: number,
): Promise<Record<number, string | undefined>> {
  const spans: Record<number, string | undefined> = {};
  for await (const record of reader.records()) {
    if (record.type !== 'datum') continue;
    spans[record.datum.n] = trace.getSpanContext(propagation.extract(ROOT_CONTEXT, record))?.spanId;
    if (Object.keys(spans).length === count) break;
  }
  return spans;
}

describe('the trace context of a datum', () => {
  it('reaches consumers with and without criteria or a share, and replays', async () => {
    await using sensor = await Network.create('traced', { listen: ['127.0.0.1:0'] });
    const bootstrap = sensor.local.addresses.value;
    await using display = await Network.create('traced', { listen: ['127.0.0.1:0'], bootstrap });
    await using _retained = await sensor.store.retain(Readings, { storage: memory() });
    await using producer = sensor.streams.producer(Readings);
    await using all = display.streams.consumer(Readings);
    await using selected = display.streams.consumer(Readings, { criteria: { n: { $gte: 2 } } });
    await using shared = display.streams.consumer(Readings, { share: 'displays' });
    await producer.when().subscribed().minimumOf(3);

    await producer.send({ n: 1 });
    const first = await inSpan(() => producer.send({ n: 2 }));
    const second = await inSpan(async () => {
      await Promise.all([producer.send({ n: 3 }), producer.send({ n: 4 })]);
    });
    const spans = { 1: undefined, 2: first.spanId, 3: second.spanId, 4: second.spanId };
    expect(await spansOf(all, 4)).toEqual(spans);
    expect(await spansOf(shared, 4)).toEqual(spans);
    expect(await spansOf(selected, 3)).toEqual({ 2: spans[2], 3: spans[3], 4: spans[4] });
    await using replay = display.store.replay(Readings);
    expect(await spansOf(replay, 4)).toEqual(spans);
  });

  it('is that of the call of send(), even if the datum has to wait for a consumer', async () => {
    await using node = await Network.create('waiting', { listen: ['127.0.0.1:0'] });
    await using producer = node.streams.producer(Readings);
    let sent: Promise<void> | undefined;
    const { spanId } = await inSpan(async () => {
      sent = producer.send({ n: 1 });
    });
    await using consumer = node.streams.consumer(Readings);
    await sent;
    expect(await spansOf(consumer, 1)).toEqual({ 1: spanId });
  });
});
