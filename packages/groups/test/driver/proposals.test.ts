import type { LogIndex, ProposeResult } from '@mosaik/raft';
import { describe, expect, it } from 'vitest';
import { Proposals } from '../../src/driver/proposals.ts';

/** A leader whose entries are applied when the test says so. */
class Leader {
  #nowMs = 0;
  #proposed = 0;
  #applied = 0;
  readonly #proposals = new Proposals({
    propose: () => ({ ok: true, index: ++this.#proposed as LogIndex, count: 1 }) as ProposeResult,
    now: () => this.#nowMs,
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
  });

  it('do not delay full entries', () => {
    const leader = new Leader();
    leader.commitEach(5, 2);
    expect(leader.submit(5, 16 * 1024)).toBe(5);
  });
});
