import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, connect as connectTcp } from 'node:net';
import { PassThrough } from 'node:stream';
import { connect, createServer, type TLSSocket } from 'node:tls';
import { systemRuntime } from '@mosaik/primitives';
import { describe, expect, it } from 'vitest';
import { makeCertificate } from '../../../src/libp2p/tls/certificate.ts';
import { readSocket } from '../../../src/libp2p/tls/read-socket.ts';

const DATA = randomBytes(1024 * 1024);

/** Returns both ends of a connection. The reader has added TLS to an existing socket, as the encrypter does. */
async function connectPair(): Promise<{ reader: TLSSocket; writer: TLSSocket }> {
  const server = createServer(await makeCertificate(async () => Uint8Array.of(1), systemRuntime));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const socket = connectTcp((server.address() as AddressInfo).port, '127.0.0.1');
  const reader = connect({ socket, rejectUnauthorized: false });
  const [writer] = await once(server, 'secureConnection');
  server.close();
  return { reader, writer };
}

async function readAll(socket: TLSSocket, onRead?: (bytes: Uint8Array) => void): Promise<Buffer> {
  const parts: Buffer[] = [];
  readSocket(socket, (bytes) => {
    parts.push(Buffer.from(bytes));
    onRead?.(bytes);
  });
  await once(socket, 'end');
  return Buffer.concat(parts);
}

describe('readSocket', () => {
  it('reads all data into one buffer in this version of Node', async () => {
    const { reader, writer } = await connectPair();
    const buffers = new Set<ArrayBufferLike>();
    writer.end(DATA);
    expect(DATA.equals(await readAll(reader, ({ buffer }) => buffers.add(buffer)))).toBe(true);
    expect(buffers.size).toBe(1);
  });

  it('begins with the data that has filled the socket before', async () => {
    const { reader, writer } = await connectPair();
    writer.end(DATA);
    await expect.poll(() => reader.readableLength).toBeGreaterThanOrEqual(reader.readableHighWaterMark);
    expect(DATA.equals(await readAll(reader))).toBe(true);
  });

  it('loses no data if the socket is paused after each read', async () => {
    const { reader, writer } = await connectPair();
    writer.end(DATA);
    const pause = (): void => {
      reader.pause();
      systemRuntime.yieldTo(() => reader.resume());
    };
    expect(DATA.equals(await readAll(reader, pause))).toBe(true);
  });

  it('reads a stream that lacks the internals of a socket', async () => {
    const stream = new PassThrough();
    const received = readAll(stream as unknown as TLSSocket);
    stream.end(DATA);
    expect(DATA.equals(await received)).toBe(true);
  });
});
