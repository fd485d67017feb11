import { toError } from './errors.ts';
import type { Runtime } from './runtime/runtime.ts';

/** Number of pending requests to a peer that is near or slow. The second one saves the round trip after each answer. */
const WINDOW_MIN = 2;
/** Maximum number of pending requests to a distant peer. */
const WINDOW_MAX = 12;
/** A request is lost if the same peer has answered this number of later ones. */
const OVERTAKEN_MAX = 2;
/** Minimum time after which a piece is requested again, in ms. It is longer if answers take longer. */
const RETRY_MIN_MS = 2_000;
/**
 * A peer without pending requests repeats that of another peer earlier: after this multiple of its own slowest answer, and at least
 * {@link CHECK_MS}. Otherwise the fetch would wait for the pieces of its slowest peer.
 */
const IDLE_RETRY_FACTOR = 4;
/** Time without any answer after which a fetch ends, in ms. */
const STALLED_MS = 50_000;
/** The same time while large messages arrive, in ms. They may belong to other work, so it is limited, too. */
const STALLED_MAX_MS = 20 * STALLED_MS;
/** Time for which a peer counts as sending a large message after a part of it has arrived, in ms. */
const SENDING_MS = 10_000;
/** Interval at which the fetch looks for peers that have connected, and for pieces to request again, in ms. */
const CHECK_MS = 500;
/** Number of consecutive checks after which an unreachable peer is no longer waited for. */
const UNREACHABLE_MAX = 12;

/**
 * Result of a request. `complete`: the peer has sent the piece. `partial`: it has sent the beginning. `unfit`: it does not have the piece, or
 * sent a wrong one, and is no longer used. `unreachable`: it is not connected.
 */
export type Delivery = 'complete' | 'partial' | 'unfit' | 'unreachable';

/** Totals of the link on which the answers of a peer arrive. */
interface Traffic {
  readonly receivedMessages: number;
  readonly receivedBytes: number;
}

/** Options of {@link fetchInParallel}. */
export interface ParallelFetchOptions<Peer, Held> {
  readonly runtime: Runtime;
  readonly signal: AbortSignal;
  /** Number of pieces. They are requested in order. */
  readonly pieces: number;
  /** The peers that store the data. `has` receives `held`, such as the range of entries that a peer stores. */
  readonly holders: readonly (readonly [peer: Peer, held: Held])[];
  /** Returns all connected peers. `ask` is called for those that are not in `holders`. */
  readonly peers?: () => readonly Peer[];
  /** Requests the `held` value of a peer. Resolves with undefined if the peer stores none of the data. */
  readonly ask?: (peer: Peer) => Promise<Held | undefined>;
  /** A peer that is used only if the others send nothing. */
  readonly lastResort?: Peer;
  /** Whether a piece can be requested from a peer now. Default: all peers have all pieces. */
  readonly has?: (held: Held, piece: number) => boolean;
  /** Requests a piece and stores it. Can be called again for the same piece. If it rejects, the fetch fails. */
  readonly fetch: (peer: Peer, piece: number, held: Held) => Promise<Delivery>;
  /** Whether this node can reach no peer at all. The fetch then waits longer for its holders, because a new one could not use others. Default: never. */
  readonly isCutOff?: () => boolean;
  /** Monotonic time at which another fetch last received data, in ms. The answers may wait behind its data, so this fetch does not give up. Default: never. */
  readonly othersReceivedAtMs?: () => number;
  /** Shows whether a large message is arriving from a peer. On a slow connection, one answer can take minutes. */
  readonly trafficOf?: (peer: Peer) => Traffic | undefined;
  /** Whether the pieces are still needed. Default: always. */
  readonly isNeeded?: () => boolean;
}

/**
 * Fetches pieces of data from several peers at once. A piece that does not arrive is requested again, and the first answer counts, however late
 * it is. Returns whether all pieces have arrived. Otherwise no peer has delivered any for a while, or the fetch was aborted.
 *
 * @throws the error with which `fetch` has rejected.
 */
export async function fetchInParallel<Peer, Held>(
  options: ParallelFetchOptions<Peer, Held>,
): Promise<boolean> {
  return await new ParallelFetch(options).run();
}

interface PieceRequest {
  readonly piece: number;
  readonly sentAtMs: number;
  /** Number of requests to the peer that were pending when this one was sent, including itself. */
  readonly place: number;
  /** Whether another request for the piece was pending when this one was sent. */
  readonly isRepeated: boolean;
  /** Number of later requests to the same peer that were answered. */
  overtaken: number;
}

