import { describe, expect, it } from 'vitest';
import { freeWhenSent, isLeased, leaseBuffer, releaseBuffer } from '../../src/link/buffer-lease.ts';
import { Outbox } from '../../src/link/outbox.ts';

function lent(bytes: number) {
  const memory = new Uint8Array(bytes);
  let ends = 0;
  const loan = leaseBuffer(memory, () => ends++);
  return { memory, loan, ends: () => ends };
}

describe('a lease of memory', () => {
  it('ends when all parts have been returned and no more will be lent', () => {
    const { memory, loan, ends } = lent(100);
    loan.give(60);
    loan.give(60);
    releaseBuffer(memory.subarray(0, 60));
    releaseBuffer(memory.subarray(0, 20));
    releaseBuffer(memory.subarray(20, 60));
    expect([isLeased(memory), ends()]).toEqual([true, 0]);
    loan.give(40);
    loan.close();
    expect([isLeased(memory), ends()]).toEqual([true, 0]);
    releaseBuffer(memory.subarray(60));
    expect([isLeased(memory), ends()]).toEqual([false, 1]);
  });

  it('ends at once when it is closed and all parts have been returned', () => {
    const { loan, ends } = lent(100);
    loan.close();
    expect(ends()).toBe(1);
  });

  it('does not end while a part is in use', () => {
    const { memory, loan, ends } = lent(100);
    loan.give(100);
    loan.close();
    releaseBuffer(memory.subarray(0, 99));
    expect(ends()).toBe(0);
    loan.returned(1);
    expect(ends()).toBe(1);
  });

  it('ends once, whatever is returned afterwards', () => {
    const { memory, loan, ends } = lent(100);
    loan.close();
    releaseBuffer(memory);
    expect(ends()).toBe(1);
  });

  it('ends when a link has copied small data, although it was not written yet', () => {
    const { memory, loan, ends } = lent(100_000);
    const outbox = new Outbox();
    loan.give(150);
    loan.close();
    for (const at of [0, 100]) outbox.append(memory.subarray(at, at + 75));
    expect([outbox.bytes, ends()]).toEqual([158, 1]);
  });

  it('may empty the memory of small data before the link has counted it', () => {
    const message = new Uint8Array(100_000).subarray(0, 75);
    freeWhenSent(message);
    const outbox = new Outbox();
    outbox.append(message);
    expect([message.length, outbox.bytes]).toEqual([0, 79]);
  });

  it('does not end while a link holds large data', () => {
    const { memory, loan, ends } = lent(100_000);
    const outbox = new Outbox();
    loan.give(memory.length);
    loan.close();
    outbox.append(memory);
    for (const piece of outbox.takeFrame()) releaseBuffer(piece);
    expect(ends()).toBe(0);
    for (const piece of outbox.takeFrame()) releaseBuffer(piece);
    expect(ends()).toBe(1);
  });

  it('ignores other memory', () => {
    expect(isLeased(new Uint8Array(10))).toBe(false);
    expect(() => releaseBuffer(new Uint8Array(10))).not.toThrow();
  });
});
