import { describe, expect, it } from 'vitest';
import { BulkScheduler, type WaitingSender } from '../../src/libp2p/channels/bulk-scheduler.ts';
import { manualRuntime } from '../kit/manual-runtime.ts';

const FRAME_BYTES = 64 * 1024;

/** A link with a number of frames to send, which records when each is sent. */
function link(turns: BulkScheduler, name: string, frames: number, sent: string[]): WaitingSender {
  let left = frames;
  const waiting: WaitingSender = {
    allowsBursts: false,
    go: () => {
      sent.push(name);
      left--;
      if (left > 0) turns.join(waiting);
      return FRAME_BYTES;
    },
  };
  return waiting;
}

describe('bursts of bulk data', () => {
  it.each([
    { when: 'few links wait', links: 8, smallFrames: 0, frames: 4 },
    { when: 'more links wait', links: 16, smallFrames: 0, frames: 2 },
    { when: 'many links wait', links: 100, smallFrames: 0, frames: 1 },
    { when: 'another link does not allow them', links: 3, refusing: 2, smallFrames: 0, frames: 1 },
    { when: 'small messages are exchanged', links: 2, smallFrames: 4, frames: 1 },
  ])('have $frames frames if $when', async ({ links, refusing, smallFrames, frames }) => {
    const runtime = manualRuntime();
    const turns = new BulkScheduler(runtime);
    const sent: string[] = [];
    for (let frame = 0; frame < smallFrames; frame++) turns.small();
    for (let index = 0; index < links; index++)
      turns.join(Object.assign(link(turns, `${index}`, 9, sent), { allowsBursts: index !== refusing }));
    await runtime.advance(100);
    expect(sent.indexOf('1')).toBe(frames);
    expect(sent).toHaveLength(9 * links);
  });
});

describe('turns of bulk data', () => {
  it('alternate between the links, with one frame each', async () => {
    const runtime = manualRuntime();
    const turns = new BulkScheduler(runtime);
    const sent: string[] = [];
    for (const [name, frames] of Object.entries({ a: 3, b: 1, c: 2 }))
      turns.join(link(turns, name, frames, sent));
    expect(sent).toEqual([]);
    await runtime.advance(0);
    expect(sent.join('')).toBe('abcaca');
  });

  it('continue after a turn in which only small frames were sent, and began to slow bulk data down', async () => {
    const runtime = manualRuntime();
    const turns = new BulkScheduler(runtime);
    const sent: string[] = [];
    const sendSmallFrames = (): number => {
      for (let frame = 0; frame < 4; frame++) turns.small();
      return 0;
    };
    turns.spend(2 * FRAME_BYTES);
    turns.join({ allowsBursts: false, go: sendSmallFrames });
    turns.join(link(turns, 'bulk', 1, sent));
    await runtime.advance(100);
    expect(sent).toEqual(['bulk']);
  });

  it('grow up to 2 MiB while other events keep the event loop busy, but not after a single pause', () => {
    const pending: (() => void)[] = [];
    let nowMs = 0;
    const turns = new BulkScheduler({
      ...manualRuntime(),
      now: () => nowMs,
      yieldTo: (task) => void pending.push(task),
    });
    const sent: string[] = [];
    turns.join(link(turns, 'bulk', 1_000, sent));
    const framesAfter = (othersMs: number): number => {
      nowMs += othersMs;
      pending.shift()?.();
      return sent.splice(0).length;
    };
    expect([1, 100, 1, 20, 20, 100, 100, 1].map(framesAfter)).toEqual([4, 4, 4, 4, 20, 20, 32, 4]);
  });

  it('let other events run after 256 KiB', () => {
    const pending: (() => void)[] = [];
    const turns = new BulkScheduler({
      ...manualRuntime(),
      yieldTo: (callback) => void pending.push(callback),
    });
    const sent: string[] = [];
    turns.join(link(turns, 'a', 6, sent));
    turns.join(link(turns, 'b', 6, sent));
    const after: string[] = [];
    for (let next = pending.shift(); next; next = pending.shift()) {
      next();
      after.push(sent.splice(0).join(''));
    }
    // The last one only ends the previous turn.
    expect(after).toEqual(['abab', 'abab', 'abab', '']);
  });

  it('do not wait if no other link sends and time is left', async () => {
    const runtime = manualRuntime();
    const turns = new BulkScheduler(runtime);
    expect(turns.isFree).toBe(true);
    turns.spend(4 * FRAME_BYTES - 1);
    expect(turns.isFree).toBe(true);
    turns.spend(1);
    expect(turns.isFree).toBe(false);
    await runtime.advance(0);
    expect(turns.isFree).toBe(true);
    const sent: string[] = [];
    turns.join(link(turns, 'a', 1, sent));
    expect(turns.isFree).toBe(false);
  });

  it('pause after 128 KiB while small frames are exchanged', async () => {
    const runtime = manualRuntime();
    const turns = new BulkScheduler(runtime);
    const sent: string[] = [];
    for (let frame = 0; frame < 4; frame++) turns.small();
    turns.join(link(turns, 'a', 5, sent));
    await runtime.advance(0);
    expect(sent).toHaveLength(2);
    expect(turns.isFree).toBe(false);
    await runtime.advance(0.9);
    expect(sent).toHaveLength(2);
    await runtime.advance(0.1);
    expect(sent).toHaveLength(4);
  });

  it('forget closed links', async () => {
    const runtime = manualRuntime();
    const turns = new BulkScheduler(runtime);
    const sent: string[] = [];
    const gone = link(turns, 'a', 1, sent);
    turns.join(gone);
    turns.join(link(turns, 'b', 1, sent));
    turns.leave(gone);
    await runtime.advance(0);
    expect(sent).toEqual(['b']);
  });
});