interface PieceHolder<Held> {
  readonly held: Held;
  /** Pending requests, the oldest first. */
  readonly requests: Set<PieceRequest>;
  /** Maximum number of pending requests. */
  window: number;
  /** Shortest time until an answer, in ms. */
  fastestMs: number;
  /** Longest time until an answer, in ms. Undefined before the first one. */
  slowestMs?: number;
  /** Number of consecutive requests that could not be sent. */
  unreachable: number;
  isUnfit: boolean;
  /** Whether the peer was unreachable since the last check. */
  isPaused: boolean;
  /** Its traffic at the last check. */
  traffic?: Traffic | undefined;
  /** Monotonic time until which it counts as sending a large message, in ms. */
  sendsUntilMs: number;
}

class ParallelFetch<Peer, Held> {
  readonly #options: ParallelFetchOptions<Peer, Held>;
  readonly #holders = new Map<Peer, PieceHolder<Held>>();
  readonly #asked = new Set<Peer>();
  readonly #missing: Set<number>;
  /** The latest request for each pending piece. */
  readonly #pending = new Map<number, PieceRequest>();
  /** Number of pending calls of `ask`. */
  #questions = 0;
  #slowestMs = 0;
  #answeredAtMs: number;
  #failure: Error | undefined;
  #changed = Promise.withResolvers<void>();

  constructor(options: ParallelFetchOptions<Peer, Held>) {
    this.#options = options;
    this.#missing = new Set(Array(options.pieces).keys());
    this.#answeredAtMs = options.runtime.now();
    for (const [peer, held] of options.holders) this.#add(peer, held);
  }

  async run(): Promise<boolean> {
    const { runtime, signal } = this.#options;
    const onAbort = (): void => this.#changed.resolve();
    signal.addEventListener('abort', onAbort);
    while (this.#goesOn()) {
      const timer = runtime.setTimer(CHECK_MS, () => {
        for (const [peer, holder] of this.#holders) this.#check(peer, holder);
        this.#changed.resolve();
      });
      await this.#changed.promise;
      timer.cancel();
      this.#changed = Promise.withResolvers();
    }
    signal.removeEventListener('abort', onAbort);
    if (this.#failure !== undefined) throw this.#failure;
    return this.#missing.size === 0;
  }

  #check(peer: Peer, holder: PieceHolder<Held>): void {
    const { runtime, trafficOf } = this.#options;
    const [before, now] = [holder.traffic, trafficOf?.(peer)];
    if (now?.receivedMessages === before?.receivedMessages && now?.receivedBytes !== before?.receivedBytes)
      holder.sendsUntilMs = runtime.now() + SENDING_MS;
    holder.traffic = now;
    holder.isPaused = false;
  }

  /** Whether the answers of a peer are arriving, or wait behind another large message. */
  #isSending({ requests, sendsUntilMs }: PieceHolder<Held>): boolean {
    return requests.size > 0 && this.#options.runtime.now() < sendsUntilMs;
  }

  /** Sends all requests that are possible now. Returns false if the fetch has ended. */
  #goesOn(): boolean {
    const { runtime, signal, isNeeded, peers, lastResort } = this.#options;
    this.#repeatIfQueued();
    const silentMs = runtime.now() - this.#answeredAtMs;
    const isOver = this.#missing.size === 0 || this.#failure !== undefined || signal.aborted;
    const isSlow = this.#holders.values().some((holder) => this.#isSending(holder));
    if (isOver || silentMs >= (isSlow ? STALLED_MAX_MS : STALLED_MS) || isNeeded?.() === false) return false;
    for (const peer of peers?.() ?? []) if (peer !== lastResort) this.#ask(peer);
    for (const [peer, holder] of this.#holders) this.#request(peer, holder);
    const isWaiting = this.#questions > 0 || [...this.#holders.values()].some(isInUse);
    if (lastResort === undefined || (isWaiting && silentMs < this.#retryMs)) return isWaiting;
    this.#ask(lastResort);
    return isWaiting || this.#questions > 0;
  }

  /** Instead of giving up, repeats the pending requests while other fetches receive data. A new fetch would start with the first piece. */
  #repeatIfQueued(): void {
    const { runtime, othersReceivedAtMs } = this.#options;
    const nowMs = runtime.now();
    if (othersReceivedAtMs === undefined || nowMs - this.#answeredAtMs < STALLED_MS) return;
    if (nowMs - othersReceivedAtMs() >= STALLED_MS / 2) return;
    this.#answeredAtMs = nowMs;
    for (const holder of this.#holders.values())
      for (const request of holder.requests) this.#end(holder, request);
  }

  get #retryMs(): number {
    return Math.max(RETRY_MIN_MS, 2 * this.#slowestMs);
  }

  #add(peer: Peer, held: Held): void {
    this.#asked.add(peer);
    this.#holders.set(peer, {
      held,
      requests: new Set(),
      window: WINDOW_MIN,
      fastestMs: Number.POSITIVE_INFINITY,
      unreachable: 0,
      isUnfit: false,
      isPaused: false,
      sendsUntilMs: Number.NEGATIVE_INFINITY,
    });
  }

