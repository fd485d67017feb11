import { jitter, type Scope, type Timer } from '@mosaik/primitives';
import type { Multiaddr } from '@multiformats/multiaddr';
import type { LinkEnd } from '../../link/close-reason.ts';
import type { Link } from '../../link/link.ts';
import type { Traffic } from '../channels/traffic.ts';
import type { LivenessMessage } from './liveness-protocol.ts';
import type { TcpKeepalive } from './tcp-keepalive.ts';

/** Number of beats within `silenceMs`. Two beats may be late or lost before the peer counts as silent. */
const BEATS_PER_SILENCE = 4;

/**
 * Factor by which both times are longer while the connection is not needed. Discovery probes some of its neighbours much more often, and
 * closes the connections to those that have failed.
 */
const UNUSED_FACTOR = 12;

/** Multiple of `silenceMs` for which the short times continue to apply after an idle link has carried data. */
const SILENCES_AFTER_DATA = 2;

/** Maximum number of beats in a row that are skipped because of other traffic. The next beat measures the round-trip time again. */
const LEFT_OUT_MAX = 2;
/** Maximum number of consecutive late beats for which the silence timeout is ignored. In a hidden browser tab, every beat is late. */
const STALLS_MAX = 3;

/** Longer round trips are ignored. */
const RTT_MS_MAX = 600_000;

/** Number of similar round trips in a row before a rest. The last one stays in use for minutes, and a starting or busy process answers late. */
const STEADY_SAMPLES = 3;
/** Round trips are similar if the larger one is at most this much above twice the smaller one. */
const RTT_NOISE_MS = 10;
/** Variation of a rest. Otherwise connections that became idle together would send their beats in bursts. */
const REST_JITTER = 0.5;

export interface LivenessEvents {
  /** A round-trip time was measured. */
  rtt(rttMs: number): void;
  /** The peer has reported the address at which it sees this node. Called at most once. */
  seen(address: Multiaddr): void;
  /** Nothing was received for `silenceMs`, or for much longer if the connection was not needed. */
  silent(): void;
  /** The liveness link has ended. */
  ended(end: LinkEnd): void;
}

export interface LivenessOptions {
  readonly scope: Scope;
  readonly link: Link<LivenessMessage>;
  readonly silenceMs: number;
  /** Traffic of all other links of the connection. */
  readonly traffic: Traffic;
  /** Address at which this node sees the peer, if the peer has dialled. */
  readonly diallerAddress?: Multiaddr | undefined;
  readonly keepalive?: TcpKeepalive | undefined;
}

/** Checks that the peer at the other end of a link is alive, until the scope closes. */
export function watchLiveness(options: LivenessOptions, events: LivenessEvents): void {
  const { scope, link } = options;
  const liveness = new Liveness(options, events);
  scope.spawn('listen', async (signal) => {
    for (let message = await next(link, signal); message; message = await next(link, signal))
      liveness.receive(message);
    if (!signal.aborted) events.ended(await link.ended);
  });
  scope.onClose(() => link.close());
}

/**
 * Sends beats and detects silence. All received data counts. A beat is therefore skipped when another control link has just sent a frame,
 * such as a probe of a neighbour, and data has arrived.
 *
 * The short times apply only while the connection is needed: a link is active, an idle link has recently carried data, or a frame has
 * remained unanswered.
 */
class Liveness {
  readonly #options: LivenessOptions;
  readonly #events: LivenessEvents;
  /** Whether nothing was received since the connection was needed. Its timeout then stays short, even if no link is active any more. */
  #isUnconfirmed = false;
  /** Whether the next beat was scheduled with the long interval. */
  #isRelaxed = false;
  #timer: Timer | undefined;
  /** The first frame after which no other link has received anything, while only idle links use the connection. */
  #unanswered: { readonly received: number; readonly sentAtMs: number } | undefined;
  #dataAtMs = Number.NEGATIVE_INFINITY;
  #sentAtMs = Number.NEGATIVE_INFINITY;
  #receivedAtMs: number;
  #lastBeatMs: number;
  #echo: { readonly ofMs: number; readonly atMs: number } | undefined;
  #seenAt: Multiaddr | undefined;
  #rttMs = 0;
  #steadySamples = 0;
  #controlSent: number;
  #received: number;
  #leftOut = 0;
  /** Number of late beats since the last received bytes. */
  #stalls = 0;

