import { setLogSink } from '@mosaik/primitives';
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

it('two bootstrap nodes with one key do not count as restarts, so the dials of their addresses slow down', () =>
  inWorld({ seed: 1 }, async (world) => {
    setLogSink(() => {});
    const secretKey = new Uint8Array(32).fill(7);
    const bootstrap = ['sim://n0', 'sim://n1', 'sim://n2'];
    const opened = new Set<string>();
    for (let index = 0; index < 5; index++) {
      const host = world.host(`n${index}`, index < 2 ? { secretKey } : {});
      const { transport } = await startNode(host, { bootstrap });
      transport.connections.subscribe((all) => {
        for (const { peer, openedAtMs } of all.values()) opened.add(`${index} ${peer} ${openedAtMs}`);
      });
    }
    await world.sleep(120_000);
    expect(opened.size).toBeLessThan(500);
  }));
