import { createWorld } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { fn, Network, stream } from '../src/index.ts';

const SERIES_MAX = 2_000;

/** Uses a name that stays open, then more names than a metric has series. Checks the series of the first and the last name. */
function expectRoom(
  metrics: readonly string[],
  open: (node: Network, name: string) => Promise<() => Promise<unknown>>,
): Promise<void> {
  const world = createWorld({ seed: 1, networkName: 'demo' });
  return world.run(async () => {
    await using node = await Network.create('demo', { transport: world.host('node').transport() });
    await (await open(node, 'reopened'))();
    await open(node, 'reopened');
    for (let count = 0; count < SERIES_MAX; count++) await (await open(node, `closed ${count}`))();
    await open(node, 'last');
    const snapshot = node.metrics.snapshot();
    for (const metric of metrics) {
      const names = snapshot[metric]?.map(({ labels }) => labels['stream'] ?? labels['function']);
      expect([names?.length, names?.[0], names?.at(-1)], metric).toEqual([SERIES_MAX, 'reopened', 'last']);
    }
  });
}

it('the series of a new stream replace those of closed producers and consumers', () =>
  expectRoom(
    ['mosaik.streams.sent.datums', 'mosaik.streams.consumers', 'mosaik.streams.received.datums'],
    async ({ streams }, name) => {
      const handles = [streams.producer(stream(name)), streams.consumer(stream(name))];
      return () => Promise.all(handles.map((handle) => handle.close()));
    },
  ));

it('the series of a new function replace those of closed handlers, and callers take none of them', () =>
  expectRoom(['mosaik.functions.handled', 'mosaik.functions.errors'], async ({ functions }, name) => {
    const handler = functions.handler(fn(name), () => {});
    functions.caller(fn(`called ${name}`));
    return () => handler.close();
  }));
