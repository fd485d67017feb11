import { FileTurns } from '@mosaik/sqlite';
import { describe, expect, it } from 'vitest';
import { CheckpointSize } from '../src/sqlite/checkpoint-size.ts';
import type { Incarnation } from '../src/storage.ts';

/** A thread on which an opening takes 200 ms, another request 20 ms and a read 1 ms. A request ends with the number of its file. */
function createThread(reads = 0) {
  const done: string[] = [];
  const scheduled: (() => void)[] = [];
  let [nowMs, readsLeft] = [0, reads];
  const isSlow = (request: string): boolean => request.startsWith('open');
  const turns = new FileTurns<string>({
    runtime: { now: () => nowMs, yieldTo: (task) => void scheduled.push(task) },
    fileOf: (request) => Number(request.at(-1)),
    isSlow,
    run(_, requests) {
      done.push(...requests);
      for (const request of requests) nowMs += isSlow(request) ? 200 : 20;
    },
    step() {
      if (readsLeft === 0) return false;
      nowMs++;
      done.push('read');
      return --readsLeft > 0;
    },
  });
  const finish = (): void => {
    for (const task of scheduled) task();
  };
  return { turns, done, finish };
}

describe('a thread with several files', () => {
  it('writes between two openings, and keeps the order of the requests of each file', () => {
    const { turns, done, finish } = createThread();
    turns.take(['open 1', 'open 2', 'open 3', 'write 0']);
    turns.take(['write 3', 'write 0']);
    finish();
    expect(done).toEqual(['write 0', 'open 1', 'write 0', 'open 2', 'open 3', 'write 3']);
  });

  it('gives openings as much time as writes', () => {
    const { turns, done } = createThread();
    turns.take(['open 1', 'open 2', 'open 3', ...Array<string>(20).fill('write 0')]);
    expect(done.slice(20)).toEqual(['open 1', 'open 2']);
  });

  it('reads more after slower writes, and continues when it is idle', () => {
    const { turns, done, finish } = createThread(20);
    turns.take(['write 0']);
    expect(done).toHaveLength(1 + 2);
    turns.take(['write 0', 'write 1']);
    expect(done).toHaveLength(3 + 2 + 7);
    finish();
    expect(done).toHaveLength(3 + 20);
  });
});

it.each([
  ['become rarer only while all commits are slow', { bytes: 0, free: 1e12 }, [200, 800, 1_600, 200]],
  ['stay frequent if commits are slow because of their size', { bytes: 8e6, free: 1e12 }, [200]],
  ['stay frequent on a disk with little free space', { bytes: 0, free: 1e9 }, [200]],
])('checkpoints %s', (_, { bytes, free }, expected) => {
  const sizes: number[] = [];
  const size = new CheckpointSize('00' as Incarnation, {
    freeBytes: () => free,
    setPages: (pages) => sizes.push(pages),
  });
  for (const durationsMs of [[0.3, 500], [10, 40], [60], [2]])
    for (let round = 0; round < 32; round++) for (const ms of durationsMs) size.committed(ms, bytes);
  expect(sizes).toEqual(expected);
});
