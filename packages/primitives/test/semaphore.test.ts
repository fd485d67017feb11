import { expect, it } from 'vitest';
import { Semaphore } from '../src/semaphore.ts';

it('a semaphore starts tasks in order while it has capacity, and skips those that were aborted', async () => {
  const semaphore = new Semaphore(10);
  const started: string[] = [];
  const end = Promise.withResolvers<void>();
  const task = (name: string) => (): Promise<void> => {
    started.push(name);
    return name === 'heavy' ? end.promise : new Promise(() => {});
  };
  const limit = new AbortController();
  const heavy = semaphore.run(20, task('heavy'));
  const aborted = semaphore.run(1, task('aborted'), { signal: limit.signal });
  for (const name of ['first', 'second', 'third']) void semaphore.run(5, task(name));
  limit.abort();
  await expect(aborted).rejects.toMatchObject({ code: 'ERR_ABORTED' });
  expect(started).toEqual(['heavy']);
  end.reject(new Error('the task has failed'));
  await expect(heavy).rejects.toThrow('the task has failed');
  expect(started).toEqual(['heavy', 'first', 'second']);
});
