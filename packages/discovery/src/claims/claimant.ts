import {
  inTurns,
  type PeerId,
  type Runtime,
  type Scope,
  safeListener,
  type UniqueId,
  withTimeout,
  yieldNow,
} from '@mosaik/primitives';
import { type Address, PeerUnreachableError, type Transport } from '@mosaik/transport';
import type { OwnEntry } from '../entry/own-entry.ts';
import type { Bootstrap } from '../overlay/bootstrap.ts';
import type { Arbiter, Redirect } from './arbiter.ts';
import type { Claim, ClaimOptions, ClaimState } from './claims.ts';
import { type ClaimReply, type ClaimRequest, claimProtocol, MAX_KEYS } from './messages.ts';

/** Number of answers that are applied in one turn of the event loop. Founding a collection takes more than a millisecond at first. */
export const ANSWERS_PER_TURN = 8;

/** Initial interval in ms between requests while a claim waits. It grows up to {@link SLOW_MS}. */
const FAST_MS = 100;
const SLOW_MS = 1_000;
/** Longest interval in ms while all claims are free, and this node is not ready for any. It may be one of hundreds of readers that wait for a writer. */
const UNREADY_MS = 60_000;
/** Delay in ms before a change during a running request is sent. */
const SOON_MS = 10;
const GROWTH = 1.3;
const REQUEST_TIMEOUT_MS = 3_000;
/** Maximum number of redirects to follow. */
const MAX_HOPS = 16;

interface ClaimantOptions {
  readonly scope: Scope;
  readonly transport: Transport;
  readonly arbiter: Arbiter;
  /** Whether a peer is in the catalog, and its entry lists a key. */
  readonly isHeldBy: (peer: PeerId, key: UniqueId) => boolean;
  readonly bootstrap: Pick<Bootstrap, 'isBackingOff'>;
  /** Identifies this process, as in its entry. */
  readonly process: number;
  /** Returns a time between those of this node's last entry and of its next one. */
  readonly nextMs: () => number;
  /** The content of this node's entry. */
  readonly own: Pick<OwnEntry, 'hold' | 'drop'>;
  /** Called when that content has changed. */
  readonly changed: () => void;
}

type Mode = 'idle' | 'seeking' | 'granted' | 'kept';

/** The final answer to a request, after all redirects. */
type FinalAnswer = Exclude<ClaimReply, { kind: 'redirect' }> | Extract<ClaimState, { kind: 'unreachable' }>;

/** Sends the claims of this node to the arbiter, all in one request, and repeats this while any of them waits. */
export class Claimant {
  readonly #options: ClaimantOptions;
  readonly #runtime: Runtime;
  readonly #claims = new Map<UniqueId, OwnClaim>();
  readonly #returned = new Set<UniqueId>();
  #isRunning = false;
  #isAwaited = false;
  #pauseMs = FAST_MS;
  #pause: { cancel(): void } | undefined;

