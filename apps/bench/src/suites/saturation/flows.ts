import { fn, map, type Network, queue, stream } from 'mosaik';
import { memory } from 'mosaik/store';

/** What a node has counted. */
export interface Tally {
  /** Size of the data that has reached the application. */
  receivedBytes: number;
  /** Number of dropped consumers, lost leases and failed operations. */
  failures: number;
}

interface FlowContext {
  readonly node: Network;
  readonly name: string;
  readonly tally: Tally;
}

/** The two ends of a flow of bulk data. Each prepares itself, and returns a function that runs the flow. */
type BulkFlow = Readonly<
  Record<'sender' | 'receiver', (context: FlowContext) => Promise<() => Promise<void>>>
>;

const DATUM = new Uint8Array(10_000);
const JOB = new Uint8Array(100_000);
const VALUE = new Uint8Array(300_000);
const nothing = async (): Promise<void> => {};

const busyStream: BulkFlow = {
  async sender({ node, name, tally }) {
    const producer = node.streams.producer(stream<Uint8Array>(name), { bufferBytes: 256 * 1024 });
    await producer.when().subscribed();
    return async () => {
      for (let counted = 0; ; counted = producer.stats.droppedTooSlow) {
        await producer.send(DATUM);
        tally.failures += producer.stats.droppedTooSlow - counted;
      }
    };
  },
  async receiver({ node, name, tally }) {
    const consumer = node.streams.consumer(stream<Uint8Array>(name));
    return async () => {
      for await (const record of consumer.records())
        if (record.type === 'datum') tally.receivedBytes += record.datum.length;
    };
  },
};

/** A replay of 5 MB. */
const replay: BulkFlow = {
  async sender({ node, name }) {
    const definition = stream<Uint8Array>(name);
    await node.store.retain(definition, { storage: memory() });
    await node.streams.producer(definition).sendMany(Array.from({ length: 500 }, () => DATUM));
    return nothing;
  },
  async receiver({ node, name, tally }) {
    return async () => {
      for await (const datum of node.store.replay(stream<Uint8Array>(name), { from: 'start' }))
        tally.receivedBytes += datum.length;
    };
  },
};

const busyMap: BulkFlow = {
  async sender({ node, name, tally }) {
    const values = await node.collections.open(map<Uint8Array>(name));
    return async () => {
      for (let count = 0; ; count++) await values.set(`key ${count}`, VALUE).catch(() => tally.failures++);
    };
  },
  async receiver({ node, name, tally }) {
    const values = await node.collections.open(map<Uint8Array>(name));
    return async () => {
      for await (const _ of values.changes()) tally.receivedBytes += VALUE.length;
    };
  },
};

/** A map with 900 kB that the receiver opens while the measurement runs. */
const joinedMap: BulkFlow = {
  async sender({ node, name }) {
    const values = await node.collections.open(map<Uint8Array>(name), { consensus: { founders: 1 } });
    for (const key of ['a', 'b', 'c']) await values.set(key, VALUE);
    return nothing;
  },
  async receiver({ node, name, tally }) {
    return async () => {
      const values = await node.collections.open(map<Uint8Array>(name));
      tally.receivedBytes += values.size * VALUE.length;
    };
  },
};

const busyQueue: BulkFlow = {
  async sender({ node, name, tally }) {
    const jobs = await node.queues.open(queue<Uint8Array>(name));
    return async () => {
      while (true) await jobs.add(JOB).catch(() => tally.failures++);
    };
  },
  async receiver({ node, name, tally }) {
    const jobs = await node.queues.open(queue<Uint8Array>(name));
    // The jobs never end, so the worker has to renew their leases.
    return async () =>
      void jobs.work(
        async ({ data }, { signal }) => {
          tally.receivedBytes += data.length;
          await new Promise((resolve) => signal.addEventListener('abort', resolve));
          tally.failures++;
        },
        { concurrency: 1_000 },
      );
  },
};

const busyFunction: BulkFlow = {
  async sender({ node, name }) {
    node.functions.handler(fn<number, Uint8Array>(name), () => VALUE);
    return nothing;
  },
  async receiver({ node, name, tally }) {
    const call = node.functions.caller(fn<number, Uint8Array>(name));
    return async () => {
      while (true)
        await call(0).then(
          ({ length }) => (tally.receivedBytes += length),
          () => tally.failures++,
        );
    };
  },
};

export type FlowName = 'busyStream' | 'replay' | 'busyMap' | 'joinedMap' | 'busyQueue' | 'busyFunction';

export const flows: Readonly<Record<FlowName, BulkFlow>> = {
  busyStream,
  replay,
  busyMap,
  joinedMap,
  busyQueue,
  busyFunction,
};
