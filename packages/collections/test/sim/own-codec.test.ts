import { bytesCodec } from '@mosaik/primitives';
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
