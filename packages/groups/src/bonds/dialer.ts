import type { PeerInfo } from '@mosaik/discovery';
import { type Backoff, createBackoff, type PeerId, type Scope } from '@mosaik/primitives';
import type { Link, Transport } from '@mosaik/transport';
import type { BondSettings } from './options.ts';
import { bondProtocol } from './protocol.ts';

/** Average time for which the node with the larger id waits for the other one to dial, in ms. It makes simultaneous dials rare. */
const INITIAL_DELAY_MS = 150;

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
  readonly onLink: (link: Link<Uint8Array>) => void;
}

/** Opens links to peers. Failed attempts are repeated with backoff for as long as the peer is wanted. */
export class Dialer {
  readonly #options: DialsOptions;
  readonly #attempts = new Map<PeerId, Attempts>();

  constructor(options: DialsOptions) {
    this.#options = options;
  }

  /** Dials a peer if an attempt is due. The failures of its former process do not count. */
  want({ peer, process }: PeerInfo, nowMs: number): void {
    const known = this.#attempts.get(peer);
    const attempts = known?.process === process ? known : this.#begin(peer, process, nowMs);
    if (attempts.isDialling || nowMs < attempts.dueAtMs) return;
    attempts.isDialling = true;
    const { scope, settings } = this.#options;
    attempts.dueAtMs = nowMs + settings.retryBaseMs / 2 + attempts.backoff.next();
    scope.spawn('dial', (signal) => this.#dial(peer, attempts, signal));
  }

  /** Resets the backoff after a bond with the peer was established, so that a lost bond is redialled at once. */
  succeeded(peer: PeerId): void {
    this.#attempts.get(peer)?.backoff.reset();
  }

  /** Forgets the attempts to all peers that are no longer wanted. */
  forget(isWanted: (peer: PeerId) => boolean): void {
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
    const { transport, onLink } = this.#options;
    // A failed attempt is repeated later. Discovery removes peers that are permanently unavailable.
    const link = await transport.open(peer, bondProtocol, { signal }).catch(() => undefined);
    attempts.isDialling = false;
    if (link !== undefined) onLink(link);
  }
}
