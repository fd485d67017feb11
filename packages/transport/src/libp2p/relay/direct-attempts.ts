import {
  abortable,
  type PeerId,
  type Scope,
  setNewest,
  type WaitOptions,
  withTimeout,
} from '@mosaik/primitives';
import type { DirectObstacle } from '../../transport.ts';
import type { Connections } from '../connections/connections.ts';

/** Time after a failure in which no further attempt is made to connect directly to the same peer. */
const RETRY_AFTER_MS = 600_000;
/** Maximum number of peers whose failures are remembered. */
const MAX_FAILED = 1_000;

interface DirectAttemptsOptions {
  readonly scope: Scope;
  readonly members: Pick<Connections, 'connections'>;
  readonly timeoutMs: number;
}

/** Connects directly to a peer. Resolves with the reason if this is impossible, and rejects if the reason is unknown or temporary. */
type ConnectDirectly = (signal: AbortSignal) => Promise<DirectObstacle | undefined>;

/**
 * Attempts to replace relayed connections by direct ones, with one attempt per peer at a time. An attempt continues when its callers have stopped
 * waiting. Otherwise, callers with short timeouts, such as probes, would interrupt each of them.
 */
export class DirectAttempts {
  readonly #options: DirectAttemptsOptions;
  readonly #running = new Map<PeerId, Promise<void>>();
  /** The last failure for each peer. */
  readonly #failed = new Map<PeerId, { readonly atMs: number; readonly obstacle: DirectObstacle }>();

  constructor(options: DirectAttemptsOptions) {
    this.#options = options;
  }

  /** Why a recent attempt has failed. Undefined if none has. */
  obstacleTo(peer: PeerId): DirectObstacle | undefined {
    const { atMs = Number.NEGATIVE_INFINITY, obstacle } = this.#failed.get(peer) ?? {};
    return this.#options.scope.runtime.now() - atMs < RETRY_AFTER_MS ? obstacle : undefined;
  }

  /** Starts an attempt. Returns false if one has failed recently, or is running and is not replaced. */
  start(
    peer: PeerId,
    connect: ConnectDirectly,
    { replaces = false }: { readonly replaces?: boolean } = {},
  ): boolean {
    if ((this.#running.has(peer) && !replaces) || this.obstacleTo(peer) !== undefined) return false;
    const attempt = this.#run(peer, connect)
      .catch(() => {})
      .finally(() => {
        if (this.#running.get(peer) === attempt) this.#running.delete(peer);
      });
    this.#running.set(peer, attempt);
    return true;
  }

  /** Waits until no attempt to connect to a peer is running. */
  async ended(peer: PeerId, options: WaitOptions): Promise<void> {
    for (let attempt = this.#running.get(peer); attempt !== undefined; attempt = this.#running.get(peer))
      await abortable(attempt, 'connecting directly', options);
  }

  #run(peer: PeerId, connect: ConnectDirectly): Promise<void> {
    const { scope, members, timeoutMs } = this.#options;
    const limit = { what: 'connecting directly', timeoutMs, signal: scope.signal };
    return withTimeout(scope.runtime, limit, async (signal) => {
      const obstacle = await connect(signal);
      if (obstacle !== undefined)
        return setNewest(this.#failed, peer, { atMs: scope.runtime.now(), obstacle }, MAX_FAILED);
      const isDirect = (live: Connections['connections']['value']): boolean =>
        live.has(peer) && live.get(peer)?.relay === undefined;
      await members.connections.until(isDirect, { signal });
    });
  }
}
