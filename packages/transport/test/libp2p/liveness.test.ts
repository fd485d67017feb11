import { createScope, DecodeError } from '@mosaik/primitives';
import { multiaddr } from '@multiformats/multiaddr';
import { afterEach, describe, expect, it } from 'vitest';
import { createTraffic, type Traffic } from '../../src/libp2p/channels/traffic.ts';
import { watchLiveness } from '../../src/libp2p/connections/liveness.ts';
import { type LivenessMessage, livenessProtocol } from '../../src/libp2p/connections/liveness-protocol.ts';
import type { Link } from '../../src/link/link.ts';
import { linkPair } from '../kit/links.ts';
import { type ManualRuntime, manualRuntime } from '../kit/manual-runtime.ts';

const SILENCE_MS = 4_000;
const PERIOD_MS = 1_000;

/** A monitored end, and another one that the test controls. */
interface Watched {
  readonly runtime: ManualRuntime;
  readonly traffic: Traffic;
  readonly other: Link<LivenessMessage>;
  /** When the other end received heartbeats. */
  readonly beatsAtMs: readonly number[];
  /** When the monitored end reported the other one as silent. */
  readonly silentAtMs: readonly number[];
}

let end = async (): Promise<void> => {};

afterEach(() => end());

function watched(runtime = manualRuntime(), rtt = (_: number): void => {}): Watched {
  const { a, b } = linkPair(livenessProtocol, livenessProtocol, { runtime });
  const [beatsAtMs, silentAtMs]: [number[], number[]] = [[], []];
  const traffic = { ...createTraffic(), linksActive: 1 };
  const scope = createScope({ runtime, name: 'liveness', onError: (error) => Promise.reject(error) });
  watchLiveness(
    { scope, link: a, silenceMs: SILENCE_MS, traffic },
    { rtt, seen: () => {}, silent: () => silentAtMs.push(runtime.now()), ended: () => {} },
  );
  scope.spawn('count', async (signal) => {
    while (await b.receive({ signal })) beatsAtMs.push(runtime.now());
  });
  end = async () => {
    b.abort('the test is over');
    await runtime.run(scope.close());
  };
  return { runtime, traffic, other: b, beatsAtMs, silentAtMs };
}

