import { setImmediate } from 'node:timers/promises';
import {
  type ConsumerOptions,
  fn,
  list,
  machine,
  map,
  Network,
  type Producer,
  priorityQueue,
  register,
  type StreamDefinition,
  space,
  stream,
} from 'mosaik';
import { servePrometheus } from 'mosaik/prometheus';
import { sqlite } from 'mosaik/sqlite';
import { memory } from 'mosaik/store';
import { TEXT } from '../collections/text.ts';
import { ALONE, type Load, range, sliced } from './load.ts';
import { queueLoads } from './queue-loads.ts';
import { requestLoads } from './request-loads.ts';

const Numbers = stream<number>('numbers');

/** The loads, by the names of their results. */
export const loads: Readonly<Record<string, Load>> = {
  'open-map-1000000': {
    async write(node, file) {
      const large = await openMap(node, file);
      for (const batch of range(200))
        await large.setAll(range(5_000).map((index) => [`key ${batch * 5_000 + index}`, TEXT] as const));
    },
    prepare: async (node, file) => () => openMap(node, file),
  },
  'open-collections-2000': collections(1),
  'open-collections-2000-pair': collections(2),
  'open-space-2000': {
    async prepare(node) {
      const parts = Object.fromEntries(range(2_000).map((index) => [`part${index}`, map(`map ${index}`)]));
      const definition = space('parts', parts);
      return () => node.collections.open(definition, ALONE);
    },
  },
  'metrics-1000': {
    async prepare(node) {
      await Promise.all(range(1_000).map((index) => node.collections.open(map(`map ${index}`), ALONE)));
      await subscribedProducers(node, 1_000);
      const { url } = await servePrometheus(node, { listen: '127.0.0.1:0' });
      // The first request loads the HTTP client.
      await fetch(`${url}/healthz`);
      return async () => await (await fetch(`${url}/metrics`)).body?.pipeTo(new WritableStream());
    },
  },
  'create-producers-1000': newStreams((node, definition) => node.streams.producer(definition)),
  'create-consumers-1000': newStreams((node, definition) => node.streams.consumer(definition)),
  'close-producers-1000': {
    async prepare(node) {
      const producers = await subscribedProducers(node, 1_000);
      return () => Promise.all(producers.map((producer) => producer.close()));
    },
  },
  'open-groups-5000': groups(1),
  'open-groups-5000-pair': groups(2),
  'busy-maps-500': {
    async prepare(node) {
      const definitions = range(500).map((index) => map<string>(`map ${index}`));
      const maps = await Promise.all(definitions.map((one) => node.collections.open(one, ALONE)));
      return () =>
        sliced(maps, async (one) => {
          for (const round of range(50)) await one.set(`key ${round}`, TEXT);
        });
    },
  },
  'transaction-2000': transactions(2_000),
  'transaction-5000': transactions(5_000),
  'take-5000': {
    async prepare(node) {
      const tasks = await node.collections.open(priorityQueue<string>('tasks'), ALONE);
      await sliced(range(30_000), (index) => tasks.put(`task ${index}`, (index * 7_919) % 10_007, TEXT));
      return () => tasks.takeMax({ count: 5_000 });
    },
  },
  'slow-calls-2000': {
    async prepare(node) {
      const Count = fn<number, number>('count');
      const { rows } = initialRows();
      node.functions.handler(Count, (value) => countIn({ rows }, value));
      const count = node.functions.caller(Count);
      await count(0);
      return () => Promise.all(range(2_000).map((value) => count(value)));
    },
  },
  'handlers-beside-calls-2000': {
    async prepare(node) {
      const definitions = range(2_000).map((index) => fn<number, number>(`function ${index}`));
      const calls = definitions.map((definition) => node.functions.caller(definition)(1));
      return async () => {
        await sliced(definitions, (definition) => node.functions.handler(definition, (value) => value));
        await Promise.all(calls);
      };
    },
  },
  'slow-machine-2000': {
    async prepare(node) {
      const scan = machine({ signature: 'bench.scan', initial: initialRows, apply: countIn, query: countIn });
      const group = await node.groups.join({ key: 'scan', machine: scan, waitUntilCaughtUp: true, ...ALONE });
      return async () => {
        await group.executeMany(range(2_000));
        await Promise.all(range(2_000).map((value) => group.query(value, 'strong')));
      };
    },
  },
  'snapshot-records-100000': {
    async prepare(node) {
      const records = machine({
        signature: 'bench.records',
        initial: () => new Map<number, object>(),
        apply(state, first: number) {
          for (let id = first; id < first + 100; id++)
            state.set(id, { id, items: range(10).map((at) => ({ article: 10 * id + at, count: 1 })) });
        },
      });
      const consensus = { ...ALONE.consensus, snapshotEvery: 2_000 };
      const group = await node.groups.join({ key: 'records', machine: records, consensus });
      for (const index of range(1_000)) await group.execute(100 * index);
      return async () => {
        while (group.stats.snapshotsTaken === 0) await group.execute(0);
      };
    },
  },
  ...queueLoads,
  ...requestLoads,
  'streams-1000-loop': {
    async prepare(node) {
      const definitions = range(1_000).map((index) => stream<string>(`stream ${index}`));
      const consumers = definitions.map((definition) => node.streams.consumer(definition));
      const producers = definitions.map((definition) => node.streams.producer(definition));
      await Promise.all(producers.map((producer) => producer.when().online().wait()));
      const send = async (): Promise<void> => {
        for (const _ of range(100)) for (const producer of producers) await producer.send(TEXT);
      };
      const read = async (consumer: (typeof consumers)[number]): Promise<void> => {
        for (const _ of range(100)) await consumer.receive();
      };
      return () => Promise.all([send(), ...consumers.map(read)]);
    },
  },
  'shares-400': burst(400, (index) => ({ share: `share ${index}` })),
  'criteria-250': burst(250, (index) => ({ criteria: { n: { $ne: -1 - index } } })),
  'undelivered-lagging-40000': {
    async prepare(node) {
      const Items = stream<string | number>('items');
      const bootstrap = node.local.addresses.value;
      const other = await Network.create('bench', { listen: [], bootstrap });
      const producer = node.streams.producer(Items, { disconnectLagging: false, onUndelivered() {} });
      const lagging = other.streams.consumer(Items, { bufferBytes: 1_000 });
      await producer.when().subscribed();
      const sendAlone = (item: string | number) => producer.send(item).then(() => setImmediate());
      // Large datums fill the link, so that the small ones wait at the producer, each in its own block.
      while ((producer.consumers[0]?.stats.lagBytes ?? 0) < 500_000) await sendAlone('x'.repeat(20_000));
      for (const index of range(40_000)) await sendAlone(index);
      return async () => {
        for await (const item of lagging) if (item === 39_999) return;
      };
    },
  },
  'bulk-large-heap-tls': bulkWithLargeHeap('tls'),
  'bulk-large-heap-noise': bulkWithLargeHeap('noise'),
  'replays-4000': readers(4_000, async (node) => {
    const records = node.store.replay(Numbers, { from: 'start' })[Symbol.asyncIterator]();
    for (const _ of range(100)) await records.next();
  }),
  'views-2000': readers(2_000, async (node, index) => {
    const sum = {
      name: `sum ${index}`,
      version: 1,
      initial: () => 0,
      apply: (total: number, one: number) => total + one,
    };
    await node.store.view(Numbers, sum).when().reaches(100);
  }),
  'view-snapshots-1000': {
    async prepare(node) {
      await node.store.retain(Numbers, { storage: memory() });
      const options = {
        version: 1,
        initial: () => rowsOf(0),
        apply: (_: unknown, count: number) => rowsOf(count),
      };
      const views = range(1_000).map((index) => node.store.view(Numbers, { ...options, name: `${index}` }));
      await Promise.all(views.map((view) => view.when().caughtUp()));
      await node.streams.producer(Numbers).send(1_000);
      await Promise.all(views.map((view) => view.when().reaches(1)));
      return () => Promise.all(views.map((view) => view.snapshot()));
    },
  },
  'expiring-entries-500000': {
    async prepare(node) {
      const sessions = await node.collections.open(map<number>('sessions'), ALONE);
      return () => writeScattered(500_000, (id) => sessions.set(`session ${id}`, id, { forMs: 3_000 }));
    },
  },
  'priorities-1000000': {
    async prepare(node) {
      const tasks = await node.collections.open(priorityQueue<number>('tasks'), ALONE);
      return () => writeScattered(1_000_000, (id) => tasks.put(`task ${id}`, id % 1_000_003, id));
    },
  },
  'push-all-50000': {
    async prepare(node) {
      const numbers = await node.collections.open(list<number>('numbers'), ALONE);
      const values = range(50_000);
      return () => numbers.pushAll(values);
    },
  },
  'failed-comparisons-100': {
    async prepare(node) {
      const documents = await node.collections.open(map<unknown>('documents'), ALONE);
      await documents.set('large', rowsOf(20_000));
      return () => Promise.all(range(100).map(() => documents.compareAndSet('large', 'pending', 'taken')));
    },
  },
};

