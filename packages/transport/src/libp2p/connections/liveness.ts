import { type Codec, DecodeError, jitter, type Scope, type Timer } from '@mosaik/primitives';
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr';
import type { LinkEnd } from '../../link/close-reason.ts';
import type { Link } from '../../link/link.ts';
import { type Protocol, protocol } from '../../protocol.ts';
import type { Traffic } from '../channels/traffic.ts';

/** A heartbeat message. Times are in ms of the sender's monotonic clock, so the receiver can only echo them. */
export interface LivenessMessage {
  /** When this beat was sent. */
  readonly sentAtMs: number;
  /** `sentAtMs` of the last beat received from the other side; NaN before the first. */
  readonly echoMs: number;
  /** Time between receiving that beat and sending this one, in ms. */
  readonly heldMs: number;
  /** Address from which the connection comes. Only in the first beat of the side that has accepted it. */
  readonly seenAt?: Multiaddr | undefined;
}

const BEAT_BYTES = 24;

const heartbeatCodec: Codec<LivenessMessage> = {
  name: 'beat',
  encode(beat) {
    const address = beat.seenAt?.bytes ?? [];
    const bytes = new Uint8Array(BEAT_BYTES + address.length);
    const view = new DataView(bytes.buffer);
    view.setFloat64(0, beat.sentAtMs);
    view.setFloat64(8, beat.echoMs);
    view.setFloat64(16, beat.heldMs);
    bytes.set(address, BEAT_BYTES);
    return bytes;
  },
  decode(bytes) {
    if (bytes.length < BEAT_BYTES)
      throw new DecodeError('malformed', `a beat has at least ${BEAT_BYTES} bytes, not ${bytes.length}`);
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    const seenAt = bytes.length === BEAT_BYTES ? undefined : decodeAddress(bytes.slice(BEAT_BYTES));
    return { sentAtMs: view.getFloat64(0), echoMs: view.getFloat64(8), heldMs: view.getFloat64(16), seenAt };
  },
};

function decodeAddress(bytes: Uint8Array): Multiaddr {
  try {
    return multiaddr(bytes);
  } catch (cause) {
    throw new DecodeError('malformed', 'the address in a beat is not a multiaddr', { cause });
  }
}

/**
 * Protocol of the liveness link. Each connection has one, opened by the side that dialled. It detects a silent peer, measures the
 * round-trip time, reports the address at which the dialler is seen, and announces when the connection is closed on purpose.
 */
export const livenessProtocol: Protocol<LivenessMessage> = protocol({
  name: 'transport/liveness',
  version: 2,
  codec: heartbeatCodec,
  priority: 'control',
  isBackground: true,
  maxFrameBytes: 1024,
});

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
    if (needsAnswer(message, this.#sentAtMs)) {
      // The other side may have active links or a shorter limit, and then relies on answers. An answer replaces the next beat.
      this.#send(nowMs);
      this.#restart(nowMs);
    }
    if (isFirst && message.seenAt !== undefined) this.#events.seen(message.seenAt);
    const rttMs = nowMs - message.echoMs - message.heldMs;
    // The peer chooses both values, and windows and timeouts are computed from the result.
    if (rttMs >= 0 && rttMs <= RTT_MS_MAX) this.#events.rtt(rttMs);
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
    const { link, diallerAddress } = this.#options;
    this.#leftOut = 0;
    if (link.end !== undefined) return;
    const seenAt = this.#sentAtMs === Number.NEGATIVE_INFINITY ? diallerAddress : undefined;
    const echoMs = this.#echo?.ofMs ?? Number.NaN;
    const heldMs = this.#echo ? nowMs - this.#echo.atMs : 0;
    if (link.trySend({ sentAtMs: nowMs, echoMs, heldMs, seenAt })) this.#sentAtMs = nowMs;
  }

  #schedule(): void {
    const { scope } = this.#options;
    this.#isRelaxed = !this.#isNeeded;
    this.#timer?.cancel();
    this.#timer = scope.after(jitter(scope.runtime, this.#limitMs / BEATS_PER_SILENCE), () => this.#beat());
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
