import { createDiscovery } from '@mosaik/discovery';
import { type Epoch, stream } from '@mosaik/streams';
import { expect, it } from 'vitest';
import { memory } from '../../src/index.ts';
import { addressOf, inWorld, range, startNodes } from '../support/cluster.ts';
import { lie } from '../support/liar.ts';

const Numbers = stream<number>('numbers');

it('a mirror reports that it has no room for further logs', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { mirrorNode } = await startNodes(world, 'mirrorNode');
    const transport = world.host('replica').transport();
    const discovery = await createDiscovery({ transport, bootstrap: [addressOf(mirrorNode.host)] });
    const empty = { first: 0, next: 0, bytes: 0, newestMs: 0, isOwn: true, since: undefined };
    const offers = range(0, 1_025).map((index) => ({
      ...empty,
      producer: transport.local.peerId,
      log: index.toString(16).padStart(16, '0') as Epoch,
    }));
    lie({ transport, discovery }, Numbers.id, { offers: () => offers, read: async () => {} });
    const mirror = await mirrorNode.store.retain(Numbers, { storage: memory(), mirror: true });
    await world.until(() => !mirror.why().isOnline, { withinMs: 5_000 });
    expect(mirror.why().text).toContain('limit of 1024 logs');
  }));

it('a node forgets a storage in memory when its last retained stream is closed', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    const [released, inUse] = [memory(), memory()];
    await (await node.store.retain(Numbers, { storage: released })).close();
    await node.store.retain(Numbers, { storage: inUse });
    await node.store.close();
    await expect(released.list(Numbers.id)).resolves.toHaveLength(1);
    await expect(inUse.list(Numbers.id)).rejects.toMatchObject({ code: 'ERR_LOG_CLOSED' });
  }));
