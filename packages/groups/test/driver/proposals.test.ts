import type { LogIndex, ProposeResult } from '@mosaik/raft';
import { describe, expect, it } from 'vitest';
import { Proposals } from '../../src/driver/proposals.ts';

/** A leader whose entries are applied when the test says so. */
class Leader {
  #nowMs = 0;
  #proposed = 0;
  #applied = 0;
  #timer: { readonly atMs: number; readonly run: () => void } | undefined;
  majorityRttMs = 0;
  readonly #proposals: Proposals = new Proposals({
    propose: () => ({ ok: true, index: ++this.#proposed as LogIndex, count: 1 }) as ProposeResult,
    runtime: {
      now: () => this.#nowMs,
      setTimer: (delayMs, run) => {
        this.#timer = { atMs: this.#nowMs + delayMs, run };
        return { cancel: () => {} };
      },
    },
    majorityRttMs: () => this.majorityRttMs,
    onDue: () => this.#proposals.flush(),
    wallNow: () => 0,
    applied: () => this.#applied,
  });

  /** Submits records one after the other. Returns the number of entries in flight. */
  submit(count: number, bytes = 10): number {
    for (let left = count; left > 0; left--) {
      this.#proposals.add(new Uint8Array(bytes));
      this.#proposals.flush();
    }
    return this.#proposed - this.#applied;
  }

  /** Lets time pass without any other event. Returns the number of entries in flight. */
  wait(durationMs: number): number {
    this.#nowMs += durationMs;
    const timer = this.#timer;
    if (timer !== undefined && timer.atMs <= this.#nowMs) {
      this.#timer = undefined;
      timer.run();
    }
    return this.#proposed - this.#applied;
  }

  /** Applies the oldest entries after some time. Returns the number of those in flight. */
  apply(count: number, afterMs = 0): number {
    this.#nowMs += afterMs;
    this.#applied += count;
    this.#proposals.flush();
    return this.#proposed - this.#applied;
  }

  /** Applies some entries, each after this time, and then all that are left. */
  commitEach(count: number, durationMs: number): void {
    for (let left = count; left > 0 || this.#applied < this.#proposed; left--) {
      if (left > 0) this.submit(1);
      this.#nowMs += durationMs;
      this.#applied = this.#proposed;
      this.#proposals.flush();
    }
  }
}

describe('the small entries of a leader in flight', () => {
  it('are two before the first commit', () => {
    expect(new Leader().submit(5)).toBe(2);
  });

  it('are one while commits are fast, even after a single slow one', () => {
    const leader = new Leader();
    leader.commitEach(5, 2);
    leader.commitEach(1, 30);
    expect(leader.submit(5)).toBe(1);
  });

  it('are two when commits have become slow', () => {
    const leader = new Leader();
    leader.commitEach(5, 2);
    leader.commitEach(5, 30);
    expect(leader.submit(5)).toBe(2);
    expect(leader.wait(20)).toBe(2);
  });

  it('follow each other every 8 ms if the majority is distant, until a commit is late', () => {
    const leader = new Leader();
    leader.majorityRttMs = 40;
    leader.commitEach(5, 40);
    const inFlight = Array.from({ length: 18 }, () => {
      leader.submit(5);
      return leader.wait(4);
    });
    expect(inFlight).toEqual([2, 3, 3, 4, 4, 5, 5, 6, 6, 7, 7, 8, 8, 8, 8, 8, 8, 8]);
  });

  it('are two for a while after further ones were late', () => {
    const leader = new Leader();
    const probe = (): number => {
      leader.commitEach(1, 40);
      leader.submit(3);
      return leader.wait(8);
    };
    leader.majorityRttMs = 40;
    expect(probe()).toBe(3);
    leader.wait(50);
    leader.submit(1);
    leader.commitEach(2, 40);
    expect(probe()).toBe(2);
    leader.commitEach(16, 40);
    expect(probe()).toBe(3);
  });

  it('are two if commits take much longer than the round trip to a distant majority', () => {
    const leader = new Leader();
    leader.majorityRttMs = 40;
    leader.commitEach(5, 60);
    leader.submit(5);
    expect(leader.wait(20)).toBe(2);
  });
});

describe('the full entries of a leader', () => {
  const FULL = 16 * 1024;

  it('are proposed in batches of half the size of those in flight while commits are fast', () => {
    const leader = new Leader();
    leader.commitEach(5, 2);
    const inFlight = Array.from({ length: 8 }, () => leader.submit(1, FULL));
    expect(inFlight).toEqual([1, 2, 3, 3, 5, 5, 5, 8]);
  });

  it('are proposed without further commands when enough earlier ones are applied', () => {
    const leader = new Leader();
    leader.commitEach(5, 2);
    expect(leader.submit(11, FULL)).toBe(8);
    expect(leader.apply(1)).toBe(7);
    expect(leader.apply(1)).toBe(6 + 3);
  });

  it('are not delayed once an entry in flight is late', () => {
    const leader = new Leader();
    leader.commitEach(5, 2);
    leader.submit(5, FULL);
    leader.apply(0, 100);
    expect(leader.submit(1, FULL)).toBe(6);
  });

  it('are not delayed for long by a single large one', () => {
    const leader = new Leader();
    leader.commitEach(5, 100);
    leader.submit(8, FULL);
    leader.submit(1, 10 * FULL);
    expect(leader.submit(2, FULL)).toBe(11);
  });

  it('are not delayed if they are rare compared with the time of a commit', () => {
    const leader = new Leader();
    leader.commitEach(5, 100);
    expect(leader.submit(12, FULL)).toBe(12);
  });
});
