import { performance } from 'node:perf_hooks';
import { type Consumer, createStreams, type Streams, stream } from '@mosaik/streams';
import { startMosaikNode } from '../../mosaik-node.ts';
import { countArrivals } from './arrivals.ts';
import { flowOf } from './flow.ts';
import { arraysFor, type Datum, payloads } from './payload.ts';
import type { PartyOptions, System } from './system.ts';

const Datums = stream<Datum>('bench.datums');
const There = stream<Datum>('bench.there');
const Back = stream<Datum>('bench.back');
/** Like the peers, the producer waits for slow consumers instead of disconnecting them, so that all data arrives. */
const PACED = { disconnectLagging: false } as const;

/** mosaik streams. Each process has a node, and discovers the others through the first one. */
export const mosaikSystem: System = {
  async producer(options) {
    const { address, streams } = await startNode(options);
    const producer = streams.producer(Datums, PACED);
    const { create } = payloads[options.payload];
    let sequence = 0;
    return {
      address,
      connected: (others) => producer.when().subscribed().minimumOf(others),
      async send(count) {
        for (let sent = 0; sent < count; sent++) await producer.send(create(sequence++));
        await producer.flushed();
      },
    };
  },

  async broadcaster(options) {
    const { address, streams } = await startNode(options);
    const producer = streams.producer(Datums);
    const { create } = payloads[options.payload];
    let sequence = 0;
    const queuedBytes = (): number => Math.max(0, ...producer.consumers.map(({ stats }) => stats.lagBytes));
    return {
      address,
      connected: (others) => producer.when().subscribed().minimumOf(others),
      ...flowOf(() => producer.send(create(sequence++)), queuedBytes),
    };
  },

  async consumer(options) {
    const { address, streams } = await startNode(options);
    const arrivals = countArrivals();
    const add = (): Consumer<Datum> => {
      const consumer = streams.consumer(Datums);
      void (async () => {
        for await (const batch of consumer.batches()) arrivals.arrived(batch.length);
      })();
      return consumer;
    };
    const first = add();
    return {
      address,
      connected: (others) => first.when().subscribed().minimumOf(others),
      add(count) {
        for (let added = 0; added < count; added++) add();
      },
      receive: (count) => arrivals.next(count),
      total: () => arrivals.total(),
    };
  },

  async requester(options) {
    const { address, streams } = await startNode(options);
    const [there, back] = [streams.producer(There), streams.consumer(Back)];
    const { create } = payloads[options.payload];
    return {
      address,
      async connected() {
        await Promise.all([there.when().online(), back.when().online()]);
      },
      async roundTrips(count) {
        const times: number[] = [];
        for (let round = 0; round < count; round++) {
          const startedAt = performance.now();
          await there.send(create(round));
          await back.receive();
          times.push(performance.now() - startedAt);
        }
        return times;
      },
    };
  },

  async responder(options) {
    const { address, streams } = await startNode(options);
    const [there, back] = [streams.consumer(There), streams.producer(Back)];
    void (async () => {
      for await (const datum of there) await back.send(datum);
    })();
    return {
      address,
      async connected() {
        await Promise.all([there.when().online(), back.when().online()]);
      },
    };
  },
};

/** The same for a program that has its data in arrays. */
export const mosaikArraysSystem: Partial<System> = {
  consumer: mosaikSystem.consumer,
  async producer(options) {
    const { address, streams } = await startNode(options);
    const producer = streams.producer(Datums, PACED);
    const arraysOf = arraysFor(payloads[options.payload]);
    return {
      address,
      connected: (others) => producer.when().subscribed().minimumOf(others),
      async send(count) {
        for (const datums of arraysOf(count)) await producer.sendMany(datums);
        await producer.flushed();
      },
    };
  },
};

async function startNode({ addresses }: PartyOptions): Promise<{ address: string; streams: Streams }> {
  const { address, transport, discovery } = await startMosaikNode({ bootstrap: addresses[0] ?? '' });
  return { address, streams: createStreams({ transport, discovery }) };
}
