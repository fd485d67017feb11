import { describe, expect, it } from 'vitest';
import { createDiscovery } from '../../src/index.ts';
import { inWorld } from '../sim/cluster.ts';
import { startAcquaintedNodes } from './index.ts';

describe('nodes that share the memory of their catalogs', () => {
  it('bring a node that joins up to date with one copy of the catalog, and notice that another one has crashed', {
    tags: 'slow',
  }, async () => {
    await inWorld({ seed: 'acquainted' }, async (world) => {
      const hosts = Array.from({ length: 100 }, (_, index) => world.host(`n${index}`));
      await startAcquaintedNodes(
        hosts.map((host) => host.transport()),
        world.runtime,
      );
      const transport = world.host('newcomer').transport();
      const node = await createDiscovery({ transport, bootstrap: ['sim://n5'] });
      await world.until(() => node.catalog.size === hosts.length, { withinMs: 1_000 });
      await world.sleep(2_000);
      const received = transport.metrics
        .points('mosaik.link.bytes')
        .filter(({ labels }) => labels['direction'] === 'in');
      const bytes = received.reduce((sum, { value }) => sum + value, 0);
      expect(bytes).toBeLessThan(1.25 * hosts.length * node.signedMe.length);

      hosts[7]?.crash({ mode: 'powerLoss' });
      await world.until(() => node.catalog.size === hosts.length - 1, { withinMs: 5_000 });
    });
  });
});
