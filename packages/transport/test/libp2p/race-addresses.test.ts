import type { Connection } from '@libp2p/interface';
import type { Multiaddr } from '@multiformats/multiaddr';
import { expect, it } from 'vitest';
import { raceAddresses } from '../../src/libp2p/dialling/race-addresses.ts';
import type { Libp2pNode } from '../../src/libp2p/node.ts';
import { NameResolver } from '../../src/libp2p/platform/node/names.ts';
import { manualRuntime, settle } from '../kit/manual-runtime.ts';

it('dials all addresses of a host name with staggered starts, until one answers', async () => {
  const runtime = manualRuntime();
  const ips = ['10.0.0.1', '10.0.0.2', '10.0.0.3', '10.0.0.4'];
  const names = new NameResolver(runtime, async () => ips.map((address) => ({ address, family: 4 })));
  const startedAtMs: Record<string, number> = {};
  const connection = { remoteAddr: 'of 10.0.0.4' } as unknown as Connection;
  const dial = (address: Multiaddr, signal: AbortSignal): Promise<Connection> => {
    const [, , ip = ''] = `${address}`.split('/');
    startedAtMs[ip] = runtime.now();
    if (ip === '10.0.0.4') return Promise.resolve(connection);
    if (ip === '10.0.0.2') return Promise.reject(new Error('connection refused'));
    return new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
  };
  const race = raceAddresses(['/dns/nodes.example/tcp/4001'], {
    node: { services: { addresses: { dial } } } as unknown as Libp2pNode,
    runtime,
    names,
    signal: new AbortController().signal,
    claimedBy: undefined,
    dialRelayed: () => Promise.reject(new Error('not a relayed address')),
    mayDial: () => true,
    onStep: () => {},
  });
  for (let step = 0; step < 10; step++) {
    await settle();
    await runtime.advance(50);
  }
  expect(await race).toBe(connection);
  expect(startedAtMs).toEqual({ '10.0.0.1': 0, '10.0.0.2': 150, '10.0.0.3': 150, '10.0.0.4': 300 });
});
