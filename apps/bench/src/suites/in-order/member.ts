/** A node that opens or closes many things, one after the other: `member.ts FOLDER INDEX BOOTSTRAP`. */
import { join } from 'node:path';
import { fn, map, Network, stream } from 'mosaik';
import { sqlite } from 'mosaik/sqlite';
import { reportReady } from '../../child.ts';
import { watchPauses } from '../../pauses.ts';

const [folder = '', index = '', bootstrap = ''] = process.argv.slice(2);
const isFirst = bootstrap === '';
const node = await Network.create('bench', {
  listen: ['127.0.0.1:0'],
  secretKey: `node ${index}`,
  bootstrap: isFirst ? [] : [bootstrap],
});

const inMemory: AsyncDisposable[] = [];

watchPauses();

function inOrder(step: (name: string) => Promise<unknown>): (count: number) => Promise<void> {
  return async (count) => {
    for (let number = 0; number < count; number++) await step(`number ${number}`);
  };
}

reportReady(node.local.addresses.value[0] ?? '', {
  meet: async (others) => void (await node.discovery.watch().until(({ size }) => size >= others)),
  streams: inOrder((name) =>
    isFirst ? node.streams.producer(stream(name)).send(1) : node.streams.consumer(stream(name)).receive(),
  ),
  functions: inOrder((name) =>
    isFirst
      ? new Promise((resolve) => node.functions.handler(fn(name), resolve))
      : node.functions.caller(fn(name))(),
  ),
  maps: inOrder(async (name) => {
    const storage = sqlite(join(folder, `${index} ${name}.db`));
    const opened = await node.collections.open(map(name), { storage, consensus: { founders: 3 } });
    await opened.set(index, true);
  }),
  openInMemory: inOrder(async (name) => {
    const opened = await node.collections.open(map(name), { consensus: { founders: 3 } });
    await opened.set(index, true);
    inMemory.push(opened);
  }),
  async close() {
    if (isFirst) for (const opened of inMemory) await opened[Symbol.asyncDispose]();
  },
});
