import { bytesCodec, type Codec } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { map, space } from '../../src/index.ts';
import { onNode } from '../support/cluster.ts';

const Blobs = map<Uint8Array>('blobs', { codec: bytesCodec });

it('keeps a stored value unchanged when the program changes what it has read, although the codec does not copy', () =>
  onNode(async ({ collections }) => {
    const blobs = await collections.open(Blobs);
    await blobs.set('a', Uint8Array.of(1));
    blobs.get('a')?.fill(9);
    expect(blobs.get('a')).toEqual(Uint8Array.of(1));
  }));

it('stores the values of a transaction that reuses one buffer, although the codec does not copy', () =>
  onNode(async ({ collections }) => {
    const files = await collections.open(space('files', { blobs: Blobs }));
    const buffer = Buffer.alloc(1);
    await files.transact(({ blobs }) => {
      for (const n of [1, 2]) blobs.set(`${n}`, buffer.fill(n));
    });
    expect([...files.blobs.values()]).toEqual([Uint8Array.of(1), Uint8Array.of(2)]);
  }));

it('compareAndSet accepts an equal value for which the codec returns other bytes, and no other value', () =>
  onNode(async ({ collections }) => {
    const codec: Codec<object> = {
      name: 'json',
      encode: (value) => new TextEncoder().encode(JSON.stringify(value)),
      decode: (bytes) => JSON.parse(new TextDecoder().decode(bytes)),
    };
    const points = await collections.open(map('points', { codec }));
    await points.set('a', { x: 1, y: 2 });
    expect((await points.compareAndSet('a', { y: 1, x: 2 }, {})).done).toBe(false);
    expect((await points.compareAndSet('a', { y: 2, x: 1 }, {})).done).toBe(true);
  }));

it('compareAndSet refuses other bytes that CBOR would decode to the same value', () =>
  onNode(async ({ collections }) => {
    const blobs = await collections.open(Blobs);
    const [short, long] = [Uint8Array.of(1), Uint8Array.of(0x18, 1)];
    await blobs.set('a', short);
    expect((await blobs.compareAndSet('a', long, Uint8Array.of(2))).done).toBe(false);
    expect((await blobs.compareAndSet('a', short, Uint8Array.of(2))).done).toBe(true);
  }));