describe('liveness', () => {
  it('sends four heartbeats in the time after which a silent connection is lost', async () => {
    const { runtime, beatsAtMs } = watched();
    await runtime.advance(3 * PERIOD_MS);
    expect(beatsAtMs).toEqual([0, 1_000, 2_000, 3_000]);
  });

  it('ignores impossible round trips that a peer reports', async () => {
    const measured: number[] = [];
    const { runtime, other } = watched(manualRuntime(), (rttMs) => void measured.push(rttMs));
    await runtime.advance(10);
    for (const echoMs of [Number.NEGATIVE_INFINITY, -1e308, 500, 0])
      other.trySend({ sentAtMs: 0, echoMs, heldMs: 0 });
    await runtime.advance(0);
    expect(measured).toEqual([10]);
  });

  it('reports a silent connection although all timers are late, as in a hidden tab', async () => {
    const { runtime, silentAtMs } = watched();
    for (let minute = 0; minute < 5; minute++) {
      runtime.stall(60_000);
      await runtime.advance(1);
      if (minute < 3) expect(silentAtMs).toEqual([]);
    }
    expect(silentAtMs).not.toEqual([]);
  });

  it('keeps a connection whose heartbeats it reads between long stalls', async () => {
    const { runtime, silentAtMs } = watchedPair(side(SILENCE_MS, 1), side(SILENCE_MS, 1));
    for (let stall = 0; stall < 10; stall++) {
      runtime.stall(5_000);
      await runtime.advance(100);
    }
    expect(silentAtMs).toEqual([]);
  });

  it('omits heartbeats while other frames are read, but never three in a row', async () => {
    const { runtime, traffic, beatsAtMs } = watched();
    for (let period = 0; period < 9; period++) {
      await runtime.advance(PERIOD_MS / 2);
      traffic.controlSent++;
      traffic.received++;
      await runtime.advance(PERIOD_MS / 2);
    }
    expect(beatsAtMs).toEqual([0, 3_000, 6_000, 9_000]);
    await runtime.advance(2 * PERIOD_MS);
    expect(beatsAtMs.slice(-2)).toEqual([10_000, 11_000]);
  });

  it('counts any received data as a sign of life', async () => {
    const { runtime, traffic, silentAtMs } = watched();
    for (let period = 0; period < 20; period++) {
      traffic.received++;
      await runtime.advance(PERIOD_MS);
    }
    expect(silentAtMs).toEqual([]);
    // Last received at 20 s. At 24 s the limit is not exceeded yet.
    await runtime.advance(4 * PERIOD_MS);
    expect(silentAtMs).toEqual([]);
    await runtime.advance(PERIOD_MS);
    expect(silentAtMs).toEqual([25_000]);
  });

  it('beats a twelfth as often while the connection has no active link', async () => {
    const { runtime, traffic, beatsAtMs, silentAtMs } = watched();
    traffic.linksActive = 0;
    await runtime.advance(26 * PERIOD_MS);
    expect(beatsAtMs).toEqual([0, 1_000, 13_000, 25_000]);
    traffic.linksActive = 1;
    traffic.onActive();
    await runtime.advance(5 * PERIOD_MS);
    expect(beatsAtMs.slice(4)).toEqual([27_000, 28_000, 29_000, 30_000]);
    expect(silentAtMs).toEqual([31_000]);
  });

  it('reports a dead connection in time that is needed again and again for a moment', async () => {
    const { runtime, traffic, silentAtMs } = watched();
    traffic.linksActive = 0;
    for (let period = 0; period < 5; period++) {
      traffic.onActive();
      await runtime.advance(PERIOD_MS);
    }
    expect(silentAtMs).toEqual([5_000]);
  });

  it('returns to the long interval when a connection that was needed has received data', async () => {
    const { runtime, traffic, beatsAtMs } = watched();
    traffic.linksActive = 0;
    traffic.onActive();
    traffic.received++;
    await runtime.advance(14 * PERIOD_MS);
    expect(beatsAtMs).toEqual([0, 1_000, 13_000]);
  });

  it('reports a dead connection of idle links in time after a frame was sent', async () => {
    const { runtime, traffic, silentAtMs } = watched();
    traffic.linksActive = 0;
    await runtime.advance(5.5 * PERIOD_MS);
    traffic.onSent();
    await runtime.advance(5 * PERIOD_MS);
    expect(silentAtMs).toEqual([10_500]);
  });

  it('waits three intervals for the answer to the beat that follows an unanswered frame', async () => {
    // Each interval is 5 % longer than the average.
    const { runtime, traffic, beatsAtMs, silentAtMs } = watched(manualRuntime(() => 0.75));
    traffic.linksActive = 0;
    await runtime.advance(5 * PERIOD_MS);
    traffic.onSent();
    await runtime.advance(5.5 * PERIOD_MS);
    expect([beatsAtMs[2], silentAtMs]).toEqual([7_000, [10_150]]);
  });

  it('does not omit the first beat after data on an idle link if nothing was received', async () => {
    const { runtime, traffic, beatsAtMs } = watched();
    traffic.linksActive = 0;
    await runtime.advance(5 * PERIOD_MS);
    traffic.onData();
    traffic.controlSent++;
    await runtime.advance(PERIOD_MS);
    expect(beatsAtMs).toEqual([0, 1_000, 6_000]);
  });

  it('does not take a beat that crosses a frame for its answer', async () => {
    const { runtime, traffic, other, silentAtMs } = watched();
    traffic.linksActive = 0;
    await runtime.advance(5 * PERIOD_MS);
    traffic.onSent();
    other.trySend({ sentAtMs: runtime.now(), echoMs: 1_000, heldMs: 0 });
    await runtime.advance(5 * PERIOD_MS);
    expect(silentAtMs).toEqual([10_000]);
  });

  it('sends no beat for frames that are answered', async () => {
    const { runtime, traffic, beatsAtMs } = watched();
    traffic.linksActive = 0;
    for (let period = 0; period < 8; period++) {
      await runtime.advance(1.5 * PERIOD_MS);
      traffic.received++;
      traffic.onSent();
    }
    expect(beatsAtMs).toEqual([0, 1_000]);
  });

  it.each([
    { answeredPeriods: 0, expected: [10_000] },
    { answeredPeriods: 7, expected: [17_000] },
    { answeredPeriods: 9, expected: [] },
  ])(
    'uses the short times for a while after data on an idle link ($answeredPeriods answered beats)',
    async ({ answeredPeriods, expected }) => {
      const { runtime, traffic, silentAtMs } = watched();
      traffic.linksActive = 0;
      await runtime.advance(5 * PERIOD_MS);
      traffic.onData();
      for (let period = 0; period < answeredPeriods; period++) {
        traffic.received++;
        await runtime.advance(PERIOD_MS);
      }
      await runtime.advance(5 * PERIOD_MS);
      expect(silentAtMs).toEqual(expected);
    },
  );

  it('answers the beats of a peer that still has active links', async () => {
    const { runtime, traffic, other, beatsAtMs } = watched();
    await runtime.advance(PERIOD_MS);
    traffic.linksActive = 0;
    for (let period = 0; period < 5; period++) {
      await runtime.advance(PERIOD_MS);
      other.trySend({ sentAtMs: runtime.now(), echoMs: Number.NaN, heldMs: 0 });
    }
    await runtime.advance(0);
    expect(beatsAtMs.length).toBeGreaterThanOrEqual(6);
  });

  it('uses heartbeats if no other data arrives', async () => {
    const { runtime, other, silentAtMs } = watched();
    for (let period = 0; period < 10; period++) {
      other.trySend({ sentAtMs: runtime.now(), echoMs: Number.NaN, heldMs: 0 });
      await runtime.advance(3 * PERIOD_MS);
    }
    expect(silentAtMs).toEqual([]);
  });
});

