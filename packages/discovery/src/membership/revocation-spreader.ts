import {
  deriveId,
  equalBytes,
  InvalidArgumentError,
  idToBytes,
  jitter,
  type NetworkId,
  type PeerId,
  type Scope,
  withTimeout,
} from '@mosaik/primitives';
import {
  CloseCode,
  type Link,
  LinkEndedError,
  type MembershipProblem,
  type Revocation,
  type Transport,
} from '@mosaik/transport';
import { signatureKeyOf } from '../entry/signature-key.ts';
import { type RevocationMessage, revocationProtocol } from './messages.ts';

/** Maximum number of neighbours that have to confirm a revocation from the user. Gossip reaches the other nodes. */
const CONFIRMATIONS_MAX = 8;
const COMPARISON_TIMEOUT_MS = 5_000;

interface SpreaderOptions {
  readonly scope: Scope;
  readonly transport: Transport;
  /** Interval between comparisons with a random neighbour, in ms. */
  readonly intervalMs: number;
  /** Chooses the neighbour for a regular comparison. */
  readonly chooseNeighbour: () => PeerId | undefined;
  /** Returns the other nodes of the catalog. */
  readonly peers: () => readonly PeerId[];
  /** Sends a revocation to all nodes but its `source`. */
  readonly publish: (revocation: Uint8Array, source?: PeerId) => void;
  /** Called when the pass of a peer has expired or was revoked. */
  readonly onExpelled: (peer: PeerId, problem: MembershipProblem) => void;
}

/** A comparison by which a peer confirms revocations from the user. */
interface Confirmation {
  /** Whether it still waits for the previous one, and will therefore cover all current revocations. */
  isWaiting: boolean;
  readonly done: Promise<void>;
}

/**
 * Spreads revocations to all nodes. New ones are gossiped. Nodes also compare their revocations when they connect, and regularly with a
 * random neighbour, so a node that was offline or missed a message receives all of them.
 */
export class RevocationSpreader {
  readonly #options: SpreaderOptions;
  /** The last digest, and the revocations that it is of. For thousands of them, it takes longer than 50 ms. */
  #digested: { readonly revocations: readonly Revocation[]; readonly digest: Uint8Array } | undefined;
  /** Resolves when the last received list is applied. A comparison waits for it, so that it does not fetch the same list. */
  #applied: Promise<unknown> | undefined;
  /** The last unfinished confirmation of each peer. */
  readonly #confirmations = new Map<PeerId, Confirmation>();

  constructor(options: SpreaderOptions) {
    this.#options = options;
  }

