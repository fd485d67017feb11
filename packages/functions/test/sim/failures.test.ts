import { setLogSink } from '@mosaik/primitives';
import { describe, expect, it } from 'vitest';
import { type CallContext, type CallError, fn } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const Work = fn<string, string>('work');
const Retryable = fn<string, string>('retryable', { idempotent: true });
const Outer = fn<string, string>('outer');

/** Returns a handler function that never ends by itself, and the contexts of its calls. */
function endless(): {
  readonly run: (request: string, context: CallContext) => Promise<string>;
  readonly calls: CallContext[];
} {
  const calls: CallContext[] = [];
  const run = (_request: string, context: CallContext): Promise<string> => {
    calls.push(context);
    return new Promise((_resolve, reject) =>
      context.signal.addEventListener('abort', () => reject(context.signal.reason)),
    );
  };
  return { run, calls };
}

const errorOf = (call: Promise<unknown>): Promise<CallError> =>
  call.then(
    () => Promise.reject(new Error('the call has a result')),
    (error: CallError) => error,
  );

describe('a handler that is not a function', () => {
  it('is refused when it is added', async () => {
    await inWorld({ seed: 12 }, async (world) => {
      const { node } = await startNodes(world, 'node');
      expect(() => node.functions.handler(Work, undefined as never)).toThrow('run must be a function');
      expect(node.functions.handlers).toEqual([]);
    });
  });
});

describe('a handler that rejects a request', () => {
  it('reports an error message that must be shortened within a character', async () => {
    await inWorld({ seed: 11 }, async (world) => {
      const { caller, node } = await startNodes(world, 'caller', 'node');
      const refuse = (request: unknown): never => {
        throw new Error(`unknown command "${request}"`);
      };
      const schema = { '~standard': { version: 1, vendor: 'test', validate: refuse } } as const;
      node.functions.handler(fn('work', { request: schema }), () => {});
      const work = caller.functions.caller(Work);
      for (const start of ['', 'x'])
        expect(await errorOf(work(start + '😀'.repeat(2_000)))).toMatchObject({ code: 'ERR_CALL_INVALID' });
    });
  });
});

describe('a handler that crashes', () => {
  it('leaves the outcome of a call that it may have run unknown, and no other handler gets the call', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { caller, first, second } = await startNodes(world, 'caller', 'first', 'second');
      const { run, calls } = endless();
      for (const { functions } of [first, second]) functions.handler(Work, run);
      const work = caller.functions.caller(Work);
      await work.when().available().minimumOf(2);
      const error = errorOf(work('once'));
      await world.until(() => calls.length === 1);
      const runner = first.functions.handlers[0]?.stats.running === 1 ? first : second;
      runner.host.crash({ mode: 'kill' });
      expect(await error).toMatchObject({ code: 'ERR_CALL_LOST', outcome: 'unknown' });
      await world.sleep(10_000);
      expect(calls).toHaveLength(1);
    });
  });

  it('is replaced by another one if the function is idempotent', async () => {
    await inWorld({ seed: 2 }, async (world) => {
      const { caller, first, second } = await startNodes(world, 'caller', 'first', 'second');
      const { run, calls } = endless();
      first.functions.handler(Retryable, run);
      const retryable = caller.functions.caller(Retryable);
      const result = retryable('again');
      await world.until(() => calls.length === 1);
      second.functions.handler(Retryable, (text) => `${text} done`);
      await retryable.when().available().minimumOf(2);
      first.host.crash({ mode: 'kill' });
      expect(await result).toBe('again done');
    });
  });
});

describe('a handler without capacity', () => {
  it('lets calls wait in its queue, and further ones go to another handler', async () => {
    await inWorld({ seed: 3 }, async (world) => {
      const { caller, full, free } = await startNodes(world, 'caller', 'full', 'free');
      const { run, calls } = endless();
      const handler = full.functions.handler(Work, run, { maxConcurrent: 1, maxQueued: 1 });
      const work = caller.functions.caller(Work);
      const abort = new AbortController();
      const pending = [1, 2].map((n) => errorOf(work(`${n}`, { signal: abort.signal })));
      await world.until(() => handler.stats.queued === 1);
      const third = work('3');
      await world.until(() => handler.stats.refused > 0);
      free.functions.handler(Work, (text) => `${text} done`);
      expect(await third).toBe('3 done');
      expect(calls).toHaveLength(1);

      abort.abort(new Error('enough'));
      const errors = await Promise.all(pending);
      expect(errors.map(({ code }) => code)).toEqual(['ERR_CALL_ABORTED', 'ERR_CALL_ABORTED']);
      await world.until(() => handler.stats.running + handler.stats.queued === 0);
      expect(calls).toHaveLength(1);
      expect(handler.stats.failed).toBe(0);
    });
  });
});

