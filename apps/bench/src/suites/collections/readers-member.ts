/** A process with the writer of a map, or with many nodes that read it: `readers-member.ts [BOOTSTRAP READERS]`. */
import { createCollections, map } from '@mosaik/collections';
import { createGroups } from '@mosaik/groups';
import { reportReady } from '../../child.ts';
import { startMosaikNode } from '../../mosaik-node.ts';
import { TEXT } from './text.ts';

const RUN_MS = 2_000;
const Shared = map<string>('shared');
const [bootstrap = '', readers = '0'] = process.argv.slice(2);

async function start(name: string) {
  const { address, transport, discovery } = await startMosaikNode({ bootstrap, name });
  const groups = createGroups({ transport, discovery });
  return { address, collections: createCollections({ transport, discovery, groups }) };
}

/** Runs one operation after the other. Returns their number per second. */
async function rateOf(operation: () => unknown): Promise<number> {
  const startMs = performance.now();
  let count = 0;
  for (; performance.now() - startMs < RUN_MS; count++) await operation();
  return (1000 * count) / (performance.now() - startMs);
}

if (bootstrap === '') {
  const { address, collections } = await start('writer');
  const shared = await collections.open(Shared);
  reportReady(address, { rate: () => rateOf(() => shared.set('key', TEXT)) });
} else {
  const open = async (index: number) =>
    (await start(`reader ${index}`)).collections.open(Shared, { role: 'reader' });
  const first = await open(0);
  const all = [first];
  while (all.length < Number(readers)) all.push(await open(all.length));
  reportReady('', {
    rate: () => rateOf(() => first.fresh()),
    catchUp: async () => void (await Promise.all(all.map((shared) => shared.fresh()))),
  });
}
