import { describe, expect, it } from 'vitest';
import { FlowControl } from '../../src/adapter/flow-control.ts';
import { type ManualRuntime, manualRuntime } from '../kit/manual-runtime.ts';

const KIB = 1024;
const MAX_BYTES = 2048 * KIB;
const INITIAL_BYTES = 256 * KIB;

/** The receiving half of a Yamux stream: the window of the sender, and its updates. */
class FakeStream {
  state = 3;
  recvWindow = INITIAL_BYTES;
  recvWindowCapacity = INITIAL_BYTES;
  readonly deltas: number[] = [];

  getRTT = (): number => 5;

  sendWindowUpdate(): void {
    const delta = this.recvWindow - this.recvWindowCapacity;
    if (delta <= 0) return;
    this.deltas.push(delta);
    this.recvWindowCapacity = this.recvWindow;
  }

  /** Receives and reads bytes. */
  read(bytes: number): void {
    if (bytes > this.recvWindowCapacity) throw new Error('more than was granted');
    this.recvWindowCapacity -= bytes;
    this.sendWindowUpdate();
  }
}

/** A stream on a connection whose round trip has risen from 20 ms. */
function queued(runtime: ManualRuntime, recentMs: number): FakeStream {
  const stream = new FakeStream();
  new FlowControl({ runtime, rttMs: () => 20, recentRttMs: () => recentMs }).tune(stream);
  return stream;
}

function tuned(runtime: ManualRuntime, rttMs: number | undefined, count = 1): FakeStream[] {
  const windows = new FlowControl({ runtime, rttMs: () => rttMs, streamWindowBytes: MAX_BYTES });
  return Array.from({ length: count }, () => {
    const stream = new FakeStream();
    windows.tune(stream);
    return stream;
  });
}

/** Reads `bytes` from each stream in each step of `stepMs`. */
async function transfer(
  runtime: ManualRuntime,
  streams: readonly FakeStream[],
  { bytes, stepMs, steps }: { bytes: number; stepMs: number; steps: number },
): Promise<void> {
  for (let step = 0; step < steps; step++) {
    await runtime.advance(stepMs);
    for (const stream of streams) stream.read(Math.min(bytes, stream.recvWindowCapacity));
  }
}

/** Sends as much as the windows and a link allow. Returns the share of the link that is used in the second half of the time. */
async function usedShare(rttMs: number, bytesPerMs = 12_500, durationMs = 6_000): Promise<number> {
  const runtime = manualRuntime();
  const stream = new FakeStream();
  new FlowControl({ runtime, rttMs: () => rttMs, streamWindowBytes: 4096 * KIB }).tune(stream);
  const frameBytes = 64 * KIB;
  const frameMs = frameBytes / bytesPerMs;
  let creditBytes = INITIAL_BYTES;
  let frames = 0;
  let sentBytes = 0;
  const receive = (bytes: number): void => {
    stream.read(bytes);
    for (const delta of stream.deltas.splice(0)) runtime.setTimer(rttMs / 2, () => (creditBytes += delta));
  };
  while (runtime.now() < durationMs) {
    const bytes = Math.min(frameBytes, creditBytes);
    creditBytes -= bytes;
    if (bytes > 0) runtime.setTimer(rttMs / 2, () => receive(bytes));
    if (runtime.now() >= durationMs / 2) {
      frames++;
      sentBytes += bytes;
    }
    await runtime.advance(frameMs);
  }
  return sentBytes / (frames * frameBytes);
}

