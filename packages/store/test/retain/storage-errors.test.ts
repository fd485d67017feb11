import { stream } from '@mosaik/streams';
import { expect, it, vi } from 'vitest';
import { createStore, memory } from '../../src/index.ts';
import { LogStorageError } from '../../src/log/errors.ts';
import { ServedLog } from '../../src/serve/served-log.ts';
import { LogDisk } from '../simulated-disk.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const Texts = stream<string>('texts');
const { read } = ServedLog.prototype;

it('a mirror that cannot open a copy reports that in why() until it can', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producing, mirroring } = await startNodes(world, 'producing', 'mirroring');
    const storage = memory();
    const mirror = await mirroring.store.retain(Texts, { storage, mirror: true, own: false });
    const opening = vi
      .spyOn(storage, 'openMirror')
      .mockRejectedValue(new LogStorageError('io', 'too many files'));
    await producing.store.retain(Texts, { storage: memory() });
    await producing.streams.producer(Texts).send('x');
    await world.sleep(10_000);
    expect(mirror.why().text).toContain('too many files');
    opening.mockRestore();
    await world.sleep(10_000);
    expect(mirror.why().text).not.toContain('too many files');
  }));

it('a mirror confirms data again after an error while it read its copy', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producing, mirroring } = await startNodes(world, 'producing', 'mirroring');
    await producing.store.retain(Texts, {
      storage: new LogDisk().mount(producing.host.runtime),
      replicas: 2,
    });
    const storage = new LogDisk().mount(mirroring.host.runtime);
    await mirroring.store.retain(Texts, { storage, mirror: true, own: false });
    const producer = producing.streams.producer(Texts);
    await producer.send('first');
    using reading = vi.spyOn(ServedLog.prototype, 'read');
    reading.mockImplementation(function (this: ServedLog, ...range) {
      if (this.isOwn) return read.apply(this, range);
      reading.mockRestore();
      throw new LogStorageError('io', 'too many files');
    });
    let sent = 0;
    for (const text of ['second', 'third']) void producer.send(text).then(() => sent++);
    await world.until(() => sent === 2, { withinMs: 20_000 });
  }));

it('a replay of a stream of its own node continues after its storage has thrown', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    await node.store.close();
    const onError = vi.fn();
    const { transport, discovery, streams } = node;
    const store = createStore({ transport, discovery, streams, onError });
    await store.retain(Texts, { storage: memory() });
    await streams.producer(Texts).send('x');
    using _reading = vi.spyOn(ServedLog.prototype, 'read').mockImplementationOnce(() => {
      throw new Error('no thread is left');
    });
    const replay = store.replay(Texts, { from: 'start' });
    const first = replay[Symbol.asyncIterator]().next();
    await world.until(() => replay.stats.datums === 1, { withinMs: 20_000 });
    expect((await first).value).toBe('x');
    expect(onError).toHaveBeenCalledOnce();
  }));
