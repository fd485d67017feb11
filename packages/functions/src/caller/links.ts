import type { PeerId, Scope, WaitOptions } from '@mosaik/primitives';
import { toError } from '@mosaik/primitives';
import type { Link } from '@mosaik/transport';
import type { CallBudgets } from '../budgets.ts';
import { encodeFrame, Kind } from '../link/frame.ts';
import { Multiplexer } from '../link/multiplexer.ts';

/** Interval at which links without calls since the last check are closed. They would otherwise keep their connections open. */
const IDLE_MS = 60_000;

interface CallLinksOptions {
  readonly scope: Scope;
  readonly budgets: CallBudgets;
  readonly open: (peer: PeerId, options: WaitOptions) => Promise<Link<Uint8Array>>;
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

  constructor(options: CallLinksOptions) {
    this.#options = options;
    options.scope.every(IDLE_MS, () => this.#closeIdle());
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
      return await multiplexer.run(await this.#options.open(peer, { signal }), { signal });
    } catch (thrown) {
      return toError(thrown).message;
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
