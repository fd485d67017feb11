import type { Connection as Libp2pConnection } from '@libp2p/interface';
import { createScope, createWatch, type PeerId, setLogSink, uniqueId } from '@mosaik/primitives';
import { describe, expect, it, onTestFinished } from 'vitest';
import { describeReachability } from '../../src/describe-reachability.ts';
import { toLibp2pPeerId } from '../../src/libp2p/keys.ts';
import type { Libp2pNode } from '../../src/libp2p/node.ts';
import type { Libp2pTransportOptions } from '../../src/libp2p/options.ts';
import { OwnReachability } from '../../src/libp2p/platform/node/reachability.ts';
import type { Link } from '../../src/link/link.ts';
import { type DialBack, decodeRequest, RESERVED, relayProtocol } from '../../src/relay/protocol.ts';
import type { Connection, Transport } from '../../src/transport.ts';
import { linkPair } from '../kit/links.ts';
import { manualRuntime } from '../kit/manual-runtime.ts';

const relay: PeerId = uniqueId('relay');
const LISTENER = '/ip4/10.0.0.5/tcp/4747';
const BEHIND_NAT = '/ip4/192.0.2.7/tcp/40000';
const WITHOUT_NAT = '/ip4/127.0.0.1/tcp/40000';

/** A node with a connection to a relay, which confirms reservations. */
async function setup(settings: Pick<Libp2pTransportOptions, 'portForwarder'> = {}) {
  const runtime = manualRuntime();
  const node = new EventTarget();
  const requests: (DialBack | undefined)[] = [];
  const serve = async (link: Link<Uint8Array>): Promise<void> => {
    const request = decodeRequest((await link.receive()) as Uint8Array);
    if (request?.kind === 'reserve') requests.push(request.dialBack);
    await link.send(RESERVED);
  };
  const connection = { peer: relay, direction: 'outbound' } as Connection;
  const transport = {
    local: { peerId: uniqueId('self') },
    connections: createWatch<ReadonlyMap<PeerId, Connection>>(new Map([[relay, connection]])),
    open: async () => {
      const { a, b } = linkPair(relayProtocol, relayProtocol, { runtime });
      void serve(b);
      return a;
    },
  };
  /** The addresses of the node at each reported change. */
  const published: (readonly string[])[] = [];
  const reachability: OwnReachability = new OwnReachability({
    node: Object.assign(node, {
      services: { addresses: { own: () => [`${LISTENER}/p2p/12D3KooW`] } },
      getConnections: () => [],
    }) as unknown as Libp2pNode,
    scope: createScope({ runtime, name: 'test', onError: () => {} }),
    transport: transport as unknown as Transport,
    settings,
    onChange: () => void published.push(reachability.addresses),
  });
  let id = 0;
  const emit = (type: string, detail: object): boolean =>
    node.dispatchEvent(new CustomEvent(type, { detail }));
  const reconnect = async (observedAddr: string): Promise<void> => {
    emit('connection:close', { id });
    const raw = {
      id: ++id,
      direction: 'outbound',
      status: 'open',
      remoteAddr: '/ip4/192.0.2.1/tcp/4747',
      remotePeer: toLibp2pPeerId(relay),
    };
    reachability.onSeen(raw as unknown as Libp2pConnection, observedAddr);
    await runtime.advance(0);
  };
  await reconnect(BEHIND_NAT);
  const confirm = (): void => reachability.onGreeting(requests.at(-1)?.nonce as Uint8Array);
  const addresses = (): string[] => reachability.addresses.map((address) => address.replace(/\/p2p\/.*/, ''));
  return { runtime, reachability, requests, reconnect, confirm, addresses, published };
}

describe('a node behind a NAT', () => {
  it('stops using relays when it has left the NAT', async () => {
    const { runtime, reachability, reconnect } = await setup();
    expect(reachability.current).toEqual({ relays: [relay], natAddress: '192.0.2.7', isBlocked: false });
    await reconnect(WITHOUT_NAT);
    await runtime.advance(10_000);
    expect(reachability.current.relays).toEqual([relay]);
    await runtime.advance(30_000);
    expect(reachability.current).toEqual({ relays: undefined, natAddress: undefined, isBlocked: false });
  });

  it('announces the address of the NAT if a relay can connect to its port there', async () => {
    const { reachability, requests, confirm, addresses } = await setup();
    expect(requests).toMatchObject([{ port: 4747 }]);
    reachability.onGreeting(new Uint8Array(16));
    expect(reachability.current.relays).toEqual([relay]);
    confirm();
    expect(reachability.current.relays).toBeUndefined();
    expect(addresses()).toEqual([LISTENER, '/ip4/192.0.2.7/tcp/4747']);
  });

  it('withdraws its public address at once when the address of the NAT changes', async () => {
    const { runtime, reconnect, confirm, published } = await setup();
    confirm();
    // The node then asks its relay to confirm the address again.
    await runtime.advance(600_000);
    expect(published.at(-1)).toContainEqual(expect.stringContaining('/192.0.2.7/'));
    const before = published.length;
    // Not awaited, because the answer of the relay reports a change, too.
    void reconnect('/ip4/192.0.2.8/tcp/40000');
    expect(published.length).toBeGreaterThan(before);
    expect(published.at(-1)).not.toContainEqual(expect.stringContaining('/192.0.2.7/'));
  });

  it('reports once in the log why its port is not forwarded, and in its description until it is', async () => {
    const lines: string[] = [];
    const restore = setLogSink(({ message }) => lines.push(message));
    onTestFinished(restore);
    let attempts = 0;
    const forward = async (): Promise<string> => {
      if (++attempts < 3) throw new Error('error 718');
      return '192.0.2.7';
    };
    const portForwarder = { name: 'UPnP', forward, remove: async () => {} };
    const { runtime, reachability, confirm } = await setup({ portForwarder });
    reachability.start();
    confirm();
    await runtime.advance(60_000);
    expect(attempts).toBe(2);
    expect(describeReachability(reachability.current)).toBe('UPnP has failed: error 718');
    await runtime.advance(50_000);
    expect(lines).toEqual(['UPnP has failed: error 718']);
    await runtime.advance(10_000);
    confirm();
    expect(attempts).toBe(3);
    expect(describeReachability(reachability.current)).toBeUndefined();
  });

  it('keeps its relays although a peer in its own network can connect to it', async () => {
    const { runtime, reachability, requests, reconnect, confirm } = await setup();
    await reconnect('/ip4/10.0.0.5/tcp/40000');
    await runtime.advance(700_000);
    expect(requests).toHaveLength(2);
    confirm();
    expect(reachability.current.relays).toEqual([relay]);
  });

  it('detects that its port was forwarded later', async () => {
    const { runtime, reachability, requests, confirm } = await setup();
    await runtime.advance(700_000);
    expect(requests).toHaveLength(2);
    confirm();
    expect(reachability.current.relays).toBeUndefined();
  });

  it('uses relays again if its port is no longer forwarded', async () => {
    const { runtime, reachability, confirm, addresses } = await setup();
    confirm();
    await runtime.advance(600_000);
    expect(reachability.current.relays).toBeUndefined();
    confirm();
    await runtime.advance(600_000);
    await runtime.advance(20_000);
    expect(reachability.current.relays).toEqual([relay]);
    expect(addresses()).not.toContain('/ip4/192.0.2.7/tcp/4747');
  });
});
