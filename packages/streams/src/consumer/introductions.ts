import type { Discovery } from '@mosaik/discovery';
import { type PeerId, setNewest } from '@mosaik/primitives';
import type { Link } from '@mosaik/transport';

const NO_ENTRY = new Uint8Array();
/** Maximum number of refusing peers that are remembered. A forgotten one receives the entry again. */
const PEERS_MAX = 16_384;

/**
 * Decides which requests for subscriptions contain the catalog entry of this node. A producer needs it if gossip is slower than the request,
 * but the entry of a node with thousands of streams has 64 KiB.
 */
export class Introductions {
  readonly #discovery: Discovery;
  readonly #sharedLinkOf: (link: Link<Uint8Array>) => object | undefined;
  /** The entry that was last sent on each shared link. */
  readonly #sent = new WeakMap<object, Uint8Array>();
  /** The peers that have refused a request with an entry, and therefore have it. */
  readonly #refusedBy = new WeakMap<Uint8Array, Map<PeerId, true>>();

  constructor(discovery: Discovery, sharedLinkOf: (link: Link<Uint8Array>) => object | undefined) {
    this.#discovery = discovery;
    this.#sharedLinkOf = sharedLinkOf;
  }

  /**
   * Returns the entry for a request, or no bytes. A shared link only exists after other links have introduced this node, so only requests
   * after a refusal need the entry there.
   */
  entryFor(link: Link<Uint8Array>, wasRefused: boolean): Uint8Array {
    const { me, signedMe } = this.#discovery;
    const shared = this.#sharedLinkOf(link);
    const isKnown = wasRefused ? this.#refusedBy.get(signedMe)?.has(link.peer) : shared !== undefined;
    if (isKnown === true || link.peer === me.peer) return NO_ENTRY;
    // A separate link can overtake the entry on another one.
    if (shared === undefined) return signedMe;
    if (this.#sent.get(shared) === signedMe) return NO_ENTRY;
    this.#sent.set(shared, signedMe);
    return signedMe;
  }

  /** Records that a peer has refused a request that contained a result of {@link Introductions.entryFor}. */
  refused(peer: PeerId, entry: Uint8Array): void {
    if (entry.length === 0) return;
    const peers = this.#refusedBy.get(entry) ?? new Map<PeerId, true>();
    this.#refusedBy.set(entry, peers);
    setNewest(peers, peer, true, PEERS_MAX);
  }

  /** Records that the peer of a link has reported that it lacks the entry. */
  unknown(link: Link<Uint8Array>): void {
    this.#refusedBy.get(this.#discovery.signedMe)?.delete(link.peer);
    this.#sent.delete(this.#sharedLinkOf(link) ?? link);
  }
}
