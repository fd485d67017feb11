import { once } from 'node:events';
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createDiscovery, type Discovery } from '@mosaik/discovery';
import { createWatch, systemRuntime, uniqueId } from '@mosaik/primitives';
import { createLibp2pTransport } from '@mosaik/transport/libp2p';
import DHT from 'bittorrent-dht';
import { expect, it } from 'vitest';
import { mainline } from '../src/index.ts';
import { isPublic } from '../src/public-address.ts';

const SECRET = 'a1'.repeat(32);

it('nodes that know only the name and secret of their network find each other in a DHT', async () => {
  await using nodes = new AsyncDisposableStack();
  const dht = nodes.adopt(new DHT({ bootstrap: false }), (ending) => ending.destroy());
  dht.listen(0);
  await once(dht, 'listening');
  const finder = () => mainline({ bootstrap: [`127.0.0.1:${dht.address().port}`], allowPrivate: true });
  /** Starts a node, and waits until the DHT knows it. */
  const start = async (secret: string): Promise<Discovery> => {
    const announced = once(dht, 'announce');
    const secretKey = crypto.getRandomValues(new Uint8Array(32));
    const listen = ['127.0.0.1:0'];
    const options = { network: 'mainline', secrets: [secret], secretKey, listen };
    const transport = nodes.use(await createLibp2pTransport(options));
    const discovery = nodes.use(await createDiscovery({ transport, find: [finder()] }));
    await announced;
    return discovery;
  };
  const stranger = await start('b2'.repeat(32));
  const first = await start(SECRET);
  const second = await start(SECRET);
  await second.watch().until(({ size }) => size === 1);
  await first.close();
  const third = await start(SECRET);
  await third.watch().until((catalog) => catalog.has(second.me.peer));
  expect(stranger.catalog.size).toBe(0);
}, 60_000);

it('a restarted node finds others without the entry points if it has saved nodes of the DHT', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'mosaik-'));
  await using nodes = new AsyncDisposableStack();
  const dht = nodes.adopt(new DHT({ bootstrap: false }), (ending) => ending.destroy());
  dht.listen(0);
  await once(dht, 'listening');
  const rendezvous = uniqueId('rendezvous');
  const options = { runtime: systemRuntime, signal: new AbortController().signal };
  const finder = (bootstrap: readonly string[]) =>
    mainline({ bootstrap, nodesFile: join(folder.path, 'dht'), allowPrivate: true });
  const first = finder([`127.0.0.1:${dht.address().port}`]);
  const announced = once(dht, 'announce');
  nodes.use(first.announce?.(rendezvous, createWatch(['/ip4/127.0.0.1/tcp/4747']), options));
  await announced;
  await Array.fromAsync(first.find(rendezvous, options));
  expect(await Array.fromAsync(finder([]).find(rendezvous, options))).toEqual(['/ip4/127.0.0.1/tcp/4747']);
}, 60_000);

it.each([
  ['8.8.8.8', true],
  ['172.32.0.1', true],
  ['10.0.0.1', false],
  ['127.0.0.1', false],
  ['169.254.169.254', false],
  ['100.64.0.1', false],
  ['239.0.0.1', false],
])('recognises whether %s is a public address: %s', (host, expected) => {
  expect(isPublic(host)).toBe(expected);
});

it('a search follows the answers of the DHT when the file has many saved nodes', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'mosaik-'));
  await using nodes = new AsyncDisposableStack();
  const start = async (bootstrap: false | string[]): Promise<DHT> => {
    const dht = nodes.adopt(new DHT({ bootstrap }), (ending) => ending.destroy());
    dht.listen(0);
    await once(dht, 'ready');
    return dht;
  };
  const endpointOf = (dht: DHT): string => `127.0.0.1:${dht.address().port}`;
  const entry = await start(false);
  const others: DHT[] = [];
  for (let index = 0; index < 15; index++) others.push(await start([endpointOf(entry)]));
  const asked = new Set<DHT>();
  for (const dht of others) dht.on('get_peers', () => asked.add(dht));
  const nodesFile = join(folder.path, 'dht');
  await writeFile(
    nodesFile,
    ['127.0.0.1:0', '127.0.0.1:99999', ...Array(25).fill(endpointOf(entry))].join('\n'),
  );
  const finder = mainline({ bootstrap: [endpointOf(entry)], nodesFile });
  const options = { runtime: systemRuntime, signal: new AbortController().signal };
  await Array.fromAsync(finder.find(uniqueId('rendezvous'), options));
  expect(asked.size).toBeGreaterThan(0);
}, 60_000);

it.each(['router.example.com', 'router.example.com:0', 'router.example.com:65536'])(
  'refuses the entry point %s',
  (endpoint) => {
    expect(() => mainline({ bootstrap: [endpoint] })).toThrow('host:port');
  },
);
