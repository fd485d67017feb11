import { expect, it, vi } from 'vitest';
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

it('a share delivers a datum again after a loop over the Web Stream has failed on it', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { streams } = (await startNodes(world, 'node')).node;
    const looped = streams.consumer(Values, { share: 'workers' });
    await streams.producer(Values).sendMany([1, 2]);
    // The loop cancels the Web Stream without a reason, exactly as `break` does.
    const loop = async (): Promise<void> => {
      for await (const _ of looped.readable) throw new Error('the disk is full');
    };
    await expect(loop()).rejects.toThrow('the disk is full');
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

it.each(['before', 'after'])(
  'a pipe with an idle source fails and cancels the source if the producer is closed %s the pipe begins',
  async (order) => {
    await inWorld({ seed: 1 }, async (world) => {
      const producer = (await startNodes(world, 'node')).node.streams.producer(Values);
      const cancel = vi.fn();
      if (order === 'before') await producer.close();
      const piped = new ReadableStream({ cancel }).pipeTo(producer.writable).catch((error) => error);
      await producer.close();
      expect(await Promise.race([piped, world.sleep(1_000)])).toBeInstanceOf(ProducerClosedError);
      expect(cancel).toHaveBeenCalledOnce();
    });
  },
);

it('a pipe into a producer fails with the error of its write', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { streams } = (await startNodes(world, 'node')).node;
    streams.consumer(Values);
    const source = new ReadableStream({ start: (controller) => controller.enqueue(() => {}) });
    await expect(source.pipeTo(streams.producer(Values).writable)).rejects.toThrow(DatumRefusedError);
  }));

it('a pipe that waits for consumers fails with its datum when the producer is closed', () =>
  inWorld({ seed: 1 }, async (world) => {
    const producer = (await startNodes(world, 'node')).node.streams.producer(Values);
    const source = new ReadableStream({ start: (controller) => controller.enqueue(7) });
    const piped = source.pipeTo(producer.writable).catch((error) => error);
    await world.sleep(10);
    await producer.close();
    expect(await piped).toMatchObject({ name: 'ProducerClosedError', datum: 7 });
  }));
