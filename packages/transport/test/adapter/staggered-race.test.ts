import { AbortedError } from '@mosaik/primitives';
import { describe, expect, it } from 'vitest';
import { staggeredRace } from '../../src/adapter/staggered-race.ts';
import { type ManualRuntime, manualRuntime, settle } from '../kit/manual-runtime.ts';

/** Attempts that end on request. */
class Attempts {
  readonly runtime: ManualRuntime = manualRuntime();
  readonly startedAtMs: Record<string, number> = {};
  readonly aborted: string[] = [];
  readonly discarded: string[] = [];
  readonly #ends = new Map<string, PromiseWithResolvers<string>>();

  race(candidates: readonly string[], signal?: AbortSignal): Promise<string> {
    return staggeredRace({
      runtime: this.runtime,
      candidates,
      signal,
      discard: (late) => this.discarded.push(late),
      attempt: (candidate, ending) => {
        this.startedAtMs[candidate] = this.runtime.now();
        ending.addEventListener('abort', () => this.aborted.push(candidate));
        const end = Promise.withResolvers<string>();
        this.#ends.set(candidate, end);
        return end.promise;
      },
    });
  }

  async succeed(candidate: string, result: string = candidate): Promise<void> {
    this.#ends.get(candidate)?.resolve(result);
    await settle();
  }

  async fail(candidate: string): Promise<void> {
    this.#ends.get(candidate)?.reject(new Error(`${candidate} failed`));
    await settle();
  }
}

describe('a race with staggered starts', () => {
  it('keeps its result if a later attempt has the same one', async () => {
    const attempts = new Attempts();
    const race = attempts.race(['a', 'b']);
    await attempts.runtime.advance(200);
    for (const relay of ['a', 'b']) await attempts.succeed(relay, 'direct');
    expect([await race, attempts.discarded]).toEqual(['direct', []]);
  });

  it('starts one attempt after the other while the earlier ones are silent, and aborts the losers', async () => {
    const attempts = new Attempts();
    const race = attempts.race(['a', 'b', 'c', 'd']);
    await attempts.runtime.advance(310);
    expect(attempts.startedAtMs).toEqual({ a: 0, b: 150, c: 300 });
    await attempts.succeed('b');
    expect(await race).toBe('b');
    expect(attempts.aborted).toEqual(['a', 'c']);
    expect(attempts.runtime.pendingTimers).toBe(0);
  });

  it('starts the next attempt at once when one fails', async () => {
    const attempts = new Attempts();
    const race = attempts.race(['a', 'b', 'c']);
    await attempts.runtime.advance(10);
    await attempts.fail('a');
    await attempts.runtime.advance(150);
    expect(attempts.startedAtMs).toEqual({ a: 0, b: 10, c: 160 });
    await attempts.succeed('c');
    expect(await race).toBe('c');
  });

  it('releases a result that arrives too late', async () => {
    const attempts = new Attempts();
    const race = attempts.race(['a', 'b']);
    await attempts.runtime.advance(150);
    await attempts.succeed('a');
    await attempts.succeed('b');
    expect([await race, attempts.discarded]).toEqual(['a', ['b']]);
  });

  it('fails with all errors in the order of the candidates', async () => {
    const attempts = new Attempts();
    const race = attempts.race(['a', 'b']).catch((error: AggregateError) => error.errors.map(String));
    await attempts.runtime.advance(150);
    await attempts.fail('b');
    await attempts.fail('a');
    expect(await race).toEqual(['Error: a failed', 'Error: b failed']);
    await expect(attempts.race([])).rejects.toBeInstanceOf(AggregateError);
  });

  it('aborts every attempt when it is aborted', async () => {
    const attempts = new Attempts();
    const giveUp = new AbortController();
    const race = expect(attempts.race(['a', 'b', 'c'], giveUp.signal)).rejects.toBeInstanceOf(AbortedError);
    await attempts.runtime.advance(150);
    giveUp.abort();
    await race;
    expect(attempts.aborted.slice(0, 2)).toEqual(['a', 'b']);
    expect(attempts.runtime.pendingTimers).toBe(0);
  });
});
