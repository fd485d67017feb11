import { createScope, type PeerId } from '@mosaik/primitives';
import type { Host } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { Clocks } from '../../src/catalog/clocks.ts';
import { Probes } from '../../src/detector/probes.ts';
import { inWorld } from '../sim/cluster.ts';

function startProbes(host: Host, mayDial = true) {
  const transport = host.transport();
  const { runtime } = transport;
  const prunedBy: PeerId[] = [];
  const clocks = new Clocks(runtime, 1_000);
  const probes = new Probes({
    transport,
    scope: createScope({ runtime, name: 'probes', onError: (error) => expect.unreachable(error.message) }),
    clocks,
    timeoutMs: 400,
    detector: () => ({ watchedWith: () => 0, onPing: () => 0, onAnswer: () => {}, takeDial: () => mayDial }),
    onUnneeded: () => {},
    onPrune: (peer) => prunedBy.push(peer),
  });
  probes.start();
  return { transport, probes, clocks, prunedBy, peer: transport.local.peerId };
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

it('a helper that must not dial reaches only a connected target', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { signal } = new AbortController();
    const [prober, target] = [startProbes(world.host('prober')), startProbes(world.host('target'))];
    const helper = startProbes(world.host('helper'), false);
    prober.transport.setAddresses(helper.peer, ['sim://helper']);
    helper.transport.setAddresses(target.peer, ['sim://target']);
    expect(await prober.probes.pingThrough(helper.peer, target.peer, signal)).toBe(false);
    await helper.transport.connect('sim://target');
    expect(await prober.probes.pingThrough(helper.peer, target.peer, signal)).toBe(true);
  }));

const HOUR_MS = 3_600_000;

it.each([
  { outcome: 'drops', message: 'a probe from a peer', aheadMs: 0 },
  { outcome: 'drops', message: 'the answer to an earlier probe', aheadMs: 0 },
  { outcome: 'keeps', message: 'the answer to a later probe', aheadMs: HOUR_MS },
])(
  'after a clock jump, a disconnected node $outcome the correction if it read only $message',
  async ({ message, aheadMs }) => {
    await inWorld({ seed: 1 }, async (world) => {
      const { signal } = new AbortController();
      const [host, distant] = [world.host('sleeper'), world.host('first')];
      const sleeper = startProbes(host);
      const [first, second] = [startProbes(distant), startProbes(world.host('second'))];
      for (const { transport, peer } of [first, second]) {
        sleeper.transport.setAddresses(peer, transport.local.addresses.value);
        await sleeper.probes.ping(peer, signal);
      }
      world.faults.slow(host, distant, { latencyMs: 50 });
      const earlier = message.includes('earlier') ? sleeper.probes.ping(first.peer, signal) : undefined;
      await world.sleep(10);
      // A sleep that stops the monotonic clock looks the same to the node, as long as it reads only messages from before the sleep.
      host.setClock(HOUR_MS);
      if (message.includes('from a peer')) await first.probes.ping(sleeper.peer, signal);
      else await (earlier ?? sleeper.probes.ping(first.peer, signal));
      for (const { peer } of [first, second]) sleeper.clocks.forget(peer);
      expect(Math.abs(sleeper.clocks.aheadMs - aheadMs)).toBeLessThan(1_000);
    });
  },
);
