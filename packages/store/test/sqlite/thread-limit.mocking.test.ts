import { expect, it, vi } from 'vitest';
import { createPlace } from './place.ts';
import { blockAt, newLog, PRODUCER, STREAM } from './programs/ledger.ts';

const threads = vi.hoisted(() => ({ left: 0 }));

vi.mock('node:worker_threads', async (importOriginal) => {
  const original = await importOriginal<typeof import('node:worker_threads')>();
  class Worker extends original.Worker {
    constructor(...given: ConstructorParameters<typeof original.Worker>) {
      if (threads.left === 0) throw Object.assign(new Error('EAGAIN'), { code: 'ERR_WORKER_INIT_FAILED' });
      threads.left--;
      super(...given);
    }
  }
  return { ...original, Worker };
});

it('stores at the limit of threads share those that exist, name the limit, and recover', async () => {
  await using stack = new AsyncDisposableStack();
  const open = () => stack.use(createPlace()).open().openOwn(STREAM, PRODUCER, newLog);
  const refusal = { reason: 'io', message: expect.stringContaining('Raise the limit of threads') };
  await expect(open()).rejects.toMatchObject(refusal);
  threads.left = 1;
  const [, log] = [await open(), await open()];
  await log.append(blockAt(0, 10));
  await expect(log.read(0, 1_000)).rejects.toMatchObject(refusal);
  threads.left = 1;
  expect(await log.read(0, 1_000)).toMatchObject([{ first: 0, next: 10 }]);
});