describe('requireIf', () => {
  it('of all handlers refuses a node until its tags change, and why() explains it', async () => {
    await inWorld({ seed: 4 }, async (world) => {
      const { caller, first, second } = await startNodes(world, 'caller', 'first', 'second');
      for (const { functions } of [first, second])
        functions.handler(Work, (text) => text, { requireIf: (peer) => peer.hasTag('trusted') });
      const work = caller.functions.caller(Work);
      expect(work.why()).toMatchObject({ isOnline: false, facts: { known: 0 } });
      await work.when().available().minimumOf(2);
      expect(await errorOf(work('x'))).toMatchObject({
        code: 'ERR_CALL_REFUSED',
        outcome: 'notStarted',
        message:
          'the call of "work" was refused: none of the 2 known handlers accepts this node: requireIf rejects it',
      });
      expect(work.why()).toMatchObject({
        isOnline: false,
        text: 'none of the 2 known handlers accepts this node: requireIf rejects it',
      });
      caller.discovery.addTags('trusted');
      await world.sleep(1_000);
      expect(await work('x')).toBe('x');
      expect(work.why().isOnline).toBe(true);
    });
  });

  it('of a caller selects the handlers that it calls', async () => {
    await inWorld({ seed: 5 }, async (world) => {
      const { caller, first, second } = await startNodes(world, 'caller', 'first', 'second');
      first.functions.handler(Work, () => 'first');
      second.functions.handler(Work, () => 'second');
      second.discovery.addTags('eu');
      const work = caller.functions.caller(Work, { requireIf: (peer) => peer.hasTag('eu') });
      const results = await Promise.all(Array.from({ length: 20 }, () => work('x')));
      expect(new Set(results)).toEqual(new Set(['second']));
      const none = caller.functions.caller(Work, { requireIf: () => false });
      await expect(none('x', { timeoutMs: 500 })).rejects.toThrow(
        'No known handler is accepted by requireIf',
      );
    });
  });
});

describe('a deadline', () => {
  it('ends a call that finds no handler', async () => {
    await inWorld({ seed: 6 }, async (world) => {
      const { caller } = await startNodes(world, 'caller');
      expect(await errorOf(caller.functions.caller(Work)('x', { timeoutMs: 500 }))).toMatchObject({
        code: 'ERR_CALL_TIMEOUT',
        outcome: 'notStarted',
        message: 'the call of "work" has not ended within 500 ms. No handler is known',
      });
      expect(world.now).toBeGreaterThanOrEqual(500);
    });
  });

  it('ends a call as a timeout, even if the handler notices it first', async () => {
    await inWorld({ seed: 8 }, async (world) => {
      const { caller } = await startNodes(world, 'caller');
      caller.functions.handler(Work, async (_text, { remainingMs }) => {
        await world.sleep(remainingMs - 0.5);
        throw new Error('out of time');
      });
      const work = caller.functions.caller(Work);
      expect(await errorOf(work('x', { timeoutMs: 500 }))).toMatchObject({
        code: 'ERR_CALL_TIMEOUT',
        outcome: 'unknown',
      });
    });
  });

  it('and the cancellation of a call also apply to the calls that its handler makes', async () => {
    await inWorld({ seed: 7 }, async (world) => {
      const { caller, middle, last } = await startNodes(world, 'caller', 'middle', 'last');
      const { run, calls } = endless();
      last.functions.handler(Work, run);
      const work = middle.functions.caller(Work);
      middle.functions.handler(Outer, (text, { signal }) => work(text, { signal }));
      const outer = caller.functions.caller(Outer);
      const timedOut = errorOf(outer('x', { timeoutMs: 2_000 }));
      await world.until(() => calls.length === 1);
      expect(calls[0]?.remainingMs).toBeLessThan(2_000);
      expect(await timedOut).toMatchObject({ code: 'ERR_CALL_TIMEOUT', outcome: 'unknown' });
      await world.until(() => calls[0]?.signal.aborted === true);

      const abort = new AbortController();
      const aborted = errorOf(outer('x', { signal: abort.signal }));
      await world.until(() => calls.length === 2);
      abort.abort();
      expect(await aborted).toMatchObject({ code: 'ERR_CALL_ABORTED', outcome: 'unknown' });
      await world.until(() => calls[1]?.signal.aborted === true);
    });
  });
});

