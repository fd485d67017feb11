import { describe, expect, it } from 'vitest';
import { type Delivery, fetchInParallel, type ParallelFetchOptions } from '../src/parallel-fetch.ts';
import { manualRuntime, settle } from './manual-runtime.ts';

type Options = ParallelFetchOptions<string, undefined>;

/** Starts a fetch whose requests the test answers. */
function start(peers: string, options: Partial<Options> = {}) {
  const runtime = manualRuntime();
  const abort = new AbortController();
  const requests: { readonly name: string; readonly answer: (delivery: Delivery) => Promise<void> }[] = [];
  let result: boolean | Error | undefined;
  fetchInParallel<string, undefined>({
    runtime,
    signal: abort.signal,
    pieces: 4,
    holders: [...peers].map((peer) => [peer, undefined]),
    fetch: (peer, piece) => {
      const { promise, resolve } = Promise.withResolvers<Delivery>();
      const answer = (delivery: Delivery): Promise<void> => {
        resolve(delivery);
        return settle();
      };
      requests.push({ name: `${peer}${piece}`, answer });
      return promise;
    },
    ...options,
  }).then(
    (isComplete) => {
      result = isComplete;
    },
    (error: Error) => {
      result = error;
    },
  );
  return {
    runtime,
    abort,
    /** Names of all requests so far: the peer and the piece. */
    names: () => requests.map(({ name }) => name).join(' '),
    /** Answers the last request with this name. */
    answer: async (name: string, delivery: Delivery = 'complete') =>
      await requests.findLast((request) => request.name === name)?.answer(delivery),
    result: () => result,
  };
}

describe('a parallel fetch', () => {
  it('requests two pieces at a time from each peer, until all have arrived', async () => {
    const fetch = start('ab', { pieces: 5 });
    expect(fetch.names()).toBe('a0 a1 b2 b3');
    await fetch.answer('b2');
    expect(fetch.names()).toBe('a0 a1 b2 b3 b4');
    for (const name of ['a0', 'a1', 'b3', 'b4']) await fetch.answer(name);
    expect(fetch.result()).toBe(true);
    expect(fetch.runtime.pendingTimers).toBe(0);
  });

  it('requests more pieces at a time while their answers do not wait for each other', async () => {
    const fetch = start('a', { pieces: 200 });
    let answered = 0;
    const pending = () => fetch.names().split(' ').length - answered;
    const answerAfter = async (delayMs: number, count: number) => {
      await fetch.runtime.advance(delayMs);
      for (const end = answered + count; answered < end; answered++) await fetch.answer(`a${answered}`);
    };
    for (let round = 0; round < 12; round++) await answerAfter(100, pending());
    expect(pending()).toBe(12);
    for (let piece = 0; piece < 30; piece++) await answerAfter(100, 1);
    expect(pending()).toBe(2);
  });

  it('requests the rest of a piece, and no more from a peer that sent a wrong one', async () => {
    const fetch = start('ab');
    await fetch.answer('a0', 'partial');
    await fetch.answer('b2', 'unfit');
    await fetch.answer('a1');
    expect(fetch.names()).toBe('a0 a1 b2 b3 a0 a2');
  });

  it('requests a piece from another peer if it takes too long, and accepts the first answer', async () => {
    const fetch = start('ab');
    await fetch.runtime.advance(500);
    await fetch.answer('b2');
    await fetch.answer('b3');
    await fetch.runtime.advance(1_000);
    expect(fetch.names()).toBe('a0 a1 b2 b3');
    await fetch.runtime.advance(500);
    expect(fetch.names()).toBe('a0 a1 b2 b3 b0 b1');
    await fetch.answer('a0');
    await fetch.answer('b1');
    expect(fetch.result()).toBe(true);
  });

  it('lets one idle peer that has answered quickly repeat each piece of a slow one early', async () => {
    const fetch = start('abcd', { pieces: 8 });
    for (const name of ['b2', 'b3', 'c4', 'c5', 'd6', 'd7']) await fetch.answer(name);
    await fetch.runtime.advance(499);
    expect(fetch.names()).toBe('a0 a1 b2 b3 c4 c5 d6 d7');
    for (const ms of [1, 500, 500]) await fetch.runtime.advance(ms);
    expect(fetch.names()).toBe('a0 a1 b2 b3 c4 c5 d6 d7 b0 c1');
  });

  it('waits longer before it repeats a request if answers take longer', async () => {
    const fetch = start('a', { pieces: 3 });
    await fetch.runtime.advance(10_000);
    await fetch.answer('a0');
    await fetch.answer('a1');
    await fetch.runtime.advance(19_500);
    expect(fetch.names()).toBe('a0 a1 a2');
    await fetch.runtime.advance(500);
    expect(fetch.names()).toBe('a0 a1 a2 a2');
  });

  it('repeats a request at once if the peer has answered two later ones', async () => {
    const fetch = start('a');
    await fetch.answer('a1');
    expect(fetch.names()).toBe('a0 a1 a2');
    await fetch.answer('a2');
    expect(fetch.names()).toBe('a0 a1 a2 a0 a3');
  });

  it('requests a piece only when the peer has it', async () => {
    let end = 1;
    const fetch = start('a', { has: (_, piece) => piece < end });
    expect(fetch.names()).toBe('a0');
    end = 2;
    await fetch.answer('a0');
    expect(fetch.names()).toBe('a0 a1');
  });

  it('tries an unreachable peer again for a few seconds', async () => {
    const fetch = start('a');
    await fetch.answer('a0', 'unreachable');
    await fetch.answer('a1', 'unreachable');
    expect(fetch.names()).toBe('a0 a1');
    await fetch.runtime.advance(500);
    expect(fetch.names()).toBe('a0 a1 a0 a1');
    const away = start('a', { fetch: async () => 'unreachable' });
    await away.runtime.advance(5_000);
    expect(away.result()).toBeUndefined();
    await away.runtime.advance(1_000);
    expect(away.result()).toBe(false);
  });

  it('queries peers that connect later, and uses the last resort if the others do not deliver', async () => {
    const asked: string[] = [];
    const ask = async (peer: string): Promise<undefined> => void asked.push(peer);
    const peers = ['a', 'z'];
    const fetch = start('a', { peers: () => peers, ask, lastResort: 'z' });
    peers.push('b');
    await fetch.runtime.advance(500);
    expect(asked).toEqual(['b']);
    await fetch.runtime.advance(1_500);
    expect(asked).toEqual(['b', 'z']);
  });

  it('repeats its requests instead of ending while other fetches receive data', async () => {
    const queued: ReturnType<typeof start> = start('a', {
      othersReceivedAtMs: () => Math.min(queued.runtime.now(), 60_000),
    });
    await queued.runtime.advance(99_500);
    expect([queued.names(), queued.result()]).toEqual(['a0 a1 a0 a1', undefined]);
    await queued.runtime.advance(500);
    expect(queued.result()).toBe(false);
  });

  it('ends if no answers arrive, if it is aborted, and with the error of a request', async () => {
    const silent = start('a');
    await silent.runtime.advance(49_500);
    expect(silent.result()).toBeUndefined();
    await silent.runtime.advance(500);
    expect(silent.result()).toBe(false);

    const aborted = start('a');
    aborted.abort.abort();
    await settle();
    expect(aborted.result()).toBe(false);

    const failed = start('a', { fetch: () => Promise.reject(new Error('disk full')) });
    await settle();
    expect(failed.result()).toEqual(new Error('disk full'));
  });
});
