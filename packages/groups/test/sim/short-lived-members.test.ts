import { expect, it } from 'vitest';
import { firstPeerOf } from '../../src/wire/member.ts';
import { inWorld } from '../support/world.ts';
import { isFormed, type Node, startCluster, startNode } from './cluster.ts';

it.each([1, 2, 3])(
  'three permanent members in memory keep their votes while short-lived ones lose their power (seed %d)',
  { tags: 'slow' },
  (seed) =>
    inWorld({ seed }, async (world) => {
      const permanent = await startCluster(world, 3);
      await world.until(() => isFormed(permanent, 3), { withinMs: 10_000 });
      for (let count = 0; count < 20; count++) {
        const client = await startNode(world, `client${count}`, { bootstrap: ['sim://n0'] });
        const written = client.group.execute({ put: 'count', value: count });
        expect(await Promise.race([written, world.sleep(10_000)])).toBeDefined();
        client.host.crash({ mode: 'powerLoss' });
        await world.sleep(count % 3 === 0 ? 0 : 4_000 * world.runtime.random());
        const { voters } = (permanent[0] as Node).group.stats;
        expect(voters.map(firstPeerOf)).toEqual(expect.arrayContaining(permanent.map(({ peer }) => peer)));
      }
    }),
);
