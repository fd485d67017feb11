import { eachSeed } from '@mosaik/testing/seeds';
import { expect, it } from 'vitest';
import { inWorld, isConverged, startNode } from './cluster.ts';

it.each(['closes', 'is killed'])(
  'a bootstrap node that %s every second is found within half a second each time',
  (how) =>
    eachSeed({ count: 3 }, async (seed) => {
      await inWorld({ seed }, async (world) => {
        const host = world.host('server');
        let server = await startNode(host);
        const client = await startNode(world.host('client'), { bootstrap: ['sim://server'] });
        for (let restarts = 0; restarts < 10; restarts++) {
          await world.sleep(500);
          if (how === 'closes') await server.discovery.close();
          host.crash({ mode: 'kill' });
          await world.sleep(50);
          host.restart();
          server = await startNode(host);
          await world.sleep(450);
          expect(isConverged([server, client]), `after ${restarts} restarts`).toBe(true);
        }
      });
    }),
);
