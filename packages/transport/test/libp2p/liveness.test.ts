import { createScope, DecodeError } from '@mosaik/primitives';
import { multiaddr } from '@multiformats/multiaddr';
import { afterEach, describe, expect, it } from 'vitest';
import { type LivenessMessage, livenessProtocol, watchLiveness } from '../../src/libp2p/liveness.ts';
import { createTraffic, type Traffic } from '../../src/libp2p/traffic.ts';
import type { Link } from '../../src/link/link.ts';
import { linkPair } from '../kit/links.ts';
import type { ManualRuntime } from '../kit/manual-runtime.ts';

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

function watched(): Watched {
  const { a, b, runtime } = linkPair(livenessProtocol, livenessProtocol);
  const [beatsAtMs, silentAtMs]: [number[], number[]] = [[], []];
  const traffic = { ...createTraffic(), linksActive: 1 };
  const scope = createScope({ runtime, name: 'liveness', onError: (error) => Promise.reject(error) });
  watchLiveness(
    { scope, link: a, silenceMs: SILENCE_MS, traffic },
    { rtt: () => {}, seen: () => {}, silent: () => silentAtMs.push(runtime.now()), ended: () => {} },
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
    expect(() => decode(beat.subarray(0, 27))).toThrow(DecodeError);
    expect(() => decode(Uint8Array.of(...beat, 0xff))).toThrow(DecodeError);
  });
});
