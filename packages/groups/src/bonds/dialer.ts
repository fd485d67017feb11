import type { PeerInfo } from '@mosaik/discovery';
import { type Backoff, createBackoff, type PeerId, type Scope, sample } from '@mosaik/primitives';
import type { Link, Transport } from '@mosaik/transport';
import type { BondSettings } from './options.ts';
import { bondProtocol } from './protocol.ts';

/** Average time for which the node with the larger id waits for the other one to dial, in ms. It makes simultaneous dials rare. */
const INITIAL_DELAY_MS = 150;
/**
 * Number of peers that a node dials at once. If all members of a large group dialled each other at once, the handshakes would
 * wait longer than their time limit, and be repeated for minutes.
 */
const CONNECTING_MAX = 4;
/** Duration of a successful dial from which the nodes count as busy, in ms. They then dial one peer at a time. */
const SLOW_DIAL_MS = 1_500;

interface Attempts {
  readonly process: PeerInfo['process'];
  readonly backoff: Backoff;
  /** Earliest time of the next attempt, by the monotonic clock. */
  dueAtMs: number;
  isDialling: boolean;
}

interface DialsOptions {
  readonly scope: Scope;
  readonly transport: Transport;
  readonly settings: BondSettings;
  /** Whether a node votes in a group of this one. Connections of voters do not wait for others. */
  readonly isVoter: (peer: PeerId) => boolean;
  /** Is called when a dial has ended, with its link if it has succeeded. */
  readonly onDialled: (link: Link<Uint8Array> | undefined) => void;
}

/** Opens links to peers. Failed attempts are repeated with backoff for as long as the peer is wanted. */
export class Dialer {
  readonly #options: DialsOptions;
  readonly #attempts = new Map<PeerId, Attempts>();
  readonly #connecting = new Set<PeerId>();
  #isSlow = false;

  constructor(options: DialsOptions) {
    this.#options = options;
  }

  /** Dials those of the peers for which an attempt is due. The order is random, so that the members do not all dial the same ones. */
  want(peers: readonly PeerInfo[]): void {
    const { runtime } = this.#options.scope;
    const ordered = peers.length > CONNECTING_MAX ? sample(runtime, peers, peers.length) : peers;
    for (const peer of ordered) this.#dialIfDue(peer, runtime.now());
  }

  /** Returns the monotonic time of the next attempt for a wanted peer. It is infinite during a dial. */
  dueAtMs(peer: PeerId): number {
    const attempts = this.#attempts.get(peer);
    return attempts?.isDialling === true ? Number.POSITIVE_INFINITY : (attempts?.dueAtMs ?? 0);
  }

  /** The failures of the peer's former process do not count. */
  #dialIfDue({ peer, process }: PeerInfo, nowMs: number): void {
    const known = this.#attempts.get(peer);
    const attempts = known?.process === process ? known : this.#begin(peer, process, nowMs);
    if (attempts.isDialling || nowMs < attempts.dueAtMs || !this.#admit(peer)) return;
    attempts.isDialling = true;
    const { scope, settings } = this.#options;
    attempts.dueAtMs = nowMs + settings.retryBaseMs / 2 + attempts.backoff.next();
    scope.spawn('dial', (signal) => this.#dial(peer, attempts, signal));
  }

  #admit(peer: PeerId): boolean {
    const { transport, isVoter } = this.#options;
    if (this.#connecting.size >= (this.#isSlow ? 1 : CONNECTING_MAX))
      return isVoter(transport.local.peerId) || isVoter(peer);
    this.#connecting.add(peer);
    return true;
  }

  /** Resets the backoff after a bond with the peer was established, so that a lost bond is redialled at once. */
  succeeded(peer: PeerId): void {
    this.#attempts.get(peer)?.backoff.reset();
  }

  /** Forgets the attempts to all peers that are no longer wanted. */
  forget(isWanted: (peer: PeerId) => boolean): void {
    // The dial of a failed peer lasts until its time limit.
    for (const peer of this.#connecting) if (!isWanted(peer)) this.#connecting.delete(peer);
    for (const [peer, { isDialling }] of this.#attempts)
      if (!isDialling && !isWanted(peer)) this.#attempts.delete(peer);
  }

  #begin(peer: PeerId, process: Attempts['process'], nowMs: number): Attempts {
    const { transport, scope, settings } = this.#options;
    const initialDelayMs =
      transport.local.peerId < peer ? 0 : INITIAL_DELAY_MS * (0.5 + scope.runtime.random());
    const { retryBaseMs: baseMs, retryMaxMs: maxMs } = settings;
    const backoff = createBackoff(scope.runtime, { baseMs, maxMs });
    const attempts = { process, backoff, dueAtMs: nowMs + initialDelayMs, isDialling: false };
    this.#attempts.set(peer, attempts);
    return attempts;
  }

  async #dial(peer: PeerId, attempts: Attempts, signal: AbortSignal): Promise<void> {
    const { transport, onDialled } = this.#options;
    const startMs = transport.runtime.now();
    // A failed attempt is repeated later. Discovery removes peers that are permanently unavailable.
    const link = await transport.open(peer, bondProtocol, { signal }).catch(() => undefined);
    attempts.isDialling = false;
    this.#connecting.delete(peer);
    if (link !== undefined) this.#isSlow = transport.runtime.now() - startMs > SLOW_DIAL_MS;
    onDialled(link);
  }
}
