import { describe, expect, it } from 'vitest';

describe('the comparison of byte arrays', () => {
  const bytes = (): Uint8Array => Uint8Array.of(1, 2, 3);

  it('accepts the same content at another offset', () => {
    expect({ data: Uint8Array.of(0, 1, 2, 3).subarray(1) }).toEqual({ data: bytes() });
  });

  it.each([
    ['another byte', Uint8Array.of(1, 2, 4)],
    ['another length', Uint8Array.of(1, 2)],
    ['another class', Buffer.from(bytes())],
    ['an additional property', Object.assign(bytes(), { extra: 1 })],
  ])('rejects an array with %s', (_difference, other) => {
    expect(bytes()).not.toEqual(other);
  });
});
