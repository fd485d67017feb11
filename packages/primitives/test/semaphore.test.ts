import { expect, it } from 'vitest';
import { Semaphore } from '../src/semaphore.ts';
import { settle } from './manual-runtime.ts';

it('a semaphore starts tasks in order while it has capacity, and skips those that were aborted', async () => {
  const semaphore = new Semaphore(10);
  const release = await semaphore.acquire(20);
  const limit = new AbortController();
  const aborted = semaphore.acquire(5, { signal: limit.signal });
  const started: string[] = [];
  for (const name of ['first', 'second', 'third']) void semaphore.acquire(5).then(() => started.push(name));
  limit.abort();
  await expect(aborted).rejects.toMatchObject({ code: 'ERR_ABORTED' });
  expect(started).toEqual([]);
  release();
  await settle();
  expect(started).toEqual(['first', 'second']);
});
