import { type PeerId, uniqueId } from '@mosaik/primitives';
import { describe, expect, it, vi } from 'vitest';
import { CountsByCaller } from '../../src/handler/caller-counts.ts';
import { fn } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const Work = fn<string, string>('work');
const Read = fn<string, string>('read', { idempotent: true });
const Watch = fn<string, string, 'response'>('watch', { stream: 'response' });

describe('a node with many calls', () => {
  it('does not delay the calls of other nodes, although the queue of the handler is full', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { busy, modest, node } = await startNodes(world, 'busy', 'modest', 'node');
      const slow = async (text: string): Promise<string> => {
        await world.sleep(1_000);
        return text;
      };
      const handler = node.functions.handler(Work, slow, { maxConcurrent: 2, maxQueued: 10 });
      const work = busy.functions.caller(Work, { timeoutMs: 600_000 });
      const many = Array.from({ length: 100 }, (_, index) => work(`${index}`));
      await world.until(() => handler.stats.queued === 10 && handler.stats.refused > 0);
      const startedAt = world.now;
      expect(await modest.functions.caller(Work)('x')).toBe('x');
      expect(world.now - startedAt).toBeLessThan(2_500);
      expect(await Promise.all(many)).toHaveLength(100);
      const { refused, ended } = handler.stats;
      expect(handler.callers).toEqual([
        { peer: busy.transport.local.peerId, ended: 100, failed: 0, refused },
        { peer: modest.transport.local.peerId, ended: 1, failed: 0, refused: 0 },
      ]);
      expect(ended).toBe(101);
    });
  });

  it('forgets idle callers when there are too many', () => {
    const counts = new CountsByCaller();
    const callers = Array.from({ length: 1_000 }, (_, index) => uniqueId(`${index}`) as string as PeerId);
    counts.of(callers[0] as PeerId).running++;
    for (const caller of callers) counts.of(caller).ended++;
    const all = [...counts.all];
    expect(all.length).toBeLessThanOrEqual(256);
    expect(all[0]).toEqual([callers[0], { running: 1, ended: 1, failed: 0, refused: 0 }]);
  });

  it('gets all results if thousands of waiting calls end at once', async () => {
    await inWorld({ seed: 5 }, async (world) => {
      const { caller, node } = await startNodes(world, 'caller', 'node');
      const first = Promise.withResolvers<string>();
      const answer = (text: string): string | Promise<string> => (text === 'first' ? first.promise : text);
      const handler = node.functions.handler(Work, answer, { maxConcurrent: 1, maxQueued: 20_000 });
      const work = caller.functions.caller(Work);
      const texts = ['first', ...Array.from({ length: 10_000 }, (_, index) => `${index}`)];
      const calls = texts.map((text) => work(text));
      await world.until(() => handler.stats.queued === 10_000);
      first.resolve('first');
      expect(await Promise.all(calls)).toEqual(texts);
      expect(handler.stats).toMatchObject({ running: 0, queued: 0, ended: 10_001 });
    });
  });

  it('cannot use the whole capacity of a handler with calls that do not end', async () => {
    await inWorld({ seed: 2 }, async (world) => {
      const { busy, modest, node } = await startNodes(world, 'busy', 'modest', 'node');
      const endless = async function* (text: string): AsyncGenerator<string> {
        yield text;
        await new Promise(() => {});
      };
      const handler = node.functions.handler(Watch, endless, { maxConcurrent: 20 });
      const watch = busy.functions.caller(Watch);
      for (let index = 0; index < 30; index++) void watch('busy').next();
      await world.until(() => handler.stats.queued === 12);
      expect(await modest.functions.caller(Watch)('modest').next()).toMatchObject({ value: 'modest' });
      expect(handler.stats).toMatchObject({ running: 19, queued: 12 });
    });
  });
});

