import { bytesCodec } from '@mosaik/primitives';
import { protocol } from '@mosaik/transport';
import { expect, it } from 'vitest';
import { inWorld, knowEachOther, type Node, startCluster } from './cluster.ts';

const Held = protocol({ name: 'test/held', codec: bytesCodec });

function receivedBytes({ transport }: Node, name: string): number {
  return transport.metrics
    .points('mosaik.link.bytes')
    .filter(({ labels }) => labels['direction'] === 'in' && labels['protocol'] === name)
    .reduce((bytes, { value }) => bytes + Number(value), 0);
}

it.each([1, 20])(
  '%d idle servers of 100 clients receive little more than a client',
  { timeout: 120_000, tags: 'slow' },
  async (count) => {
    await inWorld({ seed: count }, async (world) => {
      const nodes = await startCluster(world, count + 100);
      await world.until(() => knowEachOther(nodes), { withinMs: 10_000, everyMs: 100 });
      const [servers, clients] = [nodes.slice(0, count), nodes.slice(count)];
      for (const { transport, discovery } of servers) {
        transport.accept(Held, () => {});
        await Promise.all(clients.map((client) => client.transport.open(discovery.me.peer, Held)));
      }
      await world.sleep(120_000);
      const means = (some: readonly Node[], name: string): (() => number) => {
        const mean = (): number =>
          some.reduce((sum, node) => sum + receivedBytes(node, name), 0) / some.length;
        const before = mean();
        return () => mean() - before;
      };
      const pairs = ['discovery/sync', 'discovery/probe'].map(
        (name) => [means(servers, name), means(clients, name)] as const,
      );
      await world.sleep(120_000);
      for (const [ofServer, ofClient] of pairs) expect(ofServer() / ofClient()).toBeLessThan(3);
    });
  },
);