describe('windows', () => {
  it('are updated when three eighths are used, not with each read', async () => {
    const runtime = manualRuntime();
    const [stream] = tuned(runtime, 0.1) as [FakeStream];
    stream.read(64 * KIB);
    expect(stream.deltas).toEqual([]);
    stream.read(64 * KIB);
    expect(stream.deltas).toHaveLength(1);
  });

  it('of a single stream to a peer nearby are 1 MiB, or the larger limit', async () => {
    const runtime = manualRuntime();
    const [stream] = tuned(runtime, 0.1) as [FakeStream];
    await transfer(runtime, [stream], { bytes: 64 * KIB, stepMs: 0.3, steps: 100 });
    expect(stream.recvWindow).toBe(1024 * KIB);
  });

  it('of many busy streams share that, and each can hold a frame', async () => {
    const runtime = manualRuntime();
    for (const [count, each] of [
      [4, 256],
      [8, 128],
      [32, 64],
    ] as const) {
      const streams = tuned(runtime, 0.1, count);
      await transfer(runtime, streams, { bytes: 32 * KIB, stepMs: 1, steps: 200 });
      expect(streams.map((stream) => stream.recvWindow)).toEqual(streams.map(() => each * KIB));
    }
  });

  it('grow again for a stream when others have no more data', async () => {
    const runtime = manualRuntime();
    const streams = tuned(runtime, 0.1, 8);
    await transfer(runtime, streams, { bytes: 32 * KIB, stepMs: 1, steps: 200 });
    await transfer(runtime, streams.slice(0, 1), { bytes: 32 * KIB, stepMs: 1, steps: 300 });
    expect(streams[0]?.recvWindow).toBe(1024 * KIB);
  });

  it('grow with the round-trip time to the data of two round trips, up to the limit', async () => {
    const runtime = manualRuntime();
    // With a round trip of 50 ms, a window that is used up in each round trip is too small, until it is the largest.
    const [far] = tuned(runtime, 50) as [FakeStream];
    await transfer(runtime, [far], { bytes: MAX_BYTES, stepMs: 50, steps: 20 });
    expect(far.recvWindow).toBe(MAX_BYTES);
    // A round trip of 40 ms at 20 KiB per ms: 1,600 KiB.
    const [near] = tuned(runtime, 40) as [FakeStream];
    await transfer(runtime, [near], { bytes: 100 * KIB, stepMs: 5, steps: 100 });
    expect(near.recvWindow / KIB).toBeGreaterThan(1_500);
    expect(near.recvWindow / KIB).toBeLessThan(1_700);
  });

  it('let one stream fill most of a link of 400 Mbit/s within ten round trips', async () => {
    expect(await usedShare(80, 50_000, 800)).toBeGreaterThan(0.7);
  });

  it('let one stream fill a link of 100 Mbit/s at round trips of 80 to 250 ms', async () => {
    for (const rttMs of [80, 150, 250]) expect(await usedShare(rttMs), `${rttMs} ms`).toBeGreaterThan(0.95);
  });

  it('shrink on a slow connection with an update in each second, and grow again when it is fast', async () => {
    const runtime = manualRuntime();
    const stream = queued(runtime, 2_000);
    for (let second = 0; second < 10; second++) {
      await transfer(runtime, [stream], { bytes: 16 * KIB, stepMs: 250, steps: 4 });
      expect(stream.deltas.splice(0)).not.toEqual([]);
    }
    expect(stream.recvWindow).toBe(64 * KIB);
    await transfer(runtime, [stream], { bytes: 1024 * KIB, stepMs: 20, steps: 2 });
    expect(stream.recvWindow).toBeGreaterThanOrEqual(1024 * KIB);
  });

  it('neither grow nor shrink for a sender that has little data', async () => {
    const runtime = manualRuntime();
    const stream = queued(runtime, 30);
    await transfer(runtime, [stream], { bytes: 16 * KIB, stepMs: 250, steps: 40 });
    expect(stream.recvWindow).toBe(INITIAL_BYTES);
  });

  it('do not shrink while a sender would then wait many seconds to send a frame', async () => {
    const runtime = manualRuntime();
    const stream = queued(runtime, 2_000);
    await transfer(runtime, [stream], { bytes: 16 * KIB, stepMs: 1_000, steps: 20 });
    expect(stream.recvWindow).toBe(INITIAL_BYTES);
  });

  it('are those of a peer nearby while the round-trip time is unknown', async () => {
    const runtime = manualRuntime();
    const [stream] = tuned(runtime, undefined) as [FakeStream];
    await transfer(runtime, [stream], { bytes: 128 * KIB, stepMs: 1, steps: 1 });
    expect(stream.recvWindow).toBe(1024 * KIB);
  });

  it('leave no time for the automatic growth of Yamux, and ignore streams that are not of Yamux', () => {
    const runtime = manualRuntime();
    const [stream] = tuned(runtime, 1) as [FakeStream];
    expect(stream.getRTT()).toBe(-1);
    const other = { sendWindowUpdate: (): void => {} };
    const { sendWindowUpdate } = other;
    new FlowControl({ runtime, rttMs: () => 1, streamWindowBytes: MAX_BYTES }).tune(other);
    expect(other.sendWindowUpdate).toBe(sendWindowUpdate);
  });
});