describe('hedgeAfterMs', () => {
  it('sends a slow call to a second handler, and cancels the one that answers later', async () => {
    await inWorld({ seed: 3 }, async (world) => {
      const { caller, slow, fast } = await startNodes(world, 'caller', 'slow', 'fast');
      const cancelled: unknown[] = [];
      slow.functions.handler(Read, (_key, { signal }) => {
        signal.addEventListener('abort', () => cancelled.push(signal.reason));
        return new Promise(() => {});
      });
      const read = caller.functions.caller(Read, { hedgeAfterMs: 100 });
      const value = read('key');
      await world.until(() => slow.functions.handlers[0]?.stats.running === 1);
      fast.functions.handler(Read, (key) => `${key} from fast`);
      expect(await value).toBe('key from fast');
      await world.until(() => cancelled.length === 1);
      expect(slow.functions.handlers[0]?.stats.running).toBe(1);
    });
  });

  it('reports the error of the first handler at once if the second one cannot be reached', async () => {
    await inWorld({ seed: 3 }, async (world) => {
      const { caller, slow, other } = await startNodes(world, 'caller', 'slow', 'other');
      slow.functions.handler(Read, () => world.sleep(2_000).then(() => Promise.reject(new Error('no data'))));
      const sinceMs = world.now;
      const value = caller.functions.caller(Read, { hedgeAfterMs: 1_000 })('key');
      await world.until(() => slow.functions.handlers[0]?.stats.running === 1);
      other.functions.handler(Read, (key) => key);
      await world.sleep(500);
      other.host.crash({ mode: 'kill' });
      await expect(value).rejects.toMatchObject({ code: 'ERR_CALL_FAILED' });
      expect(world.now - sinceMs).toBeLessThan(3_000);
    });
  });

  it('applies unchanged while most calls end shortly before it', async () => {
    await inWorld({ seed: 8 }, async (world) => {
      const { caller, first, second } = await startNodes(world, 'caller', 'first', 'second');
      let runs = 0;
      const work = (key: string): Promise<string> => world.sleep(++runs === 20 ? 9_000 : 200).then(() => key);
      for (const { functions } of [first, second]) functions.handler(Read, work);
      const read = caller.functions.caller(Read, { hedgeAfterMs: 250, timeoutMs: 500 });
      await read.when().available().minimumOf(2);
      for (let count = 0; count < 20; count++) expect(await read('key')).toBe('key');
    });
  });

  it('does not send each call twice while all handlers have a backlog', async () => {
    await inWorld({ seed: 8 }, async (world) => {
      const { caller, first, second } = await startNodes(world, 'caller', 'first', 'second');
      let runs = 0;
      const work = async (key: string): Promise<string> => {
        runs++;
        await world.sleep(200);
        return key;
      };
      for (const { functions } of [first, second])
        functions.handler(Read, work, { maxConcurrent: 5, maxConcurrentPerCaller: 5 });
      const read = caller.functions.caller(Read, { hedgeAfterMs: 300 });
      await read.when().available().minimumOf(2);
      const calls = Array.from({ length: 100 }, () => read('burst'));
      // 90 % of the capacity.
      while (calls.push(read('steady')) < 2_500) await world.sleep(22);
      const startedAt = world.now;
      await Promise.all(calls);
      expect(world.now - startedAt).toBeLessThan(500);
      expect(runs).toBeLessThan(1.1 * calls.length);
    });
  });

  it('sets no timers while a call waits for its first handler, and hedges it later', async () => {
    await inWorld({ seed: 4 }, async (world) => {
      const { caller, slow, fast } = await startNodes(world, 'caller', 'slow', 'fast');
      using timers = vi.spyOn(caller.host.runtime, 'setTimer');
      const value = caller.functions.caller(Read, { hedgeAfterMs: 17 })('key');
      await world.sleep(3_000);
      expect(timers.mock.calls.filter(([delayMs]) => delayMs === 17)).toEqual([]);
      slow.functions.handler(Read, () => new Promise(() => {}));
      await world.until(() => slow.functions.handlers[0]?.stats.running === 1);
      fast.functions.handler(Read, (key) => key);
      expect(await value).toBe('key');
    });
  });

  it('does not extend the timeout', async () => {
    await inWorld({ seed: 4 }, async (world) => {
      const { caller, first, second } = await startNodes(world, 'caller', 'first', 'second');
      for (const { functions } of [first, second]) functions.handler(Read, () => new Promise(() => {}));
      const read = caller.functions.caller(Read, { hedgeAfterMs: 100, timeoutMs: 1_000 });
      await read.when().available().minimumOf(2);
      const startedAt = world.now;
      await expect(read('key')).rejects.toMatchObject({
        outcome: 'unknown',
        message: 'the call of "read" has not ended within 1000 ms',
      });
      expect(world.now - startedAt).toBeLessThan(1_010);
      expect(first.functions.handlers[0]?.stats.running).toBe(1);
      expect(second.functions.handlers[0]?.stats.running).toBe(1);
    });
  });

  it('does not extend the timeout if the first handler appears late', async () => {
    await inWorld({ seed: 6 }, async (world) => {
      const { caller, first, second } = await startNodes(world, 'caller', 'first', 'second');
      const startedAt = world.now;
      const read = caller.functions.caller(Read, { hedgeAfterMs: 100, timeoutMs: 5_000 });
      const ended = expect(read('key')).rejects.toMatchObject({ code: 'ERR_CALL_TIMEOUT' });
      await world.sleep(3_000);
      for (const { functions } of [first, second]) functions.handler(Read, () => new Promise(() => {}));
      await ended;
      expect(world.now - startedAt).toBeLessThan(5_010);
    });
  });

  it('reports the error of the only handler at once', async () => {
    await inWorld({ seed: 7 }, async (world) => {
      const { caller, only } = await startNodes(world, 'caller', 'only');
      const fail = async (): Promise<string> => {
        await world.sleep(200);
        throw new Error('broken');
      };
      only.functions.handler(Read, fail, { onError: () => {} });
      const read = caller.functions.caller(Read, { hedgeAfterMs: 100 });
      await read.when().available();
      const startedAt = world.now;
      await expect(read('key')).rejects.toMatchObject({ code: 'ERR_CALL_FAILED' });
      expect(world.now - startedAt).toBeLessThan(1_000);
    });
  });

  it('is refused for a function that must not run twice', async () => {
    await inWorld({ seed: 5 }, async (world) => {
      const { caller } = await startNodes(world, 'caller');
      expect(() => caller.functions.caller(Work, { hedgeAfterMs: 100 })).toThrow(
        'hedgeAfterMs must only be set for an idempotent function without streams, got "work"',
      );
    });
  });
});