interface Side {
  readonly silenceMs: number;
  readonly traffic: Traffic;
}

interface WatchedPair {
  readonly runtime: ManualRuntime;
  /** When either end reported the other one as silent. */
  readonly silentAtMs: readonly number[];
  readonly sentBeats: () => number;
}

function side(silenceMs: number, linksActive: number): Side {
  return { silenceMs, traffic: { ...createTraffic(), linksActive } };
}

/** Two ends that monitor each other. */
function watchedPair(near: Side, far: Side, latencyMs = 1): WatchedPair {
  const { a, b, runtime } = linkPair(livenessProtocol, livenessProtocol);
  const scope = createScope({ runtime, name: 'liveness', onError: (error) => Promise.reject(error) });
  const silentAtMs: number[] = [];
  let sentBeats = 0;
  for (const [link, options] of [
    [a, near],
    [b, far],
  ] as const) {
    const send = link.trySend.bind(link);
    link.trySend = (beat) => {
      sentBeats++;
      scope.after(latencyMs, () => void send(beat));
      return true;
    };
    watchLiveness(
      { scope, link, ...options },
      { rtt: () => {}, seen: () => {}, silent: () => silentAtMs.push(runtime.now()), ended: () => {} },
    );
  }
  end = () => runtime.run(scope.close());
  return { runtime, silentAtMs, sentBeats: () => sentBeats };
}

