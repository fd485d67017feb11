import { lock, map, queue, stream } from 'mosaik';
import { ALONE, type Load, range, sliced } from './load.ts';

const Numbers = stream<number>('numbers');

/** The loads of a server with thousands of concurrent requests, by the names of their results. */
export const requestLoads: Readonly<Record<string, Load>> = {
  'close-handles-4000': {
    async prepare(node) {
      const Settings = map<number>('settings');
      const kept = await node.collections.open(Settings, ALONE);
      const handles = await openEach(4_000, () => node.collections.open(Settings, ALONE));
      const waits = range(4_000).map(() => kept.when().changed().wait());
      return async () => {
        await sliced(handles, (handle) => handle.close());
        await kept.set('theme', 1);
        await Promise.all(waits);
      };
    },
  },
  'abort-lock-handles-4000': {
    async prepare(node) {
      const Door = lock('door');
      const door = await node.collections.open(Door, ALONE);
      await door.acquire();
      const requests = new AbortController();
      const handles = await openEach(4_000, () =>
        node.collections.open(Door, { ...ALONE, signal: requests.signal }),
      );
      const waits = handles.map((handle) => handle.acquire().catch(() => {}));
      while (door.waiting < handles.length) await door.when().changed();
      return async () => {
        requests.abort();
        await Promise.all(waits);
        while (door.waiting > 0) await door.when().changed();
      };
    },
  },
  'job-results-4000': {
    async prepare(node) {
      const Jobs = queue<number, number>('jobs');
      const handles = await openEach(4_000, () => node.queues.open(Jobs, ALONE));
      (await node.queues.open(Jobs, ALONE)).work(({ data }) => data, { concurrency: 100 });
      return () => sliced(handles, async (handle) => (await handle.add(1)).result());
    },
  },
  'flushes-1000': flushes(() => undefined),
  'flushes-1000-shares': flushes((index) => `share ${index}`),
  'local-consumers-4000': {
    async prepare(node) {
      const consumers = range(4_000).map(() => node.streams.consumer(Numbers));
      // One node may use half of the limit.
      const producer = node.streams.producer(Numbers, { maxConsumers: 2 * consumers.length });
      await producer.when().subscribed().minimumOf(consumers.length);
      const received = consumers.map((consumer) => consumer.receive());
      return () => Promise.all([producer.send(1), ...received]);
    },
  },
};

async function openEach<Handle>(count: number, open: () => Promise<Handle>): Promise<Handle[]> {
  const handles: Handle[] = [];
  while (handles.length < count) handles.push(await open());
  return handles;
}

/** 1,000 requests each send a datum to 200 consumers, and wait until it has arrived. */
function flushes(shareOf: (consumer: number) => string | undefined): Load {
  return {
    async prepare(node) {
      const consumers = range(200).map((index) => node.streams.consumer(Numbers, { share: shareOf(index) }));
      const producer = node.streams.producer(Numbers);
      await producer.when().subscribed().minimumOf(consumers.length);
      const requests = range(1_000);
      const read = async (consumer: (typeof consumers)[number]): Promise<void> => {
        for (const _ of requests) await consumer.receive();
      };
      const reads = consumers.map(read);
      const handle = (request: number) => producer.send(request).then(() => producer.flushed());
      return () => Promise.all([...requests.map(handle), ...reads]);
    },
  };
}
