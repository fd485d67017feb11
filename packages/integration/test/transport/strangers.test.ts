import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { noise } from '@libp2p/noise';
import { tcp } from '@libp2p/tcp';
import { tls } from '@libp2p/tls';
import { yamux } from '@libp2p/yamux';
import type { Transport } from '@mosaik/transport';
import { multiaddr } from '@multiformats/multiaddr';
import { createLibp2p, type Libp2pOptions } from 'libp2p';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { addressOf, startNode } from '../support/nodes.ts';
import { Echo, echo, roundTrip } from '../support/protocols.ts';
import { within } from '../support/wait.ts';

const SECRET = 'a1'.repeat(32);
const OTHER_SECRET = 'b2'.repeat(32);
/** The first message with which a libp2p node negotiates TLS. */
const NEGOTIATION = Buffer.from('\x13/multistream/1.0.0\n\x0b/tls/1.0.0\n');
const GREETING_BYTES = 80;

let member: Transport;
let otherMember: Transport;

beforeAll(async () => {
  member = await startNode({ secretKey: 'member', secrets: [SECRET] });
  member.accept(Echo, echo);
  otherMember = await startNode({ secretKey: 'otherMember of the member', secrets: [SECRET] });
});

afterAll(async () => {
  await Promise.all([member?.close(), otherMember?.close()]);
});

function portOf(transport: Transport): number {
  return Number(/tcp\/(\d+)/.exec(addressOf(transport))?.[1]);
}

/** Resolves when a connection has ended in any way. */
function closed(socket: Socket): Promise<void> {
  return within(
    'the end of the connection',
    20_000,
    new Promise((resolve) => socket.once('close', () => resolve())),
  );
}

/** Everything that the member sends to a TCP client that sends `bytes`, until it closes the connection. */
async function answerTo(bytes: Uint8Array): Promise<Buffer> {
  const socket = connect(portOf(member), '127.0.0.1');
  const received: Buffer[] = [];
  socket.on('data', (chunk: Buffer) => received.push(chunk));
  socket.on('error', () => {});
  if (bytes.length > 0) socket.write(bytes);
  await closed(socket);
  return Buffer.concat(received);
}

/** The first bytes of a member's connection, as an eavesdropper sees them. */
async function recordGreeting(): Promise<Buffer> {
  const server = createServer();
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as { port: number };
  const dialling = otherMember.connect(`/ip4/127.0.0.1/tcp/${port}`).catch(() => {});
  const [socket] = (await once(server, 'connection')) as [Socket];
  const [bytes] = (await once(socket, 'data')) as [Buffer];
  socket.destroy();
  await dialling;
  server.close();
  return bytes.subarray(0, GREETING_BYTES);
}

describe('a stranger at the port of a network with a secret', () => {
  it.each([
    ['nothing', Buffer.alloc(0)],
    ['an HTTP request', Buffer.from(`GET / HTTP/1.1\r\nHost: ${'x'.repeat(100)}\r\n\r\n`)],
    ['what libp2p begins with', Buffer.concat([NEGOTIATION, Buffer.alloc(100)])],
    ['random bytes', crypto.getRandomValues(new Uint8Array(20_000))],
  ])('gets no byte as an answer when it sends %s, and is disconnected', async (_, bytes) => {
    expect(await answerTo(bytes)).toHaveLength(0);
  });

  it.each([
    ['Noise', noise()],
    ['TLS', tls()],
  ] as const)('cannot connect with libp2p, any key, and %s', async (_, encrypter) => {
    const stranger = await createLibp2p({
      transports: [tcp()],
      connectionEncrypters: [encrypter] as NonNullable<Libp2pOptions['connectionEncrypters']>,
      streamMuxers: [yamux()],
    });
    try {
      await expect(stranger.dial(multiaddr(addressOf(member)))).rejects.toThrow();
      expect(stranger.getConnections()).toEqual([]);
    } finally {
      await stranger.stop();
    }
  });

  it('is kept out with another secret and without one, and the member continues', async () => {
    for (const secrets of [[OTHER_SECRET], []]) {
      await using stranger = await startNode({ secretKey: 'stranger', secrets });
      await expect(stranger.connect(addressOf(member))).rejects.toMatchObject({ code: 'ERR_NOT_ADMITTED' });
      await expect(member.connect(addressOf(stranger))).rejects.toMatchObject({ code: 'ERR_NOT_ADMITTED' });
    }
    await otherMember.connect(addressOf(member));
    await using link = await otherMember.open(member.local.peerId, Echo);
    await roundTrip(link, 1);
    expect([...member.connections.value.keys()]).toEqual([otherMember.local.peerId]);
  });

  it('gets only a few answers when it repeats a greeting and proposes protocols without end', async () => {
    const socket = connect(portOf(member), '127.0.0.1');
    const received: Buffer[] = [];
    socket.on('data', (chunk: Buffer) => received.push(chunk)).on('error', () => {});
    const proposals = Buffer.from(`\x13/multistream/1.0.0\n${'\x01\n'.repeat(1_000)}`);
    socket.write(Buffer.concat([await recordGreeting(), proposals]));
    await closed(socket);
    expect(Buffer.concat(received).length).toBeLessThan(100);
  });

  it('learns neither the peer nor the network when it repeats the greeting of a member', async () => {
    const socket = connect(portOf(member), '127.0.0.1');
    socket.write(Buffer.concat([await recordGreeting(), NEGOTIATION]));
    await once(socket, 'readable');
    expect(socket.read()).toEqual(NEGOTIATION);
    const secured = connectTls({ socket, rejectUnauthorized: false, ALPNProtocols: ['/yamux/1.0.0'] });
    secured.on('error', () => {});
    await once(secured, 'secureConnect');
    const { raw } = secured.getPeerCertificate();
    const { peerId, network } = member.local;
    for (const known of [peerId, network]) expect(raw.includes(Buffer.from(known, 'hex'))).toBe(false);
    expect(raw.includes(addressOf(member).split('/p2p/')[1] as string)).toBe(false);
    const received: Buffer[] = [];
    secured.on('data', (chunk: Buffer) => received.push(chunk));
    await closed(socket);
    expect(Buffer.concat(received)).toHaveLength(0);
  });
});
