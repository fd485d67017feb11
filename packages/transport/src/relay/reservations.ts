import {
  createLog,
  onAbort,
  type PeerId,
  type Scope,
  shortId,
  toError,
  withTimeout,
} from '@mosaik/primitives';
import { LinkEndedError } from '../errors.ts';
import type { Link } from '../link/link.ts';
import type { Transport } from '../transport.ts';
import { type DialBack, encodeRequest, relayProtocol } from './protocol.ts';

/** Number of relays that a node uses. The second one keeps it reachable when the first one fails. */
const RELAYS = 2;
const ANSWER_TIMEOUT_MS = 5_000;
/** Time after which a peer that has refused is tried again. */
const RETRY_MS = 60_000;
/** The same after any other failure. Usually the connection was about to end. */
const RETRY_FAILED_MS = 2_000;

const log = createLog('transport:relay');

type ReservationState = 'requested' | 'reserved' | 'refused';

interface ReservationsOptions {
  readonly scope: Scope;
  readonly transport: Pick<Transport, 'open' | 'connections'>;
  /** Called when the relays have changed. */
  readonly onChange: (relays: readonly PeerId[]) => void;
  /** Returns the local port of the connection to a relay. */
  readonly localPortTo?: (relay: PeerId) => number | undefined;
  /** Returns the request to a relay to connect to this node. Undefined if it would fail. */
  readonly dialBackOf?: (relay: PeerId) => DialBack | undefined;
}

/**
 * Keeps a node reachable to which other nodes cannot connect. Two of the peers that it has dialled become its relays, because other nodes
 * can presumably dial them, too. Closing the scope ends the use of relays.
 *
 * A link to each relay stays open. It keeps the connection in use, so neither side closes it as superfluous. The link is idle, because
 * discovery detects when the relay fails.
 */
export class Reservations {
  readonly #options: ReservationsOptions;
  readonly #peers = new Map<PeerId, ReservationState>();

  constructor(options: ReservationsOptions) {
    this.#options = options;
    const { scope, transport } = options;
    scope.onClose(transport.connections.subscribe(() => this.#review()));
    this.#review();
  }

  #review(): void {
    const { scope, transport } = this.#options;
    for (const { peer, direction, relay } of transport.connections.value.values()) {
      if (direction !== 'outbound' || relay !== undefined || this.#peers.has(peer)) continue;
      const used = [...this.#peers.values()].filter((state) => state !== 'refused');
      if (used.length >= RELAYS || scope.isClosing) return;
      this.#reserve(peer);
    }
  }

  #reserve(peer: PeerId): void {
    const { scope, transport } = this.#options;
    this.#set(peer, 'requested');
    scope.spawn('reservation', async (signal) => {
      try {
        const link = await this.#request(peer, signal);
        link.setIdle(true);
        this.#set(peer, 'reserved');
        const stopListening = onAbort(signal, () => void link.close());
        await link.ended;
        stopListening();
        this.#set(peer, undefined);
      } catch (thrown) {
        log('%s is not a relay: %s', shortId(peer), toError(thrown).message);
        // After a lost connection, the relay can be used again when it reconnects.
        const isConnected = transport.connections.value.has(peer);
        this.#set(peer, isConnected ? 'refused' : undefined);
        const hasRefused = thrown instanceof LinkEndedError && thrown.end.kind === 'closed';
        if (isConnected) scope.after(hasRefused ? RETRY_MS : RETRY_FAILED_MS, () => this.#retry(peer));
      }
      this.#review();
    });
  }

  async #request(peer: PeerId, signal: AbortSignal): Promise<Link<Uint8Array>> {
    const { scope, transport, dialBackOf, localPortTo } = this.#options;
    const link = await transport.open(peer, relayProtocol, { signal });
    const limit = { what: 'the answer of a relay', timeoutMs: ANSWER_TIMEOUT_MS, signal };
    try {
      const localPort = localPortTo?.(peer) ?? 0;
      await link.send(encodeRequest({ kind: 'reserve', localPort, dialBack: dialBackOf?.(peer) }));
      const answer = await withTimeout(scope.runtime, limit, (until) => link.receive({ signal: until }));
      if (answer === undefined) throw new LinkEndedError(await link.ended);
      return link;
    } catch (error) {
      link.abort('the relay has not answered');
      throw error;
    }
  }

  #retry(peer: PeerId): void {
    this.#set(peer, undefined);
    this.#review();
  }

  #set(peer: PeerId, state: ReservationState | undefined): void {
    if (state === undefined) this.#peers.delete(peer);
    else this.#peers.set(peer, state);
    const relays = [...this.#peers].filter(([, each]) => each === 'reserved').map(([relay]) => relay);
    this.#options.onChange(relays);
  }
}