  #ask(peer: Peer): void {
    const { ask } = this.#options;
    if (ask === undefined || this.#asked.has(peer)) return;
    this.#asked.add(peer);
    this.#questions++;
    void ask(peer).then((held) => {
      this.#questions--;
      if (held !== undefined) this.#add(peer, held);
      this.#changed.resolve();
    });
  }

  #request(peer: Peer, holder: PieceHolder<Held>): void {
    while (!holder.isUnfit && !holder.isPaused && holder.requests.size < holder.window) {
      const piece = this.#next(holder);
      if (piece === undefined) return;
      const request = {
        piece,
        sentAtMs: this.#options.runtime.now(),
        place: holder.requests.size + 1,
        isRepeated: this.#pending.has(piece),
        overtaken: 0,
      };
      holder.requests.add(request);
      this.#pending.set(piece, request);
      void this.#fetch(peer, holder, request);
    }
  }

  /** Returns the first piece that is not pending, or has been pending for too long. */
  #next(holder: PieceHolder<Held>): number | undefined {
    const { runtime, has } = this.#options;
    const { requests, slowestMs = Infinity } = holder;
    const idleRetryMs = requests.size > 0 ? Infinity : Math.max(CHECK_MS, IDLE_RETRY_FACTOR * slowestMs);
    const nowMs = runtime.now();
    const isOverdue = ({ sentAtMs, isRepeated }: PieceRequest): boolean =>
      nowMs - sentAtMs >= Math.min(this.#retryMs, isRepeated ? Infinity : idleRetryMs);
    const arriving = this.#isSending(holder) ? Array.from(holder.requests, ({ piece }) => piece) : [];
    for (const piece of this.#missing) {
      if (arriving.includes(piece)) continue;
      const request = this.#pending.get(piece);
      if ((request === undefined || isOverdue(request)) && has?.(holder.held, piece) !== false) return piece;
    }
    return undefined;
  }

  async #fetch(peer: Peer, holder: PieceHolder<Held>, request: PieceRequest): Promise<void> {
    const { runtime, fetch, isCutOff } = this.#options;
    const { piece, sentAtMs } = request;
    try {
      const delivery = await fetch(peer, piece, holder.held);
      if (delivery === 'unreachable') {
        if (!holder.isPaused && isCutOff?.() !== true) holder.unreachable++;
        holder.isPaused = true;
      } else {
        this.#answeredAtMs = runtime.now();
        holder.slowestMs = Math.max(holder.slowestMs ?? 0, this.#answeredAtMs - sentAtMs);
        this.#slowestMs = Math.max(this.#slowestMs, holder.slowestMs);
        holder.unreachable = 0;
        adaptWindow(holder, request, this.#answeredAtMs - sentAtMs);
        this.#overtake(holder, request);
      }
      if (delivery === 'unfit') holder.isUnfit = true;
      if (delivery === 'complete') this.#missing.delete(piece);
    } catch (thrown) {
      this.#failure ??= toError(thrown);
    }
    this.#end(holder, request);
    this.#changed.resolve();
  }

  /** Gives up the requests that a peer has not answered, although it has answered later ones. */
  #overtake(holder: PieceHolder<Held>, answered: PieceRequest): void {
    if (!holder.requests.has(answered)) return;
    for (const request of holder.requests) {
      if (request === answered) return;
      request.overtaken++;
      if (request.overtaken === OVERTAKEN_MAX) this.#end(holder, request);
    }
  }

  #end(holder: PieceHolder<Held>, request: PieceRequest): void {
    holder.requests.delete(request);
    if (this.#pending.get(request.piece) === request) this.#pending.delete(request.piece);
  }
}

/**
 * Keeps as many requests pending as the path to a peer holds, and one more. An answer that takes longer than the fastest one has waited in
 * a queue, where further answers would only delay other traffic (TCP Vegas, Brakmo and Peterson, 1995).
 */
function adaptWindow(holder: PieceHolder<unknown>, { place }: PieceRequest, durationMs: number): void {
  if (durationMs === 0) return;
  holder.fastestMs = Math.min(holder.fastestMs, durationMs);
  const onPath = Math.round((place * holder.fastestMs) / durationMs);
  holder.window = Math.min(WINDOW_MAX, Math.max(WINDOW_MIN, onPath + 1));
}

/** Whether a peer may still deliver something. */
function isInUse({ requests, isPaused, isUnfit, unreachable }: PieceHolder<unknown>): boolean {
  return requests.size > 0 || (isPaused && !isUnfit && unreachable < UNREACHABLE_MAX);
}
