/** A node with many streams: `many-node.ts ROLE BOOTSTRAP`, where the role is `producer` or `consumer`. */
import { type Consumer, createStreams, type Producer, stream } from '@mosaik/streams';
import { reportReady } from '../../child.ts';
import { startMosaikNode } from '../../mosaik-node.ts';
import { countArrivals } from './arrivals.ts';
import { type Datum, payloads } from './payload.ts';

const POLL_MS = 5;
/** Number of streams that are created before other events are processed. */
const PER_TURN = 50;

const [role = '', bootstrap = ''] = process.argv.slice(2);
const { address, transport, discovery } = await startMosaikNode({ bootstrap, name: role });
const streams = createStreams({ transport, discovery });
const producers: Producer<Datum>[] = [];
const consumers: Consumer<Datum>[] = [];
const arrivals = countArrivals();

reportReady(address, {
  /** Resolves when this node knows the other one. */
  async meet() {
    while (discovery.catalog.size < 1) await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  },
  /** Creates one side of the given number of streams. Resolves when all are subscribed. */
  async subscribe(count = 0) {
    for (let index = 0; index < count; index++) {
      const definition = stream<Datum>(`bench.many.${index}`);
      if (role === 'producer') producers.push(streams.producer(definition, { disconnectLagging: false }));
      else consumers.push(streams.consumer(definition));
      if (index % PER_TURN === 0) await new Promise((resolve) => setImmediate(resolve));
    }
    await Promise.all([...producers, ...consumers].map((side) => side.when().subscribed()));
  },
  /** Sends small datums to the streams in turn. */
  async send(count = 0) {
    for (let sent = 0; sent < count; sent++)
      await (producers[sent % producers.length] as Producer<Datum>).send(payloads['75B'].create(sent));
  },
  /** Sends datums of 1 kB, with a loop for each stream. */
  async flood(count = 0) {
    let left = count;
    const datum = payloads['1KiB'].create(0);
    await Promise.all(
      producers.map(async (producer) => {
        while (left-- > 0) await producer.send(datum);
      }),
    );
  },
  /** Resolves when this number of further datums has arrived. */
  async receive(count = 0) {
    for (const consumer of consumers.splice(0)) void read(consumer);
    await arrivals.next(count);
  },
});

async function read(consumer: Consumer<Datum>): Promise<void> {
  for await (const batch of consumer.batches()) arrivals.arrived(batch.length);
}
