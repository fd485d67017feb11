import { DecodeError } from '@mosaik/primitives';
import { describe, expect, it } from 'vitest';
import { encodeFragment, Reassembly } from '../../src/bonds/fragments.ts';

const MIB = 1024 * 1024;
const fragment = (id: number, length: number, bytes: number) =>
  encodeFragment(id, new Uint8Array(length), 0, bytes);

describe('the reassembly of frames', () => {
  it.each<[string, () => Uint8Array[]]>([
    ['a fragment without data', () => [fragment(1, 9_000, 0)]],
    ['a small fragment before the last one', () => [fragment(1, 4_097, 10)]],
    ['a frame above 16 MiB', () => [fragment(1, 16 * MIB + 1, 4_096)]],
    ['a changed length', () => [fragment(1, 9_000, 4_096), fragment(1, 9_001, 4_096)]],
    ['more data than the frame has', () => [fragment(1, 9_000, 8_000), fragment(1, 9_000, 1_001)]],
    ['incomplete frames above 64 MiB', () => [1, 2, 3, 4, 5].map((id) => fragment(id, 16 * MIB, 15 * MIB))],
  ])('rejects %s', (_, create) => {
    const reassembly = new Reassembly();
    const fragments = create();
    const last = fragments.pop() as Uint8Array;
    for (const one of fragments) reassembly.take(one);
    expect(() => reassembly.take(last)).toThrow(DecodeError);
  });

  it('takes no memory for the declared length of a frame', () => {
    const [reassembly, first] = [new Reassembly(), fragment(1, 16 * MIB, 4_096)];
    const before = process.memoryUsage().arrayBuffers;
    reassembly.take(first);
    expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(MIB);
  });

  it('does not count complete frames against its limit', () => {
    const reassembly = new Reassembly();
    const whole = fragment(1, 15 * MIB, 15 * MIB);
    for (let count = 0; count < 5; count++) expect(reassembly.take(whole)?.length).toBe(15 * MIB);
  });

  it('keeps its position while a frame is incomplete', () => {
    const reassembly = new Reassembly();
    const [small, half] = [Uint8Array.of(6), fragment(1, 9_000, 4_500)];
    const positions = [small, half, small, half].map((message) => {
      reassembly.take(message);
      return reassembly.position;
    });
    expect(positions).toEqual([1, 1, 1, 4]);
  });
});
