import type { Socket } from 'node:net';

/** Maximum size of the data in a TLS record (RFC 8446, section 5.1). Node reports each record separately. */
const RECORD_BYTES = 16 * 1024;

/** The members of a socket that Node's option `onread` uses, from Node 12.10 on. */
interface SocketInternals {
  readonly _handle?: { useUserBuffer?(buffer: Uint8Array): void } | null;
  [field: symbol]: unknown;
}

/**
 * Passes all data of a socket to `onData`. The bytes are valid only during the call, because each read uses the same buffer if possible.
 * Node would otherwise allocate memory for all received data, which causes frequent full garbage collections.
 */
export function readSocket(socket: Socket, onData: (bytes: Uint8Array) => void): void {
  // Data that has arrived already must come first.
  while (socket.readableLength > 0) onData(socket.read() as Uint8Array);
  socket.on('data', onData);
  reuseReadBuffer(socket, onData);
}

/**
 * Has the effect of the option `onread`, which Node ignores if TLS is added to an existing socket. Does nothing if the socket lacks the
 * expected members. It then continues to emit `data`.
 */
function reuseReadBuffer(socket: Socket, onData: (bytes: Uint8Array) => void): void {
  // These runtimes have members with the same names, but other implementations.
  if ('bun' in process.versions || 'deno' in process.versions) return;
  const internals = socket as unknown as SocketInternals;
  const unset = Object.getOwnPropertySymbols(socket).filter((field) => internals[field] === null);
  const bufferField = unset.find(({ description }) => description === 'kBuffer');
  const callbackField = unset.find(({ description }) => description === 'kBufferCb');
  if (!bufferField || !callbackField || !internals._handle?.useUserBuffer) return;
  const memory = new ArrayBuffer(RECORD_BYTES);
  const buffer = new Uint8Array(memory);
  internals[bufferField] = buffer;
  internals[callbackField] = (length: number): void => onData(new Uint8Array(memory, 0, length));
  internals._handle.useUserBuffer(buffer);
}
