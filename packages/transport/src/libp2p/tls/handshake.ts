import type { TLSSocket } from 'node:tls';
import { InvalidCryptoExchangeError } from '@libp2p/interface';
import type { Runtime } from '@mosaik/primitives';

/**
 * Resolves when the TLS handshake is complete, one turn of the event loop later. Node emits `secure` while OpenSSL is still reading.
 * Closing the socket at that moment, for example because of a duplicate connection, would free the memory that is being read.
 *
 * @throws {InvalidCryptoExchangeError} when the other side closes the connection. Rejects with the signal's reason when aborted.
 */
export async function untilSecure(
  socket: TLSSocket,
  {
    runtime,
    signal,
  }: { readonly runtime: Pick<Runtime, 'yieldTo'>; readonly signal: AbortSignal | undefined },
): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const onClose = (): void =>
    reject(new InvalidCryptoExchangeError('The socket closed during the handshake'));
  const onSecure = (): void => runtime.yieldTo(resolve);
  const onAbort = (): void => reject(signal?.reason);
  // This listener stays: later owners add their own, and an error without a listener would end the process.
  socket.on('error', reject);
  // After the handshake, an accepting socket without a `tls.Server` reports a damaged record only here. It would then store all further bytes.
  socket.on('_tlsError', (error: Error) => socket.destroy(error));
  socket.once('secure', onSecure);
  socket.once('close', onClose);
  signal?.addEventListener('abort', onAbort);
  if (signal?.aborted === true) onAbort();
  try {
    await promise;
  } finally {
    socket.off('secure', onSecure);
    socket.off('close', onClose);
    signal?.removeEventListener('abort', onAbort);
  }
}
