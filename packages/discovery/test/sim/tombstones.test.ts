import { expect, it } from 'vitest';
import { DiscoveryWiring } from '../../src/node/wiring.ts';
import { inWorld, startNode } from './cluster.ts';

it('a running node refutes a tombstone that only a sync between two other nodes reveals', () =>
  inWorld({ seed: 1 }, async (world) => {
    const bootstrap = ['sim://middle'];
    const middle = await startNode(world.host('middle'));
    const target = await startNode(world.host('target'), { bootstrap });
    const host = world.host('observer');
    world.faults.partition([host, middle.host], [middle.host, target.host]);
    const observer = new DiscoveryWiring({ transport: host.transport(), bootstrap });
    await observer.start();
    await world.sleep(5_000);
    const { peer } = target.discovery.me;
    observer.updates.addTombstone(peer, observer.state.get(peer)!.entry.version);
    expect(observer.state.get(peer)).toBeUndefined();
    await world.until(() => observer.state.get(peer) !== undefined, { withinMs: 30_000 });
  }));