  start(): void {
    const { scope, transport, intervalMs, onExpelled } = this.#options;
    if (!transport.membership.isRequired) return;
    const ended = transport.membership.onEnded(onExpelled);
    const accepted = transport.accept(revocationProtocol, (link) => this.#serve(link), { maxLinks: 4 });
    scope.onClose(() => {
      ended[Symbol.dispose]();
      accepted[Symbol.dispose]();
    });
    scope.every(
      () => jitter(scope.runtime, intervalMs),
      () => this.#compareWithSome(),
    );
  }

  /**
   * Applies a revocation from the user and spreads it.
   *
   * @returns the number of members that have confirmed it. A revoked node does not count, because it cannot pass the revocation on.
   * @throws {InvalidArgumentError} when no authority of the network has signed it.
   */
  async revoke(given: Uint8Array): Promise<number> {
    // The caller may reuse its memory.
    const revocation = given instanceof Uint8Array ? new Uint8Array(given) : given;
    const { transport } = this.#options;
    const outcome = await transport.membership.revoke(revocation);
    if (outcome === 'invalid' || outcome === 'foreign')
      throw new InvalidArgumentError(
        'revocation',
        'must be signed by an authority of this network',
        'another one',
      );
    this.#options.publish(revocation);
    const isMember = (peer: PeerId): boolean => transport.membership.hasValidPass(peer);
    const neighbours = [...transport.connections.value.keys()].filter(isMember).sort();
    const members = neighbours.length > 0 ? neighbours : this.#options.peers().filter(isMember);
    const compared = await Promise.allSettled(
      members.slice(0, CONFIRMATIONS_MAX).map((peer) => this.#confirm(peer)),
    );
    return compared.filter(({ status }) => status === 'fulfilled').length;
  }

  /** Resolves when a peer has all current revocations. Concurrent calls share a comparison, because the peer accepts only a few links. */
  #confirm(peer: PeerId): Promise<void> {
    const last = this.#confirmations.get(peer);
    if (last?.isWaiting === true) return last.done;
    const compare = async (): Promise<void> => {
      next.isWaiting = false;
      try {
        await this.#compare(peer, this.#options.scope.signal);
      } finally {
        if (this.#confirmations.get(peer) === next) this.#confirmations.delete(peer);
      }
    };
    const next: Confirmation = { isWaiting: true, done: Promise.allSettled([last?.done]).then(compare) };
    this.#confirmations.set(peer, next);
    return next.done;
  }

  /** Compares revocations with a peer in the background. The next comparison makes up for a failure. */
  compareWith(peer: PeerId): void {
    const { scope, transport } = this.#options;
    if (!transport.membership.isRequired || scope.isClosing) return;
    scope.spawn('revocations', (signal) => this.#compare(peer, signal).catch(() => {}));
  }

  #compareWithSome(): void {
    const peer = this.#options.chooseNeighbour();
    if (peer !== undefined) this.compareWith(peer);
  }

  /** Applies a revocation that another node has gossiped. Returns whether it is new. */
  async receive(revocation: Uint8Array): Promise<boolean> {
    const { membership } = this.#options.transport;
    return membership.isRequired && (await membership.revoke(revocation)) === 'new';
  }

  /** Compares revocations with a peer. Resolves when both sides have all revocations of either side. */
  async #compare(peer: PeerId, signal: AbortSignal): Promise<void> {
    const { transport } = this.#options;
    const limits = { what: 'comparing revocations', timeoutMs: COMPARISON_TIMEOUT_MS, signal };
    await this.#applied;
    await withTimeout(transport.runtime, limits, async (within) => {
      await using link = await transport.open(peer, revocationProtocol, { signal: within });
      await link.send({ kind: 'digest', digest: this.#digest() });
      const answer = await link.receive({ signal: within });
      if (answer?.kind !== 'revocations') return;
      await this.#take(answer.revocations, peer);
      await link.send({ kind: 'revocations', revocations: this.#missingIn(answer.revocations) });
      // The other side closes the link when it has applied them.
      await link.receive({ signal: within });
    });
  }

  async #serve(link: Link<RevocationMessage>): Promise<void> {
    try {
      await this.#answer(link);
    } catch (thrown) {
      if (!(thrown instanceof LinkEndedError) && !this.#options.scope.isClosing) throw thrown;
    }
  }

  async #answer(link: Link<RevocationMessage>): Promise<void> {
    const { signal } = this.#options.scope;
    const question = await link.receive({ signal });
    if (question?.kind !== 'digest') return void link.close(CloseCode.Malformed);
    await this.#applied;
    if (!equalBytes(question.digest, this.#digest())) {
      await link.send({ kind: 'revocations', revocations: this.#missingIn([]) });
      const answer = await link.receive({ signal });
      if (answer?.kind === 'revocations') await this.#take(answer.revocations, link.peer);
    }
    await link.close();
  }

  /** Applies a list, and makes further comparisons wait for it. */
  #take(revocations: readonly Uint8Array[], source: PeerId): Promise<void> {
    const applied = this.#apply(revocations, source);
    this.#applied = Promise.allSettled([applied]);
    return applied;
  }

  /** Applies received revocations. Stops at the first invalid one, because checking signatures takes time. */
  async #apply(revocations: readonly Uint8Array[], source: PeerId): Promise<void> {
    const { scope, transport, publish } = this.#options;
    for await (const [revocation, outcome] of transport.membership.revokeAll(revocations, scope)) {
      if (outcome === 'invalid') return;
      // Other neighbours may not have it either.
      if (outcome === 'new') publish(revocation, source);
    }
  }

  /** Those that expire last come first. A long list takes about a second to apply, and most of its passes have expired anyway. */
  #missingIn(known: readonly Uint8Array[]): readonly Uint8Array[] {
    const keys = new Set(known.map(signatureKeyOf));
    return this.#options.transport.membership.revocations.value
      .filter(({ bytes }) => keys.size === 0 || !keys.has(signatureKeyOf(bytes)))
      .sort((a, b) => b.expiresAtMs - a.expiresAtMs)
      .map(({ bytes }) => bytes);
  }

  #digest(): Uint8Array {
    const { membership, local } = this.#options.transport;
    const revocations = membership.revocations.value;
    if (this.#digested?.revocations !== revocations)
      this.#digested = { revocations, digest: digestOf(local.network, revocations) };
    return this.#digested.digest;
  }
}

/** Computes a hash that does not depend on the order of the revocations. */
function digestOf(network: NetworkId, revocations: readonly Revocation[]): Uint8Array {
  const items = revocations.map(({ authority, peer, serial }) => `${authority}${peer}${serial}`);
  return idToBytes(deriveId(network, 'revocations', ...items.sort()));
}