  constructor(options: LivenessOptions, events: LivenessEvents) {
    const { scope, traffic } = options;
    this.#options = options;
    this.#events = events;
    this.#receivedAtMs = scope.runtime.now();
    this.#lastBeatMs = this.#receivedAtMs;
    this.#controlSent = traffic.controlSent;
    this.#received = traffic.received;
    traffic.onActive = () => this.#onNeeded();
    traffic.onSent = () => this.#onSent();
    traffic.onData = () => {
      this.#dataAtMs = scope.runtime.now();
      if (this.#isRelaxed) this.#onNeeded();
    };
    this.#beat();
  }

  receive(message: LivenessMessage): void {
    const nowMs = this.#options.scope.runtime.now();
    const isFirst = this.#echo === undefined;
    this.#receivedAtMs = nowMs;
    this.#isUnconfirmed = false;
    this.#stalls = 0;
    this.#echo = { ofMs: message.sentAtMs, atMs: nowMs };
    if (isFirst) this.#seenAt = message.seenAt;
    if (needsAnswer(message, this.#sentAtMs)) {
      // The other side may have active links or a shorter limit, and then relies on answers. An answer replaces the next beat.
      this.#send(nowMs);
      this.#restart(nowMs);
    }
    if (isFirst && message.seenAt !== undefined) this.#events.seen(message.seenAt);
    const rttMs = nowMs - message.echoMs - message.heldMs;
    // The peer chooses both values, and windows and timeouts are computed from the result.
    if (rttMs >= 0 && rttMs <= RTT_MS_MAX) this.#onRtt(rttMs);
    if (message.restMs !== undefined) this.#rest(message.restMs);
  }

  #onRtt(rttMs: number): void {
    const isSimilar = Math.max(rttMs, this.#rttMs) <= 2 * Math.min(rttMs, this.#rttMs) + RTT_NOISE_MS;
    this.#steadySamples = isSimilar ? this.#steadySamples + 1 : 1;
    this.#rttMs = rttMs;
    this.#events.rtt(rttMs);
  }

  get #isNeeded(): boolean {
    const { traffic, silenceMs } = this.#options;
    const hasRecentData = this.#receivedAtMs - this.#dataAtMs < SILENCES_AFTER_DATA * silenceMs;
    return traffic.linksActive > 0 || this.#isUnconfirmed || hasRecentData;
  }

  get #limitMs(): number {
    return this.#options.silenceMs * (this.#isNeeded ? 1 : UNUSED_FACTOR);
  }

