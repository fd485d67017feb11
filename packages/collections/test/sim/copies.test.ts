import { cborCodec } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { map, once } from '../../src/index.ts';
import { onNode } from '../support/cluster.ts';

it('changing a value from a codec that decodes to views leaves the map unchanged', () =>
  onNode(async ({ collections }) => {
    const files = await collections.open(
      map('files', { codec: cborCodec<Uint8Array>({ copyBytes: false }) }),
    );
    await files.set('logo', Uint8Array.of(1, 2, 3));
    files.get('logo')?.fill(0);
    expect(files.get('logo')).toEqual(Uint8Array.of(1, 2, 3));
  }));

it('once.set resolves with the stored value, also if the caller has changed its object since', () =>
  onNode(async ({ collections }) => {
    const settings = await collections.open(once<{ shards: number }>('settings'));
    const value = { shards: 1 };
    const written = settings.set(value);
    value.shards = 2;
    expect((await written).value).toEqual({ shards: 1 });
  }));
