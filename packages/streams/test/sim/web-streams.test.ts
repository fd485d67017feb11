import { expect, it } from 'vitest';
import { DatumRefusedError, ProducerClosedError, stream } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const Values = stream<unknown>('values');

it('a share delivers a datum again if the destination of a pipe has failed on it', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { streams } = (await startNodes(world, 'node')).node;
    const piped = streams.consumer(Values, { share: 'workers' });
    const producer = streams.producer(Values);
    await producer.sendMany([1, 2]);
    const failing = new WritableStream({ write: () => Promise.reject(new Error('the disk is full')) });
    await expect(piped.readable.pipeTo(failing)).rejects.toThrow('the disk is full');
    expect(await streams.consumer(Values, { share: 'workers' }).receive()).toBe(1);
  }));

it('a producer closes when a write to its Web Stream fails', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { streams } = (await startNodes(world, 'node')).node;
    streams.consumer(Values);
    const producer = streams.producer(Values);
    await expect(producer.writable.getWriter().write(() => {})).rejects.toThrow(DatumRefusedError);
    expect(() => producer.trySend(1)).toThrow(ProducerClosedError);
  }));
