import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { ConnectionProtector } from '@libp2p/interface';
import { tcp } from '@libp2p/tcp';
import { yamux } from '@libp2p/yamux';
import { sleep, systemRuntime } from '@mosaik/primitives';
import { multiaddr } from '@multiformats/multiaddr';
import { createLibp2p, type Libp2pOptions } from 'libp2p';

export interface SendOptions {
  /** Pause after each byte, or 0 to send all bytes at once. */
  readonly pauseMs: number;
  readonly untilMs: number;
}

/** Sends bytes over TCP, in pieces if they are slow. Returns the answer. */
export async function send(
  port: number,
  bytes: Uint8Array,
  { pauseMs, untilMs }: SendOptions,
): Promise<string> {
  const socket = connect(port, '127.0.0.1');
  let answer = '';
  socket.setEncoding('latin1').on('data', (text: string) => {
    answer += text;
  });
  socket.on('error', () => {});
  const closed = once(socket, 'close').catch(() => {});
  const pieces = pauseMs === 0 ? [bytes] : Array.from(bytes, (byte) => Uint8Array.of(byte));
  for (const piece of pieces) {
    if (socket.destroyed || performance.now() > untilMs) break;
    socket.write(piece);
    if (pauseMs > 0) await sleep(systemRuntime, pauseMs);
  }
  // A timer that outlived the test would fail a simulation in the same worker.
  const over = new AbortController();
  await Promise.race([closed, sleep(systemRuntime, 1_000, { signal: over.signal })]);
  over.abort();
  socket.destroy();
  return answer;
}

export function portOf(address: string): number {
  return Number(/tcp\/(\d+)/.exec(address)?.[1]);
}

/** Returns the first bytes that a member sends when it connects. */
export async function greetingOf(member: {
  call(name: string, argument: string): Promise<unknown>;
}): Promise<Buffer> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as { port: number };
  member.call('connect', `127.0.0.1:${port}`).catch(() => {});
  const [socket] = await once(server, 'connection');
  const [bytes] = await once(socket, 'data');
  socket.destroy();
  server.close();
  return bytes.subarray(0, 80);
}

/** Sends the greeting of a member, as an eavesdropper can. */
export function replay(greeting: Buffer): ConnectionProtector {
  return {
    async protect(connection) {
      connection.send(greeting);
      return connection;
    },
  };
}

/** Connects with libp2p and a new key. Returns the number of connections. */
export async function connectAs(
  settings: Pick<Libp2pOptions, 'connectionEncrypters' | 'connectionProtector'>,
  address: string,
): Promise<number> {
  const stranger = await createLibp2p({ transports: [tcp()], streamMuxers: [yamux()], ...settings });
  try {
    await stranger.dial(multiaddr(address), { signal: AbortSignal.timeout(15_000) });
    return stranger.getConnections().length;
  } catch {
    return 0;
  } finally {
    await stranger.stop();
  }
}
