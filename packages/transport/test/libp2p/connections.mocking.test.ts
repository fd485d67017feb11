import type { Connection as Libp2pConnection, Stream } from '@libp2p/interface';
import { createScope, type PeerId } from '@mosaik/primitives';
import { expect, it, vi } from 'vitest';
import { Connections } from '../../src/libp2p/connections/connections.ts';
import { toLibp2pPeerId } from '../../src/libp2p/keys.ts';
import { manualRuntime } from '../kit/manual-runtime.ts';
import { createPipe } from '../kit/pipe.ts';

// The tests pass the end of a pipe in place of a stream.
vi.mock('../../src/libp2p/channels/channel.ts', () => ({ streamChannel: (channel: unknown) => channel }));

const SILENCE_MS = 4_000;
const [self, peer] = ['a'.repeat(64) as PeerId, 'b'.repeat(64) as PeerId];
const DIRECT = '/ip4/192.0.2.1/tcp/4000';
const RELAYED = `/p2p/${toLibp2pPeerId('c'.repeat(64) as PeerId)}/p2p-circuit`;

/** Starts the connections of a node with a smaller id than its peer. */
function start() {
  const runtime = manualRuntime();
  const create = (id: PeerId): Connections =>
    new Connections({
      scope: createScope({ runtime, name: 'test', onError: () => {} }),
      self: id,
      maxConnections: 100,
      silenceMs: SILENCE_MS,
      onSeen: () => {},
    } as unknown as ConstructorParameters<typeof Connections>[0]);
  const members = create(self);
  let count = 0;
  const rawTo = (id: PeerId, direction: string, remoteAddr: string): Libp2pConnection => {
    const end = async (): Promise<void> => {
      raw.status = 'closed';
      members.onClose(raw);
    };
    const ends = { id: `${count++}`, remotePeer: toLibp2pPeerId(id), remoteAddr, direction };
    const raw = { ...ends, status: 'open', close: end, abort: end } as unknown as Libp2pConnection;
    return raw;
  };
  /** Adds a connection. After `cut`, the peer's data no longer arrives. */
  const add = (direction: 'inbound' | 'outbound', address: string) => {
    const { nearFactory, farFactory } = createPipe();
    let isCut = false;
    const near: typeof nearFactory = (events) =>
      nearFactory({ ...events, data: (bytes) => isCut || events.data(bytes), remoteEnd: () => {} });
    const raw = rawTo(peer, direction, address);
    members.add(raw, near as unknown as Stream);
    create(peer).add(rawTo(self, 'outbound', address), farFactory as unknown as Stream);
    const cut = (): void => {
      isCut = true;
    };
    return { raw, cut };
  };
  return { runtime, members, add };
}

it.each(['inbound', 'outbound'] as const)(
  'a new connection of a peer is used at once in place of a dead %s one',
  async (direction) => {
    const { runtime, members, add } = start();
    const dead = add(direction, DIRECT);
    await runtime.advance(2 * SILENCE_MS);
    dead.cut();
    const { raw } = add('inbound', DIRECT);
    expect(members.connectionTo(peer)).toBe(raw);
  },
);

it('a dead direct connection does not replace a relayed one', async () => {
  const { runtime, members, add } = start();
  const direct = add('outbound', DIRECT);
  await runtime.advance(2 * SILENCE_MS);
  direct.cut();
  const relayed = add('inbound', RELAYED);
  await runtime.advance(2 * SILENCE_MS);
  expect([direct.raw.status, relayed.raw.status]).toEqual(['closed', 'open']);
  expect(members.connectionTo(peer)).toBe(relayed.raw);
});

it('an older direct connection replaces a relayed one after the peer has answered on it', async () => {
  const { runtime, members, add } = start();
  const direct = add('outbound', DIRECT);
  await runtime.advance(2 * SILENCE_MS);
  const relayed = add('inbound', RELAYED);
  await runtime.advance(SILENCE_MS / 4);
  expect(members.connections.value.get(peer)?.address).toBe(DIRECT);
  await runtime.advance(SILENCE_MS);
  expect([direct.raw.status, relayed.raw.status]).toEqual(['open', 'closed']);
});

it('after simultaneous dials, a node keeps using the connection that the smaller id has dialled', () => {
  const { members, add } = start();
  const { raw } = add('outbound', DIRECT);
  add('inbound', DIRECT);
  expect(members.connectionTo(peer)).toBe(raw);
});

it('a check ends an unused dead connection with the short timeout', async () => {
  const { runtime, members, add } = start();
  const dead = add('outbound', DIRECT);
  await runtime.advance(2 * SILENCE_MS);
  dead.cut();
  members.check(peer);
  await runtime.advance(1.5 * SILENCE_MS);
  expect(members.connectionTo(peer)).toBeUndefined();
});
