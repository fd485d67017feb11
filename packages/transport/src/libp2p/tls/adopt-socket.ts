import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { TLSSocket } from 'node:tls';
import type { MessageStream, StreamMessageEvent } from '@libp2p/interface';
import { ConnectionDuplex } from './connection-duplex.ts';

/**
 * Returns the stream on which TLS runs for a connection: its socket if it has one, and otherwise a stream over the connection, for example
 * behind a relay. The caller must wrap the result in the turn of the event loop in which this resolves.
 */
export async function adoptSocket(connection: MessageStream): Promise<Duplex> {
  const { socket } = connection as { socket?: unknown };
  if (socket instanceof Socket && !(socket instanceof TLSSocket)) {
    await takeSocket(connection, socket);
    return socket;
  }
  return new ConnectionDuplex(connection);
}

/** Detaches the socket from its connection. Data that was read but not consumed is put back into the socket. */
async function takeSocket(connection: MessageStream, socket: Socket): Promise<void> {
  socket.pause();
  socket.removeAllListeners('data');
  const early: Uint8Array[] = [];
  const onMessage = ({ data }: StreamMessageEvent): void => void early.unshift(data.subarray());
  // A stream emits its buffered data to its first listener, in the microtask after the listener was added.
  connection.addEventListener('message', onMessage);
  await Promise.resolve();
  connection.removeEventListener('message', onMessage);
  for (const bytes of early) socket.unshift(bytes);
}
