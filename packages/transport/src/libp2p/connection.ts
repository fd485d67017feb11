import type { Connection as Libp2pConnection } from '@libp2p/interface';
import { type PeerId, type Runtime, sleep } from '@mosaik/primitives';
import { fromLibp2pPeerId } from './keys.ts';

/** The mosaik id of the peer at the other end. */
export function peerOf(raw: Libp2pConnection): PeerId {
  const peer = fromLibp2pPeerId(raw.remotePeer);
  if (peer === undefined) throw new Error('a peer without an Ed25519 key');
  return peer;
}

/** The parts of Node's socket that are used. A WebSocket has none of them. */
interface TcpSocket {
  readonly localPort?: number;
  setTimeout?(inactivityMs: number): void;
  setKeepAlive?(isEnabled: boolean, initialDelayMs: number, intervalMs: number, count: number): void;
}

/** Returns the socket of a connection, unless it is relayed. */
export function socketOf(raw: Libp2pConnection): TcpSocket | undefined {
  return (raw as { readonly maConn?: { readonly socket?: TcpSocket } }).maConn?.socket;
}

/** Returns the local port of a connection that this node has opened over TCP. */
export function localPortOf(raw: Libp2pConnection | undefined): number | undefined {
  return raw?.direction === 'outbound' ? socketOf(raw)?.localPort : undefined;
}

/** Closes a connection. Aborts it if closing fails. */
export async function closeConnection(raw: Libp2pConnection): Promise<void> {
  if (raw.status !== 'open') return;
  await raw.close().catch((error: Error) => raw.abort(error));
}

/** Aborts a connection. */
export function dropConnection(raw: Libp2pConnection, reason: string): void {
  if (raw.status === 'open') raw.abort(new Error(reason));
}

/** Waits for `work`, but at most `timeoutMs`. */
export async function atMost(runtime: Runtime, timeoutMs: number, work: Promise<unknown>): Promise<void> {
  const timeLimit = new AbortController();
  const giveUp = sleep(runtime, timeoutMs, { signal: timeLimit.signal }).catch(() => {});
  await Promise.race([work, giveUp]);
  timeLimit.abort();
}
