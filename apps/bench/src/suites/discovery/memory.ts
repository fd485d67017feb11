import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { createDiscovery } from '@mosaik/discovery';
import { createWorld } from '@mosaik/testing';
import { entriesOf } from './comparison.ts';

/** Returns how much memory a node uses for each of `count` known peers that have one address and no offers, in bytes. */
export async function measureMemoryPerPeer(count: number): Promise<number> {
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc') as () => void;
  const world = createWorld({ seed: count });
  return world.run(async () => {
    const writer = world.host('writer');
    const entries: Uint8Array[] = [];
    for (let index = 0; index < count; index++) {
      const transport = writer.transport({ secretKey: `peer ${index}` });
      const discovery = await createDiscovery({ transport });
      entries.push((await entriesOf(world, discovery, false)).newer);
      await transport.close();
    }
    const start = (name: string) => createDiscovery({ transport: world.host(name).transport(), degree: 1 });
    // The first node causes V8 to compile the code, which takes 0.5 MB.
    await using first = await start('first');
    for (const entry of entries) await first.feed(entry);
    await using node = await start('node');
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
