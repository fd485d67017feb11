import { createSocket, type Socket } from 'node:dgram';
import { isValidMessage } from './messages.ts';

/**
 * Creates a UDP socket that passes only valid messages to `bittorrent-dht`. It also ignores errors of the listeners for messages, because any
 * host can send a message, and an uncaught error would end the process.
 */
export function createDhtSocket(): Socket {
  const socket = createSocket('udp4');
  const emit = socket.emit.bind(socket) as (event: string, ...values: unknown[]) => boolean;
  return Object.assign(socket, {
    emit: (event: string, ...values: unknown[]): boolean => {
      if (event !== 'message') return emit(event, ...values);
      try {
        return isValidMessage(values[0] as Buffer) && emit(event, ...values);
      } catch {
        return true;
      }
    },
  });
}
