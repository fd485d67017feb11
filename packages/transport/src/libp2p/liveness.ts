import { type Codec, DecodeError, jitter, type Scope, type Timer } from '@mosaik/primitives';
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr';
import type { LinkEnd } from '../link/close-reason.ts';
import type { Link } from '../link/link.ts';
import { type Protocol, protocol } from '../protocol.ts';
import type { Traffic } from './traffic.ts';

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
 * Factor by which both times are longer while the connection has no active link. Discovery probes some of its neighbours much more often, and
 * closes the connections to those that have failed.
 */
const UNUSED_FACTOR = 12;

/** Maximum number of beats in a row that are skipped because of other traffic. The next beat measures the round-trip time again. */
const LEFT_OUT_MAX = 2;

export interface LivenessEvents {
  /** A round-trip time was measured. */
  rtt(rttMs: number): void;
  /** The peer has reported the address at which it sees this node. Called at most once. */
  seen(address: Multiaddr): void;
  /** Nothing was received for `silenceMs`, or for much longer if the connection had no active link. */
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

/**
 * Checks that the peer at the other end of a link is alive, until the scope closes. All received data counts. A beat is therefore skipped
 * when another control link has just sent a frame, such as a probe of a neighbour, and data has arrived.
 */
export function watchLiveness(
  { scope, link, silenceMs, traffic, diallerAddress }: LivenessOptions,
  events: LivenessEvents,
): void {
  const { runtime } = scope;
  /** Whether nothing was received since the connection was needed. Its timeout then stays short, even if no link is active any more. */
  let isUnconfirmed = false;
  const factor = (): number => (traffic.linksActive > 0 || isUnconfirmed ? 1 : UNUSED_FACTOR);
  const periodMs = (): number => (factor() * silenceMs) / BEATS_PER_SILENCE;
  let timer: Timer | undefined;
  let receivedAtMs = runtime.now();
  let lastBeatMs = runtime.now();
  let echo: { readonly ofMs: number; readonly atMs: number } | undefined;
  let { controlSent, received } = traffic;
  let leftOut = 0;
  let sentAtMs = Number.NEGATIVE_INFINITY;

  const beat = (): void => {
    const nowMs = runtime.now();
    // A stalled process has not read its sockets. It reads them first, before it declares the peer silent.
    const wasStalled = nowMs - lastBeatMs > 2 * periodMs();
    if (traffic.received !== received) [receivedAtMs, isUnconfirmed] = [nowMs, false];
    received = traffic.received;
    // An idle peer only answers beats, so its answer must not be requested at the last moment.
    const maySkip =
      traffic.controlSent !== controlSent && receivedAtMs >= lastBeatMs && leftOut < LEFT_OUT_MAX;
    lastBeatMs = nowMs;
    if (nowMs - receivedAtMs > factor() * silenceMs && !wasStalled) events.silent();
    else if (maySkip) leftOut++;
    else send(nowMs);
    controlSent = traffic.controlSent;
  };

  const send = (nowMs: number): void => {
    leftOut = 0;
    if (link.end !== undefined) return;
    const seenAt = sentAtMs === Number.NEGATIVE_INFINITY ? diallerAddress : undefined;
    const echoMs = echo?.ofMs ?? Number.NaN;
    const heldMs = echo ? nowMs - echo.atMs : 0;
    if (link.trySend({ sentAtMs: nowMs, echoMs, heldMs, seenAt })) sentAtMs = nowMs;
  };

  const sendHeartbeats = (): void => {
    beat();
    timer = scope.after(jitter(runtime, periodMs()), sendHeartbeats);
  };

  const restart = (): void => {
    receivedAtMs = runtime.now();
    lastBeatMs = receivedAtMs;
    timer?.cancel();
    timer = scope.after(jitter(runtime, periodMs()), sendHeartbeats);
  };

  // Silence without an active link does not count, because the peer was not expected to send anything.
  traffic.onActive = () => {
    if (isUnconfirmed && traffic.received === received) return;
    [received, isUnconfirmed] = [traffic.received, true];
    restart();
  };

  const receive = (message: LivenessMessage): void => {
    const nowMs = runtime.now();
    [receivedAtMs, isUnconfirmed] = [nowMs, false];
    const isFirst = echo === undefined;
    echo = { ofMs: message.sentAtMs, atMs: nowMs };
    if (needsAnswer(message, sentAtMs)) {
      // The other side may have active links or a shorter limit, and then relies on answers. An answer replaces the next beat.
      send(nowMs);
      restart();
    }
    if (isFirst && message.seenAt !== undefined) events.seen(message.seenAt);
    const rttMs = nowMs - message.echoMs - message.heldMs;
    if (rttMs >= 0) events.rtt(rttMs);
  };

  sendHeartbeats();
  scope.spawn('listen', async (signal) => {
    for (let message = await next(link, signal); message; message = await next(link, signal))
      receive(message);
    if (!signal.aborted) events.ended(await link.ended);
  });
  scope.onClose(() => link.close());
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
