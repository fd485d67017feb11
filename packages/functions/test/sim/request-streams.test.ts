import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { type CallError, fn } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const Sum = fn('sum', {
  request: z.number(),
  response: z.number(),
  errors: { tooMany: z.object({ max: z.number() }) },
  stream: 'request',
});
const Double = fn<number, number, 'both'>('double', { stream: 'both' });

async function sum(values: AsyncIterable<number>): Promise<number> {
  let total = 0;
  for await (const value of values) total += value;
  return total;
}

/** Returns a source of requests, the number of those that were read, and whether the source was closed. */
function counted(to: number): {
  readonly values: () => AsyncGenerator<number>;
  sent: number;
  isClosed: boolean;
} {
  const state = {
    sent: 0,
    isClosed: false,
    values: async function* () {
      try {
        for (; state.sent < to; state.sent++) yield state.sent;
      } finally {
        state.isClosed = true;
      }
    },
  };
  return state;
}

const errorOf = (call: Promise<unknown>): Promise<CallError> =>
  call.then(
    () => Promise.reject(new Error('the call has a result')),
    (error: CallError) => error,
  );

describe('a stream of requests', () => {
  it('reads its source about once a second, however slowly the handler reads', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { caller, handler } = await startNodes(world, 'caller', 'handler');
      handler.functions.handler(Sum, async (values) => {
        for await (const _ of values) await world.sleep(100);
        return 0;
      });
      const source = counted(1_000_000);
      void errorOf(caller.functions.caller(Sum)(source.values()));
      await world.sleep(5_000);
      for (let round = 0; round < 10; round++) {
        const { sent } = source;
        await world.until(() => source.sent > sent, { withinMs: 1_500 });
      }
    });
  });

  it('is sent at the rate at which the handler reads it', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { caller, handler } = await startNodes(world, 'caller', 'handler');
      let pauseMs = 0;
      handler.functions.handler(Sum, async (values) => {
        await world.sleep(pauseMs);
        return sum(values);
      });
      const call = caller.functions.caller(Sum);
      expect(await call([1, 2, 3])).toBe(6);
      expect(await call([])).toBe(0);

      pauseMs = 60_000;
      const source = counted(30_000);
      const total = call(source.values());
      await world.sleep(50_000);
      expect(source.sent).toBeLessThan(20_000);
      expect(await total).toBe((29_999 * 30_000) / 2);
      expect(source.isClosed).toBe(true);
    });
  });

  it.each([100, 30_000])('drops the unread ones of %i requests when the call is cancelled', async (count) => {
    await inWorld({ seed: 1 }, async (world) => {
      const { caller, handler } = await startNodes(world, 'caller', 'handler');
      let read = 0;
      const ended = Promise.withResolvers<unknown>();
      handler.functions.handler(Sum, async (values) => {
        try {
          for await (const _ of values) {
            read++;
            await world.sleep(1_000);
          }
        } catch (thrown) {
          ended.resolve(thrown);
        }
        return 0;
      });
      const cancel = new AbortController();
      const error = errorOf(caller.functions.caller(Sum)(counted(count).values(), { signal: cancel.signal }));
      await world.until(() => read === 3);
      cancel.abort();
      expect(await error).toMatchObject({ code: 'ERR_CALL_ABORTED' });
      expect(await ended.promise).toMatchObject({ message: 'the caller has cancelled the call' });
      expect(read).toBe(3);
    });
  });

  it('can still be read after the response, if it was complete', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { caller, handler } = await startNodes(world, 'caller', 'handler');
      let total: Promise<number> | undefined;
      handler.functions.handler(Sum, async (values) => {
        total = world.sleep(2_000).then(() => sum(values));
        await world.sleep(1_000);
        return 0;
      });
      await caller.functions.caller(Sum)([1, 2, 3]);
      expect(await total).toBe(6);
    });
  });

  it('is answered while it continues', async () => {
    await inWorld({ seed: 2 }, async (world) => {
      const { caller, handler } = await startNodes(world, 'caller', 'handler');
      handler.functions.handler(Double, async function* (values) {
        yield 1;
        for await (const value of values) yield 2 * value;
      });
      // Each request is the response before it.
      let answer: (value: number) => void = () => {};
      const ask = async function* (): AsyncGenerator<number> {
        for (;;) {
          const value = await new Promise<number>((resolve) => {
            answer = resolve;
          });
          if (value > 100) return;
          yield value;
        }
      };
      const received: number[] = [];
      for await (const value of caller.functions.caller(Double)(ask())) {
        received.push(value);
        answer(value);
      }
      expect(received).toEqual([1, 2, 4, 8, 16, 32, 64, 128]);
    });
  });

  it('is not read before a handler accepts the call, so that another one can get it', async () => {
    await inWorld({ seed: 3 }, async (world) => {
      const { caller, full, free } = await startNodes(world, 'caller', 'full', 'free');
      const busy = full.functions.handler(Sum, () => new Promise<number>(() => {}), {
        maxConcurrent: 1,
        maxQueued: 0,
      });
      const call = caller.functions.caller(Sum);
      const abort = new AbortController();
      const first = errorOf(call([], { signal: abort.signal }));
      await world.until(() => busy.stats.running === 1);
      const source = counted(10);
      const second = call(source.values());
      await world.until(() => busy.stats.refused > 0);
      expect(source.sent).toBe(0);
      free.functions.handler(Sum, sum);
      expect(await second).toBe(45);
      abort.abort();
      await first;
    });
  });

  it('that fails or contains an invalid request ends the call at both sides', async () => {
    await inWorld({ seed: 4 }, async (world) => {
      const { caller, handler } = await startNodes(world, 'caller', 'handler');
      const ends: string[] = [];
      handler.functions.handler(Sum, (values) =>
        sum(values).catch((error: Error) => {
          ends.push(error.message);
          throw error;
        }),
      );
      const call = caller.functions.caller(Sum);
      const cause = new Error('the disk is gone');
      const failing = async function* (): AsyncGenerator<number> {
        yield 1;
        throw cause;
      };
      expect(await errorOf(call(failing()))).toMatchObject({
        code: 'ERR_CALL_ABORTED',
        outcome: 'unknown',
        cause,
        message: 'the call of "sum" was aborted, because its requests ended with an error: the disk is gone',
      });
      expect(await errorOf(call([1, 'x' as never]))).toMatchObject({ code: 'ERR_CALL_INVALID' });
      await world.until(() => ends.length === 2);
      expect(ends).toEqual(Array(2).fill('the caller has cancelled the call'));
      expect(handler.functions.handlers[0]?.stats).toMatchObject({ running: 0, failed: 0 });
    });
  });

  it('is not sent if its source is not iterable', async () => {
    await inWorld({ seed: 6 }, async (world) => {
      const { caller, handler } = await startNodes(world, 'caller', 'handler');
      handler.functions.handler(Sum, sum);
      const call = caller.functions.caller(Sum);
      const source = counted(1);
      for (const [requests, got] of [
        [5, '5'],
        [undefined, 'undefined'],
        [source.values, 'a function'],
      ])
        expect(await errorOf(call(requests as never))).toMatchObject({
          code: 'ERR_CALL_INVALID',
          outcome: 'notStarted',
          message: `the call of "sum" was not sent, because the request is invalid: requests must be an array, a generator or another iterable object, got ${got}`,
        });
    });
  });

  it('is closed when the handler ends the call early, or its deadline passes', async () => {
    await inWorld({ seed: 5 }, async (world) => {
      const { caller, handler } = await startNodes(world, 'caller', 'handler');
      handler.functions.handler(Sum, async (values) => {
        for await (const value of values) if (value === 10) throw Sum.error('tooMany', { max: 10 });
        return 0;
      });
      const call = caller.functions.caller(Sum);
      const source = counted(1e9);
      expect(await errorOf(call(source.values()))).toMatchObject({ reason: 'tooMany', data: { max: 10 } });
      await world.until(() => source.isClosed);

      let isClosed = false;
      const silent: AsyncIterable<number> = {
        [Symbol.asyncIterator]: () => ({
          next: () => new Promise(() => {}),
          return: async () => {
            isClosed = true;
            return { done: true, value: undefined };
          },
        }),
      };
      expect(await errorOf(call(silent, { timeoutMs: 1_000 }))).toMatchObject({
        code: 'ERR_CALL_TIMEOUT',
        outcome: 'unknown',
      });
      expect(isClosed).toBe(true);
      await world.until(() => handler.functions.handlers[0]?.stats.running === 0);
    });
  });
});

it('streamed calls send their requests as they were at the call', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    const Echo = fn<{ n: number }, number, 'response'>('echo', { stream: 'response' });
    const Count = fn<number, number, 'request'>('count', { stream: 'request' });
    node.functions.handler(Echo, async function* ({ n }) {
      yield n;
    });
    node.functions.handler(Count, async (rows) => (await Array.fromAsync(rows)).length);
    const [request, rows] = [{ n: 1 }, [1, 2, 3]];
    const [echoed, counted] = [node.functions.caller(Echo)(request), node.functions.caller(Count)(rows)];
    request.n = 2;
    rows.length = 0;
    expect([await Array.fromAsync(echoed), await counted]).toEqual([[1], 3]);
  });
});