describe('an error that the function does not declare', () => {
  it('reaches the caller only as a reference, and the handler with its details', async () => {
    await inWorld({ seed: 8 }, async (world) => {
      const { caller, handler } = await startNodes(world, 'caller', 'handler');
      const seen: string[] = [];
      const fail = (): never => {
        throw new Error('the password is 1234');
      };
      handler.functions.handler(Work, fail, {
        onError: ({ message }, { reference }) => seen.push(message, reference),
      });
      const error = await errorOf(caller.functions.caller(Work)('x'));
      expect(error).toMatchObject({ code: 'ERR_CALL_FAILED', outcome: 'ran' });
      expect(error.message).not.toContain('1234');
      expect(seen).toEqual(['the password is 1234', expect.any(String)]);
      expect(error.message).toContain(seen[1]);
      expect(caller.transport.metrics.snapshot()['mosaik.functions.failed']).toMatchObject([
        { labels: { function: 'work', code: 'ERR_CALL_FAILED' }, value: 1 },
      ]);
      expect(handler.transport.metrics.snapshot()['mosaik.functions.handled']).toMatchObject([{ value: 1 }]);
    });
  });

  it('is printed with its reference, but only rarely with its stack if many calls fail', () =>
    inWorld({ seed: 8 }, async (world) => {
      const { caller, handler } = await startNodes(world, 'caller', 'handler');
      const printed: string[] = [];
      using _sink = { [Symbol.dispose]: setLogSink(({ message }) => printed.push(message)) };
      handler.functions.handler(Work, () => Promise.reject(new RangeError('no database\nforged')));
      const work = caller.functions.caller(Work);
      const errors = await Promise.all(Array.from({ length: 100 }, () => errorOf(work('x'))));
      expect(errors.map(({ message }) => message.split(' ').at(-1)).sort()).toEqual(
        printed.map((line) => /reference (\w+): "RangeError: no database/.exec(line)?.[1]).sort(),
      );
      expect(printed.filter((line) => line.includes('failures.test.ts'))).toHaveLength(10);
      expect(printed.join()).not.toContain('\n');
      await world.sleep(1_000);
      await errorOf(work('x'));
      expect(printed.at(-1)).toContain('failures.test.ts');
    }));

  it('is shortened or omitted if thousands of calls fail, and the next line counts the omitted ones', () =>
    inWorld({ seed: 8 }, async (world) => {
      const { caller, handler } = await startNodes(world, 'caller', 'handler');
      const printed: string[] = [];
      using _sink = { [Symbol.dispose]: setLogSink(({ message }) => printed.push(message)) };
      const failure = new RangeError('x'.repeat(20_000));
      handler.functions.handler(Work, () => Promise.reject(failure));
      const work = caller.functions.caller(Work);
      const errors = await Promise.all(Array.from({ length: 1_500 }, () => errorOf(work('x'))));
      expect(printed.length).toBeLessThan(1_100);
      expect(printed.filter(({ length }) => length > 1_200)).toHaveLength(10);
      const omitted = errors.filter(({ message }) => message.includes('its log omits the error'));
      expect(omitted).toHaveLength(errors.length - printed.length);
      await world.sleep(1_000);
      await errorOf(work('x'));
      const counts = printed.map((line) => Number(/omitted: (\d+)\)$/.exec(line)?.[1] ?? 0));
      expect(counts.reduce((sum, count) => sum + count)).toBe(omitted.length);
    }));
});

describe('closing a handler', () => {
  it('lets running calls end, and passes queued ones to another handler', async () => {
    await inWorld({ seed: 9 }, async (world) => {
      const { caller, closing, other } = await startNodes(world, 'caller', 'closing', 'other');
      const slow = async (text: string): Promise<string> => {
        await world.sleep(1_000);
        return `${text} by closing`;
      };
      const handler = closing.functions.handler(Work, slow, { maxConcurrent: 1 });
      const work = caller.functions.caller(Work);
      const results = [work('1'), work('2')];
      await world.until(() => handler.stats.queued === 1);
      other.functions.handler(Work, (text) => `${text} by other`);
      await work.when().available().minimumOf(2);
      await handler.close();
      expect(await Promise.all(results)).toEqual(['1 by closing', '2 by other']);
    });
  });

  it('cancels calls that do not end in time', async () => {
    await inWorld({ seed: 10 }, async (world) => {
      const { caller, node } = await startNodes(world, 'caller', 'node');
      const { run, calls } = endless();
      const handler = node.functions.handler(Work, run);
      const error = errorOf(caller.functions.caller(Work)('x'));
      await world.until(() => calls.length === 1);
      await handler.close();
      expect(await error).toMatchObject({ code: 'ERR_CALL_LOST', outcome: 'unknown' });
      expect(calls[0]?.signal.aborted).toBe(true);
    });
  });
});

it('closing the functions waits for the running calls of a handler that is already closing', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { server, client } = await startNodes(world, 'server', 'client');
    const started = Promise.withResolvers<void>();
    const handler = server.functions.handler(Work, async (request) => {
      started.resolve();
      await world.sleep(100);
      return request;
    });
    const call = client.functions.caller(Work)('done');
    await started.promise;
    void handler.close();
    const [response] = await Promise.all([
      call,
      server.functions.close().then(() => server.transport.close()),
    ]);
    expect(response).toBe('done');
  }));

it('a stream whose handler ends at its deadline fails, even if the timer of the caller is later', () =>
  inWorld({ seed: 1 }, async (world) => {
    const Ticks = fn<null, number, 'response'>('ticks', { stream: 'response' });
    const { node, caller } = await startNodes(world, 'node', 'caller');
    node.functions.handler(Ticks, async function* (_, { signal }) {
      yield 1;
      await new Promise((resolve) => signal.addEventListener('abort', resolve));
    });
    const ticks = caller.functions.caller(Ticks);
    await ticks.when().available();
    const { runtime } = node.host;
    const setTimer = runtime.setTimer.bind(runtime);
    runtime.setTimer = (delayMs, ...rest) => setTimer(0.9 * delayMs, ...rest);
    await expect(Array.fromAsync(ticks(null, { timeoutMs: 1_000 }))).rejects.toMatchObject({
      name: 'CallError',
    });
  }));