describe('the liveness of two ends', () => {
  it.each([0, 1])('keeps the connection to a peer with a longer limit and %d active links', async (links) => {
    const { runtime, silentAtMs } = watchedPair(side(2_500, 1), side(30_000, links));
    await runtime.advance(60_000);
    expect(silentAtMs).toEqual([]);
  });

  it('keeps a connection to an idle side that is slow to answer while other frames are sent', async () => {
    const active = side(SILENCE_MS, 1);
    const { runtime, silentAtMs } = watchedPair(active, side(SILENCE_MS, 0), 1.1 * PERIOD_MS);
    await runtime.advance(10 * PERIOD_MS);
    for (let period = 0; period < 20; period++) {
      active.traffic.controlSent++;
      await runtime.advance(PERIOD_MS);
    }
    expect(silentAtMs).toEqual([]);
  });

  it('keeps a connection whose idle side becomes active while the other one skips beats', async () => {
    // Jitter can make the intervals of one side this much longer.
    const [active, idle] = [side(SILENCE_MS, 1), side(1.1 * SILENCE_MS, 0)];
    const { runtime, silentAtMs } = watchedPair(active, idle);
    await runtime.advance(1.5 * PERIOD_MS);
    idle.traffic.controlSent++;
    for (let period = 0; period < 2; period++) {
      active.traffic.controlSent++;
      await runtime.advance(1.2 * PERIOD_MS);
    }
    idle.traffic.linksActive = 1;
    idle.traffic.onActive();
    await runtime.advance(5 * PERIOD_MS);
    expect(silentAtMs).toEqual([]);
  });

  it('keeps a connection to an idle side after a stall that ends with a frame that needs no answer', async () => {
    const active = side(SILENCE_MS, 1);
    const { runtime, silentAtMs } = watchedPair(active, side(SILENCE_MS, 0));
    await runtime.advance(10.1 * PERIOD_MS);
    runtime.stall(3 * PERIOD_MS);
    active.traffic.controlSent++;
    await runtime.advance(5 * PERIOD_MS);
    expect(silentAtMs).toEqual([]);
  });

  it.each([
    [0, 1],
    [0, 600],
    [1, 1],
    [1, 600],
  ])(
    'sends one beat per side and interval with %d active links and a latency of %d ms',
    async (links, ms) => {
      const { runtime, sentBeats } = watchedPair(side(SILENCE_MS, links), side(SILENCE_MS + 1, links), ms);
      const intervals = 20;
      await runtime.advance(intervals * (links === 0 ? 12 : 1) * PERIOD_MS);
      expect(sentBeats()).toBeLessThanOrEqual(2 * intervals + 6);
    },
  );
});

describe('the address at which a dialler is seen', () => {
  const address = multiaddr('/ip4/192.0.2.7/tcp/40000');

  it('is reported to the dialler once, and only to it', async () => {
    const { a, b, runtime } = linkPair(livenessProtocol, livenessProtocol);
    const scope = createScope({ runtime, name: 'liveness', onError: (error) => Promise.reject(error) });
    const reports: string[] = [];
    for (const [name, link, diallerAddress] of [
      ['dialler', a, undefined],
      ['listener', b, address],
    ] as const)
      watchLiveness(
        {
          scope,
          link,
          silenceMs: SILENCE_MS,
          traffic: { ...createTraffic(), linksActive: 1 },
          diallerAddress,
        },
        { rtt: () => {}, seen: (at) => reports.push(`${name} ${at}`), silent: () => {}, ended: () => {} },
      );
    await runtime.advance(3 * PERIOD_MS);
    expect(reports).toEqual([`dialler ${address}`]);
    end = () => runtime.run(scope.close());
  });

  it('makes a heartbeat malformed if it is not a multiaddr', () => {
    const { encode, decode } = livenessProtocol.codec;
    const beat = encode({ sentAtMs: 1, echoMs: 2, heldMs: 3, seenAt: address });
    expect(`${decode(beat).seenAt}`).toBe(`${address}`);
    expect(() => decode(beat.subarray(0, 31))).toThrow(DecodeError);
    expect(() => decode(Uint8Array.of(...beat, 0xff))).toThrow(DecodeError);
  });
});
