/** One of three nodes, which the others reach only through its proxy: `member.ts LOAD PORT PROXY BOOTSTRAP`. */
import { Network } from 'mosaik';
import { reportReady } from '../../child.ts';
import { watchPauses } from '../../pauses.ts';
import { loads } from './loads.ts';

const [name = '', port = '', proxy = '', bootstrap = ''] = process.argv.slice(2);
const load = loads[name];
if (load === undefined) throw new Error(`there is no load "${name}"`);
const node = await Network.create('bench', {
  listen: [`127.0.0.1:${port}`],
  transport: { announce: [proxy] },
  bootstrap: bootstrap === '' ? [] : [bootstrap],
});
let measure = async (): Promise<number | undefined> => undefined;

watchPauses();
reportReady(node.local.addresses.value[0] ?? '', {
  meet: async (others) => void (await node.discovery.watch().until(({ size }) => size >= others)),
  async prepare() {
    measure = await load.prepare(node);
  },
  prepareOther: async () => void (await load.prepareOther(node)),
  measure: () => measure(),
});
