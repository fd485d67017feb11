import { uniqueId } from '@mosaik/primitives';
import { expect, it } from 'vitest';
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

it('a consumer subscribes when its clock is set back to before the end of the ticket', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { streams, discovery, host } = (await startNodes(world, 'node')).node;
    const untilMs = host.runtime.wallNow() + 3_600_000;
    const producersNeed = { signature: 'region', class: uniqueId('region'), isValid: () => untilMs };
    const Orders = stream<number>('orders', { producersNeed });
    discovery.addTicket({ class: producersNeed.class, data: Uint8Array.of(1) });
    host.setClock(7_200_000);
    streams.producer(Orders);
    const subscribed = streams.consumer(Orders).when().subscribed();
    await world.sleep(5_000);
    expect(subscribed.isMet).toBe(false);
    host.setClock(0);
    await world.until(() => subscribed.isMet, { withinMs: 2_000 });
  }));
