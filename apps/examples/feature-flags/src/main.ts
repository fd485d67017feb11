/**
 * Feature flags for many processes. An operator changes a flag, and each server sees the change within milliseconds. Servers read their own
 * copy, as fast as a local variable and also while the operator's machine is offline.
 */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { map, Network } from 'mosaik';
import { sqlite } from 'mosaik/sqlite';

const Flags = map<boolean>('feature flags');
const listen = ['/ip4/127.0.0.1/tcp/0'];

const operator = await Network.create('shop', { listen });
// The only writer keeps the flags on disk. Otherwise it could not update them after a restart. In production, use a permanent file and a fixed `secretKey`.
const folder = await mkdtempDisposable(join(tmpdir(), 'flags-'));
const storage = sqlite(join(folder.path, 'flags.db'));
const flags = await operator.collections.open(Flags, { storage, consensus: { founders: 1 } });
await flags.set('new checkout', false);

async function startServer(name: string) {
  const node = await Network.create('shop', { listen, bootstrap: operator.local.addresses.value });
  const known = await node.collections.open(Flags, { role: 'reader' });
  const checkout = (): string =>
    `${name}: ${known.get('new checkout') ? 'the new checkout' : 'the old checkout'}`;
  return { node, known, checkout };
}

const servers = [await startServer('server 1'), await startServer('server 2')];
for (const { checkout } of servers) console.log(checkout());

const { version } = await flags.set('new checkout', true);
for (const { known, checkout } of servers) {
  await known.when().reaches(version);
  console.log(checkout());
}

await operator.close();
for (const { checkout, node } of servers) {
  console.log(`without the operator, ${checkout()}`);
  await node.close();
}
await folder.remove();
