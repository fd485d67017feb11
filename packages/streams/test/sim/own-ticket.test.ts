import { uniqueId } from '@mosaik/primitives';
import { it } from 'vitest';
import { stream } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

it('a consumer subscribes to a producer on its own node when that node gets the ticket', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { streams, discovery } = (await startNodes(world, 'node')).node;
    const producersNeed = { signature: 'region', class: uniqueId('region'), isValid: () => true };
    const Orders = stream<number>('orders', { producersNeed });
    streams.producer(Orders);
    const consumer = streams.consumer(Orders);
    await world.sleep(2_000);
    discovery.addTicket({ class: producersNeed.class, data: Uint8Array.of(1) });
    await world.until(() => consumer.when().subscribed().isMet, { withinMs: 2_000 });
  }));
