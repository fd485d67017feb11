import {
  createNoopMeter,
  type MeterProvider,
  type ObservableCallback,
  metrics as openTelemetry,
} from '@opentelemetry/api';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { createMetrics, HISTOGRAM_BOUNDS } from '../src/metrics.ts';
import { systemRuntime } from '../src/runtime/system.ts';

/** An SDK that records its calls, and collects on request. */
function installSdk() {
  const callbacks = new Map<ObservableCallback, string>();
  const recorded: unknown[] = [];
  const described: unknown[] = [];
  const observable = (kind: string) => (name: string, options: unknown) => {
    described.push([kind, name, options]);
    return {
      addCallback: (callback: ObservableCallback) => callbacks.set(callback, name),
      removeCallback: (callback: ObservableCallback) => callbacks.delete(callback),
    };
  };
  const meter = Object.assign(Object.create(createNoopMeter()), {
    createObservableCounter: observable('counter'),
    createObservableGauge: observable('gauge'),
    createHistogram: (name: string) => ({
      record: (value: number, attributes: unknown) => recorded.push([name, value, attributes]),
    }),
  });
  openTelemetry.setGlobalMeterProvider({ getMeter: () => meter } satisfies MeterProvider);
  const collect = async (): Promise<unknown[]> => {
    const observed: unknown[] = [];
    await Promise.all(
      Array.from(callbacks, async ([callback, name]) =>
        callback({ observe: (value, attributes) => observed.push([name, value, attributes]) }),
      ),
    );
    return observed;
  };
  return { collect, recorded, described };
}

/** Counts values in the buckets of a histogram. */
function bucketsOf(...values: readonly number[]): readonly number[] {
  const upperBounds = [...HISTOGRAM_BOUNDS, Number.POSITIVE_INFINITY];
  return upperBounds.map(
    (bound, bucket) =>
      values.filter((value) => value <= bound && value > (upperBounds[bucket - 1] ?? -1)).length,
  );
}

afterEach(() => openTelemetry.disable());

