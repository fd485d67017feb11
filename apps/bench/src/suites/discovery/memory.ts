import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { createDiscovery, type Discovery } from '@mosaik/discovery';
import { uniqueId } from '@mosaik/primitives';
import { createWorld } from '@mosaik/testing';
import { issuePass, type Transport } from '@mosaik/transport';
import { entriesOf } from './comparison.ts';

/** The credential in the entry of each peer. */
export type Credential = 'none' | 'pass' | 'ticket';

/** The size of a typical JWT. */
const TICKET_BYTES = 400;
const DAY_MS = 86_400_000;

/**
 * Returns how much memory a node uses for each of `count` known peers that have one address and no offers, in bytes. The peers have no bootstrap
 * address, so the node also keeps a record of their claims, as it does for members of groups.
 */
export async function measureMemoryPerPeer(count: number, credential: Credential): Promise<number> {
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc') as () => void;
  const world = createWorld({ seed: count });
  return world.run(async () => {
    const authority = world.host('authority').transport().local;
    const authorities = credential === 'pass' ? [authority.peerId] : [];
    const expiresAtMs = Math.round(world.runtime.wallNow()) + DAY_MS;
    const start = async (transport: Transport): Promise<Discovery> => {
      const { network, peerId: peer } = transport.local;
      if (credential === 'pass') {
        const claims = { network, peer, roles: ['worker'], serial: expiresAtMs, expiresAtMs };
        await transport.membership.renew((await issuePass(claims, authority)).bytes);
      }
      return createDiscovery({ transport, degree: 1 });
    };
    const entries: Uint8Array[] = [];
    const writer = world.host('writer');
    for (let index = 0; index < count; index++) {
      const transport = writer.transport({ secretKey: `peer ${index}`, authorities });
      const discovery = await start(transport);
      if (credential === 'ticket')
        discovery.addTicket({ class: uniqueId('jwt'), data: new Uint8Array(TICKET_BYTES), expiresAtMs });
      entries.push((await entriesOf(world, discovery, false)).newer);
      await transport.close();
    }
    // The first node causes V8 to compile the code, which takes 0.5 MB.
    await using first = await start(world.host('first').transport({ authorities }));
    for (const entry of entries) await first.feed(entry);
    await using node = await start(world.host('node').transport({ authorities }));
    const usedBytes = (): number => {
      collectGarbage();
      // The memory of buffers is freed in the background. The next collection waits for that.
      collectGarbage();
      const { heapUsed, arrayBuffers } = process.memoryUsage();
      return heapUsed + arrayBuffers;
    };
    const beforeBytes = usedBytes();
    for (const entry of entries) await node.feed(entry);
    // Using the entries here keeps them in memory during both measurements.
    return (usedBytes() - beforeBytes) / entries.length;
  });
}
