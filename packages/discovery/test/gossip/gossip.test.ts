import { createScope } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import type { Rumour } from '../../src/detector/contract.ts';
import { Gossip } from '../../src/gossip/gossip.ts';
import { inWorld } from '../sim/cluster.ts';

const COUNT = 30;

it('each node receives a few of the rumours that all nodes start about one peer, and a later one about its next entry', () =>
  inWorld({ seed: 1 }, async (world) => {
    const nodes = Array.from({ length: COUNT }, (_, index) => {
      const transport = world.host(`node${index}`).transport();
      const received: Rumour[] = [];
      const gossip = new Gossip({
        scope: createScope({
          runtime: transport.runtime,
          name: 'gossip',
          onError: () => expect.unreachable(),
        }),
        transport,
        verificationsPerSecond: 200,
        onLink: () => {},
        recordOf: () => expect.unreachable(),
        onEntry: () => expect.unreachable(),
        onHint: () => expect.unreachable(),
        usedPeers: () => expect.unreachable(),
        onRevocation: () => expect.unreachable(),
        onRumour: (rumour) => {
          received.push(rumour);
          return 'noted';
        },
      });
      gossip.start();
      return { transport, gossip, received };
    });
    for (const stride of [1, 3, 9])
      for (const [index, { transport }] of nodes.entries())
        await transport.connect(`sim://node${(index + stride) % COUNT}`);
    await world.sleep(2_000);
    const { peerId: peer } = world.host('failed').transport().local;
    const suspect = ({ gossip, transport }: (typeof nodes)[number], update: number): void =>
      gossip.publish({
        kind: 'rumour',
        rumour: { kind: 'suspect', peer, version: { start: 1, update }, by: transport.local.peerId },
      });

    const { packets } = world.stats;
    for (const node of nodes) suspect(node, 1);
    await world.sleep(100);
    expect(Math.min(...nodes.map(({ received }) => received.length))).toBeGreaterThanOrEqual(3);
    expect(Math.max(...nodes.map(({ received }) => received.length))).toBeLessThan(COUNT - 5);
    expect((world.stats.packets - packets) / COUNT).toBeLessThan(20);

    for (const node of nodes.slice(0, 1)) suspect(node, 2);
    await world.sleep(100);
    expect(nodes.filter(({ received }) => received.at(-1)?.version.update === 2)).toHaveLength(COUNT - 1);
  }).then(() => {}));
