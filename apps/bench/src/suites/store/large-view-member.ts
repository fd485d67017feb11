/** A node with a large view: `large-view-member.ts BOOTSTRAP`. The first node retains the stream. */
import { performance } from 'node:perf_hooks';
import { createStore, memory } from '@mosaik/store';
import { createStreams, stream } from '@mosaik/streams';
import { reportReady } from '../../child.ts';
import { startMosaikNode } from '../../mosaik-node.ts';

const Keys = stream<number>('bench.keys');
const VALUE = 'x'.repeat(1_024);
const values = {
  name: 'values',
  version: 1,
  initial: () => new Map<number, string>(),
  apply: (state: Map<number, string>, key: number) => state.set(key, VALUE),
};

const [bootstrap = ''] = process.argv.slice(2);
const { address, transport, discovery } = await startMosaikNode({ bootstrap });
const streams = createStreams({ transport, discovery });
const store = createStore({ transport, discovery, streams });
while (bootstrap !== '' && discovery.catalog.size === 0)
  await new Promise((resolve) => setTimeout(resolve, 20));

reportReady(address, {
  /** Computes a view with this number of keys. Returns the time for a further snapshot, in ms. */
  async snapshot(keys = 0) {
    await store.retain(Keys, { storage: memory() });
    const producer = streams.producer(Keys);
    await producer.sendMany(Array.from({ length: keys - 1 }, (_, key) => key));
    const view = store.view(Keys, values);
    await view.when().caughtUp();
    await producer.send(keys - 1);
    await view.when().reaches(keys);
    const startedAt = performance.now();
    await view.snapshot();
    return performance.now() - startedAt;
  },
  /** Returns the time until the snapshot of the first node is restored, in ms. */
  async join(keys = 0) {
    const startedAt = performance.now();
    const view = store.view(Keys, values);
    await view.when().reaches(keys);
    if (view.stats.restored !== keys) throw new Error('the view has not restored the newest snapshot');
    return performance.now() - startedAt;
  },
});
