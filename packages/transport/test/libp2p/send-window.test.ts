import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { SEND_WINDOW_BYTES_MIN, SendWindow } from '../../src/libp2p/channels/send-window.ts';
import { type FlowOptions, lineOf, PathModel } from '../kit/path-model.ts';

const MIB = 2 ** 20;
/** Rates in bytes per ms, and round trips in ms. */
const paths = [fc.integer({ min: 300, max: 8_000 }), fc.integer({ min: 1, max: 250 })] as const;

/** Starts a connection, and lets its window adapt. */
function start(bytesPerMs: number, rttMs: number, options: Partial<FlowOptions> = {}) {
  const model = new PathModel();
  const flow = { there: lineOf(bytesPerMs, rttMs), back: lineOf(bytesPerMs, rttMs), ...options };
  model.add(flow);
  return { model, flow, beginning: model.run(5_000) };
}

function startWindow(minBytes = SEND_WINDOW_BYTES_MIN) {
  const state = { nowMs: 0, pings: 0 };
  const runtime = { now: () => state.nowMs };
  return { state, window: new SendWindow({ runtime, minBytes, rttMs: () => 1, ping: () => state.pings++ }) };
}

describe('the send window', () => {
  it('fills a path and keeps its queue short, from the beginning', async () => {
    await fc.assert(
      fc.property(...paths, (bytesPerMs, rttMs) => {
        const { model, beginning } = start(bytesPerMs, rttMs);
        const { rates, longestRttMs } = model.run(10_000);
        expect(rates[0]).toBeGreaterThan(0.95 * bytesPerMs);
        expect(Math.max(longestRttMs, beginning.longestRttMs)).toBeLessThan(2.5 * rttMs + 200);
      }),
    );
  });

  it('keeps the queues short if both directions are busy', async () => {
    await fc.assert(
      fc.property(...paths, (bytesPerMs, rttMs) => {
        const { model, flow } = start(bytesPerMs, rttMs);
        model.add({ there: flow.back, back: flow.there });
        model.run(5_000);
        const { rates, longestRttMs } = model.run(20_000);
        expect(Math.min(...rates)).toBeGreaterThan(0.3 * bytesPerMs);
        expect(longestRttMs).toBeLessThan(4 * rttMs + 300);
      }),
    );
  });

  it('gives later connections a part of a shared line, without a growing queue', () => {
    const { model, flow } = start(10_000, 1);
    model.add(flow);
    model.add(flow);
    const { rates, longestRttMs } = model.run(60_000);
    expect(Math.min(...rates)).toBeGreaterThan(2_500);
    expect(longestRttMs).toBeLessThan(400);
  });

  it.each([50, 150, 500])('does not slow down a receiver whose turns take %d ms', (turnMs) => {
    const readAtMs = (atMs: number): number => Math.ceil(atMs / turnMs) * turnMs;
    const { model } = start(100_000, 1, { readAtMs, creditBytes: MIB });
    expect(model.run(30_000).rates[0]).toBeGreaterThan((0.95 * MIB) / turnMs);
  });

  it.each([50, 150, 500])(
    'grows for a sender whose turns take %d ms, and that writes one piece in each',
    (turnMs) => {
      let nowMs = 0;
      const arrivals: number[] = [];
      const window = new SendWindow({
        runtime: { now: () => nowMs },
        minBytes: SEND_WINDOW_BYTES_MIN,
        rttMs: () => 1,
        turnMs: () => turnMs,
        ping: () => arrivals.push(nowMs),
      });
      for (let turn = 0; turn < 200; turn++) {
        window.sent(window.pieceBytes);
        nowMs += turnMs;
        if (arrivals.length > 1) window.answered(arrivals.shift() as number);
      }
      expect(window.pieceBytes).toBeGreaterThan(256 * 1024);
    },
  );

  it('shrinks when the path becomes slow, and grows again afterwards', () => {
    const { model, flow } = start(20_000, 20, { creditBytes: MIB });
    flow.there.bytesPerMs = 500;
    model.run(10_000);
    expect(model.run(10_000).longestRttMs).toBeLessThan(700);
    flow.there.bytesPerMs = 20_000;
    model.run(1_000);
    expect(model.run(10_000).rates[0]).toBeGreaterThan(19_000);
  });

  it('does not collapse when other traffic delays a fast path', () => {
    const { model, flow } = start(10_000, 1);
    flow.there.delayMs += 400;
    model.run(60_000);
    expect(model.run(10_000).rates[0]).toBeGreaterThan(600);
  });

  it('fills the path to a peer that reports no times', () => {
    expect(start(10_000, 200, { isOld: true }).model.run(10_000).rates[0]).toBeGreaterThan(9_500);
  });

  it('keeps a configured minimum although answers are late', () => {
    const { window, state } = startWindow(MIB);
    window.sent(MIB);
    state.nowMs += 10_000;
    window.answered(state.nowMs);
    window.sent(MIB - 1);
    expect(window.isFull).toBe(false);
  });

  it('is stuck only while a ping waits and no answer arrives', () => {
    const { window, state } = startWindow();
    const isStuckAfter = (ms: number): boolean => {
      state.nowMs += ms;
      return window.isStuck;
    };
    expect(isStuckAfter(60_000)).toBe(false);
    while (!window.isFull) window.sent(window.pieceBytes);
    expect(isStuckAfter(4_000)).toBe(false);
    window.answered(0);
    expect([isStuckAfter(4_000), isStuckAfter(2_000)]).toEqual([false, true]);
  });

  it('has a limited number of unanswered pings, and at least one while it is full, whatever the peer reports', async () => {
    const step = fc.record({
      bytes: fc.nat(200_000),
      ms: fc.nat(300),
      answers: fc.array(fc.nat(), { maxLength: 1 }),
    });
    await fc.assert(
      fc.property(fc.array(step, { minLength: 200, maxLength: 400 }), (steps) => {
        const { window, state } = startWindow();
        return steps.every(({ bytes, ms, answers }) => {
          state.nowMs += ms;
          window.sent(bytes);
          const answered = answers.filter((atMs) => window.answered(atMs));
          state.pings -= answered.length;
          return state.pings <= 64 && state.pings >= Number(window.isFull);
        });
      }),
    );
  });
});
