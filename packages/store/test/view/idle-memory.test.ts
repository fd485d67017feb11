import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { stream } from '@mosaik/streams';
import { expect, it, onTestFinished } from 'vitest';
import { memory } from '../../src/index.ts';
import { ServedLog } from '../../src/serve/served-log.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

setFlagsFromString('--expose-gc');
const gc: () => void = runInNewContext('gc');

const Files = stream<Uint8Array>('files');

it('an idle view and the node that serves it do not keep the last data in memory', async () => {
  const refs: WeakRef<object>[] = [];
  // A spy would keep the results.
  const { read } = ServedLog.prototype;
  onTestFinished(() => void Object.assign(ServedLog.prototype, { read }));
  ServedLog.prototype.read = async function (...range) {
    const blocks = await read.apply(this, range);
    if (blocks.length > 0) refs.push(new WeakRef(blocks));
    return blocks;
  };
  await inWorld({ seed: 1 }, async (world) => {
    const { server, reader } = await startNodes(world, 'server', 'reader');
    await server.store.retain(Files, { storage: memory() });
    const view = reader.store.view(Files, {
      name: 'count',
      version: 1,
      initial: () => 0,
      apply(count, file) {
        // A large datum is a view of its message.
        refs.push(new WeakRef(file.buffer));
        return count + 1;
      },
    });
    await view.when().caughtUp();
    await server.streams.producer(Files).send(new Uint8Array(1_000_000));
    await view.when().reaches(1);
    await world.sleep(1_000);
    gc();
    expect(refs.map((ref) => ref.deref() !== undefined)).toEqual([false, false]);
  });
});
