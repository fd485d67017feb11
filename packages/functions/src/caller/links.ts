import { type PeerId, type Scope, toError, type WaitOptions } from '@mosaik/primitives';
import type { Link } from '@mosaik/transport';
import type { CallBudgets } from '../budgets.ts';
import { encodeFrame, Kind } from '../link/frame.ts';
import { Multiplexer } from '../link/multiplexer.ts';

/** Interval at which links without calls since the last check are closed. They would otherwise keep their connections open. */
const IDLE_MS = 60_000;
/** A link that fails to open sooner costs a call little time, so its peer does not count as unreachable. In ms. */
const SLOW_FAILURE_MS = 1_000;

interface CallLinksOptions {
  readonly scope: Scope;
  readonly budgets: CallBudgets;
  readonly open: (peer: PeerId, options: WaitOptions) => Promise<Link<Uint8Array>>;
  /** Whether a peer is in the catalog. */
  readonly isKnown: (peer: PeerId) => boolean;
  /** The signed catalog entry of this node. */
  readonly signedMe: () => Uint8Array;
}

interface CallLink {
  readonly multiplexer: Multiplexer;
  readonly closing: AbortController;
  /** The entry that was sent last. */
  entry: Uint8Array | undefined;
  /** Whether a call was made since links were last checked for use. */
  isUsed: boolean;
}

/** Links to the handlers of this node's calls: one for each peer, opened by the first call. */
export class CallLinks {
  readonly #options: CallLinksOptions;
  readonly #links = new Map<PeerId, CallLink>();
  readonly #unreachable = new Set<PeerId>();

  constructor(options: CallLinksOptions) {
    this.#options = options;
    options.scope.every(IDLE_MS, () => {
      this.#closeIdle();
      this.#retryUnreachable();
    });
  }

  /** Number of calls that a peer has not answered yet. */
  inFlight(peer: PeerId): number {
    return this.#links.get(peer)?.multiplexer.size ?? 0;
  }

  /** Returns the calls on the link to a peer. Opens the link if necessary; the calls then wait for it. */
  to(peer: PeerId): Multiplexer {
    const link = this.#links.get(peer) ?? this.#open(peer);
    link.isUsed = true;
    const entry = this.#options.signedMe();
    // The handler decides on the basis of this node's entry, and may not have received its newest version yet.
    if (entry !== link.entry) void link.multiplexer.sendFirst(encodeFrame(Kind.Entry, 0, entry));
    link.entry = entry;
    return link.multiplexer;
  }

  /**
   * Leaves out the peers whose last link has failed to open after a long wait, unless no other is left. Opens those links again in the background.
   * Otherwise a call would have to find out whether such a peer is reachable again.
   */
  reachable<Handler extends { readonly peer: PeerId }>(handlers: readonly Handler[]): readonly Handler[] {
    if (this.#unreachable.size === 0) return handlers;
    const reachable = handlers.filter(({ peer }) => {
      if (this.#unreachable.has(peer) && !this.#links.has(peer)) this.#open(peer);
      return !this.#unreachable.has(peer);
    });
    return reachable.length > 0 ? reachable : handlers;
  }

  #open(peer: PeerId): CallLink {
    const multiplexer = new Multiplexer(this.#options.scope.runtime, this.#options.budgets, () => undefined);
    const link: CallLink = { multiplexer, closing: new AbortController(), entry: undefined, isUsed: true };
    this.#links.set(peer, link);
    this.#options.scope.spawn('calls', async (closed) => {
      const signal = AbortSignal.any([closed, link.closing.signal]);
      const reason = await this.#run(peer, multiplexer, signal);
      // Removed first, because the calls may be repeated at once.
      if (this.#links.get(peer) === link) this.#links.delete(peer);
      await multiplexer.lose(reason);
    });
    return link;
  }

  async #run(peer: PeerId, multiplexer: Multiplexer, signal: AbortSignal): Promise<string> {
    try {
      return await multiplexer.run(await this.#openLink(peer, signal), { signal });
    } catch (thrown) {
      return toError(thrown).message;
    }
  }

  async #openLink(peer: PeerId, signal: AbortSignal): Promise<Link<Uint8Array>> {
    const { scope, open } = this.#options;
    const startedAtMs = scope.runtime.now();
    try {
      const link = await open(peer, { signal });
      this.#unreachable.delete(peer);
      return link;
    } catch (thrown) {
      if (scope.runtime.now() - startedAtMs < SLOW_FAILURE_MS) this.#unreachable.delete(peer);
      else this.#unreachable.add(peer);
      throw thrown;
    }
  }

  /** A peer may become reachable while no call is made. It would otherwise get no part of the next burst. */
  #retryUnreachable(): void {
    for (const peer of this.#unreachable) {
      if (!this.#options.isKnown(peer)) this.#unreachable.delete(peer);
      else if (!this.#links.has(peer)) this.#open(peer);
    }
  }

  #closeIdle(): void {
    for (const [peer, link] of this.#links) {
      if (link.multiplexer.size === 0 && !link.isUsed) {
        this.#links.delete(peer);
        link.closing.abort();
      }
      link.isUsed = false;
    }
  }
}