  #beat(): void {
    const { scope, traffic } = this.#options;
    const nowMs = scope.runtime.now();
    // A stalled process has not read its sockets. It reads them first, before it declares the peer silent.
    const wasStalled = nowMs - this.#lastBeatMs > (2 * this.#limitMs) / BEATS_PER_SILENCE;
    if (traffic.received !== this.#received) [this.#receivedAtMs, this.#isUnconfirmed] = [nowMs, false];
    this.#received = traffic.received;
    // An idle peer only answers beats, so its answer must not be requested at the last moment.
    const hasReceived = !this.#isUnconfirmed && !wasStalled && this.#receivedAtMs >= this.#lastBeatMs;
    const hasExchanged = traffic.controlSent !== this.#controlSent && hasReceived;
    this.#lastBeatMs = nowMs;
    this.#stalls = wasStalled && this.#receivedAtMs < nowMs ? this.#stalls + 1 : 0;
    const isExcused = wasStalled && this.#stalls <= STALLS_MAX;
    if (nowMs - this.#receivedAtMs > this.#limitMs && !isExcused) this.#events.silent();
    else if (hasExchanged && this.#leftOut < LEFT_OUT_MAX) this.#leftOut++;
    else this.#send(nowMs);
    this.#controlSent = traffic.controlSent;
    this.#schedule();
  }

  #send(nowMs: number): void {
    const { link, diallerAddress, keepalive } = this.#options;
    this.#leftOut = 0;
    if (link.end !== undefined) return;
    const seenAt = this.#sentAtMs === Number.NEGATIVE_INFINITY ? diallerAddress : undefined;
    const echoMs = this.#echo?.ofMs ?? Number.NaN;
    const heldMs = this.#echo ? nowMs - this.#echo.atMs : 0;
    const restMs = keepalive?.restMs(this.#seenAt);
    if (link.trySend({ sentAtMs: nowMs, echoMs, heldMs, restMs, seenAt })) this.#sentAtMs = nowMs;
  }

  #schedule(): void {
    const { scope, traffic } = this.#options;
    traffic.endRest = undefined;
    this.#isRelaxed = !this.#isNeeded;
    this.#timer?.cancel();
    this.#timer = scope.after(jitter(scope.runtime, this.#limitMs / BEATS_PER_SILENCE), () => this.#beat());
  }

  /** Leaves the connection to the kernel for a while, if one side has many connections. Any use of the connection ends the rest. */
  #rest(requestedMs: number): void {
    const { scope, keepalive, traffic } = this.#options;
    if (keepalive === undefined || this.#isNeeded || this.#steadySamples < STEADY_SAMPLES) return;
    const ownMs = keepalive.restMs(this.#seenAt);
    if (ownMs === undefined || Math.max(ownMs, requestedMs) === 0) return;
    const restMs = Math.min(Math.max(ownMs, requestedMs), keepalive.restMsMax / (1 + REST_JITTER));
    keepalive.start(this.#limitMs / BEATS_PER_SILENCE);
    this.#isRelaxed = true;
    this.#timer?.cancel();
    traffic.endRest = () => this.#restart(scope.runtime.now());
    this.#timer = scope.after(jitter(scope.runtime, restMs, REST_JITTER), traffic.endRest);
  }

  #restart(silentSinceMs: number): void {
    this.#receivedAtMs = silentSinceMs;
    this.#lastBeatMs = this.#options.scope.runtime.now();
    this.#schedule();
  }

  /** Begins to use the short times. Earlier silence does not count, because the peer was not expected to send anything. */
  #onNeeded(sinceMs = this.#options.scope.runtime.now()): void {
    const { traffic } = this.#options;
    if (this.#isUnconfirmed && traffic.received === this.#received) return;
    this.#received = traffic.received;
    this.#isUnconfirmed = true;
    this.#restart(sinceMs);
  }

  /** Requests a beat if nothing follows a sent frame within half of `silenceMs`. Regular probes therefore cause no beats. */
  #onSent(): void {
    const { scope, traffic, silenceMs } = this.#options;
    const { received } = traffic;
    if (this.#unanswered?.received === received) return;
    // A busy connection keeps its timer, because a new one for each frame would cost more than the frame.
    if (this.#unanswered === undefined) scope.after(silenceMs / 2, () => this.#checkAnswer());
    this.#unanswered = { received, sentAtMs: scope.runtime.now() };
  }

  #checkAnswer(): void {
    const { scope, traffic, silenceMs } = this.#options;
    const unanswered = this.#unanswered;
    this.#unanswered = undefined;
    // A received beat does not count, because it may have been on its way when the frame was sent.
    if (traffic.received !== unanswered?.received) return;
    const nowMs = scope.runtime.now();
    const leftMs = unanswered.sentAtMs + silenceMs / 2 - nowMs;
    if (leftMs >= 1) {
      this.#unanswered = unanswered;
      scope.after(leftMs, () => this.#checkAnswer());
      return;
    }
    // The frame may need no answer, and the peer may have stalled just now. It gets three intervals to answer, as with active links.
    this.#onNeeded(nowMs - silenceMs / 3);
    this.#send(nowMs);
  }
}

/**
 * Whether a beat needs an answer. An answer needs none, because that exchange would never end. Neither does a beat that has crossed the last
 * one of this side, which was sent at `sentAtMs`.
 */
function needsAnswer({ echoMs, heldMs }: LivenessMessage, sentAtMs: number): boolean {
  return Number.isNaN(echoMs) || (heldMs > 0 && echoMs === sentAtMs);
}

/** Returns the next beat, or undefined after any end of the link. `link.ended` contains the reason. */
async function next(link: Link<LivenessMessage>, signal: AbortSignal): Promise<LivenessMessage | undefined> {
  return link.receive({ signal }).catch(() => undefined);
}
