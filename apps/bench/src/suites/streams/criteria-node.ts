/** A node of a stream whose consumers have criteria: `criteria-node.ts ROLE BOOTSTRAP`, where the role is `producer` or `consumer`. */
import { setImmediate } from 'node:timers/promises';
import { type Consumer, createStreams, stream } from '@mosaik/streams';
import { reportReady } from '../../child.ts';
import { startMosaikNode } from '../../mosaik-node.ts';
import { countArrivals } from './arrivals.ts';

interface Trade {
  readonly symbol: string;
  readonly price: number;
}

const Trades = stream<Trade>('bench.trades');
const CONSUMERS_MAX = 10_000;
const PER_CALL = 1_000;

const [role = '', bootstrap = ''] = process.argv.slice(2);
const { address, transport, discovery } = await startMosaikNode({ bootstrap, name: role });
const streams = createStreams({ transport, discovery });

reportReady(address, role === 'producer' ? producerRequests() : consumerRequests());

function producerRequests() {
  const producer = streams.producer(Trades, { disconnectLagging: false, maxConsumers: CONSUMERS_MAX });
  return {
    async subscribe(consumers = 0) {
      await producer.when().subscribed().minimumOf(consumers);
    },
    /** Sends trades that each match one consumer. */
    async transfer(count = 0, consumers = 1) {
      for (let first = 0; first < count; first += PER_CALL)
        await producer.sendMany(
          Array.from({ length: PER_CALL }, (_, at) => ({ symbol: 'BTC', price: (first + at) % consumers })),
        );
    },
  };
}

function consumerRequests() {
  const arrivals = countArrivals();
  const read = async (consumer: Consumer<Trade>): Promise<void> => {
    for await (const batch of consumer.batches()) arrivals.arrived(batch.length);
  };
  return {
    /** Creates consumers that all require the same symbol, each with its own range of prices. */
    async subscribe(consumers = 0) {
      for (let price = 0; price < consumers; price++) {
        const criteria = { symbol: 'BTC', price: { $gte: price, $lt: price + 1 } };
        void read(streams.consumer(Trades, { criteria }));
        await setImmediate();
      }
    },
    transfer: (count = 0) => arrivals.next(count),
  };
}
