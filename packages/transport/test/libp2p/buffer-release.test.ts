import { describe, expect, it } from 'vitest';
import { ownBuffer, releaseBuffer } from '../../src/libp2p/channels/buffer-release.ts';

const READ_BYTES = 16_384;

function read(bytes: number = READ_BYTES): Uint8Array {
  const memory = new Uint8Array(bytes).fill(1);
  ownBuffer(memory);
  return memory;
}

function isGone({ buffer }: Uint8Array): boolean {
  return (buffer as ArrayBuffer).detached;
}

describe('the memory of a read', () => {
  it('is returned when all of it was released', () => {
    const bytes = read();
    releaseBuffer(bytes.subarray());
    expect(isGone(bytes)).toBe(true);
  });

  it('is returned when all but the header of a frame was released, or the rest of a header', () => {
    for (const head of [1, 11, 12]) {
      const bytes = read();
      releaseBuffer(bytes.subarray(head));
      expect(isGone(bytes)).toBe(true);
    }
  });

  it.each([
    ['before', 13, READ_BYTES],
    ['behind', 0, READ_BYTES - 1],
    ['on both sides', 100, 200],
  ])('is kept while other code may use the part %s', (_, from, to) => {
    const bytes = read();
    releaseBuffer(bytes.subarray(from, to));
    expect(isGone(bytes)).toBe(false);
  });

  it('is kept if it was not read, or belongs to a larger buffer', () => {
    const made = new Uint8Array(READ_BYTES);
    releaseBuffer(made);
    const pooled = new Uint8Array(2 * READ_BYTES);
    ownBuffer(pooled.subarray(READ_BYTES));
    releaseBuffer(pooled);
    releaseBuffer(pooled.subarray(READ_BYTES));
    expect([isGone(made), isGone(pooled)]).toEqual([false, false]);
  });

  it('is kept if it is small, as returning it would cost more', () => {
    const bytes = read(1_000);
    releaseBuffer(bytes);
    expect(isGone(bytes)).toBe(false);
  });
});
