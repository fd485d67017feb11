import { abortable, type PeerId, type Runtime } from '@mosaik/primitives';
import type { Link } from '@mosaik/transport';

/** Time after which a peer receives the same entry again, in case it has removed this node from its catalog. */
const VALID_MS = 5_000;
export const NO_ENTRY: Uint8Array = new Uint8Array(0);

interface IntroductionsOptions {
  readonly runtime: Runtime;
  readonly self: PeerId;
  /** Returns the shared link of which a link is a part, if there is one. */
  readonly sharedLinkOf: (link: Link<Uint8Array>) => object | undefined;
  readonly signedMe: () => Uint8Array;
  /** Sends an entry to a peer. Resolves when the peer has read it. */
  readonly introduce: (peer: PeerId, entry: Uint8Array) => Promise<void>;
}

/** The last entry that was sent to the peer of a shared link. */
interface Introduction {
  readonly entry: Uint8Array;
  readonly sentAtMs: number;
  readonly read: Promise<void>;
}

/**
 * Decides which requests contain this node's catalog entry. A replica admits readers by their entries, and gossip may be slower than a request.
 * But the entry of a node with thousands of views has 64 KiB. For all requests on a shared link, it is therefore sent once, before them.
 */
export class Introductions {
  readonly #options: IntroductionsOptions;
  readonly #bySharedLink = new WeakMap<object, Introduction>();

  constructor(options: IntroductionsOptions) {
    this.#options = options;
  }

  /** The current entry of this node. */
  get entry(): Uint8Array {
    return this.#options.signedMe();
  }

  /** Resolves to the entry for a request, which is empty if the peer has read it. */
  async entryFor(link: Link<Uint8Array>, signal: AbortSignal): Promise<Uint8Array> {
    const { self, sharedLinkOf, signedMe } = this.#options;
    if (link.peer === self) return NO_ENTRY;
    const shared = sharedLinkOf(link);
    if (shared === undefined) return signedMe();
    await abortable(this.#current(shared, link.peer).read, 'introducing this node', { signal });
    return NO_ENTRY;
  }

  #current(shared: object, peer: PeerId): Introduction {
    const { runtime, signedMe, introduce } = this.#options;
    const entry = signedMe();
    const last = this.#bySharedLink.get(shared);
    if (last?.entry === entry && runtime.now() - last.sentAtMs < VALID_MS) return last;
    const next = { entry, sentAtMs: runtime.now(), read: introduce(peer, entry) };
    this.#bySharedLink.set(shared, next);
    next.read.catch(() => {
      if (this.#bySharedLink.get(shared) === next) this.#bySharedLink.delete(shared);
    });
    return next;
  }
}