describe('metrics', () => {
  it('count by labels, in any order', () => {
    const metrics = createMetrics();
    const refused = metrics.counter('refused');
    refused.add(1);
    refused.add(2, { code: 10413, stream: 'a' });
    refused.with({ stream: 'a', code: 10413 }).add(3);
    refused.add(1, { code: '10413', stream: 'a' });
    expect(metrics.snapshot()).toEqual({
      refused: [
        { labels: {}, value: 1 },
        { labels: { code: 10413, stream: 'a' }, value: 5 },
        { labels: { code: '10413', stream: 'a' }, value: 1 },
      ],
    });
  });

  it('keep series apart whose single labels resemble each other', () => {
    const metrics = createMetrics();
    const all = [{ a: '1' }, { b: '1' }, { a: 1 }, { a: '[["b","1"]]' }, { a: '' }, {}, { a: '1', b: '1' }];
    for (const labels of [...all, ...all]) metrics.counter('refused').add(1, labels);
    expect(metrics.points('refused')).toEqual(all.map((labels) => ({ labels, value: 2 })));
  });

  it('have gauges and distributions', () => {
    const metrics = createMetrics();
    const queued = metrics.gauge('queued');
    queued.set(5);
    queued.set(3);
    queued.with({ peer: 'near' }).set(7);
    const delay = metrics.histogram('delay');
    for (const value of [2, 1, 4]) delay.record(value);
    delay.with({ kind: 'x' }).record(9);
    expect(metrics.snapshot()).toEqual({
      queued: [
        { labels: {}, value: 3 },
        { labels: { peer: 'near' }, value: 7 },
      ],
      delay: [
        { labels: {}, value: 3, sum: 7, min: 1, max: 4, buckets: bucketsOf(2, 1, 4) },
        { labels: { kind: 'x' }, value: 1, sum: 9, min: 9, max: 9, buckets: bucketsOf(9) },
      ],
    });
  });

  it('read numbers of other objects on request, and keep the last sum of a counter', () => {
    const metrics = createMetrics();
    const [sent, open] = [metrics.counter('sent').with({}), metrics.gauge('open').with({})];
    sent.add(1);
    const observed = [sent, open].map((series, index) => series.observe(() => 10 + index));
    const values = () => Object.values(metrics.snapshot()).map(([point]) => point?.value);
    expect(values()).toEqual([11, 11]);
    for (const one of observed) one[Symbol.dispose]();
    expect(values()).toEqual([11, 0]);
  });

  it('read observed gauges only on request, until they are disposed', async () => {
    const metrics = createMetrics({ maxSeries: 2 });
    let reads = 0;
    const gauge = metrics.observe('peers', { unit: '{peer}' }, function* () {
      reads += 1;
      for (const state of ['known', 'connected', 'lost']) yield { value: reads, labels: { state } };
    });
    expect(reads).toBe(0);
    expect(() => metrics.observe('peers', {}, () => [])).toThrow('the known name "peers"');
    const points = [
      { labels: { state: 'known' }, value: 1 },
      { labels: { state: 'connected' }, value: 1 },
    ];
    expect(metrics.list()).toEqual([{ name: 'peers', kind: 'gauge', unit: '{peer}', points }]);
    const { collect } = installSdk();
    metrics.attach();
    expect(await collect()).toEqual([
      ['peers', 2, { state: 'known' }],
      ['peers', 2, { state: 'connected' }],
    ]);
    gauge[Symbol.dispose]();
    expect([metrics.snapshot(), await collect()]).toEqual([{}, []]);
  });

  it('of the same name are the same metric, of one kind', () => {
    const metrics = createMetrics();
    expect(metrics.counter('a')).toBe(metrics.counter('a'));
    expect(() => metrics.gauge('a')).toThrow('got the counter "a"');
  });

  it('limit the number of label sets', () => {
    const metrics = createMetrics({ maxSeries: 2 });
    const counter = metrics.counter('a');
    for (let peer = 0; peer < 1000; peer++) counter.add(1, { peer });
    counter.add(1, { peer: 0 });
    expect(metrics.snapshot()).toEqual({
      a: [
        { labels: { peer: 0 }, value: 2 },
        { labels: { peer: 1 }, value: 1 },
        { labels: { 'otel.metric.overflow': true }, value: 998 },
      ],
    });
  });

  it('replace the series whose observations ended first, but only at the limit of label sets', () => {
    const metrics = createMetrics({ maxSeries: 3 });
    const observe = (view: string) =>
      metrics
        .counter('a')
        .with({ view })
        .observe(() => 1);
    const sums = () => metrics.snapshot()['a']?.map(({ labels, value }) => [labels['view'], value]);
    observe('reopened')[Symbol.dispose]();
    observe('reopened');
    observe('reopened')[Symbol.dispose]();
    for (const view of ['first', 'second']) observe(view)[Symbol.dispose]();
    expect(sums()).toEqual([
      ['reopened', 3],
      ['first', 1],
      ['second', 1],
    ]);
    observe('live');
    expect(sums()).toEqual([
      ['reopened', 3],
      ['second', 1],
      ['live', 1],
    ]);
    observe('last');
    observe('overflow')[Symbol.dispose]();
    observe('overflow');
    expect(sums()).toEqual([
      ['reopened', 3],
      ['live', 1],
      ['last', 1],
      [undefined, 2],
    ]);
  });

  it('start a replaced series again when its bound counter is used', () => {
    const metrics = createMetrics({ maxSeries: 1 });
    const replaced = metrics.counter('a').with({ stream: 'replaced' });
    replaced.observe(() => 10)[Symbol.dispose]();
    metrics
      .counter('a')
      .with({ stream: 'other' })
      .observe(() => 20)
      [Symbol.dispose]();
    replaced.observe(() => 1);
    replaced.add(2);
    expect(metrics.snapshot()).toEqual({ a: [{ labels: { stream: 'replaced' }, value: 3 }] });
  });
});