/** Writes a hundred entries at a time. Their ids are unique and not in order (Fibonacci hashing). */
async function writeScattered(count: number, write: (id: number) => Promise<unknown>): Promise<void> {
  for (let first = 0; first < count; first += 100)
    await Promise.all(range(100).map((offset) => write(Math.imul(first + offset, 0x9e3779b9) >>> 0)));
}

function rowsOf(count: number): { id: number; isOpen: boolean }[] {
  return range(count).map((id) => ({ id, isOpen: true }));
}

function initialRows(): { rows: number[] } {
  return { rows: range(50_000) };
}

/** Stands for code of an application that takes about half a millisecond. */
function countIn({ rows }: { rows: number[] }, value: number): number {
  return rows.filter((row) => row === value).length;
}

function openMap(node: Network, file: string) {
  return node.collections.open(map<string>('large'), { ...ALONE, storage: sqlite(file) });
}

function collections(nodes: number): Load {
  const options = { consensus: { founders: nodes } };
  return {
    nodes,
    async prepare(node) {
      const definitions = range(2_000).map((index) => map(`map ${index}`));
      return () => Promise.all(definitions.map((definition) => node.collections.open(definition, options)));
    },
  };
}

function groups(nodes: number): Load {
  const options = { machine: register(), consensus: { founders: nodes }, waitUntilCaughtUp: true };
  return {
    nodes,
    prepare: async (node) => () =>
      Promise.all(range(5_000).map((index) => node.groups.join({ key: `group ${index}`, ...options }))),
  };
}

