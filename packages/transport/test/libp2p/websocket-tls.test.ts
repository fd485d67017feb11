import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect as connectTcp, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Duplex } from 'node:stream';
import { connect, TLSSocket } from 'node:tls';
import { systemRuntime } from '@mosaik/primitives';
import { afterAll, expect, it } from 'vitest';
import { createLibp2pTransport } from '../../src/libp2p/index.ts';
import { makeCertificate } from '../../src/libp2p/tls/certificate.ts';
import { untilSecure } from '../../src/libp2p/tls/handshake.ts';

const folder = mkdtempSync(join(tmpdir(), 'mosaik-'));
const certificate = { cert: join(folder, 'cert.pem'), key: join(folder, 'key.pem') };
const options = { network: 'encrypted', secretKey: 'listener', listen: ['/ip4/127.0.0.1/tcp/0/wss'] };

afterAll(() => rmSync(folder, { recursive: true }));

it('accepts encrypted WebSockets with the given certificate', async () => {
  const { cert, key } = await makeCertificate(async () => new Uint8Array(20), systemRuntime);
  writeFileSync(certificate.cert, cert);
  writeFileSync(certificate.key, key);
  await using transport = await createLibp2pTransport({ ...options, certificate });
  const [address = ''] = transport.local.addresses.value;
  expect(address).toMatch(/\/tcp\/\d+\/(wss|tls\/ws)\/p2p\//);
  const port = Number(/tcp\/(\d+)/.exec(address)?.[1]);
  const socket = connect({ port, host: '127.0.0.1', rejectUnauthorized: false });
  socket.write(
    'GET / HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n' +
      'Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n',
  );
  const [answer] = await once(socket, 'data');
  expect(`${answer}`).toContain('HTTP/1.1 101 ');
  socket.destroy();
  // Clients of TLS 1.2 could renegotiate the encryption again and again.
  const old = connect({ port, host: '127.0.0.1', rejectUnauthorized: false, maxVersion: 'TLSv1.2' });
  await expect(once(old, 'secureConnect')).rejects.toThrow();
});

it('does not listen for encrypted WebSockets without a certificate', async () => {
  await expect(createLibp2pTransport(options)).rejects.toThrow('certificate must be given');
  const missing = { cert: join(folder, 'missing'), key: certificate.key };
  await expect(createLibp2pTransport({ ...options, certificate: missing })).rejects.toThrow('ENOENT');
});

it('closes an encrypted connection at its first damaged record', async () => {
  const { cert, key } = await makeCertificate(async () => new Uint8Array(20), systemRuntime);
  await using server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const raw = connectTcp((server.address() as AddressInfo).port, '127.0.0.1').on('error', () => {});
  const [accepted] = await once(server, 'connection');
  const secured = new TLSSocket(accepted, { isServer: true, cert, key });
  // The client ignores the alert of the server, as an attacker does.
  const wire = new Duplex({ read: () => {}, write: (bytes, _, done) => void raw.write(bytes, done) });
  raw.on('data', (bytes) => wire.push(bytes));
  connect({ socket: wire, rejectUnauthorized: false }).on('error', () => {});
  await untilSecure(secured, { runtime: systemRuntime, signal: undefined });
  raw.removeAllListeners('data').write(Buffer.from(`1703030020${'00'.repeat(32)}`, 'hex'));
  await expect(once(secured.resume(), 'close')).rejects.toThrow('bad record mac');
  raw.destroy();
});