describe('metrics with an OpenTelemetry SDK', () => {
  it('are read when it collects', async () => {
    const sdk = installSdk();
    const metrics = createMetrics({ attributes: { node: 'n1' } });
    const counter = metrics.counter('sent', { unit: 'By', description: 'bytes sent' });
    counter.add(10, { stream: 'a' });
    metrics.gauge('queued').set(4);
    expect(await sdk.collect()).toEqual([
      ['sent', 10, { node: 'n1', stream: 'a' }],
      ['queued', 4, { node: 'n1' }],
    ]);
    counter.add(5, { stream: 'a' });
    expect(await sdk.collect()).toContainEqual(['sent', 15, { node: 'n1', stream: 'a' }]);
    expect(sdk.described).toContainEqual(['counter', 'sent', { unit: 'By', description: 'bytes sent' }]);
  });

  it('let other events run between two slow reads', async () => {
    const sdk = installSdk();
    const metrics = createMetrics({ runtime: systemRuntime });
    const events: string[] = [];
    using now = vi.spyOn(systemRuntime, 'now').mockReturnValue(0);
    for (const name of ['a', 'b', 'c'])
      metrics.observe(name, {}, () => {
        now.mockReturnValue(10 * events.push(name));
        systemRuntime.yieldTo(() => events.push('other'));
        return [{ value: 1 }];
      });
    expect(await sdk.collect()).toHaveLength(3);
    expect(events).toEqual(['a', 'other', 'b', 'other', 'c']);
  });

  it('do not read the real clock without a runtime, which a simulation would reject', async () => {
    const sdk = installSdk();
    createMetrics().counter('sent').add(1);
    using now = vi.spyOn(systemRuntime, 'now');
    expect(await sdk.collect()).toHaveLength(1);
    expect(now).not.toHaveBeenCalled();
  });

  it('forward distributions at once', () => {
    const sdk = installSdk();
    const metrics = createMetrics({ attributes: { node: 'n1' } });
    metrics.histogram('delay').record(3, { kind: 'x' });
    expect(sdk.recorded).toEqual([['delay', 3, { node: 'n1', kind: 'x' }]]);
  });

  it('find one that is installed later, and then export earlier counts', async () => {
    const metrics = createMetrics();
    const counter = metrics.counter('sent');
    const delay = metrics.histogram('delay');
    counter.add(7);
    delay.record(1);
    expect(metrics.attach()).toBe(false);
    const sdk = installSdk();
    expect(metrics.attach()).toBe(true);
    expect(metrics.attach()).toBe(true);
    delay.record(2);
    expect(await sdk.collect()).toEqual([['sent', 7, {}]]);
    expect(sdk.recorded).toEqual([['delay', 2, {}]]);
  });

  it('find one at the next snapshot or metric', async () => {
    const bySnapshot = createMetrics();
    bySnapshot.counter('a').add(1);
    const byMetric = createMetrics();
    byMetric.counter('b').add(2);
    const sdk = installSdk();
    bySnapshot.snapshot();
    byMetric.gauge('c').set(3);
    expect(await sdk.collect()).toEqual([
      ['a', 1, {}],
      ['b', 2, {}],
      ['c', 3, {}],
    ]);
  });

  it('are no longer read once disposed, and keep counting', async () => {
    const sdk = installSdk();
    const metrics = createMetrics();
    metrics.counter('sent').add(1);
    metrics.histogram('delay');
    metrics.dispose();
    metrics.counter('sent').add(1);
    metrics.histogram('delay').record(1);
    metrics.counter('new').add(1);
    expect(await sdk.collect()).toEqual([]);
    expect(sdk.recorded).toEqual([]);
    expect(metrics.attach()).toBe(false);
    expect(metrics.snapshot()['sent']).toEqual([{ labels: {}, value: 2 }]);
  });
});
