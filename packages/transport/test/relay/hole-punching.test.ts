import type { Connection as Libp2pConnection } from '@libp2p/interface';
import { createScope, type PeerId, uniqueId } from '@mosaik/primitives';
import { describe, expect, it } from 'vitest';
import type { Connections } from '../../src/libp2p/connections/connections.ts';
import { Dialler } from '../../src/libp2p/dialling/dialler.ts';
import type { Libp2pNode } from '../../src/libp2p/node.ts';
import { HolePuncher } from '../../src/libp2p/platform/node/hole-punching.ts';
import type { DirectObstacle } from '../../src/transport.ts';
import { manualRuntime } from '../kit/manual-runtime.ts';

const [self, relay, peer]: readonly PeerId[] = [
  uniqueId('self'),
  uniqueId('relay'),
  uniqueId('peer'),
] as const;
const LOCAL_PORT = 40_123;
const OUTSIDE = '/ip4/192.0.2.7/tcp/50123';

function setup(direction: 'inbound' | 'outbound', remoteAddr = '/ip4/192.0.2.1/tcp/4747') {
  const runtime = manualRuntime();
  const dialled: { readonly address: string; readonly localPort: number }[] = [];
  const raw = { direction, remoteAddr, maConn: { socket: { localPort: LOCAL_PORT } } };
  const dial = async (address: unknown, _: AbortSignal, options: { localPort: number }): Promise<never> => {
    dialled.push({ address: `${address}`.replace(/\/p2p\/.*/, ''), localPort: options.localPort });
    throw Object.assign(new Error('refused'), { code: 'ECONNREFUSED' });
  };
  const scope = createScope({ runtime, name: 'test', onError: () => {} });
  const dialler = new Dialler({ scope } as ConstructorParameters<typeof Dialler>[0]);
  const puncher = new HolePuncher({
    node: { services: { addresses: { dial } } } as unknown as Libp2pNode,
    members: { directConnectionTo: () => raw as unknown as Libp2pConnection } as unknown as Connections,
    scope,
    self: self as PeerId,
    mayDial: (claimant, address) => dialler.mayDial(claimant, address),
  });
  const connect = async (seenAt: string, hasNewPort = false): Promise<DirectObstacle | undefined> => {
    const endpoint = { seenAt, newPorts: { own: false, peer: hasNewPort } };
    const attempt = { relay: relay as PeerId, peer: peer as PeerId, endpoint };
    const connected = puncher.connect(attempt, new AbortController().signal);
    connected.catch(() => {});
    await runtime.advance(3_000);
    return connected;
  };
  return { runtime, dialled, puncher, connect };
}

describe('hole punching', () => {
  it('dials from the port of the connection to the relay, and again while the other NAT refuses', async () => {
    const { connect, dialled } = setup('outbound');
    expect(await connect(OUTSIDE)).toBe('firewall');
    expect(dialled[0]).toEqual({ address: OUTSIDE, localPort: LOCAL_PORT });
    expect(dialled.length).toBeGreaterThan(10);
    expect(dialled.length).toBeLessThan(40);
  });

  it.each([
    '/ip4/127.0.0.1/tcp/50123',
    '/ip4/169.254.169.254/tcp/50123',
    '/ip4/192.0.2.7/tcp/25',
    '/dns/example.org/tcp/50123',
  ])('does not dial %s', async (seenAt) => {
    const { connect, dialled } = setup('outbound');
    await connect(seenAt);
    expect(dialled).toEqual([]);
  });

  it('limits how often a relay can make the node dial addresses of other machines', async () => {
    const { connect, dialled } = setup('outbound');
    const outcomes: unknown[] = [];
    for (let port = 50_000; port < 50_100; port++)
      outcomes.push(await connect(`/ip4/192.0.2.7/tcp/${port}`).catch((error: Error) => error.name));
    expect(new Set(dialled.map(({ address }) => address)).size).toBeLessThan(70);
    // This is temporary, so it says nothing about the networks of the nodes.
    expect(outcomes.at(-1)).toBe('PeerUnreachableError');
  });

  it.each([
    ['the NAT of the peer, if it replaces ports', true, 'peerNat'],
    ['a firewall, if no NAT replaces ports', false, 'firewall'],
  ] as const)('fails because of %s', async (_, hasNewPort, obstacle) => {
    const { connect } = setup('outbound');
    expect(await connect(OUTSIDE, hasNewPort)).toBe(obstacle);
  });

  it('uses the address from which a peer has connected', () => {
    const seenAt = (direction: 'inbound' | 'outbound', address: string) =>
      setup(direction, address).puncher.seenAt(peer as PeerId);
    expect(seenAt('inbound', `${OUTSIDE}/p2p/12D3KooWQUQT2CDPRf5FXKsyeqMuHEtHXhMs24Zhr9na1Si7hnsi`)).toBe(
      OUTSIDE,
    );
    expect(seenAt('inbound', '/ip6/::ffff:c000:207/tcp/50123')).toBe(OUTSIDE);
    expect(seenAt('inbound', '/ip4/127.0.0.1/tcp/50123')).toBeUndefined();
    expect(seenAt('inbound', `${OUTSIDE}/ws`)).toBeUndefined();
    expect(seenAt('outbound', OUTSIDE)).toBeUndefined();
  });
});
