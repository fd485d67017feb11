import { createScope, type PeerId } from '@mosaik/primitives';
import type { Host } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { Clocks } from '../../src/catalog/clocks.ts';
import { Probes } from '../../src/detector/probes.ts';
import { inWorld } from '../sim/cluster.ts';

function startProbes(host: Host) {
  const transport = host.transport();
  const { runtime } = transport;
  const prunedBy: PeerId[] = [];
  const probes = new Probes({
    transport,
    scope: createScope({ runtime, name: 'probes', onError: (error) => expect.unreachable(error.message) }),
    clocks: new Clocks(runtime, 1_000),
    timeoutMs: 400,
    watching: () => ({ watchedWith: () => 0, onPing: () => 0, onAnswer: () => {} }),
    onUnneeded: () => {},
    onPrune: (peer) => prunedBy.push(peer),
  });
  probes.start();
  return { transport, probes, prunedBy, peer: transport.local.peerId };
}

it.each(['prober', 'answerer'])(
  'the %s of a probe link announces that it closes the connection',
  async (role) => {
    await inWorld({ seed: 1 }, async (world) => {
      const [prober, answerer] = [startProbes(world.host('prober')), startProbes(world.host('answerer'))];
      prober.transport.setAddresses(answerer.peer, ['sim://answerer']);
      await prober.probes.ping(answerer.peer, new AbortController().signal);
      const [closing, other] = role === 'prober' ? [prober, answerer] : [answerer, prober];
      await closing.probes.prune(other.peer);
      await world.until(() => other.transport.connections.value.size === 0);
      expect(other.prunedBy).toEqual([closing.peer]);
    });
  },
);
