import { abortable, type Runtime } from '@mosaik/primitives';
import type { Link } from '@mosaik/transport';

/** Time after which a peer receives the same entry again, in case it has removed this node from its catalog. */
const VALID_MS = 5_000;
/** Replaces this node's catalog entry in a request to a peer that has it. */
export const NO_ENTRY: Uint8Array = new Uint8Array(0);

interface IntroductionsOptions {
  readonly runtime: Runtime;
  /** Returns the shared link of which a link is a part, if there is one. */
  readonly sharedLinkOf: (link: Link<Uint8Array>) => object | undefined;
  readonly signedMe: () => Uint8Array;
}

/** Sends a request with an entry, which may be empty. Calls `onRead` if the answer shows that the peer has read the entry. */
export type IntroducedRequest<T> = (entry: Uint8Array, onRead: () => void) => Promise<T>;

/** What the peer of a shared link knows about this node. */
interface Acquaintance {
  /** Number of requests so far that contained an entry. */
  sent: number;
  /** The last of these requests whose entry the peer has read. */
  read: { readonly number: number; readonly entry: Uint8Array; readonly atMs: number } | undefined;
  /** Resolves when the current one of these requests has ended. */
  pending: Promise<unknown> | undefined;
}

/**
 * Decides which requests contain this node's catalog entry. A replica admits readers by their entries, and gossip may be slower than a request.
 * But the entry of a node with thousands of views has 64 KiB. On a shared link, one request therefore contains it, and the others wait for its
 * answer.
 */
export class Introductions {
  readonly #options: IntroductionsOptions;
  readonly #bySharedLink = new WeakMap<object, Acquaintance>();

  constructor(options: IntroductionsOptions) {
    this.#options = options;
  }

  async run<T>(link: Link<Uint8Array>, request: IntroducedRequest<T>, signal: AbortSignal): Promise<T> {
    const { runtime, sharedLinkOf, signedMe } = this.#options;
    const entry = signedMe();
    const shared = sharedLinkOf(link);
    if (shared === undefined) return await request(entry, () => {});
    const peer = this.#bySharedLink.get(shared) ?? { sent: 0, read: undefined, pending: undefined };
    this.#bySharedLink.set(shared, peer);
    const sentBefore = peer.sent;
    // A request that was sent later had the same entry or a newer one.
    const isKnown = ({ read }: Acquaintance): boolean =>
      read !== undefined &&
      (read.number > sentBefore || (read.entry === entry && runtime.now() - read.atMs < VALID_MS));
    while (!isKnown(peer)) {
      if (peer.pending === undefined) return await this.#introduce(peer, request);
      await abortable(peer.pending, 'waiting for another request', { signal });
    }
    return await request(NO_ENTRY, () => {});
  }

  #introduce<T>(peer: Acquaintance, request: IntroducedRequest<T>): Promise<T> {
    const { runtime, signedMe } = this.#options;
    const [number, entry] = [++peer.sent, signedMe()];
    const answer = request(entry, () => {
      peer.read = { number, entry, atMs: runtime.now() };
    });
    const end = (): void => {
      peer.pending = undefined;
    };
    peer.pending = answer.then(end, end);
    return answer;
  }
}