it('a node ends thousands of calls over several turns when it closes, and refuses those that are made in between', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    const work = node.functions.caller(Work, { timeoutMs: Number.POSITIVE_INFINITY });
    const codes: string[] = [];
    const calls = Array.from({ length: 2_000 }, () =>
      work('first')
        .catch(() => work('again'))
        .catch(({ code }) => codes.push(code)),
    );
    const closed = node.functions.close();
    await calls[0];
    expect(codes.length).toBeLessThan(calls.length);
    await Promise.all([closed, ...calls]);
    expect(new Set(codes)).toEqual(new Set(['ERR_CALL_ABORTED']));
  }));

it('a signal cancels thousands of calls at once, and they are rejected over several turns', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    const work = node.functions.caller(Work);
    const abort = new AbortController();
    const errors: unknown[] = [];
    const calls = Array.from({ length: 2_000 }, () =>
      work('first', { signal: abort.signal }).catch((error: unknown) => errors.push(error)),
    );
    await world.until(() => node.functions.waiting[0]?.count === calls.length);
    abort.abort('enough');
    expect(node.functions.waiting).toEqual([]);
    await calls[0];
    expect(errors.length).toBeLessThan(calls.length);
    await Promise.all(calls);
    const expected = { code: 'ERR_CALL_ABORTED', outcome: 'notStarted', cause: 'enough' };
    expect(errors).toMatchObject(calls.map(() => expected));
  }));

it.each([
  { count: 100, outcome: 'ran' },
  { count: Number.POSITIVE_INFINITY, outcome: 'unknown' },
])('a signal ends a stream of $count responses although further ones have arrived', ({ count, outcome }) =>
  inWorld({ seed: 1 }, async (world) => {
    const { caller, node } = await startNodes(world, 'caller', 'node');
    node.functions.handler(Watch, async function* (text) {
      for (let index = 0; index < count; index++) yield text;
    });
    const abort = new AbortController();
    const responses = caller.functions
      .caller(Watch)('busy', { signal: abort.signal })
      [Symbol.asyncIterator]();
    await responses.next();
    await world.sleep(1_000);
    abort.abort('enough');
    await expect(responses.next()).rejects.toMatchObject({
      code: 'ERR_CALL_ABORTED',
      outcome,
      cause: 'enough',
    });
  }),
);

it('leaving a stream of responses cancels its call although a read is pending', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { caller, node } = await startNodes(world, 'caller', 'node');
    const handler = node.functions.handler(Watch, async function* (_, { signal }) {
      yield 'first';
      await new Promise((resolve) => signal.addEventListener('abort', resolve));
    });
    const responses = caller.functions.caller(Watch)('quiet')[Symbol.asyncIterator]();
    await responses.next();
    const pending = responses.next();
    await responses.return?.();
    expect(await pending).toMatchObject({ done: true });
    await world.until(() => handler.stats.running === 0, { withinMs: 100 });
  }));