async function subscribedProducers(node: Network, count: number): Promise<Producer<number>[]> {
  const definitions = range(count).map((index) => stream<number>(`stream ${index}`));
  const producers = definitions.map((definition) => node.streams.producer(definition));
  await Promise.all(definitions.map((definition) => node.streams.consumer(definition).when().subscribed()));
  return producers;
}

/** Sends 2,000 datums to consumers that each receive all of them. */
function burst(count: number, optionsOf: (index: number) => ConsumerOptions<{ n: number }>): Load {
  return {
    async prepare(node) {
      const Items = stream<{ n: number }>('items');
      const consumers = range(count).map((index) => node.streams.consumer(Items, optionsOf(index)));
      const producer = node.streams.producer(Items);
      await producer.when().subscribed().minimumOf(count);
      const items = range(2_000).map((n) => ({ n }));
      const read = async (consumer: (typeof consumers)[number]): Promise<void> => {
        for (const _ of items) await consumer.receive();
      };
      return () => Promise.all([producer.sendMany(items), ...consumers.map(read)]);
    },
  };
}

/** Sends 500 MB to a second node in a process that holds a million records. The consumer keeps the last 50 MB, which causes full collections. */
function bulkWithLargeHeap(encryption: 'tls' | 'noise'): Load {
  return {
    async prepare(node) {
      const Pages = stream<Uint8Array>('pages');
      const records = range(1_000_000).map((index) => ({ index, list: [index] }));
      const bootstrap = node.local.addresses.value;
      const other = await Network.create('bench', {
        listen: [],
        bootstrap,
        transport: { encryption: [encryption] },
      });
      const [producer, consumer] = [node.streams.producer(Pages), other.streams.consumer(Pages)];
      const page = new Uint8Array(50_000);
      const kept: unknown[] = [];
      const transfer = async (pages: number): Promise<unknown> => {
        const sent = producer.sendMany(range(pages).map(() => page));
        for (const index of range(pages)) kept[index % 1_000] = await consumer.receive();
        await sent;
        return records;
      };
      // The first collections move the records to the old generation.
      await transfer(4_000);
      return () => transfer(10_000);
    },
  };
}

/** Five transactions that read and write this many entries each. */
function transactions(writes: number): Load {
  return {
    async prepare(node) {
      const bank = await node.collections.open(space('bank', { accounts: map<number>('accounts') }), ALONE);
      const keys = range(writes).map((index) => `key ${index}`);
      return async () => {
        for (const _ of range(5)) {
          await bank.transact(({ accounts }) => {
            for (const key of keys) accounts.set(key, (accounts.get(key) ?? 0) + 1);
          });
          await new Promise((resolve) => setTimeout(resolve, 10));
        }
      };
    },
  };
}

/** Opens readers of a retained stream with 100 datums, and closes the store when all have read them. */
function readers(count: number, read: (node: Network, index: number) => Promise<void>): Load {
  return {
    async prepare(node) {
      await node.store.retain(Numbers, { storage: memory() });
      await node.streams.producer(Numbers).sendMany(range(100));
      return async () => {
        await sliced(range(count), (index) => read(node, index));
        await node.store.close();
      };
    },
  };
}

/** Creates one end of 1,000 streams in one loop. */
function newStreams(create: (node: Network, definition: StreamDefinition<string>) => unknown): Load {
  return {
    async prepare(node) {
      const definitions = range(1_000).map((index) => stream<string>(`stream ${index}`));
      return async () => definitions.map((definition) => create(node, definition));
    },
  };
}