  constructor(options: ClaimantOptions) {
    this.#options = options;
    this.#runtime = options.scope.runtime;
    options.scope.onClose(() => {
      for (const claim of this.#claims.values()) claim.options.onClose?.();
    });
  }

  /** Creates a claim, which replaces an earlier one with the same key. */
  claim(options: ClaimOptions): Claim {
    const claim = new OwnClaim(options, this);
    this.#claims.set(options.key, claim);
    if (this.#options.scope.isClosing) queueMicrotask(() => options.onClose?.());
    return claim;
  }

  /** Sends a request at once. */
  poke(): void {
    this.#pauseMs = FAST_MS;
    this.#pause?.cancel();
    if (this.#isRunning) this.#isAwaited = true;
    else this.#run();
  }

  keep({ key, isDurable }: ClaimOptions): void {
    this.#returned.delete(key);
    this.#options.own.hold({ key, isDurable });
    this.#options.changed();
  }

  leave({ key }: ClaimOptions, mode: Mode): void {
    if (mode === 'kept' && this.#options.own.drop(key)) this.#options.changed();
    if (mode !== 'granted' && mode !== 'seeking') return;
    // The arbiter may have granted the right in an answer that has not arrived yet.
    this.#returned.add(key);
    this.poke();
  }

  end(claim: OwnClaim): void {
    if (this.#claims.get(claim.options.key) === claim) this.#claims.delete(claim.options.key);
  }

  #run(): void {
    const { scope } = this.#options;
    const waiting = [...this.#claims.values()].filter(({ mode }) => mode === 'seeking');
    const seeking = waiting.slice(0, MAX_KEYS);
    const returned = [...this.#returned].slice(0, MAX_KEYS);
    if (scope.isClosing || seeking.length + returned.length === 0) return;
    if (returned.length === 0 && waiting.every((claim) => this.#isStillHeld(claim))) {
      this.#runAfter(SLOW_MS);
      return;
    }
    this.#isRunning = true;
    for (const key of returned) this.#returned.delete(key);
    scope.spawn('claims', async (signal) => {
      const reply = await this.#ask(seeking, returned, signal);
      this.#isRunning = false;
      const isIdle = ({ isReady, state }: OwnClaim): boolean => !isReady && state.kind === 'free';
      const longestMs = this.#returned.size === 0 && waiting.every(isIdle) ? UNREADY_MS : SLOW_MS;
      const waitMs = this.#isAwaited ? SOON_MS : 'waitMs' in reply ? reply.waitMs : longestMs;
      this.#isAwaited = false;
      this.#runAfter(Math.min(this.#pauseMs, waitMs));
      this.#pauseMs = Math.min(longestMs, GROWTH * this.#pauseMs);
    });
  }

  /** Schedules the next request. A closure inside `#run` would retain its claims, and with them the states of closed groups. */
  #runAfter(delayMs: number): void {
    this.#pause = this.#options.scope.after(delayMs, () => this.#run());
  }

  /** Whether the catalog confirms the last answer to a claim, so that the arbiter would only repeat it. */
  #isStillHeld({ state, options }: OwnClaim): boolean {
    return state.kind === 'held' && state.by.every((peer) => this.#options.isHeldBy(peer, options.key));
  }

  async #ask(
    seeking: readonly OwnClaim[],
    returned: readonly UniqueId[],
    signal: AbortSignal,
  ): Promise<FinalAnswer> {
    const request: ClaimRequest = {
      kind: 'request',
      process: this.#options.process,
      atMs: this.#options.nextMs(),
      isDesignated: false,
      inquiries: seeking.map(({ options, isReady, isNew }) => ({
        key: options.key,
        isReady,
        isNew,
        isDurable: options.isDurable,
        ignoresAway: options.ignoresAway ?? false,
      })),
      returned,
    };
    const reply = await this.#follow(request, signal);
    if (reply.kind === 'unreachable')
      for (const key of returned) if (this.#claims.get(key)?.mode !== 'kept') this.#returned.add(key);
    // If this node is the arbiter, it has just decided all claims in this turn.
    if (seeking.length > ANSWERS_PER_TURN) await yieldNow(this.#runtime);
    // Each granted claim founds a group. For a claim, a later turn is the same as a slower answer.
    await inTurns(
      this.#runtime,
      seeking.entries(),
      ([place, claim]) => this.#answer(claim, reply.kind === 'answers' ? reply.answers[place] : reply),
      { perTurn: ANSWERS_PER_TURN },
    );
    return reply;
  }

  #answer(claim: OwnClaim, state: ClaimState | undefined): void {
    if (state !== undefined) claim.answered(state);
    // The next request begins with the claims that did not fit into this one.
    const { key } = claim.options;
    if (this.#claims.get(key) !== claim) return;
    this.#claims.delete(key);
    this.#claims.set(key, claim);
  }

  /** Follows redirects to the arbiter. If they lead in a circle, the node at the smallest address in the circle decides. */
  async #follow(request: ClaimRequest, signal: AbortSignal): Promise<FinalAnswer> {
    const path = new Map<Address, PeerId>();
    const { arbiter, transport } = this.#options;
    let reply = await arbiter.reply(transport.local.peerId, request);
    /** The node that sent the redirect; undefined for this node. */
    let previousPeer: PeerId | undefined;
    while (reply.kind === 'redirect') {
      const { address } = reply;
      if (path.size > MAX_HOPS) return { kind: 'unreachable', address };
      try {
        const designated = designatedOf(path, address);
        // A browser cannot dial TCP, so it finds the arbiter among its bootstrap peers. Two nodes can list the same
        // address. A peer that was found this way therefore stays out of `path`, and is never designated.
        const listedBy = (previousPeer ?? reply.peer) ? undefined : arbiter.bootstrapPeerWith(address);
        const peer = designated ?? listedBy ?? (await this.#connect(reply, previousPeer, signal));
        if (listedBy === undefined) path.set(address, peer);
        previousPeer = peer;
        reply = await this.#request(peer, { ...request, isDesignated: designated !== undefined }, signal);
      } catch {
        return { kind: 'unreachable', address };
      }
    }
    return reply;
  }

  async #connect(
    { address, peer }: Redirect,
    previousPeer: PeerId | undefined,
    signal: AbortSignal,
  ): Promise<PeerId> {
    const { transport, arbiter, bootstrap } = this.#options;
    const claimedBy = arbiter.isGiven(address) ? undefined : (previousPeer ?? peer);
    if (peer !== undefined && (peer === transport.local.peerId || transport.connections.value.has(peer)))
      return peer;
    if (bootstrap.isBackingOff(address)) throw new PeerUnreachableError(address, [address]);
    const options = { what: 'connecting to the arbiter', timeoutMs: REQUEST_TIMEOUT_MS, signal };
    const connecting = withTimeout(this.#runtime, options, (until) =>
      transport.connect(address, { signal: until, claimedBy }),
    );
    return connecting.catch((error: Error) => {
      // The address may be valid only for the node that sent it. The catalog may have other addresses of this peer.
      if (peer === undefined) throw error;
      return peer;
    });
  }

  async #request(peer: PeerId, request: ClaimRequest, signal: AbortSignal): Promise<ClaimReply> {
    const { transport, arbiter } = this.#options;
    if (peer === transport.local.peerId) return arbiter.reply(peer, request);
    const options = { what: 'a claim', timeoutMs: REQUEST_TIMEOUT_MS, signal };
    return withTimeout(this.#runtime, options, async (until) => {
      const link = await transport.open(peer, claimProtocol, { signal: until });
      try {
        await link.send(request, { signal: until });
        const reply = await link.receive({ signal: until });
        if (reply === undefined || reply.kind === 'request') throw new Error('no answer to a claim');
        return reply;
      } finally {
        void link.close();
      }
    });
  }
}

/** If redirects have led back to an address, returns the node at the smallest address of the circle. */
function designatedOf(path: ReadonlyMap<Address, PeerId>, address: Address): PeerId | undefined {
  if (!path.has(address)) return undefined;
  const addresses = [...path.keys()];
  const [smallest] = addresses.slice(addresses.indexOf(address)).sort();
  return path.get(smallest as Address);
}

class OwnClaim implements Claim {
  readonly options: ClaimOptions;
  readonly #claimant: Claimant;
  readonly #onChange: () => void;
  /** Whether this node has created what it keeps. */
  #wasGranted = false;
  mode: Mode = 'idle';
  isReady = false;
  isNew = false;
  state: ClaimState = { kind: 'asking' };

  constructor(options: ClaimOptions, claimant: Claimant) {
    this.options = options;
    this.#claimant = claimant;
    this.#onChange = safeListener(options.onChange);
  }

  seek(isReady: boolean, isNew = false): void {
    const isSame = this.isReady === isReady && this.isNew === isNew;
    if (this.mode === 'granted' || (this.mode === 'seeking' && isSame)) return;
    if (this.mode === 'kept') this.#claimant.leave(this.options, this.mode);
    this.mode = 'seeking';
    this.isReady = isReady;
    this.isNew = isNew;
    this.#claimant.poke();
  }

  keep(): void {
    if (this.mode === 'kept') return;
    this.#wasGranted = this.mode === 'granted';
    this.mode = 'kept';
    // The grant is consumed. If the log is lost later, the earlier answer must not permit a second founding.
    this.state = { kind: 'asking' };
    this.#claimant.keep(this.options);
  }

  giveUp(): void {
    const { mode } = this;
    this.mode = 'idle';
    this.state = { kind: 'asking' };
    this.#claimant.leave(this.options, mode);
    // The arbiter may have received no entry that lists the key. The right would then stay valid until this process ends.
    if (mode === 'kept' && this.#wasGranted && !this.options.isDurable)
      this.#claimant.leave(this.options, 'granted');
  }

  /** Applies the answer of the arbiter, or the fact that it cannot be reached. */
  answered(state: ClaimState): void {
    if (this.mode !== 'seeking') return;
    if (state.kind === 'granted') {
      // The request was sent before this node withdrew its readiness.
      if (!this.isReady) {
        this.#claimant.leave(this.options, 'granted');
        return;
      }
      this.mode = 'granted';
    }
    this.state = state;
    this.#onChange();
  }

  [Symbol.dispose](): void {
    this.giveUp();
    this.#claimant.end(this);
  }
}
